/** Tells a typo in a subject or a claim from a name that is meant to differ. */
import { distance } from "fastest-levenshtein";

const USUAL_NAMES = "main master develop development production staging release preview sandbox".split(" ");
/** Many words are one letter away from these, so only their own letters in another order or case are a typo. */
const SHORT_NAMES = ["prod", "dev", "test", "stage"];
/** Usual too, although one letter away from another. */
const NEIGHBOURS = ["maint", "releases", "review", "previews"];

const BRANCH_OR_ENVIRONMENT = /(?:^|:|@)(?:refs\/heads\/|build_branch:|branch:ref:|(environment):)([^:/]+)/g;

/** Returns whether two texts differ only by case, or by one character that is added, lost, changed or swapped. */
function isSlip(text: string, other: string): boolean {
    const [a, b] = [text.toLowerCase(), other.toLowerCase()];
    if (a === b) return text !== other;
    // Versions, counters and wildcards change on purpose. An immutable ID never changes by one digit.
    const strip = (each: string): string => each.replaceAll(/(?<!@\d*)\d|[*?]/g, "");
    if (strip(a) === strip(b)) return false;
    const at = Array.from(a).findIndex((character, index) => character !== b[index]);
    return distance(a, b) === 1 || a.slice(0, at) + a.charAt(at + 1) + a.charAt(at) + a.slice(at + 2) === b;
}

export interface Typo {
    readonly written: string;
    readonly meant: string;
}

export function splitWords(value: string): readonly string[] {
    return value.split(/[:/]/);
}

/** Compares each word with the one at its place, so that a typo is also found in a subject that moves. */
export function listTypos(value: string, former: string): readonly Typo[] {
    const formerWords = splitWords(former);
    const typos = splitWords(value)
        .map((word, index) => {
            const meant = formerWords[index] ?? word;
            // A move to GitHub's immutable subjects adds an ID to each name.
            return { written: meant.includes("@") ? word : word.replace(/@\d+$/, ""), meant };
        })
        .filter(({ written, meant }) => isSlip(written, meant));
    return typos.length === 0 && isSlip(value, former) ? [{ written: value, meant: former }] : typos;
}

/** Lists the branches and environments in a claim's value that are nearly a usual name. */
export function listMisspeltNames(claim: string, value: string): readonly Typo[] {
    const sortLetters = (name: string): string => Array.from(name.toLowerCase()).sort().join("");
    return [...`${claim}:${value}`.matchAll(BRANCH_OR_ENVIRONMENT)].flatMap(
        ([, environment, written = ""]) => {
            // An environment's name is often capitalised, as "Production" is in GitHub's own examples.
            const name = environment ? written.replace(/^./, (first) => first.toLowerCase()) : written;
            if (/[*?]/.test(name) || [...USUAL_NAMES, ...SHORT_NAMES, ...NEIGHBOURS].includes(name))
                return [];
            const meant =
                USUAL_NAMES.find((usual) => isSlip(name, usual)) ??
                SHORT_NAMES.find((short) => sortLetters(short) === sortLetters(name));
            return meant === undefined ? [] : { written, meant };
        },
    );
}
