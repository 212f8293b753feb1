/** Edits one profile in the JSON text of an OUTSCALE profile file, and preserves every other byte. */
import { parseTree, type Node } from "jsonc-parser";
import { fileNotWrittenError } from "../../shared/files/errors";
import { parseJson } from "../../shared/input/json";
import { InputRefused } from "../../shared/input/limits";

/** A parsed profile file, with the position of one profile in it. */
export interface ProfileText {
    /** The file's text without the byte order mark. */
    readonly text: string;
    /** The byte order mark, or an empty string. */
    readonly bom: string;
    readonly root: Node;
    /** The properties of the top-level object, one per profile, in file order. */
    readonly properties: readonly Node[];
    readonly name: string;
    /** The profile's index in `properties`, or -1 if the file does not contain it. */
    readonly index: number;
}

export interface ExistingProfile {
    /** The profile's JSON text, exactly as in the file. */
    readonly raw: string;
    readonly value: unknown;
}

/** The initial text of a new file. The file may be deleted once only this text is left. */
export const EMPTY_PROFILE_FILE = "{}\n";

/** Parses a profile file, and locates the profile `name`. Throws if the JSON is invalid or has the profile twice. */
export function locateProfile(fileText: string, name: string, path: string): ProfileText {
    const bom = fileText.startsWith("\uFEFF") ? "\uFEFF" : "";
    const text = fileText.slice(bom.length);
    const root = parseRootObject(text, name, path);
    const properties = root.children ?? [];
    const index = properties.findIndex((property) => getPropertyName(property) === name);
    return { text, bom, root, properties, name, index };
}

/** Returns the located profile, or undefined if the file does not contain it. */
export function getExistingProfile({ text, properties, index }: ProfileText): ExistingProfile | undefined {
    const node = properties[index]?.children?.[1];
    if (node === undefined) return undefined;
    const raw = text.slice(node.offset, getEndOffset(node));
    return { raw, value: JSON.parse(raw) };
}

/** Returns the text with the profile set to `value`, formatted like its neighbours. A new profile is appended. */
export function withProfile(file: ProfileText, value: object): string {
    const layout = detectLayout(file, file.index >= 0 ? file.index : file.properties.length - 1);
    const json = layout === undefined ? JSON.stringify(value) : formatMultiline(value, layout);
    return withRawProfile(file, json);
}

/** Returns the text with the profile set to the JSON text `raw`, byte for byte. */
export function withRawProfile(file: ProfileText, raw: string): string {
    const { text, bom, root, properties, index, name } = file;
    const node = properties[index]?.children?.[1];
    if (node !== undefined) return bom + text.slice(0, node.offset) + raw + text.slice(getEndOffset(node));
    const property = `${JSON.stringify(name)}: ${raw}`;
    const last = properties.at(-1);
    if (last === undefined) {
        const { lineEnd, indent } = detectLayout(file, -1) ?? { lineEnd: "\n", indent: "" };
        const afterOpeningBrace = root.offset + 1;
        const insertion = lineEnd + indent + property + lineEnd;
        return bom + text.slice(0, afterOpeningBrace) + insertion + text.slice(afterOpeningBrace);
    }
    const whitespace = getWhitespaceBefore(file, properties.length - 1);
    return `${bom}${text.slice(0, getEndOffset(last))},${whitespace}${property}${text.slice(getEndOffset(last))}`;
}

/** Returns the text without the profile. This exactly undoes an insertion by `withProfile` or `withRawProfile`. */
export function withoutProfile(file: ProfileText): string {
    const { text, bom, root, properties, index } = file;
    const property = properties[index];
    if (property === undefined) return bom + text;
    const [previous, next] = [properties[index - 1], properties[index + 1]];
    const cut = (start: number, end: number): string => bom + text.slice(0, start) + text.slice(end);
    if (previous !== undefined) return cut(getEndOffset(previous), getEndOffset(property));
    if (next !== undefined) return cut(property.offset, next.offset);
    const afterOpeningBrace = root.offset + 1;
    const startsOnNewLine = /[\r\n]/.test(text.slice(afterOpeningBrace, property.offset));
    const end = getEndOffset(property);
    const lineEnd = startsOnNewLine ? /^[ \t]*(?:\r\n|\n|\r)/.exec(text.slice(end))?.[0] : undefined;
    return cut(afterOpeningBrace, end + (lineEnd?.length ?? 0));
}

interface Layout {
    readonly lineEnd: string;
    readonly indent: string;
}

/**
 * Detects the line ending and indentation of the profile at `index`. An index of -1 means that the file has no
 * profiles, and gives a default layout. Returns undefined if the profile does not start on a new line.
 */
function detectLayout(file: ProfileText, index: number): Layout | undefined {
    if (index < 0) return { lineEnd: file.text.includes("\r\n") ? "\r\n" : "\n", indent: "    " };
    const [, lineEnd, indent] = /(\r\n|\n|\r)([ \t]*)$/.exec(getWhitespaceBefore(file, index)) ?? [];
    return lineEnd === undefined ? undefined : { lineEnd, indent: indent ?? "" };
}

function formatMultiline(value: object, { lineEnd, indent }: Layout): string {
    // JSON.stringify escapes newlines inside strings, so this only replaces the newlines of the layout.
    return JSON.stringify(value, null, indent === "" ? "    " : indent).replaceAll("\n", lineEnd + indent);
}

/** Returns the white space between a property and the comma or brace before it. */
function getWhitespaceBefore({ text, root, properties }: ProfileText, index: number): string {
    const property = properties[index];
    const previous = properties[index - 1];
    const start = previous === undefined ? root.offset : text.indexOf(",", getEndOffset(previous));
    return text.slice(start + 1, property?.offset ?? start + 1);
}

const FORMAT_REMEDY =
    'Use the form {"default": {"access_key": "…", "secret_key": "…", "region": "eu-west-2"}}, or remove it.';

function parseRootObject(text: string, name: string, path: string): Node {
    try {
        // Only a duplicate of this profile is an error. Other duplicate keys are left as they are.
        parseJson(text, path, {
            remedy: FORMAT_REMEDY,
            mayRepeat: (keys) => keys.length > 1 || keys[0] !== name,
        });
    } catch (error) {
        if (!(error instanceof InputRefused)) throw error;
        throw fileNotWrittenError(`The profile file ${path} ${error.reason}`, error.remedy);
    }
    const tree = parseTree(text);
    if (tree?.type === "object") return tree;
    throw fileNotWrittenError(`The profile file ${path} is not a JSON object of profiles`, FORMAT_REMEDY);
}

function getPropertyName(property: Node): unknown {
    return property.children?.[0]?.value;
}

function getEndOffset(node: Node): number {
    return node.offset + node.length;
}
