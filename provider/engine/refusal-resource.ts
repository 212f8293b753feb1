/** Implements the Refusal resource. A component declares one to fail the run, because its `check` always fails. */
import { z } from "zod";
import { OWNER_LOOKUP_ID, REFRESH_LOOKUP_ID, RUN_LOOKUP_ID } from "./engine-names";
import { checkInputs } from "./inputs";
import type { ProgressEntry } from "./progress";
import { NOTHING_CHANGED, type ResourceType } from "./resource";
import {
    exportHoldings,
    exportRefreshSigns,
    getRefreshedId,
    type Holdings,
    type RefreshSigns,
} from "./state/stack-export";

const schema = z.object({ message: z.string() });
type Inputs = z.infer<typeof schema>;
type State = Inputs & {
    lookup?: { stack: string; urns: string[] };
    holdings?: Holdings;
    signs?: RefreshSigns;
    isRefreshed?: boolean;
    entry?: ProgressEntry;
    progress?: ProgressEntry;
};

export const refusalResource: ResourceType<Inputs, State, undefined> = {
    token: "shared:Refusal",
    schema,
    check(inputs) {
        const checked = checkInputs(schema, inputs);
        const message = schema.safeParse(inputs).data?.message;
        if (message === undefined) return checked;
        // The trailing newline makes the provider print the reason without the prefix "message: ".
        return { ...checked, failures: [{ property: "message", reason: `${message}\n` }] };
    },
    diff: () => NOTHING_CHANGED,
    create: (inputs) => Promise.reject(new Error(inputs.message)),
    async read(id, { lookup, entry, ...state }, context) {
        // Only a program passes an entry, and only a refresh passes the stored one.
        if (entry !== undefined) return { id, state: { ...state, progress: entry } };
        if (state.progress !== undefined) return { id: getRefreshedId(), state };
        if (id === RUN_LOOKUP_ID) {
            // The process that has served a refresh also serves the program after it.
            const hasEntry = context.declared.listStates("shared:Refusal").some((each) => "progress" in each);
            const isRefreshed = hasEntry || context.declared.listStates("shared:AccessRecord").length > 0;
            return { id, state: { ...state, isRefreshed } };
        }
        // An error with a name of its own is printed without a stack trace.
        if (id !== OWNER_LOOKUP_ID && id !== REFRESH_LOOKUP_ID)
            throw Object.assign(new Error(state.message), { name: "Refusal" });
        // A refresh reads the answer again.
        if (lookup === undefined) return { id, state };
        context.declared.stack = lookup.stack;
        if (id === REFRESH_LOOKUP_ID)
            return { id, state: { ...state, signs: await exportRefreshSigns(context) } };
        return { id, state: { ...state, holdings: await exportHoldings(lookup.urns, context) } };
    },
    update: (_id, _state, inputs) => Promise.reject(new Error(inputs.message)),
    delete: () => Promise.resolve(),
};
