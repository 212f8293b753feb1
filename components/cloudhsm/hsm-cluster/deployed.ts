/** Compares HsmCluster's arguments with its deployed resources, to keep HSMs in place and prevent key loss. */
import type { CheckFailure } from "../../../provider/engine/resource";
import { findOutputs, type DeployedChild } from "../../shared/state/find-deployment";
import type { ClusterPlan } from "./plan";
import { spellArgument } from "../../../provider/shared/text/naming";

/** A deployed resource of the component. `suffix` is the end of its name, such as "cluster" or "hsm-1". */
type Child = Pick<DeployedChild, "suffix" | "outputs">;

/** The number of HSMs with deletion protection. KMS needs two, and keys are not safe on a single HSM. */
export const PROTECTED_HSMS = 2;

/**
 * Returns the subnet of each HSM, as an index into `subnetIds`. A deployed HSM stays in its subnet. A new HSM goes to
 * the subnet with the fewest HSMs.
 */
export function placeHsms(
    count: number,
    subnetIds: readonly (string | undefined)[],
    children: readonly Child[],
): readonly number[] {
    const subnetIndexes = Array.from({ length: count }, (_, index) => {
        const subnetId = findOutputs(children, `hsm-${index + 1}`)?.subnetId;
        return typeof subnetId === "string" ? subnetIds.indexOf(subnetId) : -1;
    });
    for (const [index, subnetIndex] of subnetIndexes.entries()) {
        if (subnetIndex >= 0) continue;
        const hsmsPerSubnet = subnetIds.map(
            (_, subnet) => subnetIndexes.filter((assigned) => assigned === subnet).length,
        );
        subnetIndexes[index] = hsmsPerSubnet.indexOf(Math.min(...hsmsPerSubnet));
    }
    return subnetIndexes;
}

/**
 * Fills in the subnet IDs that are not yet known in a preview (undefined). Each is assumed to be one of the deployed
 * cluster's subnets that `subnetIds` does not already list.
 */
export function assumeDeployedSubnets(
    subnetIds: readonly (string | undefined)[],
    children: readonly Child[],
): readonly (string | undefined)[] {
    const deployed = readDeployedSubnets(children);
    if (deployed === undefined) return subnetIds;
    const unlisted = deployed.filter((id) => !subnetIds.includes(id));
    return subnetIds.map((id) => id ?? unlisted.shift());
}

const UNPROTECT_HINT = `deploy once with ${spellArgument("deletionProtection")}: false and no other change, and then make this change`;

/**
 * Finds argument changes that would delete a protected resource. Pulumi would refuse them too, but its error advises
 * removing the protection, which could lose keys.
 * @param lastStage the output `stage` of the last finished update
 */
export function findDestructiveChanges(
    { stage, signed, hsmCount, keyStoreName }: ClusterPlan,
    subnetIds: readonly (string | undefined)[],
    children: readonly Child[],
    lastStage?: unknown,
): readonly CheckFailure[] {
    const failures: CheckFailure[] = [];
    const deployedSubnets = readDeployedSubnets(children);
    if (deployedSubnets !== undefined && !mayBeSameSubnets(deployedSubnets, subnetIds)) {
        const reason = `AWS cannot change the subnets of a cluster, and a new cluster would have none of the keys. Keep ${deployedSubnets.join(", ")}, and declare another HsmCluster for other subnets.`;
        failures.push({ property: "subnetIds", reason });
    }
    const keyStore = findOutputs(children, "key-store");
    const hasSecondHsm = findOutputs(children, `hsm-${PROTECTED_HSMS}`) !== undefined;
    // Only an active cluster gets a second HSM or a key store, so either one shows that it was deployed as active.
    if (stage !== "active") {
        if (lastStage !== "active" && !hasSecondHsm && keyStore === undefined) return failures;
        const reason = `The cluster is deployed as active. Without this argument, every HSM but the first, any key store, and all that whenActive declares would be deleted. Keep signed and activated: true. If you do mean to delete them, ${UNPROTECT_HINT}.`;
        return [...failures, { property: signed === undefined ? "signed" : "activated", reason }];
    }
    if (hasSecondHsm && hsmCount < PROTECTED_HSMS) {
        const reason = `The second HSM would be deleted, and keys would be lost if the remaining one failed. Use at least ${PROTECTED_HSMS}. If you do mean to keep only one, ${UNPROTECT_HINT}.`;
        failures.push({ property: "hsmCount", reason });
    }
    if (keyStore === undefined) return failures;
    if (keyStoreName === undefined) {
        const reason = `The deployed key store would be deleted. Keep this argument. If you do mean to delete it, first delete its KMS keys and disconnect it, ${UNPROTECT_HINT}.`;
        failures.push({ property: "customKeyStore", reason });
    } else if (String(keyStore.trustAnchorCertificate).trim() !== signed?.authority.trim()) {
        const reason =
            "The key store was created with other certificates, and would be replaced. Use those that the cluster was initialised with.";
        failures.push({ property: "signed.authority", reason });
    }
    return failures;
}

function mayBeSameSubnets(deployed: readonly unknown[], planned: readonly (string | undefined)[]): boolean {
    return (
        deployed.length === planned.length && planned.every((id) => id === undefined || deployed.includes(id))
    );
}

export function readDeployedSubnets(children: readonly Child[]): readonly string[] | undefined {
    const subnetIds = findOutputs(children, "cluster")?.subnetIds;
    return Array.isArray(subnetIds) ? subnetIds.map(String) : undefined;
}
