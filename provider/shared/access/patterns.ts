/** Compares wildcard patterns, in which `*` stands for any text and `?` for one character, as in IAM's StringLike. */

const ANY_TEXT = Symbol("*");
const ANY_CHARACTER = Symbol("?");

/** A sequence of literal characters and wildcards. */
export type Pattern = readonly (string | typeof ANY_TEXT | typeof ANY_CHARACTER)[];

export function parsePattern(text: string): Pattern {
    return Array.from(text, (part) => (part === "*" ? ANY_TEXT : part === "?" ? ANY_CHARACTER : part));
}

/** Returns the pattern that matches only this text, even if it contains `*` or `?`. */
export function toLiteralPattern(text: string): Pattern {
    return Array.from(text);
}

/** Returns true only if `outer` matches every text that `inner` matches. It may miss odd cases, such as `?*` and `*?`. */
export function containsPattern(outer: Pattern, inner: Pattern): boolean {
    return canAlign(outer, inner, (outerPart, innerPart) => {
        if (outerPart === ANY_TEXT) return innerPart === undefined ? [NEXT_LEFT] : [NEXT_LEFT, NEXT_RIGHT];
        if (outerPart === undefined || innerPart === undefined || innerPart === ANY_TEXT) return [];
        return outerPart === ANY_CHARACTER || outerPart === innerPart ? [NEXT_BOTH] : [];
    });
}

/** Returns whether one of the patterns matches all that `inner` does. */
export function matchesAny(patterns: readonly string[], inner: string): boolean {
    return patterns.some((outer) =>
        /[*?]/.test(outer) ? containsPattern(parsePattern(outer), parsePattern(inner)) : outer === inner,
    );
}

/** Returns whether some text matches both patterns. */
export function patternsOverlap(a: Pattern, b: Pattern): boolean {
    return canAlign(a, b, (left, right) => {
        if (left === ANY_TEXT || right === ANY_TEXT) return [NEXT_LEFT, NEXT_RIGHT];
        if (left === undefined || right === undefined) return [];
        return left === ANY_CHARACTER || right === ANY_CHARACTER || left === right ? [NEXT_BOTH] : [];
    });
}

const FIELDS = new Map([
    ["<id>", /\d/],
    ["<name>", /[\w.-]/],
    ["<path>", /[^\s:]/],
    ["<text>", /[^:]/],
]);

/** Returns whether a pattern matches some text of a form such as `repo:<name>/<name>`. No field is empty. */
export function fitsForm(pattern: string, form: string): boolean {
    const parts = (form.match(/<\w+>|./g) ?? []).flatMap((part) => {
        const field = FIELDS.get(part);
        const accepts = (character: string): boolean => field?.test(character) ?? character === part;
        return (field ? [false, true] : [false]).map((repeats) => ({ accepts, repeats }));
    });
    return canAlign(parsePattern(pattern), parts, (left, right) => {
        if (left === ANY_TEXT) return [NEXT_LEFT, NEXT_RIGHT];
        if (right === undefined) return [];
        const matches = left !== undefined && (left === ANY_CHARACTER || right.accepts(left));
        if (right.repeats) return matches ? [NEXT_LEFT, NEXT_RIGHT] : [NEXT_RIGHT];
        return matches ? [NEXT_BOTH] : [];
    });
}

/** How far to advance in each of two patterns. */
type Step = readonly [left: number, right: number];
const NEXT_LEFT: Step = [1, 0];
const NEXT_RIGHT: Step = [0, 1];
const NEXT_BOTH: Step = [1, 1];

/** Returns whether the allowed steps lead from the start of both patterns to the end of both. */
function canAlign<Part>(
    left: Pattern,
    right: readonly Part[],
    listSteps: (leftPart: Pattern[number] | undefined, rightPart: Part | undefined) => readonly Step[],
): boolean {
    const visited = new Set<number>();
    const pending: Step[] = [[0, 0]];
    for (let position = pending.pop(); position !== undefined; position = pending.pop()) {
        const [i, j] = position;
        if (i === left.length && j === right.length) return true;
        const key = i * (right.length + 1) + j;
        if (i > left.length || j > right.length || visited.has(key)) continue;
        visited.add(key);
        for (const [di, dj] of listSteps(left[i], right[j])) pending.push([i + di, j + dj]);
    }
    return false;
}
