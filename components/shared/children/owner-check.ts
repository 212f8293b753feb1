/** Holds a component's children back until no other resource of the stack would delete their objects (docs/adr/0081). */
import { setImmediate as nextTurn } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import { transformLast } from "../../../provider/engine/classes/internals";
import { lookUpHoldings } from "../../../provider/engine/classes/state-lookup";
import { heldByOthersError } from "../../../provider/engine/held-objects";
import type { Holding } from "../../../provider/engine/state/stack-export";
import { isDeferred } from "../arguments/type-guards";
import { waitForCheck } from "../pulumi/chain";
import type { DeployedContext } from "./context";
import { declaredInputs, foresee, foreseenValues } from "../pulumi/output-dependencies";
import { resolveInput, type Child } from "./holders";
import { getIdentity } from "./held-objects";
import { listSuspects, wouldDelete, type Scope } from "./suspects";

/** Checks a child again with the id under which a transform imports it. */
export const importChecks = new WeakMap<pulumi.Resource, (id: string) => Promise<void>>();

/** Returns a transformation for the component's children. */
export function createOwnerCheck(
    component: pulumi.Resource,
    context: DeployedContext,
): pulumi.ResourceTransformation {
    const children = new Map<unknown, Child>();
    const pending = new Set<Child>();
    const holders = new Map<string, Holding>();
    let scope: Scope | undefined;
    let inspected: Promise<void> | undefined;
    let lookups = 0;
    const lookUp = (urns: string[]) => lookUpHoldings(`${context.name}:owners-${++lookups}`, urns, component);

    const identify = (child: Child): readonly unknown[] =>
        listIdentifiers(child).map((input) => foresee(input));

    const readScope = async (): Promise<Scope> => {
        const deployed = await context.readChildren();
        // Some children are only declared once the state is read.
        await nextTurn();
        const ownNames = new Map(deployed.map(({ urn, suffix }) => [urn, `${context.name}-${suffix}`]));
        return { context, children, ownNames, identify, lookUp };
    };

    /** Examines all children whose objects can be named by now. It waits for no input, and so for no child. */
    const inspect = async (): Promise<void> => {
        const current = (scope ??= await readScope());
        const found = [...pending].map(async (child) => {
            if (identify(child).some(isDeferred)) return [];
            pending.delete(child);
            return listSuspects(current, child);
        });
        const suspects = (await Promise.all(found)).flat();
        if (suspects.length === 0) return;
        const holdings = await lookUp(suspects.flatMap(({ holder, own = holder }) => [holder.urn, own.urn]));
        const decided = suspects.map(async (suspect) => {
            const { holder, own } = suspect;
            const held = holdings[holder.urn];
            const isHeldAlready = own !== undefined && holdings[own.urn] !== undefined;
            if (held && !isHeldAlready && (await wouldDelete(suspect, held))) holders.set(holder.urn, held);
        });
        await Promise.all(decided);
        // More names may have become known meanwhile.
        return inspect();
    };

    const check = async (child: Child): Promise<void> => {
        pending.add(child);
        await (inspected ??= context.guard(inspect));
        if (pending.has(child)) {
            await Promise.all(listIdentifiers(child).filter(isDeferred).map(rememberValue));
            inspected = inspected.then(() => context.guard(inspect));
        }
        await inspected;
        if (holders.size === 0) return;
        // The component's other checks come first, because their refusals are more specific.
        const [, dependsOn] = await Promise.all([child.props, child.opts.dependsOn].map(resolveInput));
        const earlier = [dependsOn].flat(Infinity).filter((each) => pulumi.Resource.isInstance(each));
        await resolveInput(earlier.map(({ urn }) => urn));
        await context.guard(() => Promise.reject(heldByOthersError(context, holders)));
    };

    return ({ resource, type, name }) => {
        // A child of nested components is checked by the innermost.
        if (!/^(aws|vault):/.test(type) || !name.startsWith(`${context.name}-`) || importChecks.has(resource))
            return undefined;
        let child: Child;
        importChecks.set(resource, (id) => check({ ...child, opts: { ...child.opts, import: id } }));
        transformLast(resource, (last) => {
            child = last;
            children.set(resource, child);
            declaredInputs.set(resource, child);
            const { props, opts } = child;
            // Of the objects that are only read, the roles depend on the identity provider alone.
            if (opts.id !== undefined && !type.endsWith("Provider")) return undefined;
            for (const input of identify(child).filter(isDeferred)) void rememberValue(input);
            return { props, opts: { ...opts, dependsOn: waitForCheck(check(child), opts.dependsOn) } };
        });
        return undefined;
    };
}

/** Lists the id, without an import's `@region`, and then the inputs that name the object. */
function listIdentifiers({ type, props, opts }: Child): readonly unknown[] {
    const inputs: Readonly<Record<string, unknown>> = props;
    const id = opts.id ?? opts.import?.replace(/@[a-z-]+-\d$/, "");
    return [id, ...getIdentity(type).properties.map((property) => inputs[property])];
}

async function rememberValue(input: object): Promise<void> {
    foreseenValues.set(input, await resolveInput(input));
}
