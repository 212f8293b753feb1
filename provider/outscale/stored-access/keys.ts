/** Lists when the OUTSCALE access keys in a stack's state expire, and how each is renewed. */
import { z } from "zod";
import { parseResources, type AccessPart, type StoredResource } from "../../engine/state/stored-resources";
import type { Expiry } from "../../shared/access/gate";
import { DAY_MS, tryParseDuration } from "../../shared/duration";
import {
    describeConfirmation,
    describeDeadline,
    describeHandover,
    formatMinute,
    getDeadline,
    isKeyConfirmed,
} from "../access-key/handover";
import { locatePage } from "../../shared/manual";
import { nameArgument } from "../../shared/text/naming";

const optionalText = z.string().optional().catch(undefined);
const keySchema = z.object({
    accessKeyId: optionalText,
    state: optionalText,
    gone: z.boolean().optional(),
    isEnded: z.boolean().optional(),
    expirationDate: z.string().optional(),
    lifetime: optionalText,
    rotateBefore: optionalText,
    userName: optionalText,
    inUse: z.array(z.string()).optional(),
    previous: z
        .object({ accessKeyId: z.string(), retiresAt: z.string(), expirationDate: z.string().optional() })
        .optional(),
    missedHandover: z.object({ accessKeyId: z.string(), endedAt: z.string() }).optional(),
});
type StoredKey = z.output<typeof keySchema>;
const auditSchema = z.object({
    /** The expiration dates that the KeyAudit set, by key id. */
    dates: z.record(z.string(), z.string()).default({}),
    /** The dates or durations that the program asks for, by key id. */
    expire: z.record(z.string(), z.string()).catch({}),
    remove: z.array(z.string()).catch([]),
    /** When the key expires that Pulumi itself uses. */
    ownEnd: z.string().optional(),
});

const OWN_KEY_RENEWAL =
    "Set a later date in OUTSCALE, or give the stack a new key. Then run `pulumi up --refresh --run-program`.";
const OWN_KEY_RECOVERY = `give the stack a new key of the root user, which Pulumi cannot create: see "An OUTSCALE access key" in ${locatePage("docs/emergency/expired.md")}.`;
/** Stands for the end of a key without an expiration date, as in a certificate. */
const NEVER = "9999-12-31T23:59:59Z";

/** @param resources the OUTSCALE resources of one account */
export function readKeyExpiries(resources: readonly StoredResource[]): readonly Omit<AccessPart, "owner">[] {
    const current = resources.filter(({ isPendingDelete }) => isPendingDelete !== true);
    const keys = parseResources(current, "outscale:AccessKey", keySchema);
    const audits = parseResources(current, "outscale:KeyAudit", auditSchema);
    const managed = keys.parsed.flatMap(({ resource: { name }, owner, state }) => {
        if (state.state === "INACTIVE" && state.isEnded !== true) return [];
        const prefix = `${owner.name}-key-`;
        const label = name.startsWith(prefix) ? name.slice(prefix.length) : undefined;
        const delivery = describeHandover(state.userName, label);
        return [...listCurrentKey(label ?? name, state), ...listEarlierKey(label ?? name, state, delivery)];
    });
    const dated = audits.parsed.flatMap(({ state }) => listDatedKeys(state));
    // An AccountMfa audits the account twice. The later audit, which comes last in the state, has set the dates.
    const ownEnd = audits.parsed.at(-1)?.state.ownEnd;
    return [{ expiries: addOwnKey([...managed, ...dated], ownEnd) }, ...keys.unread, ...audits.unread];
}

/** The state has only the end of Pulumi's own key, so it may be any key that ends then. */
function addOwnKey(expiries: readonly Expiry[], ownEnd: string | undefined): readonly Expiry[] {
    if (ownEnd === undefined) return expiries;
    const mayBeOwn = ({ at, kind }: Expiry): boolean => at === ownEnd && kind === undefined;
    if (!expiries.some(mayBeOwn)) {
        const afterExpiry = `First ${OWN_KEY_RECOVERY} Then run \`pulumi up --refresh --run-program\`.`;
        return [
            ...expiries,
            { what: "the access key that Pulumi uses", at: ownEnd, renewal: OWN_KEY_RENEWAL, afterExpiry },
        ];
    }
    return expiries.map((expiry) => {
        const afterExpiry = `If Pulumi itself uses it, first ${OWN_KEY_RECOVERY} ${expiry.afterExpiry ?? expiry.renewal}`;
        return mayBeOwn(expiry) ? { ...expiry, afterExpiry } : expiry;
    });
}

function listCurrentKey(name: string, key: StoredKey): readonly Expiry[] {
    // An ended key has a finding instead: no step renews it.
    if (key.expirationDate === undefined || key.gone === true || key.isEnded === true) return [];
    const id = key.accessKeyId === undefined ? "" : ` (${key.accessKeyId})`;
    return [{ what: `the access key "${name}"${id}`, at: key.expirationDate, ...describeSteps(key) }];
}

function describeSteps({ lifetime, rotateBefore }: StoredKey): Pick<Expiry, "renewal" | "afterExpiry"> {
    const rotateBeforeMs = tryParseDuration(rotateBefore ?? "");
    if (rotateBeforeMs === undefined) {
        const renewal = `${lifetime === undefined ? `Set a later ${nameArgument("expirationDate")}` : `Raise its ${nameArgument("lifetime")}`}, and run \`pulumi up\`.`;
        return {
            renewal,
            afterExpiry: `${renewal} Every copy of the key then works again. To avoid that, declare a key under another name instead.`,
        };
    }
    const period = rotateBeforeMs < DAY_MS ? rotateBefore : `${Math.floor(rotateBeforeMs / DAY_MS)}d`;
    return {
        renewal: `Run \`pulumi up\` in the last ${String(period)} of its lifetime, and hand out the new key.`,
        afterExpiry: "Run `pulumi up`, and hand out the new key.",
    };
}

function listEarlierKey(name: string, key: StoredKey, delivery: string): readonly Expiry[] {
    const { accessKeyId = "<its id>", previous, missedHandover, inUse } = key;
    const confirmation = describeConfirmation(accessKeyId);
    const afterExpiry = `${delivery} ${confirmation}`;
    const what = `the earlier access key "${name}" (${(previous ?? missedHandover)?.accessKeyId ?? ""})`;
    if (previous === undefined)
        return missedHandover === undefined
            ? []
            : [{ what, kind: "handover", at: missedHandover.endedAt, renewal: afterExpiry }];
    // The key outlives its overlap until a deployment deletes it.
    const [at, earliestEnd] = [previous.expirationDate ?? NEVER, getDeadline(previous)];
    if (!isKeyConfirmed(accessKeyId, inUse)) {
        const renewal = `${delivery} ${describeDeadline(previous)} ${confirmation}`;
        return [{ what, kind: "handover", at, earliestEnd, renewal, afterExpiry }];
    }
    const renewal =
        `Run \`pulumi up\` after ${formatMinute(earliestEnd)}, which deletes it. To revoke it sooner, ` +
        "deactivate and delete it in OUTSCALE, and run `pulumi up --refresh --run-program`.";
    return [{ what, kind: "replaced", at, renewal }];
}

function listDatedKeys({ dates, expire, remove }: z.output<typeof auditSchema>): readonly Expiry[] {
    return Object.entries(dates)
        .filter(([id]) => !remove.includes(id))
        .map(([id, at]) => ({
            what: `the access key ${id}`,
            at,
            renewal:
                tryParseDuration(expire[id] ?? "") === undefined
                    ? `Set a later date for it in ${nameArgument("expire")}, and run \`pulumi up\`.`
                    : `Run \`pulumi up\` in the last third of its duration in ${nameArgument("expire")}.`,
            afterExpiry: `Give its holder another key: an expired one is not extended. Move its id from ${nameArgument("expire")} to ${nameArgument("remove")}, and run \`pulumi up\`.`,
        }));
}
