/** Builds the exported state of a stack whose VaultBackup saves to an existing bucket. */
import { VaultBackup } from "../../../../components/vault/vault-backup/vault-backup";
import { toExportedState, type ExportedResource } from "../../../../provider/engine/state/exported-state";
import { deploy } from "../../../../sdk/testing";

export const EXISTING_BACKUP = {
    namespace: "vault",
    vault: { address: "https://vault.example.org:8200" },
    auth: { appRole: { secretName: "snapshot" } },
    bucketName: "backups",
    region: "eu-west-3",
    existingBucket: { endpoint: "https://s3.example.org", secretName: "backup-key" },
};

export async function exportBackup(stack: string, changes: object): Promise<readonly ExportedResource[]> {
    const declare = () => {
        new VaultBackup("backup", { ...EXISTING_BACKUP, ...changes });
    };
    const deployed = (await deploy(declare, { stack })).resources;
    const type = "portcullis:index:VaultBackup";
    const parent = `urn:pulumi:${stack}::project::${type}::backup`;
    const jobs = deployed
        .filter((resource) => resource.type.endsWith(":CronJob"))
        .map((job) => ({
            urn: `urn:pulumi:${stack}::project::${type}$${job.type}::${job.name}`,
            type: job.type,
            custom: true,
            parent,
            inputs: job.inputs,
            outputs: job.inputs,
        }));
    const resources = [{ urn: parent, type, custom: false, outputs: {} }, ...jobs];
    return toExportedState({ deployment: { resources } }, "state").resources;
}
