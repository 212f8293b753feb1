/** Refuses updates of a deployed VaultBackup that would move its snapshots or break a job's login to Vault. */
import * as pulumi from "@pulumi/pulumi";
import { valueIfKnown } from "../../shared/arguments/plain-values";
import { refuseArgument } from "../../shared/pulumi/guard";
import { readObjectName, assertSafeRename } from "../../shared/children/labels";
import type { DeployedContext } from "../../shared/children/context";
import { isObject } from "../../shared/arguments/type-guards";
import { locatePage } from "../../../provider/shared/manual";
import type { ParsedBackupArgs } from "./schema";
import type { CopySettings } from "./settings";
import { findSecretName } from "./jobs/auth";
import { spellArgument } from "../../../provider/shared/text/naming";
import { findOutputs } from "../../shared/state/find-deployment";

export async function checkAgainstDeployed(
    deployed: DeployedContext,
    args: ParsedBackupArgs,
    copy: CopySettings | undefined,
): Promise<void> {
    await refuseRename(deployed, args);
    await refuseDroppedBucket(deployed, args);
    await refuseMovedCopy(deployed, copy);
    await refuseOwnedSecrets(deployed, args);
}

/** Refuses to rename the component if `objectName` defaults to its name, and so would change too. */
async function refuseRename(deployed: DeployedContext, args: ParsedBackupArgs): Promise<void> {
    if (args.objectName !== undefined) return;
    await assertSafeRename(deployed, {
        property: "objectName",
        planned: deployed.name,
        child: "prune",
        read: (outputs) => readObjectName(outputs)?.replace(/-prune$/, ""),
        effect: "The service accounts and jobs would get new names, and a role in Vault that is bound to the old service account would refuse the login.",
    });
}

/** Refuses `existingBucket` while the component has a bucket on AWS, which Pulumi would try to delete with its key. */
async function refuseDroppedBucket(deployed: DeployedContext, args: ParsedBackupArgs): Promise<void> {
    if (args.existingBucket === undefined) return;
    const children = await deployed.readChildren();
    const bucket = children.find(({ suffix }) => suffix === "bucket" || suffix === "copy-bucket");
    if (bucket === undefined) return;
    const reason = `This backup keeps its snapshots in the bucket ${String(bucket.outputs.bucket)} on AWS. The update would remove that bucket, its key and the roles that read it. Leave this backup as it was, and declare a second VaultBackup with another name for ${spellArgument("existingBucket")}. See "Move from AWS" in ${locatePage("docs/reference/vault-backup.md")}.`;
    await refuseArgument(deployed, "existingBucket", reason);
}

/** Refuses another region for the deployed copy. Its replacement would fail halfway, since bucket names are global. */
async function refuseMovedCopy(deployed: DeployedContext, copy: CopySettings | undefined): Promise<void> {
    if (copy === undefined) return;
    const { bucket, region } = findOutputs(await deployed.readChildren(), "copy-bucket") ?? {};
    const planned = await valueIfKnown(pulumi.output(copy.bucketName));
    if (planned === undefined || bucket !== planned || typeof region !== "string" || region === copy.region)
        return;
    const reason = `The bucket ${planned} is in ${region}, and S3 cannot move it. Remove ${spellArgument("copyTo")} as "Copy the snapshots" in ${locatePage("docs/operate/snapshots.md")} describes, and then add it again with the new region and another ${spellArgument("bucketName")}.`;
    await refuseArgument(deployed, "copyTo.region", reason);
}

/**
 * Refuses a `secretName` that names the Secret of a deployed ExternalSecret. Setting `secretName` removes the
 * ExternalSecret, and Kubernetes would delete the Secret with its owner. (`drill` is the test-restore job.)
 */
async function refuseOwnedSecrets(deployed: DeployedContext, args: ParsedBackupArgs): Promise<void> {
    const { auth, drill } = args;
    const logins = [
        { property: "auth", child: "approle", secretName: findSecretName(auth) },
        { property: "drill.auth", child: "drill-approle", secretName: drill && findSecretName(drill.auth) },
    ];
    for (const { property, child, secretName } of logins) {
        if (secretName === undefined) continue;
        const metadata = findOutputs(await deployed.readChildren(), child)?.metadata;
        if (!isObject(metadata) || metadata.namespace !== args.namespace) continue;
        if (metadata.name !== (await valueIfKnown(pulumi.output(secretName)))) continue;
        const reason =
            "This Secret belongs to the ExternalSecret that the update deletes, and would be deleted with it. Put the credentials into a Secret with another name.";
        await refuseArgument(deployed, `${property}.appRole.secretName`, reason);
    }
}
