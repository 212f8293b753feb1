/** Checks a component's change of who gets in, by the steps that CONTRIBUTING.md draws (docs/adr/0043, 0052, 0074, 0083). */
import type * as pulumi from "@pulumi/pulumi";
import { canRunProviders } from "../../../provider/engine/classes/engine";
import { UNFINISHED_WARNING, subtractGates, type Attempt } from "../../../provider/shared/access/attempt";
import { takesAway } from "../../../provider/shared/access/compare";
import type { Access } from "../../../provider/shared/access/gate";
import { changesSecretEntries, reviewAccess } from "../../../provider/shared/access/review";
import { rememberTypos } from "../../../provider/shared/access/subjects/mistakes";
import type { History } from "../../../provider/shared/access/stored/record";
import { canonicalJson } from "../../../provider/shared/canonical-json";
import { joinNames } from "../../../provider/shared/text/join-names";
import { getUnwrappedSecrets, quotesSecret } from "../arguments/unwrapped-secrets";
import type { Context } from "../component";
import { readLastOutputs } from "../state/read-state";
import { report, warn } from "../warn";
import { type DeclaredGrants, AccessAttempt, planAttempt } from "./attempt";
import { stopIfIncomplete } from "../completion";
import { findDeployers } from "./deployer";
import { gatherFacts, type AccessDeclaration, type Facts } from "./facts";
import { reportGains } from "./gains";
import type { Grants } from "./grants";
import { examineGrants, listDropped, storeApplied } from "./outcome";
import { resolvePlanned } from "../arguments/planned-values";
import { declareRecord, type Completion } from "./record";
import type { RecordContent } from "./stored-access";

export interface AccessCheck {
    /** Resolves once the change has passed. `rightsPassed` also waits for the rights that are outputs. */
    readonly passed: Promise<{ readonly isConfirmed: boolean; readonly rightsPassed: Promise<unknown> }>;
    /** Also returns the outputs that the component stores for the next check. */
    readonly record: (completion: Completion) => {
        readonly record: pulumi.CustomResource;
        readonly outputs: pulumi.Inputs;
    };
}

type AccessContext = Omit<Context, "tags">;

/** A change that has passed. */
interface Decision extends Facts {
    readonly attempt: Attempt;
    readonly isConfirmed: boolean;
}

export function checkAccess<Inputs extends object, Rights extends object>(
    context: AccessContext,
    declaration: AccessDeclaration<Inputs, Rights>,
    grants: Grants,
): AccessCheck {
    const attempt = canRunProviders() ? new AccessAttempt(context) : undefined;
    const decideAndStore = async (facts: Facts, deployers: Attempt["deployers"]): Promise<Decision> => {
        const outcome = (await describeUnheld(declaration, facts, false)) ?? facts.change.outcome;
        const change = { ...facts.change, outcome };
        const decision = decideChange({ ...facts, change }, await grants.listNames(), declaration);
        attempt?.store({ ...decision.attempt, deployers }, facts.isKnown);
        return decision;
    };
    const decided = gatherFacts(context, declaration, attempt).then((facts) =>
        context.guard(async () => {
            const { toStore, ...deployers } = await findDeployers(
                declaration.deployer,
                facts.stored,
                facts.change,
                context.parent,
                (likely) => decideAndStore(facts, likely),
            );
            return decideAndStore({ ...facts, change: { ...facts.change, ...deployers } }, toStore);
        }),
    );
    const result = decided.then((decision) =>
        context.guard(() => reportChange(context, declaration, decision)),
    );
    const passed = decided.then(({ isConfirmed }) => ({ isConfirmed, rightsPassed: result }));
    const lastApplied = decided.then(async () =>
        canRunProviders() ? (await readLastOutputs(context.parent)).appliedInputs : undefined,
    );
    // Avoid an unhandled rejection: the resources that wait for the check report its failure.
    for (const promise of [passed, result, lastApplied]) promise.catch(() => undefined);
    return {
        passed,
        record(completion) {
            // Some grants are only declared once an output has resolved.
            const outcome = Promise.all([decided, result, lastApplied, ...completion.after]).then(
                ([decision, content, last]) =>
                    context.guard(async () =>
                        examineGrants(
                            context,
                            decision,
                            content,
                            grants,
                            last,
                            await declaration.listPolicies?.(),
                        ),
                    ),
            );
            const record = declareRecord(context, declaration, outcome, completion, attempt);
            stopIfIncomplete(context, record, async () => {
                const [{ change, stored }, { access, secretAccess = access }] = await Promise.all([
                    decided,
                    result,
                ]);
                return (
                    takesAway([...(stored.recorded ?? []), ...change.deployed], secretAccess.gates) ||
                    listDropped(stored.children, await grants.listNames()).length > 0
                );
            });
            if (!canRunProviders()) return { record, outputs: {} };
            return { record, outputs: { appliedInputs: storeApplied(outcome, lastApplied) } };
        },
    };
}

/** Returns what a refusal in an update must say in place of "Nothing was changed", if that may be untrue. */
async function describeUnheld(
    { listUnheld }: Pick<AccessDeclaration<object>, "listUnheld">,
    { change, stored }: Pick<Facts, "change" | "stored">,
    areRightsKnown: boolean,
): Promise<string | undefined> {
    const names = change.isUpdate === true ? await listUnheld?.(stored.children, areRightsKnown) : undefined;
    if (!names?.length) return undefined;
    return `Pulumi may already have changed ${joinNames(names)}, which this check cannot hold back. To undo that, deploy the previous program`;
}

/** Throws the refusal of a lock-out. Otherwise returns what to store. It has no I/O. */
function decideChange(
    facts: Facts,
    grants: DeclaredGrants,
    { checkUnconfirmed }: Pick<AccessDeclaration<object>, "checkUnconfirmed">,
): Decision {
    const { change, stored } = facts;
    const { refusal, isConfirmed } = reviewAccess(change);
    if (refusal !== undefined) throw refusal;
    if (!isConfirmed) checkUnconfirmed?.(stored.children);
    return { ...facts, attempt: planAttempt(stored, [...change.planned], grants), isConfirmed };
}

/** Waits for the rights and the settings, and prints the tables and warnings. */
async function reportChange<Inputs extends object, Rights extends object>(
    context: AccessContext,
    declaration: AccessDeclaration<Inputs, Rights>,
    { change, stored, describe, settings, openings, attempt, isConfirmed }: Decision,
): Promise<RecordContent> {
    const { parent } = context;
    const unwrapped = getUnwrappedSecrets(parent);
    const [rights, { swaps, isUndecided }, toRecord] = await Promise.all([
        resolvePlanned<object>(declaration.rights ?? {}),
        settings.all,
        settings.toRecord,
    ]);
    const description = describe(rights);
    const planned = (description.secretAccess ?? description.access).gates;
    const unsettled = subtractGates(change.unsettled ?? [], change.planned);
    const unheld = await describeUnheld(declaration, { change, stored }, true);
    const { changes, results, refusal } = reviewAccess({
        ...change,
        planned,
        unsettled,
        removals: [...(description.removals ?? []), ...swaps, ...openings],
        isPartial: change.isPartial === true || isUndecided,
        wasConfirmed: isConfirmed,
        ...(change.isUpdate === true && { outcome: unheld ?? "Its policies are unchanged" }),
    });
    // A role's remaining policy is only a denial, or replaces one that had more. The role's policies have waited for this.
    if (refusal !== undefined) throw refusal;
    for (const result of results) report(result, parent);
    reportGains(context, settings);
    if (stored.unsettled !== undefined) warn(UNFINISHED_WARNING, parent);
    report({ warnings: planned.flatMap((gate) => declaration.findWarning?.(gate) ?? []) }, parent);

    const secretRevision = stored.secretRevision + (changesSecretEntries({ ...change, planned }) ? 1 : 0);
    const protect = change.protect.filter(
        (item) => change.secretItems?.includes(item) !== true && !quotesSecret(item, unwrapped),
    );
    const history = toRecord && canonicalJson({ protect, settings: toRecord } satisfies History);
    const remember = (access: Access): Access => ({ ...access, gates: rememberTypos(access.gates, changes) });
    return {
        access: remember(description.access),
        secretAccess: description.secretAccess && remember(description.secretAccess),
        secretRevision,
        attempt: attempt.number,
        history: change.hasUnknownItem === true ? undefined : history,
    };
}
