/** Converts values to and from Pulumi's engine, which has sentinel strings in place of values that are not known yet. */
import { SECRET_INPUTS } from "./engine-names";
import { UNKNOWN } from "./resource";

/** The sentinel for an unknown string. This provider also sends it for unknown values of every other type. */
export const UNKNOWN_STRING = "04da6b54-80e4-46f7-96ec-b56ff0331ba9";

/** One sentinel for each type of value. Source: sdk/go/common/resource/plugin in Pulumi's repository. */
export const UNKNOWN_SENTINELS: ReadonlySet<unknown> = new Set([
    UNKNOWN_STRING,
    "1c4a061d-8072-4f0a-a4cb-0ff528b18fe7",
    "3eeb2bf0-c639-47a8-9e75-3b44932eb421",
    "6a19a0b0-7e62-4c92-b797-7f8e31da9cc2",
    "030794c1-ac77-496b-92df-f27374a8bd58",
    "e48ece36-62e2-4504-bad9-02848725956a",
    "dd056dcd-154b-4c76-9bd3-c8f88648b5ff",
]);

/** Converts a value from the engine: sentinels become `UNKNOWN`; nulls and unused `__` properties are dropped. */
export function fromEngine(value: unknown): unknown {
    if (typeof value === "string") return UNKNOWN_SENTINELS.has(value) ? UNKNOWN : value;
    if (Array.isArray(value)) return value.map(fromEngine);
    if (typeof value !== "object" || value === null) return value ?? undefined;
    return Object.fromEntries(
        Object.entries(value)
            .filter(([, part]) => part !== null && part !== undefined)
            .filter(([key]) => !key.startsWith("__") || key === SECRET_INPUTS)
            .map(([key, part]) => [key, fromEngine(part)]),
    );
}

/** Converts a value for the engine: `UNKNOWN` becomes its sentinel, and undefined properties are dropped. */
export function toEngine(value: unknown): unknown {
    if (value === UNKNOWN) return UNKNOWN_STRING;
    if (Array.isArray(value)) return value.map(toEngine);
    if (typeof value !== "object" || value === null) return value;
    return Object.fromEntries(
        Object.entries(value)
            .filter(([, part]) => part !== undefined)
            .map(([key, part]) => [key, toEngine(part)]),
    );
}
