/** Classifies the authentication and authorization errors of the OUTSCALE API. */

export interface RefusalFields {
    readonly call?: string;
    /** The HTTP status. */
    readonly status: number;
    readonly apiCode: string | undefined;
    readonly details: string | undefined;
}

export type RefusalKind =
    /** The access key does not exist: it is mistyped or was deleted. */
    | "unknownKey"
    /** The access key exists, but the signature does not match its secret key. */
    | "badSignature"
    /** The access key is valid, but its EIM (OUTSCALE's IAM) user has no permission for this call. */
    | "permissionDenied"
    /** No API access rule admits the caller. */
    | "noMatchingRule"
    /** The API no longer has this call for CAs. */
    | "removedCall";

/**
 * Returns undefined for any other error. The codes are from the OUTSCALE user guide, except for two that were observed
 * in 2026: 4120 with HTTP 400, and 4 with HTTP 403.
 */
export function classifyRefusal({
    call = "",
    status,
    apiCode,
    details,
}: RefusalFields): RefusalKind | undefined {
    // OUTSCALE does not say how it will answer. 5011 is its code for a call that it does not know.
    if (
        /^(Create|Read|Update|Delete)Cas?$/.test(call) &&
        ([404, 405, 410, 501].includes(status) || apiCode === "5011")
    )
        return "removedCall";
    if (status === 400) {
        // Code 4120 with details is about a request parameter, not about the access key.
        return apiCode === "4120" && (details ?? "") === "" ? "unknownKey" : undefined;
    }
    if (status !== 401 && status !== 403) return undefined;
    // Older API releases sent code 4 with HTTP 401 when no rule matched.
    if (apiCode === "14" || (apiCode === "4" && status === 401)) return "noMatchingRule";
    if (apiCode === "4" || apiCode === "5" || apiCode === "7") return "permissionDenied";
    return apiCode === "1" ? "badSignature" : undefined;
}
