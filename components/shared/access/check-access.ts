/**
 * Checks a component's change of who gets in (docs/adr/0043, 0052, 0074 and 0083). A run goes through ten steps:
 *
 *  1. The stack's state is read before the component registers, because an update rewrites it.
 *  2. The engine hands the component its last outputs, which identify its children in that state.
 *  3. The component describes its arguments as gates: who gets in, and on which conditions.
 *  4. It describes them once more without the secrets. What is missing then is never printed.
 *  5. Today's gates come from the record, `<name>-access`, and from the service for what is being adopted.
 *  6. `reviewAccess` compares the two, for everybody, for `protect`, and for whoever deploys. It has no I/O.
 *  7. Every grant waits for that verdict. A refusal is a resource that always fails.
 *  8. A change that passes is stored in `<name>-attempt`. It is reviewed again once its policies are known.
 *  9. The record depends on all grants, and only advances if their outputs show the change. If Pulumi skips it, the
 *     run is ended before it deletes anything. A preview also refuses to replace a grant by itself.
 * 10. The change has finished once the record has the attempt's number, and the removed grants are gone.
 */
import * as pulumi from "@pulumi/pulumi";
import { canRunProviders } from "../../../provider/engine/classes/engine";
import {
    UNFINISHED_WARNING,
    mergeGates,
    subtractGates,
    type Attempt,
} from "../../../provider/shared/access/attempt";
import { takesAway } from "../../../provider/shared/access/compare";
import { changesSecretEntries, reviewAccess } from "../../../provider/shared/access/review";
import { formatItems } from "../../../provider/shared/access/text";
import { reviewSettings } from "../../../provider/shared/access/unchecked";
import { canonicalJson } from "../../../provider/shared/canonical-json";
import { PortcullisError } from "../../../provider/shared/errors";
import { getUnwrappedSecrets, quotesSecret } from "../arguments/unwrapped-secrets";
import type { Context } from "../component";
import type { DeployedChild } from "../state/find-deployment";
import { inform, warn } from "../warn";
import { type DeclaredGrants, AccessAttempt, isGrant, planAttempt } from "./attempt";
import { stopIfIncomplete } from "./completion";
import { findDeployers } from "./deployer";
import { gatherFacts, type AccessDeclaration, type Facts } from "./facts";
import type { Grant } from "./grants";
import { listLeftOut } from "./left-out";
import { resolvePlanned } from "./planned-values";
import { declareRecord, type Completion, type Outcome } from "./record";
import { listRecreated } from "./replacements";
import type { History, RecordContent } from "./stored-access";
import { readSettings } from "./unchecked-arguments";

/** The component's grants. Ask only once its constructor has returned. */
export interface Grants {
    readonly listNames: () => Promise<DeclaredGrants>;
    /** Lists the children that decide who gets in, as far as they are declared. */
    readonly listOwn: () => readonly Grant[];
}

export interface AccessCheck {
    /** Resolves once the change has passed. `rightsPassed` also waits for the rights that are outputs. */
    readonly passed: Promise<{ readonly isConfirmed: boolean; readonly rightsPassed: Promise<unknown> }>;
    readonly record: (completion: Completion) => pulumi.CustomResource;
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
        const decision = decideChange(facts, await grants.listNames(), declaration);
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
    // Avoid an unhandled rejection: the resources that wait for the check report its failure.
    for (const promise of [passed, result]) promise.catch(() => undefined);
    return {
        passed,
        record(completion) {
            // Some grants are only declared once an output has resolved.
            const outcome = Promise.all([decided, result, ...completion.after]).then(([decision, content]) =>
                context.guard(() => examineGrants(context, decision, content, grants)),
            );
            const record = declareRecord(context, declaration, outcome, completion, attempt);
            stopIfIncomplete(context, record, async () => {
                const [{ change, stored }, { access, secretAccess = access }] = await Promise.all([
                    decided,
                    result,
                ]);
                return (
                    takesAway([...(stored.recorded ?? []), ...change.deployed], secretAccess.gates) ||
                    dropsGrant(stored.children, await grants.listNames())
                );
            });
            return record;
        },
    };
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

/** Waits for the rights and the unchecked arguments, and prints the tables and warnings. */
async function reportChange<Inputs extends object, Rights extends object>(
    { parent }: AccessContext,
    declaration: AccessDeclaration<Inputs, Rights>,
    { change, stored, describe, attempt, isConfirmed }: Decision,
): Promise<RecordContent> {
    const unwrapped = getUnwrappedSecrets(parent);
    const [rights, settings] = await Promise.all([
        resolvePlanned<object>(declaration.rights ?? {}),
        readSettings(declaration.unchecked, declaration.args, unwrapped),
    ]);
    const description = describe(rights);
    const planned = (description.secretAccess ?? description.access).gates;
    const unsettled = subtractGates(change.unsettled ?? [], change.planned);
    const { tables, warnings, refusal } = reviewAccess({
        ...change,
        planned,
        unsettled,
        removals: description.removals,
        wasConfirmed: isConfirmed,
        ...(change.isUpdate === true && { outcome: "Its policies are unchanged" }),
    });
    // A role's remaining policy is only a denial, or replaces one that had more. The role's policies have waited for this.
    if (refusal !== undefined) throw refusal;
    const unchecked = reviewSettings(stored.settings, settings);
    // Pulumi's usual mocks have no last deployment, so a table would only clutter the output of users' tests.
    for (const text of canRunProviders() ? [...unchecked.notes, ...tables] : []) inform(text, parent);
    for (const text of [...warnings, ...unchecked.warnings]) warn(text, parent);
    if (stored.unsettled !== undefined) warn(UNFINISHED_WARNING, parent);

    const secretRevision = stored.secretRevision + (changesSecretEntries({ ...change, planned }) ? 1 : 0);
    const known = settings.flatMap(({ argument, setting }) =>
        setting ? [[argument, setting] as const] : [],
    );
    const protect = change.protect.filter(
        (item) => change.secretItems?.includes(item) !== true && !quotesSecret(item, unwrapped),
    );
    const isKnown = known.length === settings.length && change.hasUnknownItem !== true;
    const history = canonicalJson({
        previous: stored.previous,
        protect,
        settings: Object.fromEntries(known),
    } satisfies History);
    return {
        access: description.access,
        secretAccess: description.secretAccess,
        secretRevision,
        attempt: attempt.number,
        history: isKnown ? history : undefined,
    };
}

/** Asks the grants what the run has done to them. If one was left out, the record keeps what it has. */
async function examineGrants(
    context: AccessContext,
    { change, stored }: Decision,
    content: RecordContent,
    grants: Grants,
): Promise<Outcome> {
    const { children, record, recordedNumber } = stored;
    const { gates } = content.secretAccess ?? content.access;
    const removed = subtractGates(mergeGates(change.deployed, stored.unsettled ?? []), gates);
    // Grants can change although the gate does not, as when a right moves from one policy to another.
    const [leftOut, recreated] = await Promise.all([
        listLeftOut(context, grants.listOwn(), children, removed),
        pulumi.runtime.isDryRun() ? listRecreated(context, grants.listOwn(), children) : [],
    ]);
    if (leftOut.length === 0) return { content, recreated };
    const problem = `This run leaves out the change of ${formatItems(leftOut.map(({ text }) => text))}`;
    const remedy =
        "Run `pulumi up` without the `--target`, `--exclude`, `ignoreChanges` or transform that keeps it from the grant.";
    if (pulumi.runtime.isDryRun() && leftOut.some(({ isBypassed }) => isBypassed))
        throw new PortcullisError({
            code: "Lockout",
            problem: `${problem}, but changes a grant beside it. Access that moves between the two would be lost.`,
            remedy,
        });
    // Pulumi would go on to delete the old access, or store a record that depends on something that does not exist.
    if (!record || leftOut.some(({ isNew }) => isNew) || dropsGrant(children, await grants.listNames()))
        return {
            content,
            recreated,
            refusal: `${problem}, so it stops before it deletes anything.\n${remedy}`,
        };
    warn(`${problem}, so it does not count as finished. ${remedy}`, context.parent);
    // The attempt has not advanced if the gate is unchanged, or only a policy that is an output has changed.
    const attempt = Math.min(recordedNumber, content.attempt - 1);
    return { content: { ...record, attempt }, isHeldBack: true, recreated };
}

function dropsGrant(children: readonly DeployedChild[], declared: DeclaredGrants): boolean {
    return children.some(({ type, suffix }) => isGrant(type) && !declared.has(suffix));
}
