/**
 * Compares the settings that no entry of a gate shows, such as a session's length, with the deployed objects. It prints
 * the gains, and refuses to replace in one step all that clients rely on (docs/adr/0089).
 */
import { isDeepStrictEqual } from "node:util";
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
import type { Context } from "../children/context";
import type { DeployedChild } from "../state/find-deployment";
import { readPlannedChildren } from "../state/planned-children";
import { report } from "../pulumi/warn";
import { resolvePlanned } from "../arguments/planned-values";
import { readAuthorities, readText, type ReadValue } from "./setting-values";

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
    /** The type of the child that has the value. With it, a gain is found from that child's planned value. */
    readonly childType?: string | undefined;
}

/** Returns a part of the outputs of the child with this suffix, or undefined if no such child is deployed. */
export type ReadChild = (
    suffix: string,
    path: string,
    convert?: (part: unknown) => unknown,
) => Deployed | undefined;
/** It is called with the deployed children, and again with the planned ones. */
export type ListSettings = (
    read: ReadChild,
    children: readonly DeployedChild[],
) => readonly (Setting | false | undefined)[];

export const BOUNDARY = { read: readText(), lifted: "the component's IAM roles may have more rights" };
export const CA_BUNDLE = {
    read: (pem: unknown) => readAuthorities(pem, new Date()),
    fix: "keep today's CA in that argument, add the new one, and deploy. Remove the old one in a later deployment, once no server needs it",
    hasKeys: true,
};

export function createChildReader(children: readonly DeployedChild[]): ReadChild {
    const bySuffix = groupBy(children, ({ suffix }) => suffix);
    return (suffix, path, convert = (part) => part) => {
        const [output, named] = [path.replace(/\..*/, ""), bySuffix.get(suffix)];
        if (named === undefined) return undefined;
        // Children of different types can have the same name.
        const child = named.find(({ outputs }) => output in outputs) ?? named[0];
        const part = readField(child.outputs, path);
        const isSecret = (child.secretPaths ?? child.secretNames)?.some(
            (secret) => `${path}.`.startsWith(`${secret}.`) || secret.startsWith(`${path}.`),
        );
        return { value: hasUnknown(part) ? UNKNOWN : convert(part), isSecret, childType: child.type };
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
    /** By the arguments alone, because children wait for the verdict. */
    readonly all: Promise<Required<Comparison>>;
    /** Compares with the children as this run leaves them. Call it once they are declared, and let none wait for it. */
    readonly findGains: () => Promise<Comparison>;
    /** What the record keeps. Undefined if a preview does not know all of it. */
    readonly toRecord: Promise<History["settings"] | undefined>;
}

/** Resolves each planned value once, and only if it is recorded or its change can matter. */
export function compareSettings(
    context: Pick<Context, "name" | "parent">,
    list: ListSettings,
    children: readonly DeployedChild[],
    recorded: History["settings"] = {},
): Comparisons {
    const listByKey = (some: readonly DeployedChild[]) => indexSettings(list(createChildReader(some), some));
    const early: Promise<Comparison>[] = [];
    const all: ((planned?: ReadonlyMap<string, Setting>) => Promise<Comparison>)[] = [];
    const kept: Promise<readonly [string, Resolved]>[] = [];
    const types = new Set<string>();
    for (const [key, [argument, deployed, planned, effect]] of listByKey(children)) {
        const last =
            deployed === "recorded" ? recorded[argument] : deployed && readValue(effect.read, deployed);
        const matters = last === UNKNOWN || (last !== undefined && canMatter(effect, last));
        if (!matters && deployed !== "recorded") continue;
        const next = resolvePlanned(planned).then(({ all: value, hasSecrets }) =>
            readValue(effect.read, {
                value,
                isSecret: hasSecrets || quotesSecret(value, getUnwrappedSecrets(context.parent)),
            }),
        );
        if (deployed === "recorded") kept.push(next.then((value) => [argument, value]));
        if (!matters) continue;
        const type = typeof deployed === "object" ? deployed.childType : undefined;
        if (type !== undefined) types.add(type);
        const compare = async (ofChildren?: ReadonlyMap<string, Setting>): Promise<Comparison> => {
            const child = ofChildren?.get(key)?.[1];
            const isSameType = type !== undefined && typeof child === "object" && child.childType === type;
            const value = preferChild(await next, isSameType ? readValue(effect.read, child) : undefined);
            return value ? compareValues(argument, effect, ifKnown(last), ifKnown(value)) : {};
        };
        all.push(compare);
        if (effect.fix !== undefined && (effect.isLate !== true || isPlain(planned))) early.push(compare());
    }
    const promises = {
        early: Promise.all(early).then(mergeComparisons),
        all: Promise.all(all.map((compare) => compare())).then(mergeComparisons),
        toRecord: Promise.all(kept).then((pairs) =>
            hasUnknown(pairs)
                ? undefined
                : Object.fromEntries(
                      pairs.flatMap(([key, value]) => (typeof value === "object" ? [[key, value]] : [])),
                  ),
        ),
    };
    // Avoid an unhandled rejection: whoever waits for one reports its failure.
    for (const promise of Object.values(promises)) promise.catch(() => undefined);
    const findGains = async (): Promise<Comparison> => {
        const others = children.filter(({ type }) => !types.has(type));
        const planned = await Promise.all(
            [...types].map((type) => readPlannedChildren(context, type, children)),
        )
            .then((lists) => listByKey([...lists.flat(), ...others]))
            // A child that is refused or has failed shows nothing, so the arguments count.
            .catch(() => undefined);
        return mergeComparisons(await Promise.all(all.map((compare) => compare(planned))));
    };
    return { ...promises, findGains };
}

/** One argument may have several settings, which keep their order. */
function indexSettings(list: ReturnType<ListSettings>): ReadonlyMap<string, Setting> {
    const settings = list.filter((each) => typeof each === "object");
    const groups = groupBy(settings, ([argument, , , { may }]) => `${argument} ${may}`);
    return new Map(
        [...groups].flatMap(([key, same]) => same.map((each, index) => [`${key} ${index}`, each])),
    );
}

/** The argument counts if the child's value is unknown, or the same: an output may be secret for another of its parts. */
function preferChild(argument: Resolved, child: Resolved): Resolved {
    if (typeof argument !== "object" || typeof child !== "object") return argument;
    if (isDeepStrictEqual(child.value, argument.value)) return argument;
    return { ...child, isSecret: child.isSecret === true || argument.isSecret === true };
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
    context: Pick<Context, "name" | "parent" | "readChildren">,
    list: ListSettings,
): Promise<Comparisons> {
    const children = await context.readChildren();
    return compareSettings(context, children.length === 0 ? () => [] : list, children);
}

/**
 * Resolves once the change has passed.
 * @param isPartial whether `allowLockout` may also confirm an adoption
 */
export function refuseSwaps(
    { parent, guard }: Pick<Context, "parent" | "guard">,
    comparisons: Promise<Comparisons>,
    allowLockout: string | undefined,
    isPartial = false,
): Promise<void> {
    return guard(async () => {
        const { swaps: removals, isUndecided } = await (await comparisons).all;
        const change = { deployed: [], planned: [], protect: [], removals, allowLockout, now: new Date() };
        const { refusal, results } = reviewAccess({ ...change, isPartial: isPartial || isUndecided });
        if (refusal !== undefined) throw refusal;
        for (const result of results) report(result, parent, { isChange: true });
    });
}

/** Prints one table. A failed comparison refuses nothing here, but must not pass for one that found no gain. */
export function reportGains(
    { kind, name, parent }: Pick<Context, "kind" | "name" | "parent">,
    ...comparisons: readonly (Pick<Comparisons, "findGains"> | Promise<Comparisons>)[]
): void {
    const title = nameComponent(kind, name);
    const toUnknown = (error: unknown): Comparison => ({
        unknown: [`every gain, because the comparison failed (${String(error)})`],
    });
    const settled = Promise.all(
        comparisons.map((each) =>
            Promise.resolve(each)
                .then(({ findGains }) => findGains())
                .catch(toUnknown),
        ),
    );
    keepRunning(async () => {
        const { gains, losses, unknown } = mergeComparisons(await settled);
        report(describeGains(title, gains, unknown, losses), parent);
    });
}
