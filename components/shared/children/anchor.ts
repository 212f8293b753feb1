/** Protects a whole component from deletion, but still lets the program remove single children (docs/adr/0030). */
import * as pulumi from "@pulumi/pulumi";
import { inspectOutput, toDependency } from "../../../provider/engine/classes/internals";
import { ANCHOR_TYPE, mayGoWithoutState } from "../../../provider/engine/engine-names";
import { isLeftOut, stopIfIncomplete } from "./completion";
import { listDependencies } from "../pulumi/chain";
import type { DeployedContext } from "./context";

/**
 * Once a component has left the program, none of its code runs, and Pulumi's refusal only quotes the protected
 * resource's name. So the name carries the remedy. It is stored in the state: another wording needs an alias.
 */
export const PROTECTED_SUFFIX = "is-protected: to remove it, first deploy it with deletionProtection: false";

/** Each child's option `dependsOn`, after the program's transformations. */
export const declaredDependencies = new WeakMap<pulumi.Resource, unknown>();

interface AnchorContext extends DeployedContext {
    readonly parent: pulumi.Resource;
    readonly deletionProtection: boolean | undefined;
}

/**
 * An empty, protected resource that depends on all other children. Pulumi goes on after it has refused a deletion, but
 * spares what the refused resource depends on, and reports nothing more of those. A component without protection
 * declares its anchor too, because Pulumi refuses to remove one that is still protected in the state. `destroy` deletes
 * the anchor first, which shows afterwards that it has begun (docs/adr/0052).
 * @param children may still grow, as outputs resolve
 */
export class ProtectionAnchor extends pulumi.ComponentResource {
    constructor(context: AnchorContext, children: readonly pulumi.Resource[]) {
        const { name, parent, deletionProtection } = context;
        const isProtected = deletionProtection !== false;
        const [off, on] = [`${name}-anchor`, `${name}-${PROTECTED_SUFFIX}`];
        // By the time that this runs, the anchor is among the children itself.
        const listOthers = () => children.filter((child) => child !== this);
        const anchored = Promise.resolve().then(() => listAnchored(listOthers, context));
        // `fleet destroy` only lifts a protection that the program has not asked for.
        const inputs = deletionProtection === undefined ? { isDefault: true } : {};
        super(ANCHOR_TYPE, isProtected ? on : off, inputs, {
            parent,
            ...(isProtected && { protect: true }),
            aliases: [{ name: isProtected ? off : on }],
            dependsOn: listDependencies([anchored]),
        });
        // A deployed anchor that Pulumi skips keeps its dependencies, so deleting one would corrupt the state.
        stopIfIncomplete(context, this, async () => {
            const [deployed, urns] = await Promise.all([context.readChildren(), listUrns(children)]);
            const isDeployed = deployed.some(({ type }) => type === ANCHOR_TYPE);
            return mayGoWithoutState() || (isDeployed && deployed.some(({ urn }) => !urns.includes(urn)));
        });
    }

    /** In `refresh --run-program`, the engine fails on the outputs of a component that depends on a new resource. */
    protected override registerOutputs(): void {
        return undefined;
    }
}

/** Omits the children that do not exist, and those that another leads to, because a refused `destroy` walks every path. */
async function listAnchored(
    listChildren: () => readonly pulumi.Resource[],
    { readChildren }: DeployedContext,
): Promise<readonly pulumi.Resource[]> {
    let urns: readonly (string | undefined)[] = [];
    while (urns.length < listChildren().length) urns = await listUrns(listChildren());
    const areLeftOut = await Promise.all(listChildren().map(isLeftOut));
    // A component has no id, so nothing shows whether a new one is left out too.
    const deployed = areLeftOut.includes(true) ? await readChildren() : undefined;
    const existing = listChildren().filter((child, index) =>
        pulumi.CustomResource.isInstance(child)
            ? areLeftOut[index] === false
            : deployed?.some(({ urn }) => urn === urns[index]) !== false,
    );
    const reached = new Set(await listCustomUrns(existing.map((child) => declaredDependencies.get(child))));
    return (await listUrns(existing)).flatMap((urn) =>
        urn === undefined || reached.has(urn) ? [] : toDependency(urn),
    );
}

function listUrns(resources: readonly pulumi.Resource[]): Promise<readonly (string | undefined)[]> {
    return Promise.all(resources.map(({ urn }) => inspectOutput(urn).promise()));
}

async function listCustomUrns(dependencies: unknown): Promise<readonly (string | undefined)[]> {
    const value: unknown = await dependencies;
    if (Array.isArray(value)) return (await Promise.all(value.map(listCustomUrns))).flat();
    return pulumi.CustomResource.isInstance(value) ? listUrns([value]) : [];
}
