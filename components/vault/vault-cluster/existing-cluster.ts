/** Inspects an already deployed Vault cluster, and refuses changes that would break it. */
import * as pulumi from "@pulumi/pulumi";
import { canRunProviders } from "../../../provider/engine/classes/engine";
import { invalidArgsError, throwIfFailures } from "../../../provider/shared/invalid-args";
import type { CheckFailure } from "../../../provider/engine/resource";
import { locatePage } from "../../../provider/shared/manual";
import { nameArgument } from "../../../provider/shared/text/naming";
import { formatStateDeleteCommand } from "../../shared/children/labels";
import type { SealKey } from "./resources/keys";
import type { PlannedSettings } from "./node/settings";
import { readGroup, partitionInstances, type DeployedGroup, type Filters } from "./aws-lookups";
import type { ClusterContext } from "./context";
import type { ClusterRecord, ClusterHistory } from "./upgrade/record";
import { getServerVersion, parseReleaseLine, isOlderThan } from "../../../provider/vault/nodes/release-lines";
import { VERSION_TAG } from "./upgrade/rollout";

/** The cluster before this deployment: its Auto Scaling group, and what the stack's state records about it. */
export interface ExistingCluster {
    readonly group: DeployedGroup | undefined;
    readonly history: ClusterHistory;
}

/** @throws PortcullisError `InvalidInput` that lists every refused change */
export async function inspectCluster(
    context: ClusterContext,
    record: ClusterRecord,
): Promise<ExistingCluster> {
    const { name, parent: cluster, args } = context;
    const { settings } = context.plan;
    const [group, history] = await Promise.all([
        canRunProviders() ? readGroup(cluster, settings.clusterName) : undefined,
        record.readHistory(cluster, settings.clusterName),
    ]);
    const existing = { group, history };
    const failures = [...checkOwner(existing, args.adopt), ...checkProduct(existing, settings)];
    if (failures.length === 0 && group !== undefined)
        failures.push(...(await checkDowngrade(cluster, group, settings)));
    throwIfFailures("VaultCluster", name, failures);
    return existing;
}

/** Refuses an existing group that this stack did not create, unless `adopt` is set and the group runs Vault. */
function checkOwner({ group, history }: ExistingCluster, adopt: boolean): readonly CheckFailure[] {
    if (group === undefined || history.isOwned || (adopt && group.settings !== undefined)) return [];
    const reason =
        group.settings === undefined
            ? `An Auto Scaling group named "${group.name}" already exists, and is not a Vault cluster. Choose another name.`
            : `The cluster "${group.name}" already runs on AWS, sealed by ${group.settings.kmsKeyArn}, but is not in this stack's state. If the state was lost, set ${nameArgument("adopt", "true")} to adopt the cluster: see "Vault's stack" in ${locatePage("docs/emergency/lost.md")}. For a second cluster, choose another name.`;
    return [{ property: "clusterName", reason }];
}

function checkProduct({ group, history }: ExistingCluster, settings: PlannedSettings): CheckFailure[] {
    const deployedProduct = group?.settings?.product ?? history.product;
    if (deployedProduct === undefined || deployedProduct === settings.product) return [];
    const reason = `The cluster "${settings.clusterName}" runs "${deployedProduct}". Nodes of "${settings.product}" would join the same Raft cluster, which neither product supports. Set product: "${deployedProduct}". To change products, declare a second cluster and move the data to it.`;
    return [{ property: "product", reason }];
}

/**
 * Refuses a downgrade to an older release line (major.minor) once all nodes run a newer one. Until then a rollback is
 * safe, because the active node is replaced last.
 */
async function checkDowngrade(
    parent: pulumi.Resource,
    group: DeployedGroup,
    { binary, rolling }: PlannedSettings,
): Promise<readonly CheckFailure[]> {
    const version = getServerVersion(binary);
    if (!rolling || version === undefined || !(await areAllNewer(parent, group, version))) return [];
    const reason = `All nodes of "${group.name}" run a newer release line than ${version}. The older version may be unable to read their data. Declare the version that the nodes run. To downgrade anyway, set ${nameArgument("upgrades.rolling", "false")} as well, and rebuild the cluster from a snapshot of ${parseReleaseLine(version).join(".")}.`;
    return [{ property: "binary", reason }];
}

/** Returns whether every running node has a newer release line than `version`. */
async function areAllNewer(parent: pulumi.Resource, group: DeployedGroup, version: string): Promise<boolean> {
    const partition = (filters: Filters) => partitionInstances(parent, group.name, filters);
    const allMatch = async (filters: Filters): Promise<boolean> => {
        const { matching, others } = await partition(filters);
        return matching.length > 0 && others.length === 0;
    };
    const versionFilter = `tag:${VERSION_TAG}`;
    if ((await partition({ [versionFilter]: buildPatternsUpTo(version) })).matching.length > 0) return false;
    if (await allMatch({ [versionFilter]: ["*"] })) return true;
    // Nodes launched by version 0.2.0 of this package have no version tag. If all nodes were launched from the newest
    // launch template version, that template tells their server version.
    const deployed = group.settings && getServerVersion(group.settings.binary);
    if (deployed === undefined || !isOlderThan(parseReleaseLine(version), parseReleaseLine(deployed)))
        return false;
    return allMatch({ "tag:aws:ec2launchtemplate:version": [String(group.template?.latestVersion)] });
}

/** Returns EC2 filter patterns that match every version of this release line and of all earlier lines. */
function buildPatternsUpTo(version: string): readonly string[] {
    const [major, minor] = parseReleaseLine(version);
    return [
        ...Array.from({ length: major }, (_, index) => `${index}.*`),
        ...Array.from({ length: minor + 1 }, (_, index) => `${major}.${index}.*`),
    ];
}

/** Returns the declared KMS key's ARN if that key seals the existing nodes. `guard` reports errors to Pulumi. */
export function verifySealKey(
    { name, guard }: ClusterContext,
    existing: pulumi.Output<ExistingCluster>,
    key: Pick<SealKey, "arn" | "urn">,
): pulumi.Output<string> {
    return pulumi.all([existing, key.arn, key.urn]).apply(([{ group }, arn, urn]) =>
        guard(() => {
            const deployedKeyArn = group?.settings?.kmsKeyArn ?? arn;
            if (deployedKeyArn === arn) return arn;
            const property = urn === undefined ? "seal.kmsKeyArn" : "adopt";
            const steps = [
                "If the nodes' key is scheduled for deletion, cancel that in KMS, and enable the key.",
                ...(urn === undefined
                    ? [`Set ${nameArgument("seal.kmsKeyArn")} to the nodes' key, and deploy.`]
                    : [
                          `Remove the stack's key from the state: ${formatStateDeleteCommand(urn)}`,
                          `Set ${nameArgument("adopt", "true")}, and deploy. The stack then takes the nodes' key.`,
                      ]),
            ].map((step, index) => `\n    ${index + 1}. ${step}`);
            const reason = `The nodes are sealed by ${deployedKeyArn}, but the stack has the key ${arn}. No new node could join with the stack's key.${steps.join("")}`;
            throw invalidArgsError("VaultCluster", name, [{ property, reason }]);
        }),
    );
}
