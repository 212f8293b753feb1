/** Runs the checks of a component's child resources in its schema, before any child is declared. */
import type { z } from "zod";
import { checkInputs } from "../../../provider/engine/inputs";
import { UNKNOWN, type CheckFailure } from "../../../provider/engine/resource";
import { ifKnown, refuseAll, rule } from "./rules";
import { isObject } from "./type-guards";

interface Checkable {
    check(inputs: unknown, now: Date, lastInputs: unknown): { readonly failures: readonly CheckFailure[] };
}

/** Passed to checks as `now`, so that no date counts as past. A deployed resource may have a date that has passed. */
const EPOCH = new Date(0);

/**
 * Returns the failures that a child's check would report for a rule's value.
 * @param changes the inputs that differ from the value: `UNKNOWN` for one that is no argument, undefined to drop one
 */
export function findChildFailures(
    child: Checkable | z.ZodObject,
    value: object,
    changes: object = {},
): readonly CheckFailure[] {
    const entries = Object.entries({ ...toPreviewInputs(value), ...changes });
    const inputs = Object.fromEntries(entries.filter(([, part]) => part !== undefined));
    return ("shape" in child ? checkInputs(child.partial(), inputs) : child.check(inputs, EPOCH, {}))
        .failures;
}

/** A rule for an object that becomes a child's inputs. With only the child's schema, each input is checked alone. */
export function childRule(child: Checkable | z.ZodObject, changes?: object): z.core.$ZodCheck<object> {
    return rule((value, refuse) => {
        refuseAll(refuse, findChildFailures(child, value, changes));
    });
}

/** Puts `UNKNOWN` where a rule would stop, which is how a provider sees a value in a preview. */
export function toPreviewInputs(value: object): Record<string, unknown> {
    const entries = Object.keys(value).map((key) => {
        // The cast is safe: the key is the value's own.
        const part = ifKnown(value as Record<string, unknown>, key);
        if (Array.isArray(part)) return [key, Object.values(toPreviewInputs(part))] as const;
        return [key, isObject(part) ? toPreviewInputs(part) : part === undefined ? UNKNOWN : part] as const;
    });
    return Object.fromEntries(entries.filter(([, part]) => part !== null || Array.isArray(value)));
}
