/** A world in memory for the rotation of SSH keys: a secret, workers, and a clock that only sleeping moves. */
import { parseRotatedKey } from "../../../workloads/ssh/login/rotated-key";
import type { FleetRecord, KeyRecord, WorkerRecord } from "../../../workloads/ssh/workers/records";
import { handleRotationEvent } from "../../../workloads/ssh/rotation/function";
import type { RotationSettings } from "../../../workloads/ssh/rotation/settings";
import type { KeyPair } from "../../../workloads/ssh/login/key-pair";
import type {
    CommandInvocation,
    LogEntry,
    Machine,
    CommandRequest,
    RotationDependencies,
} from "../../../workloads/ssh/rotation/dependencies";

export const SETTINGS: RotationSettings = {
    secretArn: "arn:aws:secretsmanager:eu-west-3:123456789012:secret:ssh-AbCdEf",
    table: "workers",
    document: "keys-of-ec2-user",
    tag: { key: "RotateSSHKeys", value: "True" },
    overlapSeconds: 86_400,
    maxAbsent: "10%",
    keyType: "ed25519",
    address: "private",
};

/** One machine, and what its user's file holds. */
export interface VirtualWorker {
    readonly id: string;
    state: Machine["state"];
    isOnline: boolean;
    address: string;
    /** Managed keys, `<type> <base64>`. */
    keys: string[];
    /** How its commands end; `Success` unless changed. */
    outcome: string;
    /** How a removal fails, as on a full disk: with an error, or with a report that still has the key. */
    removal?: "fails" | "staysSilent" | undefined;
    /** Whether its sshd takes anybody. */
    isOpen: boolean;
    startedAt?: Date;
}

export interface VirtualVersion {
    value?: string;
    stages: string[];
}

export class RotationWorld {
    public readonly workers = new Map<string, VirtualWorker>();
    /** The IDs of instances that exist without the workers' tag. */
    public readonly untagged = new Set<string>();
    public readonly versions = new Map<string, VirtualVersion>();
    public readonly records = new Map<string, WorkerRecord | KeyRecord>();
    public fleet: FleetRecord | undefined;
    public readonly logged: LogEntry[] = [];
    /** The names of all calls so far. */
    public readonly calls: string[] = [];
    /** Called before and after each call: may throw, as a call that was stopped or whose answer was lost. */
    public around: (call: string, when: "before" | "after") => void = () => undefined;
    public time = Date.parse("2030-01-01T00:00:00Z");
    public changedAt = this.time;
    /** The deployed settings. */
    public settings = SETTINGS;
    readonly #commands = new Map<string, readonly CommandInvocation[]>();
    #made = 0;

    public add(id: string, state: Partial<VirtualWorker> = {}): VirtualWorker {
        const worker: VirtualWorker = {
            id,
            state: "running",
            isOnline: true,
            address: `10.0.0.${this.workers.size + 1}`,
            keys: [],
            outcome: "Success",
            isOpen: true,
            ...state,
        };
        this.workers.set(id, worker);
        return worker;
    }

    /** What Secrets Manager does before the first step. */
    public beginRotation(token: string): void {
        const pending = this.labelled("AWSPENDING");
        if (pending !== undefined && pending !== this.labelled("AWSCURRENT"))
            throw new Error("Previous rotation isn't complete");
        this.label("AWSPENDING", token);
    }

    public async step(token: string, step: string): Promise<unknown> {
        return this.send({ Step: step, SecretId: SETTINGS.secretArn, ClientRequestToken: token });
    }

    /** All of it, once each. */
    public async rotate(token: string): Promise<void> {
        this.beginRotation(token);
        for (const step of ["createSecret", "setSecret", "testSecret", "finishSecret"])
            await this.step(token, step);
    }

    public async send(event: unknown, settings: Partial<RotationSettings> = {}): Promise<unknown> {
        const deadline = new Date(this.time + 15 * 60_000);
        return handleRotationEvent({ deps: this.world, deadline }, { ...this.settings, ...settings }, event);
    }

    public async reconcile(): Promise<void> {
        await this.send({ action: "reconcile" });
    }

    /** The version with a label. */
    public labelled(stage: string): string | undefined {
        return [...this.versions].find(([, { stages }]) => stages.includes(stage))?.[0];
    }

    public label(stage: string, id: string): void {
        for (const version of this.versions.values())
            version.stages = version.stages.filter((each) => each !== stage);
        const version = this.versions.get(id) ?? { stages: [] };
        version.stages.push(stage);
        this.versions.set(id, version);
        this.changedAt = this.time;
    }

    /** The public key in a version. */
    public keyOf(id: string | undefined): string {
        return parseRotatedKey(this.versions.get(id ?? "")?.value).publicKey;
    }

    public get currentKey(): string {
        return this.keyOf(this.labelled("AWSCURRENT"));
    }

    public workerRecord(id: string): WorkerRecord | undefined {
        const record = this.records.get(id);
        return record === undefined || isKeyRecord(record) ? undefined : record;
    }

    #call<T>(name: string, work: () => T): Promise<T> {
        return new Promise((resolve) => {
            this.calls.push(name);
            this.around(name, "before");
            const result = work();
            this.around(name, "after");
            resolve(result);
        });
    }

    #makeKeyPair(): KeyPair {
        this.#made += 1;
        const type = Buffer.from("ssh-ed25519");
        const length = Buffer.from([0, 0, 0, type.length]);
        const blob = Buffer.concat([length, type, Buffer.alloc(33, this.#made)]);
        const publicKey = `ssh-ed25519 ${blob.toString("base64")}`;
        return { publicKey, privateKey: `private of ${publicKey}` };
    }

    #run(
        worker: VirtualWorker | undefined,
        id: string,
        { add, remove, release }: CommandRequest,
    ): CommandInvocation {
        if (worker?.isOnline !== true) return { id, status: "DeliveryTimedOut", output: "" };
        if (worker.outcome !== "Success") return { id, status: worker.outcome, output: "" };
        if (worker.removal === "fails" && remove.length > 0)
            return { id, status: "Failed", output: "no space" };
        const removed = worker.removal === undefined ? remove : [];
        const kept = worker.keys.filter((key) => release !== true && !removed.includes(key));
        worker.keys = [...new Set([...kept, ...add])];
        const lines = worker.keys.map((key) => `key ${key}`);
        const hostKey = `hostkey ssh-ed25519 ${Buffer.from("\0\0\0\x0bssh-ed25519").toString("base64")}`;
        const output = ["portcullis 1", "user ec2-user", "port 22", hostKey, ...lines, "end"].join("\n");
        return { id, status: "Success", output };
    }

    public readonly world: RotationDependencies = {
        secret: {
            describe: () =>
                this.#call("describe", () => ({
                    isRotationEnabled: true,
                    stages: Object.fromEntries(
                        [...this.versions].map(([id, { stages }]) => [id, [...stages]]),
                    ),
                    changedAt: new Date(this.changedAt),
                })),
            read: (id) => this.#call("read", () => this.versions.get(id)?.value),
            write: (id, value) =>
                this.#call("write", () => {
                    const version = this.versions.get(id) ?? { stages: ["AWSPENDING"] };
                    if (version.value !== undefined) return version.value === value;
                    this.versions.set(id, { ...version, value });
                    this.changedAt = this.time;
                    return true;
                }),
            makeCurrent: (id, from) =>
                this.#call("makeCurrent", () => {
                    if (this.labelled("AWSCURRENT") !== from) throw new Error("AWSCURRENT is elsewhere");
                    if (from !== undefined) this.label("AWSPREVIOUS", from);
                    this.label("AWSCURRENT", id);
                }),
            dropPending: (id) =>
                this.#call("dropPending", () => {
                    const version = this.versions.get(id);
                    if (version !== undefined)
                        version.stages = version.stages.filter((stage) => stage !== "AWSPENDING");
                }),
        },
        registry: {
            list: () =>
                this.#call("list", () => {
                    const all = [...this.records.values()];
                    return {
                        workers: all.flatMap((record) => (isKeyRecord(record) ? [] : [record])),
                        keys: all.filter(isKeyRecord),
                        fleet: this.fleet,
                    };
                }),
            put: (record) => this.#call("put", () => void this.records.set(record.id, record)),
            remove: (id) => this.#call("forget", () => void this.records.delete(id)),
            setFleet: (fleet) => this.#call("setFleet", () => void (this.fleet = fleet)),
        },
        fleet: {
            listMachines: () =>
                this.#call("machines", () =>
                    [...this.workers.values()].map(({ id, state, isOnline, address, startedAt }) => ({
                        id,
                        state,
                        address,
                        ...(startedAt !== undefined && { startedAt }),
                        isOnline: isOnline && state === "running",
                    })),
                ),
            listExisting: (ids, tag) =>
                this.#call("listExisting", () =>
                    ids.filter((id) => this.workers.has(id) || (tag === undefined && this.untagged.has(id))),
                ),
            send: (ids, order) =>
                this.#call("send", () => {
                    if (ids.length === 0 || ids.length > 50) throw new Error(`${ids.length} machines`);
                    if (!ids.every((id) => this.workers.has(id)))
                        return { reason: "SSM no longer knows it." };
                    const id = `command-${this.#commands.size}`;
                    this.#commands.set(
                        id,
                        ids.map((each) => this.#run(this.workers.get(each), each, order)),
                    );
                    return id;
                }),
            listInvocations: (id) => this.#call("answers", () => this.#commands.get(id) ?? []),
            getOutput: (command, worker) =>
                this.#call(
                    "output",
                    () => this.#commands.get(command)?.find(({ id }) => id === worker)?.output ?? "",
                ),
        },
        tryLogin: ({ address }, privateKey) =>
            this.#call("login", () => {
                const worker = [...this.workers.values()].find((each) => each.address === address);
                if (worker?.state !== "running" || !worker.isOpen) return "It cannot be reached.";
                const opens = worker.keys.some((key) => privateKey === `private of ${key}`);
                return opens ? undefined : "It does not take the key.";
            }),
        makeKeyPair: () => Promise.resolve(this.#makeKeyPair()),
        now: () => new Date(this.time),
        sleep: (milliseconds) => {
            this.time += milliseconds;
            return Promise.resolve();
        },
        log: (entry) => this.logged.push(entry),
    };
}

export function isKeyRecord(record: WorkerRecord | KeyRecord): record is KeyRecord {
    return record.id.startsWith("SHA256:");
}
