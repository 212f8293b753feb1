/** Decides how CliProfile changes its section. It owns the settings that it writes; all others are the user's. */
import { fileNotWrittenError } from "../../shared/files/errors";
import type { ProfileEditor, ProfileRecord } from "../../shared/files/profile";
import { formatSection, readSection, withoutSection, withSection, type LocatedSection } from "./section";
import {
    copySettings,
    parseSettings,
    removeSettings,
    setSettings,
    swallowsHeader,
    type Settings,
} from "./settings";
import { digestValue } from "../../shared/canonical-json";

/** What the last deployment wrote. */
export interface WrittenProfile extends ProfileRecord {
    readonly settings: Settings;
}

interface SectionEditor extends ProfileEditor {
    /** The section to restore from, if the new settings replace values of the user's. */
    readonly found: string | undefined;
}

/** The settings that at least one tool takes credentials from in preference to `credential_process`. */
const CREDENTIAL_KEYS = new Set([
    "aws_access_key_id",
    "aws_secret_access_key",
    "aws_session_token",
    "aws_security_token",
    "role_arn",
    "source_profile",
    "credential_source",
    "web_identity_token_file",
    "sso_session",
    "sso_start_url",
    "sso_region",
    "sso_account_id",
    "sso_role_name",
    "login_session",
]);

export function listCredentialKeys(file: LocatedSection): readonly string[] {
    return Object.keys(readSettings(file)).filter((key) => CREDENTIAL_KEYS.has(key));
}

/** Returns the file's values for the keys of `owned`. */
export function pickOwned(file: LocatedSection, owned: Settings): Settings {
    const current = readSettings(file);
    return Object.fromEntries(
        Object.keys(owned).flatMap((key) => (current[key] === undefined ? [] : [[key, current[key]]])),
    );
}

export function hashSettings(file: LocatedSection, settings: Settings): string {
    return digestValue(formatSection(file, settings));
}

/** @param written absent for a new resource */
export function openSection(
    file: LocatedSection,
    settings: Settings,
    written?: WrittenProfile,
): SectionEditor {
    const header = formatSection(file, {});
    const section = readSection(file) ?? header;
    const wasWritten = (key: string) => Object.hasOwn(written?.settings ?? {}, key);
    const isDropped = (key: string) => wasWritten(key) && !Object.hasOwn(settings, key);
    const digest = identifyExisting(file, settings, written);
    const remaining = removeSettings(section, (key) => isDropped(key) || CREDENTIAL_KEYS.has(key));
    // The header is written again, because the Go SDK does not find a quoted name.
    const restored = copySettings(remaining, written?.found ?? "", isDropped).replace(/^.*?\]/, () =>
        header.trimEnd(),
    );
    // If an interrupted run has written the new settings already, they are not the user's.
    const replaced = digest === hashSettings(file, settings) ? {} : pickOwned(file, settings);
    const usersValues = Object.entries(replaced).filter(([key]) => !wasWritten(key));
    const restore = (original?: string) =>
        restoreSection(file, removeSettings(section, wasWritten), original);
    return {
        existing: digest === undefined ? undefined : { raw: section, digest },
        digest: hashSettings(file, settings),
        found:
            usersValues.length === 0
                ? undefined
                : setSettings(written?.found ?? header, Object.fromEntries(usersValues)),
        withProfile: () => replaceSection(file, setSettings(restored, settings)),
        withOriginal: restore,
        withoutProfile: () => (file.section === undefined ? file.text : restore(written?.found)),
    };
}

function replaceSection(file: LocatedSection, section: string): string {
    const [next] = /^[ \t]*\[.*/m.exec(file.text.slice(file.section?.end ?? Infinity)) ?? [];
    if (next === undefined || !swallowsHeader(section, next) || swallowsHeader(readSection(file) ?? "", next))
        return withSection(file, section);
    throw fileNotWrittenError(
        `The header after the profile ${JSON.stringify(file.profile)} is indented, so tools would read it as part of a new setting`,
        "Move that header to the start of its line.",
    );
}

/** Returns the digest of what would be overwritten, or undefined if the section has only preferences, such as a region. */
function identifyExisting(
    file: LocatedSection,
    settings: Settings,
    written?: WrittenProfile,
): string | undefined {
    const whole = digestValue(readSection(file) ?? "");
    const digest = hashSettings(file, pickOwned(file, settings));
    if (written === undefined) {
        if (listCredentialKeys(file).length > 0) return whole;
        return "credential_process" in readSettings(file) ? digest : undefined;
    }
    const owned = pickOwned(file, written.settings);
    if (Object.keys(owned).length === 0) return undefined;
    const ownedDigest = hashSettings(file, owned);
    // Up to 0.3.0, the stored digest was that of the whole section.
    if ([whole, ownedDigest].includes(written.digest) || ownedDigest === hashSettings(file, written.settings))
        return written.digest;
    return digest;
}

/** Returns the file's text with the user's remaining lines, and the original settings that those lack. */
function restoreSection(file: LocatedSection, remaining: string, original: string | undefined): string {
    const body = remaining.replace(/^[^\n]*\n?/, "");
    const originalLines = new Set(["", ...(original ?? "").split(/\r?\n/)]);
    if (body.split(/\r?\n/).every((line) => originalLines.has(line)))
        return original === undefined ? withoutSection(file) : withSection(file, original);
    const merged = copySettings(remaining, original ?? "", () => true);
    return withSection(file, Object.keys(parseSettings(merged)).length === 0 ? body : merged);
}

function readSettings(file: LocatedSection): Settings {
    return parseSettings(readSection(file) ?? "");
}
