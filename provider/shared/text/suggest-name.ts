/** Suggests the intended name for a misspelt one. */
import { distance } from "fastest-levenshtein";

/** Returns the first of `names` that is close to `input`, or undefined if none is. */
export function suggestName(input: string, names: readonly string[]): string | undefined {
    return names.find((name) => isCloseMatch(input, name));
}

/** Ignores case, and allows one edit, or two if both names are longer than five letters. */
function isCloseMatch(input: string, name: string): boolean {
    const [a, b] = [input.toLowerCase(), name.toLowerCase()];
    return distance(a, b) <= (Math.min(a.length, b.length) > 5 ? 2 : 1);
}
