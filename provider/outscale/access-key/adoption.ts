/**
 * Prevents accidental "revivals" of an adopted (imported) access key. A revival is a change that extends the key's
 * lifetime or reactivates the key.
 */
import { isKnown } from "../../engine/inputs";
import { describeGains } from "../../shared/access/text";
import { PortcullisError } from "../../shared/errors";
import { formatApiDate, optionalExpiration, parseApiDate } from "../dates";
import type { Takeover } from "../takeover";
import type { OutscaleApi } from "../api/client";
import { readPolicy, readPolicyForPlan } from "../policy/account-record";
import { assertWithinMaximum, assertWithoutSecureMode } from "../policy/limits";
import { isExpirationAllowed } from "../policy/trusted-session";
import {
    hasKeyExpired,
    listKeysIfUserExists,
    updateKey,
    type KeySettings,
    type OwnedKey,
} from "./account-keys";
import type { AccessKeyInputs } from "./inputs";
import { computeExpirationDate } from "./timing";
import { toWarnings, type Message } from "../../shared/access/result";
import { nameArgument } from "../../shared/text/naming";

/** The setting that revives a key: a later expiration date (or none), or a switch to ACTIVE. */
export type Revival = "expirationDate" | "state";

export function findRevivals(before: KeySettings, after: KeySettings): readonly Revival[] {
    const newExpiryMs = getExpiryMs(after);
    return [
        ...(newExpiryMs > getExpiryMs(before) ? (["expirationDate"] as const) : []),
        ...(before.state === "INACTIVE" && after.state === "ACTIVE" ? (["state"] as const) : []),
    ];
}

/** Returns the expiration in ms since the epoch, rounded down to the second, or Infinity if the key never expires. */
function getExpiryMs({ expirationDate }: KeySettings): number {
    if (expirationDate === undefined) return Infinity;
    const instant = parseApiDate(expirationDate);
    // An unparsable date counts as long past, so that any other date counts as an extension.
    return instant === undefined ? -Infinity : Date.parse(formatApiDate(instant));
}

/**
 * Throws `AmbiguousMatch` if an adoption would reactivate the key or remove its expiration date. Both can happen by
 * accident, because a declared key is ACTIVE and never expires by default. An explicit later date or lifetime is
 * allowed.
 */
export function refuseRevivalOnAdoption(
    accessKeyId: string,
    live: KeySettings,
    desired: KeySettings,
    now: Date,
): void {
    const formatProblem = (reason: string): string =>
        `Refused to adopt the access key ${accessKeyId}: ${reason}`;
    const revivedSettings = findRevivals(live, desired);
    if (revivedSettings.includes("state")) {
        throw new PortcullisError({
            code: "AmbiguousMatch",
            property: "state",
            problem: formatProblem("it is INACTIVE, and this program would activate it."),
            remedy:
                `Adopt it with ${nameArgument("state", '"INACTIVE"')}. To reactivate the key, change ${nameArgument("state")} in a later deployment, whose ` +
                "preview shows that. Nothing has been changed.",
        });
    }
    const { expirationDate: expiresAt } = live;
    if (expiresAt === undefined || desired.expirationDate !== undefined) return;
    const hasExpired = (parseApiDate(expiresAt) ?? now) <= now;
    throw new PortcullisError({
        code: "AmbiguousMatch",
        property: "expirationDate",
        problem: formatProblem(
            `${hasExpired ? "it expired" : "it expires"} on ${expiresAt}, and without a date it would never expire.`,
        ),
        remedy: hasExpired
            ? `Remove it from the program or, to make it work again, set ${nameArgument("expirationDate")}. Nothing has been changed.`
            : `Set this date in the program (${nameArgument("expirationDate", `"${expiresAt}"`)}), or another one. To let it never expire, remove ` +
              "the date in a later deployment, whose preview shows that. Nothing has been changed.",
    });
}

/** Throws if a later date would let the key outlive the maximum in the account's policy. */
export async function refuseExcessiveExtension(
    api: OutscaleApi,
    live: OwnedKey,
    expirationDate: string | undefined,
    now: Date,
): Promise<void> {
    if (getExpiryMs({ ...live, expirationDate }) <= getExpiryMs(live)) return;
    assertWithinMaximum(
        `extend the access key ${live.accessKeyId}`,
        expirationDate,
        await readPolicy(api),
        now,
    );
}

/** Returns a warning if the program makes a key work again that it has deactivated, or has let expire. */
export function warnOfRevival(
    accessKeyId: string,
    before: KeySettings,
    after: KeySettings,
    now: Date,
): Message | undefined {
    const works = (key: KeySettings): boolean => key.state === "ACTIVE" && getExpiryMs(key) > now.getTime();
    if (works(before) || !works(after)) return undefined;
    return toWarnings([
        `This update makes the access key ${accessKeyId} work again. It was ${describeSettings(before)}. If it was ended on purpose, declare ${nameArgument("state", '"INACTIVE"')}.`,
    ]);
}

export const HOW_TO_CHANGE_DATE =
    "To change or clear a date, use OUTSCALE's `UpdateAccessKey` before the key expires.";

/**
 * Deactivates an adopted key unless Pulumi uses it, restores the original settings that do not revive it, and says what
 * has become of it. A destroy is no exception: a provider cannot tell it from an update that removes the program's last resource.
 * @param mayExtend whether its date is still the one that the program gave it
 */
export async function releaseKey(
    api: OutscaleApi,
    live: OwnedKey,
    original: KeySettings,
    mayExtend: boolean,
    now: Date,
): Promise<Message> {
    const { maxAccessKeyExpirationSeconds: maxSeconds } = await readPolicy(api);
    const isOwn = live.accessKeyId === api.accessKeyId;
    // Nothing would extend Pulumi's own key any more.
    const keepsDate =
        (findRevivals(live, original).includes("expirationDate") && !(isOwn && mayExtend)) ||
        !isExpirationAllowed(original.expirationDate, maxSeconds, now);
    const restored: OwnedKey = {
        ...live,
        state: isOwn ? live.state : "INACTIVE",
        tag: original.tag,
        expirationDate: (keepsDate ? live : original).expirationDate,
    };
    // An update must repeat the date, and the API rejects one that has passed.
    if (!hasKeyExpired(live, now)) await updateKey(api, live, restored, now);
    const outcome = describeLeftKey(api, restored, now);
    return isOwn && restored.expirationDate !== undefined
        ? toWarnings([`${outcome} ${HOW_TO_CHANGE_DATE}`])
        : `${outcome} It is adopted, so it is not deleted.`;
}

/** Says how long a key works that no resource manages any more. */
export function describeLeftKey(api: OutscaleApi, key: OwnedKey, now: Date): string {
    const subject = `The access key ${key.accessKeyId}${key.accessKeyId === api.accessKeyId ? ", which Pulumi itself uses," : ""}`;
    if (hasKeyExpired(key, now)) return `${subject} has expired.`;
    if (key.state === "INACTIVE") return `${subject} is inactive.`;
    return `${subject} still works, and ${key.expirationDate === undefined ? "never expires" : `expires on ${key.expirationDate}`}.`;
}

export function describeSettings({ state, expirationDate }: KeySettings): string {
    return `${state}, ${expirationDate === undefined ? "never expires" : `until ${expirationDate}`}`;
}

export const keyTakeover: Takeover<AccessKeyInputs> = {
    async review(inputs, read, now, declared) {
        if (!isKnown<AccessKeyInputs>(inputs)) return undefined;
        const { adoptId, userName, state } = inputs;
        const expirationDate = computeExpirationDate(inputs, formatApiDate(now));
        const policies = declared.listInputs("outscale:ApiAccessPolicy");
        const secureMode = policies.some((policy) => Reflect.get(policy, "secureMode") === true);
        // The update may relax the policy first. Creating the key checks it again.
        const readLivePolicy = async () =>
            policies.length > 0 ? undefined : read((api) => readPolicyForPlan(api, declared.isDeployment));
        if (adoptId === undefined) {
            const policy = await readLivePolicy();
            assertWithoutSecureMode("create an access key", policy ?? { secureMode });
            if (policy) assertWithinMaximum("create an access key", expirationDate, policy, now);
            return undefined;
        }
        const keys = await read((api) => listKeysIfUserExists(api, userName));
        const live = keys?.find(({ accessKeyId }) => accessKeyId === adoptId);
        if (live === undefined) return undefined;
        const planned = { state, ...optionalExpiration(expirationDate) };
        refuseRevivalOnAdoption(adoptId, live, planned, now);
        if (state === "ACTIVE" && live.isTrusted !== true)
            assertWithoutSecureMode(
                `adopt the access key ${adoptId}`,
                (await readLivePolicy()) ?? { secureMode },
            );
        const changes = [
            ...(live.state === state ? [] : ["deactivates it"]),
            ...(getExpiryMs(planned) < getExpiryMs(live) ? ["shortens its life"] : []),
            ...(getExpiryMs(planned) > getExpiryMs(live) ? ["extends its life"] : []),
        ];
        if (changes.length === 0) return undefined;
        const warning = `Adopting the access key ${adoptId} ${changes.join(" and ")}. Now: ${describeSettings(live)}.`;
        if (state === "INACTIVE" || !changes.includes("extends its life")) return warning;
        const gains = describeGains("the account, by adopted key", [
            { who: adoptId, how: "with a longer life" },
        ]);
        return { ...gains, warnings: [{ text: warning }] };
    },
};
