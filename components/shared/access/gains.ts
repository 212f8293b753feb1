/**
 * Compares the settings that no entry of a gate shows, such as a session's length, with the deployed objects. It prints
 * the gains, and refuses to replace in one step all that clients rely on (docs/adr/0089).
 */
import { keepRunning } from "../../../provider/engine/classes/internals";
import { hasUnknown } from "../../../provider/engine/inputs";
import { UNKNOWN } from "../../../provider/engine/resource";
import { reviewAccess } from "../../../provider/shared/access/review";
import {
    canMatter,
    compareValues,
    mergeComparisons,
    type Comparison,
    type Effect,
    type SettingValue,
} from "../../../provider/shared/access/settings";
import type { History } from "../../../provider/shared/access/stored/record";
import { describeGains } from "../../../provider/shared/access/text";
import { groupBy } from "../../../provider/shared/group-by";
import { tryParseJson } from "../../../provider/shared/json";
import { nameComponent } from "../../../provider/shared/text/naming";
import { isPlain } from "../arguments/plain-values";
import { getUnwrappedSecrets, quotesSecret } from "../arguments/unwrapped-secrets";
import type { Context } from "../component";
import type { DeployedChild } from "../state/find-deployment";
import { report } from "../warn";
import { resolvePlanned } from "../arguments/planned-values";
import { readText, readValidAuthorities, type ReadValue } from "./setting-values";

/**
 * - `argument` only names the setting in messages.
 * - `deployed` is what the service's object has, or undefined if that is new. "recorded" is for a gate's value that no
 *   child shows: the record keeps it by `argument`, which then must contain no label.
 * - `planned` may contain outputs. `isLate` says that these may depend on the grants, which then do not wait for them.
 * - `read` converts both values.
 */
export type Setting = readonly [
    argument: string,
    deployed: Deployed | "recorded" | undefined,
    planned: unknown,
    effect: Effect & { readonly read: ReadValue; readonly isLate?: boolean },
];

export interface Deployed {
    /** `UNKNOWN` if it cannot be read. */
    readonly value: unknown;
    readonly isSecret?: boolean | undefined;
}

/** Returns a part of the outputs of the child with this suffix, or undefined if no such child is deployed. */
export type ReadChild = (
    suffix: string,
    path: string,
    convert?: (part: unknown) => unknown,
) => Deployed | undefined;
export type ListSettings = (
    read: ReadChild,
    children: readonly DeployedChild[],
) => readonly (Setting | false | undefined)[];

export const BOUNDARY = { read: readText(), lifted: "the component's IAM roles may have more rights" };
export const CA_BUNDLE = {
    read: readValidAuthorities,
    fix: "keep today's CA in that argument, add the new one, and deploy. Remove the old one in a later deployment, once no server needs it",
    hasKeys: true,
};

export function createChildReader(children: readonly DeployedChild[]): ReadChild {
    const bySuffix = groupBy(children, ({ suffix }) => suffix);
    return (suffix, path, convert = (part) => part) => {
        const [output, named] = [path.replace(/\..*/, ""), bySuffix.get(suffix) ?? []];
        // Children of different types can have the same name.
        const child = named.find(({ outputs }) => output in outputs) ?? named[0];
        if (child === undefined) return undefined;
        const part = readField(child.outputs, path);
        const isSecret = child.secretNames?.includes(output);
        return { value: part === UNKNOWN ? part : convert(part), isSecret };
    };
}

/** Returns the value at a path such as "spec.sources.0", which may lead into JSON text, but not into outputs. */
export function readField(value: unknown, path: string): unknown {
    const enter = (part: unknown, key: string): unknown => {
        const owner = typeof part === "string" ? (tryParseJson(part) ?? UNKNOWN) : part;
        return owner === UNKNOWN ? owner : Reflect.get(new Object(owner), key);
    };
    return path.split(".").reduce(enter, value) ?? undefined;
}

export interface Comparisons {
    /** What the grants wait for: the settings that can be a swap. */
    readonly early: Promise<Required<Comparison>>;
    readonly all: Promise<Required<Comparison>>;
    /** What the record keeps. Undefined if a preview does not know all of it. */
    readonly toRecord: Promise<History["settings"] | undefined>;
}

/** Resolves each planned value once, and only if it is recorded or its change can matter. */
export function compareSettings(
    list: ReturnType<ListSettings>,
    parent: Context["parent"],
    recorded: History["settings"] = {},
): Comparisons {
    const early: Promise<Comparison>[] = [];
    const all: Promise<Comparison>[] = [];
    const kept: Promise<readonly [string, Resolved]>[] = [];
    for (const [argument, deployed, planned, effect] of list.filter((each) => typeof each === "object")) {
        const last =
            deployed === "recorded" ? recorded[argument] : deployed && readValue(effect.read, deployed);
        const matters = last === UNKNOWN || (last !== undefined && canMatter(effect, last));
        if (!matters && deployed !== "recorded") continue;
        const next = resolvePlanned(planned).then(({ all: value, hasSecrets }) =>
            readValue(effect.read, {
                value,
                isSecret: hasSecrets || quotesSecret(value, getUnwrappedSecrets(parent)),
            }),
        );
        if (deployed === "recorded") kept.push(next.then((value) => [argument, value]));
        if (!matters) continue;
        const compared = next.then((value) =>
            value ? compareValues(argument, effect, ifKnown(last), ifKnown(value)) : {},
        );
        all.push(compared);
        if (effect.fix !== undefined && (effect.isLate !== true || isPlain(planned))) early.push(compared);
    }
    const comparisons = {
        early: Promise.all(early).then(mergeComparisons),
        all: Promise.all(all).then(mergeComparisons),
        toRecord: Promise.all(kept).then((pairs) =>
            hasUnknown(pairs)
                ? undefined
                : Object.fromEntries(
                      pairs.flatMap(([key, value]) => (typeof value === "object" ? [[key, value]] : [])),
                  ),
        ),
    };
    // Avoid an unhandled rejection: whoever waits for one reports its failure.
    for (const promise of Object.values(comparisons)) promise.catch(() => undefined);
    return comparisons;
}

type Resolved = SettingValue | typeof UNKNOWN | undefined;

function readValue(read: ReadValue, { value, isSecret }: Deployed): Resolved {
    if (hasUnknown(value)) return UNKNOWN;
    const known = read(value);
    return known && { ...known, ...(isSecret === true && { isSecret }) };
}

function ifKnown(value: Resolved): SettingValue | undefined {
    return value === UNKNOWN ? undefined : value;
}

/** Compares the settings of a component that is no gate. A first deployment has nothing to compare with. */
export async function compareWithChildren(
    { parent, readChildren }: Pick<Context, "parent" | "readChildren">,
    list: ListSettings,
): Promise<Comparison> {
    const children = await readChildren();
    return children.length === 0
        ? {}
        : compareSettings(list(createChildReader(children), children), parent).all;
}

/**
 * Resolves once the change has passed.
 * @param isPartial whether `allowLockout` may also confirm an adoption
 */
export function refuseSwaps(
    { parent, guard }: Pick<Context, "parent" | "guard">,
    comparison: Promise<Comparison>,
    allowLockout: string | undefined,
    isPartial = false,
): Promise<void> {
    return guard(async () => {
        const { swaps: removals, isUndecided = false } = await comparison;
        const change = { deployed: [], planned: [], protect: [], removals, allowLockout, now: new Date() };
        const { refusal, results } = reviewAccess({ ...change, isPartial: isPartial || isUndecided });
        if (refusal !== undefined) throw refusal;
        for (const result of results) report(result, parent);
    });
}

/** Prints one table. A failed comparison refuses nothing here, but must not pass for one that found no gain. */
export function reportGains(
    { kind, name, parent }: Pick<Context, "kind" | "name" | "parent">,
    ...comparisons: readonly Promise<Comparison>[]
): void {
    const title = nameComponent(kind, name);
    const toUnknown = (error: unknown): Comparison => ({
        unknown: [`every gain, because the comparison failed (${String(error)})`],
    });
    const settled = Promise.all(comparisons.map((each) => each.catch(toUnknown)));
    keepRunning(async () => {
        const { gains, unknown } = mergeComparisons(await settled);
        report(describeGains(title, gains, unknown), parent);
    });
}
