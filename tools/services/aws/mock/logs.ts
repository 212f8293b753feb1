/** Holds PutLogEvents to the limits in AWS's API reference, which moto does not, records its events, and injects faults. */
import { z } from "zod";
import { editJson, errorResponse, jsonResponse, parseBody, type Handler, type Handlers } from "./calls";

const MAX_BATCH_BYTES = 1_048_576;
const MAX_BATCH_EVENTS = 10_000;
const EVENT_OVERHEAD = 26;
const HOUR_MS = 3_600_000;

const batchSchema = z.object({
    logGroupName: z.string(),
    logStreamName: z.string(),
    logEvents: z.array(z.object({ timestamp: z.int(), message: z.string() })),
});
type LogEvent = z.infer<typeof batchSchema>["logEvents"][number];

/**
 * - `unavailable`: every call fails;
 * - `silent`: no call is answered;
 * - `responseLost`: the next batch is stored, but its caller gets an error;
 * - `rejected`: batches succeed, but all their events are rejected as too new.
 */
export type LogsFault = "unavailable" | "silent" | "responseLost" | "rejected";

export class LogService {
    fault: LogsFault | undefined;
    /** Why batches were refused as invalid. A correct client leaves it empty. */
    readonly violations: string[] = [];
    /** The number of calls that met a fault. */
    faultCount = 0;
    readonly #stored: { readonly group: string; readonly stream: string; readonly message: string }[] = [];

    /** Returns the messages of a group, or of one of its streams, in the order of their arrival. */
    listMessages(group: string, stream?: string): readonly string[] {
        return this.#stored
            .filter((event) => event.group === group && event.stream === (stream ?? event.stream))
            .map(({ message }) => message);
    }

    /** For `AwsMock.use`. moto still checks that the group and the stream exist, and the caller's rights if asked to. */
    handlers(): Handlers {
        const withOutage =
            (handler: Handler): Handler =>
            (call, next) => {
                if (this.fault !== undefined) this.faultCount++;
                if (this.fault === "silent") return new Promise(() => undefined);
                if (this.fault !== "unavailable") return handler(call, next);
                return errorResponse(call, "ServiceUnavailableException", "A test switched it off.", 503);
            };
        return {
            "logs:CreateLogStream": withOutage((_call, next) => next()),
            "logs:PutLogEvents": withOutage(this.#putEvents),
        };
    }

    readonly #putEvents: Handler = async (call, next) => {
        const { logGroupName: group, logStreamName: stream, logEvents } = parseBody(call, batchSchema);
        const violation = findViolation(logEvents, Date.now());
        if (violation !== undefined) {
            this.violations.push(violation);
            return errorResponse(call, "InvalidParameterException", violation);
        }
        if (this.fault === "rejected")
            return jsonResponse({ rejectedLogEventsInfo: { tooNewLogEventStartIndex: 0 } });
        const response = await next();
        if (response.status !== 200) return response;
        for (const { message } of logEvents) this.#stored.push({ group, stream, message });
        if (this.fault !== "responseLost") return jsonResponse({ nextSequenceToken: "1" });
        this.fault = undefined;
        return errorResponse(call, "ServiceUnavailableException", "A test lost the response.", 503);
    };
}

/** AWS drops single events that are too old or too new. Here they fail the batch, so that no test overlooks them. */
function findViolation(events: readonly LogEvent[], now: number): string | undefined {
    const times = events.map(({ timestamp }) => timestamp);
    const bytes = events.reduce((sum, { message }) => sum + Buffer.byteLength(message) + EVENT_OVERHEAD, 0);
    const [first = now, last = now] = [times[0], times.at(-1)];
    const rules: readonly (readonly [isBroken: boolean, violation: string])[] = [
        [events.length === 0 || events.length > MAX_BATCH_EVENTS, `A batch has ${events.length} events.`],
        [bytes > MAX_BATCH_BYTES, `A batch has ${bytes} bytes.`],
        [events.some(({ message }) => message === ""), "A message is empty."],
        [times.some((time, index) => time < (times[index - 1] ?? time)), "The events are out of order."],
        [last - first > 24 * HOUR_MS, "A batch spans more than 24 hours."],
        [first < now - 14 * 24 * HOUR_MS, "An event is older than 14 days."],
        [last > now + 2 * HOUR_MS, "An event is more than 2 hours in the future."],
    ];
    return rules.find(([isBroken]) => isBroken)?.[1];
}

const protectionSchema = z.object({
    logGroupName: z.string().default(""),
    logGroupIdentifier: z.string().optional(),
    deletionProtectionEnabled: z.boolean().default(false),
});
const groupsSchema = z.array(z.looseObject({ logGroupName: z.string() })).default([]);

/** moto does not know the deletion protection of log groups. */
export function createLogGroupHandlers(): Handlers {
    const isProtected = new Map<string, boolean>();
    const record: Handler = (call, next) => {
        const { logGroupName, logGroupIdentifier, deletionProtectionEnabled } = parseBody(
            call,
            protectionSchema,
        );
        isProtected.set(logGroupIdentifier ?? logGroupName, deletionProtectionEnabled);
        return call.action === "CreateLogGroup" ? next() : jsonResponse({});
    };
    return {
        "logs:CreateLogGroup": record,
        "logs:PutLogGroupDeletionProtection": record,
        "logs:DescribeLogGroups": async (_call, next) =>
            editJson(await next(), (body) => ({
                ...body,
                logGroups: groupsSchema.parse(body.logGroups).map((group) => ({
                    ...group,
                    deletionProtectionEnabled: isProtected.get(group.logGroupName) ?? false,
                })),
            })),
    };
}
