/** Lists, creates, updates and removes OUTSCALE access keys, and protects the key that the provider itself uses. */
import { PortcullisError } from "../../shared/errors";
import { splitIntoBatches } from "../../shared/group-by";
import { isPermissionDenied, OutscaleError } from "../api/errors";
import type { AccessKey, AccessKeySecretKey, User } from "../api/calls";
import type { CallOptions, OutscaleApi } from "../api/client";
import { deleteOnce } from "../api/exactly-once";
import { optionalExpiration, parseApiDate } from "../dates";
import { nameSetting } from "../../shared/text/naming";

/** The name of the EIM (OUTSCALE's IAM) user that owns a key. Undefined means the caller, which is usually root. */
export type KeyOwner = string | undefined;

/** An access key with its owner, which the API's responses do not include. */
export interface OwnedKey {
    /** 20 capital letters and digits. */
    readonly accessKeyId: string;
    /** The EIM user that owns the key; absent for root. */
    readonly userName?: string | undefined;
    /** Whether the key is enabled. */
    readonly state: KeyState;
    /** The key's tag; absent if it has none. */
    readonly tag?: string | undefined;
    /** ISO 8601 in UTC; absent if the key never expires. */
    readonly expirationDate?: string | undefined;
    /** When the key was created, ISO 8601 in UTC. */
    readonly creationDate?: string | undefined;
    /** Set if the key expires and was made in Cockpit, after multi-factor sign-in. No other works in the secure mode. */
    readonly isTrusted?: boolean | undefined;
}

export type KeyState = "ACTIVE" | "INACTIVE";

/** The settings that an update always sends together. If an update omits the date, the key never expires. */
export interface KeySettings {
    readonly state: KeyState;
    readonly tag?: string | undefined;
    readonly expirationDate?: string | undefined;
}

function toOwnedKey(key: AccessKey, userName: KeyOwner): OwnedKey {
    // An unparsable date is passed on unchanged, so that messages can show it and checks can reject it.
    const normalizeDate = (text: string | undefined) => parseApiDate(text ?? "")?.toISOString() ?? text;
    const creationDate = normalizeDate(key.CreationDate);
    return {
        accessKeyId: key.AccessKeyId,
        ...(userName === undefined ? {} : { userName }),
        state: key.State === "INACTIVE" ? "INACTIVE" : "ACTIVE",
        ...(key.Tag === undefined || key.Tag === "" ? {} : { tag: key.Tag }),
        ...optionalExpiration(normalizeDate(key.ExpirationDate)),
        ...(creationDate === undefined ? {} : { creationDate }),
        ...(key.Trusted === true && { isTrusted: true }),
    };
}

export async function listUserKeys(
    api: OutscaleApi,
    userName: KeyOwner,
    options: CallOptions = {},
): Promise<readonly OwnedKey[]> {
    const { AccessKeys } = await api.call("ReadAccessKeys", buildUserParam(userName), options);
    return AccessKeys.map((key) => toOwnedKey(key, userName));
}

/** Limits concurrent calls, so that an account with many users is not throttled. */
const MAX_CONCURRENT_CALLS = 8;

/** Lists each EIM user once. Pages may overlap, because it is undocumented whether `FirstItem` counts from 0 or 1. */
async function listUsers(api: OutscaleApi): Promise<readonly User[]> {
    const users = new Map<string, User>();
    for (;;) {
        const previousCount = users.size;
        const page = await api.call("ReadUsers", previousCount === 0 ? {} : { FirstItem: previousCount });
        for (const user of page.Users) users.set(user.UserId, user);
        if (!page.HasMoreItems) return [...users.values()];
        if (users.size === previousCount) {
            throw new PortcullisError({
                code: "ServiceError",
                problem: `ReadUsers reports more than ${previousCount} users, but does not return the others.`,
                remedy: "Run again. If it keeps failing, report it to OUTSCALE Support.",
            });
        }
    }
}

export interface VisibleKeys {
    readonly keys: readonly OwnedKey[];
    /** The calling EIM user, or absent if root is calling. If it is set, `keys` lacks root's keys. */
    readonly caller?: string | undefined;
}

/** Lists the keys of root and of every EIM user, as far as the caller can see them. */
export async function listVisibleKeys(api: OutscaleApi): Promise<VisibleKeys> {
    const users = await listUsers(api);
    // Without a user name, the API returns the caller's keys.
    const callerKeys = await listUserKeys(api, undefined);
    const eimUserKeys: OwnedKey[] = [];
    for (const batch of splitIntoBatches(users, MAX_CONCURRENT_CALLS)) {
        const keyLists = await Promise.all(batch.map(({ UserName }) => listUserKeys(api, UserName)));
        eimUserKeys.push(...keyLists.flat());
    }
    const isCallerKey = (key: OwnedKey): boolean =>
        callerKeys.some(({ accessKeyId }) => accessKeyId === key.accessKeyId);
    const caller = eimUserKeys.find(isCallerKey)?.userName;
    return caller === undefined ? { keys: [...callerKeys, ...eimUserKeys] } : { keys: eimUserKeys, caller };
}

/** Lists every key of root and of every EIM user. Throws if the caller is an EIM user, who cannot see root's keys. */
export async function listAllKeys(api: OutscaleApi): Promise<readonly OwnedKey[]> {
    const { keys, caller } = await listVisibleKeys(api);
    if (caller === undefined) return keys;
    throw new PortcullisError({
        code: "InvalidConfiguration",
        property: "accessKeyId",
        problem: `The provider uses an access key of the EIM user ${caller}, which cannot read the root user's keys.`,
        remedy: "Configure an access key of the root user. Nothing has been changed.",
    });
}

/** Lists a user's keys, or returns an empty list if that user no longer exists. */
export async function listKeysIfUserExists(
    api: OutscaleApi,
    userName: KeyOwner,
    options: CallOptions = {},
): Promise<readonly OwnedKey[]> {
    try {
        return await listUserKeys(api, userName, options);
    } catch (error) {
        // The error code for an unknown user is undocumented, so check whether the user exists.
        if (userName === undefined || !(error instanceof OutscaleError)) throw error;
        if (error.status === 401 || error.status === 403) throw error;
        if ((await listUsers(api)).some(({ UserName }) => UserName === userName)) throw error;
        return [];
    }
}

/**
 * Call this when a key was not found. Throws if the key may belong to root (`userName` is unset) and the caller is an
 * EIM user. An EIM user cannot see root's keys, so the key may still exist.
 */
export async function refuseIfRootKeysHidden(api: OutscaleApi, userName: KeyOwner): Promise<void> {
    if (userName !== undefined) return;
    const { caller } = await listVisibleKeys(api);
    if (caller === undefined) return;
    throw new PortcullisError({
        code: "InvalidConfiguration",
        property: "accessKeyId",
        problem: `The provider uses an access key of the EIM user ${caller}, who does not own the key of this resource and cannot read the root user's keys.`,
        remedy:
            "Configure an access key of the owner of the resource's key. If this EIM user was the owner, the key no longer exists: remove the resource " +
            "with `pulumi state delete`. Nothing has been changed.",
    });
}

/** Creates a key. Its secret appears only in this response. */
export async function createKey(
    api: OutscaleApi,
    userName: KeyOwner,
    { tag, expirationDate }: { readonly tag: string; readonly expirationDate: string | undefined },
): Promise<AccessKeySecretKey> {
    const { AccessKey } = await api.call("CreateAccessKey", {
        Tag: tag,
        ...(expirationDate === undefined ? {} : { ExpirationDate: expirationDate }),
        ...buildUserParam(userName),
    });
    return AccessKey;
}

/** Sets a key's state, tag and expiration date. `key` describes the key before the update. */
export async function updateKey(
    api: OutscaleApi,
    key: Pick<OwnedKey, "accessKeyId" | "userName" | "expirationDate">,
    { state, tag, expirationDate }: KeySettings,
    now: Date,
): Promise<void> {
    if (state === "INACTIVE") refuseIfProviderKey(api, key.accessKeyId, "deactivate");
    refuseEarlyProviderKeyExpiry(api, key, expirationDate, now);
    await api.call("UpdateAccessKey", {
        AccessKeyId: key.accessKeyId,
        State: state,
        ...buildExpirationParam(key.accessKeyId, expirationDate),
        ...(tag === undefined || tag === "" ? { ClearTag: true } : { Tag: tag }),
        ...buildUserParam(key.userName),
    });
}

/** Sets only a key's expiration date, and leaves its state and tag unchanged. */
export async function setExpiration(
    api: OutscaleApi,
    key: Pick<OwnedKey, "accessKeyId" | "userName" | "expirationDate">,
    expirationDate: string | undefined,
    now: Date,
): Promise<void> {
    refuseEarlyProviderKeyExpiry(api, key, expirationDate, now);
    await api.call("UpdateAccessKey", {
        AccessKeyId: key.accessKeyId,
        ...buildExpirationParam(key.accessKeyId, expirationDate),
        ...buildUserParam(key.userName),
    });
}

function buildExpirationParam(
    accessKeyId: string,
    expirationDate: string | undefined,
): { ExpirationDate: string } | { ClearExpirationDate: true } {
    if (expirationDate === undefined) return { ClearExpirationDate: true };
    const instant = parseApiDate(expirationDate);
    if (instant !== undefined) return { ExpirationDate: instant.toISOString() };
    throw new PortcullisError({
        code: "ServiceError",
        problem: `The expiration date of the access key ${accessKeyId} cannot be read (${expirationDate}), and a change without it would make the key permanent.`,
        remedy: "Set the key's date by hand, run `pulumi refresh`, then run again. This change was not made.",
    });
}

/** Deactivates and deletes a key, if it exists. */
export async function removeKey(
    api: OutscaleApi,
    accessKeyId: string,
    userName: KeyOwner,
    now: Date,
): Promise<void> {
    const readLiveKey = async (): Promise<OwnedKey | undefined> =>
        (await listKeysIfUserExists(api, userName)).find((key) => key.accessKeyId === accessKeyId);
    const live = await readLiveKey();
    if (live === undefined) return;
    refuseIfProviderKey(api, accessKeyId, "delete");
    const deleteKey = (): Promise<void> =>
        deleteOnce({
            remove: () =>
                api.call("DeleteAccessKey", { AccessKeyId: accessKeyId, ...buildUserParam(userName) }),
            exists: async () => (await readLiveKey()) !== undefined,
        });
    // An active key is normally deactivated first. For an expired key, that update would resend a date in the past, so
    // try to delete the key directly. If OUTSCALE refuses, fall back to deactivating it.
    if (live.state === "ACTIVE" && hasKeyExpired(live, now)) {
        try {
            await deleteKey();
            return;
        } catch (error) {
            if (!(error instanceof OutscaleError)) throw error;
        }
    }
    if (live.state === "ACTIVE") await updateKey(api, live, { ...live, state: "INACTIVE" }, now);
    await deleteKey();
}

/** Checks whether a key's expiration date has passed. Returns false for an unparsable date. */
export function hasKeyExpired({ expirationDate }: Pick<OwnedKey, "expirationDate">, now: Date): boolean {
    return expirationDate !== undefined && Date.parse(expirationDate) <= now.getTime();
}

export function isKeyValid(key: KeySettings, now: Date): boolean {
    return key.state === "ACTIVE" && !hasKeyExpired(key, now);
}

/** The provider's own key must stay valid this long, so that the user has time to configure another key. */
const PROVIDER_KEY_MIN_LIFETIME_MS = 7 * 86_400_000;

/** Checks whether the date is less than 7 days away, which is too soon for the provider's own key to expire. */
export function isExpiringSoon(expirationDate: string, now: Date): boolean {
    return Date.parse(expirationDate) < now.getTime() + PROVIDER_KEY_MIN_LIFETIME_MS;
}

/** Checks whether `newDate` would cut the remaining life of the provider's own key to less than 7 days. */
export function wouldExpireProviderKeySoon(
    api: OutscaleApi,
    { accessKeyId, expirationDate: currentDate }: Pick<OwnedKey, "accessKeyId" | "expirationDate">,
    newDate: string | undefined,
    now: Date,
): boolean {
    if (accessKeyId !== api.accessKeyId || newDate === undefined) return false;
    const isSooner = currentDate === undefined || Date.parse(newDate) < Date.parse(currentDate);
    return isSooner && isExpiringSoon(newDate, now);
}

function refuseEarlyProviderKeyExpiry(
    api: OutscaleApi,
    key: Pick<OwnedKey, "accessKeyId" | "expirationDate">,
    newDate: string | undefined,
    now: Date,
): void {
    if (!wouldExpireProviderKeySoon(api, key, newDate, now)) return;
    throw new PortcullisError({
        code: "Lockout",
        problem: `Refused to let the access key ${key.accessKeyId} expire on ${newDate ?? ""}: the provider itself uses it, and that is less than 7 days away.`,
        remedy: "Set a later date, or configure another key of this account for the provider. This change was not made.",
    });
}

/** Returns a message if the provider's own key expires in less than 7 days. */
export function findProviderKeyExpiryProblem(
    api: OutscaleApi,
    keys: readonly OwnedKey[],
    now: Date,
): string | undefined {
    const providerKey = keys.find(({ accessKeyId }) => accessKeyId === api.accessKeyId);
    const expiresAt = providerKey?.expirationDate;
    if (expiresAt === undefined || !isExpiringSoon(expiresAt, now)) return undefined;
    return `The access key ${api.accessKeyId}, which the provider itself uses, expires on ${expiresAt}, in less than 7 days.`;
}

/** Refuses to deactivate or delete the key that signs the provider's calls, which would lock the provider out. */
export function refuseIfProviderKey(
    api: OutscaleApi,
    accessKeyId: string,
    action: "deactivate" | "delete",
): void {
    if (accessKeyId !== api.accessKeyId) return;
    throw new PortcullisError({
        code: "Lockout",
        problem: `Refused to ${action} the access key ${accessKeyId}: the provider itself uses it.`,
        remedy:
            `Configure another key of this account for the provider (\`${nameSetting("accessKeyId")}\` with \`${nameSetting("secretKeyId")}\`, ` +
            "or another profile) and run again. This change was not made.",
    });
}

const MAX_TEST_ATTEMPTS = 3;

/**
 * Tests a new key, and returns the error if the key does not work. A new key may take a moment to become valid, so the
 * test makes three attempts in three seconds. OUTSCALE would block the caller after a fourth failure.
 */
export async function findKeyFailure(
    api: OutscaleApi,
    key: { readonly accessKeyId: string; readonly secretKey: string },
    sleep: (ms: number) => Promise<void>,
): Promise<PortcullisError | undefined> {
    for (let attempt = 1; ; attempt += 1) {
        // Each attempt needs a new client, because a client stops calling once its key has been rejected.
        const keyClient = api.withAccessKey({ accessKey: key.accessKeyId, secretKey: key.secretKey });
        try {
            await keyClient.call("ReadAccessKeys", {});
            return undefined;
        } catch (error) {
            // A permission error shows that the key was authenticated.
            if (isPermissionDenied(error)) return undefined;
            if (!(error instanceof PortcullisError)) throw error;
            if (attempt >= MAX_TEST_ATTEMPTS) return error;
        }
        await sleep(attempt * 1_000);
    }
}

function buildUserParam(userName: KeyOwner): { UserName?: string } {
    return userName === undefined ? {} : { UserName: userName };
}
