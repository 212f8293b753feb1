/** Reads an OUTSCALE account's API log, and counts its calls by address and access key. */
import type { OutscaleApi } from "../../../provider/outscale/api/client";
import type { ApiLog } from "../../../provider/outscale/api/objects";
import { parseApiDate } from "../../../provider/outscale/dates";
import { PortcullisError } from "../../../provider/shared/errors";
import { USER_AGENT } from "../../../provider/shared/https/user-agent";
import { DAY_MS } from "../../../provider/shared/duration";

/** Marks the calls of a command that reads the log, so that later readings can leave them out. */
export const LOG_READER_USER_AGENT = `${USER_AGENT} (recent-calls)`;

export interface LogQuery {
    readonly since: Date;
    readonly until: Date;
    readonly maxPages: number;
    /** Returns the time in milliseconds, for the time limit. Default: the system clock. */
    readonly now?: () => number;
}

/** The calls from one address with one access key. A field that the log lacks is empty. */
export interface LoggedCaller {
    readonly address: string;
    readonly accessKey: string;
    readonly calls: number;
    readonly callNames: ReadonlySet<string>;
    /** Milliseconds since the epoch. */
    readonly lastCallAt: number;
    /** The User-Agent of the last call. */
    readonly userAgent: string;
    /** The distinct User-Agents of its calls, up to `MAX_USER_AGENTS`. */
    readonly userAgents: ReadonlySet<string>;
}

export interface CallLog {
    readonly since: Date;
    readonly until: Date;
    readonly callers: readonly LoggedCaller[];
    /** Set if reading stopped early. Of the calls before `completeSince`, some or all are missing. */
    readonly cut?: { readonly reason: string; readonly completeSince: Date };
}

/** The largest page that the API allows. */
const PAGE_SIZE = 1_000;
/** The time limit is one second for each allowed page, but at least this long. */
const MIN_TIME_LIMIT_SECONDS = 60;
/** The API does not say whether its date filters include their bounds, so the queries of two days overlap. */
const OVERLAP_MS = 1_000;

/** A client may put a request id into its User-Agent. */
const MAX_USER_AGENTS = 20;

const WANTED_FIELDS = ["QueryAccessKey", "QueryCallName", "QueryDate", "QueryIpAddress", "QueryUserAgent"];
/** By default, the API also returns these. They are large, and a payload may contain secrets. */
const UNWANTED_FIELDS = ["QueryHeaderRaw", "QueryPayloadRaw"];
const FIELD_SELECTION = Object.fromEntries(
    [...WANTED_FIELDS, ...UNWANTED_FIELDS].map((field) => [field, WANTED_FIELDS.includes(field)]),
);

/**
 * Reads one day at a time, starting with the last, so that a log that is cut has the newest calls. The API promises no
 * order of its own. A failure after the first page, such as throttling that outlasts the retries, only cuts the log.
 */
export async function readCallLog(api: OutscaleApi, query: LogQuery): Promise<CallLog> {
    const { since, until, maxPages, now = Date.now } = query;
    const timeLimitSeconds = Math.max(MIN_TIME_LIMIT_SECONDS, maxPages);
    const deadline = now() + timeLimitSeconds * 1_000;
    const callers = new Map<string, CallerTally>();
    let pageCount = 0;
    for (let end = until.getTime(); end > since.getTime(); end -= DAY_MS) {
        const start = Math.max(end - DAY_MS, since.getTime());
        const cutLog = (reason: string): CallLog => {
            const cut = { reason, completeSince: new Date(end) };
            return { since, until, callers: [...callers.values()], cut };
        };
        const Filters = {
            QueryDateAfter: new Date(Math.max(start - OVERLAP_MS, since.getTime())).toISOString(),
            QueryDateBefore: new Date(end).toISOString(),
        };
        let token = "";
        do {
            if (pageCount >= maxPages)
                return cutLog(`The limit of ${maxPages} pages was reached. ${RAISE_LIMIT}`);
            if (now() > deadline)
                return cutLog(`The limit of ${timeLimitSeconds} seconds was reached. ${RAISE_LIMIT}`);
            try {
                const { Logs, NextPageToken = "" } = await api.call("ReadApiLogs", {
                    Filters,
                    With: FIELD_SELECTION,
                    ResultsPerPage: PAGE_SIZE,
                    ...(token !== "" && { NextPageToken: token }),
                });
                for (const entry of Logs) countCall(callers, entry, start, end);
                token = NextPageToken;
            } catch (error) {
                if (pageCount === 0 || !(error instanceof PortcullisError)) throw error;
                return cutLog(error.message);
            }
            pageCount += 1;
        } while (token !== "");
    }
    return { since, until, callers: [...callers.values()] };
}

const RAISE_LIMIT = "To read more, raise --max-pages.";

interface CallerTally extends LoggedCaller {
    readonly callNames: Set<string>;
    readonly userAgents: Set<string>;
}

/** Counts the call if it lies in the day from `start` up to `end`. A call without a readable date always counts. */
function countCall(callers: Map<string, CallerTally>, entry: ApiLog, start: number, end: number): void {
    const time = parseApiDate(entry.QueryDate)?.getTime() ?? start;
    if (time < start || time >= end || entry.QueryUserAgent === LOG_READER_USER_AGENT) return;
    const { QueryIpAddress: address, QueryAccessKey: accessKey, QueryUserAgent: userAgent } = entry;
    const key = JSON.stringify([address, accessKey]);
    const earlier = callers.get(key);
    const last =
        earlier !== undefined && earlier.lastCallAt > time ? earlier : { lastCallAt: time, userAgent };
    const userAgents = earlier?.userAgents ?? new Set<string>();
    if (userAgent !== "" && userAgents.size < MAX_USER_AGENTS) userAgents.add(userAgent);
    callers.set(key, {
        address,
        accessKey,
        calls: (earlier?.calls ?? 0) + 1,
        callNames: (earlier?.callNames ?? new Set<string>()).add(entry.QueryCallName),
        lastCallAt: last.lastCallAt,
        userAgent: last.userAgent,
        userAgents,
    });
}
