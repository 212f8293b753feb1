/** Defines the Pulumi state of the AccessKey resource. */
import { PENDING_TAG_PREFIX, type AccessKeyInputs } from "./inputs";
import type { PreviousKey } from "./timing";
import type { KeySettings } from "./account-keys";

export interface AccessKeyState extends AccessKeyInputs {
    /** The id of the current key. */
    readonly accessKeyId: string;
    /** The key's secret. Absent for an adopted (pre-existing) key: OUTSCALE returns it only at creation. */
    readonly secretKey?: string | undefined;
    /** When the current key was created or adopted, ISO 8601. The `lifetime` input counts from this time. */
    readonly since: string;
    /** The key that the last rotation replaced. Present only while that key is still valid. */
    readonly previous?: PreviousKey | undefined;
    /** The earlier key, if it ended before `inUse` named the current one. Its holder may be locked out. */
    readonly missedHandover?: { readonly accessKeyId: string; readonly endedAt: string } | undefined;
    /** Set by a refresh if the current key was deleted. */
    readonly gone?: true | undefined;
    /** Set if somebody else has deactivated the key, or has brought its end forward. No update undoes that. */
    readonly isEnded?: true | undefined;
    /** The original settings of an adopted key. Deletion deactivates the key, and restores those that do not revive it. */
    readonly found?: (KeySettings & { readonly isTrusted?: boolean }) | undefined;
}

/** Checks whether the key's creation failed halfway, so that the key still has the temporary tag of a new key. */
export function isCreationUnfinished({ tag }: Pick<AccessKeyState, "tag">): boolean {
    return tag.startsWith(PENDING_TAG_PREFIX);
}
