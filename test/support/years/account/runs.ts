/** Lives through the years of an OUTSCALE account: with people who act some days late, and with people who are away. */
import assert from "node:assert/strict";
import { TEN_YEARS, type Calendar } from "../calendar";
import { SimulatedStack } from "../simulated-stack";
import { listAdmitted } from "./credentials";
import { EVENTS, scheduleEvent } from "./events";
import { assertNobodyRefused } from "./promises";
import { Team } from "./team";

/** Each event starts on a seeded day of its own period, so that some meet a renewal. */
const EVENT_PERIOD_DAYS = 205;
const MAX_EVENT_DAYS = 40;
const RECOVERY_DAYS = 14;

export interface Decade {
    readonly quietShare: number;
    /** The size of the state between the last hand-overs, divided by that of the same program in its second year. */
    readonly stateGrowth: number;
}

export async function liveTenYears(calendar: Calendar): Promise<Decade> {
    const team = new Team(calendar);
    await team.deploy();
    const events = [...Object.entries(EVENTS), ...Object.entries(EVENTS)];
    let finishedCount = 0;
    for (const [index, [title, event]] of events.entries()) {
        const day =
            (index + 1) * EVENT_PERIOD_DAYS + calendar.random.below(EVENT_PERIOD_DAYS - MAX_EVENT_DAYS);
        scheduleEvent(team, `${title} (${index + 1})`, event, day, () => (finishedCount += 1));
    }
    const stateSizes: number[] = [];
    await calendar.live(TEN_YEARS, async () => {
        await team.workForDay();
        if (calendar.isFirstOfMonth) stateSizes.push(team.stack.export().length);
    });
    assert.equal(finishedCount, events.length);
    assertEverybodyServed(team);
    const stateGrowth = Math.min(...stateSizes.slice(-6)) / (await measureSecondYear(team));
    return { quietShare: team.quietDays / TEN_YEARS, stateGrowth };
}

/** Returns the size of the state of a new stack with the team's program, after its first renewal. */
async function measureSecondYear({ calendar, program }: Team): Promise<number> {
    const stack = new SimulatedStack({ skipPreview: true });
    for (const days of [0, 340, 30]) {
        await calendar.live(days, () => undefined);
        assert.equal((await stack.up(program)).error, undefined);
    }
    return stack.export().length;
}

export interface Absence {
    /** The day of the first deployment, in January. It decides whether a monthly update falls into the last 30 days. */
    readonly firstDay: number;
    readonly hasPipeline: boolean;
}

/** Returns the errors of the pipeline's updates while nobody was there. */
export async function recoverFromAbsence(
    calendar: Calendar,
    { firstDay, hasPipeline }: Absence,
): Promise<readonly string[]> {
    const team = new Team(calendar);
    await calendar.live(firstDay - 1, () => undefined);
    await team.deploy();
    await calendar.live(320, () => team.workForDay());

    team.mayBeRefused = true;
    const errors: string[] = [];
    await calendar.live(400, async () => {
        if (hasPipeline && calendar.isFirstOfMonth) {
            const result = await team.tryToDeploy({ skipPreview: true });
            if (typeof result === "string") errors.push(result);
        }
        team.check();
    });
    assert.equal(listAdmitted(team.stack, team.held.values()).length, 0);

    // Everybody is refused, so somebody reads `status`, whatever its exit code.
    calendar.note(team.stack.status().screen);
    team.followStatus();
    await calendar.live(RECOVERY_DAYS, () => team.workForDay());
    assertEverybodyServed(team);
    team.mayBeRefused = false;
    // The pipeline may just have rotated the key, so `status` need not be quiet on this very day.
    const { quietDays } = team;
    await calendar.live(31, () => team.workForDay());
    assert.ok(team.quietDays > quietDays + RECOVERY_DAYS, team.stack.status().screen);
    return errors;
}

function assertEverybodyServed(team: Team): void {
    assert.deepEqual(new Set(team.held.keys()), new Set(team.newest.keys()));
    assertNobodyRefused(team);
}
