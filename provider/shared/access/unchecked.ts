/** Compares the arguments that can affect who gets in, but are in no entry: what they may lock out, and what they allow. */
import { z } from "zod";
import { coversRange, isRange, parseRange } from "../ranges";
import { joinNames } from "../text/join-names";
import type { AccessEntry } from "./table";
import { formatItems } from "./text";
import { matchesAny } from "./patterns";

export const settingSchema = z.object({
    /** A number may safely rise, and a list may safely grow. Any other change may lock somebody out. */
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
    /** Completes "Portcullis cannot check". */
    readonly risk: string;
    /** Undefined if no change of it gives anybody more. */
    readonly gain?: Gain | undefined;
    /** Undefined if a preview does not know the value. */
    readonly setting: Setting | undefined;
}

export interface SettingChange extends Pick<PlannedSetting, "argument" | "setting"> {
    readonly gain: Gain;
    readonly last: Setting;
}

/** Returns a warning for each change that may lock somebody out, and the settings that may give somebody more. */
export function reviewSettings(
    deployed: Readonly<Record<string, Setting>>,
    planned: readonly PlannedSetting[],
): { readonly warnings: readonly string[]; readonly changes: readonly SettingChange[] } {
    const warnings: string[] = [];
    const changes: SettingChange[] = [];
    for (const { argument, risk, gain, setting } of planned) {
        const last = deployed[argument];
        if (last === undefined) continue;
        if (gain !== undefined) changes.push({ argument, gain, last, setting });
        if (setting === undefined)
            warnings.push(
                `\`${argument}\` may change: the preview does not know its value yet. Portcullis cannot check ${risk}.`,
            );
        else if (!includesValue(setting.value, last.value))
            warnings.push(`\`${argument}\` ${formatChange(last, setting)}. Portcullis cannot check ${risk}.`);
    }
    return { warnings, changes };
}

/** Returns the rows of what the change newly allows. */
export function listGains({ argument, gain, last, setting }: SettingChange): readonly AccessEntry[] {
    if (setting === undefined) return [];
    const [before, after] = [last.value, setting.value];
    const who = `\`${argument}\``;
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

/** With a verb, a list's change is given by the items that `known` lacks. No item is left out. */
function formatChange(last: Setting, next: Setting, known?: Setting["value"], verb?: string): string {
    if (last.isSecret === true || next.isSecret === true) return "changes";
    if (!Array.isArray(known)) return `changes from ${formatSetting(last)} to ${formatSetting(next)}`;
    const items = listMissing([last.value, next.value].flat().map(String), known);
    return items.includes("*") ? "now allows any" : `${String(verb)} ${joinNames(items)}`;
}

function listMissing(items: Setting["value"], known: Setting["value"]): string[] {
    return [...new Set([items].flat().map(String))].filter((item) => !includesValue(known, [item]));
}

function includesValue(outer: Setting["value"], inner: Setting["value"]): boolean {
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
