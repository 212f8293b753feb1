/**
 * Implements the AccessKey resource: an OUTSCALE access key that is rotated before it expires. The previous key keeps
 * working for the `overlap` period. An existing key can be adopted with `adoptId`; deleting the resource then
 * deactivates the key. `state.since` is when the current key was created or adopted.
 */
import { findChangedProperties } from "../../engine/changes";
import { isSameDuration } from "../../shared/duration";
import { parseValidItems } from "../../engine/declarations";
import { PortcullisError } from "../../shared/errors";
import { hasUnknown, isKnown } from "../../engine/inputs";
import { PartialFailure, type Context, type PlannedInputs, type ResourceType } from "../../engine/resource";
import { refuseExcessiveExtension, refuseRevivalOnAdoption, releaseKey, warnOfRevival } from "./adoption";
import { checkAccessKey, accessKeySchema, findUnboundedKeyFailures, type AccessKeyInputs } from "./inputs";
import { canRemovePreviousKey, toPreviousKey, computeExpirationDate, type PreviousKey } from "./timing";
import { createVerifiedKey, removePendingKeys } from "./creation";
import { ADOPTED_KEY_REMEDY, findKeyDrift, hasSameSettings } from "./drift";
import {
    announceReplacement,
    announceRotation,
    hasConfirmationChanged,
    reportNewKey,
    reportRotation,
    trackHandover,
} from "./handover";
import {
    isReplaceable,
    pickSettings,
    reconcileKey,
    setEndAside,
    shouldRotate,
    wasEnded,
    type RotationInputs,
} from "./reconcile";
import { isCreationUnfinished, type AccessKeyState } from "./state";
import {
    findKeyFailure,
    hasKeyExpired,
    listUserKeys,
    listKeysIfUserExists,
    refuseIfRootKeysHidden,
    refuseIfProviderKey,
    removeKey,
    updateKey,
    type OwnedKey,
} from "./account-keys";
import { AnswerLost, CACHED, type OutscaleApi } from "../api/client";
import { formatApiDate, optionalExpiration, isSameInstant } from "../dates";
import { getApiForDeletion, notRestoredError } from "../lockout/deletion";
import { getResourceApi, getApiForRefresh } from "../lockout/fallback-certificates";
import { readPolicy } from "../policy/account-record";
import { assertWithoutSecureMode } from "../policy/limits";
import { nameArgument } from "../../shared/text/naming";

export type { AccessKeyInputs, AccessKeyState };

const comparators = { lifetime: isSameDuration, rotateBefore: isSameDuration, overlap: isSameDuration };

export const accessKey: ResourceType<AccessKeyInputs, AccessKeyState, OutscaleApi> = {
    token: "outscale:AccessKey",
    schema: accessKeySchema,

    check(inputs, now, lastInputs) {
        const result = checkAccessKey(inputs, now, lastInputs);
        if (result.failures.length > 0) return result;
        return { ...result, failures: findUnboundedKeyFailures(result.inputs, lastInputs) };
    },

    diff(stored, inputs, now) {
        const { state, isEndHandled } = setEndAside(stored, inputs);
        const changed: string[] = findChangedProperties(
            state,
            inputs,
            ["userName", "state", "tag", "lifetime", "rotateBefore", "overlap", "clientCertificates"],
            comparators,
        );
        const { expirationDate, lifetime, rotateBefore } = inputs;
        const planned: PlannedInputs<RotationInputs> = {
            expirationDate,
            lifetime,
            rotateBefore,
            state: inputs.state,
        };
        // A rotation gives the resource a new key, so it is reported as a change of the `accessKeyId` output.
        if (!isKnown<RotationInputs>(planned)) {
            if (hasUnknown(expirationDate)) changed.push("expirationDate");
        } else if (shouldRotate(state, planned, now)) changed.push("accessKeyId");
        else if (!isSameInstant(state.expirationDate, computeExpirationDate(planned, state.since)))
            changed.push("expirationDate");
        // `gone` means that a refresh found the current key deleted. The update then creates a new key.
        const isReplaced = state.gone === true || (isEndHandled && isReplaceable(stored, now));
        if (isReplaced && !changed.includes("accessKeyId")) changed.push("accessKeyId");
        // The update drops the mark of a key that is as declared again.
        if (stored.isEnded && !isEndHandled && changed.length === 0) changed.push("state");
        if (state.previous !== undefined && canRemovePreviousKey(state.previous, now))
            changed.push("previous");
        if (hasConfirmationChanged(state, inputs)) changed.push("inUse");
        const replaces = changed.filter((property) => property === "userName");
        if (replaces.length > 0) return { changed, replaces };
        if (isEndHandled && isReplaceable(stored, now))
            return { changed, replaces, note: announceReplacement(state) };
        if (changed.includes("accessKeyId"))
            return { changed, replaces, note: announceRotation(state, inputs, now) };
        if (!isKnown<RotationInputs>(planned)) return { changed, replaces };
        const next = { state: planned.state, expirationDate: computeExpirationDate(planned, state.since) };
        const note = warnOfRevival(state.accessKeyId, state, next, now);
        return { changed, replaces, ...(note !== undefined && { note }) };
    },

    drift: (_id, state, inputs, context) => findKeyDrift(state, inputs, context),

    async create(inputs, context) {
        const api = getResourceApi(context, inputs);
        const createdKey =
            inputs.adoptId === undefined
                ? await createVerifiedKey(api, inputs, context)
                : await adoptKey(api, inputs, inputs.adoptId, context.now());
        if (inputs.adoptId === undefined) context.log?.(reportNewKey(createdKey));
        return { id: createdKey.accessKeyId, state: createdKey };
    },

    /** Imports by `<id>` or `<user>/<id>`. The secret cannot be imported: OUTSCALE shows it only at creation. */
    prepareImport(text, now) {
        const [, userName, id = ""] = /^(?:(.+)\/)?([^/]*)$/s.exec(text) ?? [];
        const owner = userName === undefined ? {} : { userName };
        const since = now.toISOString();
        return {
            id,
            // It is `gone` until `read` has found it.
            state: {
                accessKeyId: id,
                since,
                state: "ACTIVE",
                tag: "",
                ...owner,
                clientCertificates: [],
                gone: true,
            },
        };
    },

    async read(id, state, context) {
        const api = await getApiForRefresh(context, state);
        const keys = await listKeysIfUserExists(api, state.userName, CACHED);
        const liveKey = findKey(keys, state.accessKeyId);
        const { previous, ...withoutPrevious } = state;
        const previousExists = findKey(keys, previous?.accessKeyId) !== undefined;
        const kept = previousExists ? state : withoutPrevious;
        if (liveKey === undefined) {
            await refuseIfRootKeysHidden(api, state.userName);
            // A deleted key stays in the state, so that `status` reports it. Only an import has neither of these.
            const isKept = previousExists || (state.secretKey ?? state.found) !== undefined;
            return isKept ? { id, state: { ...kept, gone: true } } : undefined;
        }
        const { gone: _gone, tag: _tag, expirationDate: _date, ...rest } = kept;
        const mark = state.gone !== true && wasEnded(liveKey, state) && { isEnded: true as const };
        return { id, state: { ...rest, ...pickSettings(liveKey), ...mark } };
    },

    async update(id, state, inputs, context) {
        const next = trackHandover(state, await advanceKey(id, state, inputs, context), context.now());
        const isFinishedNow = isCreationUnfinished(state);
        if (next.accessKeyId !== state.accessKeyId || (isFinishedNow && next.previous !== undefined))
            context.log?.(reportRotation(next, context.now()));
        else if (isFinishedNow) context.log?.(reportNewKey(next));
        return next;
    },

    async delete(_id, state, context) {
        const api = getApiForDeletion(context, state);
        const now = context.now();
        const { accessKeyId, userName, previous, found: originalSettings } = state;
        const declaredKeys = parseValidItems(accessKeySchema, context.declared.listInputs(accessKey.token));
        const isAdopted = (id: string): boolean => declaredKeys.some(({ adoptId }) => adoptId === id);
        // If another resource now adopts the same key, restoring the original settings would undo its changes.
        if (originalSettings !== undefined && isAdopted(accessKeyId)) {
            const liveKey = findKey(await listKeysIfUserExists(api, userName), accessKeyId);
            if (liveKey === undefined || hasSameSettings(originalSettings, liveKey)) return;
            const conflict =
                "adopts it under another name, and that resource has no record of its original settings";
            throw notRestoredError(`The adopted access key ${accessKeyId}`, conflict);
        }
        // Check this first, so that the previous key is not removed when deleting the current key is refused.
        if (originalSettings === undefined && !isAdopted(accessKeyId))
            refuseIfProviderKey(api, accessKeyId, "delete");
        if (previous && !isAdopted(previous.accessKeyId))
            await removeKey(api, previous.accessKeyId, userName, now);
        if (isAdopted(accessKeyId)) return;
        const keys = await listKeysIfUserExists(api, userName);
        await removePendingKeys(api, keys, state, now);
        const liveKey = findKey(keys, accessKeyId);
        // A key that seems deleted may be a key of the root user, which other users cannot see.
        if (liveKey === undefined) return refuseIfRootKeysHidden(api, userName);
        if (originalSettings === undefined) return removeKey(api, accessKeyId, userName, now);
        const outcome = await releaseKey(api, liveKey, originalSettings, !wasEnded(liveKey, state), now);
        context.log?.(outcome);
    },
};

/** Applies the inputs, removes the previous key if its time has come, and rotates the current one if it is due. */
async function advanceKey(
    id: string,
    state: AccessKeyState,
    inputs: AccessKeyInputs,
    context: Context<OutscaleApi>,
): Promise<AccessKeyState> {
    const api = getResourceApi(context, inputs, state);
    const now = context.now();
    const keys = await listUserKeys(api, inputs.userName);
    const liveKey = findKey(keys, state.accessKeyId);
    const rotateKey = async (previous: PreviousKey | undefined): Promise<AccessKeyState> => {
        const previousField = previous === undefined ? {} : { previous };
        try {
            return { ...(await createVerifiedKey(api, inputs, context, state)), ...previousField };
        } catch (error) {
            if (!(error instanceof PartialFailure)) throw error;
            const partialState = error.state as AccessKeyState;
            throw new PartialFailure(id, { ...partialState, ...previousField }, error.reason);
        }
    };
    const isDead =
        liveKey !== undefined &&
        inputs.state === "ACTIVE" &&
        wasEnded(liveKey, state) &&
        isReplaceable({ ...state, ...pickSettings(liveKey) }, now);
    if (liveKey === undefined || isDead) {
        if (isDead) await removeKey(api, state.accessKeyId, inputs.userName, now);
        else await refuseIfRootKeysHidden(api, inputs.userName);
        // Only an adopted key has `found`, its original settings. An adopted key cannot be recreated.
        if (state.found !== undefined) throw adoptedKeyGoneError(state.accessKeyId);
        const survivingPrevious = findKey(keys, state.previous?.accessKeyId) && state.previous;
        const retainedPrevious =
            inputs.state === "ACTIVE"
                ? survivingPrevious
                : await removePreviousIfDue(api, { ...state, ...inputs }, survivingPrevious, context);
        return rotateKey(retainedPrevious);
    }
    const nextState = await reconcileKey(api, liveKey, state, inputs, now);
    const previousKey = state.previous;
    if (isCreationUnfinished(state) && inputs.state === "ACTIVE") {
        if (previousKey === undefined) return nextState;
        // A failed run never output the current key's secret, so restart the previous key's overlap period.
        return { ...nextState, previous: toPreviousKey(previousKey, inputs.overlap, now) };
    }
    const isExpiredAndDue = hasKeyExpired(liveKey, now) && shouldRotate(state, inputs, now);
    if (isExpiredAndDue && previousKey !== undefined && !hasKeyExpired(previousKey, now)) {
        // Only the previous key still works. Replace the expired current key, and restart the overlap period.
        await removeKey(api, liveKey.accessKeyId, inputs.userName, now);
        return rotateKey(toPreviousKey(previousKey, inputs.overlap, now));
    }
    const previous = await removePreviousIfDue(api, nextState, previousKey, context);
    if (previous !== undefined) return { ...nextState, previous };
    if (!shouldRotate(state, inputs, now)) return nextState;
    if (isExpiredAndDue && hasKeyExpired(nextState, now)) {
        // An expired key needs no overlap.
        await removeKey(api, liveKey.accessKeyId, inputs.userName, now);
        return rotateKey(undefined);
    }
    // `toPreviousKey` records the current key as the previous key, with an overlap period that starts now.
    return rotateKey(toPreviousKey(nextState, inputs.overlap, now));
}

function findKey(keys: readonly OwnedKey[], accessKeyId: string | undefined): OwnedKey | undefined {
    return keys.find((key) => key.accessKeyId === accessKeyId);
}

/** Removes the previous key if its overlap has ended or the resource is INACTIVE. Returns the key if it must stay. */
async function removePreviousIfDue(
    api: OutscaleApi,
    { accessKeyId, secretKey, state, userName }: AccessKeyState,
    previous: PreviousKey | undefined,
    context: Context<OutscaleApi>,
): Promise<PreviousKey | undefined> {
    const now = context.now();
    if (previous === undefined) return undefined;
    const isInactive = state === "INACTIVE";
    if (!isInactive && !canRemovePreviousKey(previous, now)) return previous;
    // Before removing a previous key that is still valid, verify that the current key works.
    if (!isInactive && !hasKeyExpired(previous, now) && secretKey !== undefined) {
        const failure = await findKeyFailure(api, { accessKeyId, secretKey }, context.sleep);
        if (failure !== undefined) throw successorFailedError(accessKeyId, previous.accessKeyId, failure);
    }
    await removeKey(api, previous.accessKeyId, userName, now);
    return undefined;
}

async function adoptKey(
    api: OutscaleApi,
    inputs: AccessKeyInputs,
    accessKeyId: string,
    now: Date,
): Promise<AccessKeyState> {
    const liveKey = findKey(await listUserKeys(api, inputs.userName), accessKeyId);
    if (liveKey === undefined) {
        await refuseIfRootKeysHidden(api, inputs.userName);
        throw new PortcullisError({
            code: "AmbiguousMatch",
            property: "adoptId",
            problem: `Cannot adopt ${accessKeyId}: ${inputs.userName === undefined ? "the user whose key the provider uses" : `the user "${inputs.userName}"`} has no such access key.`,
            remedy: `Correct ${nameArgument("adoptId")} or ${nameArgument("userName")}, or remove ${nameArgument("adoptId")} to create a key.`,
        });
    }
    const since = formatApiDate(now);
    const state = {
        ...inputs,
        accessKeyId,
        since,
        ...optionalExpiration(computeExpirationDate(inputs, since)),
    };
    // Refuse a revival that the default inputs could cause by accident: reactivating the key or removing its expiry.
    refuseRevivalOnAdoption(accessKeyId, liveKey, state, now);
    if (inputs.state === "ACTIVE" && liveKey.isTrusted !== true)
        assertWithoutSecureMode(`adopt the access key ${accessKeyId}`, await readPolicy(api));
    // A key without a date is never trusted, but may be once it has one.
    const trust = liveKey.expirationDate !== undefined && { isTrusted: liveKey.isTrusted === true };
    const adopted = { ...state, found: { ...pickSettings(liveKey), ...trust } };
    if (hasSameSettings(liveKey, state)) return adopted;
    await refuseExcessiveExtension(api, liveKey, state.expirationDate, now);
    try {
        await updateKey(api, liveKey, state, now);
    } catch (error) {
        // The update may have been executed, so save the key's original settings in state.
        if (error instanceof AnswerLost) throw new PartialFailure(accessKeyId, adopted, error);
        throw error;
    }
    return adopted;
}

function successorFailedError(
    accessKeyId: string,
    previousKeyId: string,
    cause: PortcullisError,
): PortcullisError {
    return new PortcullisError({
        code: "ProofFailed",
        problem: `The access key ${previousKeyId} was not removed: its replacement ${accessKeyId} does not work. ${cause.problem}`,
        remedy: "Find out whether somebody deleted or deactivated it, then run `pulumi up --refresh`. No key was removed.",
        cause,
    });
}

function adoptedKeyGoneError(accessKeyId: string): PortcullisError {
    return new PortcullisError({
        code: "AmbiguousMatch",
        property: "adoptId",
        problem: `The adopted access key ${accessKeyId} is gone from the account.`,
        remedy: ADOPTED_KEY_REMEDY,
    });
}
