/** Tests that VaultBackup accepts what is unwise, with one warning. */
import { expect, test } from "@jest/globals";
import { VaultBackup } from "../../../../../components/vault/vault-backup/vault-backup";
import { preview } from "../../../../../sdk/testing";
import { backup, DRILL, SEAL_KEY } from "../../../../support/vault/snapshot/backup-arguments";
import { useQuietConsole } from "../scripted-providers";

useQuietConsole();

async function listWarnings(changes: object): Promise<readonly string[]> {
    const args = backup("", { vault: { address: "https://vault.example.org" }, ...changes });
    return [
        ...(
            await preview(() => {
                new VaultBackup("backup", args);
            })
        ).warnings,
    ].sort();
}

test("warns of a copy in the same region, but not of images, schedules and alerts", async () => {
    const warnings = await listWarnings({
        image: "node",
        schedule: "*/9 * * * *",
        retention: { schedule: "* * * * *" },
        copyTo: { region: "eu-west-3", schedule: "0,5 1 * * *" },
        drill: { ...DRILL, image: "openbao/openbao:latest", schedule: "*/5 * * * *" },
        alerts: { maxAge: "1h", maxPruneAge: "30m", maxDrillAge: "2h" },
    });
    expect(warnings).toEqual([
        expect.stringContaining("copyTo.region: A copy in the same region and account"),
    ]);
});

test("warns of a drill from the copy only if its key is in the first region", async () => {
    const withKey = (kmsKeyArn: string) => ({
        schedule: "*/10 * * * *",
        alerts: { maxAge: "3h" },
        copyTo: { region: "eu-central-1" },
        drill: { ...DRILL, source: "copy", seal: { kmsKeyArn } },
    });
    expect(await listWarnings(withKey(SEAL_KEY))).toEqual([]);
    expect(await listWarnings(withKey(SEAL_KEY.replace("eu-central-1", "eu-west-3")))).toEqual([
        expect.stringContaining('Give a replica, such as cluster.kmsReplicaArns["eu-central-1"]'),
    ]);
});
