/**
 * Adds, updates and removes one profile in an AWS or OUTSCALE config file, without overwriting the user's changes. A
 * companion is a separate file that belongs to the profile. To adopt a profile is to take over an existing one.
 */
import { locateBackup } from "./companions";
import type { Clock } from "./lock";
import { locateFile, type FileLocation } from "./location";
import { profileChangedError, profileExistsError } from "./errors";
import { changeFile, readCompanion, removeCompanion, type Companion, type CompanionFile } from "./store";

/** A parsed config file, with the edits that can be made to one of its profiles. */
export interface ProfileEditor {
    /** The profile's current text and its digest; undefined if the file does not contain the profile. */
    readonly existing: { readonly raw: string; readonly digest: string } | undefined;
    /** The digest of the desired profile. */
    readonly digest: string;
    /** Returns the file's text with the desired profile. */
    readonly withProfile: () => string;
    /** Returns the file's text with the profile restored to `raw`. */
    readonly withOriginal: (raw: string) => string;
    readonly withoutProfile: () => string;
}

/** Identifies a profile, and defines how its file is parsed. */
export interface ProfileFile {
    readonly path: string;
    readonly profile: string;
    /** The text of a file without profiles. A new file starts with it. A file with only this text left is deleted. */
    readonly empty: string;
    readonly open: (text: string, location: FileLocation) => ProfileEditor;
    /** Returns the companion files that the profile needs, such as a certificate. Default: none. */
    readonly companions?: (location: FileLocation) => readonly Companion[];
    /** Returns every companion file that the profile may have had, for cleaning up. Default: none. */
    readonly allCompanions?: (location: FileLocation) => readonly CompanionFile[];
}

/** The record of a written profile, which the resource stores in its state. */
export interface ProfileRecord {
    readonly digest: string;
    /** The original text of an adopted profile, which is restored on deletion. */
    readonly found?: string | undefined;
}

/**
 * Adds the profile. Succeeds if an identical profile exists, since an interrupted run may have written it.
 * @throws PortcullisError `AmbiguousMatch` if a different profile has the same name and `adopt` is false
 */
export function putProfile(file: ProfileFile, adopt: boolean, clock: Clock): Promise<ProfileRecord> {
    const { path, profile, empty, open, companions = () => [] } = file;
    return changeFile(path, clock, async (text, location) => {
        const { existing, digest, withProfile } = open(text ?? empty, location);
        const isUpToDate = existing?.digest === digest;
        if (existing !== undefined && !isUpToDate && !adopt) throw profileExistsError(location, profile);
        // If an interrupted run already adopted and overwrote the profile, only the backup has the original text.
        const backupFile = locateBackup(location, profile);
        const backup = isUpToDate ? await readCompanion(backupFile) : undefined;
        const original = backup ?? (adopt ? existing?.raw : undefined);
        const backups = original === undefined ? [] : [{ ...backupFile, content: original }];
        return {
            text: isUpToDate && text !== undefined ? text : withProfile(),
            write: [...companions(location), ...backups],
            remove: [],
            result: { digest, ...(original !== undefined && { found: original }) },
        };
    });
}

/** Overwrites the profile. @throws PortcullisError if it was changed since `record` was made */
export function rewriteProfile(
    file: ProfileFile,
    record: ProfileRecord,
    clock: Clock,
): Promise<ProfileRecord> {
    const { path, profile, empty, open, companions = () => [], allCompanions = () => [] } = file;
    return changeFile(path, clock, (text, location) => {
        const { existing, digest, withProfile } = open(text ?? empty, location);
        if (existing !== undefined && ![record.digest, digest].includes(existing.digest)) {
            throw profileChangedError(location, profile);
        }
        const write = companions(location);
        const neededPaths = write.map((companion) => companion.path);
        return {
            text: withProfile(),
            write,
            remove: allCompanions(location).filter((companion) => !neededPaths.includes(companion.path)),
            result: { digest, ...(record.found !== undefined && { found: record.found }) },
        };
    });
}

/** Removes the profile, or restores the adopted original. @throws PortcullisError if the profile was changed */
export async function removeProfile(file: ProfileFile, record: ProfileRecord, clock: Clock): Promise<void> {
    const { path, profile, empty, open, allCompanions = () => [] } = file;
    const listCompanions = (location: FileLocation) => [
        ...allCompanions(location),
        locateBackup(location, profile),
    ];
    const fileLocation = await locateFile(path);
    if (!fileLocation.exists) {
        await Promise.all(listCompanions(fileLocation).map(removeCompanion));
        return;
    }
    await changeFile(path, clock, (text, location) => {
        const editor = open(text ?? empty, location);
        const existing = editor.existing;
        if (existing && existing.digest !== record.digest) throw profileChangedError(location, profile);
        const original = record.found;
        const newText =
            existing && original !== undefined ? editor.withOriginal(original) : editor.withoutProfile();
        return {
            text: newText === empty && !location.isSymlink ? null : newText,
            write: [],
            remove: listCompanions(location),
            result: undefined,
        };
    });
}
