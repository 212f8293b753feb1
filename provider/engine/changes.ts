/** Finds the properties that differ between a resource's state and its new inputs. */
import { canonicalJson } from "../shared/canonical-json";
import { hasUnknown } from "./inputs";

/** Returns whether two values of a property are equivalent. */
export type Comparator = (before: unknown, after: unknown) => boolean;

/** Compares two JSON values, ignoring the order of their properties. */
export const isSameJson: Comparator = (before, after) =>
    before === after || canonicalJson(before) === canonicalJson(after);

/** Returns the properties that differ; unknown values count as changed. The default comparator is `isSameJson`. */
export function findChangedProperties<
    State extends object,
    Inputs extends object,
    Property extends keyof State & keyof Inputs & string,
>(
    state: State,
    inputs: Inputs,
    properties: readonly Property[],
    comparators: Partial<Record<Property, Comparator>> = {},
): Property[] {
    return properties.filter((property) => {
        const input: unknown = inputs[property];
        return hasUnknown(input) || !(comparators[property] ?? isSameJson)(state[property], input);
    });
}

export function isUnchanged(inputs: unknown, lastInputs: unknown): boolean {
    return !hasUnknown(inputs) && isSameJson(inputs, lastInputs);
}
