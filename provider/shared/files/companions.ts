/**
 * Names the companion files that are stored beside an AWS or OUTSCALE config file: a profile's certificate and key, and
 * the backup of an existing profile that a resource has adopted (taken over).
 */
import { createHash } from "node:crypto";
import { basename } from "node:path";
import type { FileLocation } from "./location";
import type { CompanionFile } from "./store";

/** Locates the backup of an adopted profile. It is a file, because a run may end before saving its state. */
export function locateBackup(location: FileLocation, profile: string): CompanionFile {
    // The extension stands for "the profile as it was found".
    return locateCompanion(location, profile, "found");
}

/** Locates `<file>.<profile>.<extension>`. Symlinks are not followed: their target may be tracked in Git. */
export function locateCompanion({ path }: FileLocation, profile: string, extension: string): CompanionFile {
    const isSafeName = /^[A-Za-z0-9_-][A-Za-z0-9._-]{0,63}$/.test(profile);
    const name = isSafeName ? profile : createHash("sha256").update(profile).digest("hex").slice(0, 16);
    return {
        path: `${path}.${name}.${extension}`,
        // PEM parsers ignore text before the first block, so the heading is harmless in a certificate file.
        heading: `# Written by pulumi-portcullis for the profile ${JSON.stringify(profile)} of ${basename(path)}: do not edit.`,
    };
}
