/** Looks up an identity provider or a role with the AWS provider's functions, which add nothing to the state. */
import type * as pulumi from "@pulumi/pulumi";
import { failLookup, readObject } from "../../../shared/aws/adoption";
import { isAwsVersionAtLeast } from "../../../shared/pulumi/aws";
import { aws } from "../aws";
import type { Properties } from "../deployed-access";

export interface LookupOptions {
    /** The component's name. */
    readonly name: string;
    readonly parent: pulumi.Resource;
    readonly provider: pulumi.ProviderResource | undefined;
}

const ROLE_OUTPUTS =
    "arn assumeRolePolicy description inlinePolicies managedPolicyArns maxSessionDuration path permissionsBoundary tags tagsAll";

export async function lookUpProvider(
    { name: _name, ...opts }: LookupOptions,
    arn: string,
    isOidc: boolean,
): Promise<Properties> {
    const found = isOidc
        ? await aws("iam/getOpenIdConnectProvider").getOpenIdConnectProvider({ arn }, opts)
        : await aws("iam/getSamlProvider").getSamlProvider({ arn }, opts);
    return { ...found, ...(await splitTags(found.tags, opts)) };
}

/**
 * Returns the ARN of a provider in the caller's account. A lookup by URL would need the right to list all providers.
 * @param resource the end of its ARN
 * @throws if there is none
 */
export async function findProviderArn(options: LookupOptions, resource: string): Promise<string | undefined> {
    const { parent, provider } = options;
    const caller = await aws("getCallerIdentity").getCallerIdentity({}, { parent, provider });
    // A preview gets no answer while it lacks the provider's settings.
    if (!caller.accountId) return undefined;
    const arn = `arn:${caller.arn.split(":")[1] ?? ""}:iam::${caller.accountId}:${resource}`;
    const found = await lookUpProvider(options, arn, resource.startsWith("oidc"));
    return found.arn === arn ? arn : undefined;
}

/** @param policyNames the inline policies whose documents are needed, if the role has them */
export async function lookUpRole(
    { name, ...opts }: LookupOptions,
    roleName: string,
    policyNames: readonly string[],
): Promise<Properties> {
    const role = await aws("iam/getRole").getRole({ name: roleName }, opts);
    // A preview gets no answer while it lacks the provider's settings.
    if (!role.assumeRolePolicy) return {};
    // Before 7.25, @pulumi/aws has no functions that list a role's policies.
    if (!isAwsVersionAtLeast(25, "FederatedCredentials"))
        return readObject(aws("iam/role").Role, { name, ...opts }, roleName, ROLE_OUTPUTS.split(" "));
    const listed = await listPolicies(roleName, opts).catch(
        failLookup(
            `which policies the role ${roleName} has`,
            "grant iam:ListAttachedRolePolicies and iam:ListRolePolicies on it. An explicit AWS provider must be of version 7.25 or later.",
        ),
    );
    const inlinePolicies = policyNames
        .filter((policy) => listed.inline.includes(policy))
        .map((policy) => `${roleName}:${policy}`)
        .map((id) => readObject(aws("iam/rolePolicy").RolePolicy, { name, ...opts }, id, ["name", "policy"]));
    return {
        ...role,
        ...(await splitTags(role.tags, opts)),
        managedPolicyArns: listed.managed,
        inlinePolicies: await Promise.all(inlinePolicies),
    };
}

/** The provider leaves out a list that is empty. */
async function listPolicies(roleName: string, opts: pulumi.InvokeOptions) {
    const [attached, inline] = await Promise.all([
        aws("iam/getRolePolicyAttachments").getRolePolicyAttachments({ roleName }, opts),
        aws("iam/getRolePolicies").getRolePolicies({ roleName }, opts),
    ]);
    const found: Partial<typeof attached & typeof inline> = { ...attached, ...inline };
    const { attachedPolicies = [], policyNames = [] } = found;
    return { managed: attachedPolicies.map(({ policyArn }) => policyArn), inline: policyNames };
}

/** As in a resource's outputs, `tags` leaves out the AWS provider's default tags, which no update removes. */
async function splitTags(tagsAll: Record<string, string> | undefined, opts: pulumi.InvokeOptions) {
    const entries = Object.entries(tagsAll ?? {});
    const { tags = {} } = entries.length === 0 ? {} : await aws("getDefaultTags").getDefaultTags({}, opts);
    return { tagsAll, tags: Object.fromEntries(entries.filter(([key, value]) => tags[key] !== value)) };
}
