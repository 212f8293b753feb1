/** Creates an IAM role of FederatedCredentials and its policies. None has `protect`, so a program can remove them. */
import type { Role } from "@pulumi/aws/iam/role";
import * as pulumi from "@pulumi/pulumi";
import { parseDuration } from "../../../provider/shared/duration";
import { GrantOrder } from "../../shared/children/completion";
import { waitForCheck, type Children } from "../../shared/pulumi/chain";
import { withMockFallback } from "../../shared/pulumi/mock-fallback";
import { attachManagedPolicies, listAttached, type PolicyOwner } from "./attachments";
import { aws } from "./aws";
import type { FederationContext } from "./context";
import type { FederationSettings, RoleSettings } from "./schema";
import { selectConditions } from "./trust";
import { buildOidcTrust, buildSamlTrust } from "./policies";
import { isPlain, orUnknown } from "../../shared/arguments/plain-values";
import { createRole, mergeTags } from "../../shared/aws/role";
import { ROLE_TYPE, selectBoundary } from "./rights";
import { createChildReader, type Setting } from "../../shared/access/gains";
import { readLifetime, readText } from "../../shared/access/setting-values";
import { isObject } from "../../shared/arguments/type-guards";
import type { DeployedChild } from "../../shared/state/find-deployment";
import { mayBeStackPolicy, type StackPolicy } from "../../shared/state/stack-policies";
import { withoutByteOrderMark } from "../../../provider/shared/json";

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
    args: RoleSettings & Record<"name" | "label", string>,
    common: Pick<FederationSettings, "saml" | "oidc" | "permissionsBoundary"> & {
        providerArn: pulumi.Output<string>;
    },
): { readonly role: Role; readonly policies: Children } {
    const { saml, oidc, providerArn } = common;
    const { gate } = context;
    const { name: roleName, label, description, path } = args;
    const { signInRegions, encryptedAssertions } = saml ?? {};
    const trust = {
        role: selectConditions(args),
        clientIds: oidc?.clientIds,
        signInRegions,
        encryptedAssertions,
    };
    // A new provider has no ARN in a refresh, or if `--target` leaves it out.
    const trustPolicy = pulumi
        .output({ ...trust, arn: orUnknown(withMockFallback(providerArn, "arn:aws:iam:::")) })
        .apply(({ arn, role, clientIds = [], ...pages }) =>
            oidc === undefined ? buildSamlTrust(arn, role, pages) : buildOidcTrust(arn, role, clientIds),
        );
    // A failed first update leaves the component unprotected. Its removal then spares an adopted role and what it had.
    const kept = context.protection.protect === true && { deletedWith: context.parent };
    const role = createRole(
        aws,
        { ...context, tags: mergeTags(context.tags, args.tags) },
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
        args.adopt
            ? { import: roleName, ignoreChanges: IGNORED_WHILE_ADOPTING, ...kept }
            : { dependsOn: waitForCheck(context.holdBoundary(roleName), undefined) },
    );
    // An output or a policy of the stack may turn out to be a denial, which leaves the role without rights.
    const isReadLate =
        !isPlain(args.inlinePolicies) || Object.values(args.managedPolicies).some(mayBeStackPolicy);
    const nameInput = isReadLate ? context.policyGate(role.name) : role.name;
    const getOptions: PolicyOwner["getOptions"] = (suffix, policy) =>
        args.adopt && kept ? context.getRemovalOptions(roleName, suffix, policy) : {};
    const owner = { role, roleName, label, nameInput, getOptions, order: new GrantOrder(context) };
    const attached = attachManagedPolicies(context, owner, args.managedPolicies);
    return { role, policies: [attached, ...createInlinePolicies(context, owner, args, attached)] };
}

function createInlinePolicies(
    { name }: FederationContext,
    { role, roleName, nameInput, getOptions, order }: PolicyOwner,
    { inlinePolicies }: RoleSettings,
    attached: Promise<unknown>,
): readonly pulumi.Resource[] {
    return Object.entries(inlinePolicies).map(([policyName, document]) => {
        const policy = pulumi
            .output(document)
            .apply((resolved) =>
                typeof resolved === "string" ? withoutByteOrderMark(resolved) : JSON.stringify(resolved),
            );
        const suffix = `${roleName}-${policyName}-policy`;
        const args = { name: policyName, role: nameInput, policy };
        return order.declare(
            suffix,
            (opts) =>
                new (aws("iam/rolePolicy").RolePolicy)(`${name}-${suffix}`, args, {
                    ...opts,
                    ...getOptions(suffix, { name: policyName }),
                    parent: role,
                }),
            attached,
        );
    });
}

const SESSION = { read: readLifetime, so: "sessions last longer" };
const TAG = { read: readText("none"), lifted: "the role's policies that test this tag may allow more" };

/** Compares each role's longest session, and the tags that its deployed policies test. */
export function listRoleSettings(
    roles: readonly (RoleSettings & Record<"name" | "label", string>)[],
    commonTags: FederationSettings["tags"],
    children: readonly DeployedChild[],
    stackPolicies: readonly StackPolicy[],
): Setting[] {
    const read = createChildReader(children.filter(({ type }) => type === ROLE_TYPE));
    const attached = listAttached(children).map(({ role, arn }) => ({
        role,
        policy: stackPolicies.find((each) => each.arn === arn)?.document,
    }));
    const tested = [...children.map(({ outputs }) => outputs), ...attached].flatMap(({ role, policy }) => {
        const text = isObject(policy) ? JSON.stringify(policy) : String(policy);
        return Array.from(text.matchAll(/aws:PrincipalTag\/([^"},]+)/gi), ([, key = ""]) => ({ role, key }));
    });
    return roles.flatMap((args): Setting[] => {
        const { label, formerNames, maxSessionDuration, tags } = args;
        // A new name takes over from the role that has a former one.
        const name = [args.name, ...formerNames].find((each) => read(each, "name")) ?? args.name;
        const compareTag = ({ key }: { readonly key: string }): Setting => [
            `roles["${label}"].tags["${key}"]`,
            read(name, "tags", (all) => findTag(all, key)),
            pulumi.output(mergeTags(commonTags ?? {}, tags)).apply((all) => findTag(all, key)),
            TAG,
        ];
        return [
            [
                `roles["${label}"].maxSessionDuration`,
                read(name, "maxSessionDuration"),
                maxSessionDuration,
                SESSION,
            ],
            ...tested.filter(({ role }) => role === name).map(compareTag),
        ];
    });
}

/** IAM ignores the case of a tag's key. */
function findTag(tags: unknown, key: string): unknown {
    return Object.entries(isObject(tags) ? tags : {}).find(
        ([each]) => each.toLowerCase() === key.toLowerCase(),
    )?.[1];
}
