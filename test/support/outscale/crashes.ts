/** Interrupts a change of AccountMfa on the real engine, and checks that everyone stays admitted until it converges. */
import assert from "node:assert/strict";
import { after, before } from "mocha";
import type { PulumiFn } from "@pulumi/pulumi/automation";
import { accountProgram, EC, serialsOf } from "./account-program";
import { changesOf, openDeployment, OPENING, type Checkpoint, type Deployment } from "../shared/deployment";
import { assertAdmitted, assertOpen, holdersIn, type Guests, type Holder } from "./gate";
import { inLanes, type Job } from "../shared/lanes";
import { chosenFor, DEPLOYMENTS, strike, watched, type Point, type Watch } from "./kills";
import { shapeOf, type AccountShape } from "./staged-account";

export const FIRST = accountProgram();
export const SECOND = accountProgram({ authority: { ...EC, generation: 2 } });

/** Confirms every certificate that a scenario starts from. It is filled when the lanes are opened. */
export const IN_USE: string[] = [];

export interface Scenario {
    readonly name: string;
    /** Deployed undisturbed before, in this order. */
    readonly before: readonly PulumiFn[];
    /** What is struck; nothing where the stack is destroyed. */
    readonly target: PulumiFn | undefined;
    /** Each from one of its addresses has to be admitted throughout. */
    readonly addresses: Guests["addresses"];
    /** How many kills at least where every change is struck, if the run has so many moments. */
    readonly kills: number;
}

/** Where a scenario starts: after undisturbed deployments, with those who hold certificates since then. */
interface Start extends Checkpoint {
    readonly holders: readonly Holder[];
}

/** A deployment of its own, and the starts by the number of deployments before. */
interface Lane {
    readonly deployment: Deployment;
    readonly starts: Start[];
}

/** Registers the hooks that open the deployments for these scenarios, and close them. */
export function useLanes(scenarios: readonly Scenario[]): readonly Lane[] {
    const lanes: Lane[] = [];
    before(async function () {
        this.timeout(OPENING);
        for (let lane = 0; lane < DEPLOYMENTS; lane += 1) {
            // Every other one by the plugin, which has to survive the same.
            const deployment = await openDeployment({ program: FIRST, plugin: lane % 2 === 1 });
            lanes.push({ deployment, starts: [] });
        }
        await Promise.all(lanes.map((lane) => prepare(lane, scenarios)));
    });
    after(() => Promise.all(lanes.map(({ deployment }) => deployment.close())));
    return lanes;
}

/** Kills the engine during the scenario, and loses answers in it. Returns how many answers were lost. */
export async function interruptScenario(lanes: readonly Lane[], scenario: Scenario): Promise<number> {
    const [lane] = lanes;
    assert.ok(lane);
    const { calls, end } = await undisturbed(lane, scenario);
    const points = chosenFor(calls, scenario.kills);
    const jobs = points.map(
        (point): Job<Lane> =>
            (where) =>
                killAt(where, scenario, point, end),
    );
    let answers = 0;
    const losing: Job<Lane> = async (where) => {
        answers = await loseAnswers(where, scenario, end);
    };
    await inLanes(lanes, [losing, ...jobs]);
    console.log(`        ${calls.length} calls: ${points.length} kills, ${answers} answers lost`);
    return answers;
}

/** Deploys what the scenarios start from, each once; every lane has its own endpoint, which state remembers. */
async function prepare({ deployment, starts }: Lane, scenarios: readonly Scenario[]): Promise<void> {
    // Every scenario starts somewhere on this way.
    const way = scenarios.reduce<readonly PulumiFn[]>(
        (longest, { before }) => (before.length > longest.length ? before : longest),
        [],
    );
    starts.push({ ...(await deployment.checkpoint()), holders: [] });
    for (const program of way) {
        IN_USE.push(...serialsOf(await deployment.stack.up({ program })));
        starts.push({ ...(await deployment.checkpoint()), holders: await holdersIn(deployment) });
    }
}

export async function startAt(
    { deployment, starts }: Lane,
    { before }: Pick<Scenario, "before">,
): Promise<Start> {
    const start = starts[before.length];
    assert.ok(start);
    await deployment.restore(start);
    return start;
}

function runOf({ deployment: { stack } }: Lane, { target }: Scenario): () => Promise<unknown> {
    return () => (target === undefined ? stack.destroy() : stack.up({ program: target, outputs: false }));
}

async function undisturbed(lane: Lane, scenario: Scenario) {
    await startAt(lane, scenario);
    const { emulator, account } = lane.deployment;
    const first = emulator.calls.length;
    await runOf(lane, scenario)();
    return { calls: emulator.calls.slice(first), end: shapeOf(account) };
}

/** How to see that those are let in who hold a credential of the last finished deployment. */
function guards({ account }: Deployment, { addresses }: Scenario, { holders }: Start): Watch {
    return (moment) => {
        assertAdmitted(account, { holders, addresses }, moment);
    };
}

async function killAt(lane: Lane, scenario: Scenario, point: Point, end: AccountShape): Promise<void> {
    const { deployment } = lane;
    try {
        for (let { nth } = point; ; nth -= 1) {
            assert.ok(nth > 0, `no run reaches a call of ${point.call}`);
            const watch = guards(deployment, scenario, await startAt(lane, scenario));
            const stroke = await strike(deployment, { ...point, nth }, watch, runOf(lane, scenario));
            // Reads made at the same time are one call, so that a run may make a few less of them.
            if (stroke === "not reached") continue;
            watch("after the kill");
            if (scenario.before.length === 0) await assertOpen(deployment, "after the kill");
            await deployment.stack.cancel();
            await converge(lane, scenario, end, watch);
            return;
        }
    } catch (error) {
        throw new Error(`${scenario.name}, killed ${JSON.stringify(point)}: ${String(error)}`, {
            cause: error,
        });
    }
}

/** The run with the first answer of each call that changes something lost: it ends as if none had been. */
async function loseAnswers(lane: Lane, scenario: Scenario, end: AccountShape): Promise<number> {
    const watch = guards(lane.deployment, scenario, await startAt(lane, scenario));
    const struck = new Set<string>();
    lane.deployment.emulator.faults.loseResponse(({ call }) => {
        if (call.startsWith("Read") || struck.has(call)) return false;
        struck.add(call);
        return true;
    });
    await converge(lane, scenario, end, watch);
    return struck.size;
}

async function converge(lane: Lane, scenario: Scenario, end: AccountShape, watch: Watch): Promise<void> {
    const { account, stack } = lane.deployment;
    await watched(lane.deployment, watch, runOf(lane, scenario));
    // The same rules and authorities by what they say, each as often: nothing twice, nothing left behind.
    assert.deepEqual(shapeOf(account), end);
    const holders = await holdersIn(lane.deployment);
    if (scenario.target === undefined) {
        assert.deepEqual(holders, []);
        return;
    }
    assertAdmitted(account, { holders, addresses: [] }, "at the end");
    assert.deepEqual(changesOf(await stack.preview({ program: scenario.target })), {});
}
