/** Defines the checks of a schema that involve several values, any of which may be unknown or invalid. */
import { z } from "zod";
import { UNKNOWN, type CheckFailure } from "../../../provider/engine/resource";
import { collectFailures } from "../../../provider/shared/invalid-args";
import { isPlainObject } from "../../../provider/shared/text/mask-arguments";
import { joinPath } from "./positions";

/** @param property relative to the rule's value, such as "mfa.claim", `["admin"]`, or "" for the value itself */
export type Refuse = (property: string, reason: string) => void;

const UNAVAILABLE = new Error("A rule has read a value that is unknown or invalid.");

/**
 * A check of an object, a list or a map. It is written for resolved, valid values, and stops at the first other one that
 * it reads. It runs again when outputs resolve. So keep each rule to one subject, and use `isGiven`, `ifKnown` and
 * `knownEntries` where it can do without a value. It may also throw `InvalidInput`.
 */
export function rule<Value>(check: (value: Value, refuse: Refuse) => unknown): z.core.$ZodCheck<Value> {
    const run = (value: Value, context: z.RefinementCtx): void => {
        const invalidPaths = context.issues
            .filter((issue) => issue.code !== "custom" || issue.params?.property === undefined)
            .map(({ path = [] }) => path);
        let hasStopped = false;
        const stop = (): never => {
            hasStopped = true;
            throw UNAVAILABLE;
        };
        const refuse: Refuse = (property, message) => {
            // A parser within the rule may have caught the stop, and taken it for a malformed value.
            if (!hasStopped) context.addIssue({ code: "custom", message, params: { property } });
        };
        const view = hideUnavailable(value, invalidPaths, stop);
        if (view === UNKNOWN) return;
        try {
            // The cast is safe: every part of the view that can be read has passed its schema.
            const thrown = collectFailures(() => check(view as Value, refuse));
            for (const { property, reason } of thrown) refuse(property === "args" ? "" : property, reason);
        } catch (error) {
            if (error !== UNAVAILABLE) throw error;
        }
    };
    // By default, zod skips the checks of an object if any of its parts has the wrong type.
    return z.superRefine(run, { when: () => true });
}

/** The short form of a rule with one condition. */
export function refuseIf<Value>(
    isFaulty: (value: Value) => boolean,
    property: string,
    reason: string,
): z.core.$ZodCheck<Value> {
    return rule((value, refuse) => {
        if (isFaulty(value)) refuse(property, reason);
    });
}

/** Reports the failures of a check that a resource or a command also runs. */
export function refuseAll(refuse: Refuse, failures: readonly CheckFailure[], prefix = ""): void {
    for (const { property, reason } of failures) refuse(joinPath(prefix, property), reason);
}

/** Refuses each value that equals an earlier one. */
export function refuseDuplicates(
    refuse: Refuse,
    items: readonly (readonly [property: string, value: string | undefined])[],
    remedy: string,
): void {
    const firstUses = new Map<string, string>();
    for (const [property, value] of items) {
        if (value === undefined) continue;
        const first = firstUses.get(value);
        if (first === undefined) firstUses.set(value, property);
        else refuse(property, `It is the same as ${first}. ${remedy}`);
    }
}

/** Returns whether a property is set, even if its value is unknown or invalid. */
export function isGiven<Value extends object>(value: Value, key: keyof Value): boolean {
    return Object.hasOwn(value, key);
}

/** Reads a property without stopping the rule: one that is unknown or invalid gives undefined. */
export function ifKnown<Value extends object, Key extends keyof Value>(
    value: Value | undefined,
    key: Key,
): Value[Key] | undefined {
    return Object.getOwnPropertyDescriptor(value ?? {}, key)?.value === undefined ? undefined : value?.[key];
}

/** Lists the entries of a map or a list, without those that are unknown or invalid. */
export function knownEntries<Item>(
    items: Readonly<Record<string, Item>> | readonly Item[] = [],
): [string, Item][] {
    return Object.keys(items).flatMap((key): [string, Item][] => {
        // The cast is safe: a list's indexes are string keys too.
        const item = ifKnown(items as Readonly<Record<string, Item>>, key);
        return item === undefined ? [] : [[key, item]];
    });
}

/** Copies a value, with a getter that calls `stop` in place of each part that is unknown or invalid. */
function hideUnavailable(value: unknown, invalidPaths: readonly PropertyKey[][], stop: () => never): unknown {
    if (invalidPaths.some((path) => path.length === 0)) return UNKNOWN;
    if (!Array.isArray(value) && !isPlainObject(value)) return value;
    const copy = Array.isArray(value) ? [] : {};
    for (const [key, part] of Object.entries<unknown>(value)) {
        const below = invalidPaths.filter(([first]) => String(first) === key).map((path) => path.slice(1));
        const view = hideUnavailable(part, below, stop);
        const content = view === UNKNOWN ? { get: stop } : { value: view, writable: true };
        Object.defineProperty(copy, key, { ...content, enumerable: true, configurable: true });
    }
    return copy;
}
