/** Defines the errors of the OUTSCALE API client. None of them contains a secret. */
import { PortcullisError } from "../../shared/errors";
import type { CallName } from "./calls";
import { classifyRefusal } from "./refusal-kind";

export interface OutscaleErrorFields {
    readonly call: CallName;
    /** The HTTP status. */
    readonly status: number;
    /** The service's own code, for example `14`. */
    readonly apiCode?: string | undefined;
    /** The service's name for the kind of error, for example `InvalidParameterValue`. */
    readonly apiType?: string | undefined;
    readonly details?: string | undefined;
    /** A sentence that explains the error, if the service's own text does not. */
    readonly meaning?: string | undefined;
    readonly requestId?: string | undefined;
    readonly remedy: string;
}

/** The service answered with an error. */
export class OutscaleError extends PortcullisError {
    public readonly call: CallName;
    public readonly status: number;
    public readonly apiCode: string | undefined;
    public readonly apiType: string | undefined;
    public readonly details: string | undefined;
    public readonly requestId: string | undefined;

    constructor(fields: OutscaleErrorFields) {
        super({ code: "ServiceError", problem: formatProblem(fields), remedy: fields.remedy });
        this.name = "OutscaleError";
        this.call = fields.call;
        this.status = fields.status;
        this.apiCode = fields.apiCode;
        this.apiType = fields.apiType;
        this.details = fields.details;
        this.requestId = fields.requestId;
    }
}

function formatProblem(fields: OutscaleErrorFields): string {
    const { call, status, apiCode, apiType, details = "", meaning = "", requestId } = fields;
    const identifiers = [
        `HTTP ${status}`,
        ...(apiCode === undefined ? [] : [`code ${apiCode}`]),
        ...(apiType === undefined ? [] : [apiType]),
        ...(requestId === undefined ? [] : [`request ${requestId}`]),
    ];
    const detailsSentence = details === "" || /[.!?]$/.test(details) ? details : `${details}.`;
    return [`OUTSCALE refused ${call} (${identifiers.join(", ")}).`, detailsSentence, meaning]
        .filter((sentence) => sentence !== "")
        .join(" ");
}

/** The service responded, but the response does not match the API specification. */
export class UnusableAnswer extends PortcullisError {
    constructor(
        public readonly call: CallName,
        public readonly status: number,
        /** What is wrong with the response. Never quotes its values. */
        public readonly flaw: string,
    ) {
        super({
            code: "ServiceError",
            problem: `The answer to ${call} (HTTP ${status}) cannot be used: ${flaw}.`,
            remedy:
                "Check that the endpoint is the OUTSCALE API and that no proxy rewrites its answers. If both are " +
                "right, report this answer to OUTSCALE Support.",
        });
        this.name = "UnusableAnswer";
    }
}

export interface EndpointUnreachableFields {
    readonly call: CallName;
    /** The host, with the port unless it is 443. */
    readonly host: string;
    readonly why: string;
    readonly remedy: string;
    /** Whether the TLS handshake failed because the endpoint rejected the client certificate. */
    readonly certificateRefused?: boolean;
    /** Whether the failure may pass by itself. */
    readonly isTransient?: boolean;
    /** Node's error code, for example `ECONNREFUSED`. */
    readonly systemCode?: string | undefined;
}

/** The endpoint could not be reached, or did not respond in time. The call changed nothing. */
export class EndpointUnreachable extends PortcullisError {
    public readonly call: CallName;
    public readonly host: string;
    public readonly certificateRefused: boolean;
    public readonly isTransient: boolean;
    public readonly systemCode: string | undefined;

    constructor(fields: EndpointUnreachableFields) {
        const codeSuffix = fields.systemCode === undefined ? "" : ` (${fields.systemCode})`;
        super({
            code: "Unreachable",
            problem: `${fields.call} could not be made: ${fields.why}${codeSuffix}.`,
            remedy: fields.remedy,
        });
        this.name = "EndpointUnreachable";
        this.call = fields.call;
        this.host = fields.host;
        this.certificateRefused = fields.certificateRefused ?? false;
        this.isTransient = fields.isTransient ?? false;
        this.systemCode = fields.systemCode;
    }
}

export interface AnswerLostFields {
    readonly call: CallName;
    readonly host: string;
    /** The cause, as a clause for the message, for example `the connection broke`. */
    readonly why: string;
    readonly cause: Error;
    readonly sleep: (ms: number) => Promise<void>;
}

/**
 * A write was sent, but no response confirmed it. If the call creates an object, check whether the object exists before
 * retrying.
 */
export class AnswerLost extends PortcullisError {
    public readonly call: CallName;
    public readonly host: string;
    public readonly why: string;
    public readonly isTransient = true;
    readonly #sleep: (ms: number) => Promise<void>;

    constructor(fields: AnswerLostFields) {
        super({
            code: "Unreachable",
            problem: `The answer to ${fields.call} was lost (${fields.why}): ${fields.host} may or may not have carried it out.`,
            remedy: "Run the deployment again: it checks what exists before it changes anything.",
            cause: fields.cause,
        });
        this.name = "AnswerLost";
        this.call = fields.call;
        this.host = fields.host;
        this.why = fields.why;
        this.#sleep = fields.sleep;
    }

    /** Waits with the client's `sleep`, so that code that handles this error can poll on the same (fakeable) clock. */
    public wait(ms: number): Promise<void> {
        return this.#sleep(ms);
    }
}

/** Checks whether the account's API access rules refused the caller. They may admit another client certificate. */
export function isRefusedByRules(error: unknown): error is OutscaleError {
    return error instanceof OutscaleError && classifyRefusal(error) === "noMatchingRule";
}

/** Checks whether the service rejected the access key itself, so that every call signed with it would fail. */
export function isAccessKeyRejected(error: unknown): error is OutscaleError {
    if (!(error instanceof OutscaleError)) return false;
    const kind = classifyRefusal(error);
    return kind === "unknownKey" || kind === "badSignature";
}

/** Checks whether OUTSCALE has removed the call, as it has announced for those of CAs. */
export function isRemovedCall(error: unknown): error is OutscaleError {
    return error instanceof OutscaleError && classifyRefusal(error) === "removedCall";
}

/** Checks whether the caller was authenticated and admitted, but has no permission for this call. */
export function isPermissionDenied(error: unknown): error is OutscaleError {
    return error instanceof OutscaleError && classifyRefusal(error) === "permissionDenied";
}
