/** What rotation promises to whoever uses the key, watched after every single call and command. */
import type { SecretsManager } from "../../../tools/services/aws/secrets-manager";
import { resolveMaxAbsent } from "../../../workloads/ssh/rotation/absence";
import type { KeyRecord, WorkerRecord } from "../../../workloads/ssh/workers/records";
import { parseRotatedKey } from "../../../workloads/ssh/login/rotated-key";
import type { RotationSettings } from "../../../workloads/ssh/rotation/settings";
import { isKeyRecord } from "../../support/ssh/rotation-world";
import type { VirtualClock } from "./clock";
import type { VirtualMachine, VirtualMachines } from "./machines";

/** So much of what happened before is told. */
const BEFORE = 150;
/** For so long, a run may take the key for current that was, in milliseconds: the secret is read first, and reads lag. */
const STALE = 120_000;

/** For so long, a run that began before a key's end may still send it: Lambda's limit, in milliseconds. */
const LONGEST_RUN = 900_000;

/** A moment at which somebody who may rely on a key was out, or a retired key came back. */
export class GateFell extends Error {}

export class Promised {
    /** When a client could last read each key, from AWSCURRENT. */
    readonly #readable = new Map<string, number>();
    /** Successful logins: with which keys, on which machine. */
    readonly #seen = new Map<string, Set<string>>();
    /** When each key was first removed from a machine. */
    readonly #retired = new Map<string, number>();
    #current: string | undefined;
    public readonly broken: GateFell[] = [];
    /** How often another key became current. */
    public changes = 0;

    constructor(
        private readonly clock: VirtualClock,
        private readonly manager: SecretsManager,
        private readonly settings: RotationSettings,
        private readonly machines: () => VirtualMachines,
        private readonly told: readonly string[],
        private readonly records: ReadonlyMap<string, WorkerRecord | KeyRecord>,
    ) {}

    /** The key that a client reads now. */
    public get currentKey(): string | undefined {
        const value = this.manager.findVersionByLabel(this.settings.secretArn, "AWSCURRENT")?.value;
        return value === undefined || !("SecretString" in value)
            ? undefined
            : parseRotatedKey(value.SecretString).publicKey;
    }

    /** Who read one of these may still use it. */
    public keysInUse(): readonly string[] {
        const since = this.clock.time - this.settings.overlapSeconds * 1_000;
        return [...this.#readable].filter(([, read]) => read > since).map(([key]) => key);
    }

    public seen(machine: string, key: string): void {
        this.#seen.set(machine, (this.#seen.get(machine) ?? new Set()).add(key));
    }

    /**
     * To be told after every change of the secret.
     * @param began when the run of the function began that has made it; undefined where somebody else has
     */
    public watchSecret(began: number | undefined): void {
        const before = this.#current;
        const key = this.currentKey;
        if (before !== undefined) this.#readable.set(before, this.clock.time);
        if (key !== undefined) this.#readable.set(key, this.clock.time);
        this.#current = key;
        if (key !== undefined) this.#retired.delete(key);
        if (key !== before) this.changes += 1;
        if (key === before || key === undefined || began === undefined) return;
        const running = this.machines().all.filter(({ isRunning }) => isRunning);
        const out = running.filter(({ keys, steadySince }) => !keys.includes(key) && steadySince < began);
        const healthy = out.filter((machine) => machine.isOnline && machine.isOpen && machine.isSound);
        if (healthy.length > 0) this.fell(`the key changed, and ${idsOf(healthy)} do not take it`);
        const believed = out.filter(({ id }) => {
            const record = this.records.get(id);
            return record !== undefined && !isKeyRecord(record) && record.status === "ready";
        });
        if (believed.length > 0)
            this.fell(`the key changed, and ${idsOf(believed)} are called ready without it`);
        const allowed = resolveMaxAbsent(this.settings.maxAbsent, running.length);
        if (out.length > allowed) this.fell(`the key changed, and too many are out: ${idsOf(out)}`);
    }

    /** To be told after every change of a machine's keys. */
    public watchKeys(machine: VirtualMachine, before: readonly string[]): void {
        const removed = before.filter((key) => !machine.keys.includes(key));
        const isRetired = (key: string) =>
            (this.#retired.get(key) ?? Infinity) < this.clock.time - LONGEST_RUN;
        if (machine.keys.some((key) => !before.includes(key) && isRetired(key)))
            this.fell(`${machine.id} got a retired key`);
        for (const key of removed) if (!this.#retired.has(key)) this.#retired.set(key, this.clock.time);
        if (removed.length === 0) return;
        const inUse = this.keysInUse();
        const early = removed.filter((key) => inUse.includes(key));
        if (early.length > 0) this.fell(`${machine.id} lost a key that a client may use`);
        const seen = this.#seen.get(machine.id) ?? new Set();
        const wasCurrent = (key: string): boolean =>
            key === this.currentKey || (this.#readable.get(key) ?? 0) > this.clock.time - STALE;
        if (!machine.keys.some((key) => seen.has(key) && wasCurrent(key)))
            this.fell(`${machine.id} lost a key before the current one was seen there`);
    }

    /** To be told when the table says that a worker is ready: from then on, whoever has a key gets in there. */
    public watchReady(id: string): void {
        const machine = this.machines().get(id);
        const missing = this.keysInUse().filter((key) => machine?.keys.includes(key) === false);
        if (missing.length > 0) this.fell(`${id} is called ready, but takes not every key in use`);
    }

    private fell(what: string): void {
        const moment = this.clock.now().toISOString();
        this.broken.push(new GateFell([`${what}, at ${moment}`, ...this.told.slice(-BEFORE)].join("\n")));
    }
}

function idsOf(machines: readonly VirtualMachine[]): string {
    return machines.map(({ id }) => id).join(", ");
}
