/** Compares a setting's deployed value with its planned one: what it newly allows, and whether any of today's stays. */
import { z } from "zod";
import { coversRange, isRange, parseRange } from "../ranges";
import { joinNames } from "../text/join-names";
import { nameArgument, nameProperty } from "../text/naming";
import type { AccessEntry } from "./table";
import { formatItems } from "./text";
import { matchesAny } from "./patterns";
import type { Removal } from "./removals";

export const settingValueSchema = z.object({
    /** A higher number allows more, and so does a longer list. */
    value: z.union([z.number(), z.string(), z.array(z.string())]),
    /** The value in messages. Default: `value`. */
    text: z.string().optional(),
    isSecret: z.boolean().optional(),
});
export type SettingValue = z.output<typeof settingValueSchema>;

/** Says what a change of a setting does. At most one of `may`, `so` and `lifted` is given. */
export interface Effect {
    /** Each new item of a list is somebody who `may` do this. */
    readonly may?: string;
    /** Whether those items derive from several arguments, so that their rows name none. Default: false. */
    readonly isDerived?: boolean;
    /** A number rises, or a list grows, `so` this follows. */
    readonly so?: string;
    /** A text that limits goes or changes, or a list of limits shrinks, so this follows. */
    readonly lifted?: string;
    /** Completes "To fix it:". With it, one of the deployed values must stay, because clients rely on them. */
    readonly fix?: string | undefined;
    /** Whether the values stand for keys, which nobody can guess from a digest. Default: false. */
    readonly hasKeys?: boolean;
}

export interface Comparison {
    readonly gains?: readonly AccessEntry[];
    /** What leaves a list, or joins a list of limits. */
    readonly losses?: readonly AccessEntry[];
    /** What `allowLockout` must confirm. */
    readonly swaps?: readonly Removal[];
    /** The arguments that cannot be compared. */
    readonly unknown?: readonly string[];
    /** Whether one of those may turn out to be a swap. Default: false. */
    readonly isUndecided?: boolean;
}

/** Returns whether any change of the deployed value can be a gain or a swap. Where nothing limits, nothing is lifted. */
export function canMatter({ may, so, lifted, fix }: Effect, last: SettingValue): boolean {
    return (may ?? so) !== undefined || ((lifted ?? fix) !== undefined && String(last.value) !== "");
}

/** A value that is undefined cannot be seen. */
export function compareValues(
    argument: string,
    effect: Effect,
    last?: SettingValue,
    next?: SettingValue,
): Comparison {
    if (last === undefined || next === undefined)
        return { unknown: [nameProperty(argument)], isUndecided: effect.fix !== undefined };
    const who = nameArgument(argument);
    return {
        gains: listGains(who, effect, last, next),
        losses: listLosses(who, effect, last, next),
        swaps: listSwaps(who, effect, last, next),
    };
}

export function mergeComparisons(all: readonly Comparison[]): Required<Comparison> {
    return {
        gains: all.flatMap(({ gains = [] }) => gains),
        losses: all.flatMap(({ losses = [] }) => losses),
        swaps: all.flatMap(({ swaps = [] }) => swaps),
        unknown: [...new Set(all.flatMap(({ unknown = [] }) => unknown))],
        isUndecided: all.some(({ isUndecided }) => isUndecided),
    };
}

function listGains(
    who: string,
    { may, isDerived, so, lifted }: Effect,
    last: SettingValue,
    next: SettingValue,
): AccessEntry[] {
    const [before, after] = [last.value, next.value];
    if (lifted !== undefined) {
        if (before === "" || includesValue(after, before)) return [];
        return [{ who, how: `${formatChange(last, next, "drops")}, so ${lifted}` }];
    }
    if (includesValue(before, after)) return [];
    if (so !== undefined) return [{ who, how: `${formatChange(last, next, "adds")}, so ${so}` }];
    if (may === undefined) return [];
    return listMissing(after, before).map((item) => ({
        who: next.isSecret === true ? "[secret]" : item,
        how: `may ${may}${isDerived === true ? "" : ` (${who})`}`,
    }));
}

function listLosses(who: string, effect: Effect, last: SettingValue, next: SettingValue): AccessEntry[] {
    if (!Array.isArray(last.value) || !Array.isArray(next.value)) return [];
    const reversed = listGains(who, effect, next, last);
    if (reversed.length === 0) return [];
    const [shown, other, verb] = effect.lifted === undefined ? [last, next, "drops"] : [next, last, "adds"];
    const items = listMissing(shown.value, other.value);
    const isSecret = last.isSecret === true || next.isSecret === true;
    // A narrower range or pattern keeps a part of the wider one.
    const kept = toItems(other.value).filter((item) => !isSecret && includesValue(items, [item]));
    const rest = kept.length === 0 ? "" : `, except ${joinNames(kept)}`;
    if (effect.may !== undefined) return reversed.map((row) => ({ ...row, how: row.how + rest }));
    return [{ who, how: `${verb} ${shown.isSecret === true ? "[secret]" : joinNames(items)}${rest}` }];
}

function listSwaps(
    from: string,
    { fix, hasKeys = false }: Effect,
    last: SettingValue,
    next: SettingValue,
): Removal[] {
    const [items, planned] = [toItems(last.value), toItems(next.value)];
    if (fix === undefined || items.length === 0 || items.some((item) => includesValue(planned, [item])))
        return [];
    // A short digest of a secret name could be reversed by trying names.
    const identity = [last, next].map(({ value, isSecret }) => (isSecret && !hasKeys ? "" : value));
    return [{ kind: "swap", from, items: last.isSecret === true ? ["[secret]"] : items, identity, fix }];
}

/** A list's change is given by the items that it adds or drops. No item is left out. */
function formatChange(last: SettingValue, next: SettingValue, verb: "adds" | "drops"): string {
    const [shown, other] = verb === "adds" ? [next, last] : [last, next];
    const isList = Array.isArray(other.value);
    if (shown.isSecret === true || (other.isSecret === true && !isList)) return "changes";
    if (!isList) return `changes from ${formatValue(last)} to ${formatValue(next)}`;
    const items = listMissing(shown.value, other.value);
    return items.includes("*") ? "now allows any" : `${verb} ${joinNames(items)}`;
}

function toItems(value: SettingValue["value"]): string[] {
    return [value].flat().map(String);
}

function listMissing(items: SettingValue["value"], known: SettingValue["value"]): string[] {
    return [...new Set(toItems(items))].filter((item) => !includesValue(known, [item]));
}

function includesValue(outer: SettingValue["value"], inner: SettingValue["value"]): boolean {
    if (typeof outer === "number" && typeof inner === "number") return outer >= inner;
    if (!Array.isArray(outer) || !Array.isArray(inner)) return outer === inner;
    const ranges = outer.filter(isRange).map(parseRange);
    return inner.every(
        (item) =>
            outer.includes(item) ||
            matchesAny(outer, item) ||
            (isRange(item) && coversRange(ranges, parseRange(item))),
    );
}

function formatValue({ value, text }: SettingValue): string {
    return formatItems(toItems(text ?? value)) || "none";
}
