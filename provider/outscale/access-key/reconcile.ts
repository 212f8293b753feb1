/** Brings an access key's settings in line with the program, unless somebody else has ended the key. */
import { isKnown } from "../../engine/inputs";
import type { PlannedInputs } from "../../engine/resource";
import type { OutscaleApi } from "../api/client";
import { optionalExpiration } from "../dates";
import { readPolicy } from "../policy/account-record";
import { assertWithoutSecureMode } from "../policy/limits";
import { hasKeyExpired, isKeyValid, updateKey, type KeySettings, type OwnedKey } from "./account-keys";
import { findRevivals, refuseExcessiveExtension } from "./adoption";
import { hasSameSettings } from "./drift";
import type { AccessKeyInputs } from "./inputs";
import type { AccessKeyState } from "./state";
import { computeExpirationDate, isRotationDue, type KeyExpiry, type KeyRotation } from "./timing";

/** Updates the current key to match the inputs. Compares with the live key, because the state may be stale. */
export async function reconcileKey(
    api: OutscaleApi,
    liveKey: OwnedKey,
    state: AccessKeyState,
    inputs: AccessKeyInputs,
    now: Date,
): Promise<AccessKeyState> {
    const { accessKeyId, secretKey, since, found: originalSettings } = state;
    const nextState = {
        ...inputs,
        accessKeyId,
        since,
        ...(secretKey === undefined ? {} : { secretKey }),
        ...optionalExpiration(computeExpirationDate(inputs, since)),
        ...(originalSettings === undefined ? {} : { found: originalSettings }),
    };
    // The key has expired and is about to be rotated. Skip the update, because the API rejects a date in the past.
    if (shouldRotate(state, inputs, now) && hasKeyExpired(nextState, now)) {
        const { expirationDate: _past, ...rest } = nextState;
        return { ...rest, ...optionalExpiration(liveKey.expirationDate) };
    }
    if (hasSameSettings(liveKey, nextState)) return nextState;
    const revivals = findRevivals(liveKey, nextState);
    if (inputs.state === "ACTIVE" && revivals.length > 0 && wasEnded(liveKey, state)) {
        const kept = { ...pickSettings(liveKey), tag: inputs.tag };
        if (!hasSameSettings(liveKey, kept) && !hasKeyExpired(liveKey, now))
            await updateKey(api, liveKey, kept, now);
        return { ...nextState, ...kept, isEnded: true };
    }
    if (revivals.includes("state") && liveKey.isTrusted !== true)
        assertWithoutSecureMode(`reactivate the access key ${accessKeyId}`, await readPolicy(api));
    await refuseExcessiveExtension(api, liveKey, nextState.expirationDate, now);
    await updateKey(api, liveKey, nextState, now);
    return nextState;
}

/** Checks whether somebody else has deactivated the key, or has brought its end forward. It may have leaked. */
export function wasEnded(liveKey: OwnedKey, state: AccessKeyState): boolean {
    return state.isEnded === true || findRevivals(liveKey, state).length > 0;
}

/** The holder of an adopted key would not receive a new one. */
export function isReplaceable(key: AccessKeyState, now: Date): boolean {
    return key.found === undefined && !isKeyValid(key, now);
}

/** Returns an ended key's state with the declared settings, because an update does not restore them. */
export function setEndAside(
    state: AccessKeyState,
    { state: wanted, expirationDate, lifetime }: PlannedInputs<AccessKeyInputs>,
) {
    const expiry: PlannedInputs<KeyExpiry> = { expirationDate, lifetime };
    if (!state.isEnded || wanted !== "ACTIVE" || !isKnown<KeyExpiry>(expiry))
        return { state, isEndHandled: false };
    const declared = { ...state, state: wanted, expirationDate: computeExpirationDate(expiry, state.since) };
    const isEndHandled = findRevivals(state, declared).length > 0;
    return { state: isEndHandled ? declared : state, isEndHandled };
}

export type RotationInputs = KeyExpiry & KeyRotation & Pick<AccessKeyInputs, "state">;

/** Never rotates an inactive key (nobody uses it) or an adopted key (its users would not receive the new key). */
export function shouldRotate(state: AccessKeyState, timing: RotationInputs, now: Date): boolean {
    const isAdopted = state.found !== undefined;
    return !isAdopted && timing.state === "ACTIVE" && isRotationDue(timing, state.since, now);
}

export function pickSettings({
    state,
    tag,
    expirationDate,
}: OwnedKey): KeySettings & { readonly tag: string } {
    return { state, tag: tag ?? "", ...optionalExpiration(expirationDate) };
}
