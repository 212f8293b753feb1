/** Formats a list of names for use in a sentence. */
import { groupBy } from "../group-by";
import { isRange } from "../ranges";

/** Returns, for example, "alice, bob and carol". */
export function joinNames(names: readonly string[]): string {
    const last = names.at(-1) ?? "";
    return names.length < 2 ? last : `${names.slice(0, -1).join(", ")} and ${last}`;
}

/** Joins the first `maxNames` names and counts the rest: "alice, bob and 298 more". */
export function joinNamesTruncated(names: readonly string[], maxNames: number): string {
    // A single remaining name takes no more room than "1 more".
    if (names.length <= maxNames + 1) return joinNames(names);
    return joinNames([...names.slice(0, maxNames), `${names.length - maxNames} more`]);
}

/**
 * Writes what actions, ARNs or subjects begin and end with only once, as in `s3:{GetObject, PutObject}`.
 * @param separators the characters after which the common beginning may end
 */
export function foldNames(names: readonly string[], separators = /[:/]/g): string[] {
    const listStarts = (name: string): string[] => {
        const service = isRange(name) ? undefined : /^(arn:[^:]*:)?[\w-]+:/.exec(name)?.[0];
        return [...name.matchAll(separators)]
            .map(({ index }) => name.slice(0, index + 1))
            .filter((start) => service !== undefined && start.length >= service.length && start !== name);
    };
    const uses = groupBy(names.flatMap(listStarts), (start) => start);
    const countSaved = (start: string): number => ((uses.get(start)?.length ?? 1) - 1) * start.length;
    const byStart = groupBy(
        names,
        (name) => listStarts(name).sort((a, b) => countSaved(b) - countSaved(a))[0],
    );
    return [...byStart].flatMap(([start, own]) => {
        if (start === undefined || own.length === 1) return own;
        const rests = own.map((name) => name.slice(start.length));
        const [first = ""] = rests;
        const end =
            [...first.matchAll(/[:/]/g)]
                .map(({ index }) => first.slice(index))
                .find((text) => rests.every((rest) => rest.endsWith(text) && rest !== text)) ?? "";
        return `${start}{${rests.map((rest) => rest.slice(0, rest.length - end.length)).join(", ")}}${end}`;
    });
}
