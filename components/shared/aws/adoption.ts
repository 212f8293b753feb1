/** Lets a component import existing AWS objects as its children, after looking up their ids. */
import { AsyncResource } from "node:async_hooks";
import * as pulumi from "@pulumi/pulumi";
import { canRunProviders, hasTestingMocks } from "../../../provider/engine/classes/engine";
import { replaceOptions } from "../../../provider/engine/classes/internals";
import { digestValue } from "../../../provider/shared/canonical-json";
import { ignoreIf, PortcullisError } from "../../../provider/shared/errors";
import { valueIfKnown } from "../arguments/plain-values";
import { importChecks } from "../children/owner-check";
import { withTransformation } from "../pulumi/transformations";
import { quoteArgument } from "../../../provider/shared/text/naming";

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

/** `super` needs the options before the component can look anything up, so `findWith` supplies the lookup later. */
export function prepareImports(opts: pulumi.ComponentResourceOptions | undefined, isAdopting: boolean) {
    let findId: FindId | undefined;
    return {
        isAdopting,
        options: isAdopting ? withImports(opts, async (child) => findId?.(child)) : opts,
        findWith: (find: FindId): void => void (findId = find),
    };
}

/** Awaits a lookup through the AWS provider. Returns undefined if the object does not exist. */
export function ignoreNotFound<T>(lookup: Promise<T>): Promise<T | undefined> {
    // The provider reports errors only as text. Codes are matched by case, because a bucket's name may contain one.
    const notFound = /[Nn]o matching|[Nn]o results|couldn't find|NotFound|NoSuch|empty result/;
    return lookup.catch(ignoreIf((error) => notFound.test(String(error))));
}

/**
 * Returns a handler that says which lookup failed.
 * @param question what stays unknown, such as "whether the bucket exists"
 * @param remedy what to do unless AWS throttled the call
 */
export function failLookup(question: string, remedy: string): (cause: unknown) => never {
    return (cause) => {
        throw new PortcullisError({
            code: "ServiceError",
            problem: `Could not find out ${question}: ${cause instanceof Error ? cause.message : String(cause)}\n`,
            remedy: `If AWS throttled the call, try again. Otherwise ${remedy}`,
            cause,
        });
    };
}

/** Returns the policy of a bucket that an earlier stack may have retained. In us-east-1, S3 would create it twice. */
export async function findRetainedPolicy(
    bucket: string,
    lookUp: () => Promise<{ readonly policy?: string }>,
): Promise<string | undefined> {
    if (!canRunProviders()) return undefined;
    const remedy = `grant s3:GetBucketPolicy on it. If the name is taken in another account or region, give another ${quoteArgument("bucketName")}.`;
    const question = `whether the bucket ${bucket} exists already`;
    return (await ignoreNotFound(lookUp()).catch(failLookup(question, remedy)))?.policy;
}

/**
 * Reads what no function of the AWS provider returns. A read stays in the state until the next update, so its name has
 * nothing of the object's, and a colon that no child's has. Its outputs are secret, as the program's values may be.
 */
export async function readObject(
    type: { get(name: string, id: string, state: undefined, opts: pulumi.CustomResourceOptions): object },
    { name, ...opts }: { readonly name: string } & Pick<pulumi.CustomResourceOptions, "parent" | "provider">,
    id: string,
    outputs: string[],
): Promise<Readonly<Record<string, unknown>>> {
    const readName = `${name}:lookup-${digestValue(id).slice(0, 8)}`;
    const resource = type.get(readName, id, undefined, { ...opts, additionalSecretOutputs: outputs });
    const readOutput = async (key: string) =>
        [key, await valueIfKnown(pulumi.output<unknown>(Reflect.get(resource, key)))] as const;
    return Object.fromEntries(await Promise.all(outputs.map(readOutput)));
}

/** Returns the key id in a KMS key's ARN, which is the id that the AWS provider uses. */
export function parseKmsKeyId(arn: string): string {
    return arn.slice(arn.lastIndexOf("/") + 1);
}
