/** Says what a planned change of an access key gives or takes: a key that works, another user, or a longer life. */
import { z } from "zod";
import { hasUnknown, isKnown } from "../../engine/inputs";
import { UNKNOWN, type UncheckedInputs } from "../../engine/resource";
import { tryParseDuration } from "../../shared/duration";
import { ownedKeySchema } from "../policy/account-record";
import { describeOwner } from "../policy/trusted-session";
import { findRevivals } from "./adoption";
import { accessKeySchema, checkAccessKey, type AccessKeyInputs } from "./inputs";
import { keyAuditSchema } from "./key-audit-inputs";
import { computeExpirationDate, type KeyExpiry, type KeyRotation } from "./timing";
import { nameArgument } from "../../shared/text/naming";

/** The rows for one caller. Neither quotes a deployed argument, which may have been secret. */
export interface KeyChange {
    readonly who: string;
    readonly gain?: string | undefined;
    readonly loss?: string | undefined;
}

/** Fails for a key that a refresh found deleted. */
const keySchema = accessKeySchema
    .pick({
        userName: true,
        state: true,
        expirationDate: true,
        lifetime: true,
        rotateBefore: true,
        overlap: true,
    })
    .extend({
        accessKeyId: z.string(),
        since: z.string(),
        found: z.unknown().optional(),
        isEnded: z.boolean().optional(),
        gone: z.literal(false).optional(),
    });
const auditSchema = keyAuditSchema.pick({ expire: true, remove: true }).extend({
    dates: keyAuditSchema.shape.expire,
    found: z.object({ keys: z.array(ownedKeySchema) }),
});

const toMs = (duration: unknown): number =>
    (typeof duration === "string" ? tryParseDuration(duration) : undefined) ?? 0;

/** A rotation is no change. An adopted key works before its resource does. A deleted key counts as not deployed. */
export function describeKeyChange(
    outputs: unknown,
    inputs: UncheckedInputs | undefined,
    now: Date,
): Omit<KeyChange, "who"> {
    const stored = keySchema.safeParse(outputs).data;
    const before = stored?.state === "ACTIVE" ? stored : undefined;
    const loss = before && `with the id ${before.accessKeyId}`;
    if (inputs === undefined && before?.found !== undefined)
        return { loss: `${String(loss)}, unless Pulumi uses it` };
    if (inputs === undefined || inputs.state === "INACTIVE") return { loss };
    if (stored === undefined && inputs.adoptId !== undefined) return {};
    const { inputs: after, failures } = checkAccessKey(inputs, now, outputs);
    if (failures.length > 0) return {};
    if (!isKnown<AccessKeyInputs>(after)) return { gain: "with settings that are not known yet" };
    const { userName, lifetime, expirationDate } = after;
    const user = userName === undefined ? "the user that Pulumi deploys as" : describeOwner(userName);
    const life = lifetime ? `for ${lifetime}` : expirationDate ? `until ${expirationDate}` : "without expiry";
    if (stored === undefined || stored.userName !== userName)
        return { loss: stored?.found === undefined ? loss : undefined, gain: `as ${user}, ${life}` };
    if (stored.isEnded === true) return {};
    if (before === undefined) return { gain: `reactivated, as ${user}, ${life}` };
    const isRotated = after.rotateBefore !== undefined && before.found === undefined;
    const isLonger =
        endsLater(before.expirationDate, computeExpirationDate(after, before.since)) ||
        // With rotations, a key that had a last day has successors.
        (isRotated && before.expirationDate !== undefined && computeLife(after) > computeLife(before));
    return isLonger
        ? {
              gain: `with a longer life, ${life}${inputs.overlap === undefined ? "" : `, overlap ${String(after.overlap)}`}`,
          }
        : {};
}

/** A rotated key works until the overlap ends, or until it expires. Returns 0 for one that is not rotated. */
function computeLife({ lifetime, rotateBefore, overlap }: KeyExpiry & KeyRotation): number {
    return toMs(lifetime) - Math.max(0, toMs(rotateBefore) - toMs(overlap));
}

function endsLater(before: string | undefined, after: string | undefined): boolean {
    return (
        findRevivals({ state: "ACTIVE", expirationDate: before }, { state: "ACTIVE", expirationDate: after })
            .length > 0
    );
}

/** Completes `start` with the planned duration, if that is longer than the deployed one, or not known. */
export function describeLonger(start: string, before: unknown, after: unknown): string | undefined {
    if (after === UNKNOWN) return `${start} a time that is not known yet`;
    return toMs(after) > toMs(before) ? `${start} ${String(after)}` : undefined;
}

/** Compares the `expire` and `remove` of a KeyAudit with its state. A duration starts again, so it outlasts any date. */
export function listAuditChanges(outputs: unknown, inputs: UncheckedInputs, now: Date): readonly KeyChange[] {
    const before = auditSchema.safeParse(outputs).data;
    const after = auditSchema.pick({ expire: true, remove: true }).safeParse(inputs).data;
    if (hasUnknown([inputs.expire, inputs.remove]))
        return [{ who: `the keys in ${nameArgument("expire")}`, gain: "with dates that are not known yet" }];
    const removed = (after?.remove ?? []).filter((id) => before?.remove.includes(id) !== true);
    const extended = Object.entries(after?.expire ?? {}).filter(([id, end]) => {
        if (before === undefined || before.expire[id] === end) return false;
        const found = before.found.keys.find(({ accessKeyId }) => accessKeyId === id);
        // A key that the audit has not seen may end sooner than that.
        const date = before.dates[id] ?? (found ? found.expirationDate : now.toISOString());
        return toMs(end) > 0
            ? date !== undefined && toMs(end) > toMs(before.expire[id])
            : endsLater(date, end);
    });
    return [
        ...removed.map((id) => ({ who: `key ${id}`, loss: "which is deleted" })),
        ...extended.map(([id, end]) => ({
            who: `key ${id}`,
            gain: `with a longer life, ${toMs(end) > 0 ? "for" : "until"} ${end}`,
        })),
    ];
}
