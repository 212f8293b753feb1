/** Tracks whether the holder of a rotated access key has the new one, and says who must get it, and by when. */
import { isKnown } from "../../engine/inputs";
import { UNKNOWN, type PlannedInputs } from "../../engine/resource";
import type { AccessKeyInputs } from "./inputs";
import type { AccessKeyState } from "./state";
import { canRemovePreviousKey, computeExpirationDate, toPreviousKey, type PreviousKey } from "./timing";
import { nameArgument } from "../../shared/text/naming";

export function isKeyConfirmed(accessKeyId: string | undefined, inUse: readonly string[] = []): boolean {
    return inUse.some((text) => text.trim().toUpperCase() === accessKeyId);
}

/** Ignores the entries that name other keys, so that several keys can share one list. */
export function hasConfirmationChanged(
    state: AccessKeyState,
    { inUse }: PlannedInputs<AccessKeyInputs>,
): boolean {
    if (!isKnown<readonly string[] | undefined>(inUse)) return true;
    return isKeyConfirmed(state.accessKeyId, inUse) !== isKeyConfirmed(state.accessKeyId, state.inUse);
}

/** Returns the first moment at which the previous key can stop working: by its expiry, or by a deployment. */
export function getDeadline({ retiresAt, expirationDate = retiresAt }: PreviousKey): string {
    return Date.parse(retiresAt) < Date.parse(expirationDate) ? retiresAt : expirationDate;
}

/** Remembers the earlier key that `next` no longer has, until the current one is confirmed. */
export function trackHandover(last: AccessKeyState, next: AccessKeyState, now: Date): AccessKeyState {
    const { missedHandover: _outdated, ...state } = next;
    if (state.previous !== undefined || isKeyConfirmed(state.accessKeyId, state.inUse)) return state;
    const ended = last.accessKeyId === next.accessKeyId ? last.previous : last;
    if (ended === undefined)
        return { ...state, ...(last.missedHandover && { missedHandover: last.missedHandover }) };
    const { accessKeyId, expirationDate = "" } = ended;
    const endedAt = Date.parse(expirationDate) < now.getTime() ? expirationDate : now.toISOString();
    return { ...state, missedHandover: { accessKeyId, endedAt } };
}

/** Returns what a preview prints before a rotation. */
export function announceRotation(
    state: AccessKeyState,
    { lifetime, overlap }: PlannedInputs<AccessKeyInputs>,
    now: Date,
): string {
    const start = `The access key "${state.tag}" is due for rotation. ${describeDelivery(state)}`;
    if (lifetime === UNKNOWN || overlap === UNKNOWN) return `${start} \`pulumi up\` prints the deadline.`;
    if (state.gone === true || (state.previous !== undefined && !canRemovePreviousKey(state.previous, now)))
        return `${start} ${describeUrgency(state.previous, now)}`;
    // A changed lifetime also moves the end of today's key, unless that would be in the past.
    const movedEnd = computeExpirationDate({ lifetime }, state.since) ?? "";
    const expirationDate = Date.parse(movedEnd) > now.getTime() ? movedEnd : state.expirationDate;
    return `${start} ${describeUrgency(toPreviousKey({ ...state, expirationDate }, overlap, now), now)}`;
}

export function announceReplacement(state: AccessKeyState): string {
    return `The access key "${state.tag}" (${state.accessKeyId}) was ended by hand, so the update deletes it and creates another. ${describeDelivery(state)}`;
}

/** Returns what an update prints after a rotation. */
export function reportRotation(state: AccessKeyState, now: Date): string {
    return `${reportNewKey(state)} ${describeUrgency(state.previous, now)} ${describeConfirmation(state.accessKeyId)}`;
}

export function reportNewKey(state: AccessKeyState): string {
    return `The access key "${state.tag}" is now ${state.accessKeyId}. ${describeDelivery(state)}`;
}

/** A resource does not know its name, but its default tag ends with it. */
function describeDelivery({ tag, plan, userName }: AccessKeyState): string {
    const label = plan === undefined ? undefined : tag.split(` ${plan}-key-`)[1];
    const alternative =
        plan !== undefined && label === undefined
            ? ` AccountMfa outputs both in ${nameArgument("accessKeys")}.`
            : "";
    return describeHandover(userName, label) + alternative;
}

/** @param label the key's name in `accessKeys`, if it belongs to an AccountMfa */
export function describeHandover(userName: string | undefined, label: string | undefined): string {
    const holder = userName === undefined ? "its holder" : `the user "${userName}"`;
    const source =
        label === undefined
            ? `outputs ${nameArgument("accessKeyId")} and ${nameArgument("secretKey")}`
            : `output ${nameArgument(`accessKeys["${label}"]`)}`;
    return `Give ${holder} the new key, from the ${source}.`;
}

function describeUrgency(previous: PreviousKey | undefined, now: Date): string {
    const isWorking = previous !== undefined && now.getTime() < Date.parse(getDeadline(previous));
    return isWorking ? describeDeadline(previous) : "Do so at once: the earlier key no longer works.";
}

export function describeDeadline(previous: PreviousKey): string {
    const deadline = getDeadline(previous);
    const key = `the earlier key ${previous.accessKeyId}`;
    const end =
        deadline === previous.expirationDate
            ? `${key} expires then`
            : `the first \`pulumi up\` from then on deletes ${key}`;
    return `Do so by ${formatMinute(deadline)}: ${end}.`;
}

export function describeConfirmation(accessKeyId: string): string {
    return `Once it is in use, add "${accessKeyId}" to ${nameArgument("inUse")}, and run \`pulumi up\`.`;
}

/** @param time ISO 8601 in UTC */
export function formatMinute(time: string): string {
    return `${time.slice(0, 16).replace("T", " ")} UTC`;
}
