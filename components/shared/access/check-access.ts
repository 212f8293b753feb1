/**
 * Checks a component's change of who gets in (docs/adr/0043, 0052 and 0074). A run goes through ten steps:
 *
 *  1. The stack's state is read before the component registers, because an update rewrites it.
 *  2. The engine hands the component its last outputs, which identify its children in that state.
 *  3. The component describes its arguments as gates: who gets in, and on which conditions.
 *  4. It describes them once more without the secrets. What is missing then is never printed.
 *  5. Today's gates come from the record, `<name>-access`, and from the service for what is being adopted.
 *  6. `reviewAccess` compares the two, for everybody, for `protect`, and for whoever deploys. It has no I/O.
 *  7. Every grant waits for that verdict. A refusal is a resource that always fails.
 *  8. A change that passes is stored in `<name>-attempt`. It is reviewed again once its policies are known.
 *  9. The record depends on all grants. If Pulumi skips it, the run is ended before it deletes anything.
 * 10. The change has finished once the record has the attempt's number, and the removed grants are gone.
 */
import * as pulumi from "@pulumi/pulumi";
import { AccessRecord } from "../../../provider/engine/classes/access-record";
import { canRunProviders } from "../../../provider/engine/classes/engine";
import { toDependency } from "../../../provider/engine/classes/internals";
import { UNFINISHED_WARNING, subtractGates, type Attempt } from "../../../provider/shared/access/attempt";
import { takesAway } from "../../../provider/shared/access/compare";
import type { Access, Expiry } from "../../../provider/shared/access/gate";
import { changesSecretEntries, reviewAccess } from "../../../provider/shared/access/review";
import { reviewSettings } from "../../../provider/shared/access/unchecked";
import { canonicalJson } from "../../../provider/shared/canonical-json";
import { isPlain } from "../arguments/plain-values";
import { getUnwrappedSecrets, quotesSecret } from "../arguments/unwrapped-secrets";
import { listDependencies, type Children } from "../chain";
import type { Context } from "../component";
import { RECORD_SUFFIX } from "../state/find-deployment";
import { resolveUrn } from "../state/read-state";
import { inform, warn, warnWithoutSecrets } from "../warn";
import { type DeclaredGrants, AccessAttempt, isGrant, planAttempt } from "./attempt";
import { stopIfIncomplete } from "./completion";
import { findDeployers } from "./deployer";
import { gatherFacts, type AccessDeclaration, type Description, type Facts } from "./facts";
import { resolvePlanned } from "./planned-values";
import type { History } from "./stored-access";
import { readSettings } from "./unchecked-arguments";

export interface Completion {
    /** The children that must have succeeded before the deployment counts as finished. */
    readonly after: Children;
    /** The expiries that only the children reveal. They must not be secret. Default: none. */
    readonly expiries?: pulumi.Input<Expiry[]>;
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

/** @param listGrants only called once the constructor has returned */
export function checkAccess<Inputs extends object, Rights extends object>(
    context: AccessContext,
    declaration: AccessDeclaration<Inputs, Rights>,
    listGrants: () => Promise<DeclaredGrants>,
): AccessCheck {
    const attempt = canRunProviders() ? new AccessAttempt(context) : undefined;
    const decideAndStore = async (facts: Facts, deployers: Attempt["deployers"]): Promise<Decision> => {
        const decision = decideChange(facts, await listGrants(), declaration);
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
            const record = declareRecord(context, declaration, result, completion, attempt);
            stopIfIncomplete(context, record, async () => {
                const [{ change, stored }, { access, secretAccess = access }] = await Promise.all([
                    decided,
                    result,
                ]);
                const grants = await listGrants();
                return (
                    takesAway([...(stored.recorded ?? []), ...change.deployed], secretAccess.gates) ||
                    stored.children.some(({ type, suffix }) => isGrant(type) && !grants.has(suffix))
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

interface Result extends Description {
    readonly secretRevision: number;
    readonly attempt: number;
    /** As JSON. Undefined if a preview does not know all of it. */
    readonly history: string | undefined;
}

/** Waits for the rights and the unchecked arguments, and prints the tables and warnings. */
async function reportChange<Inputs extends object, Rights extends object>(
    { parent }: AccessContext,
    declaration: AccessDeclaration<Inputs, Rights>,
    { change, stored, describe, attempt, isConfirmed }: Decision,
): Promise<Result> {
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
    await warnWithoutSecrets([...warnings, ...unchecked.warnings], parent);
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
        ...description,
        secretRevision,
        attempt: attempt.number,
        history: isKnown ? history : undefined,
    };
}

function declareRecord(
    { kind, name, parent, protection }: AccessContext,
    { args, inputs, rights }: Pick<AccessDeclaration<object>, "args" | "inputs" | "rights">,
    result: Promise<Result>,
    { after, expiries = [] }: Completion,
    attempt: AccessAttempt | undefined,
): AccessRecord {
    // Unknown in a preview if any input is, because the deployment will then record something else. Pulumi copies an
    // object at each `apply`, which is slow for a large gate, but not a function.
    const deferred = pulumi.all([inputs, isPlain(rights) ? {} : rights]);
    const getResult = pulumi.unsecret(deferred.apply(() => result.then((value) => () => value)));
    const extend = (part: "access" | "secretAccess") =>
        // The cast is safe: an output that resolves to undefined is the same as an omitted argument.
        pulumi.all([getResult, expiries]).apply(([get, late]) => {
            const access = get()[part];
            return access && { gates: access.gates, expiries: [...access.expiries, ...late] };
        }) as pulumi.Output<Access>;
    return new AccessRecord(
        `${name}-${RECORD_SUFFIX}`,
        {
            componentType: kind,
            componentName: name,
            access: extend("access"),
            secretAccess: extend("secretAccess"),
            secretRevision: getResult.apply((get) => get().secretRevision),
            attempt: getResult.apply((get) => get().attempt),
            // The cast is safe: the SDK's marker makes the output unknown.
            history: getResult.apply((get) => get().history ?? (pulumi.unknown as string)),
            // Waiting here fails the run on a refusal, even if the other inputs are unknown.
            protectedCount: pulumi.output(result.then(() => countItems(args.protect))),
        },
        // The table already shows the change, in far fewer lines than a diff.
        {
            parent,
            ...protection,
            dependsOn: listDependencies([
                ...after,
                ...(attempt ? [resolveUrn(attempt.urn).then(toDependency)] : []),
            ]),
            hideDiffs: ["access", "secretAccess", "secretRevision", "attempt", "history"],
        },
    );
}

/** An item that is unknown or secret does not make the count so. */
async function countItems(list: unknown = []): Promise<number> {
    const { all } = await resolvePlanned(list);
    // The cast is safe: the SDK's marker makes the output unknown.
    return Array.isArray(all) ? all.length : (pulumi.unknown as number);
}
