/**
 * Implements the KeyAudit resource, which finds the access keys and rules that prevent a trusted session: the OUTSCALE
 * mode in which all keys must expire, and only calls that manage access need a client certificate.
 */
import { findChangedProperties } from "../../engine/changes";
import { parseDuration, tryParseDuration } from "../../shared/duration";
import { parseValidItems } from "../../engine/declarations";
import { PortcullisError } from "../../shared/errors";
import { PartialFailure, type Context, type ResourceType } from "../../engine/resource";
import {
    listAllKeys,
    wouldExpireProviderKeySoon,
    hasKeyExpired,
    isExpiringSoon,
    findProviderKeyExpiryProblem,
    refuseIfProviderKey,
    removeKey,
    setExpiration,
    type OwnedKey,
} from "./account-keys";
import { describeLeftKey, findRevivals, HOW_TO_CHANGE_DATE, refuseExcessiveExtension } from "./adoption";
import { readPolicy, type AccountRecord } from "../policy/account-record";
import { readAccess } from "../lockout/account-access";
import { AnswerLost, type OutscaleApi } from "../api/client";
import { formatApiDate, parseApiDate, isSameInstant } from "../dates";
import { getApiForDeletion, notRestoredError } from "../lockout/deletion";
import { checkKeyAudit, keyAuditSchema, type KeyAuditInputs } from "./key-audit-inputs";
import { getResourceApi, getApiForRefresh } from "../lockout/fallback-certificates";
import { toMaxExpirationSeconds } from "../policy/inputs";
import {
    findBlockingKeys,
    findBlockingRules,
    isExpirationAllowed,
    type BlockingKey,
} from "../policy/trusted-session";
import { toWarnings } from "../../shared/access/result";
import { nameArgument } from "../../shared/text/naming";

export interface KeyAuditState extends KeyAuditInputs {
    /** The account's keys (without secrets) and policy, as they were before this resource changed anything. */
    readonly found: AccountRecord;
    /** The keys in `found` and `blocking` that still existed at the last audit. Read them with `storedAuditSchema`. */
    readonly keys?: readonly OwnedKey[] | undefined;
    /** The keys that prevent the account from enabling a trusted session or the maximum key lifetime. */
    readonly blocking: readonly BlockingKey[];
    /** The rules that prevent a trusted session, each with its id and criteria. */
    readonly blockingRules: readonly string[];
    /** The expiration dates that this resource set, ISO 8601, by key id. */
    readonly dates: Readonly<Record<string, string>>;
    /** When the access key that the provider itself uses expires, ISO 8601. Absent if that key never expires. */
    readonly ownEnd?: string | undefined;
}

/** Audits the account on create, update and refresh. Changes only the keys listed in `expire` and `remove`. */
export const keyAudit: ResourceType<KeyAuditInputs, KeyAuditState, OutscaleApi> = {
    token: "outscale:KeyAudit",
    schema: keyAuditSchema,

    check: checkKeyAudit,

    diff(state, inputs, now) {
        const changed: string[] = findChangedProperties(state, inputs, [
            "maxAccessKeyExpiration",
            "expire",
            "remove",
            "record",
            "triggers",
            "clientCertificates",
        ]);
        // When a key is about to expire, force an update. The update extends the key or reports the problem.
        const isProviderKeyExpiring = state.ownEnd !== undefined && isExpiringSoon(state.ownEnd, now);
        if (isProviderKeyExpiring || Object.keys(state.dates).some((id) => isExtensionDue(state, id, now)))
            changed.push("dates");
        return { changed, replaces: [] };
    },

    async create(inputs, context) {
        const api = getResourceApi(context, inputs);
        const keys = await listAllKeys(api);
        const originalRecord = inputs.record ?? { keys, policy: await readPolicy(api) };
        const initialState = { found: originalRecord, dates: {}, expire: {}, triggers: [] };
        return { id: RESOURCE_ID, state: await applyKeyChanges(api, keys, inputs, initialState, context) };
    },

    async read(id, state, context) {
        const api = await getApiForRefresh(context, state);
        const findings = await auditAccount(api, await listAllKeys(api), state, context.now());
        const { ownEnd: _staleOwnEnd, ...rest } = state;
        return { id, state: { ...rest, ...findings } };
    },

    async update(_id, state, inputs, context) {
        const api = getResourceApi(context, inputs, state);
        return applyKeyChanges(api, await listAllKeys(api), inputs, state, context);
    },

    async delete(_id, state, context) {
        const api = getApiForDeletion(context, state);
        if (Object.keys(state.dates).length === 0) return;
        const now = context.now();
        const [keys, policy] = await Promise.all([listAllKeys(api), readPolicy(api)]);
        const { maxAccessKeyExpirationSeconds } = policy;
        const otherAudits = parseValidItems(keyAuditSchema, context.declared.listInputs(keyAudit.token));
        const restorable = keys.flatMap((key) => {
            const appliedDate = state.dates[key.accessKeyId];
            const originalKey = state.found.keys.find(({ accessKeyId }) => accessKeyId === key.accessKeyId);
            // Skip a key if this resource did not set its date, if the date was changed since, or if the key has
            // expired.
            if (appliedDate === undefined || originalKey === undefined) return [];
            if (!isSameInstant(key.expirationDate, appliedDate) || hasKeyExpired(key, now)) return [];
            const date = originalKey.expirationDate;
            if (isSameInstant(date, appliedDate) || wouldExpireProviderKeySoon(api, key, date, now))
                return [];
            if (!isExpirationAllowed(date, maxAccessKeyExpirationSeconds, now)) return [];
            // Nothing would extend Pulumi's own key any more.
            const isExtended = findRevivals(key, { ...key, expirationDate: date }).length > 0;
            return isExtended && key.accessKeyId !== api.accessKeyId ? [] : [{ key, date }];
        });
        const toRestore = restorable.filter(
            ({ key, date }) => !isRestoredByOtherAudit(otherAudits, key.accessKeyId, date),
        );
        for (const { key, date } of toRestore) await setExpiration(api, key, date, now);
        const left = keys
            .filter(
                ({ accessKeyId: id }) => id in state.dates && !otherAudits.some(({ expire }) => id in expire),
            )
            .filter((key) => !toRestore.some((each) => each.key === key && each.date === undefined))
            .map((key) => ({
                ...key,
                expirationDate: toRestore.find((each) => each.key === key)?.date ?? key.expirationDate,
            }))
            .map((key) => describeLeftKey(api, key, now));
        if (left.length > 0)
            context.log?.(
                toWarnings([
                    `The keys in ${nameArgument("expire")} are no longer extended, and their dates are not lifted. ${left.join(" ")} ${HOW_TO_CHANGE_DATE}`,
                ]),
            );
    },
};

const RESOURCE_ID = "keys";

/**
 * Checks whether another KeyAudit now manages this key's expiration date, and so will restore the date later. Throws if
 * that audit manages the date but has no record of the original date.
 */
function isRestoredByOtherAudit(
    otherAudits: readonly KeyAuditInputs[],
    accessKeyId: string,
    date: string | undefined,
): boolean {
    const otherAudit = otherAudits.find(({ expire }) => Object.hasOwn(expire, accessKeyId));
    if (otherAudit === undefined) return false;
    const recordedKey = otherAudit.record?.keys.find((key) => key.accessKeyId === accessKeyId);
    if (recordedKey !== undefined && isSameInstant(recordedKey.expirationDate, date)) return true;
    const conflict = "sets it under another name, and that resource has no record of the original date";
    throw notRestoredError(`The expiration date of the access key ${accessKeyId}`, conflict);
}

/** Checks whether a key whose `expire` is a duration is in the last third of that duration, and so needs extending. */
function isExtensionDue(
    { expire, dates }: Pick<KeyAuditState, "expire" | "dates">,
    id: string,
    now: Date,
): boolean {
    const lifetimeMs = tryParseDuration(expire[id] ?? "");
    const date = dates[id];
    if (lifetimeMs === undefined || date === undefined) return false;
    const expiresAtMs = Date.parse(date);
    return now.getTime() >= expiresAtMs - lifetimeMs / 3 && now.getTime() < expiresAtMs;
}

/** Applies `expire` and `remove`, and returns the new state. `keys` are the account's keys before any change. */
async function applyKeyChanges(
    api: OutscaleApi,
    keys: readonly OwnedKey[],
    inputs: KeyAuditInputs,
    lastState: Pick<KeyAuditState, "found" | "dates" | "expire" | "triggers">,
    context: Context<OutscaleApi>,
): Promise<KeyAuditState> {
    const now = context.now();
    // Validate all key ids before the first change, so that a wrong id leaves nothing half done.
    for (const id of inputs.remove) refuseIfProviderKey(api, id, "delete");
    const plannedDates = planExpirationDates(api, keys, inputs, lastState, now);
    const changedDates = plannedDates.filter(({ key, date }) => !isSameInstant(key.expirationDate, date));
    for (const { key, date } of changedDates) await refuseExcessiveExtension(api, key, date, now);
    const keysToRemove = keys.filter(({ accessKeyId }) => inputs.remove.includes(accessKeyId));
    // Forget a key that has ended and left `expire`: there is nothing to restore, or to report.
    const isTracked = (id: string): boolean =>
        Object.hasOwn(inputs.expire, id) ||
        keys.some((key) => key.accessKeyId === id && !hasKeyExpired(key, now));
    const dates = Object.fromEntries(Object.entries(lastState.dates).filter(([id]) => isTracked(id)));
    const expire: Record<string, string> = { ...lastState.expire };
    const isRecorded = ({ accessKeyId }: OwnedKey): boolean =>
        lastState.found.keys.some((key) => key.accessKeyId === accessKeyId);
    const unrecordedKeys = plannedDates.map(({ key }) => key).filter((key) => !isRecorded(key));
    const found = { ...lastState.found, keys: [...lastState.found.keys, ...unrecordedKeys] };
    try {
        for (const planned of plannedDates) {
            const { accessKeyId } = planned.key;
            try {
                if (changedDates.includes(planned)) await setExpiration(api, planned.key, planned.date, now);
            } catch (error) {
                // The date may have been set despite the lost response, so record it.
                if (error instanceof AnswerLost) dates[accessKeyId] = planned.date;
                throw error;
            }
            dates[accessKeyId] = planned.date;
            expire[accessKeyId] = planned.requested;
        }
        for (const { accessKeyId, userName } of keysToRemove)
            await removeKey(api, accessKeyId, userName, now);
        const currentKeys = changedDates.length + keysToRemove.length > 0 ? await listAllKeys(api) : keys;
        // An audit that only reports does not fail when the provider's own key is about to expire.
        const isReportOnly = plannedDates.length + inputs.remove.length === 0 && inputs.record === undefined;
        const expiryProblem = isReportOnly ? undefined : findProviderKeyExpiryProblem(api, currentKeys, now);
        if (expiryProblem !== undefined) throw providerKeyExpiringError(expiryProblem);
        const findings = await auditAccount(api, currentKeys, { ...inputs, found }, now);
        // A key that leaves `triggers` is about to be deleted, after this audit. Until then, its own resource lists it.
        const leaving = lastState.triggers.filter((id) => !inputs.triggers.includes(id));
        const staying = findings.keys.filter(({ accessKeyId }) => !leaving.includes(accessKeyId));
        return { ...inputs, found, dates, ...findings, keys: staying };
    } catch (error) {
        // Save the dates set so far in state, so that deleting the resource names those keys.
        const partialState = {
            ...inputs,
            expire,
            found,
            keys: filterRecorded(keys, found.keys),
            dates,
            blocking: [],
            blockingRules: [],
        };
        throw new PartialFailure(RESOURCE_ID, partialState, error);
    }
}

/**
 * Returns the expiration date for each key in `expire`. The date that was set last time is kept, unless the key's entry
 * in `expire` has changed or the key is due for extension.
 */
export function planExpirationDates(
    api: OutscaleApi,
    keys: readonly OwnedKey[],
    { expire }: Pick<KeyAuditInputs, "expire">,
    lastState: Pick<KeyAuditState, "dates" | "expire">,
    now: Date,
): readonly { readonly key: OwnedKey; readonly requested: string; readonly date: string }[] {
    return Object.entries(expire).flatMap(([id, requested]) => {
        const key = keys.find(({ accessKeyId }) => accessKeyId === id);
        const appliedDate = lastState.dates[id];
        if (key === undefined) {
            // The key was deleted after this resource set its date, so there is nothing to do.
            if (appliedDate !== undefined) return [];
            throw unknownKeyError(id);
        }
        if (hasKeyExpired(key, now)) {
            // The key expired on the date that this resource set. It stays expired, and blocks nothing.
            if (appliedDate !== undefined && lastState.expire[id] === requested) return [];
            throw expiredKeyError(key);
        }
        // Somebody else has brought its end forward, which stays so until its entry changes.
        const isEnded =
            appliedDate !== undefined &&
            findRevivals(key, { ...key, expirationDate: appliedDate }).length > 0;
        if (isEnded && lastState.expire[id] === requested) return [];
        // The provider's own key is also extended once it has less than 7 days left.
        const needsNoExtension =
            !isExtensionDue(lastState, id, now) &&
            findProviderKeyExpiryProblem(api, [key], now) === undefined;
        const reusedDate = lastState.expire[id] === requested && needsNoExtension ? appliedDate : undefined;
        return [{ key, requested, date: reusedDate ?? resolveExpirationDate(requested, now) }];
    });
}

function providerKeyExpiringError(expiryProblem: string): PortcullisError {
    return new PortcullisError({
        code: "Lockout",
        problem: `Refused to continue: ${expiryProblem}`,
        remedy:
            `Extend it with a duration in ${nameArgument("expire")}, or configure another key of the root user for the provider. ` +
            "Changes that this resource has already made remain.",
    });
}

/** Returns the keys and rules that currently prevent a trusted session, and the expiration of the provider's key. */
async function auditAccount(
    api: OutscaleApi,
    keys: readonly OwnedKey[],
    { maxAccessKeyExpiration, found }: Pick<KeyAuditState, "maxAccessKeyExpiration" | "found">,
    now: Date,
): Promise<Pick<KeyAuditState, "blocking" | "blockingRules" | "ownEnd"> & { keys: readonly OwnedKey[] }> {
    const { rules } = await readAccess(api, []);
    const blocking = findBlockingKeys(keys, toMaxExpirationSeconds(maxAccessKeyExpiration), now);
    const ownEnd = keys.find(({ accessKeyId }) => accessKeyId === api.accessKeyId)?.expirationDate;
    const recorded = filterRecorded(keys, [...found.keys, ...blocking]);
    return {
        keys: recorded,
        blocking,
        blockingRules: findBlockingRules(rules),
        ...(ownEnd === undefined ? {} : { ownEnd }),
    };
}

/** Leaves out tags, and keys that the state does not name yet: they could reveal another resource's secret argument. */
function filterRecorded(
    keys: readonly OwnedKey[],
    recorded: readonly Pick<OwnedKey, "accessKeyId">[],
): OwnedKey[] {
    const ids = new Set(recorded.map(({ accessKeyId }) => accessKeyId));
    return keys.filter(({ accessKeyId }) => ids.has(accessKeyId)).map(({ tag: _tag, ...key }) => key);
}

function resolveExpirationDate(requested: string, now: Date): string {
    const instant = parseApiDate(requested) ?? new Date(now.getTime() + parseDuration(requested, "expire"));
    return formatApiDate(instant);
}

function unknownKeyError(accessKeyId: string): PortcullisError {
    return new PortcullisError({
        code: "AmbiguousMatch",
        property: "expire",
        problem: `${nameArgument("expire")} names the access key ${accessKeyId}, but that key belongs to neither the root user nor any EIM user of the account.`,
        remedy: "Correct the id, or remove it. Nothing has been changed.",
    });
}

/** An expired key is never extended: that would silently readmit anyone who still has a copy of it. */
function expiredKeyError({ accessKeyId, expirationDate }: OwnedKey): PortcullisError {
    return new PortcullisError({
        code: "AmbiguousMatch",
        property: "expire",
        problem: `${nameArgument("expire")} names the access key ${accessKeyId}, which expired on ${expirationDate ?? ""}. Setting a new date would reactivate it for anyone who has a copy.`,
        remedy:
            `Remove it from ${nameArgument("expire")}: ${nameArgument("trustedSession")} ignores expired keys. To delete the key, add it to ${nameArgument("remove")}. ` +
            "Nothing has been changed.",
    });
}
