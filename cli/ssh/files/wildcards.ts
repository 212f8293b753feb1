/** Expands `*` and `?` in the last part of a path on a remote machine, as scp does. */
import { compileWildcards } from "../../../provider/shared/text/wildcards";
import { invalidPathError } from "./copy-file";
import type { CopySide } from "./side";

/** Returns the matching paths. A path that exists literally is not expanded. @throws PortcullisError if none matches */
export async function expandWildcards(path: string, fileSystem: CopySide): Promise<readonly string[]> {
    // `[` and `{` are never expanded. They are detected only so that the error below can say so.
    if (!/[*?[{]/.test(path) || (await fileSystem.stat(path)) !== undefined) return [path];
    const [, folder = "", pattern = "", trailingSlash = ""] = /^(.*\/)?([^/]+)(\/*)$/s.exec(path) ?? [];
    const names = (await fileSystem.stat(folder))?.kind === "folder" ? await fileSystem.list(folder) : [];
    const matcher = compileWildcards(pattern);
    // As in a shell, a wildcard does not match a leading dot.
    const isMatch = (name: string) =>
        matcher.test(name) && (pattern.startsWith(".") || !name.startsWith("."));
    const matches: string[] = [];
    for (const name of names.filter(isMatch).sort()) {
        const match = fileSystem.join(folder, name);
        if (trailingSlash === "" || (await fileSystem.stat(match))?.kind === "folder") matches.push(match);
    }
    if (matches.length > 0) return matches;
    const isSyntaxValid = !/[*?]/.test(folder) && !/[[{]/.test(path);
    const hint = isSyntaxValid ? "" : " Only * and ? are expanded, and only in the last part of a path.";
    throw invalidPathError(`Nothing matches ${path}.${hint}`);
}
