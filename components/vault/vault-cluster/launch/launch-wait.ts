/** Waits until a group has launched enough nodes. Auto Scaling repeats failed launches, so only time ends the wait. */
import { formatDuration } from "../../../../provider/shared/duration";
import { PortcullisError } from "../../../../provider/shared/errors";
import { pollGroup, START_TIMEOUT_MS, type WaitOptions } from "./poll";

/** How often the wait asks for Auto Scaling's reason, to show it before the time is up. */
const EXPLAIN_INTERVAL_MS = 60_000;

export interface LaunchWaitOptions extends WaitOptions {
    /** How many nodes the program declares, and how many of them must run. */
    readonly declared: number;
    readonly required: number;
    /** Shortens the wait for each node. */
    readonly nodeTimeoutMs: number | undefined;
    readonly countNodes: () => Promise<number>;
}

/** @throws PortcullisError `ServiceError` if no further node started in time */
export async function waitForLaunch(options: LaunchWaitOptions): Promise<void> {
    const { clusterName, region, declared, required, nodeTimeoutMs = Infinity, now } = options;
    const timeoutMs = Math.min(nodeTimeoutMs, START_TIMEOUT_MS);
    let [highestCount, lastProgressAt, lastExplainedAt] = [0, now(), now()];
    for await (const count of pollGroup(options.countNodes, options.sleep)) {
        if (count >= required) return;
        if (count > highestCount) [highestCount, lastProgressAt] = [count, now()];
        const status = `${clusterName} has ${count} of ${declared} nodes`;
        if (now() - lastProgressAt >= timeoutMs) {
            const reason = (await options.explainFailure()) ?? "No failed launch was found.";
            const groupFlags = `--region ${region} --auto-scaling-group-name ${clusterName}`;
            throw new PortcullisError({
                code: "ServiceError",
                problem: `${status}, and no further node started in ${formatDuration(timeoutMs)}. ${reason}`,
                remedy: [
                    "  The group stays, and keeps trying. Look for a StatusMessage in its attempts:",
                    `    aws autoscaling describe-scaling-activities ${groupFlags}`,
                    "  If none is recent, AWS may have suspended launches after a day of failures. To resume them:",
                    `    aws autoscaling resume-processes ${groupFlags}`,
                    "  Then run `pulumi up`.",
                ].join("\n"),
            });
        }
        if (now() - lastExplainedAt >= EXPLAIN_INTERVAL_MS) {
            options.report(`${status}. ${(await options.explainFailure()) ?? "Waiting for Auto Scaling."}`);
            lastExplainedAt = now();
        }
    }
}
