/** Reports which of an account's access keys are usable, and which are their owner's last usable key. */
import type { OwnedKey } from "../../../provider/outscale/access-key/account-keys";
import type { KeyReport } from "./report";

/** Reports on each key as of the time `at`. `callingKey` is the id of the access key that this command uses. */
export function explainKeys(
    keys: readonly OwnedKey[],
    callingKey: string | undefined,
    at: Date,
    isSecureMode = false,
): readonly KeyReport[] {
    const usableKeys = keys.filter((key) => isUsable(key, at) && (!isSecureMode || key.isTrusted === true));
    return keys.map((key) => {
        const otherKeys = usableKeys.filter((other) => other.userName === key.userName && other !== key);
        const { accessKeyId: id, state } = key;
        return {
            id,
            user: key.userName ?? null,
            state,
            tag: key.tag ?? null,
            expiresAt: key.expirationDate ?? null,
            isTrusted: key.isTrusted === true,
            isUsable: usableKeys.includes(key),
            isLastUsable: usableKeys.includes(key) && otherKeys.length === 0,
            isCalling: id === callingKey,
        };
    });
}

/** A key with an unparsable expiration date counts as unusable. */
function isUsable({ state, expirationDate }: OwnedKey, at: Date): boolean {
    if (state !== "ACTIVE") return false;
    return expirationDate === undefined || Date.parse(expirationDate) > at.getTime();
}
