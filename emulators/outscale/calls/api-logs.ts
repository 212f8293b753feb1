/** Implements OUTSCALE's ReadApiLogs. The emulator's entries have no raw headers, payloads, sizes or durations. */
import type { LoggedCall } from "../api-log";
import { parseDate } from "../formats";
import { parameterErrors } from "../refusals";
import type { RequestOf } from "../requests";
import { deriveAccountId } from "./accounts";
import { matchesFilter, type Call } from "./call";

type Filters = NonNullable<RequestOf<"ReadApiLogs">["Filters"]>;

const DAY_MS = 86_400_000;
const DEFAULT_INTERVAL_MS = 2 * DAY_MS;
const API_NAME = "oapi";

/** Returns the oldest calls first, as OUTSCALE's own tool osc-logs expects. */
export const readApiLogs: Call<"ReadApiLogs"> = (state, request, { now, log, assumptions }) => {
    const { Filters = {}, With = {}, NextPageToken, ResultsPerPage = 100 } = request;
    if (ResultsPerPage < 1 || ResultsPerPage > 1000) {
        throw parameterErrors.invalid("ResultsPerPage", "it must lie between 1 and 1000.");
    }
    const { after, before } = resolveInterval(Filters, now);
    const calls = log
        .list(now)
        .filter(({ time }) => time <= now - assumptions.logDelayMs)
        .filter((call) => after <= call.time && call.time <= before && matchesFilters(call, Filters));
    const start = NextPageToken === undefined ? 0 : findPageStart(calls, NextPageToken);
    const next = calls[start + ResultsPerPage];
    const accountId = deriveAccountId(state);
    const hiddenFields = Object.entries(With).flatMap(([field, isShown]) =>
        isShown === false ? [field] : [],
    );
    const logs = calls
        .slice(start, start + ResultsPerPage)
        .map((call) => Object.entries(toLogEntry(call, accountId)))
        .map((fields) => Object.fromEntries(fields.filter(([field]) => !hiddenFields.includes(field))));
    return { body: { Logs: logs, ...(next && { NextPageToken: btoa(next.requestId) }) } };
};

/** Unless both dates are given, the interval is 48 hours long. */
function resolveInterval({ QueryDateAfter, QueryDateBefore }: Filters, now: number) {
    const after = parseDateFilter("QueryDateAfter", QueryDateAfter);
    const givenBefore = parseDateFilter("QueryDateBefore", QueryDateBefore);
    // In the specification's example, a date without a time includes that whole day.
    const restOfDay = QueryDateBefore?.includes("T") === false ? DAY_MS - 1 : 0;
    const before = (givenBefore ?? (after === undefined ? now : after + DEFAULT_INTERVAL_MS)) + restOfDay;
    return { after: after ?? before - DEFAULT_INTERVAL_MS, before };
}

function parseDateFilter(name: string, text: string | undefined): number | undefined {
    if (text === undefined) return undefined;
    const time = parseDate(text);
    if (time === undefined) throw parameterErrors.invalid(`Filters.${name}`, "it is not an ISO 8601 date.");
    return time;
}

function matchesFilters(call: LoggedCall, filters: Filters): boolean {
    return (
        matchesFilter(filters.QueryAccessKeys, call.accessKey) &&
        matchesFilter(filters.QueryApiNames, API_NAME) &&
        matchesFilter(filters.QueryCallNames, call.name) &&
        matchesFilter(filters.QueryIpAddresses, call.sourceAddress) &&
        matchesFilter(filters.QueryUserAgents, call.userAgent) &&
        matchesFilter(filters.RequestIds, call.requestId) &&
        (filters.ResponseStatusCodes?.includes(call.status) ?? true)
    );
}

/** A token encodes the request id of its page's first call. */
function findPageStart(calls: readonly LoggedCall[], token: string): number {
    const requestId = Buffer.from(token, "base64").toString();
    const start = calls.findIndex((call) => call.requestId === requestId);
    if (start === -1) throw parameterErrors.invalid("NextPageToken", "it is not a page of these results.");
    return start;
}

function toLogEntry(call: LoggedCall, accountId: string): Readonly<Record<string, string | number>> {
    return {
        AccountId: accountId,
        QueryAccessKey: call.accessKey,
        QueryApiName: API_NAME,
        QueryApiVersion: "1.43",
        QueryCallName: call.name,
        QueryDate: new Date(call.time).toISOString(),
        QueryIpAddress: call.sourceAddress,
        QueryUserAgent: call.userAgent,
        RequestId: call.requestId,
        ResponseStatusCode: call.status,
    };
}
