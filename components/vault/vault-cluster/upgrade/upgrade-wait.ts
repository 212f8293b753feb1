/** Waits until an instance refresh has replaced every outdated Vault node, or has stopped making progress. */
import { PortcullisError } from "../../../../provider/shared/errors";
import type { ObservedCluster } from "./rollout";

/** How long a refresh may take to launch its first instance. */
const START_TIMEOUT_MS = 600_000;
const FIRST_PAUSE_MS = 500;
const MAX_PAUSE_MS = 15_000;
const MAX_CONSECUTIVE_FAILURES = 3;

/** The ids of the instances that are up to date (`current`), and of those still to be replaced (`outdated`). */
type Nodes = Pick<ObservedCluster, "current" | "outdated">;

export interface UpgradeWaitOptions {
    readonly clusterName: string;
    readonly region: string;
    /** How long the replacement of one node may take. */
    readonly nodeTimeoutMs: number;
    readonly listNodes: () => Promise<Nodes>;
    readonly report: (progress: string) => void;
    readonly now: () => number;
    readonly sleep: (ms: number) => Promise<void>;
}

/** @throws PortcullisError `ServiceError` if no node was replaced in time */
export async function waitForUpgrade(options: UpgradeWaitOptions): Promise<void> {
    const { clusterName, nodeTimeoutMs } = options;
    let remainingCount = Infinity;
    let lastProgressAt = options.now();
    let hasStarted = false;
    let consecutiveFailures = 0;
    for (let pauseMs = FIRST_PAUSE_MS; ; pauseMs = Math.min(pauseMs * 2, MAX_PAUSE_MS)) {
        const nodes = await options.listNodes().catch((error: unknown) => {
            if (++consecutiveFailures > MAX_CONSECUTIVE_FAILURES) throw error;
        });
        if (nodes !== undefined) {
            consecutiveFailures = 0;
            if (nodes.outdated.length === 0) return;
            if (nodes.outdated.length < remainingCount) {
                [remainingCount, lastProgressAt] = [nodes.outdated.length, options.now()];
                options.report(`Upgrading ${clusterName}: ${remainingCount} left to replace.`);
            }
            hasStarted ||= nodes.current.length > 0;
            const timeoutMs = hasStarted ? nodeTimeoutMs : Math.min(nodeTimeoutMs, START_TIMEOUT_MS);
            if (options.now() - lastProgressAt >= timeoutMs)
                throw upgradeStalledError(options, nodes, hasStarted, timeoutMs);
        }
        await options.sleep(pauseMs);
    }
}

function upgradeStalledError(
    { clusterName, region }: UpgradeWaitOptions,
    { outdated }: Nodes,
    hasStarted: boolean,
    timeoutMs: number,
): PortcullisError {
    const duration =
        timeoutMs < 120_000 ? `${timeoutMs / 1_000} seconds` : `${Math.round(timeoutMs / 60_000)} minutes`;
    const cause = hasStarted
        ? `new nodes started, but no old node has left for ${duration}. Possible causes: the new nodes cannot join, the instance refresh was cancelled, or VaultInitialization has no \`node\` argument`
        : `no new node started in ${duration}. AWS may have no capacity, or Auto Scaling may not be allowed to use the key of the volume or the image`;
    const groupFlags = `--region ${region} --auto-scaling-group-name ${clusterName}`;
    return new PortcullisError({
        code: "ServiceError",
        property: "upgrades",
        problem: `The upgrade of ${clusterName} did not finish: ${cause}. Still to be replaced: ${outdated.join(", ")}. The Auto Scaling group now uses the new launch template, so if another node fails, its replacement may fail too.`,
        remedy: [
            "  Find the cause:",
            `    aws autoscaling describe-instance-refreshes ${groupFlags}`,
            `    aws autoscaling describe-scaling-activities ${groupFlags}`,
            `    aws ec2 get-console-output --region ${region} --latest --output text --instance-id <a new instance>`,
            "  Then, without delay, fix the cause or declare the previous image and version, and run `pulumi up`.",
            "  If nodes are only slow, raise `upgrades.nodeTimeout`. To deploy without waiting, set `upgrades.wait: false`.",
        ].join("\n"),
    });
}
