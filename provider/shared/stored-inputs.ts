/** Implements the operations of a resource that creates nothing, and only keeps its inputs in the state. */
import { findChangedProperties } from "../engine/changes";
import type { ResourceType } from "../engine/resource";

export function storeInputs<Inputs extends object>(
    id: string,
    properties: readonly (keyof Inputs & string)[],
): Pick<ResourceType<Inputs, Inputs, undefined>, "diff" | "create" | "read" | "update" | "delete"> {
    return {
        diff: (state, inputs) => ({
            changed: findChangedProperties(state, inputs, properties),
            replaces: [],
        }),
        create: (inputs) => Promise.resolve({ id, state: inputs }),
        read: (storedId, state) => Promise.resolve({ id: storedId, state }),
        update: (_id, _state, inputs) => Promise.resolve(inputs),
        delete: () => Promise.resolve(),
    };
}
