/** Decides which other resources of the stack name a child's object, and whether their removal would delete it. */
import { isDeepStrictEqual } from "node:util";
import { keepRunning } from "../../../provider/engine/classes/internals";
import { isPluginProcess } from "../../../provider/engine/classes/plugin";
import type { DeployedResource } from "../../../provider/engine/classes/stack-state";
import { parseUrn } from "../../../provider/engine/engine-names";
import { heldByOthersError } from "../../../provider/engine/held-objects";
import type { Holding, Holdings } from "../../../provider/engine/state/stack-export";
import type { DeployedContext } from "./context";
import {
    isElsewhere,
    isStillDeclared,
    listRolePolicies,
    listUrns,
    readIndex,
    resolveInput,
    type Child,
} from "./holders";
import { listKeys } from "./held-objects";

/** What is known about one component. */
export interface Scope {
    readonly context: DeployedContext;
    /** Its declared children, by their resources. */
    readonly children: ReadonlyMap<unknown, Child>;
    /** The names that its deployed children have in this run, by their deployed URNs. */
    readonly ownNames: ReadonlyMap<string, string>;
    /** Returns a child's id, and then the inputs that name its object, as far as they are known by now. */
    readonly identify: (child: Child) => readonly unknown[];
    readonly lookUp: (urns: string[]) => Promise<Holdings>;
}

/** Another resource that names the child's object. It may turn out to be a read, retained, or in another account. */
export interface Suspect {
    readonly child: Child;
    readonly holder: DeployedResource;
    /** The child's own entry in the state. */
    readonly own: DeployedResource | undefined;
    /** Whether the holder does no harm for as long as the program declares it. */
    readonly mayStay: boolean;
}

const ROLE_TYPE = "aws:iam/role:Role";

export async function listSuspects(scope: Scope, child: Child): Promise<readonly Suspect[]> {
    const { context, children, ownNames, identify } = scope;
    const [id, ...names] = identify(child);
    const index = await readIndex();
    // Unlike a name, an ARN includes the account.
    const isArn = typeof id === "string" && id.startsWith("arn:");
    const keys = listKeys(child.type, isArn ? [] : names, [id]);
    const found = [...new Set(keys.flatMap((key) => index.get(key) ?? []))];
    const isRead = child.opts.id !== undefined;
    const own = isRead ? undefined : found.find(({ urn }) => ownNames.get(urn) === child.name);
    // The names with a colon are the component's own reads of what it adopts.
    const isLookup = ({ name }: DeployedResource): boolean => name.startsWith(`${context.name}:`);
    const others = found.filter((each) => each !== own && !isLookup(each));
    const ofRole = child.type === ROLE_TYPE ? await listRolePolicies(names[0]) : [];
    const policies = ofRole.filter((each) => !ownNames.has(each.urn) && !isLookup(each));
    if (own !== undefined) {
        if (others.length === 0) return [];
        keepRunning(() => context.guard(() => checkSecondHolders(scope, child, own, others, policies)));
        // A program that is deployed this way passes. But an identity provider may so far only have been read.
        if (!isArn || !child.type.endsWith("Provider")) return [];
    }
    if (others.length + policies.length === 0) return [];
    // A read follows no alias. A role's policies are its children.
    const family = [child, ...[...children.values()].filter(({ opts }) => opts.parent === child.resource)];
    const [urn, ...aliases] = (
        await Promise.all(family.map(({ resource }) => listUrns(resource, children)))
    ).flat();
    const urns = isRead ? [urn] : [urn, ...aliases];
    const formerNames = isRead ? [] : urns.map((each = "") => parseUrn(each).name);
    const isAlias = (each: DeployedResource): boolean =>
        urns.includes(each.urn) || formerNames.includes(ownNames.get(each.urn) ?? "");
    // A role that only moves within the stack is not taken over, so the program decides which policies go.
    const candidates = [...others, ...(others.some(isAlias) ? [] : policies)].filter(
        (each) => !isAlias(each) && !isOtherLabel(scope, child, each),
    );
    const suspects = candidates.map(async (holder) => {
        const mayStay = isRead || policies.includes(holder);
        // The plugin does not see the program, so it has no evidence that a holder leaves.
        return mayStay && (isPluginProcess() || (await isStillDeclared(child, holder.urn)))
            ? []
            : [{ child, holder, own, mayStay }];
    });
    return (await Promise.all(suspects)).flat();
}

/** Returns whether the holder is a sibling that keeps the same object. `matchLabels` guards the removal of either. */
function isOtherLabel(
    { children, ownNames, identify }: Scope,
    child: Child,
    { urn }: DeployedResource,
): boolean {
    return [...children.values()].some(
        (each) =>
            each.name === ownNames.get(urn) &&
            each.opts.id === undefined &&
            isDeepStrictEqual(identify(each), identify(child)),
    );
}

/** Returns whether the child would lose its object, or a part of it, with the holder. */
export async function wouldDelete({ child, holder, mayStay }: Suspect, held: Holding): Promise<boolean> {
    if (held.isRetained || (mayStay && (await isStillDeclared(child, holder.urn)))) return false;
    return !(await isElsewhere(child, holder, held).catch(() => false));
}

/**
 * Ends the run before its deletions if it drops a second holder of a deployed child's object. No child waits for this,
 * since that holder may wait for the child. The plugin cannot tell such a holder from a dropped one.
 */
async function checkSecondHolders(
    { context, ownNames, lookUp }: Scope,
    child: Child,
    own: DeployedResource,
    others: readonly DeployedResource[],
    policies: readonly DeployedResource[],
): Promise<void> {
    if (isPluginProcess()) return;
    const providers = await context.readResources(`pulumi:providers:${child.type.replace(/:.*/, "")}`);
    const isSame = ({ outputs: { arn } }: DeployedResource): boolean =>
        providers.length <= 1 || (arn !== undefined && arn === own.outputs.arn);
    const listDropped = async (candidates: readonly DeployedResource[]): Promise<[string, Holding][]> => {
        const dropped: [string, Holding][] = [];
        for (const holder of candidates.filter(({ urn }) => !ownNames.has(urn))) {
            if (await isStillDeclared(child, holder.urn)) continue;
            const held = (await lookUp([holder.urn]))[holder.urn];
            if (held && (await wouldDelete({ child, holder, own, mayStay: true }, held)))
                dropped.push([holder.urn, held]);
        }
        return dropped;
    };
    await resolveInput(child.resource.urn);
    const holders = await listDropped(others.filter(isSame));
    if (holders.length > 0)
        throw heldByOthersError(context, new Map([...holders, ...(await listDropped(policies))]));
}
