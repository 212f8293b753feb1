/** Holds a component's children back until no other resource of the stack would delete their objects (docs/adr/0081). */
import { setImmediate as nextTurn } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import { inspectOutput, keepRunning, transformLast } from "../../../provider/engine/classes/internals";
import { isPluginProcess } from "../../../provider/engine/classes/plugin";
import { lookUpHoldings } from "../../../provider/engine/classes/refusal";
import type { DeployedResource } from "../../../provider/engine/classes/stack-state";
import { parseUrn } from "../../../provider/engine/engine-names";
import type { Holding } from "../../../provider/engine/stack-export";
import { valueIfKnown } from "../arguments/plain-values";
import { isDeferred } from "../arguments/type-guards";
import { waitForCheck } from "../chain";
import type { DeployedContext } from "../labels";
import { foreseenValues } from "../output-dependencies";
import { isElsewhere, isStillDeclared, listUrns, readIndex, type Child } from "./holders";
import { getIdentity, listKeys } from "./objects";
import { heldError } from "./refusal";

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
    let ownNames: ReadonlyMap<string, string> | undefined;
    let inspected: Promise<void> | undefined;
    let lookups = 0;
    const lookUp = (urns: string[]) => lookUpHoldings(`${context.name}:owners-${++lookups}`, urns, component);

    /** Returns what an input will resolve to, if it only delays a value or repeats a sibling's input. */
    const foresee = (input: unknown): unknown => {
        if (!isDeferred(input)) return input;
        if (foreseenValues.has(input)) return foresee(foreseenValues.get(input));
        const [source] = pulumi.Output.isInstance(input) ? inspectOutput(input).resources() : [];
        const props = Object.entries<unknown>(children.get(source)?.props ?? {});
        const given = props.find(([key]) => source && Reflect.get(source, key) === input)?.[1];
        return given === undefined ? input : foresee(given);
    };

    const listSuspects = async (child: Child) => {
        const [id, ...names] = listIdentifiers(child).map(foresee);
        if ([id, ...names].some(isDeferred)) return [];
        pending.delete(child);
        const index = await readIndex();
        const isArn = typeof id === "string" && id.startsWith("arn:");
        const keys = listKeys(child.type, isArn ? [] : names, [id]);
        const found = [...new Set(keys.flatMap((key) => index.get(key) ?? []))];
        const isRead = child.opts.id !== undefined;
        // A read follows no alias. An identity provider that is imported may so far only have been read.
        const own = isRead ? undefined : found.find(({ urn }) => ownNames?.get(urn) === child.name);
        const others = found.filter((each) => each !== own && !each.name.startsWith(`${context.name}:`));
        if (own && others.length > 0)
            keepRunning(() => context.guard(() => checkSecondHolders(child, own, others)));
        if (others.length === 0 || (own && !(isArn && child.type.endsWith("Provider")))) return [];
        const urns = (await listUrns(child.resource, children)).slice(0, isRead ? 1 : undefined);
        const aliasNames = isRead ? [] : urns.map((urn = "") => parseUrn(urn).name);
        const suspects = others.map(async (holder) => {
            if (urns.includes(holder.urn) || aliasNames.includes(ownNames?.get(holder.urn) ?? "")) return [];
            return isRead && (await isStillDeclared(child, holder.urn, false))
                ? []
                : [{ child, holder, own }];
        });
        return (await Promise.all(suspects)).flat();
    };

    /**
     * Ends the run before its deletions if it drops a second holder of a deployed child's object. No child waits for this,
     * since that holder may wait for the child. The plugin cannot tell such a holder from a dropped one.
     */
    const checkSecondHolders = async (
        child: Child,
        own: DeployedResource,
        others: readonly DeployedResource[],
    ) => {
        if (isPluginProcess()) return;
        const providers = await context.readResources(`pulumi:providers:${child.type.replace(/:.*/, "")}`);
        const isSame = ({ outputs: { arn } }: DeployedResource) =>
            providers.length <= 1 || (arn !== undefined && arn === own.outputs.arn);
        for (const holder of others.filter((each) => isSame(each) && ownNames?.has(each.urn) !== true)) {
            await resolveInput(child.resource.urn);
            if (await isStillDeclared(child, holder.urn, false)) continue;
            const held = (await lookUp([holder.urn]))[holder.urn];
            if (!held || held.isRetained || (await isStillDeclared(child, holder.urn))) continue;
            if (!(await isElsewhere(child, holder, held).catch(() => false)))
                throw heldError(context, new Map([[holder.urn, held]]));
        }
    };

    /** Examines all children whose objects can be named by now. It waits for no input, and so for no child. */
    const inspect = async (): Promise<void> => {
        if (ownNames === undefined) {
            const deployed = await context.readChildren(true);
            ownNames = new Map(deployed.map(({ urn, suffix }) => [urn, `${context.name}-${suffix}`]));
            // Some children are only declared once the state is read.
            await nextTurn();
        }
        const suspects = (await Promise.all([...pending].map(listSuspects))).flat();
        if (suspects.length === 0) return;
        const urns = suspects.flatMap(({ holder, own = holder }) => [holder.urn, own.urn]);
        const holdings = await lookUp(urns);
        const decided = suspects.map(async ({ child, holder, own }) => {
            const held = holdings[holder.urn];
            if (!held || (own && holdings[own.urn])) return;
            // A retained role still loses the policies whose resources are dropped. A read only needs its holder to stay.
            const needed = held.isRetained ? held.policies : child.opts.id && [holder.urn];
            if (
                needed &&
                (await Promise.all(needed.map((urn) => isStillDeclared(child, urn)))).every(Boolean)
            )
                return;
            if (!(await isElsewhere(child, holder, held).catch(() => false))) holders.set(holder.urn, held);
        });
        await Promise.all(decided);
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
        await context.guard(() => Promise.reject(heldError(context, holders)));
    };

    return ({ resource, type, name }) => {
        // A child of nested components is checked by the innermost.
        if (!/^(aws|vault):/.test(type) || !name.startsWith(`${context.name}-`) || importChecks.has(resource))
            return undefined;
        let child: Child;
        importChecks.set(resource, (id) => check({ ...child, opts: { ...child.opts, import: id } }));
        transformLast(resource, (last) => {
            children.set(resource, (child = last));
            const { props, opts } = last;
            if (opts.id !== undefined && !type.endsWith("Provider")) return undefined;
            for (const input of listIdentifiers(child).map(foresee).filter(isDeferred))
                void rememberValue(input);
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

/** An input that fails reports its own error. */
const resolveInput = (input: unknown): Promise<unknown> =>
    valueIfKnown(pulumi.output(input)).catch(() => undefined);
const rememberValue = async (input: object) => foreseenValues.set(input, await resolveInput(input));
