/** Compares an object in Vault with what is about to be written over it. */
import { createHash } from "node:crypto";
import { hasUnknown } from "../../engine/inputs";
import type { Removal } from "../../shared/access/removals";
import { formatCidr, isRange, parseRange } from "../../shared/ranges";

/** The limits of an auth method's tokens that writing a role resets, unless it sets them. */
export const UNSET_TOKEN_FIELDS = { tokenExplicitMaxTtl: 0, tokenNumUses: 0, tokenPeriod: 0 };

/** Compares the fields of `written`, in camel or snake case. If a preview does not know one, the update compares. */
export function findLostValues(from: string, actual: unknown, written: object, isSecret = false): Removal {
    const fold = (field: string): string => field.replaceAll("_", "").toLowerCase();
    const compared = hasUnknown(written) ? [] : Object.entries(written);
    const kept = new Map(compared.map(([field, value]) => [fold(field), spellField(field, value)]));
    const items = Object.entries(actual ?? {}).flatMap(([field, values]) =>
        spellField(field, values)
            .filter((value) => kept.get(fold(field))?.includes(value) === false)
            .map((value) => `${isSecret ? "[secret]" : value} in \`${field}\``),
    );
    return { from, items, fix: "declare what must stay, or move it to a role or policy of your own" };
}

/** Flattens a field, and a map to `key=value`. In Vault, 0 and "" mean that a field is not set. */
export function listValues(value: unknown): string[] {
    if (value === undefined || value === null || value === 0 || value === "") return [];
    if (Array.isArray(value)) return value.flatMap(listValues);
    if (typeof value === "string") return value.match(/-----BEGIN[^]*?-----END[A-Z ]+-----/g) ?? [value];
    if (typeof value !== "object") return [JSON.stringify(value)];
    return Object.entries(value).flatMap(([key, part]) => listValues(part).map((item) => `${key}=${item}`));
}

/** Vault stores a policy's name as it was written, and ignores its case. */
function spellField(field: string, value: unknown): string[] {
    return listValues(value).map((each) =>
        /policies$/i.test(field) ? each.toLowerCase() : spellValue(each),
    );
}

function spellValue(value: string): string {
    const pemBody = /^-----BEGIN[A-Z ]+-----([^-]*)/.exec(value)?.[1];
    if (pemBody === undefined) return isRange(value) ? formatCidr(parseRange(value)) : value;
    return `SHA-256 ${createHash("sha256").update(pemBody, "base64").digest("hex")}`;
}
