/** A group and its nodes in memory, where everything takes time, and a run can be stopped at any call. */
import { formatProgress, parseProgress } from "../../../../../../cli/vault/snapshot/rebuild/progress";
import {
    rebuildCluster,
    type Group,
    type RebuildOptions,
    type RebuildResult,
    type Vault,
} from "../../../../../../cli/vault/snapshot/rebuild/rebuild";
import type { Answer, VolumeSnapshot } from "../../../../../../cli/vault/snapshot/rebuild/situation";

export const KEY = "arn:aws:kms:eu-west-3:123456789012:key/mrk-1";

export interface Node {
    readonly id: string;
    state: string;
    lifecycle: string | undefined;
    /** Whose data it has: "old", "temporary", or a snapshot's digest. */
    data?: string | undefined;
    isVoter?: boolean;
    /** Whether it has not restarted since a restore, so that nobody can join it. */
    needsRestart?: boolean;
    /** The ticks until its server answers. */
    downFor: number;
    starts: number;
    rebuiltFrom?: string;
}

export class Interrupted extends Error {}

export interface Run {
    readonly discard?: string | undefined;
    readonly digest?: string;
    readonly savedBy?: string;
    readonly snapshotKey?: string | undefined;
    readonly confirm?: RebuildOptions["confirm"];
    readonly size?: number;
    /** Ends the run at this moment. Each call has two: before its effect, and after it. */
    readonly stopAt?: number;
    /** Called before each call. */
    readonly onCall?: (name: string) => void;
}

export class World {
    nodes: Node[] = [];
    volumeSnapshots: VolumeSnapshot[] = [];
    tag: string | undefined;
    desiredSize: number;
    keyState: string | undefined = "Enabled";
    /** What Vault's address leads to instead of the nodes. */
    elsewhere: Answer | undefined;
    /** Why no instance can be launched. */
    launchFailure: string | undefined;
    hasAdministrator = true;
    readTimeoutMs = 30_000;
    /** What a test of the link finds. */
    uploadMs: number | undefined = 1;
    /** The calls that changed something. */
    readonly changes: string[] = [];
    /** The data of each node that was terminated, and whether its volume had a complete snapshot. */
    readonly terminated: { readonly data: string | undefined; readonly wasSaved: boolean }[] = [];
    #launched = 0;
    #ticks = 0;
    #connections = 0;

    constructor(
        readonly size: number,
        data: readonly (string | undefined)[],
    ) {
        this.desiredSize = size;
        for (const each of data)
            Object.assign(this.#launch(), {
                data: each,
                isVoter: each !== undefined,
                state: "running",
                lifecycle: "InService",
                downFor: 0,
            });
    }

    /** The active node: the oldest, if it has data and most of the declared voters or only restored ones. */
    get leader(): Node | undefined {
        const voters = this.#answering.filter(({ isVoter }) => isVoter);
        return voters[0]?.data !== "old" || voters.length > this.size / 2 ? voters[0] : undefined;
    }

    get #answering(): Node[] {
        return this.nodes.filter(({ state, downFor }) => state === "running" && downFor === 0);
    }

    tick(): void {
        this.#ticks += 1;
        this.volumeSnapshots = this.volumeSnapshots.map((each) =>
            each.state === "pending" ? { ...each, state: "completed" } : each,
        );
        this.nodes = this.nodes.filter(({ state }) => state !== "shutting-down");
        const { leader } = this;
        for (const node of this.nodes) {
            if (node.state === "pending") node.state = "running";
            else if (node.downFor > 0) node.downFor -= 1;
            else if (node.data === undefined && leader !== undefined)
                node.data = leader.needsRestart ? undefined : leader.data;
            else if (node.lifecycle === "Pending:Wait") node.lifecycle = "InService";
            else if (node.data !== undefined) node.isVoter = true;
        }
        if (this.nodes.length < this.desiredSize && this.launchFailure === undefined) this.#launch();
    }

    run(run: Run = {}): Promise<RebuildResult> {
        const { digest = "snapshot", discard, confirm = () => Promise.resolve() } = run;
        let moment = 0;
        const pass = (): void => {
            if (moment++ === run.stopAt) throw new Interrupted();
        };
        const read = <T>(name: string, effect: () => T): Promise<T> =>
            Promise.resolve().then(() => {
                run.onCall?.(name);
                pass();
                const result = effect();
                pass();
                return result;
            });
        const change = <T>(name: string, effect: () => T): Promise<T> =>
            read(name, () => {
                this.changes.push(name);
                return effect();
            });
        const restore = (token: string): Promise<void> =>
            change("restore", () => {
                const [node, ...others] = this.nodes;
                if (node?.data !== "temporary" || others.length > 0 || token !== `token of ${node.id}`)
                    throw new Error("This is not the single node that the token is for.");
                Object.assign(node, { data: digest, needsRestart: true, starts: node.starts + 1 });
            });
        return rebuildCluster({
            group: this.#openGroup(read, change),
            vault: this.#openVault(read, change),
            source: {
                id: "name",
                size: run.size ?? 1,
                digest,
                serverVersion: run.savedBy ?? "2.6.2",
                verify: () => read("verify", () => ("snapshotKey" in run ? run.snapshotKey : KEY)),
                restore,
            },
            discard,
            confirm,
            report: () => undefined,
            now: () => new Date(this.#ticks * 3_000),
            sleep: () =>
                Promise.resolve().then(() => {
                    this.tick();
                }),
        });
    }

    #openGroup(read: Call, change: Call): Group {
        const find = (ids: readonly string[]) => this.nodes.filter(({ id }) => ids.includes(id));
        return {
            name: "vault",
            size: this.size,
            keyArn: KEY,
            readTimeoutMs: this.readTimeoutMs,
            serverVersion: "2.6.1",
            readKeyState: () => read("key", () => this.keyState),
            explainLaunchFailure: () => Promise.resolve(this.launchFailure),
            observe: () =>
                read("observe", () => ({
                    progress: this.tag === undefined ? undefined : parseProgress(this.tag),
                    minSize: this.desiredSize,
                    desiredSize: this.desiredSize,
                    volumeSnapshots: this.volumeSnapshots,
                    nodes: this.nodes.map((node) => ({
                        id: node.id,
                        address: node.id,
                        state: node.state,
                        lifecycle: node.lifecycle,
                        rebuiltFrom: node.rebuiltFrom,
                        isHealthy: this.#routed.includes(node) && node.data !== undefined,
                    })),
                })),
            record: (progress) =>
                change(
                    `record ${progress?.step ?? "nothing"}`,
                    () => void (this.tag = progress && formatProgress(progress)),
                ),
            saveVolumes: (node, started) =>
                change(
                    "save",
                    () =>
                        void this.volumeSnapshots.push({
                            id: `snap-${node}`,
                            node,
                            started,
                            state: "pending",
                        }),
                ),
            resize: (size) => change(`resize ${size}`, () => void (this.desiredSize = size)),
            terminate: (ids) =>
                change("terminate", () => {
                    for (const node of find(ids)) {
                        const wasSaved = this.volumeSnapshots.some(
                            (each) => each.node === node.id && each.state === "completed",
                        );
                        this.terminated.push({ data: node.data, wasSaved });
                        node.state = "shutting-down";
                    }
                }),
            reboot: (id) =>
                change("reboot", () => {
                    for (const node of find([id]))
                        Object.assign(node, { needsRestart: false, downFor: 2, starts: node.starts + 1 });
                }),
            markRebuilt: (ids, digest) =>
                change("mark", () => {
                    for (const node of find(ids)) node.rebuiltFrom = digest;
                }),
        };
    }

    #openVault(read: Call, change: Call): Vault {
        return {
            probe: (length) => read("probe", () => Array.from({ length }, () => this.#answer())),
            estimateUploadMs: () => read("estimate", () => this.uploadMs),
            initialise: () =>
                change("initialise", () => {
                    const [node] = this.#routed;
                    if (node === undefined || node.data !== undefined)
                        throw new Error("No node can be initialised.");
                    Object.assign(node, { data: "temporary", isVoter: true });
                    const active = this.#answer();
                    if (active.kind !== "active") throw new Error("The node is not active.");
                    return { token: `token of ${node.id}`, active };
                }),
            listVoters: () =>
                read("voters", () =>
                    this.hasAdministrator
                        ? this.nodes.filter(({ isVoter }) => isVoter).map(({ id }) => id)
                        : undefined,
                ),
        };
    }

    get #routed(): Node[] {
        return this.#answering.filter(({ lifecycle }) => lifecycle === "InService");
    }

    /** The load balancer uses the healthy nodes, or all if none is healthy. */
    #answer(): Answer {
        if (this.elsewhere !== undefined) return this.elsewhere;
        const healthy = this.#routed.filter(({ data }) => data !== undefined);
        const targets = healthy.length > 0 ? healthy : this.#routed;
        const node = targets[this.#connections++ % targets.length];
        if (node === undefined) return { kind: "none", reason: "The connection was refused." };
        if (node.data === undefined) return { kind: "uninitialised" };
        const recoveryShares = node.data === "temporary" ? 1 : 5;
        if (node !== this.leader) return { kind: "inactive", recoveryShares };
        return {
            kind: "active",
            recoveryShares,
            clusterId: node.data,
            address: node.id,
            activeSince: String(node.starts),
        };
    }

    #launch(): Node {
        const node = {
            id: `i-${++this.#launched}`,
            state: "pending",
            lifecycle: "Pending:Wait",
            downFor: 1,
            starts: 1,
        };
        this.nodes.push(node);
        return node;
    }
}

type Call = <T>(name: string, effect: () => T) => Promise<T>;
