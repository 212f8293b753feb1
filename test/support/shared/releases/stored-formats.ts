/** Records everything that a release stores outside the recorded stacks. */
import { recordReceipts } from "./receipts";
import { writeRecording, type Release } from "./releases";
import { recordShares } from "./shares";
import { recordSignIns } from "./sign-ins";
import { recordSshTable } from "./ssh-table";
import { deployVaultExample } from "./vault-example";

/** Types of the Vault example that call no server, so that their state under the mocks is the real one. */
const RECORD_TYPES = ["shared:AccessRecord", "pki:TrustRecord"];

export async function recordStoredFormats(release: Release): Promise<void> {
    for (const record of [recordReceipts, recordSshTable, recordShares, recordSignIns]) await record(release);
    const deployed = await deployVaultExample();
    const listResources = (token: string) =>
        deployed
            .filter(({ type }) => type === `portcullis:${token}`)
            .map(({ inputs, outputs }) => ({ inputs, state: outputs }));
    const resources = Object.fromEntries(RECORD_TYPES.map((token) => [token, listResources(token)]));
    writeRecording(release, "resources.json", { resources });
}
