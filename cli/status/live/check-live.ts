/** Asks the services behind a stack how they are doing, for `portcullis status --live`. It changes nothing. */
import { setMaxListeners } from "node:events";
import { createAwsApi } from "../../../provider/aws/api/calls";
import type { ExportedResource } from "../../../provider/engine/state/exported-state";
import { raceWithAbort } from "../../../provider/shared/abortable";
import { PortcullisError } from "../../../provider/shared/errors";
import {
    describeAwsError,
    explainAwsFailure,
    THROTTLING_REMEDY,
} from "../../../provider/shared/https/aws-client";
import { memoize } from "../../../provider/shared/memo";
import { sanitizeLine } from "../../../provider/shared/text/one-line";
import { listAwsProbes } from "./aws/resources";
import { listWorkerProbes } from "./aws/workers";
import { listQuorumProbes } from "./cloudhsm";
import { restoreDeclared } from "./declared";
import { groupBy } from "../../../provider/shared/group-by";
import { listOutscaleProbes } from "./outscale";
import {
    markSecretNeed,
    type Answer,
    type LiveFinding,
    type LiveOptions,
    type Probe,
    type ProbeContext,
    type Verdict,
} from "./probe";
import { listClusterProbes } from "./vault/cluster";
import { listRoleProbes } from "./vault/roles";
import { listSnapshotProbes } from "./vault/snapshots";
import type { GateKey } from "../../../provider/catalogue";

export type { LiveFinding, LiveOptions, LiveTopic } from "./probe";

const DEFAULT_TIMEOUT_MS = 20_000;
const REFRESHED =
    "Changes that a refresh has copied into the state. Run `pulumi up` once, which stores what the program declares.";

/** Every gate needs a probe. Each function runs once, on the whole stack. */
const PROBE_SOURCES = {
    AccountMfa: [listOutscaleProbes],
    FederatedCredentials: [listAwsProbes],
    HsmCluster: [listAwsProbes],
    VaultCluster: [listAwsProbes],
    "vault:VaultInitialization": [listClusterProbes],
    VaultAccess: [listRoleProbes],
    VaultPki: [listRoleProbes],
    VaultBackup: [listAwsProbes, listSnapshotProbes],
    SshCertificates: [listRoleProbes, listAwsProbes, listWorkerProbes],
    SshKeyRotation: [listAwsProbes, listWorkerProbes],
    "cloudhsm:QuorumPolicy": [listQuorumProbes],
} satisfies Record<GateKey | "VaultBackup", unknown>;

/**
 * Runs all probes at once, with the credentials in the environment. Never rejects: what cannot be found out in time is
 * unknown. A late request may still be retrying afterwards, so a command should exit once it has printed the findings.
 */
export async function checkLive(
    resources: readonly ExportedResource[],
    {
        now = new Date(),
        timeoutMs = DEFAULT_TIMEOUT_MS,
        outscale = {},
        allowPlainHttp = false,
        outputs = new Map(),
    }: LiveOptions = {},
): Promise<readonly LiveFinding[]> {
    // A replaced resource may already be gone, and its successor describes what should be there.
    const declared = restoreDeclared(
        resources.filter(({ isPendingDelete }) => !isPendingDelete),
        outputs,
    );
    const current = declared.resources;
    const probes = [...new Set(Object.values(PROBE_SOURCES).flat())].flatMap((list) => list(current));
    const { signal, onAnswer, stop } = startDeadline(timeoutMs);
    const getAwsApi = memoize((region) => createAwsApi(region, { signal, onAnswer }));
    const replaced = resources.filter(({ isPendingDelete }) => isPendingDelete);
    const context = { now, timeoutMs, outscale, allowPlainHttp, getAwsApi, replaced };
    const findings = await Promise.all(probes.map((probe) => runProbe(probe, context, signal))).finally(stop);
    const byTopic = groupBy([...findings, ...declared.findings], ({ component, topic }) =>
        JSON.stringify([component, topic]),
    );
    return [...byTopic.values()]
        .map((group) => joinRemedy(group.reduce(mergeFindings)))
        .map((finding) =>
            finding.topic === "drift" && declared.outdated.has(finding.component)
                ? { ...finding, unchecked: [...(finding.unchecked ?? []), REFRESHED] }
                : finding,
        );
}

/** The time starts again with each call that AWS serves, because a large stack takes minutes at IAM's rate limit. */
function startDeadline(timeoutMs: number) {
    const controller = new AbortController();
    // Each probe and each request listens to the signal.
    setMaxListeners(0, controller.signal);
    let isThrottling = false;
    const timer = setTimeout(() => {
        const problem = isThrottling
            ? `AWS has throttled every call for ${timeoutMs / 1_000} s.`
            : `There was no answer within ${timeoutMs / 1_000} s.`;
        const remedy = isThrottling
            ? THROTTLING_REMEDY
            : "Check that this machine can reach the service, and run again.";
        controller.abort(new PortcullisError({ code: "Unreachable", problem, remedy }));
    }, timeoutMs);
    const onAnswer = (isThrottled: boolean): void => {
        isThrottling = isThrottled;
        if (!isThrottled) timer.refresh();
    };
    return {
        signal: controller.signal,
        onAnswer,
        stop: () => {
            clearTimeout(timer);
        },
    };
}

async function runProbe(
    { component, topic, subject, run }: Probe,
    context: ProbeContext,
    signal: AbortSignal,
): Promise<Answer> {
    let verdict: Verdict;
    try {
        verdict = await raceWithAbort(signal, run(context));
    } catch (error) {
        const { problem, remedy } = explainError(error);
        verdict = {
            state: "unknown",
            text: `Cannot check ${subject}. ${problem}`,
            remedy,
            ...markSecretNeed(error),
        };
    }
    // The text may quote a service.
    return { component, topic, ...verdict, text: sanitizeLine(verdict.text) };
}

function explainError(error: unknown): Pick<PortcullisError, "problem" | "remedy"> {
    if (error instanceof PortcullisError) return error;
    const { why, remedy } = explainAwsFailure(error) ?? {
        why: describeAwsError(error),
        remedy: "Check this machine's credentials for the service, and that it can reach the service.",
    };
    return { problem: `The request failed (${why}).`, remedy };
}

/** Joins two findings on one topic. The worse state wins, and a bad finding leaves out the text of a good one. */
function mergeFindings(first: Answer, second: Answer): Answer {
    const lists = (["differences", "additions", "unchecked", "strayPaths", "modes"] as const).flatMap(
        (key) => {
            if (first[key] === undefined && second[key] === undefined) return [];
            // A finding with few differences has them all in its text.
            const items = [first, second].flatMap<unknown>(
                (each) => each[key] ?? (key === "differences" && each.state === "attention" ? each.text : []),
            );
            return [[key, items] as const];
        },
    );
    const needsSecrets = first.needsSecrets ?? second.needsSecrets;
    return {
        ...mergeVerdicts(first, second),
        ...(needsSecrets && { needsSecrets }),
        ...Object.fromEntries(lists),
    };
}

function mergeVerdicts(first: Answer, second: Answer): Answer {
    if ((first.state === "ok") !== (second.state === "ok")) return first.state === "ok" ? second : first;
    const remedy = [first, second].flatMap((each) => each.remedy ?? []);
    const worse = second.state === "attention" ? second : first;
    return { ...worse, text: `${first.text} ${second.text}`, remedy };
}

function joinRemedy({ remedy = [], ...answer }: Answer): LiveFinding {
    // A remedy may quote a service.
    const text = sanitizeLine([...new Set([remedy].flat())].join(" "));
    return { ...answer, ...(text !== "" && { remedy: text }) };
}
