/** Lets a component import existing AWS objects as its children, after looking up their ids. */
import { AsyncResource } from "node:async_hooks";
import type * as pulumi from "@pulumi/pulumi";
import { canRunProviders, hasTestingMocks } from "../../provider/engine/classes/engine";
import { replaceOptions } from "../../provider/engine/classes/internals";
import { importChecks } from "./owners/check";
import { withTransformation } from "./transformations";
import { warn } from "./warn";

/** Returns the id of the existing AWS object for a child, or undefined if the child should be created. */
export type FindId = (child: pulumi.ResourceTransformArgs) => Promise<string | undefined>;

/**
 * Returns a component's options with a transform that sets each child's `import` option. That option must be a plain
 * string, and only a transform can await it. Under Pulumi's test mocks, which have no transforms, nothing changes.
 */
export function withImports(
    options: pulumi.ComponentResourceOptions | undefined,
    findId: FindId,
): pulumi.ComponentResourceOptions | undefined {
    if (!canRunProviders() || hasTestingMocks()) return options;
    const children = new Map<string, pulumi.Resource>();
    const listing = withTransformation(
        options,
        ({ type, name, resource }) => void children.set(type + name, resource),
    );
    // Pulumi calls transforms outside the program's async context, which lookups in an inline program need.
    const findInProgram = AsyncResource.bind(async (child: pulumi.ResourceTransformArgs) => {
        const [id, resource] = [await findId(child), children.get(child.type + child.name)];
        if (id !== undefined && resource) await importChecks.get(resource)?.(id);
        return id;
    });
    const transform: pulumi.ResourceTransform = async (child) => {
        const id = child.type.startsWith("aws:") ? await findInProgram(child) : undefined;
        return id === undefined ? undefined : replaceOptions(child, { ...child.opts, import: id });
    };
    return { ...listing, transforms: [transform, ...(options?.transforms ?? [])] };
}

/** Awaits a lookup through the AWS provider. Returns undefined if the object does not exist. */
export async function ignoreNotFound<T>(lookup: Promise<T>): Promise<T | undefined> {
    try {
        return await lookup;
    } catch (error) {
        // The provider reports errors only as text.
        if (/no matching|no results|couldn't find|NotFound|NoSuch|empty result/i.test(String(error)))
            return undefined;
        throw error;
    }
}

/**
 * Looks for an object that an earlier stack may have retained, before it is created. A failed lookup only warns,
 * because AWS itself refuses to create the object twice.
 */
export async function findRetained<T>(
    parent: pulumi.Resource,
    { what, permission, remedy }: Readonly<Record<"what" | "permission" | "remedy", string>>,
    lookUp: () => Promise<T>,
): Promise<Partial<T> | undefined> {
    if (!canRunProviders()) return undefined;
    return ignoreNotFound(lookUp()).catch(() => {
        warn(
            `Could not check whether ${what} exists already: the check needs ${permission}. If it exists, its creation will fail. ${remedy}`,
            parent,
        );
        return undefined;
    });
}

/** Returns the key id in a KMS key's ARN, which is the id that the AWS provider uses. */
export function parseKmsKeyId(arn: string): string {
    return arn.slice(arn.lastIndexOf("/") + 1);
}
