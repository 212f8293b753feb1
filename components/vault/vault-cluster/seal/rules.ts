/** Validates VaultCluster's `seal` argument, and decides which changes of it a deployed cluster allows. */
import type { GetKeyResult } from "@pulumi/aws/kms/getKey";
import type { CheckFailure } from "../../../../provider/engine/resource";
import { isRegion, isSamePartition } from "../../../../provider/shared/region";
import { shellQuote } from "../../../../provider/shared/text/shell-quote";
import { isMultiRegionKey } from "../../seal-key-tag";
import type { VaultClusterArgs } from "../args";

const KEY_ARN_PATTERN = /^arn:aws[a-z-]*:kms:([a-z0-9-]+):\d{12}:key\/[A-Za-z0-9-]+$/;

/** Validates a key's ARN, and its region if the cluster's is known. */
export function validateKeyArn(property: string, arn: unknown, region?: string): readonly CheckFailure[] {
    const keyRegion = KEY_ARN_PATTERN.exec(String(arn))?.[1];
    if (keyRegion !== undefined && (region === undefined || keyRegion === region)) return [];
    const reason =
        keyRegion === undefined
            ? 'Not the ARN of a KMS key. Use the form "arn:aws:kms:eu-west-3:123456789012:key/…", not an id or an alias.'
            : `The key is in ${keyRegion}, and the cluster in ${region ?? ""}. Give a key of the cluster's region.`;
    return [{ property, reason }];
}

/** Validates all that needs neither the cluster's region nor a Pulumi output. */
export function validateSeal({
    seal,
    sealUsers = [],
    adoptKeyArn,
}: Partial<VaultClusterArgs>): readonly CheckFailure[] {
    if (seal === undefined) return [];
    const { kmsKeyArn, replicaRegions, recoveryAccounts = [] } = seal;
    const failures: CheckFailure[] = [];
    const fail = (property: string, reason: string): void => void failures.push({ property, reason });
    if (kmsKeyArn !== undefined) {
        if (typeof kmsKeyArn === "string") failures.push(...validateKeyArn("seal.kmsKeyArn", kmsKeyArn));
        if (replicaRegions !== undefined)
            fail(
                "seal",
                "Give either kmsKeyArn or replicaRegions: the component replicates only a key that it creates.",
            );
        if (sealUsers.length > 0)
            fail(
                "sealUsers",
                "The component does not change the policy of seal.kmsKeyArn. Allow these roles in that policy, and remove this.",
            );
        if (adoptKeyArn !== undefined)
            fail("adoptKeyArn", "It names a seal key, and so does seal.kmsKeyArn. Remove one of the two.");
    }
    if (replicaRegions === undefined && recoveryAccounts.length > 0)
        fail(
            "seal.recoveryAccounts",
            "These accounts may use replicas only. Set seal.replicaRegions, or remove this.",
        );
    for (const [index, region] of (replicaRegions ?? []).entries()) {
        const property = `seal.replicaRegions[${index}]`;
        if (!isRegion(region)) fail(property, 'Invalid region. Use the form "eu-central-1".');
        else if (replicaRegions?.indexOf(region) !== index)
            fail(property, "A duplicate. List each only once.");
    }
    for (const [index, account] of recoveryAccounts.entries()) {
        if (!/^\d{12}$/.test(account))
            fail(`seal.recoveryAccounts[${index}]`, "Give an account id of 12 digits.");
    }
    return failures;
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
    "A cluster cannot change its key, and its snapshots need this one. For another key, declare a second cluster and move the data to it.";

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
                "which the component manages and would delete",
                "Remove seal.kmsKeyArn",
            );
        if ((givenKey.arn ?? arn) === arn) return [];
        return refuse("seal.kmsKeyArn", "and not by this key", "Give that ARN");
    }
    if (manager === "user")
        return refuse("seal", "and would get a new key", `Set seal: { kmsKeyArn: "${arn}" }`);
    if (replicaRegions !== undefined && !isMultiRegionKey(arn))
        return refuse(
            "seal.replicaRegions",
            "and KMS cannot make a key multi-region",
            "Remove seal.replicaRegions",
        );
    return replicas
        .filter(({ region }) => replicaRegions?.includes(region) !== true)
        .map(({ region, urn }) => ({
            property: "seal.replicaRegions",
            reason: `The replica in ${region} would be deleted, and a cluster or a drill there may need it. List "${region}" again. To give the replica up, run \`pulumi state delete --force ${shellQuote(urn)}\`, which leaves it in KMS for you to delete.`,
        }));
}
