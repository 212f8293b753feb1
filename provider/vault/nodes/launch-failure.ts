/** Reads why Auto Scaling cannot launch a cluster's nodes, and says what to do about it. */
import type { Activity } from "@aws-sdk/client-auto-scaling";
import type { AwsApi } from "../../aws/api/calls";
import { PortcullisError } from "../../shared/errors";
import { describeAwsError } from "../../shared/https/aws-client";
import { sanitizeLine } from "../../shared/text/one-line";
import { locatePage } from "../../shared/manual";
import { nameArgument } from "../../shared/text/naming";

export interface LaunchQuery {
    readonly groupName: string;
    /** Excludes a group of the same name in another account. */
    readonly groupArn?: string | undefined;
    /** Launches that ended before this time do not count. */
    readonly since: Date;
}

/** Launches that start within this time are one attempt, of which some may succeed and others fail. */
const ATTEMPT_MS = 10_000;

/** The first pattern that matches AWS's message applies. */
function listRemedies(): readonly (readonly [RegExp, string])[] {
    return [
        [
            /Max ?spot ?instance ?count/i,
            "Raise the region's quota of spot vCPUs (L-34B43A08 for standard types).",
        ],
        [/vCPU ?limit/i, "Raise the region's quota of on-demand vCPUs (L-1216C47A for standard types)."],
        [
            /Free Tier/i,
            `Move the account to a paid plan, or list only eligible types in ${nameArgument("instanceTypes")}.`,
        ],
        [
            /KMS|Client\.InternalError/,
            `Allow Auto Scaling's service-linked role to use the volumes' key: ${nameArgument("volumeKeyArn")}, the image's key, or the account's default key for EBS ("A key of your own for volumes" in ${locatePage("docs/reference/vault-cluster.md")}).`,
        ],
        [/capacity/i, `List more types in ${nameArgument("instanceTypes")}, or wait until AWS has capacity.`],
    ];
}

/**
 * Returns Auto Scaling's reason with a remedy, or why it cannot be read; undefined if launches do not fail. Never
 * rejects, because it only adds to another message.
 */
export async function explainLaunchFailure(
    connect: () => Promise<AwsApi>,
    query: LaunchQuery,
): Promise<string | undefined> {
    try {
        const aws = await connect();
        const parameters = { AutoScalingGroupName: query.groupName };
        const answer = await aws.call("autoscaling", "DescribeScalingActivities", parameters);
        const reason = findReason(answer?.Activities ?? [], query);
        if (reason === undefined) return undefined;
        const remedy = listRemedies().find(([pattern]) => pattern.test(reason))?.[1] ?? "";
        return `Auto Scaling reports: "${reason}" ${remedy}`.trim();
    } catch (error) {
        const why = error instanceof PortcullisError ? error.problem : `${describeAwsError(error)}.`;
        return `Auto Scaling's reason could not be read: ${why}`;
    }
}

/** Returns the message of the newest failed launch, unless a later attempt has started an instance. */
function findReason(activities: readonly Activity[], { groupArn, since }: LaunchQuery): string | undefined {
    const launches = activities
        .map((activity) => ({
            description: activity.Description ?? "",
            arn: activity.AutoScalingGroupARN ?? "",
            status: activity.StatusCode,
            message: activity.StatusMessage ?? "",
            start: Number(activity.StartTime),
            end: Number(activity.EndTime ?? activity.StartTime),
        }))
        .filter(({ description }) => !description.startsWith("Terminating"))
        .filter(({ arn }) => arn === "" || arn === (groupArn ?? arn))
        .toSorted((left, right) => right.start - left.start);
    // An instance that ends at once, as it does without its volume's key, leaves a cancelled activity.
    const failure = launches.find(({ status }) => status === "Failed" || status === "Cancelled");
    if (failure === undefined || failure.end < since.getTime()) return undefined;
    const isOver = launches.some(
        ({ status, start }) =>
            (status === "Successful" || status === "MidLifecycleAction") &&
            start > failure.start + ATTEMPT_MS,
    );
    return isOver ? undefined : sanitizeLine(failure.message || failure.description);
}
