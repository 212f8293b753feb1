/** Writes a profile file whose profiles lead to emulated accounts. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { RunningEmulator } from "../../../emulators/outscale";

/** @param marked the profile that gets octl's mark */
export function writeProfiles(
    home: string,
    accounts: Readonly<Record<string, RunningEmulator>>,
    marked?: string,
): void {
    const profiles = Object.entries(accounts).map(
        ([name, { accessKey, secretKey, region, endpoint, caFile }]) => [
            name,
            {
                ...(name === marked && { default: true }),
                access_key: accessKey,
                secret_key: secretKey,
                region,
                endpoints: { api: endpoint },
                ca_file: caFile,
            },
        ],
    );
    mkdirSync(join(home, ".osc"), { recursive: true });
    writeFileSync(join(home, ".osc", "config.json"), JSON.stringify(Object.fromEntries(profiles)));
}
