/** Implements StateLookup, by which an inline program asks the provider for a part of the stack's state (docs/adr/0081). */
import { z } from "zod";
import { storeInputs } from "../shared/stored-inputs";
import { checkInputs } from "./inputs";
import type { ResourceType } from "./resource";
import { exportHoldings } from "./state/stack-export";

const schema = z.object({ query: z.string() });
const querySchema = z.object({ stack: z.string(), urns: z.array(z.string()) });
type Inputs = z.infer<typeof schema>;

/** It is only ever read. */
export const stateLookup: ResourceType<Inputs, Inputs & { holdings?: string }, undefined> = {
    token: "shared:StateLookup",
    schema,
    check: (inputs) => checkInputs(schema, inputs),
    ...storeInputs<Inputs>("state", ["query"]),
    async read(id, state, context) {
        // A refresh reads a stored answer again.
        if (state.holdings !== undefined) return { id, state };
        const { stack, urns } = querySchema.parse(JSON.parse(state.query));
        context.declared.stack = stack;
        return { id, state: { ...state, holdings: JSON.stringify(await exportHoldings(urns, context)) } };
    },
};
