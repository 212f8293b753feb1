/** Creates the KMS key that unseals VaultCluster's nodes and encrypts their TLS secret, and checks given keys. */
import * as pulumi from "@pulumi/pulumi";
import { invalidArgsError, throwIfFailures } from "../../../../provider/shared/invalid-args";
import { nameProperty, spellArgument } from "../../../../provider/shared/text/naming";
import { aws } from "../aws";
import type { ClusterContext } from "../context";
import type { ArnScope } from "../../../shared/aws/policies";
import { verifyGivenKey } from "../seal/given-key";
import { allowReplication } from "../seal/policies";
import { createReplicas, DELETION_WINDOW_DAYS } from "../seal/replicas";
import { isMultiRegionKey } from "../../seal-key-tag";
import { checkKeyRegion, checkSealUsers, validateReplicaRegions } from "../seal/rules";
import { buildSealKeyPolicy } from "./policies";

/** The key's description. It must never change, because `verifyAdoptedKey` recognises seal keys by it. */
const SEAL_KEY_DESCRIPTION =
    "Unseals the Vault cluster. Without it, its nodes and backups cannot be read ever again.";

export interface SealKey {
    readonly arn: pulumi.Output<string>;
    /** Undefined for a key that the user gives. */
    readonly urn?: pulumi.Output<string>;
    /** The ARNs of the replicas that the component creates, by region. */
    readonly replicaArns: pulumi.Output<Record<string, string>>;
}

/**
 * Creates the seal key and its replicas, unless the user gives a key. Only a development cluster's key without
 * `replicaRegions` is deleted with the stack: snapshots outlive the cluster, and replicas need their primary for rotation (docs/adr/0048).
 */
export function createSealKey(
    context: ClusterContext,
    arnScope: pulumi.Output<ArnScope>,
    roleArn: pulumi.Output<string>,
    deployedArn: pulumi.Output<string | undefined>,
): SealKey {
    const { args } = context;
    const { kmsKeyArn, replicaRegions } = args.seal ?? {};
    if (kmsKeyArn !== undefined)
        return {
            arn: verifyGivenKey(context, arnScope, kmsKeyArn),
            replicaArns: pulumi.output<Record<string, string>>({}),
        };
    const policy = pulumi
        .all([arnScope, roleArn, pulumi.output(args.sealUsers)])
        .apply(([scope, role, extras]) =>
            context.guard(() => {
                throwIfFailures("VaultCluster", context.name, [
                    ...validateReplicaRegions(replicaRegions ?? [], scope.region),
                    ...checkSealUsers(extras, scope.account),
                ]);
                const document = buildSealKeyPolicy(scope, role, extras);
                return JSON.stringify(
                    replicaRegions === undefined ? document : allowReplication(document, scope),
                );
            }),
        );
    // A regional key stays one, because changing this property replaces the key.
    const multiRegion = deployedArn.apply((arn) => arn === undefined || isMultiRegionKey(arn) || undefined);
    const isRetained = args.mode === "ha" || replicaRegions !== undefined;
    const key = new (aws("kms/key").Key)(
        `${context.name}-key`,
        {
            description: SEAL_KEY_DESCRIPTION,
            enableKeyRotation: true,
            deletionWindowInDays: DELETION_WINDOW_DAYS,
            multiRegion,
            policy,
            tags: context.tags,
        },
        { parent: context.parent, ...context.protection, ...(isRetained && { retainOnDelete: true }) },
    );
    return { arn: key.arn, urn: key.urn, replicaArns: createReplicas(context, arnScope, key) };
}

/** Refuses to adopt a key that is not a seal key. Adoption would replace its policy and lock out its users. */
export async function verifyAdoptedKey(
    { name, parent }: ClusterContext,
    arn: string,
    property: "adopt" | "adoptKeyArn" = "adoptKeyArn",
): Promise<void> {
    // While the provider's configuration is unknown, the lookup returns no description, and the key passes.
    const key: { description?: string } = await aws("kms/getKey").getKey({ keyId: arn }, { parent });
    if ((key.description ?? SEAL_KEY_DESCRIPTION) === SEAL_KEY_DESCRIPTION) return;
    const reason = `The key ${arn} is not a seal key of VaultCluster, according to its description. Adopting it would replace its policy. To use it as it is, set ${nameProperty("seal")}: { ${spellArgument("kmsKeyArn")}: "${arn}" } and no ${spellArgument("adoptKeyArn")}. If VaultCluster did create it, set its description to "${SEAL_KEY_DESCRIPTION}"`;
    throw invalidArgsError("VaultCluster", name, [{ property, reason }]);
}

/** Returns the ARN of the key that encrypts the nodes' disks, and checks its region once it is known. */
export function verifyVolumeKey({ name, args, guard }: ClusterContext, region: pulumi.Output<string>) {
    if (args.volumeKeyArn === undefined) return undefined;
    return pulumi.all([args.volumeKeyArn, region]).apply(([volumeKeyArn, clusterRegion]) =>
        guard(() => {
            throwIfFailures("VaultCluster", name, checkKeyRegion({ volumeKeyArn }, clusterRegion));
            return volumeKeyArn;
        }),
    );
}
