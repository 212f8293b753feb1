/** Decides whether a change locks somebody out, without the rights that are outputs (docs/adr/0043, 0074). */
import type { Attempt } from "../../../provider/shared/access/attempt";
import { takesAway } from "../../../provider/shared/access/compare";
import { reviewAccess } from "../../../provider/shared/access/review";
import { joinNames } from "../../../provider/shared/text/join-names";
import { planAttempt } from "../grants/attempt";
import type { Before } from "../grants/last-update";
import type { AccessDeclaration, Check } from "./declaration";
import { findDeployers } from "./deployer";
import { gatherFacts, type Facts } from "./facts";

/** A change that has passed. */
export interface Decision extends Facts {
    readonly attempt: Attempt;
    readonly isConfirmed: boolean;
}

/** Asks who deploys, and refuses a lock-out. Every grant waits for this. */
export async function decideChange(check: Check, gathered: Promise<Facts>): Promise<Decision> {
    const { context, declaration } = check;
    const facts = await gathered;
    return context.guard(async () => {
        const { toStore, ...deployers } = await findDeployers(
            declaration.deployer,
            facts.stored,
            facts.change,
            context.parent,
            (likely) => planChange(check, facts, likely),
        );
        return planChange(check, { ...facts, change: { ...facts.change, ...deployers } }, toStore);
    });
}

/** Throws the refusal of a lock-out. Otherwise gives the update the attempt that it stores before its first write. */
async function planChange(
    { declaration, grants, update }: Check,
    facts: Facts,
    deployers: Attempt["deployers"],
): Promise<Decision> {
    const { stored, isKnown } = facts;
    const outcome = (await describeUnheld(declaration, facts)) ?? facts.change.outcome;
    const change = { ...facts.change, outcome };
    const declared = await grants.listNames();
    const { refusal, isConfirmed } = reviewAccess(change);
    if (refusal !== undefined) throw refusal;
    if (!isConfirmed) declaration.checkUnconfirmed?.(stored.children);
    const attempt = planAttempt(stored, [...change.planned], declared);
    update.plan = { attempt: { ...attempt, deployers }, baseline: stored, isKnown };
    return { ...facts, change, attempt, isConfirmed };
}

/** Checks a change that has passed against objects that have turned out to be different. */
export async function decideAgain(
    { context, declaration }: Check,
    first: Decision,
    before: Before,
): Promise<Decision> {
    const facts = await gatherFacts(
        { context: { ...context, guard: async (work) => work() }, declaration },
        before,
    );
    const { deployed, planned, isUpdate = false } = first.change;
    const { deployer, lastDeployer } =
        isUpdate || takesAway(deployed, planned)
            ? first.change
            : await findDeployers(declaration.deployer, facts.stored, facts.change, context.parent, () =>
                  Promise.resolve(),
              );
    const outcome = isUpdate ? "Other access of this component may already have changed" : undefined;
    // The value of `allowLockout` must keep what the first review has needed.
    const change = { ...facts.change, deployer, lastDeployer, outcome, isPartial: true };
    const { refusal, isConfirmed } = reviewAccess(change);
    if (refusal !== undefined) throw refusal;
    return { ...first, ...facts, change, isConfirmed };
}

/** Returns what a refusal in an update must say in place of "Nothing was changed", if that may be untrue. */
export async function describeUnheld(
    { listUnheld }: Pick<AccessDeclaration<object>, "listUnheld">,
    { change, stored }: Pick<Facts, "change" | "stored">,
): Promise<string | undefined> {
    const names = change.isUpdate === true ? await listUnheld?.(stored.children) : undefined;
    if (!names?.length) return undefined;
    return `Pulumi may already have changed ${joinNames(names)}. To undo that, deploy the previous program`;
}
