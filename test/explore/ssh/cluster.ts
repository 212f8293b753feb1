/** A cluster in memory whose key is rotated: what may happen to it, the peace after that, and what must be left then. */
import assert from "node:assert/strict";
import {
    SecretsManager,
    type Delivery,
    type RotationEvent,
} from "../../../tools/services/aws/secrets-manager";
import type { KeyRecord, WorkerRecord } from "../../../workloads/ssh/workers/records";
import type { RotationSettings } from "../../../workloads/ssh/rotation/settings";
import { seeded, type Random } from "../../support/shared/random";
import { queued, stateChange } from "../../support/ssh/instance-events";
import { isKeyRecord } from "../../support/ssh/rotation-world";
import { VirtualClock } from "./clock";
import { VirtualMachines } from "./machines";
import { Promised } from "./promised-access";
import { runFunction, type FunctionEvent, type Place, type Strike } from "./runs";

const FUNCTION = "arn:aws:lambda:eu-west-3:123456789012:function:rotate";
const SECRET = "ssh";
const HOUR = 3_600_000;
const WHOLE = { isRunning: true, isOnline: true, isOpen: true, isSound: true } as const;
const TROUBLES = [{ isRunning: false }, { isOnline: false }, { isOpen: false }, { isSound: false }] as const;

export interface ClusterOptions {
    readonly overlapHours: number;
    readonly maxAbsent: string;
    /** Where AWS's documentation leaves two ways open. */
    readonly isFirstCurrent: boolean;
    readonly keepsPendingLabel: boolean;
    /** How many reads of the secret after a change still see what was before. */
    readonly lag: number;
}

export class Cluster {
    /** Runs of the function so far. */
    public runs = 0;
    /** What befalls a call of the function; nothing unless changed. */
    public strike: Strike = () => undefined;
    readonly #passes = new Set<Promise<unknown>>();
    #versions = 0;

    private constructor(public readonly place: Place) {}

    /** A cluster of so many workers whose secret is empty. */
    public static async start(seed: number, workers: number, options: ClusterOptions): Promise<Cluster> {
        const random: Random = seeded(seed);
        const clock = new VirtualClock(Date.parse("2030-01-01T00:00:00Z"));
        const invoke = (_: string, event: RotationEvent): Promise<unknown> => cluster.invoke(event);
        const manager = new SecretsManager({ ...options, clock: () => clock.now(), invoke });
        await manager.call("CreateSecret", { Name: SECRET, ClientRequestToken: "-".repeat(32) });
        const settings: RotationSettings = {
            secretArn: manager.resolveArn(SECRET),
            table: "workers",
            document: "keys",
            tag: { key: "Rotate", value: "True" },
            keyType: "ed25519",
            address: "private",
            overlapSeconds: options.overlapHours * 3_600,
            maxAbsent: options.maxAbsent,
        };
        const told: string[] = [];
        const records = new Map<string, WorkerRecord | KeyRecord>();
        const promised: Promised = new Promised(clock, manager, settings, () => machines, told, records);
        const machines: VirtualMachines = new VirtualMachines(clock, random, (machine, before) => {
            promised.watchKeys(machine, before);
        });
        const rest = { records, made: 0, calls: 0, told };
        const cluster = new Cluster({ clock, random, manager, machines, promised, settings, ...rest });
        for (let count = 0; count < workers; count += 1) machines.launch();
        return cluster;
    }

    public async invoke(event: FunctionEvent): Promise<unknown> {
        this.runs += 1;
        try {
            return await runFunction(this.place, event, this.strike);
        } finally {
            // The first value may become current as it is written.
            this.place.promised.watchSecret(undefined);
        }
    }

    /** Asks for a new key; refused while another rotation is incomplete. */
    public async rotate(delivery: Delivery = {}, RotateImmediately = true): Promise<void> {
        const { manager } = this.place;
        this.#versions += 1;
        const ClientRequestToken = this.#versions.toString().padStart(4, "0").repeat(8);
        manager.delivery = delivery;
        const call = { SecretId: SECRET, ClientRequestToken, RotationLambdaARN: FUNCTION, RotateImmediately };
        const isBegun = await manager.call("RotateSecret", call).then(
            () => true,
            () => false,
        );
        if (isBegun) this.tell(`rotation to ${ClientRequestToken.slice(0, 4)}`);
    }

    /** Secrets Manager tries an incomplete rotation again. */
    public retry(): void {
        this.place.manager.retryRotation(SECRET);
    }

    /** The schedule's; goes on beside whatever else does. */
    public pass(): void {
        this.runBeside(this.invoke({ action: "reconcile" }));
    }

    /** Auto Scaling starts a machine, whose SSM agent registers after so many milliseconds. */
    public launch(agentDelay: number): void {
        const { machines, clock } = this.place;
        const machine = machines.launch();
        machines.change(machine, { isOnline: false });
        this.tell(`${machine.id} launched`);
        this.announce(machine.id, "running");
        this.runBeside(
            clock.sleep(agentDelay).then(() => {
                machines.change(machine, { isOnline: true });
            }),
        );
    }

    /** EC2's event arrives within 20 seconds: once, twice or never. */
    private announce(id: string, state: string): void {
        const { random, clock } = this.place;
        const event = queued(stateChange(id, state, clock.now()));
        for (let left = random.pick([0, 1, 1, 1, 2]); left > 0; left -= 1)
            this.runBeside(clock.sleep(random.below(20_000)).then(() => this.invoke(event)));
    }

    private runBeside(run: Promise<unknown>): void {
        const pass = run.catch((error: unknown) => error);
        this.#passes.add(pass);
        void pass.then(() => this.#passes.delete(pass));
    }

    /** Somebody does something to a machine, which lasts until something else is done to it. */
    public disturb(): void {
        const { random, machines } = this.place;
        const [machine, change] = [
            random.pick(machines.all),
            random.chance(0.7) ? WHOLE : random.pick(TROUBLES),
        ];
        const wasRunning = machine.isRunning;
        machines.change(machine, change);
        if (machine.isRunning && !wasRunning) this.announce(machine.id, "running");
        this.tell(`${machine.id} ${JSON.stringify(change)}`);
    }

    /** Deploys a longer overlap. `Promised` goes on with the first, which every key has at least. */
    public raiseOverlap(): void {
        const { settings } = this.place;
        this.place.settings = { ...settings, overlapSeconds: settings.overlapSeconds + 6 * 3_600 };
        this.tell("overlap raised");
    }

    public terminate(): void {
        const { random, machines } = this.place;
        if (machines.all.length <= 2) return;
        const { id } = random.pick(machines.all);
        machines.terminate(id);
        this.announce(id, "shutting-down");
    }

    /**
     * An operator takes the key before, while who has it still gets in, and again only once a run has seen the first
     * change: runs cannot tell one that was undone in between from a new tag.
     */
    public async rollBack(): Promise<void> {
        const { manager, promised, records } = this.place;
        const [from, to] = ["AWSCURRENT", "AWSPREVIOUS"].map((label) =>
            manager.findVersionByLabel(SECRET, label),
        );
        const value = to?.value !== undefined && "SecretString" in to.value ? to.value.SecretString : "";
        const isInUse = promised.keysInUse().some((key) => value.includes(key));
        if (from === undefined || to === undefined || !isInUse) return;
        const known = [...records.values()]
            .filter(isKeyRecord)
            .find(({ publicKey }) => publicKey === promised.currentKey);
        if (known?.supersededAt !== undefined) return;
        const move = { VersionStage: "AWSCURRENT", RemoveFromVersionId: from.id, MoveToVersionId: to.id };
        await manager.call("UpdateSecretVersionStage", { SecretId: SECRET, ...move });
        promised.watchSecret(undefined);
        this.tell(`rolled back to ${to.id.slice(0, 4)}`);
    }

    public async settle(): Promise<void> {
        await this.place.manager.settled();
        await Promise.all(this.#passes);
    }

    /** Ends all trouble, and lets the schedule do its work for longer than the overlap. */
    public async makePeace(): Promise<void> {
        const { clock, machines, settings, promised } = this.place;
        this.strike = () => undefined;
        for (const machine of machines.all) machines.change(machine, WHOLE);
        await this.settle();
        const end = clock.time + settings.overlapSeconds * 1_000 + 4 * HOUR;
        while (clock.time < end && promised.broken.length === 0) {
            this.pass();
            await this.settle();
            await clock.sleep(HOUR);
        }
    }

    /** Lets all of that happen, and peace after it. Throws where a promise is broken, or something is left behind. */
    public async live(story: () => Promise<void>): Promise<void> {
        const { clock, promised } = this.place;
        await clock.until(story().then(() => this.makePeace()));
        if (promised.broken[0] !== undefined) throw promised.broken[0];
        this.assertEnd();
    }

    /** One key, on every worker, and nothing in the table but that and them. */
    private assertEnd(): void {
        const { machines, promised, records, manager } = this.place;
        const key = promised.currentKey;
        assert.ok(key !== undefined, "there is no key");
        const pending = manager.findVersionByLabel(SECRET, "AWSPENDING");
        assert.ok(pending?.labels.includes("AWSCURRENT") ?? true, "a rotation is left pending");
        const all = [...records.values()];
        const keys = all.filter(isKeyRecord).map(({ publicKey }) => publicKey);
        const workers = all.flatMap((record) =>
            isKeyRecord(record) ? [] : [`${record.id} ${record.status}`],
        );
        assert.deepEqual(
            [...machines.all.map((machine) => machine.keys), keys],
            [...machines.all.map(() => [key]), [key]],
        );
        assert.deepEqual(workers.sort(), machines.all.map(({ id }) => `${id} ready`).sort());
    }

    private tell(what: string): void {
        this.place.told.push(`${this.place.clock.now().toISOString()} ${what}`);
    }
}
