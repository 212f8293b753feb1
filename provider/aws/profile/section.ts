/**
 * Edits one profile's section in the text of `~/.aws/config`, and preserves every byte outside it. AWS tools parse this
 * file in different ways. Sections are written in a form that all tools accept, and an existing section is refused if
 * it is duplicated or if only some tools would read it. An INI library would rewrite the whole file.
 */
import { fileNotWrittenError } from "../../shared/files/errors";

/** A file's text, and the position of one profile's section in it. */
export interface LocatedSection {
    readonly text: string;
    readonly profile: string;
    /** From the header to the last line that is neither blank nor a comment. Undefined if the profile is missing. */
    readonly section: { readonly start: number; readonly end: number } | undefined;
}

/** The initial text of a new file. A file that contains only this text may be removed. */
export const EMPTY_CONFIG = "# Made by pulumi-portcullis, which removes it once it has no profile.\n";

/** Matches every line that at least one tool treats as a section header. */
const HEADER = /^\uFEFF?([ \t]*)\[([^\]]*)\]/;

/**
 * Finds a profile's section. `path` is only for error messages, which never quote the file's contents.
 * @param parseHeader returns the profile that a header names; the default uses the config file's syntax
 * @throws PortcullisError `InvalidConfiguration` if the section is duplicated or indented
 */
export function findSection(
    text: string,
    profile: string,
    path: string,
    parseHeader: (header: string) => string | undefined = parseConfigHeader,
): LocatedSection {
    const lines = splitLines(text);
    const headers = lines.flatMap((line, index) => {
        const [, indent = "", name = ""] = HEADER.exec(line.text) ?? [];
        return name === "" ? [] : [{ index, line, indent, name: parseHeader(name) }];
    });
    const [header, ...duplicates] = headers.filter(({ name }) => name === profile);
    if (header === undefined) return { text, profile, section: undefined };
    const profileLabel = `the profile ${JSON.stringify(profile)}`;
    if (duplicates.length > 0) {
        throw fileNotWrittenError(
            `${path} contains ${profileLabel} ${duplicates.length + 1} times`,
            "Keep only one: some tools read the last one, others cannot read the file at all.",
        );
    }
    if (header.indent !== "") {
        throw fileNotWrittenError(
            `${path} contains ${profileLabel} with an indented header, which some tools read as part of the line above`,
            "Move the header to the start of the line.",
        );
    }
    const endIndex = headers.find(({ index }) => index > header.index)?.index ?? lines.length;
    const lastLine =
        lines.slice(header.index, endIndex).findLast((line) => hasContent(line.text)) ?? header.line;
    // A leading byte order mark belongs to the file, not to the section.
    const start = header.line.start + (header.line.text.startsWith("\uFEFF") ? 1 : 0);
    return { text, profile, section: { start, end: lastLine.end } };
}

export function readSection({ text, section }: LocatedSection): string | undefined {
    return section && text.slice(section.start, section.end);
}

/** Formats a section with the same line endings as the file. */
export function formatSection(
    { text, profile }: Pick<LocatedSection, "text" | "profile">,
    values: Readonly<Partial<Record<string, string>>>,
): string {
    // Never quote the name: the Go SDK would treat the quotes as part of it.
    const header = profile === "default" ? "[default]" : `[profile ${profile}]`;
    const lines = [header, ...Object.entries(values).map(([key, value]) => `${key} = ${value}`), ""];
    return lines.join(text.includes("\r\n") ? "\r\n" : "\n");
}

/** Returns the text with the profile's section replaced. A missing section is appended after an extra line ending. */
export function withSection({ text, section }: LocatedSection, newSection: string): string {
    if (section === undefined) return text + detectLineEnd(newSection) + newSection;
    const after = text.slice(section.end);
    const needsLineEnd =
        after !== "" && !after.startsWith("\n") && !after.startsWith("\r\n") && !newSection.endsWith("\n");
    const separator = needsLineEnd ? detectLineEnd(newSection) : "";
    return text.slice(0, section.start) + newSection + separator + after;
}

/** Returns the text without the section. This exactly undoes an append by `withSection`. */
export function withoutSection({ text, section }: LocatedSection): string {
    if (section === undefined) return text;
    const [before, after] = [text.slice(0, section.start), text.slice(section.end)];
    const lineEnd = detectLineEnd(text.slice(section.start, section.end));
    if (!before.endsWith(lineEnd)) return before + after;
    const trimmedBefore = before.slice(0, -lineEnd.length);
    // `withSection` put an extra line ending before the section. Drop it, unless that would join two lines of text.
    const canDropLineEnd =
        after === "" || /^\r?\n/.test(after) || trimmedBefore === "" || trimmedBefore.endsWith("\n");
    return (canDropLineEnd ? trimmedBefore : before) + after;
}

export function splitLines(text: string): readonly { start: number; end: number; text: string }[] {
    return [...text.matchAll(/[^\n]*\n|[^\n]+$/g)].map((match) => ({
        start: match.index,
        end: match.index + match[0].length,
        text: match[0],
    }));
}

export function hasContent(line: string): boolean {
    return !/^\s*(?:[#;].*)?$/s.test(line);
}

/** Returns the profile that a header names, in any syntax that some tool accepts, or undefined for other sections. */
function parseConfigHeader(header: string): string | undefined {
    const name = header.trim();
    if (name === "default") return name;
    const [, quote = "", profile = ""] = /^profile\s+(["']?)(.*)$/.exec(name) ?? [];
    if (profile === "") return undefined;
    return quote !== "" && profile.endsWith(quote) ? profile.slice(0, -1) : profile;
}

export function detectLineEnd(section: string): string {
    return /\r?\n/.exec(section)?.[0] ?? "\n";
}
