/** Finds what the state of an AccessKey lacks: a change by hand, or by an update that did not finish. */
import { NOTHING_CHANGED, type Context, type DiffResult } from "../../engine/resource";
import { toWarnings } from "../../shared/access/result";
import { CACHED, type OutscaleApi } from "../api/client";
import { isSameInstant } from "../dates";
import { getResourceApi } from "../lockout/fallback-certificates";
import { listKeysIfUserExists, type KeySettings } from "./account-keys";
import { findRevivals } from "./adoption";
import type { AccessKeyInputs } from "./inputs";
import type { AccessKeyState } from "./state";
import { computeExpirationDate } from "./timing";
import { nameArgument } from "../../shared/text/naming";

export async function findKeyDrift(
    state: AccessKeyState,
    inputs: AccessKeyInputs,
    context: Context<OutscaleApi>,
): Promise<DiffResult> {
    const api = getResourceApi(context, inputs, state);
    const keys = await listKeysIfUserExists(api, state.userName, CACHED);
    const live = keys.find(({ accessKeyId }) => accessKeyId === state.accessKeyId);
    if (live === undefined) return NOTHING_CHANGED;
    const declared = { state: inputs.state, expirationDate: computeExpirationDate(inputs, state.since) };
    if (findRevivals(live, declared).length === 0) {
        const isSame = hasSameSettings(live, state);
        return isSame ? NOTHING_CHANGED : { changed: ["state", "expirationDate", "tag"], replaces: [] };
    }
    // Somebody may have ended a leaked key, which no update must bring back.
    const text = `The access key ${state.accessKeyId} is inactive, or ends earlier than the program declares. ${ENDED_KEY_ADVICE}`;
    context.log?.(toWarnings([text]));
    return NOTHING_CHANGED;
}

export const ADOPTED_KEY_REMEDY =
    "Remove it from the program, and run `pulumi up`. If its holder needs a key, declare one under another name.";

export const ENDED_KEY_ADVICE = `No update undoes that. Once a key that Pulumi has made no longer works, \`pulumi up --refresh\` replaces it. To bring this one back, deploy it with ${nameArgument("state", '"INACTIVE"')}, and then without.`;

export function hasSameSettings(left: KeySettings, right: KeySettings): boolean {
    return (
        left.state === right.state &&
        (left.tag ?? "") === (right.tag ?? "") &&
        isSameInstant(left.expirationDate, right.expirationDate)
    );
}
