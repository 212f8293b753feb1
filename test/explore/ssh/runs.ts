/** Runs of the rotation's function in a virtual world, each of which may be stopped or lose an answer at one call. */
import type { RotationEvent, SecretsManager } from "../../../tools/services/aws/secrets-manager";
import type { FleetRecord, KeyRecord, WorkerRecord } from "../../../workloads/ssh/workers/records";
import { handleRotationEvent } from "../../../workloads/ssh/rotation/function";
import type { RotationSettings } from "../../../workloads/ssh/rotation/settings";
import type { RotationDependencies } from "../../../workloads/ssh/rotation/dependencies";
import type { Random } from "../../support/shared/random";
import type { QueueEvent } from "../../support/ssh/instance-events";
import { isKeyRecord } from "../../support/ssh/rotation-world";
import type { VirtualClock } from "./clock";
import type { VirtualMachines } from "./machines";
import type { Promised } from "./promised-access";
import { rotatedSecret } from "./rotated-secret";

/** Lambda's limit, and what the function keeps of it, in milliseconds. */
const [LIMIT, RESERVE] = [15 * 60_000, 15_000];

/**
 * What befalls a call, by its number of all calls, from 1: the function dies before or after it, or only its answer is
 * lost.
 */
export type Strike = (call: number) => "before" | "after" | "lost" | undefined;

export interface Place {
    readonly clock: VirtualClock;
    readonly random: Random;
    readonly manager: SecretsManager;
    readonly machines: VirtualMachines;
    readonly records: Map<string, WorkerRecord | KeyRecord>;
    fleet?: FleetRecord | undefined;
    readonly promised: Promised;
    /** A run keeps those with which it began. */
    settings: RotationSettings;
    /** Keys made so far. */
    made: number;
    /** All calls so far. */
    calls: number;
    /** What happened, for who reads of a failure. */
    readonly told: string[];
}

function keyPair(place: Place) {
    place.made += 1;
    const type = Buffer.from("ssh-ed25519");
    const number = Buffer.alloc(32);
    number.writeUInt32BE(place.made);
    const blob = Buffer.concat([
        Buffer.from([0, 0, 0, type.length]),
        type,
        Buffer.from([0, 0, 0, 32]),
        number,
    ]);
    const publicKey = `ssh-ed25519 ${blob.toString("base64")}`;
    return { publicKey, privateKey: `private of ${publicKey}` };
}

export type FunctionEvent = RotationEvent | { readonly action: "reconcile" } | QueueEvent;

/** Runs the function once. Rejects where it fails, and where it is stopped. */
export function runFunction(place: Place, event: FunctionEvent, strike: Strike): Promise<unknown> {
    const { clock, random, machines, records, promised, settings } = place;
    const began = clock.time;
    const name = "Step" in event ? event.Step : "action" in event ? event.action : "instances";
    const run = `${name}@${place.calls}`;
    let isDead = false;
    const latency = () => clock.sleep(random.chance(0.02) ? random.below(20_000) : random.below(200));

    const call = async <Result>(what: string, work: () => Result | Promise<Result>): Promise<Result> => {
        const stop = (): Error => {
            isDead = true;
            return new Error(`the function was stopped at ${what}`);
        };
        await latency();
        if (isDead || clock.time - began > LIMIT) throw stop();
        place.calls += 1;
        const mode = strike(place.calls);
        if (mode === "before") throw stop();
        const result = await work();
        place.told.push(
            `${clock.now().toISOString()} ${run} ${what}${mode === undefined ? "" : ` (${mode})`}`,
        );
        if (mode === "after") throw stop();
        await latency();
        if (mode === "lost") throw new Error(`the answer to ${what} was lost`);
        return result;
    };

    const secret = rotatedSecret(place.manager, settings.secretArn);
    const world: RotationDependencies = {
        secret: {
            describe: () => call("describe", () => secret.describe()),
            read: (id) => call("read", () => secret.read(id)),
            write: (id, value, token) =>
                call(`write ${id.slice(0, 4)}`, () => secret.write(id, value, token)),
            makeCurrent: (id, from) =>
                call(`makeCurrent ${id.slice(0, 4)}`, async () => {
                    await secret.makeCurrent(id, from);
                    promised.watchSecret(began);
                }),
            dropPending: (id) => call(`dropPending ${id.slice(0, 4)}`, () => secret.dropPending(id)),
        },
        registry: {
            list: () =>
                call("list", () => {
                    const all = [...records.values()];
                    const workers = all.flatMap((record) => (isKeyRecord(record) ? [] : [record]));
                    return { workers, keys: all.filter(isKeyRecord), fleet: place.fleet };
                }),
            put: (record) =>
                call(`put ${record.id.slice(0, 12)}`, () => {
                    if (JSON.stringify(record).includes("private of"))
                        throw new Error("a private key is recorded");
                    records.set(record.id, record);
                    if (!isKeyRecord(record) && record.status === "ready") promised.watchReady(record.id);
                }),
            remove: (id) => call(`forget ${id.slice(0, 12)}`, () => void records.delete(id)),
            setFleet: (fleet) => call("setFleet", () => void (place.fleet = fleet)),
        },
        fleet: {
            listMachines: () => call("machines", () => machines.list()),
            listExisting: (ids) =>
                call("listExisting", () => ids.filter((id) => machines.get(id) !== undefined)),
            send: (ids, order) =>
                call(`send ${ids.join()} +${order.add.length} -${order.remove.length}`, () => {
                    const known = [...records.values()].flatMap((record) =>
                        isKeyRecord(record) ? [record.publicKey] : [],
                    );
                    if (!order.add.every((key) => known.includes(key)))
                        throw new Error("an unrecorded key is sent");
                    return machines.send(ids, order);
                }),
            listInvocations: (id) => call("answers", () => machines.answers(id)),
            getOutput: () => Promise.reject(new Error("no answer here is long")),
        },
        tryLogin: ({ address }, privateKey) =>
            call("login", () => {
                const machine = machines.all.find((each) => each.address === address);
                if (machine?.isRunning !== true || !machine.isOpen) return "It cannot be reached.";
                const key = machine.keys.find((each) => privateKey === `private of ${each}`);
                if (key === undefined) return "It does not take the key.";
                promised.seen(machine.id, key);
                return undefined;
            }),
        makeKeyPair: () => Promise.resolve(keyPair(place)),
        now: () => clock.now(),
        sleep: (milliseconds) => clock.sleep(milliseconds),
        log: (entry) => {
            if (JSON.stringify(entry).includes("private of")) throw new Error("a private key is logged");
        },
    };
    const deadline = new Date(began + LIMIT - RESERVE);
    return handleRotationEvent({ deps: world, deadline }, settings, event);
}
