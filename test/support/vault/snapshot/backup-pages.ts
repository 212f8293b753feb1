/** Reads the VaultBackup programs that the manual shows. */
import assert from "node:assert/strict";
import type { VaultBackupArgs } from "../../../../sdk/kubernetes";
import { listBlocks, readBlock, runSource } from "../../shared/pages";

/** Runs a page's first program, and gives the arguments of its VaultBackup. */
export function readExample(page: string, caBundle: string): VaultBackupArgs {
    return readBackupArgs(listBlocks(page).find(({ language }) => language === "ts")?.code ?? "", caBundle);
}

export function readAppRoleExample(caBundle: string): VaultBackupArgs {
    return readBackupArgs(
        readBlock("docs/reference/vault-backup.md", "With AppRoles and a quota", "ts"),
        caBundle,
    );
}

export function readBackupArgs(source: string, caBundle: string): VaultBackupArgs {
    let found: VaultBackupArgs | undefined;
    runSource(source, {
        readFileSync: () => caBundle,
        VaultBackup: function (_name: string, args: VaultBackupArgs) {
            found = args;
        },
    });
    assert.ok(found);
    return found;
}
