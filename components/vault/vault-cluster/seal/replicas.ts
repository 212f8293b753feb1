/** Creates the replicas of a multi-region seal key, and finds those to import. */
import * as pulumi from "@pulumi/pulumi";
import type { Key } from "@pulumi/aws/kms/key";
import type { CheckFailure } from "../../../../provider/engine/resource";
import { failLookup, ignoreNotFound, parseKmsKeyId } from "../../../shared/aws/adoption";
import type { ArnScope } from "../../../shared/aws/policies";
import { withMockFallback } from "../../../shared/pulumi/mock-fallback";
import { aws } from "../aws";
import type { ClusterContext } from "../context";
import { buildReplicaPolicy } from "./policies";
import { nameProperty } from "../../../../provider/shared/text/naming";

/** The longest waiting period that KMS allows before it deletes a key. */
export const DELETION_WINDOW_DAYS = 30;

/** Returns the replicas' ARNs by region. */
export function createReplicas(
    { name, parent, tags, protection, args: { seal, sealUsers } }: ClusterContext,
    arnScope: pulumi.Output<ArnScope>,
    primary: Key,
): pulumi.Output<Record<string, string>> {
    if (seal?.replicaRegions === undefined) return pulumi.output<Record<string, string>>({});
    const { replicaRegions, recoveryAccounts } = seal;
    const createReplica = (region: string): pulumi.Output<string> => {
        const policy = pulumi
            .all([
                arnScope,
                withMockFallback(primary.arn, ""),
                pulumi.output({ sealUsers, recoveryAccounts }),
            ])
            .apply(([scope, arn, others]) => {
                const users = { keyId: parseKmsKeyId(arn), ...others };
                return JSON.stringify(buildReplicaPolicy({ ...scope, region }, users));
            });
        return new (aws("kms/replicaKey").ReplicaKey)(
            `${name}-key-${region}`,
            {
                description:
                    "Opens the Vault cluster's snapshots in this region, even if the first region is lost.",
                region,
                primaryKeyArn: primary.arn,
                deletionWindowInDays: DELETION_WINDOW_DAYS,
                policy,
                tags,
            },
            // Another stack's cluster may be sealed by it.
            { parent, ...protection, retainOnDelete: true },
        ).arn;
    };
    return pulumi.output(Object.fromEntries(replicaRegions.map((region) => [region, createReplica(region)])));
}

/** Refuses a new region in which KMS still has a replica of the key: it allows only one. */
export async function checkNewReplica(
    parent: pulumi.Resource,
    primaryArn: string,
    region: string,
): Promise<readonly CheckFailure[]> {
    const keyId = parseKmsKeyId(primaryArn);
    const remedy = `To import the replica, set ${nameProperty("adoptKeyArn")}: "${primaryArn}" for one update.`;
    const replica = await ignoreNotFound(aws("kms/getKey").getKey({ keyId, region }, { parent })).catch(
        failLookup(
            `whether the seal key has a replica in ${region}`,
            "grant kms:DescribeKey on the key there.",
        ),
    );
    if (replica?.keyState === undefined) return [];
    const cancel =
        replica.keyState === "PendingDeletion"
            ? ` Before that, run \`aws kms cancel-key-deletion --region ${region} --key-id ${keyId}\`.`
            : "";
    const reason = `The key already has a replica in ${region}, which is not in this stack's state. ${remedy}${cancel}`;
    return [{ property: "seal.replicaRegions", reason }];
}

/** Returns the import id of the key's replica in the region, if KMS has one and the stack does not. */
export async function findReplicaId(
    { parent, readChildren }: ClusterContext,
    primaryArn: string,
    region: string,
): Promise<string | undefined> {
    // The stored id has no region. Pulumi would take the import id for another key, and delete the stored one.
    if ((await readChildren()).some(({ suffix }) => suffix === `key-${region}`)) return undefined;
    const keyId = parseKmsKeyId(primaryArn);
    const replica = await ignoreNotFound(aws("kms/getKey").getKey({ keyId, region }, { parent }));
    return replica && `${keyId}@${region}`;
}
