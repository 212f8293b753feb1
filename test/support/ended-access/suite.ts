/** Checks the promise of every gate against the service itself: access ends when the manual says that it does. */
import assert from "node:assert/strict";
import { assessStack } from "../../../cli/status/assess";
import { formatReport } from "../../../cli/status/text";
import { parseStateDetails } from "../../../provider/engine/state/exported-state";

type Action = () => Promise<unknown>;

/** Somebody who has signed in, and has kept all that they received. */
export interface Holder {
    /** Asks the service whether they can sign in anew. */
    signsIn(): Promise<boolean>;
    /** Asks whether the token, session or certificate from the first sign-in still works. Default: `signsIn`. */
    keepsAccess?(): Promise<boolean>;
    /** What a status says if it lists them, or cannot know about them. */
    readonly listed: RegExp;
}

/** One of the manual's procedures, on a deployed stack. */
export interface Removal {
    /** The row of "Remove a leaver everywhere" or the heading in leaked.md, without links. A unit test looks for each. */
    readonly covers: string;
    readonly holder: Holder;
    /** The page's steps, to its last sentence. */
    readonly steps: readonly Action[];
    /** Lets the time pass that the page states. Omit it for "at once". */
    readonly wait?: Action;
    /** Runs the scheduled jobs, and one more `up`. */
    readonly carryOn: Action;
    /** Returns what `status --details` prints. */
    readonly readStatus: () => Promise<string>;
    /** Makes one part unreachable during the steps. */
    readonly outage?: Outage;
}

export interface Outage {
    readonly begin: Action;
    /** Runs once a step has failed, which is then repeated, or else after `carryOn`. */
    readonly end: Action;
    /** Whether the steps succeed without that part, as they do with one worker stopped. Default: one must fail. */
    readonly isTolerated?: true;
}

export async function assertAccessEnds(removal: Removal): Promise<void> {
    const { covers, holder, steps, wait, carryOn, readStatus, outage } = removal;
    const keepsAccess = () => holder.keepsAccess?.() ?? holder.signsIn();
    const assertListed = async (when: string): Promise<void> => {
        if (!(await holder.signsIn())) return;
        const status = (await readStatus()).replaceAll(/\s+/g, " ");
        assert.match(
            status,
            holder.listed,
            `${covers}: signs in ${when}, but the status is silent: ${status}`,
        );
    };
    const assertRefused = async (when: string): Promise<void> => {
        assert.equal(await holder.signsIn(), false, `${covers}: still signs in ${when}.`);
        assert.equal(await keepsAccess(), false, `${covers}: what was kept still works ${when}.`);
    };

    assert.ok((await holder.signsIn()) && (await keepsAccess()), `${covers}: had no access to begin with.`);
    await assertListed("at first");
    await outage?.begin();
    let mustFail = outage !== undefined && outage.isTolerated !== true;
    for (const [index, step] of steps.entries()) {
        try {
            await step();
        } catch (error) {
            if (!mustFail) throw error;
            mustFail = false;
            await outage?.end();
            await assertListed(`after step ${index + 1} has failed`);
            await step();
        }
        await assertListed(`after step ${index + 1}`);
    }
    assert.equal(mustFail, false, `${covers}: no step needed the part that was unreachable.`);
    await wait?.();
    await assertRefused("at the time that the page states");
    await carryOn();
    await assertRefused("after the jobs and one more update");
    if (outage?.isTolerated !== true) return;
    await outage.end();
    await assertListed("once the unreachable part is back");
    await carryOn();
    await assertRefused("once the jobs have reached that part");
}

/** Returns what `status --details` prints for the output of `pulumi stack export`. */
export function formatDetails(exported: string, now = new Date()): string {
    const report = assessStack(parseStateDetails(exported, "the export"), { now, until: now });
    return formatReport(report, { details: true });
}
