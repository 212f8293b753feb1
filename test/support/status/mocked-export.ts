/** Deploys a program under the package's mocks, and returns its state as `pulumi stack export` would print it. */
import * as pulumi from "@pulumi/pulumi";
import { deploy, type DeployOptions } from "../../../sdk/testing";
import { ATTEMPT_TYPE } from "../../../provider/engine/engine-names";

/** Outputs that are secret in a real state are plain here. */
export async function exportMockedStack(program: () => unknown, options?: DeployOptions): Promise<string> {
    // A mocked stack does not show parents, and only they tell which component a resource belongs to.
    const declared = new Map<pulumi.Resource, { urn: string; parent: string | undefined }>();
    const { resources } = await deploy(() => {
        pulumi.runtime.registerStackTransformation(({ resource, type, name, opts }) => {
            const parent = opts.parent && declared.get(opts.parent)?.urn;
            const types = parent === undefined ? type : `${parent.split("::")[2] ?? ""}$${type}`;
            declared.set(resource, { urn: `urn:pulumi:prod::platform::${types}::${name}`, parent });
            return undefined;
        });
        return program();
    }, options);
    const entries = [...declared].map(([resource, { urn, parent }]) => {
        const [, , types = "", name] = urn.split("::");
        const type = types.slice(types.lastIndexOf("$") + 1);
        const token = type.replace("pulumi-nodejs:dynamic/", "portcullis:");
        const { outputs } = resources.find((each) => each.type === token && each.name === name) ?? {};
        const custom = pulumi.CustomResource.isInstance(resource);
        // After a finished deployment, every component has some outputs.
        return { urn, type, parent, outputs: custom ? outputs : { ...outputs, urn }, custom };
    });
    // Without its real outputs, an attempt would count as unfinished.
    return JSON.stringify({ deployment: { resources: entries.filter(({ type }) => type !== ATTEMPT_TYPE) } });
}
