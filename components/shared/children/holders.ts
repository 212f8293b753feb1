/** Looks up the resources that may hold a child's object: where they are, and whether the program keeps them. */
import * as pulumi from "@pulumi/pulumi";
import { hasTestingMocks, oncePerRun } from "../../../provider/engine/classes/engine";
import { getUrnEnd, listDeclared, mayHaveAlias } from "../../../provider/engine/classes/internals";
import { readStackState, type DeployedResource } from "../../../provider/engine/classes/stack-state";
import { parseUrn } from "../../../provider/engine/engine-names";
import type { Holding } from "../../../provider/engine/state/stack-export";
import { valueIfKnown, resolveUrn } from "../arguments/plain-values";
import { createAwsLoader } from "../pulumi/aws";
import { findDependencies } from "../pulumi/output-dependencies";
import { readLastOutputs } from "../state/read-state";
import { getIdentity, listKeys, listPolicyKeys } from "./held-objects";

export type Child = pulumi.ResourceTransformationArgs & { readonly opts: pulumi.CustomResourceOptions };

const ROOT_TYPE = "pulumi:pulumi:Stack$";
const aws = createAwsLoader("This component");

/** Indexes the deployed resources by their URNs and their objects' keys, and default providers by their type. */
export const readIndex = oncePerRun(async () => {
    const state = await readStackState();
    const index = new Map<string, readonly DeployedResource[]>();
    for (const resource of "resources" in state ? state.resources : []) {
        const { urn, type, name, outputs } = resource;
        const names = getIdentity(type).properties.map((property) => outputs[property]);
        const keys = listKeys(type, names, [outputs.id, outputs.arn, outputs.keyId]);
        for (const key of new Set([
            urn,
            ...keys,
            ...listPolicyKeys(type, outputs),
            /^default(_\d|$)/.test(name) ? type : urn,
        ]))
            index.set(key, [...(index.get(key) ?? []), resource]);
    }
    return index;
});

/** Lists the resources whose deletion would take a policy from an IAM role: its own, its attachments, and what they attach. */
export async function listRolePolicies(role: unknown): Promise<readonly DeployedResource[]> {
    const index = await readIndex();
    const find = (keys: readonly string[]) => keys.flatMap((key) => index.get(key) ?? []);
    const own = find(listPolicyKeys("aws:iam/rolePolicy:RolePolicy", { role }));
    const arns = own.map(({ outputs }) => outputs.policyArn);
    return [...own, ...find(listKeys("aws:iam/policy:Policy", [], arns))];
}

/** Lists a resource's URN and then its aliases, as the engine derives them. It awaits no child, which may be held back. */
export async function listUrns(
    resource: pulumi.Resource | string | undefined,
    children: ReadonlyMap<unknown, Child>,
): Promise<readonly (string | undefined)[]> {
    const child = children.get(resource);
    if (child === undefined)
        return [typeof resource === "object" ? await resolveUrn(resource.urn) : resource];
    const urns: (string | undefined)[] = [];
    for (const input of [{}, ...(child.opts.aliases ?? [])]) {
        const alias = (await valueIfKnown(pulumi.output<pulumi.Alias | string>(input))) ?? {};
        if (typeof alias === "string") urns.push(alias);
        else {
            const { name = child.name, type = child.type, parent } = { parent: child.opts.parent, ...alias };
            const parents = await listUrns(parent, children);
            const prefix = parseUrn(parents[0] ?? "").name;
            for (const former of new Set(parents)) {
                const inherited = parseUrn(former ?? "").name + name.slice(prefix.length);
                const urn = pulumi.createUrn(name.startsWith(prefix) ? inherited : name, type, former);
                urns.push((await resolveUrn(urn)).replace(ROOT_TYPE, ""));
            }
        }
    }
    return urns;
}

/** Returns whether the program keeps a resource. Only those count that this process has declared by now. */
export async function isStillDeclared({ resource, opts }: Child, urn: string): Promise<boolean> {
    const type = parseUrn(urn).types.replace(/.*\$/, "");
    const declared = listDeclared(resource, type).filter((each) => each !== resource);
    if (declared.some((each) => urn.endsWith(getUrnEnd(each).replace(ROOT_TYPE, "::")))) return true;
    // The id may come from the holder itself, under a new URN.
    for (const source of (await findDependencies(opts.id)).filter(mayHaveAlias)) {
        const sourceUrn = await resolveUrn(source.urn);
        if (parseUrn(sourceUrn).types.endsWith(type) && !(await readIndex()).has(sourceUrn)) return true;
    }
    return false;
}

/** Returns whether a holder is known to be in another account, region, Vault or namespace than the child. */
export async function isElsewhere(
    child: Child,
    { outputs }: DeployedResource,
    held: Holding,
): Promise<boolean> {
    const { resource: parent, type, props, opts } = child;
    if (outputs.arn !== undefined && outputs.arn === opts.import) return false;
    const index = await readIndex();
    const provider = parent.getProvider(type);
    const providerUrn = provider && (await resolveUrn(provider.urn));
    // The mocks give every provider the same account.
    if (hasTestingMocks() && providerUrn !== held.provider) return true;
    const stored = index.get(providerUrn ?? `pulumi:providers:${type.replace(/:.*/, "")}`)?.[0]?.outputs;
    const differ = (...pair: unknown[]): boolean => pair.every(Boolean) && pair[0] !== pair[1];
    const given: unknown = await valueIfKnown(pulumi.output<unknown>(props.namespace ?? props.region));
    if (type.startsWith("vault:")) {
        const ours = stored ?? (provider && (await readLastOutputs(provider))) ?? {};
        const theirs = index.get(held.provider ?? "")?.[0]?.outputs ?? {};
        const join = (...parts: unknown[]): string => parts.join("/").split("/").filter(Boolean).join("/");
        const isSameNamespace = join(ours.namespace, given) === join(theirs.namespace, outputs.namespace);
        return !isSameNamespace || differ(join(ours.address), join(theirs.address));
    }
    if (differ(given ?? opts.import?.split("@")[1], outputs.region)) return true;
    // Starting a default provider that has no settings would fail the whole run.
    if (provider === undefined && stored === undefined) return false;
    const { accountId } = await aws("getCallerIdentity").getCallerIdentity({}, { parent });
    // There is no answer while a preview lacks the provider's settings. The update asks again.
    if (accountId ? differ(accountId, held.account) : pulumi.runtime.isDryRun()) return true;
    if (given !== undefined || outputs.region === undefined) return false;
    return differ((await aws("getRegion").getRegion({}, { parent })).region, outputs.region);
}

/** An input that fails reports its own error. */
export function resolveInput(input: unknown): Promise<unknown> {
    return valueIfKnown(pulumi.output(input)).catch(() => undefined);
}
