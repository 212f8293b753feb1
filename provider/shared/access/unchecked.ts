/** Compares the arguments that can affect who gets in, but are in no entry, to show what they newly allow. */
import { z } from "zod";
import { coversRange, isRange, parseRange } from "../ranges";
import { joinNames } from "../text/join-names";
import type { AccessEntry } from "./table";
import { formatItems } from "./text";
import { matchesAny } from "./patterns";
import { nameArgument } from "../text/naming";

export const settingSchema = z.object({
    /** A higher number allows more, and so does a longer list. */
    value: z.union([z.number(), z.string(), z.array(z.string())]),
    /** The value in messages. Default: `value`. */
    text: z.string().optional(),
    isSecret: z.boolean().optional(),
});
export type Setting = z.output<typeof settingSchema>;

/** Says what a setting allows once it has changed in the direction that gives access. */
export type Gain =
    /** Each new item of a list is somebody who `may` do this. No argument is named if the items derive from several. */
    | { readonly may: string; readonly isDerived?: true }
    /** A number rises, or a list grows, `so` this follows. */
    | { readonly so: string }
    /** A text that limits goes or changes, or a list of limits shrinks, so this follows. */
    | { readonly lifted: string };

export interface PlannedSetting {
    readonly argument: string;
    /** Undefined if no change of it gives anybody more. */
    readonly gain?: Gain | undefined;
    /** Undefined if a preview does not know the value. */
    readonly setting: Setting | undefined;
}

export interface SettingChange extends PlannedSetting {
    readonly last: Setting;
}

/** Returns the rows of what the change newly allows. */
export function listGains({ argument, gain, last, setting }: SettingChange): readonly AccessEntry[] {
    if (setting === undefined || gain === undefined) return [];
    const [before, after] = [last.value, setting.value];
    const who = nameArgument(argument);
    if ("lifted" in gain) {
        if (before === "" || includesValue(after, before)) return [];
        return [{ who, how: `${formatChange(last, setting, after, "drops")}, so ${gain.lifted}` }];
    }
    if (includesValue(before, after)) return [];
    if ("so" in gain) return [{ who, how: `${formatChange(last, setting, before, "adds")}, so ${gain.so}` }];
    return listMissing(after, before).map((item) => ({
        who: setting.isSecret === true ? "[secret]" : item,
        how: `may ${gain.may}${gain.isDerived ? "" : ` (${who})`}`,
    }));
}

/** A list's change is given by the items that `known` lacks. No item is left out. */
function formatChange(last: Setting, next: Setting, known: Setting["value"], verb: string): string {
    if (last.isSecret === true || next.isSecret === true) return "changes";
    if (!Array.isArray(known)) return `changes from ${formatSetting(last)} to ${formatSetting(next)}`;
    const items = listMissing([last.value, next.value].flat().map(String), known);
    return items.includes("*") ? "now allows any" : `${verb} ${joinNames(items)}`;
}

function listMissing(items: Setting["value"], known: Setting["value"]): string[] {
    return [...new Set([items].flat().map(String))].filter((item) => !includesValue(known, [item]));
}

export function includesValue(outer: Setting["value"], inner: Setting["value"]): boolean {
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

function formatSetting({ value, text }: Setting): string {
    return formatItems([text ?? value].flat().map(String)) || "none";
}
