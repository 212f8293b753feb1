/** Validates the inputs of the AccessKey resource, and fills in the rotation defaults. */
import { z } from "zod";
import { durationField, parseDuration } from "../../shared/duration";
import { checkInputs } from "../../engine/inputs";
import { UNKNOWN, type CheckFailure, type CheckResult, type PlannedInputs } from "../../engine/resource";
import { parseApiDate, isSameInstant } from "../dates";
import { certificateFields } from "../schemas";
import { nameArgument, spellArgument } from "../../shared/text/naming";

/** The tag prefix of a key that is still being created, and whose secret Pulumi has not output yet. */
export const PENDING_TAG_PREFIX = "portcullis-pending ";

/** A date-time with an offset, or a date without a time, which means midnight UTC. */
const dateSchema = z
    .string()
    .refine(
        (text) => parseApiDate(text) !== undefined,
        'Not a date. Use the form "2027-01-31T12:00:00Z", or "2027-01-31" for midnight UTC.',
    );

export const accessKeySchema = z.object({
    userName: z.string().min(1).optional(),
    expirationDate: dateSchema.optional(),
    lifetime: durationField().optional(),
    rotateBefore: durationField().optional(),
    overlap: durationField().optional(),
    state: z.enum(["ACTIVE", "INACTIVE"], "Use ACTIVE or INACTIVE.").default("ACTIVE"),
    tag: z
        .string()
        .refine(
            (tag) => !tag.startsWith(PENDING_TAG_PREFIX),
            `Tags that begin with "${PENDING_TAG_PREFIX}" are reserved for keys that are still being created. Choose another.`,
        )
        .default(""),
    inUse: z.array(z.string()).optional(),
    adoptId: z.string().optional(),
    ...certificateFields,
});

/** The checked inputs. A key with a `lifetime` also has `rotateBefore` and `overlap`, unless `adoptId` is set. */
export type AccessKeyInputs = Readonly<z.output<typeof accessKeySchema>>;

type PlannedKey = PlannedInputs<z.output<typeof accessKeySchema>>;

const lastExpirationSchema = accessKeySchema.pick({ expirationDate: true }).partial();

export function checkAccessKey(
    inputs: unknown,
    now: Date,
    lastInputs: unknown,
): CheckResult<AccessKeyInputs> {
    const { inputs: parsedInputs, failures } = checkInputs(accessKeySchema, inputs, (planned) =>
        findInputFailures(planned, now, lastInputs),
    );
    return { inputs: failures.length > 0 ? parsedInputs : withRotationDefaults(parsedInputs), failures };
}

/** Refuses a permanent key with all the rights of Pulumi's own user, who is often root, unless it is deployed so. */
export function findUnboundedKeyFailures(inputs: PlannedKey, lastInputs: unknown): readonly CheckFailure[] {
    const isUnbounded = (key: object): boolean =>
        ["userName", "lifetime", "expirationDate"].every((name) => Reflect.get(key, name) === undefined);
    const last = z.looseObject({}).catch({}).parse(lastInputs);
    const isDeployedSo = Object.keys(last).length > 0 && isUnbounded(last);
    if (!isUnbounded(inputs) || inputs.adoptId !== undefined || isDeployedSo) return [];
    const reason = `This access key would never expire, and would have all rights of the user that Pulumi deploys as. Set at least one of ${nameArgument("userName")}, ${nameArgument("lifetime")} (such as "90d") and ${nameArgument("expirationDate")}.`;
    return [{ property: "userName", reason }];
}

/** Finds conflicting inputs, and a past expiration date unless the last deployment already had that date. */
function findInputFailures(inputs: PlannedKey, now: Date, lastInputs: unknown): readonly CheckFailure[] {
    const { expirationDate, lifetime, rotateBefore, overlap, adoptId } = inputs;
    const failWith = (property: string, reason: string): readonly CheckFailure[] => [{ property, reason }];
    if (expirationDate !== undefined && lifetime !== undefined) {
        return failWith(
            "lifetime",
            `Cannot be combined with ${nameArgument("expirationDate")}. Remove one of them.`,
        );
    }
    if (typeof expirationDate === "string") {
        const isNewDate = !isSameInstant(
            lastExpirationSchema.safeParse(lastInputs).data?.expirationDate,
            expirationDate,
        );
        if (isNewDate && (parseApiDate(expirationDate) ?? now) <= now) {
            return failWith(
                "expirationDate",
                "This date is in the past, so the key would not work. Use a later date.",
            );
        }
    }
    if (rotateBefore === undefined) {
        if (lifetime !== undefined && adoptId === undefined) {
            const property = overlap === undefined ? "lifetime" : "overlap";
            return checkRotationFitsLifetime(withRotationDefaults(inputs), property);
        }
        if (overlap === undefined) return [];
        const reason =
            adoptId === undefined
                ? `Only keys with a ${nameArgument("lifetime")} are rotated. Set ${nameArgument("lifetime")}, or remove ${nameArgument("overlap")}.`
                : `An adopted key is never rotated, so ${nameArgument("overlap")} has no effect. Remove it.`;
        return failWith("overlap", reason);
    }
    if (adoptId !== undefined) {
        return failWith(
            "rotateBefore",
            "An adopted key is never rotated, because its holder is unknown. Create a new key, hand it out, then remove the adopted one.",
        );
    }
    if (lifetime === undefined) {
        return failWith(
            "rotateBefore",
            `Only keys with a ${nameArgument("lifetime")} are rotated. Set ${nameArgument("lifetime")} instead of a date.`,
        );
    }
    return checkRotationFitsLifetime(inputs, "rotateBefore");
}

/** Requires `rotateBefore` + `overlap` < `lifetime`, so that the previous key is gone before the next rotation. */
function checkRotationFitsLifetime(
    { lifetime, rotateBefore, overlap }: PlannedKey,
    property: "lifetime" | "overlap" | "rotateBefore",
): readonly CheckFailure[] {
    if (typeof lifetime !== "string" || typeof rotateBefore !== "string" || overlap === UNKNOWN) return [];
    const [lifetimeMs, rotateBeforeMs] = [parseDuration(lifetime), parseDuration(rotateBefore)];
    const overlapMs = overlap === undefined ? rotateBeforeMs : parseDuration(overlap);
    if (rotateBeforeMs + overlapMs < lifetimeMs) return [];
    const reason = `${spellArgument("rotateBefore")} (${rotateBefore}) and overlap (${overlap ?? rotateBefore}) together must be shorter than lifetime (${lifetime}). Shorten one of them, or lengthen lifetime.`;
    return [{ property, reason }];
}

/** Defaults `rotateBefore` to a third of `lifetime`, and `overlap` to `rotateBefore`. */
export function withRotationDefaults(inputs: PlannedKey): PlannedKey {
    const { lifetime, adoptId } = inputs;
    if (lifetime === undefined || adoptId !== undefined) return inputs;
    // `parseDuration` returns milliseconds. Dividing by 3 * 1_000 gives a third of the lifetime in seconds.
    const thirdOfLifetime =
        lifetime === UNKNOWN ? UNKNOWN : `${Math.max(1, Math.floor(parseDuration(lifetime) / 3_000))}s`;
    const rotateBefore = inputs.rotateBefore ?? thirdOfLifetime;
    return { ...inputs, rotateBefore, overlap: inputs.overlap ?? rotateBefore };
}
