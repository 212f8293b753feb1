/** Extracts error messages from a failed Pulumi run for one of a fleet's accounts, and decides whether to retry. */
import type { PolicyEvent } from "@pulumi/pulumi/automation";
import { parseResourceName } from "../../provider/engine/state/exported-state";
import { redactSecrets } from "../../provider/shared/text/redaction";
import { removeColorCodes } from "../../provider/review/plan-text";
import { removeRefused, TEMPORARY } from "../../provider/shared/text/log-entries";

/** The generic message that the engine adds to every failure. */
const GENERIC_FAILURE = /^(preview|update|refresh|destroy|resource operation) failed$/;

/** Failures that may go away without a change to the program, its inputs or its credentials. */
const TRANSIENT: readonly RegExp[] = [
    // Throttling, and services that are overloaded or restarting.
    /\bHTTP (429|502|503|504)\b/,
    /\b(429 Too Many Requests|502 Bad Gateway|503 Service Unavailable|504 Gateway Time-?out)\b/i,
    /\b(Throttling(Exception)?|TooManyRequestsException|RequestLimitExceeded|SlowDown|rate limit exceeded)\b/i,
    // Network errors, as Node and Go word them.
    /\b(ECONNRESET|ECONNREFUSED|ETIMEDOUT|EPIPE|EAI_AGAIN|ENETUNREACH|EHOSTUNREACH|socket hang up)\b/,
    /\b(connection reset by peer|connection refused|i\/o timeout|TLS handshake timeout|unexpected EOF)\b/i,
    // Another run holds the stack's lock, and will release it.
    /the stack is currently locked by/,
    /Another update is currently in progress/,
];

/** Returns whether a retry may help: every error must be transient, by this package's words or by a service's. */
export function isTransient(diagnostics: readonly string[], cause?: unknown): boolean {
    const unmarked = diagnostics.filter((text) => !text.includes(TEMPORARY));
    const reasons =
        unmarked.length < diagnostics.length
            ? listMessages(unmarked)
            : collectFailureReasons(diagnostics, cause);
    return reasons.every((reason) => TRANSIENT.some((pattern) => pattern.test(reason)));
}

function listMessages(diagnostics: readonly string[]): readonly string[] {
    return [...new Set(diagnostics.map(cleanMessage))].filter(
        (text) => text !== "" && !GENERIC_FAILURE.test(text),
    );
}

/** Returns the engine's distinct error messages or, if there are none, the error that the Pulumi CLI printed. */
export function collectFailureReasons(diagnostics: readonly string[], cause: unknown): readonly string[] {
    const messages = listMessages(diagnostics);
    return messages.length > 0 ? messages : [extractCliError(cause)];
}

/** Names the violated policy and the resource. The stack's own name would keep the accounts' equal warnings apart. */
export function describeViolation({
    enforcementLevel,
    policyName,
    policyPackName,
    resourceUrn,
    message,
}: PolicyEvent): string {
    const subject =
        resourceUrn && !resourceUrn.includes("::pulumi:pulumi:Stack::")
            ? parseResourceName(resourceUrn)
            : "the stack";
    return `The ${enforcementLevel} policy ${policyName} (${policyPackName}) is violated by ${subject}: ${message}`;
}

/** Removes colour codes, and moves a resource's problem onto the message's first line. */
function cleanMessage(message: string): string {
    return removeRefused(removeColorCodes(message))
        .replace(` ${TEMPORARY}`, "")
        .replace(/ has a problem: *\n/, " has a problem: ")
        .trim();
}

/** Extracts the CLI's error from the Automation API's exception, which also contains the exit code and all output. */
function extractCliError(cause: unknown): string {
    const text = cause instanceof Error ? cause.message : String(cause);
    // Capture from "error: " up to the exception's "err?:" line, or to the end of the text.
    const cliError = /^\s*(?:stderr: *)?error: ([^]*?)(?=\n err\?: |$(?![^]))/m.exec(text)?.[1]?.trim();
    return cliError === undefined || cliError === "" ? text.trim() : cliError;
}

export function maskSecrets(text: string, secrets: readonly string[]): string {
    return redactSecrets(text, secrets, "[secret]");
}
