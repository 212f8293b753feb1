/** Draws a sequence of steps from a seed, takes them, and says in words what failed. */
import type { EventEmitter } from "node:events";
import { OUTSIDE } from "../../shared/deployment";
import { seeded, type Random } from "../../shared/random";
import { BACKUP } from "./addresses";
import { describeCommand, drawCommand } from "./commands";
import { describeChange, drawEdit } from "./edits";
import { describeHandChange, drawHandChange } from "./hand-changes";
import { findForeignRules } from "./history";
import { Model, type Step } from "./model";
import { FIRST_PROGRAM, type Program, type Serving } from "./program";
import type { Tally } from "./tally";
import type { Setup } from "./world";

const STEPS_IN_A_SEQUENCE = 14;
const SERVINGS: readonly Serving[] = ["dynamic", "plugin", "remote"];

/** Any six seeds in a row have all setups. */
export function chooseSetup(seed: number): Setup {
    return { serving: SERVINGS[seed % 3] ?? "dynamic", address: seed % 2 === 0 ? OUTSIDE : BACKUP };
}

export function describeSequence(seed: number): string {
    const { serving, address } = chooseSetup(seed);
    return `seed ${seed} (${serving}, Pulumi at ${address === BACKUP ? "the backup" : "an outside"} address)`;
}

/** Runs one sequence up to its first fault. Returns the report of that, or nothing where everything held. */
export async function runSequence(seed: number, tally: Tally): Promise<string | undefined> {
    const random = seeded(seed);
    const removeNewListeners = watchListeners();
    const model = await Model.open(chooseSetup(seed));
    const lines: string[] = [];
    const report = (faults: readonly string[], output: string): string =>
        [
            `${describeSequence(seed)}: ${faults.join("; ")}`,
            "The steps, from README's program with the clients pipeline and ada:",
            ...lines,
            `The last output:\n${output}`,
            `Run it again: PORTCULLIS_SEED=${seed} npx mocha --bail test/rehearsal/outscale/lockout/commands-model.test.ts`,
        ].join("\n");
    try {
        let hasFailed = false;
        for (let index = 1; index <= STEPS_IN_A_SEQUENCE && !model.isAbandoned; index++) {
            const step = drawStep(random, model, hasFailed, tally);
            const edit = "hand" in step ? "" : describeChange(model.history.program, step.program);
            if (edit !== "") lines.push(`      edit: ${edit}`);
            const words = "hand" in step ? describeHandChange(step.hand) : describeCommand(step.command);
            lines.push(`  ${String(index).padStart(2)}. ${words}`);
            const { isSuccess, output, faults } = await model.take(step);
            if (!isSuccess) lines.push(`${lines.pop() ?? ""} → fails`);
            const kind = "hand" in step ? `by hand: ${step.hand.kind}` : describeCommand(step.command, false);
            tally.countStep(kind, isSuccess);
            if (faults.length > 0) return report(faults, output);
            hasFailed = !isSuccess;
        }
        return undefined;
    } catch (error) {
        return report(["the step could not be taken"], error instanceof Error ? (error.stack ?? "") : "");
    } finally {
        await model.world.close();
        removeNewListeners();
    }
}

/** The Automation API leaves listeners on the process after some runs, and each holds on to its whole run. */
function watchListeners(): () => void {
    const emitter: EventEmitter = process;
    const events = ["uncaughtException", "unhandledRejection"];
    const known = new Set(events.flatMap((event) => emitter.listeners(event)));
    return () => {
        for (const event of events) {
            const added = emitter.listeners(event).filter((listener) => !known.has(listener));
            // Node types what it returns here more loosely than what it takes.
            for (const listener of added) emitter.off(event, listener as () => void);
        }
    };
}

function drawStep(random: Random, model: Model, hasFailed: boolean, tally: Tally): Step {
    const { history, view, account, setup } = model;
    if (history.deployed !== undefined && random.chance(0.12)) {
        const pulumiCallers = [undefined, ...view.inState].map((certificate) => ({
            address: setup.address,
            certificate,
        }));
        return { hand: drawHandChange(random, { account, ruleIds: view.ruleIds, pulumiCallers }) };
    }
    const program = drawProgram(random, model, hasFailed, tally);
    // Most sequences should soon have something deployed.
    if (history.deployed === undefined && random.chance(0.6)) return { program, command: { verb: "up" } };
    const command = drawCommand(random, {
        children: [...view.children.keys()],
        isOnAccount: view.isOnAccount,
        isEdited: history.deployed === undefined || describeChange(history.deployed, program) !== "",
        isChangedByHand: history.isChangedByHand,
    });
    return { program, command };
}

/** After a failure users often go back; otherwise they edit a little, or not at all. */
function drawProgram(
    random: Random,
    { history, view, account }: Model,
    hasFailed: boolean,
    tally: Tally,
): Program {
    const { deployed } = history;
    let { program } = history;
    const last = deployed ?? FIRST_PROGRAM;
    const isEdited = describeChange(last, program) !== "";
    if (isEdited && random.chance(hasFailed ? 0.55 : 0.1)) {
        tally.countEdit("revert");
        program = last;
    }
    const foreignRules =
        deployed === undefined ? [] : findForeignRules(account.rules, view.ruleIds, [deployed]);
    for (let left = random.pick(isEdited ? [0, 0, 0, 1] : [0, 0, 1, 1, 1, 2]); left > 0; left--) {
        const { kind, change } = drawEdit(random, { program, deployed, foreignRules });
        tally.countEdit(kind);
        program = { ...program, ...change };
    }
    return program;
}
