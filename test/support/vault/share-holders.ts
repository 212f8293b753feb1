/** Plays the holders of recovery shares in a change of shares. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { dirname } from "node:path";
import { runProgram } from "../../../tools/pulumi/processes";
import type { VaultProgram } from "../../../tools/services/vault/programs";
import { callVaultApi } from "../../../tools/services/vault/vault-calls";
import type { PgpHolders } from "../pki/pgp-holders";
import { shellBlocks } from "../shared/pages";
import type { State } from "./initialization-context";

export const SHARES_PAGE = "docs/reference/topics/recovery-shares.md";
const HEADINGS = { consent: "2. Today's holders consent", verification: "4. The new holders verify" };

export interface HoldersMachine {
    readonly program: VaultProgram;
    /** Has the files that the operator sent. */
    readonly directory: string;
    readonly environment: Readonly<Record<"VAULT_ADDR" | "VAULT_CACERT" | "GNUPGHOME", string>>;
}

/** Runs the step as printed, as each of the holders at these places in `pgpKeys`, and returns what they saw. */
export async function runHoldersStep(
    { program, directory, environment }: HoldersMachine,
    step: keyof typeof HEADINGS,
    places: readonly number[],
): Promise<string> {
    const printed = shellBlocks(SHARES_PAGE, HEADINGS[step]).join("");
    const script =
        program.product === "vault"
            ? printed.replaceAll("bao operator rotate-keys", "vault operator rekey")
            : printed;
    const PATH = `${dirname(program.command)}:${process.env.PATH ?? ""}`;
    let seen = "";
    for (const place of places) {
        const { code, stdout, stderr } = await runProgram("sh", ["-ec", script], {
            cwd: directory,
            environment: { ...environment, PATH, HOME: directory, N: String(place) },
            timeoutMs: 60_000,
        });
        assert.equal(code, 0, stderr);
        seen += stdout;
    }
    return seen;
}

/** Submits shares for the current step through OpenBao's API, which is faster than its command. */
export async function submitShares(
    { address, shareStep, shareChange }: State,
    shares: readonly string[],
): Promise<void> {
    assert.ok(shareChange);
    const { token, nonce } = shareChange;
    const path = `sys/rotate/recovery/${shareStep === "consent" ? "update" : "verify"}`;
    for (const key of shares) await callVaultApi(address, "POST", path, { token, body: { key, nonce } });
}

/** Returns the holders' GNUPGHOME, or what this machine lacks to run their commands. */
export function findKeyring({ home }: PgpHolders): { readonly home: string } | { readonly missing: string } {
    if (home === undefined) return { missing: "gpg is not installed" };
    return spawnSync("jq", ["--version"]).status === 0 ? { home } : { missing: "jq is not installed" };
}
