/** Finds the key that a deployed cluster is bound to, and refuses a `seal` argument that would change it. */
import * as pulumi from "@pulumi/pulumi";
import { throwIfFailures } from "../../../../provider/shared/invalid-args";
import { valueIfKnown } from "../../../shared/arguments/plain-values";
import { isObject } from "../../../shared/arguments/type-guards";
import { findOutputs, type DeployedChild } from "../../../shared/state/find-deployment";
import type { ClusterContext } from "../context";
import type { ExistingCluster } from "../existing-cluster";
import { SEAL_KEY_TAG } from "../../seal-key-tag";
import { checkNewReplica } from "./replicas";
import { checkSealChange, type DeployedSeal } from "./rules";

/** @param otherArn the key of the running nodes, or the one to adopt, for a stack that has none */
function findDeployedSeal(
    children: readonly DeployedChild[],
    otherArn: string | undefined,
): DeployedSeal | undefined {
    const readOutputs = (name: string) => findOutputs(children, name) ?? {};
    const replicas = children.flatMap(({ type, suffix, urn }) =>
        type === "aws:kms/replicaKey:ReplicaKey" ? [{ region: suffix.replace(/^key-/, ""), urn }] : [],
    );
    const [{ arn }, { kmsKeyId }, { tags }] = [readOutputs("key"), readOutputs("tls"), readOutputs("role")];
    if (typeof arn === "string") return { arn, manager: "component", replicas };
    // The user's key is no child, but the role's tag shows that there is one, and the TLS secret names it.
    if (isObject(tags) && SEAL_KEY_TAG in tags && typeof kmsKeyId === "string")
        return { arn: kmsKeyId, manager: "user", replicas };
    return otherArn === undefined ? undefined : { arn: otherArn, manager: "unknown", replicas };
}

/**
 * Returns the key that the cluster already has, if any.
 * @throws PortcullisError `InvalidInput` if `seal` would replace it, drop a replica, or create one that exists
 */
export async function inspectSeal(
    { name, args, parent, readChildren }: ClusterContext,
    { group }: ExistingCluster,
): Promise<DeployedSeal | undefined> {
    const { seal, adopt, adoptKeyArn } = args;
    const deployed = findDeployedSeal(await readChildren(), adoptKeyArn ?? group?.settings?.kmsKeyArn);
    if (deployed === undefined) return undefined;
    const { kmsKeyArn, replicaRegions } = seal ?? {};
    const givenKey =
        kmsKeyArn === undefined ? undefined : { arn: await valueIfKnown(pulumi.output(kmsKeyArn)) };
    throwIfFailures("VaultCluster", name, checkSealChange(deployed, { givenKey, replicaRegions }));
    if (!adopt && adoptKeyArn === undefined) {
        const known = [deployed.arn.split(":")[3], ...deployed.replicas.map(({ region }) => region)];
        const added = (replicaRegions ?? []).filter((region) => !known.includes(region));
        const failures = await Promise.all(
            added.map((region) => checkNewReplica(parent, deployed.arn, region)),
        );
        throwIfFailures("VaultCluster", name, failures.flat());
    }
    return deployed;
}
