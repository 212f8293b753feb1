/**
 * Implements the LeftoverCheck resource. Its deletion is the only code of this package that runs when a component leaves
 * the program, so it names the access that the component's unfinished update has left (docs/adr/0003).
 */
import { randomUUID } from "node:crypto";
import { z } from "zod";
import { toWarnings } from "../../shared/access/result";
import { PortcullisError } from "../../shared/errors";
import { joinNames } from "../../shared/text/join-names";
import { ANCHOR_TYPE, countComponents, parseUrn } from "../engine-names";
import { checkInputs, hasUnknown } from "../inputs";
import { NOTHING_CHANGED, type Context, type ResourceType } from "../resource";
import { findLeftovers, leftoversError } from "./leftovers";
import { exportNodes, exportPendingCreates } from "./stack-export";

const schema = z.object({ stack: z.string(), spared: z.array(z.string()).optional() });
type Inputs = z.infer<typeof schema>;

export const leftoverCheck: ResourceType<Inputs, Inputs, undefined> = {
    token: "shared:LeftoverCheck",
    schema,
    check: (inputs) => checkInputs(schema, inputs),
    diff: (state, { spared }) =>
        // The cast is safe: nothing in it is unknown.
        hasUnknown(spared) || mergeSpared(state, spared as Inputs["spared"])?.length !== state.spared?.length
            ? { changed: ["spared"], replaces: [] }
            : NOTHING_CHANGED,
    create: (inputs) => Promise.resolve({ id: randomUUID(), state: inputs }),
    read: (id, state) => Promise.resolve({ id, state }),
    update: (_id, state, inputs) => Promise.resolve({ ...inputs, spared: mergeSpared(state, inputs.spared) }),
    async delete(id, { stack, spared = [] }, context) {
        const running = await context.declared.findRunningStack();
        const checked = assertNothingLeft(id, running ?? stack, context);
        if (running !== undefined) return checked;
        // Nothing may block `destroy`.
        const warn = (text: string) => context.log?.(toWarnings([text]));
        if (spared.length > 0)
            warn(
                `Adopted roles keep their policies. The first update may have added ${joinNames(spared)}. In IAM, remove only those that the role did not have before.`,
            );
        await checked.catch((error: unknown) => {
            if (!(error instanceof PortcullisError)) throw error;
            warn(error.message);
        });
    },
};

/** A retry finds in the service what the failed update has added, and takes it for the former owner's. */
function mergeSpared({ spared: last = [] }: Inputs, spared: Inputs["spared"]): Inputs["spared"] {
    return spared && [...new Set([...last, ...spared])];
}

async function assertNothingLeft(
    id: string,
    runningStack: string,
    { declared, log }: Context<undefined>,
): Promise<void> {
    const stack = declared.stack ?? runningStack;
    // In a `destroy`, the other resources of this process must not learn of a stack.
    const context = { declared: Object.assign(declared.copy(), { stack }), ...(log && { log }) };
    const [nodes, pending] = await Promise.all([exportNodes(context), exportPendingCreates(context)]);
    const own = nodes.find((each) => each.id === id);
    // The component stays, and only replaces this resource or no longer needs it.
    if (own === undefined || nodes.some(({ type, parent }) => type === ANCHOR_TYPE && parent === own.parent))
        return;
    const leftovers = findLeftovers(
        pending.filter(({ urn }) => countComponents(urn) > 0),
        nodes.map(({ urn, type, inputs }) => ({ type, name: parseUrn(urn).name, inputs: inputs ?? {} })),
    );
    if (leftovers.length > 0) throw leftoversError(leftovers, stack.replace(/^organization\/.*\//, ""));
}
