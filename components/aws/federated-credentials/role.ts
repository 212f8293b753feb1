/** Creates an IAM role of FederatedCredentials and its policies. None has `protect`, so a program can remove them. */
import type { Role } from "@pulumi/aws/iam/role";
import * as pulumi from "@pulumi/pulumi";
import { parseDuration } from "../../../provider/shared/duration";
import { createLabelAliases } from "../../shared/labels";
import { withMockFallback } from "../../shared/mock-fallback";
import { aws } from "./aws";
import type { FederationContext } from "./context";
import type { FederationSettings, RoleSettings } from "./schema";
import { selectConditions } from "./trust";
import { buildOidcTrust, buildSamlTrust } from "./policies";
import { isPlain } from "../../shared/arguments/plain-values";
import { createRole } from "../../shared/iam-role";
import { selectBoundary } from "./rights";

/** The properties that an adopted role keeps unchanged while `adopt` is set. */
const IGNORED_WHILE_ADOPTING = [
    "assumeRolePolicy",
    "description",
    "forceDetachPolicies",
    "maxSessionDuration",
    "path",
    "permissionsBoundary",
    "tags",
];

export function declareRole(
    context: FederationContext,
    roleName: string,
    args: RoleSettings,
    common: Pick<FederationSettings, "saml" | "oidc" | "permissionsBoundary"> & {
        providerArn: pulumi.Output<string>;
    },
): { readonly role: Role; readonly policies: readonly pulumi.Resource[] } {
    const { saml, oidc, providerArn } = common;
    const { gate } = context;
    const { description, path } = args;
    const { signInRegions, encryptedAssertions } = saml ?? {};
    const trust = {
        role: selectConditions(args),
        clientIds: oidc?.clientIds,
        signInRegions,
        encryptedAssertions,
    };
    const trustPolicy = pulumi
        .output({ ...trust, arn: withMockFallback(providerArn, "arn:aws:iam:::") })
        .apply(({ arn, role, clientIds = [], ...pages }) =>
            oidc === undefined ? buildSamlTrust(arn, role, pages) : buildOidcTrust(arn, role, clientIds),
        );
    const role = createRole(
        aws,
        context,
        roleName,
        {
            // The identity provider sends this name, so it is fixed. `gate` delays it until lock-out checks pass.
            name: gate(roleName),
            trustPolicy,
            maxSessionDuration: parseDuration(args.maxSessionDuration) / 1_000,
            ...(description !== undefined && { description }),
            ...(path !== undefined && { path }),
            permissionsBoundary: selectBoundary(args, common),
        },
        args.adopt ? { import: roleName, ignoreChanges: IGNORED_WHILE_ADOPTING } : {},
    );
    // An output may turn out to be a denial, which leaves the role without rights.
    const hasOutputs = !isPlain([args.managedPolicies, args.inlinePolicies]);
    const owner = { role, roleName, nameInput: hasOutputs ? context.policyGate(role.name) : role.name };
    const policies = [
        ...attachManagedPolicies(context, owner, args),
        ...createInlinePolicies(context, owner, args),
    ];
    return { role, policies };
}

interface PolicyOwner {
    readonly role: Role;
    readonly roleName: string;
    /** Resolves once the role's policies may change. */
    readonly nameInput: pulumi.Output<string>;
}

function attachManagedPolicies(
    context: FederationContext,
    { role, roleName, nameInput }: PolicyOwner,
    { managedPolicies }: RoleSettings,
): readonly pulumi.Resource[] {
    const arnsBySuffix = Object.entries(managedPolicies).map(
        ([label, arn]) => [`${roleName}-${label}`, arn] as const,
    );
    // If the user renames a key of `managedPolicies`, an alias keeps the attachment from being replaced.
    const findAliases = createLabelAliases(context, {
        property: `roles["${roleName}"].managedPolicies`,
        values: Object.fromEntries(arnsBySuffix),
        readValue: ({ suffix, outputs }) =>
            outputs.role === roleName && suffix.startsWith(`${roleName}-`) ? outputs.policyArn : undefined,
        isExact: true,
    });
    return arnsBySuffix.map(
        ([suffix, policyArn]) =>
            new (aws("iam/rolePolicyAttachment").RolePolicyAttachment)(
                `${context.name}-${suffix}`,
                { role: nameInput, policyArn },
                { parent: role, aliases: findAliases(suffix) },
            ),
    );
}

function createInlinePolicies(
    { name }: FederationContext,
    { role, roleName, nameInput }: PolicyOwner,
    { inlinePolicies }: RoleSettings,
): readonly pulumi.Resource[] {
    return Object.entries(inlinePolicies).map(([policyName, document]) => {
        const policy = pulumi
            .output(document)
            .apply((resolved) => (typeof resolved === "string" ? resolved : JSON.stringify(resolved)));
        return new (aws("iam/rolePolicy").RolePolicy)(
            `${name}-${roleName}-${policyName}-policy`,
            { name: policyName, role: nameInput, policy },
            { parent: role },
        );
    });
}
