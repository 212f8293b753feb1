/** Defines an emulated OUTSCALE API call as a function from state and request to new state and response. */
import type { ApiLog } from "../api-log";
import type { Assumptions } from "../assumptions";
import type { CallName, RequestOf } from "../requests";
import type { AccountState } from "../state/state";

export interface CallContext {
    /** Milliseconds since the Unix epoch. */
    readonly now: number;
    /** The owner of the access key that signed the request, or null for the root user. */
    readonly userName: string | null;
    /** Whether DeleteCa fails while an access rule refers to the certificate authority (CA). */
    readonly refuseDeleteOfUsedCa: boolean;
    readonly assumptions: Assumptions;
    readonly log: Pick<ApiLog, "list">;
}

export interface CallResult {
    /** The account's new state. Absent if the call changed nothing. */
    readonly state?: AccountState;
    /** The response body, without ResponseContext. */
    readonly body: Readonly<Record<string, unknown>>;
}

/** Handles a request that has passed schema validation. Throws a Refusal (an API error) if the call fails. */
export type Call<Name extends CallName> = (
    state: AccountState,
    request: RequestOf<Name>,
    context: CallContext,
) => CallResult;

/** Returns a response's Description field, which is omitted if empty. */
export function descriptionField(description: string): { readonly Description?: string } {
    return description === "" ? {} : { Description: description };
}

/** Checks whether the filter lists any of the values. An absent filter matches everything. */
export function matchesFilter(filter: readonly string[] | undefined, ...values: readonly string[]): boolean {
    return filter === undefined || values.some((value) => filter.includes(value));
}
