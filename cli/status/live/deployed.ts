/** Finds components and their children among the resources of a stack's state. */
import type { z } from "zod";
import { toEngineTypes } from "../../../provider/engine/engine-names";
import {
    EncryptedOutput,
    hasEncrypted,
    parseResourceName,
    type ExportedResource,
} from "../../../provider/engine/state/exported-state";
import { PortcullisError } from "../../../provider/shared/errors";
import { joinNames } from "../../../provider/shared/text/join-names";
import { groupBy } from "../../../provider/shared/group-by";
import { parseComponentUrn } from "../../../provider/engine/state/stored-resources";

export interface DeployedComponent {
    readonly name: string;
    readonly children: readonly ExportedResource[];
}

/** @param type the class of a component, such as "VaultCluster" */
export function listComponents(
    resources: readonly ExportedResource[],
    type: string,
): readonly DeployedComponent[] {
    const isComponent = (urn = ""): boolean => parseComponentUrn(urn)?.type === type;
    const children = resources.filter(({ parent }) => isComponent(parent));
    return [...groupBy(children, ({ parent = "" }) => parent)].map(([urn, group]) => ({
        name: parseResourceName(urn),
        // These reads show how objects were before the component adopted them.
        children: group.filter(
            ({ name, isExternal }) => !(isExternal && name.startsWith(`${parseResourceName(urn)}:`)),
        ),
    }));
}

/** @param type a full Pulumi type, or the token of one of this package's resources, such as "outscale:Ca" */
export function filterByType(
    resources: readonly ExportedResource[],
    type: string,
): readonly ExportedResource[] {
    const types = [type, ...toEngineTypes(type)];
    return resources.filter((resource) => types.includes(resource.type));
}

/** Parses the outputs of all resources of a type. */
export function parseAll<T>(resources: readonly ExportedResource[], type: string, schema: z.ZodType<T>): T[] {
    return filterByType(resources, type).map((resource) => parseOutputs(resource, schema));
}

/** @throws PortcullisError `InvalidInput` if an output that the schema needs is encrypted or missing */
export function parseOutputs<T>({ name, outputs }: ExportedResource, schema: z.ZodType<T>): T {
    const result = schema.safeParse(outputs);
    if (result.success) return result.data;
    const properties = [...new Set(result.error.issues.map(({ path }) => String(path[0] ?? "outputs")))];
    const parts = { code: "InvalidInput", property: name } as const;
    const subject = `${joinNames(properties)} of ${name}`;
    if (properties.some((property) => hasEncrypted(outputs[property])))
        throw new EncryptedOutput({
            ...parts,
            problem: `The state has only an encrypted value for ${subject}.`,
            remedy: "Export the state with `pulumi stack export --show-secrets`.",
        });
    throw new PortcullisError({
        ...parts,
        problem: `The state has no usable value for ${subject}.`,
        remedy: "Finish a `pulumi up`, and export the state again.",
    });
}
