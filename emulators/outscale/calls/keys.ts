/** Implements the OUTSCALE API calls that manage the access keys of the root user and of EIM (IAM) users. */
import { formatDate, newAccessKey, newSecretKey, parseDate } from "../formats";
import { parameterErrors, resourceErrors } from "../refusals";
import { isTrustedKey, type AccessKeyRecord, type AccountState } from "../state/state";
import { matchesFilter, type Call } from "./call";
import { validateKeyExpiry } from "./policy";
import { findUser } from "./users";

/** Formats a key for a response, without its owner, secret or unset fields. */
function formatKey(key: AccessKeyRecord): Record<string, unknown> {
    return {
        AccessKeyId: key.AccessKeyId,
        CreationDate: formatDate(key.CreationDate),
        LastModificationDate: formatDate(key.LastModificationDate),
        State: key.State,
        Trusted: isTrustedKey(key),
        ...(key.ExpirationDate === null ? {} : { ExpirationDate: formatDate(key.ExpirationDate) }),
        ...(key.Tag === null ? {} : { Tag: key.Tag }),
    };
}

/** Returns the name of the keys' owner: the requested user (who must exist), or else the caller. Null means root. */
function resolveOwner(state: AccountState, name: string | undefined, caller: string | null): string | null {
    return name === undefined ? caller : findUser(state, name).UserName;
}

function findKey(state: AccountState, id: string, owner: string | null): AccessKeyRecord {
    const match = state.keys.find((key) => key.AccessKeyId === id && key.UserName === owner);
    if (match === undefined) throw resourceErrors.noSuchAccessKey();
    return match;
}

function parseExpiry(text: string | undefined): number | null {
    if (text === undefined) return null;
    const time = parseDate(text);
    if (time === undefined) throw parameterErrors.unknownType("ExpirationDate");
    return time;
}

function parseKeyState(text: string): AccessKeyRecord["State"] {
    if (text === "ACTIVE" || text === "INACTIVE") return text;
    throw parameterErrors.notListed("State", "it must be ACTIVE or INACTIVE.");
}

/** Creates a key. No other call returns the secret key. */
export const createAccessKey: Call<"CreateAccessKey"> = (state, request, { now, userName }) => {
    const ExpirationDate = parseExpiry(request.ExpirationDate);
    const UserName = resolveOwner(state, request.UserName, userName);
    validateKeyExpiry(state.policy, ExpirationDate, now);
    const key: AccessKeyRecord = {
        AccessKeyId: newAccessKey(),
        SecretKey: newSecretKey(),
        UserName,
        State: "ACTIVE",
        Tag: request.Tag ?? null,
        CreationDate: now,
        LastModificationDate: now,
        ExpirationDate,
    };
    // The specification has `Trusted` for every key but a new one.
    const { Trusted: _trusted, ...fields } = formatKey(key);
    return {
        state: { ...state, keys: [...state.keys, key] },
        body: { AccessKey: { ...fields, SecretKey: key.SecretKey } },
    };
};

export const readAccessKeys: Call<"ReadAccessKeys"> = (state, request, { userName }) => {
    const owner = resolveOwner(state, request.UserName, userName);
    const { Filters = {}, Tag } = request;
    const keys = state.keys.filter(
        (key) =>
            key.UserName === owner &&
            (Tag === undefined || key.Tag === Tag) &&
            matchesFilter(Filters.AccessKeyIds, key.AccessKeyId) &&
            matchesFilter(Filters.States, key.State),
    );
    return { body: { AccessKeys: keys.map(formatKey) } };
};

/**
 * Updates a key. Omitting ExpirationDate removes the key's expiry, as OUTSCALE's API specification says. The real API
 * might keep the expiry when only the tag changes; clients that always send the date see no difference.
 */
export const updateAccessKey: Call<"UpdateAccessKey"> = (state, request, { now, userName }) => {
    const existing = findKey(state, request.AccessKeyId, resolveOwner(state, request.UserName, userName));
    const requestedExpiry = parseExpiry(request.ExpirationDate);
    const ExpirationDate = request.ClearExpirationDate === true ? null : requestedExpiry;
    if (ExpirationDate !== existing.ExpirationDate) validateKeyExpiry(state.policy, ExpirationDate, now);
    const key: AccessKeyRecord = {
        ...existing,
        State: request.State === undefined ? existing.State : parseKeyState(request.State),
        Tag: request.ClearTag === true ? null : (request.Tag ?? existing.Tag),
        ExpirationDate,
        LastModificationDate: now,
    };
    const keys = state.keys.map((other) => (other === existing ? key : other));
    return { state: { ...state, keys }, body: { AccessKey: formatKey(key) } };
};

/** Deletes a key, even the one that signed the request: OUTSCALE documents no restriction on that. */
export const deleteAccessKey: Call<"DeleteAccessKey"> = (state, request, { userName }) => {
    const key = findKey(state, request.AccessKeyId, resolveOwner(state, request.UserName, userName));
    // An EIM user's key must be deactivated first. The root user's keys, whose `UserName` is null, need not be.
    if (key.UserName !== null && key.State === "ACTIVE") throw resourceErrors.activeKey();
    return { state: { ...state, keys: state.keys.filter((other) => other !== key) }, body: {} };
};
