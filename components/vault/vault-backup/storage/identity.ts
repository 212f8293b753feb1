/** Creates VaultBackup's IAM roles. Exactly one Kubernetes service account can assume each role. */
import type { Role } from "@pulumi/aws/iam/role";
import * as pulumi from "@pulumi/pulumi";
import {
    irsaTrustPolicy,
    podIdentityTrustPolicy,
    policyDocument,
    type PolicyDocument,
} from "../../../shared/aws/policies";
import { parseKmsKeyId } from "../../../shared/aws/adoption";
import { buildDownloadPolicy, listS3Objects } from "../../s3-downloads";
import { isMultiRegionKey, SEAL_KEY_TAG } from "../../seal-key-tag";
import { aws } from "./aws";
import {
    buildCopyPolicy,
    buildDrillPolicy,
    buildRestoreBothPolicy,
    buildRestorePolicy,
    buildRetentionPolicy,
    buildWriterPolicy,
    type BackupLocation,
    type EncryptedLocation,
} from "./policies";
import { createRole, createRolePolicy, type RoleTag } from "../../../shared/aws/role";
import type { BackupContext } from "../settings";
import { drillRoleName } from "./bucket-fields";

/** A role's purpose, which is also the suffix of its service account's name. */
export type RolePurpose = "save" | "prune" | "restore" | "copy" | "drill";

/** `adopt` recognises the drill's role by its description. */
export const ROLE_DESCRIPTIONS: Readonly<Record<RolePurpose, string>> = {
    save: "Vault's snapshots: writes them, and reads none",
    prune: "Vault's snapshots: deletes those beyond the newest so many",
    restore: "Vault's snapshots: reads them, and writes none",
    copy: "Vault's snapshots: copies them to the second bucket, and prunes that one",
    drill: "Vault's snapshots: restores them to a server of its own, and looks at it",
};

export interface Identity {
    readonly trustPolicy: pulumi.Output<PolicyDocument>;
    readonly role: Role;
    /** The resources that must exist before a pod can use the role. */
    readonly grants: readonly pulumi.Resource[];
}

/** @param copy the second bucket, if this role has access to it */
export function createIdentity(
    context: BackupContext,
    purpose: RolePurpose,
    { location, kmsKeyArn }: { location: pulumi.Output<BackupLocation>; kmsKeyArn: pulumi.Output<string> },
    copy: pulumi.Output<EncryptedLocation> | undefined,
): Identity {
    const { name, parent, tags, args, settings, gate } = context;
    const { oidcProviderArn = "", podIdentity, permissionsBoundary } = args;
    const drill = purpose === "drill" ? args.drill : undefined;
    const serviceAccount = {
        namespace: settings.namespace,
        name: purpose === "save" ? settings.saveAccount : `${settings.name}-${purpose}`,
    };
    const trustPolicy =
        podIdentity === undefined
            ? gate(oidcProviderArn).apply((arn) => irsaTrustPolicy(arn, serviceAccount))
            : gate(podIdentity.clusterName).apply((cluster) =>
                  podIdentityTrustPolicy(cluster, serviceAccount),
              );
    const sealKeyArn = gate(drill?.seal.kmsKeyArn ?? "");
    const role = createRole(aws, context, `${purpose}-role`, {
        // The drill's role has a fixed name, because the policy of Vault's seal key must refer to it in advance.
        ...(purpose === "drill" && { name: drillRoleName(settings.bucketName) }),
        description: ROLE_DESCRIPTIONS[purpose],
        trustPolicy,
        permissionsBoundary: permissionsBoundary === undefined ? undefined : gate(permissionsBoundary),
        extraTag: drill && buildSealKeyTag(drill.seal.kmsKeyArn),
    });
    const policy = pulumi
        .all([drill?.sealPlugin?.url, location, kmsKeyArn, sealKeyArn, copy])
        .apply(([url, ...inputs]) => {
            const downloads = listS3Objects([url]);
            const own = buildRolePolicy(purpose, ...inputs).Statement;
            const plugin = downloads.length === 0 ? [] : buildDownloadPolicy(inputs[0], downloads).Statement;
            return policyDocument([...own, ...plugin]);
        });
    const rolePolicy = createRolePolicy(aws, context, `${purpose}-policy`, role, policy);
    if (podIdentity === undefined) return { role, trustPolicy, grants: [rolePolicy] };
    const association = new (aws("eks/podIdentityAssociation").PodIdentityAssociation)(
        `${name}-${purpose}-association`,
        {
            clusterName: podIdentity.clusterName,
            ...(podIdentity.region !== undefined && { region: podIdentity.region }),
            namespace: serviceAccount.namespace,
            serviceAccount: serviceAccount.name,
            roleArn: role.arn,
            tags,
        },
        { parent },
    );
    return { role, trustPolicy, grants: [rolePolicy, association] };
}

/** A second stack cannot change the policy of a replica, which admits the drill by this tag. */
function buildSealKeyTag(sealKeyArn: pulumi.Input<string>): RoleTag {
    const value = pulumi
        .output(sealKeyArn)
        .apply((arn: unknown) =>
            typeof arn === "string" && isMultiRegionKey(arn) ? parseKmsKeyId(arn) : undefined,
        );
    return { key: SEAL_KEY_TAG, value };
}

function buildRolePolicy(
    purpose: RolePurpose,
    location: BackupLocation,
    kmsKeyArn: string,
    sealKeyArn: string,
    copy: EncryptedLocation | undefined,
): PolicyDocument {
    const original = { location, kmsKeyArn };
    switch (purpose) {
        case "save":
            return buildWriterPolicy(location, kmsKeyArn);
        case "prune":
            return buildRetentionPolicy(location, kmsKeyArn);
        case "restore":
        case "copy":
            if (copy === undefined) return buildRestorePolicy(location, kmsKeyArn);
            return (purpose === "copy" ? buildCopyPolicy : buildRestoreBothPolicy)(original, copy);
        case "drill":
            return buildDrillPolicy(location, kmsKeyArn, sealKeyArn);
    }
}
