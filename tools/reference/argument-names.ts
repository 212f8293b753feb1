/** Finds the names of arguments in a message's fixed text, which Python and Go spell differently. */
import type { Schema } from "../../sdk/plugin/schema";

/** Matches a quoted value, or a word or path that is not part of a file name, URL, flag, setting or call. */
const TOKEN = /"[^"]*"|(?<![\w./:@$=\\-])[a-z]\w*(?:\.\w+)*(?![\w/@=(-])/g;

export function listPropertyNames({ resources, types }: Schema): ReadonlySet<string> {
    const propertySets = [
        ...Object.values(resources).flatMap((resource) => [resource.inputProperties, resource.properties]),
        ...Object.values(types).map((type) => type.properties),
    ];
    return new Set(propertySets.flatMap((properties) => Object.keys(properties)));
}

/** A plain word such as "address" only counts in backticks, or as a property of an example: `{ address, caBundle }`. */
export function findArgumentNames(text: string, names: ReadonlySet<string>): readonly RegExpExecArray[] {
    return [...text.matchAll(TOKEN)].filter(({ 0: token, index }) => {
        if (!token.split(".").every((step) => names.has(step))) return false;
        const [before, after] = [text.slice(0, index), text.slice(index + token.length)];
        const isCode = before.endsWith("`") && after.startsWith("`");
        const isInExample = /\{ (?:[^{}]*, )?$/.test(before) && /^(?:,| \}|: (?!\{))/.test(after);
        return isCode || isInExample || /[A-Z.]/.test(token);
    });
}
