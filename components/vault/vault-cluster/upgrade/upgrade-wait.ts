/** Waits until an instance refresh has replaced every outdated Vault node, or has stopped making progress. */
import { formatDuration } from "../../../../provider/shared/duration";
import { PortcullisError } from "../../../../provider/shared/errors";
import { pollGroup, START_TIMEOUT_MS, type WaitOptions } from "../launch/poll";
import { locatePage } from "../../../../provider/shared/manual";
import { chooseWording, nameArgument, quoteArgument } from "../../../../provider/shared/text/naming";
import type { ObservedCluster } from "./rollout";

/** The ids of the instances that are up to date (`current`), and of those still to be replaced (`outdated`). */
type Nodes = Pick<ObservedCluster, "current" | "outdated">;

export interface UpgradeWaitOptions extends WaitOptions {
    /** How long the replacement of one node may take. */
    readonly nodeTimeoutMs: number;
    readonly listNodes: () => Promise<Nodes>;
}

/** @throws PortcullisError `ServiceError` if no node was replaced in time */
export async function waitForUpgrade(options: UpgradeWaitOptions): Promise<void> {
    const { clusterName, nodeTimeoutMs } = options;
    let remainingCount = Infinity;
    let lastProgressAt = options.now();
    let hasStarted = false;
    for await (const nodes of pollGroup(options.listNodes, options.sleep)) {
        if (nodes.outdated.length === 0) return;
        if (nodes.outdated.length < remainingCount) {
            [remainingCount, lastProgressAt] = [nodes.outdated.length, options.now()];
            options.report(`Upgrading ${clusterName}: ${remainingCount} left to replace.`);
        }
        hasStarted ||= nodes.current.length > 0;
        const timeoutMs = hasStarted ? nodeTimeoutMs : Math.min(nodeTimeoutMs, START_TIMEOUT_MS);
        if (options.now() - lastProgressAt >= timeoutMs)
            throw upgradeStalledError(options, nodes, hasStarted, timeoutMs, await options.explainFailure());
    }
}

function upgradeStalledError(
    { clusterName, region }: UpgradeWaitOptions,
    { outdated }: Nodes,
    hasStarted: boolean,
    timeoutMs: number,
    reason: string | undefined,
): PortcullisError {
    const duration = formatDuration(timeoutMs);
    const stall = hasStarted
        ? `new nodes started, but no old node has left for ${duration}`
        : `no new node started in ${duration}`;
    const guess = hasStarted
        ? chooseWording(
              `the new nodes cannot join, the instance refresh was cancelled, or VaultInitialization has no ${quoteArgument("node")} argument.`,
              "the new nodes cannot join, or the instance refresh was cancelled.",
          )
        : "the instance refresh was cancelled, or launches are suspended.";
    const causes =
        reason === undefined ? `Possible causes: ${guess}` : `${reason} Other possible causes: ${guess}`;
    const groupFlags = `--region ${region} --auto-scaling-group-name ${clusterName}`;
    return new PortcullisError({
        code: "ServiceError",
        property: "upgrades",
        problem: `The upgrade of ${clusterName} did not finish: ${stall}. ${causes} Still to be replaced: ${outdated.join(", ")}. The Auto Scaling group now uses the new launch template, so if another node fails, its replacement may fail too. See "If an upgrade does not finish" in ${locatePage("docs/reference/topics/vault-troubleshooting.md")}.`,
        remedy: [
            "  Find the cause:",
            `    aws autoscaling describe-instance-refreshes ${groupFlags}`,
            `    aws autoscaling describe-scaling-activities ${groupFlags}`,
            `    aws ec2 get-console-output --region ${region} --latest --output text --instance-id <a new instance>`,
            "  Then, without delay, fix the cause or declare the previous image and version, and run `pulumi up`.",
            `  If nodes are only slow, raise ${nameArgument("upgrades.nodeTimeout")}. To deploy without waiting, set ${nameArgument("upgrades.wait", "false")}.`,
        ].join("\n"),
    });
}
