/**
 * Checks a component's change of who gets in against its last finished deployment: prints who gains and loses access,
 * refuses a lock-out, and records the result for the next run (docs/adr/0043).
 */
import * as pulumi from "@pulumi/pulumi";
import { AccessRecord } from "../../../provider/engine/classes/access-record";
import { canRunProviders } from "../../../provider/engine/classes/engine";
import { hasUnknown } from "../../../provider/engine/inputs";
import type { Planned, PlannedInputs } from "../../../provider/engine/resource";
import { undecidedError } from "../../../provider/shared/access/lockout-error";
import { markSecretEntries, type Access, type Expiry, type Gate } from "../../../provider/shared/access/gate";
import {
    changesSecretEntries,
    reviewAccess,
    UNKNOWN_ITEM_WARNING,
    type AccessChange,
} from "../../../provider/shared/access/review";
import { reviewSettings } from "../../../provider/shared/access/unchecked";
import { canonicalJson } from "../../../provider/shared/canonical-json";
import { listDependencies, type Children } from "../chain";
import type { Context } from "../component";
import { RECORD_SUFFIX, type DeployedChild } from "../state/find-deployment";
import { inform, warn } from "../warn";
import type { LockoutArgs } from "./args";
import { type DeclaredGrants, AccessAttempt, isGrant, planAttempt } from "./attempt";
import { stopIfIncomplete, takesAway } from "./completion";
import { findDeployers, type DeployerLookup } from "./deployer";
import { hideDeferred, resolvePlanned, type PlannedValues } from "./planned-values";
import { readStoredAccess, type History, type StoredAccess } from "./stored-access";
import { readSettings, type UncheckedArguments } from "./unchecked-arguments";
import { UNFINISHED_WARNING, subtractGates, type Attempt } from "../../../provider/shared/access/attempt";
import { isPlain } from "../arguments/plain-values";
import { toDependency } from "../../../provider/engine/classes/internals";
import { resolveUrn } from "../state/read-state";
import { getUnwrappedSecrets, quotesSecret } from "../arguments/unwrapped-secrets";
import { inheritSecrecy, markSecrets } from "./secret-entries";

type Values<Inputs> = PlannedInputs<pulumi.Unwrap<Inputs>>;

export interface AccessDeclaration<Inputs extends object, Rights extends object = object> {
    /** All of the component's arguments. */
    readonly args: LockoutArgs & {
        readonly protect?: pulumi.Input<readonly pulumi.Input<string>[]> | undefined;
    };
    /** The values that decide who gets in. They may contain outputs. */
    readonly inputs: Inputs;
    /**
     * The values that decide what callers may do. The verdict does not wait for their outputs, which may depend on the
     * component's own: a role's policy may name a key whose policy names the role. Default: none.
     */
    readonly rights?: Rights;
    /** Tells how Pulumi itself gets in. Default: the component cannot know. */
    readonly deployer?: DeployerLookup;
    /** The other arguments that can affect who gets in. */
    readonly unchecked: UncheckedArguments;
    /**
     * Describes the gates. It must leave out each entry that depends on an `UNKNOWN` input, and name that argument in
     * the gate's `unknown`. If there are secrets, it is called again with `UNKNOWN` in their place.
     */
    readonly describe: (inputs: Values<Inputs>, rights: Values<Rights>) => Access;
    /**
     * Reconstructs the gates from the deployed children, for a stack that has no record: one that an older release
     * deployed, or whose first deployment failed. The children include those whose owner is ambiguous.
     */
    readonly readDeployed: (children: readonly DeployedChild[], inputs: Values<Inputs>) => readonly Gate[];
    /** Adds what the records of older releases lack. Default: they lack nothing. */
    readonly completeDeployed?: (
        gates: readonly Gate[],
        children: readonly DeployedChild[],
    ) => readonly Gate[];
    /** Adjusts the deployed gates, recorded or reconstructed, before they are compared. Default: they stay as they are. */
    readonly reviseDeployed?: (
        gates: readonly Gate[],
        children: readonly DeployedChild[],
        planned: readonly Gate[],
    ) => readonly Gate[] | Promise<readonly Gate[]>;
    /** Throws to refuse a change that has passed, unless it is a confirmed lock-out. Default: no further check. */
    readonly checkUnconfirmed?: (children: readonly DeployedChild[]) => void;
}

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

interface Description {
    readonly access: Access;
    /** The complete description, if a part of it is secret. */
    readonly secretAccess: Access | undefined;
}

/** A change that has passed. */
interface Decision {
    readonly change: AccessChange;
    readonly stored: StoredAccess;
    readonly describe: (rights: PlannedValues<unknown>) => Description;
    readonly attempt: number;
    readonly isConfirmed: boolean;
}

/** @param listGrants only called once the constructor has returned */
export function checkAccess<Inputs extends object, Rights extends object>(
    context: AccessContext,
    declaration: AccessDeclaration<Inputs, Rights>,
    listGrants: () => Promise<DeclaredGrants>,
): AccessCheck {
    const attempt = canRunProviders() ? new AccessAttempt(context) : undefined;
    const decided = decideChange(context, declaration, listGrants, attempt);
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
                    takesAway([...stored.deployed, ...change.deployed], secretAccess.gates) ||
                    stored.children.some(({ type, suffix }) => isGrant(type) && !grants.has(suffix))
                );
            });
            return record;
        },
    };
}

/** Refuses a lock-out. Otherwise stores the attempt. */
async function decideChange<Inputs extends object, Rights extends object>(
    context: AccessContext,
    declaration: AccessDeclaration<Inputs, Rights>,
    listGrants: () => Promise<DeclaredGrants>,
    attemptResource: AccessAttempt | undefined,
): Promise<Decision> {
    const { args, inputs, rights = {}, readDeployed, completeDeployed, reviseDeployed } = declaration;
    const [values, items, children, lastAttempt] = await Promise.all([
        resolvePlanned(inputs),
        resolvePlanned(args.protect ?? []),
        context.readChildren(true),
        context.guard(() => attemptResource?.readLast()),
    ]);
    const unwrapped = getUnwrappedSecrets(context.parent);
    const describe = (knownRights: PlannedValues<unknown>): Description => {
        // The casts are safe: both are plain objects, so only their properties can be unknown.
        const build = (variant: "all" | "nonSecret"): Access => {
            const { gates, expiries } = declaration.describe(
                values[variant] as Values<Inputs>,
                knownRights[variant] as Values<Rights>,
            );
            return { gates: markSecretEntries(gates, (entry) => quotesSecret(entry, unwrapped)), expiries };
        };
        const access = build("nonSecret");
        const hasSecrets = values.hasSecrets || knownRights.hasSecrets;
        return { access, secretAccess: hasSecrets ? markSecrets(build("all"), access) : undefined };
    };
    return context.guard(async () => {
        const plainRights = hideDeferred(rights);
        const { access, secretAccess } = describe({
            all: plainRights,
            nonSecret: plainRights,
            hasSecrets: false,
        });
        const planned = (secretAccess ?? access).gates;
        // The children do not show which argument was secret, so all that they reveal is hidden if any is.
        const found = readStoredAccess(children, lastAttempt, () =>
            markSecretEntries(
                readDeployed(children, values.all as Values<Inputs>),
                () => values.hasSecrets || unwrapped.length > 0,
            ),
        );
        const stored = { ...found, deployed: completeDeployed?.(found.deployed, children) ?? found.deployed };
        const [protect, publicItems] = [listKnown(items.all), listKnown(items.nonSecret)];
        const revised = await reviseDeployed?.(stored.deployed, children, planned);
        const known: AccessChange = {
            isUpdate: canRunProviders() && !pulumi.runtime.isDryRun(),
            deployed: revised === undefined ? stored.deployed : inheritSecrecy(revised, stored.deployed),
            planned,
            unsettled: stored.unsettled ?? [],
            secretRevision: stored.secretRevision,
            protect,
            lastProtect: hasUnknown(items.all) ? [] : stored.protect,
            secretItems: protect.filter((item) => !publicItems.includes(item)),
            allowLockout: args.allowLockout,
            now: new Date(),
        };
        let attempt: Attempt | undefined;
        const storeAttempt = async (
            deployers: Attempt["deployers"],
            isConfirmed = false,
        ): Promise<Attempt> => {
            if (!isConfirmed) declaration.checkUnconfirmed?.(children);
            if (hasUnknown(items.all)) {
                if (known.isUpdate === true && takesAway(known.deployed, planned))
                    throw undecidedError("somebody", {
                        title: `"${context.name}"`,
                        unknown: ["an item of `protect`"],
                    });
                warn(UNKNOWN_ITEM_WARNING, context.parent);
            }
            attempt = { ...planAttempt(stored, planned, await listGrants()), deployers };
            attemptResource?.store(attempt, !hasUnknown(values.all) || !pulumi.runtime.isDryRun());
            return attempt;
        };
        const { toStore, ...deployers } = await findDeployers(
            declaration.deployer,
            stored,
            known,
            context.parent,
            storeAttempt,
        );
        const change = { ...known, ...deployers };
        const { refusal, isConfirmed } = reviewAccess(change);
        if (refusal !== undefined) throw refusal;
        const { number } = attempt ?? (await storeAttempt(toStore, isConfirmed));
        return { change, stored, describe, attempt: number, isConfirmed };
    });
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
        wasConfirmed: isConfirmed,
        ...(change.isUpdate === true && { outcome: "Its policies are unchanged" }),
    });
    // A role's remaining policy has turned out to be only a denial. The role's policies have waited for this.
    if (refusal !== undefined) throw refusal;
    const unchecked = reviewSettings(stored.settings, settings);
    // Pulumi's usual mocks have no last deployment, so a table would only clutter the output of users' tests.
    for (const text of canRunProviders() ? [...unchecked.notes, ...tables] : []) inform(text, parent);
    for (const warning of [...warnings, ...unchecked.warnings]) warn(warning, parent);
    if (stored.unsettled !== undefined) warn(UNFINISHED_WARNING, parent);

    const secretRevision = stored.secretRevision + (changesSecretEntries({ ...change, planned }) ? 1 : 0);
    const known = settings.flatMap(({ argument, setting }) =>
        setting ? [[argument, setting] as const] : [],
    );
    const protect = change.protect.filter(
        (item) => change.secretItems?.includes(item) !== true && !quotesSecret(item, unwrapped),
    );
    const isKnown =
        known.length === settings.length && !hasUnknown((await resolvePlanned(declaration.args.protect)).all);
    const history = canonicalJson({
        previous: stored.previous,
        protect,
        settings: Object.fromEntries(known),
    } satisfies History);
    return {
        ...description,
        secretRevision,
        attempt,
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

function listKnown(items: Planned<readonly unknown[]>): readonly string[] {
    return Array.isArray(items) ? items.filter((item) => typeof item === "string") : [];
}
