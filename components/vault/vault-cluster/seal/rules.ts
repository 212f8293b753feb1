/** Compares VaultCluster's keys with its account, its region and the key that it is deployed with. */
import type { GetKeyResult } from "@pulumi/aws/kms/getKey";
import type { CheckFailure } from "../../../../provider/engine/resource";
import { isSamePartition } from "../../../../provider/shared/region";
import { shellQuote } from "../../../../provider/shared/text/shell-quote";
import { nameProperty, spellArgument } from "../../../../provider/shared/text/naming";
import { isMultiRegionKey } from "../../seal-key-tag";

/** @param arns by the argument's name. Those that are omitted or outputs pass. */
export function checkKeyRegion(
    arns: Readonly<Record<string, unknown>>,
    region: string,
): readonly CheckFailure[] {
    return Object.entries(arns).flatMap(([property, arn]) => {
        const keyRegion = (typeof arn === "string" ? arn.split(":")[3] : undefined) ?? region;
        const reason = `The key is in ${keyRegion}, and the cluster in ${region}. Give a key of the cluster's region.`;
        return keyRegion === region ? [] : [{ property, reason }];
    });
}

export function checkSealUsers(roleArns: readonly unknown[], account: string): readonly CheckFailure[] {
    return roleArns.flatMap((arn, index) => {
        const roleAccount = String(arn).split(":")[4] ?? account;
        const reason = `This role is in account ${roleAccount}, but the key only allows roles in its own account, ${account}. Use a role of that account.`;
        return roleAccount === account ? [] : [{ property: `sealUsers[${index}]`, reason }];
    });
}

export function validateReplicaRegions(regions: readonly string[], home: string): readonly CheckFailure[] {
    return regions.flatMap((region, index) => {
        if (region !== home && isSamePartition(region, home)) return [];
        const reason =
            region === home
                ? "This is the cluster's own region, which has the primary key. Remove it."
                : `KMS cannot replicate a key from ${home} to another partition. Give a region of the same partition.`;
        return [{ property: `seal.replicaRegions[${index}]`, reason }];
    });
}

/** Checks that a key can seal a cluster. Missing properties pass: a preview with an unknown provider gets none. */
export function validateKeyMetadata(key: Partial<GetKeyResult>): readonly CheckFailure[] {
    const { keyManager, keyState = "Enabled", keySpec = "SYMMETRIC_DEFAULT" } = key;
    const reasons = [
        keyManager === "AWS" &&
            "AWS manages this key, so only its own services can use it. Give a customer managed key.",
        keySpec !== "SYMMETRIC_DEFAULT" &&
            `The key's spec is ${keySpec}. Give a symmetric encryption key (SYMMETRIC_DEFAULT).`,
        keyState !== "Enabled" &&
            `The key's state is ${keyState}, so no node could unseal. ${keyState.endsWith("Deletion") ? "Run `aws kms cancel-key-deletion`, and enable" : "Enable"} the key.`,
    ];
    return reasons
        .filter((reason) => reason !== false)
        .map((reason) => ({ property: "seal.kmsKeyArn", reason }));
}

/** The key that a cluster is bound to before this deployment. */
export interface DeployedSeal {
    readonly arn: string;
    /** Who manages the key. "unknown": the stack does not have it yet, and may be about to adopt it. */
    readonly manager: "component" | "user" | "unknown";
    /** The replicas in the stack's state. */
    readonly replicas: readonly { readonly region: string; readonly urn: string }[];
}

export interface PlannedSeal {
    /** Present if the user gives a key. Its `arn` is undefined while a preview does not know it. */
    readonly givenKey: { readonly arn: string | undefined } | undefined;
    readonly replicaRegions: readonly string[] | undefined;
}

const NEW_CLUSTER_REMEDY =
    "A cluster cannot change its key, and its snapshots need the current key. For another key, declare a second cluster and move the data to it.";

/** Refuses every change that would give the cluster another key, or delete a key or a replica. */
export function checkSealChange(deployed: DeployedSeal, planned: PlannedSeal): readonly CheckFailure[] {
    const { arn, manager, replicas } = deployed;
    const { givenKey, replicaRegions } = planned;
    const refuse = (property: string, problem: string, remedy: string): readonly CheckFailure[] => [
        { property, reason: `The cluster is sealed by ${arn}, ${problem}. ${remedy}. ${NEW_CLUSTER_REMEDY}` },
    ];
    if (givenKey !== undefined) {
        if (manager === "component")
            return refuse(
                "seal.kmsKeyArn",
                "which the component manages and would delete from the stack",
                `Remove ${spellArgument("seal.kmsKeyArn")}`,
            );
        if ((givenKey.arn ?? arn) === arn) return [];
        return refuse("seal.kmsKeyArn", "and not by this key", "Give the ARN of the current key");
    }
    if (manager === "user")
        return refuse(
            "seal",
            "but this change would create a new key",
            `Set ${nameProperty("seal")}: { ${spellArgument("kmsKeyArn")}: "${arn}" }`,
        );
    if (replicaRegions !== undefined && !isMultiRegionKey(arn))
        return refuse(
            "seal.replicaRegions",
            "and KMS cannot make a key multi-region",
            `Remove ${spellArgument("seal.replicaRegions")}`,
        );
    return replicas
        .filter(({ region }) => replicaRegions?.includes(region) !== true)
        .map(({ region, urn }) => ({
            property: "seal.replicaRegions",
            reason: `The replica in ${region} would be deleted from the stack, and a cluster or a drill there may need it. List "${region}" again. To give the replica up, run \`pulumi state delete --force --target-dependents ${shellQuote(urn)}\`, which leaves it in KMS for you to delete.`,
        }));
}
