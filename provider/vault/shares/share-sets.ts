/** Converts between VaultInitialization's inputs and state, and sets of recovery shares. */
import { findChangedProperties, isSameJson } from "../../engine/changes";
import type { PlannedInputs } from "../../engine/resource";
import { RECOVERY_INPUTS, type VaultInitializationInputs } from "../initialization/inputs";
import { parsePgpKey } from "../initialization/pgp";
import { pickShareDelivery, type ShareDelivery } from "../initialization/record";
import { listShareSecretNames } from "../initialization/share-secrets";
import type { VaultInitializationState } from "../initialization/state";
import type { ShareFacts, ShareRequest, ShareSet } from "./model";

export type ShareInputs = Pick<VaultInitializationInputs, (typeof RECOVERY_INPUTS)[number]>;

export function listFingerprints(pgpKeys: readonly string[] = []): string[] {
    return pgpKeys.map((key) => parsePgpKey(key).fingerprint);
}

export function buildRequest(inputs: ShareInputs): ShareRequest {
    const { pgpKeys, secretsManager, recoveryShares = 0, recoveryThreshold = 0 } = inputs;
    const recipients =
        secretsManager === undefined
            ? listFingerprints(pgpKeys).sort()
            : listShareSecretNames(secretsManager.prefix, recoveryShares);
    return { recipients, threshold: recoveryThreshold, generation: inputs.shareGeneration ?? 1 };
}

export function fulfilsRequest({ request }: ShareFacts, inputs: ShareInputs): boolean {
    return isSameJson(request, buildRequest(inputs));
}

/** Checks whether the next update has anything to do about the shares. */
export function needsShareUpdate(
    state: VaultInitializationState,
    inputs: PlannedInputs<VaultInitializationInputs>,
): boolean {
    if (state.shareStep !== undefined || findChangedProperties(state, inputs, RECOVERY_INPUTS).length > 0)
        return true;
    const { liveShares, pgpKeys } = state;
    if (liveShares === undefined || pgpKeys === undefined || inputs.adopt === true) return false;
    return !fulfilsRequest(liveShares, state);
}

export function hasDelivery({ encryptedShares, shareSecrets }: ShareDelivery): boolean {
    return encryptedShares !== undefined || shareSecrets !== undefined;
}

export function isSameDelivery(first: ShareDelivery, second: ShareDelivery): boolean {
    const listShares = ({ encryptedShares, shareSecrets }: ShareDelivery) =>
        [...(encryptedShares ?? shareSecrets ?? [])].sort();
    return isSameJson(listShares(first), listShares(second));
}

/** Describes the shares that `sys/init` made. The delivery counts for more than the inputs, which may be younger. */
export function inferFacts(state: ShareInputs & ShareDelivery): ShareFacts {
    const { pgpFingerprints, shareSecrets, secretsManager } = state;
    const request = buildRequest(state);
    const holders = pgpFingerprints && [...pgpFingerprints].sort();
    const recipients = holders ?? shareSecrets ?? request.recipients;
    return {
        count: recipients.length,
        threshold: request.threshold,
        holders: holders ?? [],
        request: { ...request, recipients },
        ...(shareSecrets && secretsManager && { secretsRegion: secretsManager.region }),
    };
}

export function pickFacts({ count, threshold, holders, request, secretsRegion }: ShareFacts): ShareFacts {
    return { count, threshold, holders, request, ...(secretsRegion !== undefined && { secretsRegion }) };
}

/** Returns the shares that were live at the last update or refresh. */
export function getLiveShares(state: VaultInitializationState): ShareSet {
    return { ...(state.liveShares ?? inferFacts(state)), ...pickShareDelivery(state) };
}

/** Copies the shares of the last state, and any change in progress, into a state that has new inputs. */
export function carryShares(
    last: VaultInitializationState,
    next: VaultInitializationState,
): VaultInitializationState {
    const { shareStep, shareChange, formerShares } = last;
    return {
        ...withLiveShares(next, getLiveShares(last)),
        ...(shareStep && { shareStep }),
        ...(shareChange && { shareChange }),
        ...(formerShares && { formerShares }),
    };
}

/** Returns a state with these shares as the live ones and no change in progress. Replaced shares become former ones. */
export function replaceLiveShares(
    state: VaultInitializationState,
    live: ShareSet,
    now: Date,
): VaultInitializationState {
    const { shareStep: _step, shareChange, formerShares: earlier = [], ...rest } = state;
    const replaced = [getLiveShares(state)];
    // If nobody knows which shares are live, those that awaited verification may have been.
    if (!hasDelivery(live) && hasDelivery(state) && shareChange?.encryptedShares !== undefined) {
        const delivery = pickShareDelivery(shareChange);
        replaced.push({ ...inferFacts({ ...state, ...delivery }), ...delivery });
    }
    const formerShares = [
        ...earlier,
        ...replaced.map((set) => ({ ...set, retiredAt: now.toISOString() })),
    ].filter((set) => hasDelivery(set) && !isSameDelivery(set, live));
    const ordered = { ...live, ...orderDelivery(live, shareChange?.pgpFingerprints ?? []) };
    return { ...withLiveShares(rest, ordered), ...(formerShares.length > 0 && { formerShares }) };
}

function withLiveShares(state: VaultInitializationState, live: ShareSet): VaultInitializationState {
    const {
        encryptedShares: _shares,
        pgpFingerprints: _keys,
        shareSecrets: _names,
        liveShares: _facts,
        ...rest
    } = state;
    const next = { ...rest, ...orderDelivery(live, listFingerprints(state.pgpKeys)) };
    const liveShares = pickFacts(live);
    const isAsDeclared = fulfilsRequest(live, next) && isSameJson(liveShares, inferFacts(next));
    return isAsDeclared ? next : { ...next, liveShares };
}

/** Puts the shares into the order of these fingerprints, if they are those of their holders. */
export function orderDelivery(live: ShareSet, order: readonly string[]): ShareDelivery {
    const { encryptedShares, pgpFingerprints = [], holders } = live;
    if (encryptedShares === undefined || !isSameJson([...order].sort(), holders))
        return pickShareDelivery(live);
    return {
        encryptedShares: order.flatMap((holder) => encryptedShares[pgpFingerprints.indexOf(holder)] ?? []),
        pgpFingerprints: order,
    };
}
