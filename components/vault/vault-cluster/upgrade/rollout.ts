/**
 * Decides whether a deployment replaces a Vault cluster's nodes, and whether to retry an upgrade (docs/adr/0020). A
 * "release" is one combination of the nodes' image and settings.
 */
import { z } from "zod";
import { nameArgument } from "../../../../provider/shared/text/naming";

/** The instance tag with the release that an instance was launched with. */
export const RELEASE_TAG = "portcullis:release";
/** The instance tag with the server's version, if the version is known. */
export const VERSION_TAG = "portcullis:server-version";

const desiredNodesSchema = z.object({
    /** A digest of the inputs that can only change by replacing the nodes: image, user data and volume settings. */
    digest: z.string(),
    tagsDigest: z.string(),
    subnetIds: z.array(z.string()),
    instanceTypes: z.array(z.string()),
});
export type DesiredNodes = z.output<typeof desiredNodesSchema>;

/** A deployment's decision. It is stored in the state, and the next deployment starts from it. */
export const rolloutSchema = desiredNodesSchema.extend({
    /** How many deployments replaced nodes because a subnet was removed. */
    moves: z.number(),
    /** A counter; raising it makes the AWS provider write a new version of the launch template. */
    revision: z.number(),
    /** A counter; raising it makes the AWS provider update the group, and start the instance refresh if one is declared. */
    refreshes: z.number(),
    /** Whether the Auto Scaling group sets `instanceRefresh`. If not, a new template version replaces no node. */
    declaresRefresh: z.boolean(),
});
export type Rollout = z.output<typeof rolloutSchema>;

/** The cluster's actual state on AWS. */
export interface ObservedCluster {
    /** The release tag of the group's launch template; undefined unless the group uses the newest template version. */
    readonly groupRelease: string | undefined;
    /** The ids of the instances that have the desired digest and run in a desired subnet. */
    readonly current: readonly string[];
    readonly outdated: readonly string[];
    /** Whether the deployment has to wait for more nodes. It only does so if it updates the group. Default: false. */
    readonly lacksNodes?: boolean;
}

/** Returns the value of `RELEASE_TAG`. It includes `moves`, so that nodes treat a subnet's removal as an upgrade. */
export function formatRelease({ digest, moves }: Pick<Rollout, "digest" | "moves">): string {
    return moves === 0 ? digest : `${digest}-${moves}`;
}

/**
 * Returns the rollout to store, and whether it starts an instance refresh. `previous` is undefined for a new cluster,
 * or one deployed before rollouts were stored. `observed` is undefined if the Auto Scaling group does not exist.
 */
export function decideRollout(
    desired: DesiredNodes,
    previous: Rollout | undefined,
    observed: ObservedCluster | undefined,
    allowsRollingUpgrades: boolean,
): { readonly rollout: Rollout; readonly startsRefresh: boolean } {
    const removesItemFrom = (list: "subnetIds" | "instanceTypes"): boolean =>
        previous?.[list].some((item) => !desired[list].includes(item)) ?? false;
    const isReleaseChanged = previous?.digest !== desired.digest || removesItemFrom("subnetIds");
    const { current = [], outdated = [], lacksNodes = false } = observed ?? {};
    // After a rollback, the inputs have changed but the running nodes already match them, so they are kept.
    const needsNewNodes =
        outdated.length > 0 || (isReleaseChanged && current.length === 0) || removesItemFrom("instanceTypes");
    const replacesNodes = allowsRollingUpgrades && needsNewNodes;
    const startsRefresh = replacesNodes && (previous !== undefined || observed !== undefined);
    const moves = (previous?.moves ?? 0) + Number(replacesNodes && removesItemFrom("subnetIds"));
    // Pulumi stores the new values even if an update fails, so only AWS shows whether the template was written.
    const rewritesTemplate =
        observed !== undefined && observed.groupRelease !== formatRelease({ ...desired, moves });
    const changesTemplate =
        isReleaseChanged || rewritesTemplate || previous.tagsDigest !== desired.tagsDigest;
    return {
        startsRefresh,
        rollout: {
            ...desired,
            moves,
            revision: (previous?.revision ?? 0) + Number(rewritesTemplate),
            refreshes: (previous?.refreshes ?? 0) + Number(startsRefresh || lacksNodes),
            // The old value is only safe while template and counter are unchanged: otherwise it could start a refresh.
            declaresRefresh: replacesNodes || (!changesTemplate && !lacksNodes && previous.declaresRefresh),
        },
    };
}

/** Returns a warning about nodes that an earlier deployment left on an old release, or undefined if none is needed. */
export function describeOutdated(
    clusterName: string,
    { current, outdated }: ObservedCluster,
    allowsRollingUpgrades: boolean,
): string | undefined {
    if (outdated.length === 0 || (!allowsRollingUpgrades && current.length > 0)) return undefined;
    const outdatedNodes = `${outdated.length} of ${outdated.length + current.length} nodes (${outdated.join(", ")})`;
    const risk =
        current.length === 0
            ? " No node runs the declared release yet: if new nodes cannot join the cluster, failed nodes cannot be replaced."
            : "";
    return allowsRollingUpgrades
        ? `The last upgrade of ${clusterName} has not finished: ${outdatedNodes} still have to be replaced.${risk} \`pulumi up\` starts the instance refresh again.`
        : `With ${nameArgument("upgrades.rolling", "false")}, ${outdatedNodes} of ${clusterName} stay on an earlier release.${risk} Replace one node to test the declared release.`;
}
