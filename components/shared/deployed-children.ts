/** Reads a component's children from the stack's state, including those that the program no longer declares. */
import * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import { canRunProviders, getFullStackName } from "../../provider/engine/classes/engine";
import { toEngineTypes } from "../../provider/engine/engine-names";
import { listFormerNames, parseUrn } from "./former-name";
import { invokeEngine, resolveUrn } from "./last-outputs";
import { warn } from "./warn";

export interface DeployedChild {
    readonly urn: string;
    readonly type: string;
    /** The child's name without the `<component>-` prefix. */
    readonly suffix: string;
    /** The component's former name, if the child is still named after it. */
    readonly formerName: string | undefined;
    /** Whether the child may belong to another component: "db-eu-key" could be a child of "db" or of "db-eu". */
    readonly isAmbiguous: boolean;
    /** The outputs, with secrets in plaintext. */
    readonly outputs: Readonly<Record<string, unknown>>;
}

/** Returns the deployed children, or none under Pulumi's test mocks. Ambiguous children are left out by default. */
export type ReadChildren = (includeAmbiguous?: boolean) => Promise<readonly DeployedChild[]>;

const stateSchema = z.object({
    outputs: z.record(
        z.string(),
        z.object({ type: z.string(), outputs: z.record(z.string(), z.unknown()).default({}) }),
    ),
});
type State = z.infer<typeof stateSchema>["outputs"];

/** The stack's state, cached per run. The key is the run's root resource: one process may run several programs. */
const stateByRun = new WeakMap<pulumi.Resource, Promise<State>>();

export function createChildrenReader(
    component: pulumi.ComponentResource,
    name: string,
    opts: pulumi.ComponentResourceOptions | undefined,
): ReadChildren {
    let children: Promise<readonly DeployedChild[]> | undefined;
    const read = async (): Promise<readonly DeployedChild[]> => {
        if (!canRunProviders()) return [];
        const [state, urn] = await Promise.all([readState(component), resolveUrn(component.urn)]);
        return findChildren(state, urn, await Promise.all(listFormerNames(name, opts)));
    };
    return async (includeAmbiguous = false) =>
        (await (children ??= read())).filter((child) => includeAmbiguous || !child.isAmbiguous);
}

/** Returns the deployed resources of one of this package's types, anywhere in the stack. */
export async function readDeployedResources(
    component: pulumi.Resource,
    token: string,
): Promise<readonly Pick<DeployedChild, "urn" | "outputs">[]> {
    if (!canRunProviders()) return [];
    const types = toEngineTypes(token);
    return Object.entries(await readState(component))
        .filter(([, { type }]) => types.includes(type))
        .map(([urn, { outputs }]) => ({ urn, outputs }));
}

function readState(component: pulumi.Resource): Promise<State> {
    const root = pulumi.runtime.getStackResource() ?? component;
    const state =
        stateByRun.get(root) ??
        invokeEngine("pulumi:pulumi:readStackResourceOutputs", { stackName: getFullStackName() })
            .then((response) => stateSchema.parse(response).outputs)
            .catch((error: unknown): State => {
                warn(
                    `The stack's state cannot be read: ${String(error)}\nRename no label or component in this update: the renamed resources could be deleted. Lock-outs are not detected either.`,
                    component,
                );
                return {};
            });
    stateByRun.set(root, state);
    return state;
}

/** Finds a component's children by name prefix, because a URN has only its parents' types, joined by "$". */
export function findChildren(
    state: State,
    componentUrn: string,
    formerNames: readonly string[],
): readonly DeployedChild[] {
    const component = parseUrn(componentUrn);
    const componentType = component.types.split("$").at(-1) ?? "";
    const resources = Object.entries(state).map(([urn, resource]) => ({
        ...resource,
        ...parseUrn(urn),
        urn,
    }));
    const namesLongestFirst = [component.name, ...formerNames].sort((a, b) => b.length - a.length);
    const otherComponents = resources.filter(
        ({ type, name }) => type === componentType && !namesLongestFirst.includes(name),
    );
    const findByTypePath = (matchesTypePath: (types: string) => boolean): readonly DeployedChild[] =>
        resources.flatMap(({ urn, type, types, name, outputs }) => {
            if (!matchesTypePath(types)) return [];
            const ownerName = namesLongestFirst.find((prefix) => name.startsWith(`${prefix}-`));
            if (ownerName === undefined) return [];
            const suffix = name.slice(ownerName.length + 1);
            const isAmbiguous = otherComponents.some(
                (other) => other.name.length > ownerName.length && name.startsWith(`${other.name}-`),
            );
            const formerName = ownerName === component.name ? undefined : ownerName;
            return [{ urn, type, suffix, outputs, isAmbiguous, formerName }];
        });
    const children = findByTypePath((types) => types.startsWith(`${component.types}$`));
    // If none is found, a component with aliases may have had another parent, so search under every parent.
    if (children.length > 0 || formerNames.length === 0) return children;
    return findByTypePath((types) => types.includes(`${componentType}$`));
}
