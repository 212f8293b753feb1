/** Checks the promise of every gate on the real engine: between any two calls, everyone protected still gets in. */
import type { PulumiFn } from "@pulumi/pulumi/automation";
import assert from "node:assert/strict";
import { exec } from "node:child_process";
import { promisify } from "node:util";
import { after, before, describe, it } from "mocha";
import { parseUrn } from "../../../provider/engine/engine-names";
import type { EngineStack, UpOptions } from "../../../tools/pulumi/engine";
import { changesOf, OPENING } from "../shared/deployment";
import type { Skippable } from "../shared/skip";
import { repairState } from "../shared/state-repair";
import { WatchedCalls, type Fault } from "./calls";

export interface Surroundings {
    readonly calls: WatchedCalls;
    readonly hook: Skippable;
    readonly onEnd: (close: () => unknown) => void;
}

export interface RunningGate<Change extends string> {
    readonly stack: EngineStack;
    /** Without a change, it declares the first version. */
    declare(change: Change | undefined, confirmation: { readonly allowLockout?: string }): void;
    /** Asks the service who of the protected callers has no whole way in. */
    listLockedOut(): Promise<readonly string[]>;
    /** Asks the service who gets in, and to what. Two deployments of one program have the same list. */
    listAccess(): Promise<readonly string[]>;
    /** Lets a shell find the service's own command, and reach the service with it. */
    readonly shellEnvironment?: Readonly<Record<string, string>>;
}

export interface GateCase<Change extends string = string> {
    readonly gate: string;
    readonly changes: readonly Change[];
    /** The changes that CI tries, each with the name of the write that fails. */
    readonly samples: Readonly<Partial<Record<Change, string>>>;
    /** Changes that add, widen or swap access. Undoing them removes and narrows it. */
    readonly killedChanges: readonly Change[];
    /** The kill that CI tries and reverts: a change, and the write after which the engine dies. */
    readonly kill: readonly [change: Change, write: string];
    open(surroundings: Surroundings): Promise<RunningGate<Change>>;
}

/** @param checks whether each caller gets in */
export function listMissing(checks: Readonly<Record<string, boolean>>): string[] {
    return Object.keys(checks).filter((who) => checks[who] !== true);
}

const MAX_REMEDIES = 4;
const MISSING = /NoSuchEntity|Code: 404/;

/** As on Pulumi Cloud, a run sees nothing of what it has stored. A run that is killed needs its checkpoints. */
export const WITHOUT_CHECKPOINTS = { PULUMI_SKIP_CHECKPOINTS: "true" };

/** Returns the command that an error prints if the service disagrees with the state. */
export function findPrintedCommand(error: string): string | undefined {
    return /and then repeat the update:\n +(.+)/.exec(error)?.[1];
}

export async function runPrintedCommand(
    { stack, shellEnvironment }: Pick<RunningGate<string>, "stack" | "shellEnvironment">,
    command: string,
    program: PulumiFn,
): Promise<void> {
    for (const part of command.split(" && ")) {
        const [name, ...args] = (part.match(/'[^']*'|\S+/g) ?? []).map((word) => word.replaceAll("'", ""));
        const target = args.filter((_word, index) => args[index - 1] === "--target");
        if (name !== "pulumi") await promisify(exec)(part, { env: shellEnvironment });
        // Only the Automation API can start an inline program.
        else await (args[0] === "up" ? stack.up({ program, target, outputs: false }) : stack.command(args));
    }
}

/** Runs programs as a user does who follows the printed steps. */
class Operator {
    /** The value of `allowLockout` that was last printed for each program. */
    readonly #confirmations = new Map<string | undefined, string>();

    constructor(
        private readonly gate: RunningGate<string>,
        private readonly calls: WatchedCalls,
    ) {}

    /** Runs `up`, and again after each remedy that a refusal prints. Resolves to the error, or to "". */
    async tryUp(change: string | undefined, options: UpOptions = {}, remedies = 0): Promise<string> {
        const allowLockout = this.#confirmations.get(change);
        const program = this.buildProgram(change, allowLockout);
        const error = await this.gate.stack
            .up({ environment: WITHOUT_CHECKPOINTS, ...options, program, outputs: false })
            .then(() => "", String);
        await this.calls.settle();
        assert.deepEqual(this.calls.lockouts.splice(0), [], error);
        if (remedies === MAX_REMEDIES) return error;
        // As the manual says, a preview explains why the service lacks an object. These updates have none.
        const isMissing = !this.calls.hasStruck && MISSING.test(error);
        const command = findPrintedCommand(
            isMissing ? await this.gate.stack.preview({ program }).then(() => "", String) : error,
        );
        if (command !== undefined) {
            await runPrintedCommand(this.gate, command, program);
            return this.tryUp(change, options, remedies + 1);
        }
        const printed = /allowLockout:\s+"(.+?)"/.exec(error)?.[1];
        if (printed === undefined || printed === allowLockout || this.calls.hasStruck) return error;
        await repairState(this.gate.stack);
        this.#confirmations.set(change, printed);
        return this.tryUp(change, options, remedies + 1);
    }

    buildProgram(change: string | undefined, allowLockout?: string): () => Promise<void> {
        return () => {
            this.gate.declare(change, allowLockout === undefined ? {} : { allowLockout });
            return Promise.resolve();
        };
    }

    async deploy(change?: string): Promise<void> {
        this.calls.reset();
        assert.equal(await this.tryUp(change), "");
        assert.deepEqual(await this.gate.listLockedOut(), []);
    }

    /** Runs a change that the fault interrupts, and unlocks the stack. */
    async interrupt(change: string | undefined, fault: Fault, options: UpOptions = {}): Promise<string> {
        const { stack } = this.gate;
        this.calls.reset(fault);
        const error = await this.tryUp(change, { ...options, ...(fault.kill && { environment: {} }) });
        // Pulumi does not delete a target on which an untargeted resource depends.
        assert.ok(
            this.calls.hasStruck ||
                (options.target !== undefined && /^(Delete|Detach|Revoke)/i.test(fault.name)),
            `${fault.name} was not among ${this.calls.names.join(", ")}. ${error}`,
        );
        this.calls.reset();
        if (fault.kill !== undefined) await stack.cancel();
        await repairState(stack);
        return error;
    }
}

function useGate(
    gateCase: GateCase,
): () => { gate: RunningGate<string>; calls: WatchedCalls; user: Operator } {
    const calls = new WatchedCalls();
    const closers: (() => unknown)[] = [];
    let gate: RunningGate<string>;
    let user: Operator;
    before(async function () {
        this.timeout(OPENING);
        gate = await gateCase.open({ calls, hook: this, onEnd: (close) => void closers.push(close) });
        user = new Operator(gate, calls);
        await user.deploy();
        calls.listLockedOut = () => gate.listLockedOut();
    });
    after(async () => {
        for (const close of closers.reverse()) await close();
    });
    return () => ({ gate, calls, user });
}

/** One failing grant, with `--continue-on-error`, and one kill. */
export function describeSamples(gateCase: GateCase): void {
    describe(`a failed update of ${gateCase.gate}`, function () {
        this.timeout(600_000);
        const open = useGate(gateCase);
        for (const [change, name = ""] of Object.entries(gateCase.samples))
            it(`keeps the old way in if ${name} fails for ${change}`, async () => {
                const { user } = open();
                const error = await user.interrupt(change, { name }, { continueOnError: true });
                assert.notEqual(error, "");
                assert.doesNotMatch(error, /leaves out/);
                await user.deploy();
            });

        const [change, name] = gateCase.kill;
        it(`admits the same callers again, if ${change} is killed after ${name} and reverted`, async () => {
            const { gate, user } = open();
            const before = await gate.listAccess();
            await user.interrupt(change, { name, kill: () => void gate.stack.kill() });
            assert.notDeepEqual(await gate.listAccess(), before);
            await user.deploy();
            assert.deepEqual(await gate.listAccess(), before);
        });
    });
}

/** The engine dies after every write of every change, and of its undoing. Either program is deployed next. */
export function describeKills(gateCase: GateCase): void {
    describe(`killed updates of ${gateCase.gate}`, function () {
        this.timeout(1_800_000);
        const open = useGate(gateCase);
        for (const change of gateCase.killedChanges)
            for (const [from, to] of [
                [undefined, change],
                [change, undefined],
            ])
                it(`admits whom the next program declares, after ${to === undefined ? "undoing " : ""}${change}`, async () => {
                    const { gate, calls, user } = open();
                    await user.deploy(from);
                    const before = await gate.listAccess();
                    await user.deploy(to);
                    const [writes, after] = [calls.names, await gate.listAccess()];
                    assert.notDeepEqual(after, before);
                    await user.deploy(from);
                    for (const name of writes)
                        for (const next of [to, from]) {
                            await user.interrupt(to, { name, kill: () => void gate.stack.kill() });
                            await user.deploy(next);
                            const moment = `${next ?? "the first version"}, after a kill at ${name}`;
                            assert.deepEqual(await gate.listAccess(), next === to ? after : before, moment);
                            if (next === to) await user.deploy(from);
                        }
                });
    });
}

/** Every write of every change fails in turn, in every way of running an update. */
export function describeSweep(gateCase: GateCase): void {
    describe(`failed updates of ${gateCase.gate}`, function () {
        this.timeout(1_800_000);
        const open = useGate(gateCase);
        for (const change of gateCase.changes)
            describe(change, () => {
                let writes: readonly string[] = [];
                let targets: readonly string[] = [];

                before("the change deploys, and is undone", async () => {
                    const { gate, calls, user } = open();
                    const changed = new Set<string>();
                    calls.reset();
                    const onEvent: UpOptions["onEvent"] = ({ operation, urn, type }) => {
                        if (operation !== "same" && !type.startsWith("pulumi:"))
                            changed.add(`**::${parseUrn(urn).name}`);
                    };
                    assert.equal(await user.tryUp(change, { onEvent }), "");
                    [writes, targets] = [calls.names, [...changed]];
                    assert.notDeepEqual(writes, []);
                    assert.deepEqual(
                        changesOf(await gate.stack.preview({ program: user.buildProgram(change) })),
                        {},
                    );
                    await user.deploy();
                });

                const modes: Readonly<Record<string, () => UpOptions>> = {
                    "a plain `up`": () => ({}),
                    "`--continue-on-error`": () => ({ continueOnError: true }),
                    "`--continue-on-error` and `--target`": () => ({
                        continueOnError: true,
                        target: [...targets, "**-access", "**:Anchor::**", "**-plan"],
                    }),
                };
                for (const [mode, getOptions] of Object.entries(modes))
                    it(`locks nobody out under ${mode}, and either program deploys afterwards`, async () => {
                        const { user } = open();
                        for (const name of writes)
                            for (const next of [change, undefined]) {
                                await user.interrupt(change, { name }, getOptions());
                                await user.deploy(next);
                                if (next !== undefined) await user.deploy();
                            }
                    });

                it("locks nobody out if `--target` names only one of its resources", async () => {
                    const { gate, calls, user } = open();
                    for (const target of targets) {
                        calls.reset();
                        await user.tryUp(change, { target: [target] });
                        await repairState(gate.stack);
                        await user.deploy();
                    }
                });
            });
    });
}
