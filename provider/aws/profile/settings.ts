/** Reads and edits single settings in a profile's section, and preserves the other lines. */
import { detectLineEnd, hasContent, splitLines } from "./section";

/** Values by key. Keys are in lower case, as tools compare them. */
export type Settings = Readonly<Record<string, string>>;

interface Line {
    readonly text: string;
    /** The setting that the line begins or continues. The header, comments and blank lines have none. */
    readonly key?: string;
    readonly value?: string;
}

/** Parses a section's settings. A continuation or a repeated key adds a line to that key's value. */
export function parseSettings(section: string): Settings {
    const settings = new Map<string, string>();
    for (const { key, value = "" } of parseLines(section)) {
        if (key === undefined) continue;
        const earlierValue = settings.get(key);
        settings.set(key, earlierValue === undefined ? value : `${earlierValue}\n${value}`);
    }
    return Object.fromEntries(settings);
}

/** Replaces each setting where it stands, or else adds it at the end. */
export function setSettings(section: string, settings: Settings): string {
    const pending = new Map(Object.entries(settings));
    const format = (key: string, value: string) => `${key} = ${value}${detectLineEnd(section)}`;
    const lines = parseLines(section).map(({ text, key }) => {
        if (key === undefined || !Object.hasOwn(settings, key)) return text;
        const value = pending.get(key);
        pending.delete(key);
        // With less indentation, the next setting would become a continuation of this one.
        return value === undefined ? "" : text.slice(0, measureIndent(text)) + format(key, value);
    });
    return append(lines.join(""), [...pending].map(([key, value]) => format(key, value)).join(""));
}

export function removeSettings(section: string, isRemoved: (key: string) => boolean): string {
    return parseLines(section)
        .map(({ text, key }) => (key !== undefined && isRemoved(key) ? "" : text))
        .join("");
}

/** Adds the chosen settings of `source` that the section lacks. */
export function copySettings(section: string, source: string, isChosen: (key: string) => boolean): string {
    const present = parseSettings(section);
    const lines = parseLines(source).filter(
        ({ key }) => key !== undefined && isChosen(key) && !Object.hasOwn(present, key),
    );
    const copies = lines.map(({ text, key }, index) =>
        key === lines[index - 1]?.key ? text : text.trimStart(),
    );
    return append(section, copies.join(""));
}

/** Returns whether the AWS CLI would read a header after the section as part of the section's last setting. */
export function swallowsHeader(section: string, header: string): boolean {
    return parseLines(append(section, header)).at(-1)?.value === header.trim();
}

/** As in the AWS CLI, a line continues a setting if it is indented further than that setting's first line. */
function parseLines(section: string): readonly Line[] {
    let current = { key: "", indent: Infinity };
    return splitLines(section).map(({ text }, index) => {
        if (index === 0 || !hasContent(text)) return { text };
        const indent = measureIndent(text);
        if (indent > current.indent) return { text, key: current.key, value: text.trim() };
        const [, name = "", value = ""] = /^([^=:]*)[=:]?(.*)$/s.exec(text) ?? [];
        current = { key: name.trim().toLowerCase(), indent };
        return { text, key: current.key, value: value.trim() };
    });
}

function measureIndent(line: string): number {
    return line.search(/[^ \t]/);
}

function append(section: string, lines: string): string {
    return lines === "" || section.endsWith("\n")
        ? section + lines
        : section + detectLineEnd(section) + lines;
}
