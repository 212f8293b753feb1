/** Parses and formats Vault's `seal` block. Parsing is strict, so that a file cannot inject other configuration. */
import { tryParseJson } from "../../../../provider/shared/json";
import { invalidSettingError } from "../../../../provider/vault/snapshot/errors";
import { nameProperty } from "../../../../provider/shared/text/naming";

/** A `seal` or `plugin` block: a type and scalar settings. */
export interface SealBlock {
    /** For example "awskms". */
    readonly type: string;
    /** The settings, in the file's order. Each value is HCL source: a quoted string, a number, true or false. */
    readonly settings: readonly (readonly [name: string, value: string])[];
}

/** Whitespace and all three forms of HCL comment. */
const WHITESPACE_AND_COMMENTS = /(?:[ \t\r\n]|#[^\n]*(?:\n|$)|\/\/[^\n]*(?:\n|$)|\/\*[^]*?\*\/)*/y;
const NAME = /[A-Za-z_][A-Za-z0-9_-]*/y;
/** A quoted string. `${…}` is refused: HCL allows quotes inside it, so Vault could see the string end elsewhere. */
const QUOTED_STRING = /"(?:[^"\\\n\r$]|\\["\\nrt]|\$(?!\{))*"/y;
const NUMBER = /-?\d+(?:\.\d+)?(?![A-Za-z0-9_.])/y;
const SECRET_SETTING = /secret|token|password|pin$|^access_key$|^current_key$|^previous_key$/;

export interface SealFile {
    readonly seal: SealBlock;
    /** The `command` and `sha256sum` of the seal's `plugin "kms"` block, if the file has one. */
    readonly plugin?: { readonly command: string | undefined; readonly sha256: string | undefined };
    readonly pluginDirectory?: string;
}

/**
 * Parses a file with one `seal` block. The file may also contain the seal's `plugin "kms"` block and
 * `plugin_directory`, in any order, and nothing else.
 * @throws PortcullisError `InvalidConfiguration`, which never quotes a setting's value
 */
export function parseSealFile(text: string): SealFile {
    const scanner = createScanner(text);
    let seal: SealBlock | undefined;
    let plugin: SealBlock | undefined;
    let directory: string | undefined;
    while (!scanner.isAtEnd()) {
        if (seal === undefined && scanner.take(/seal\b/y)) seal = readBlock(scanner, "seal");
        else if (plugin === undefined && scanner.take(/plugin\s+(?:"kms"|kms\b)/y))
            plugin = readBlock(scanner, "plugin");
        else if (directory === undefined && scanner.take(/plugin_directory\s*=/y)) {
            directory = unquote(scanner.take(QUOTED_STRING));
            if (directory === undefined) throw sealFileError("has a plugin_directory that is not a string");
        } else if (seal === undefined) break;
        else throw sealFileError("has text after its seal block");
    }
    if (seal === undefined) throw sealFileError("does not begin with a seal block", SHAMIR_REMEDY);
    requireAutoUnseal(seal);
    if (plugin === undefined) return { seal };
    if (plugin.type !== seal.type)
        throw invalidSettingError(
            "--seal-file",
            `The file in ${nameProperty("--seal-file")} has a plugin block whose type differs from the seal's: "${plugin.type}", not "${seal.type}".`,
            `Copy the block \`plugin "kms" "${seal.type}"\` from the cluster's configuration. If it has none, remove the plugin block.`,
        );
    const settings = new Map(plugin.settings);
    return {
        seal,
        plugin: { command: unquote(settings.get("command")), sha256: unquote(settings.get("sha256sum")) },
        ...(directory !== undefined && { pluginDirectory: directory }),
    };
}

/** Returns the content of a quoted string, or undefined for any other value. */
function unquote(value: string | undefined): string | undefined {
    const parsed = tryParseJson(value ?? "");
    return typeof parsed === "string" ? parsed : undefined;
}

function readBlock(scanner: Scanner, kind: "seal" | "plugin"): SealBlock {
    const label = scanner.take(QUOTED_STRING)?.slice(1, -1) ?? scanner.take(NAME) ?? "";
    if (!/^[a-z][a-z0-9_-]*$/.test(label) || !scanner.take(/\{/y)) throw sealFileError(`has no ${kind} type`);
    const settings: (readonly [string, string])[] = [];
    while (!scanner.take(/\}/y)) {
        const name = scanner.take(NAME);
        const value =
            scanner.take(/=/y) &&
            (scanner.take(QUOTED_STRING) ?? scanner.take(NUMBER) ?? scanner.take(/(?:true|false)\b/y));
        if (name === undefined || value === undefined)
            throw sealFileError(`has something other than settings with plain values in its ${kind} block`);
        if (settings.some(([other]) => other === name)) throw sealFileError(`sets ${name} twice`);
        settings.push([name, value]);
    }
    return { type: label, settings };
}

function requireAutoUnseal({ type, settings }: SealBlock): void {
    const disabled = settings.some(
        ([name, value]) => name === "disabled" && !/^"?(?:false|0)"?$/i.test(value),
    );
    if (type === "shamir" || disabled)
        throw sealFileError("has a seal that does not unseal by itself", SHAMIR_REMEDY);
}

export function formatSealBlock({ type, settings }: SealBlock): string {
    return [`seal "${type}" {`, ...settings.map(([name, value]) => `  ${name} = ${value}`), "}"].join("\n");
}

/** Lists the seal's secret values, which must be redacted from the server's log. */
export function listSealSecrets({ settings }: SealBlock): readonly string[] {
    return settings
        .filter(([name, value]) => SECRET_SETTING.test(name) && value.startsWith('"'))
        .map(([, value]) => value.slice(1, -1))
        // A `file://` or `env://` value only refers to a secret, so it needs no redaction.
        .filter((value) => value !== "" && !/^(?:file|env):\/\//.test(value));
}

interface Scanner {
    /** Skips whitespace and comments, then consumes and returns the next token if it matches the pattern. */
    readonly take: (pattern: RegExp) => string | undefined;
    readonly isAtEnd: () => boolean;
}

function createScanner(text: string): Scanner {
    let position = 0;
    const match = (pattern: RegExp): string | undefined => {
        pattern.lastIndex = position;
        const token = pattern.exec(text)?.[0];
        position += token?.length ?? 0;
        return token;
    };
    return {
        take: (pattern) => {
            match(WHITESPACE_AND_COMMENTS);
            return match(pattern);
        },
        isAtEnd: () => {
            match(WHITESPACE_AND_COMMENTS);
            return position === text.length;
        },
    };
}

const SHAMIR_REMEDY =
    " A snapshot that is sealed with Shamir keys cannot be tested by a drill: restore it to a spare server with --force-shamir.";

function sealFileError(problem: string, note = ""): Error {
    return invalidSettingError(
        "--seal-file",
        `The file in ${nameProperty("--seal-file")} ${problem}.`,
        'Use exactly the block `seal "awskms" { … }` from the cluster\'s own configuration, or that of another auto-unseal, with plain settings. The only other content allowed is the `plugin "kms"` block and `plugin_directory`.' +
            note,
    );
}
