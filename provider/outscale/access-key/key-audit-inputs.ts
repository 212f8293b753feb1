/** Validates the inputs of KeyAudit, the resource that lists an account's access keys and expires or removes some. */
import { z } from "zod";
import { tryParseDuration } from "../../shared/duration";
import { checkInputs } from "../../engine/inputs";
import { UNKNOWN, type CheckFailure, type CheckResult, type PlannedInputs } from "../../engine/resource";
import { accountRecordSchema } from "../policy/account-record";
import { parseApiDate } from "../dates";
import { maxExpirationSchema } from "../policy/inputs";
import { certificateFields, stringSetSchema } from "../schemas";
import { nameArgument, spellArgument } from "../../shared/text/naming";

const dateOrLifetimeSchema = z
    .string()
    .refine(
        (text) => parseApiDate(text) !== undefined || tryParseDuration(text) !== undefined,
        'Not a date or duration. Use the form "2027-01-31T12:00:00Z", "2027-01-31" or "90d".',
    );

export const keyAuditSchema = z.object({
    maxAccessKeyExpiration: maxExpirationSchema,
    expire: z.record(z.string(), dateOrLifetimeSchema).default({}),
    remove: stringSetSchema(z.string().min(1)),
    // The account's original keys and policy, as an earlier audit found them.
    record: accountRecordSchema.optional(),
    triggers: z.array(z.string()).default([]),
    ...certificateFields,
});

/** `expire` maps key ids to dates or lifetimes, `remove` lists key ids, and changed `triggers` force a new audit. */
export type KeyAuditInputs = Readonly<z.output<typeof keyAuditSchema>>;

export function checkKeyAudit(inputs: unknown, now: Date, lastInputs: unknown): CheckResult<KeyAuditInputs> {
    return checkInputs(keyAuditSchema, inputs, (planned) => findInputFailures(planned, now, lastInputs));
}

function findInputFailures(
    { expire, remove, maxAccessKeyExpiration: maximum }: PlannedInputs<KeyAuditInputs>,
    now: Date,
    lastInputs: unknown,
): readonly CheckFailure[] {
    if (expire === UNKNOWN) return [];
    const lastExpire = keyAuditSchema.pick({ expire: true }).safeParse(lastInputs).data?.expire ?? {};
    // An unchanged date may have passed since the last deployment, so only new dates must be in the future.
    const newPastDates = Object.entries(expire).filter(
        ([id, date]) =>
            typeof date === "string" && lastExpire[id] !== date && (parseApiDate(date) ?? Infinity) <= now,
    );
    const maximumMs = typeof maximum === "string" ? (tryParseDuration(maximum) ?? Infinity) : Infinity;
    const tooLongLifetimes = Object.entries(expire).filter(
        ([, expiry]) => typeof expiry === "string" && (tryParseDuration(expiry) ?? 0) >= maximumMs,
    );
    const idsInBothLists =
        remove === UNKNOWN ? [] : remove.filter((id) => typeof id === "string" && Object.hasOwn(expire, id));
    return [
        ...newPastDates.map(([id]) => ({
            property: `expire.${id}`,
            reason: "This date is in the past. Use a later date, or remove the key.",
        })),
        ...tooLongLifetimes.map(([id]) => ({
            property: `expire.${id}`,
            reason: `Must be shorter than ${spellArgument("maxAccessKeyExpiration")} (${String(maximum)}).`,
        })),
        ...idsInBothLists.map((id) => ({
            property: "remove",
            reason: `${String(id)} is also in ${nameArgument("expire")}. Remove it from one of them.`,
        })),
    ];
}
