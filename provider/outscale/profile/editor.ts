/** Decides what creating, updating and deleting an SdkProfile does to the text of its file. */
import type { ProfileValue } from "../../shared/files/drift";
import { fileNotWrittenError } from "../../shared/files/errors";
import type { ProfileEditor, ProfileRecord } from "../../shared/files/profile";
import { tryParseJson } from "../../shared/json";
import { joinNames } from "../../shared/text/join-names";
import {
    getExistingProfile,
    withoutProfile,
    withProfile,
    withRawProfile,
    type ProfileText,
} from "./json-editing";
import {
    findUnknownValues,
    flattenProfile,
    isProfileValue,
    listKeyNames,
    nestKeys,
    omitKeys,
    pickKeys,
    replaceKeys,
    type Keys,
} from "./owned-keys";
import { digestValue } from "../../shared/canonical-json";

export interface SdkProfileRecord extends ProfileRecord {
    /** Set if the adoption left the other keys of `found` in the file. Releases up to 0.3.0 took them out. */
    readonly keepsOtherKeys?: true | undefined;
}

/** Returns the part of a profile in the file that has the keys of `written`. */
export function pickWrittenKeys(profile: unknown, written: ProfileValue): ProfileValue {
    return nestKeys(pickKeys(flattenProfile(profile), flattenProfile(written)));
}

export function openNewProfile(file: ProfileText, value: ProfileValue, adopt: boolean): ProfileEditor {
    const editor = createEditor(file, value, {}, {});
    const existing = getExistingProfile(file);
    if (existing === undefined) return editor;
    const overlap = pickWrittenKeys(existing.value, value);
    // What a deletion leaves behind, such as octl's mark, needs no adoption.
    const isRemainder =
        isProfileValue(existing.value) && Object.keys(overlap).length === 0 && !("login" in existing.value);
    if (isRemainder && !adopt) return editor;
    return {
        ...editor,
        existing: { raw: existing.raw, digest: digestValue(adopt ? overlap : existing.value) },
    };
}

/** @param written what the resource last wrote */
export function openWrittenProfile(
    file: ProfileText,
    value: ProfileValue,
    written: ProfileValue,
    record: SdkProfileRecord,
): ProfileEditor {
    const editor = createEditor(file, value, written, record);
    const existing = getExistingProfile(file);
    if (existing === undefined) return editor;
    const [current, last, next] = [
        flattenProfile(existing.value),
        flattenProfile(written),
        flattenProfile(value),
    ];
    const known = [last, next, parseFound(record)];
    const taken = findUnknownValues(pickKeys(current, omitKeys(next, last)), ...known);
    if (taken.size > 0) {
        throw fileNotWrittenError(
            `This update would overwrite ${joinNames(listKeyNames(taken))} of the profile ${JSON.stringify(file.name)}, which this resource did not write`,
            "Remove those settings from the profile file, or undo the change in the program.",
        );
    }
    const owned = pickKeys(current, last);
    // A missing key loses nothing: octl drops those that it does not know.
    const losesNothing = isProfileValue(existing.value) && findUnknownValues(owned, ...known).size === 0;
    const isSafe = losesNothing || digestValue(nestKeys(owned)) === record.digest;
    // Releases up to 0.3.0 recorded the digest of the whole profile.
    const digest = isSafe ? record.digest : digestValue(existing.value);
    return { ...editor, existing: { raw: existing.raw, digest } };
}

function createEditor(
    file: ProfileText,
    value: ProfileValue,
    written: ProfileValue,
    record: Omit<SdkProfileRecord, "digest">,
): ProfileEditor {
    const current = flattenProfile(getExistingProfile(file)?.value);
    const [last, found] = [flattenProfile(written), parseFound(record)];
    const others = omitKeys(current, last);
    const displaced = record.keepsOtherKeys ? pickKeys(found, last) : undefined;
    return {
        existing: undefined,
        digest: digestValue(value),
        withProfile() {
            const next = new Map([...(displaced ?? []), ...flattenProfile(value)]);
            return withProfile(file, nestKeys(replaceKeys(current, last, next)));
        },
        withOriginal(raw) {
            // With a second mark, OUTSCALE's Go SDK refuses the file, and older releases pick an account at random.
            const originals = displaced ?? omitKeys(found, new Set(hasMark(file) ? ["default"] : []));
            const restored = nestKeys(new Map([...originals, ...others]));
            const isOriginal = digestValue(restored) === digestValue(nestKeys(found));
            return isOriginal ? withRawProfile(file, raw) : withProfile(file, restored);
        },
        withoutProfile: () =>
            others.size === 0 ? withoutProfile(file) : withProfile(file, nestKeys(others)),
    };
}

function parseFound({ found = "{}" }: Pick<ProfileRecord, "found">): Keys {
    return flattenProfile(tryParseJson(found));
}

function hasMark(file: ProfileText): boolean {
    return file.properties.some(
        (_property, index) =>
            flattenProfile(getExistingProfile({ ...file, index })?.value).get("default") === true,
    );
}
