/** Defines the base class of this package's errors, which state what failed, why, and what to do about it. */
import { shortenMessage } from "./text/shorten";
import { escapeMultiline } from "./text/escape-controls";
import { nameProperty } from "./text/naming";

/** The kind of refusal or failure. A code never changes its meaning, so callers may switch on it. */
export type ErrorCode =
    /** An input, file or certificate is malformed or contradicts another. */
    | "InvalidInput"
    /** The configuration (stack configuration, environment, profile file) is missing or unusable. */
    | "InvalidConfiguration"
    /** The call was not made, because it would have locked out an identity that must keep its access. */
    | "Lockout"
    /** A test call, made to prove that an identity still has access, did not succeed. */
    | "ProofFailed"
    /** More or fewer existing objects match than the program expects. */
    | "AmbiguousMatch"
    /** The service returned an error. */
    | "ServiceError"
    /** The service could not be reached, or did not respond in time. */
    | "Unreachable"
    /** The deployment was cancelled during the operation. */
    | "Cancelled";

export interface ErrorParts {
    readonly code: ErrorCode;
    /** What was refused or failed, and why. */
    readonly problem: string;
    /** What to do about it: a sentence that begins with a verb. */
    readonly remedy: string;
    readonly property?: string;
    readonly cause?: unknown;
}

/** An error that says what was refused, why, and what to do. Its message never contains a secret. */
export class PortcullisError extends Error {
    /** The kind of refusal or failure, to switch on. */
    public readonly code: ErrorCode;
    /** What was refused or failed, and why: the first part of the message. */
    public readonly problem: string;
    /** What to do about it: the rest of the message. */
    public readonly remedy: string;
    /** The input property, setting or file that caused the error, if any. */
    public readonly property: string | undefined;

    constructor(parts: ErrorParts) {
        // Both parts may quote untrusted text, and are printed on a terminal.
        const problem = escapeMultiline(shortenMessage(parts.problem));
        const remedy = escapeMultiline(shortenMessage(parts.remedy));
        // An indented remedy, or one that follows a list, starts on a new line.
        const separator = problem.endsWith("\n") ? "" : remedy.startsWith("  ") ? "\n" : " ";
        const message = `${problem}${separator}${remedy}`;
        super(message, parts.cause === undefined ? {} : { cause: parts.cause });
        this.name = "PortcullisError";
        // Ignore writes to `message`. When an output fails, Pulumi's SDK adds a confusing internal name to it.
        Object.defineProperty(this, "message", {
            get: () => message,
            set: () => undefined,
            configurable: true,
        });
        this.code = parts.code;
        this.problem = problem;
        this.remedy = remedy;
        this.property = parts.property;
    }
}

// Pulumi takes an error with this flag for a RunError, and prints only its message. The CLI must not import that class.
Object.defineProperty(PortcullisError.prototype, "__pulumiRunError", { value: true });

const bareProblems = new WeakMap<PortcullisError, string>();

/** Returns whether the error blocks an unsafe change, which no retry can get past. */
export function isRefusal(error: unknown): boolean {
    return error instanceof PortcullisError && (error.code === "Lockout" || error.code === "AmbiguousMatch");
}

/** Builds the error for an invalid input. Do not quote the value in `problem`: it may be a private key. */
export function invalidInput(
    property: string | undefined,
    problem: string,
    remedy: string,
    cause?: unknown,
): PortcullisError {
    const error = new PortcullisError({
        code: "InvalidInput",
        problem: property === undefined ? problem : `${nameProperty(property)}: ${problem}`,
        remedy,
        ...(property === undefined ? {} : { property }),
        cause,
    });
    bareProblems.set(error, problem);
    return error;
}

/** Returns an error's problem without the property before it, for a list that names the property itself. */
export function getBareProblem(error: PortcullisError): string {
    return bareProblems.get(error) ?? error.problem;
}

/** Returns the result of `work`, or undefined if that throws one of this package's errors. */
export function tryOrUndefined<T>(work: () => T): T | undefined {
    try {
        return work();
    } catch (error) {
        if (error instanceof PortcullisError) return undefined;
        throw error;
    }
}

/** Returns a handler for `catch` that gives undefined for an expected error, and throws any other. */
export function ignoreIf(isExpected: (error: unknown) => boolean): (error: unknown) => undefined {
    return (error) => {
        if (!isExpected(error)) throw error;
    };
}

/** Returns the result of `work`. Its errors begin with `subject`, such as the path of the file whose text it parses. */
export function withSubject<T>(subject: string, work: () => T): T {
    try {
        return work();
    } catch (error) {
        if (!(error instanceof PortcullisError)) throw error;
        const { code, problem, remedy } = error;
        throw new PortcullisError({ code, problem: `${subject}: ${problem}`, remedy, cause: error });
    }
}
