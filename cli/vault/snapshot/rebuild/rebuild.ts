/** Runs a rebuild: looks at AWS and Vault, takes the step that follows from them, and repeats until it is finished. */
import { SnapshotRefused } from "../../../../provider/vault/snapshot/errors";
import { RestoreUnknown } from "../restore/unknown";
import { decideStep, type Step } from "./next-step";
import type { Progress } from "./progress";
import type { ActiveAnswer, Answer, Situation } from "./situation";
import {
    assertKeyOpensSnapshot,
    assertOwnAddress,
    assertServerReadsSnapshot,
    decideStart,
    type Request,
    type Start,
} from "./start";
import { checkUploadTime } from "./upload-time";
import { locatePage } from "../../../../provider/shared/manual";

/** The cluster's Auto Scaling group, and its instances. */
export interface Group {
    readonly name: string;
    /** The number of nodes that the program declares. */
    readonly size: number;
    readonly keyArn: string;
    /** The version that new nodes run, if the program says it. */
    readonly serverVersion: string | undefined;
    /** How long an upload to a new node may take. */
    readonly readTimeoutMs: number;
    readKeyState(): Promise<string | undefined>;
    observe(): Promise<Omit<Situation, "answers">>;
    /** Says why launches have failed since this time, if they have. Never rejects. */
    explainLaunchFailure(since: Date): Promise<string | undefined>;
    /** Writes the progress, or removes it, and resolves once `observe` returns it. */
    record(progress: Progress | undefined): Promise<void>;
    saveVolumes(node: string, started: string): Promise<void>;
    /** Stops whatever else would replace instances or keep the group from launching them, and sets its size. */
    resize(size: number): Promise<void>;
    terminate(nodes: readonly string[]): Promise<void>;
    reboot(node: string): Promise<void>;
    markRebuilt(nodes: readonly string[], digest: string): Promise<void>;
}

/** The nodes behind Vault's address. */
export interface Vault {
    /** Asks on so many connections, each of which the load balancer may route to another node. */
    probe(connections: number): Promise<readonly Answer[]>;
    /** Estimates how long so many bytes take to reach a node. Returns undefined if no node answers. */
    estimateUploadMs(size: number): Promise<number | undefined>;
    /** Initialises a node, and waits until it is active. */
    initialise(node: string): Promise<{ readonly token: string; readonly active: ActiveAnswer }>;
    /** Lists the instance ids of Raft's voters. Returns undefined if no administrator can sign in to ask. */
    listVoters(): Promise<readonly string[] | undefined>;
}

export interface Source {
    /** The snapshot's name in the bucket, or "file". */
    readonly id: string;
    /** The beginning of the snapshot's SHA-256. */
    readonly digest: string;
    /** In bytes. */
    readonly size: number;
    /** The version of the server that saved it. A file does not say. */
    readonly serverVersion?: string | undefined;
    /** Checks the whole snapshot, and returns the id of its seal key. */
    verify(): Promise<string | undefined>;
    restore(token: string): Promise<void>;
}

export interface RebuildOptions {
    readonly group: Group;
    readonly vault: Vault;
    readonly source: Source;
    readonly discard: string | undefined;
    /** Shows what is about to happen, and rejects unless the user agrees. */
    readonly confirm: (start: Start, situation: Situation, warning: string | undefined) => Promise<void>;
    readonly report: (step: Step) => void;
    readonly now: () => Date;
    readonly sleep: (ms: number) => Promise<void>;
}

export interface RebuildResult {
    /** False if an earlier run had finished the rebuild. */
    readonly hasChanged: boolean;
    readonly situation: Situation;
    /** Raft's voters, if an administrator could list them. */
    readonly voters?: readonly string[] | undefined;
}

const POLL_INTERVAL_MS = 3_000;
/** The limit for one step, apart from the upload. The group gives a new node 30 minutes to join. */
const STEP_TIMEOUT_MS = 40 * 60_000;
/** A reboot is asynchronous, and EC2 forces it after four minutes. */
const REBOOT_INTERVAL_MS = 10 * 60_000;
/** How often a rebuild that lacks instances asks Auto Scaling for the reason. */
const EXPLAIN_INTERVAL_MS = 60_000;
const MAX_REASSESSMENTS = 3;
/** With so many connections per node, the odds of missing a given node are below 1 in 20,000. */
const CONNECTIONS_PER_NODE = 10;

/** @throws SnapshotRefused, and the errors of the group, the servers and the source */
export async function rebuildCluster(options: RebuildOptions): Promise<RebuildResult> {
    const { group, source, discard } = options;
    const request: Request = { group: group.name, size: group.size, digest: source.digest, discard };
    const situation = await observe(options);
    const start = decideStart(situation, request);
    if (start.kind === "done") return { hasChanged: false, situation };
    await options.confirm(start, situation, await checkSource(options, start));
    // The question may have been open for hours, so the decision is made again.
    for (let attempt = 0; attempt <= MAX_REASSESSMENTS; attempt += 1) {
        const current = await observe(options);
        const decision = decideStart(current, request);
        if (decision.kind === "done") return { hasChanged: false, situation: current };
        if (decision.kind === "begin") await begin(options, current, decision.contents === "temporary");
        const result = await takeSteps(options);
        if (result !== undefined) return result;
    }
    throw new SnapshotRefused(
        "The first new node disappeared several times during the rebuild.",
        "Make sure that nobody else is rebuilding this cluster or running `pulumi up`. Read the Auto Scaling group's activity history, and run again.",
    );
}

/** Checks that new nodes can restore the snapshot, and returns a warning if that is in doubt. */
async function checkSource(
    { group, vault, source, now }: RebuildOptions,
    start: Start,
): Promise<string | undefined> {
    assertServerReadsSnapshot(group.serverVersion, source.serverVersion);
    const keyState = await group.readKeyState();
    const readFrom = now().getTime();
    assertKeyOpensSnapshot(group.keyArn, keyState, await source.verify());
    const readMs = now().getTime() - readFrom;
    // A refusal would no longer save the old nodes.
    if (start.kind === "resume") return undefined;
    const { size } = source;
    return checkUploadTime({
        size,
        limitMs: group.readTimeoutMs,
        readMs,
        sendMs: await vault.estimateUploadMs(size),
    });
}

async function observe({ group, vault }: RebuildOptions): Promise<Situation> {
    const observed = await group.observe();
    // Nothing depends on what the old nodes say once the group is to have none.
    if (observed.progress?.step === "clearing" && observed.desiredSize === 0)
        return { ...observed, answers: [] };
    const connections = observed.nodes.length > 1 ? observed.nodes.length * CONNECTIONS_PER_NODE : 1;
    return { ...observed, answers: await vault.probe(connections) };
}

async function begin(
    { group, now }: RebuildOptions,
    { nodes }: Situation,
    isTemporary: boolean,
): Promise<void> {
    await group.record({
        step: "clearing",
        started: now().toISOString(),
        node: isTemporary ? nodes[0]?.id : undefined,
    });
}

/** Takes steps until the rebuild is finished. Returns undefined if the situation must be reassessed. */
async function takeSteps(options: RebuildOptions): Promise<RebuildResult | undefined> {
    const { group, vault, source, report, sleep } = options;
    const readClock = (): number => options.now().getTime();
    let [lastReport, lastProgress, deadline, nextReboot] = ["", "", 0, 0];
    const explainWait = createWaitExplainer(options);
    for (;;) {
        const situation = await observe(options);
        // A tunnel that was opened again may lead elsewhere.
        assertOwnAddress(situation, group.name);
        let step = decideStep(situation, group.size);
        if (step.action === "reassess") return undefined;
        if (step.action === "finish") {
            const { nodes } = step;
            const voters = await vault.listVoters();
            if (voters === undefined || nodes.every((node) => voters.includes(node))) {
                await group.markRebuilt(nodes, source.digest);
                await group.record(undefined);
                return { hasChanged: true, situation, voters };
            }
            step = { action: "wait", reason: "all nodes to be voters" };
        }
        if (step.action === "reboot") {
            if (readClock() < nextReboot) step = { action: "wait", reason: `${step.node} to restart` };
            else nextReboot = readClock() + REBOOT_INTERVAL_MS;
        }
        const progress = JSON.stringify(situation.progress);
        if (progress !== lastProgress) [lastProgress, deadline] = [progress, readClock() + STEP_TIMEOUT_MS];
        step = await explainWait(step, situation);
        if (readClock() > deadline) throw timeoutError(step, situation);
        const isRepeated = JSON.stringify(step) === lastReport;
        lastReport = JSON.stringify(step);
        if (!isRepeated) report(step);
        await takeStep(options, step);
        // AWS may take a moment to show the effect of a call.
        if (isRepeated || step.action === "wait") await sleep(POLL_INTERVAL_MS);
    }
}

/** Returns a function that adds Auto Scaling's reason to a wait, while the group has fewer instances than it should. */
function createWaitExplainer({ group, now }: RebuildOptions) {
    const since = now();
    let askedAt = since.getTime();
    let failure: string | undefined;
    return async (step: Step, { nodes, desiredSize }: Situation): Promise<Step> => {
        const running = nodes.filter(({ state }) => state === "running").length;
        if (step.action !== "wait" || running >= desiredSize) {
            [askedAt, failure] = [now().getTime(), undefined];
            return step;
        }
        if (now().getTime() - askedAt >= EXPLAIN_INTERVAL_MS)
            [askedAt, failure] = [now().getTime(), await group.explainLaunchFailure(since)];
        return failure === undefined
            ? step
            : { ...step, reason: `${step.reason}. ${failure.replace(/\.$/, "")}` };
    };
}

async function takeStep({ group, vault, source }: RebuildOptions, step: Step): Promise<void> {
    switch (step.action) {
        case "record":
            return group.record(step.progress);
        case "save-volumes":
            for (const node of step.nodes) await group.saveVolumes(node, step.started);
            return;
        case "resize":
            return group.resize(step.size);
        case "terminate":
            return group.terminate(step.nodes);
        case "reboot":
            return group.reboot(step.node);
        case "restore": {
            // The root token exists only here. If this run ends before the restore, the next one replaces the node.
            const { token, active } = await vault.initialise(step.node.id);
            const { node, started } = step;
            assertOwnAddress({ nodes: [node], answers: [active] }, group.name);
            const { id: snapshot, digest } = source;
            await group.record({
                step: "restoring",
                started,
                node: node.id,
                snapshot,
                digest,
                temporaryId: active.clusterId,
            });
            return source.restore(token).catch((error: unknown) => {
                if (!(error instanceof RestoreUnknown)) throw error;
                const remedy = `Check the log of ${node.id}, and run the same command again. It resumes if the node has the snapshot's data, and otherwise starts over.`;
                throw new RestoreUnknown(error.reason, remedy);
            });
        }
        case "wait":
        case "finish":
        case "reassess":
            return;
    }
}

function timeoutError(step: Step, { answers }: Situation): Error {
    const awaited = step.action === "wait" ? step.reason : `AWS to carry out the step "${step.action}"`;
    const silence = answers.find((answer) => answer.kind === "none")?.reason ?? "";
    return new SnapshotRefused(
        `Gave up after ${STEP_TIMEOUT_MS / 60_000} minutes of waiting for ${awaited}. ${silence}`.trim(),
        `Read the Auto Scaling group's activity history and the nodes' consoles: see ${locatePage("docs/reference/topics/vault-troubleshooting.md")}. Then run the same command again to resume.`,
    );
}
