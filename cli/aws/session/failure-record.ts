/**
 * Records a failed sign-in in a file, so that other processes waiting for that sign-in fail with the same error. If
 * each process retried a wrong password, the identity provider would lock the account.
 */
import { tryParseJson } from "../../../provider/shared/json";
import { FAILURE_REASONS, PromptCancelled, SignInFailed, type FailureReason } from "../sign-in/failure";
import { readPrivateFile, writePrivateFile } from "./private-file";

export interface FailureRecord {
    /** Returns the recorded failure, if it happened at or after `since`. */
    readonly readSince: (since: Date) => SignInFailed | undefined;
    readonly write: (failure: SignInFailed, now: Date) => void;
}

/** Failures that are not recorded, because another process may have a terminal, or more time to wait. */
const PER_PROCESS_REASONS: readonly FailureReason[] = ["noTerminal", "busy"];

export function openFailureRecord(file: string): FailureRecord {
    return {
        readSince: (since) => parseFailureSince(readPrivateFile(file) ?? "", since),
        write: (failure, now) => {
            // A cancelled prompt is recorded, so that nobody prompts again.
            if (PER_PROCESS_REASONS.includes(failure.reason) && !(failure instanceof PromptCancelled)) return;
            try {
                writePrivateFile(file, serializeFailure(failure, now));
            } catch {
                // Ignored, so that the caller reports the sign-in failure rather than this write error.
            }
        },
    };
}

/** The last time at which something happened that must not be repeated soon. */
export interface TimeRecord {
    readonly isWithin: (milliseconds: number, now: Date) => boolean;
    readonly write: (now: Date) => void;
}

export function openTimeRecord(file: string): TimeRecord {
    return {
        // The clock may have been set back since.
        isWithin: (milliseconds, now) =>
            Math.abs(now.getTime() - Date.parse(readPrivateFile(file) ?? "")) < milliseconds,
        write: (now) => {
            writePrivateFile(file, now.toISOString());
        },
    };
}

export function serializeFailure({ reason, problem, remedy }: SignInFailed, now: Date): string {
    return JSON.stringify({ at: now.toISOString(), reason, problem, remedy });
}

export function parseFailureSince(text: string, since: Date): SignInFailed | undefined {
    const json = tryParseJson(text);
    const failure = toSignInFailure(json);
    const failedAt = failure === undefined ? NaN : Date.parse(String((json as { readonly at?: unknown }).at));
    return failedAt >= since.getTime() ? failure : undefined;
}

/** Rebuilds a SignInFailed from its fields: the value may be parsed JSON, or come from another bundle. */
export function toSignInFailure(value: unknown): SignInFailed | undefined {
    if (value instanceof SignInFailed) return value;
    if (typeof value !== "object" || value === null) return undefined;
    const { reason, problem, remedy } = value as Readonly<Record<string, unknown>>;
    if (typeof problem !== "string" || typeof remedy !== "string" || !isReason(reason)) return undefined;
    return new SignInFailed(reason, problem, remedy);
}

function isReason(value: unknown): value is FailureReason {
    return typeof value === "string" && Object.hasOwn(FAILURE_REASONS, value);
}
