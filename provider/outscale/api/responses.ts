/** Parses an HTTP response of the OUTSCALE API into a validated result or a classified error. */
import { z } from "zod";
import type { ProxyName } from "../../shared/https/proxy";
import { tryParseJson } from "../../shared/json";
import { redactSecrets } from "../../shared/text/redaction";
import { responseSchemas, type CallName, type Calls } from "./calls";
import { isRemovedCall, OutscaleError, UnusableAnswer, type OutscaleErrorFields } from "./errors";
import { summariseCertificate, type ClientCertificate } from "./identity";
import { classifyRefusal } from "./refusal-kind";
import { chooseRemedy } from "./remedies";
import type { OutscaleSettings } from "../settings/settings";
import type { AttemptFailure } from "./retry";
import type { TransportResponse } from "./transport";

export type ParsedResponse<Response> =
    | { readonly response: Response }
    | (AttemptFailure & { readonly error: OutscaleError | UnusableAnswer });

/** Details of the request, used to choose a remedy and to redact secrets from errors. */
export interface RequestContext {
    readonly settings: Pick<OutscaleSettings, "accessKey" | "accessKeyName" | "secretKey" | "region">;
    readonly certificate: ClientCertificate | undefined;
    readonly now: Date;
    /** The proxy that the call went through, if any. */
    readonly proxy?: ProxyName | undefined;
}

export function parseResponse<Name extends CallName>(
    call: Name,
    response: TransportResponse,
    request: RequestContext,
): ParsedResponse<Calls[Name]["response"]> {
    if (response.status === 200) return parseSuccess(call, response);
    const error = parseError(call, response, request);
    if (response.status === 429 || response.status === 503)
        return { error, mayHaveExecuted: false, isRetryable: true, waitMs: parseRetryAfterMs(response) };
    const isServerError = response.status >= 500 && !isRemovedCall(error);
    return { error, mayHaveExecuted: isServerError, isRetryable: isServerError };
}

function parseSuccess<Name extends CallName>(
    call: Name,
    response: TransportResponse,
): ParsedResponse<Calls[Name]["response"]> {
    const unusableResponse = (problem: string): ParsedResponse<never> => ({
        error: new UnusableAnswer(call, response.status, problem),
        mayHaveExecuted: true,
        isRetryable: false,
    });
    const json = tryParseJson(response.body);
    if (json === undefined) return unusableResponse("it is not JSON");
    const parsed = responseSchemas[call].safeParse(json);
    if (parsed.success) return { response: deepFreeze(parsed.data) };
    // Report only the paths, because zod's messages may quote parts of the values.
    const paths = parsed.error.issues.map((issue) => issue.path.join(".") || "the whole body");
    return unusableResponse(`missing or malformed: ${[...new Set(paths)].slice(0, 5).join(", ")}`);
}

const nativeErrorSchema = z.object({
    Errors: z
        .array(
            z.object({
                Code: z.coerce.string().optional(),
                Type: z.string().optional(),
                Details: z.string().optional(),
            }),
        )
        .min(1),
    ResponseContext: z.object({ RequestId: z.string().optional() }).optional(),
});

/** The API's second error format: problem details (RFC 9457, section 3.1). `code` is an extension member. */
const problemDetailsSchema = z.object({
    type: z.string().optional(),
    title: z.string().optional(),
    detail: z.string().optional(),
    instance: z.string().optional(),
    code: z.coerce.string().optional(),
});

function parseError(call: CallName, response: TransportResponse, request: RequestContext): OutscaleError {
    const { apiCode, apiType, details, requestId } = extractErrorFields(response);
    const hide = (text: string | undefined): string | undefined =>
        text === undefined
            ? undefined
            : redact(text, [request.settings.secretKey, request.certificate?.privateKeyPem ?? ""]);
    const { status } = response;
    const isUnknownKey = classifyRefusal({ status, apiCode, details }) === "unknownKey";
    return new OutscaleError({
        call,
        status,
        apiCode: hide(apiCode),
        apiType: hide(apiType),
        details: hide(details),
        meaning: isUnknownKey ? describeUnknownKey(request) : undefined,
        requestId: hide(requestId),
        remedy: chooseRemedy({
            call,
            status,
            apiCode,
            details,
            certificate: summariseCertificate(request.certificate),
            now: request.now,
            clockAheadMs: measureClockAheadMs(response, request.now),
            proxy: request.proxy,
        }),
    });
}

function describeUnknownKey({ settings: { accessKey, accessKeyName, region } }: RequestContext): string {
    const keySource = accessKeyName === undefined ? "" : ` (${accessKeyName})`;
    return `The access key ${accessKey}${keySource} does not exist in ${region}.`;
}

type ErrorFields = Pick<OutscaleErrorFields, "apiCode" | "apiType" | "details" | "requestId">;

function extractErrorFields(response: TransportResponse): ErrorFields {
    const json = tryParseJson(response.body);
    const nativeError = nativeErrorSchema.safeParse(json);
    if (nativeError.success) {
        const { Errors: errors, ResponseContext: context } = nativeError.data;
        const details = errors.flatMap((error) => error.Details ?? []).join(" ");
        return {
            apiCode: errors[0]?.Code,
            apiType: errors[0]?.Type,
            details: details === "" ? undefined : details,
            requestId: context?.RequestId,
        };
    }
    const problemDetails = problemDetailsSchema.safeParse(json);
    if (!problemDetails.success) return {};
    const { type, title, detail, instance, code } = problemDetails.data;
    return {
        // Without a `code` member, the error code is the number at the end of `type`.
        apiCode: code ?? /(\d+)$/.exec(type ?? "")?.[1],
        apiType: title ?? type,
        details: detail,
        requestId: instance ?? response.headers?.["x-request-id"],
    };
}

/** Returns the Retry-After header (RFC 9110, section 10.2.3) in ms, or 0. The API always sends seconds, not a date. */
function parseRetryAfterMs({ headers }: TransportResponse): number {
    const value = headers?.["retry-after"];
    return value !== undefined && /^\d{1,6}$/.test(value) ? Number(value) * 1000 : 0;
}

function measureClockAheadMs({ headers }: TransportResponse, now: Date): number | undefined {
    const date = Date.parse(headers?.date ?? "");
    return Number.isNaN(date) ? undefined : now.getTime() - date;
}

/** Freezes a response recursively, because several callers may share it. */
function deepFreeze<T>(value: T): T {
    if (typeof value === "object" && value !== null) {
        for (const part of Object.values(value)) deepFreeze(part);
        Object.freeze(value);
    }
    return value;
}

const PLACEHOLDER = "[hidden]";
const PRIVATE_KEY_BLOCK = /-----BEGIN [A-Z ]*PRIVATE KEY-----[\s\S]*?(-----END [A-Z ]*PRIVATE KEY-----|$)/g;

/** Replaces the given secrets, and anything that looks like a signature or a private key, with a placeholder. */
function redact(text: string, secrets: readonly string[]): string {
    return redactSecrets(text, secrets, PLACEHOLDER)
        .replaceAll(PRIVATE_KEY_BLOCK, PLACEHOLDER)
        .replaceAll(/(OSC4|AWS4)-HMAC-SHA256 Credential=[^"]*Signature=[0-9a-f]+/g, PLACEHOLDER)
        .replaceAll(/Signature=[0-9a-f]+/g, PLACEHOLDER);
}
