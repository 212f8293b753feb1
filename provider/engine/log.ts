/** Prints a provider's messages in order, without the values of secret inputs. */
import type { Message } from "../shared/access/result";
import { escapeMultiline } from "../shared/text/escape-controls";
import { REFUSED, TEMPORARY, toLogEntries, type LogEntry } from "../shared/text/log-entries";
import { maskArguments } from "../shared/text/mask-arguments";
import { explicitProviderName, type Declarations } from "./declarations";

export type WriteLog = (entry: LogEntry) => unknown;

/** Await `flush` before answering the engine, which may then end the run. */
export function createLog(declared: Declarations, write: WriteLog) {
    const pending = new Set<unknown>();
    const log = (messages: Message | readonly Message[]): void => {
        // Pulumi prints the message under the stack, so name the provider to show which account is meant.
        const provider = explicitProviderName(declared.provider);
        const source = provider === undefined ? undefined : `With the provider "${provider}":`;
        for (const entry of toLogEntries(messages, source)) {
            const text = escapeMultiline(maskArguments(entry.text, declared.secrets));
            pending.add(write({ ...entry, text }));
        }
    };
    const markRefusal = (): void => void pending.add(write({ severity: "status", text: REFUSED }));
    return { log, markRefusal, flush: () => Promise.all(pending) };
}

/** Marks an error in place if a retry may help, because only its message reaches a fleet's rollout. */
export function markTransient(error: unknown): unknown {
    if (!(error instanceof Error) || !hasTransientCause(error)) return error;
    const message = `${error.message} ${TEMPORARY}`;
    return Object.defineProperty(error, "message", { get: () => message, set: () => undefined });
}

function hasTransientCause(error: unknown): boolean {
    return (
        error instanceof Error &&
        (Reflect.get(error, "isTransient") === true || hasTransientCause(error.cause))
    );
}
