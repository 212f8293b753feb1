/** Reads the lists that are generated from the arguments' tags, and finds the arguments that nobody has classified. */
import { readFileSync } from "node:fs";
import type { ArgumentLists } from "../../../../tools/reference/argument-lists";

/** By the name of the component or gate. */
export const LISTS = JSON.parse(readFileSync("generated/argument-lists.json", "utf8")) as Readonly<
    Record<string, ArgumentLists>
>;

const REGENERATE = "Then run `npm run reference`.";

/** @param paths separated by spaces. `a.{b,c}` stands for `a.b a.c`. */
export function expandPaths(paths: string): string[] {
    return (paths.match(/\S+/g) ?? []).flatMap((path) => {
        const [group, choices = ""] = /\{(.*?)\}/.exec(path) ?? [];
        return group === undefined
            ? path
            : choices.split(",").flatMap((choice) => expandPaths(path.replace(group, choice)));
    });
}

/** Returns the file that declares an argument. For an object, it is that of its properties. */
export function findFile(lists: ArgumentLists | undefined, path: string): string {
    const isRelated = (other: string): boolean =>
        `${other}.`.startsWith(`${path}.`) || path.startsWith(`${other}.`);
    return Object.entries(lists?.files ?? {}).find(([, paths]) => paths.some(isRelated))?.[0] ?? "args.ts";
}

/** Says what to do about each argument of a gate that has no `@lockout`. */
export function findLockoutFaults(lists: ArgumentLists): readonly string[] {
    const tagged = Object.values(lists.lockout).flat();
    return Object.values(lists.files)
        .flat()
        .filter((path) => !tagged.includes(path))
        .map(
            (path) =>
                `${path} in ${findFile(lists, path)}: say whether it can lock somebody out, with @lockout and one of entry, swap, guarded, unchecked or none. ${REGENERATE}`,
        );
}

/**
 * Says what to do about each argument that has neither a case in the sweep of widening changes nor `@noGain`, or both.
 * @param widens the keys of the sweep's cases
 * @param passes the keys of the arguments that the component only passes on
 */
export function findGainFaults(
    lists: ArgumentLists,
    widens: readonly string[],
    passes: readonly string[],
): readonly string[] {
    const all = Object.values(lists.files).flat();
    const named = expandPaths([...widens, ...passes].join(" "));
    const resolve = (keys: readonly string[]): readonly string[] =>
        expandPaths(keys.join(" ")).flatMap((path) => {
            const below = all.filter((each) => each.startsWith(path.slice(0, -2)) && !named.includes(each));
            return path.endsWith(".**") && below.length > 0 ? below : path;
        });
    const cases = resolve(widens);
    const swept = [...cases, ...resolve(passes)];
    const classified = new Set([...swept, ...lists.noGain, ...lists.noGainInherited]);
    const folder = "test/simulated/components/shared/widening/";
    const report = (paths: readonly string[], advice: string): readonly string[] =>
        paths.map((path) => `${path} in ${findFile(lists, path)}: ${advice}`);
    return [
        ...report(
            all.filter((path) => !classified.has(path)),
            `if it can widen access, add a case to ${folder}. Otherwise tag it with @noGain or @neutral. ${REGENERATE}`,
        ),
        ...report(
            cases.filter((path) => lists.noGain.includes(path)),
            `it has a case in ${folder}, so remove its @noGain or @neutral. ${REGENERATE}`,
        ),
        ...swept
            .filter((path, index) => !all.includes(path) || swept.indexOf(path) !== index)
            .map((path) => `${path} in ${folder}: it is no argument, or is named twice.`),
    ];
}
