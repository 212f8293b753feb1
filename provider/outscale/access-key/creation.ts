/** Creates an access key, verifies that it works, and removes keys left over from failed attempts (docs/adr/0003). */
import { PortcullisError } from "../../shared/errors";
import { PartialFailure, type Context } from "../../engine/resource";
import { PENDING_TAG_PREFIX, type AccessKeyInputs } from "./inputs";
import type { AccessKeyState } from "./state";
import { computeExpirationDate } from "./timing";
import { createKey, findKeyFailure, listUserKeys, removeKey, updateKey, type OwnedKey } from "./account-keys";
import { createOnce, type OutscaleApi } from "../api/client";
import { formatApiDate, optionalExpiration } from "../dates";
import { readPolicy } from "../policy/account-record";
import { assertWithinMaximum, assertWithoutSecureMode } from "../policy/limits";

/**
 * Creates a key with a temporary ("pending") tag, and sets the final tag once a test call has succeeded. Other keys
 * with the pending tag are left over from an interrupted run or a lost response, and are removed.
 */
export async function createVerifiedKey(
    api: OutscaleApi,
    inputs: AccessKeyInputs,
    context: Context<OutscaleApi>,
    lastState?: AccessKeyState,
): Promise<AccessKeyState> {
    const { userName } = inputs;
    const pendingTag = PENDING_TAG_PREFIX + inputs.tag;
    const removeLeftoverKeys = async (): Promise<undefined> => {
        const keys = await listUserKeys(api, userName);
        await removePendingKeys(api, keys, { ...lastState, tag: inputs.tag }, context.now());
    };
    return api.runExclusively(async () => {
        await removeLeftoverKeys();
        const now = context.now();
        const since = formatApiDate(now);
        const expirationDate = computeExpirationDate(inputs, since);
        const policy = await readPolicy(api);
        assertWithoutSecureMode("create an access key", policy);
        assertWithinMaximum("create an access key", expirationDate, policy, now);
        const { AccessKeyId: accessKeyId, SecretKey: secretKey } = await createOnce({
            create: () => createKey(api, userName, { tag: pendingTag, expirationDate }),
            // After a lost response, the key's secret is unknown. Remove the key, so that another is created.
            find: removeLeftoverKeys,
        });
        const failure = await findKeyFailure(api, { accessKeyId, secretKey }, context.sleep);
        if (failure !== undefined) {
            await removeKey(api, accessKeyId, userName, now);
            throw keyNotWorkingError(accessKeyId, inputs.tag, failure);
        }
        api.claimedIds.add(accessKeyId);
        const state = { ...inputs, accessKeyId, secretKey, since, ...optionalExpiration(expirationDate) };
        try {
            // Replace the pending tag with the final tag in `state`.
            await updateKey(api, { accessKeyId, userName, expirationDate }, state, now);
        } catch (error) {
            throw new PartialFailure(accessKeyId, { ...state, tag: pendingTag }, error);
        }
        return state;
    });
}

/** Spares the resource's own keys, and those that another resource in this process has just created. */
export async function removePendingKeys(
    api: OutscaleApi,
    keys: readonly OwnedKey[],
    own: Pick<AccessKeyState, "tag"> & Partial<AccessKeyState>,
    now: Date,
): Promise<void> {
    const spared = [own.accessKeyId, own.previous?.accessKeyId, ...api.claimedIds];
    for (const { accessKeyId, userName, tag } of keys)
        if (tag === PENDING_TAG_PREFIX + own.tag && !spared.includes(accessKeyId))
            await removeKey(api, accessKeyId, userName, now);
}

function keyNotWorkingError(accessKeyId: string, tag: string, cause: PortcullisError): PortcullisError {
    return new PortcullisError({
        code: "ProofFailed",
        problem: `The new access key ${accessKeyId}${tag === "" ? "" : ` (tag "${tag}")`} did not work in three tries and was removed. ${cause.problem}`,
        remedy: "A new key can be slow to become valid: run again in a few minutes. No other key was changed.",
        cause,
    });
}
