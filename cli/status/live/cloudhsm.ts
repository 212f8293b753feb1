/** Compares a CloudHSM cluster's approvers and quorum values with its QuorumPolicy. HSMs list both without a login. */
import { z } from "zod";
import { getPolicyFingerprint } from "../../../provider/cloudhsm/cluster-identity";
import { connectHsm } from "../../../provider/cloudhsm/connect";
import { approvalPolicySchema } from "../../../provider/cloudhsm/quorum/policy";
import { planQuorum, type ApproverObstacle } from "../../../provider/cloudhsm/quorum/quorum-plan";
import { readClusterState } from "../../../provider/cloudhsm/session";
import type { ExportedResource } from "../../../provider/engine/state/exported-state";
import { joinNames } from "../../../provider/shared/text/join-names";
import { filterByType, parseOutputs } from "./deployed";
import { changed, judgeObservations } from "./drift";
import { otherTargetError, type Probe, type ProbeContext, type Verdict } from "./probe";

const stateSchema = z.object({
    ...approvalPolicySchema.shape,
    cluster: z.string(),
    hsmSerials: z.array(z.string()).default([]),
});

const OBSTACLES: readonly (readonly [ApproverObstacle, string])[] = [
    ["notAdmin", "is not an administrator"],
    ["missingOnSomeHsms", "is missing on some HSMs"],
    ["locked", "is locked"],
    ["noKey", "has no registered key"],
];

export function listQuorumProbes(resources: readonly ExportedResource[]): readonly Probe[] {
    return filterByType(resources, "cloudhsm:QuorumPolicy").map((resource) => ({
        component: resource.name,
        topic: "drift",
        subject: "the approvers in the HSMs",
        run: (context) => checkQuorum(resource, context),
    }));
}

async function checkQuorum(resource: ExportedResource, { timeoutMs }: ProbeContext): Promise<Verdict> {
    const policy = parseOutputs(resource, stateSchema);
    const { cluster, hsmSerials } = policy;
    const session = await connectHsm(() => undefined).openAnonymous(cluster, timeoutMs);
    try {
        const liveSerials = await session.serials();
        const live = await readClusterState(session);
        const isSameCluster =
            hsmSerials.length === 0
                ? getPolicyFingerprint(policy).matches(live)
                : liveSerials.some((serial) => hsmSerials.includes(serial));
        if (!isSameCluster) {
            throw otherTargetError(
                `The CloudHSM CLI reaches the HSMs ${joinNames(liveSerials)}, which are not the HSMs that this stack knows for ${cluster}.`,
                `Correct the CLI's entry for ${cluster}. If all its HSMs were replaced, \`pulumi preview\` says what to do.`,
            );
        }
        const plan = planQuorum(policy, live);
        const differences = [
            ...OBSTACLES.flatMap(([obstacle, text]) =>
                plan.blockedApprovers[obstacle].map((name) => `The approver ${name} ${text}.`),
            ),
            ...plan.unlistedAdmins.map((name) => `${name} can approve, but is not in the policy.`),
            ...[...plan.directChanges, ...plan.changesToApprove].map(
                ([service, count]) =>
                    `The number of approvals for the service ${service} is ${live.values[service] ?? 1} instead of ${count}.`,
            ),
        ];
        const undo = "Run `pulumi up --refresh`, and follow the steps in the policy's output `pending`.";
        return judgeObservations(
            differences.map((text) => changed(text, undo)),
            "The approvers and the numbers of approvals are as in the policy. HSMs do not show which keys are registered.",
        );
    } finally {
        await session.close();
    }
}
