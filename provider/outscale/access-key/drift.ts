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

export async function findKeyDrift(
    state: AccessKeyState,
    inputs: AccessKeyInputs,
    context: Context<OutscaleApi>,
): Promise<DiffResult> {
    const api = getResourceApi(context, inputs, state);
    const keys = await listKeysIfUserExists(api, state.userName, CACHED);
    const live = keys.find(({ accessKeyId }) => accessKeyId === state.accessKeyId);
    if (live === undefined || hasSameSettings(live, state)) return NOTHING_CHANGED;
    if (findRevivals(live, state).length === 0)
        return { changed: ["state", "expirationDate", "tag"], replaces: [] };
    // Somebody may have ended a leaked key, which no routine update must bring back.
    const text = `The access key ${state.accessKeyId} is inactive, or ends earlier than the program declares. To undo that, run \`pulumi up --refresh\`.`;
    context.log?.(toWarnings([text]));
    return NOTHING_CHANGED;
}

export function hasSameSettings(left: KeySettings, right: KeySettings): boolean {
    return (
        left.state === right.state &&
        (left.tag ?? "") === (right.tag ?? "") &&
        isSameInstant(left.expirationDate, right.expirationDate)
    );
}
