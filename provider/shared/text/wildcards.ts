/**
 * Matches names against patterns with `*` and `?`. A glob library would give `!`, `|` and brackets a meaning, and
 * picomatch also misses names that a shell matches, such as "a." for `*.*`.
 */

/** `*` matches any characters, and `?` matches one. Every other character matches only itself. */
export function compileWildcards(pattern: string): RegExp {
    const literal = pattern.replaceAll(/[\\^$.+()[\]{}|]/g, "\\$&");
    return new RegExp(`^${literal.replaceAll(/\*+/g, ".*").replaceAll("?", ".")}$`, "su");
}
