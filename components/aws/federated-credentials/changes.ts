/** Refuses changes to a deployed FederatedCredentials that would lock users out. */
import * as pulumi from "@pulumi/pulumi";
import { throwIfFailures } from "../../../provider/shared/invalid-args";
import { UNKNOWN, type CheckFailure } from "../../../provider/engine/resource";
import type { Expiry } from "../../../provider/shared/access/gate";
import type { AccessDeclaration } from "../../shared/access/facts";
import { resolvePlanned } from "../../shared/access/planned-values";
import { warn } from "../../shared/warn";
import type { DeployedChild } from "../../shared/state/find-deployment";
import { formatStateDeleteCommand, assertSafeRename } from "../../shared/labels";
import { FEDERATION_UNCHECKED, describeGate, listExpiries, type TrustedProvider } from "./access";
import type { FederationContext } from "./context";
import { filterRoles, readDeployedGates } from "./deployed-access";
import { listQuotaWarnings } from "./quotas";
import { listRoleNames, type FederationSettings } from "./schema";
import {
    listUnknownArguments,
    readKnownConditions,
    readKnownOidc,
    readKnownSaml,
    selectTrust,
    type PartlyKnownTrust,
} from "./trust";
import { addDeployedRights, describeRights, selectPolicies, withRights, type PolicyInputs } from "./rights";

const OVERRIDE_HINT = "If this change is intended, set `deletionProtection: false` for this deployment.";
const SECRET_ISSUER =
    "`oidc.issuer` is secret, but it is part of the provider's ID, which Pulumi does not encrypt. Use a value that need not be secret.";

type CheckContext = Omit<FederationContext, "gate" | "policyGate" | "expectGrants">;

/** Refuses to rename the component or to move a role in a way that would delete what people sign in with. */
async function checkMovedResources(context: CheckContext, args: FederationSettings): Promise<void> {
    const adoptedRoleNames = recordAdoptedRoles(args.roles);
    // Without `saml.name`, the SAML provider is named after the component, so renaming the component changes its ARN.
    if (args.saml !== undefined && args.saml.name === undefined) {
        await assertSafeRename(context, {
            property: "saml.name",
            planned: context.name,
            child: "provider",
            read: (outputs) => outputs.name,
            effect: "AWS would get a new provider, whose ARN the identity provider does not send.",
        });
    }
    const deployedRoles = filterRoles(await context.readChildren(true));
    const failures = checkRolesAdoptedElsewhere(deployedRoles, args.roles, adoptedRoleNames);
    await context.guard(() => {
        throwIfFailures(context.kind, context.name, failures);
    });
}

interface SignInInputs {
    readonly metadata: pulumi.Input<string>;
    readonly formerMetadata: pulumi.Input<string> | undefined;
    readonly dates: pulumi.Output<Expiry[]>;
    readonly trust: PartlyKnownTrust;
    readonly earlierChecks: readonly Promise<void>[];
}

/** Three checks run in turn, so that a change gets the most specific refusal, and needs only one override. */
export function declareSignIn(
    context: CheckContext,
    args: FederationSettings,
): AccessDeclaration<SignInInputs, Record<string, PolicyInputs>> {
    const { name } = context;
    const { saml } = args;
    const trust = selectTrust(args);
    const warned = resolvePlanned(trust).then(async ({ all }) => {
        if ((await resolvePlanned(args.oidc?.issuer)).hasSecrets) warn(SECRET_ISSUER, context.parent);
        // The cast is safe: the objects are plain, so only their properties can be unknown.
        for (const warning of listQuotaWarnings(name, args, all as PartlyKnownTrust))
            warn(warning, context.parent);
    });
    const earlierChecks = [checkMovedResources(context, args), warned];
    const roles = Object.entries(args.roles).flatMap(([label, role]) =>
        [label, ...role.formerNames].map((iamName) => ({ ...role, label, name: iamName })),
    );
    // A former name is a role of its own, whose unchecked arguments may change too.
    const withAllRoles = { ...args, roles: Object.fromEntries(roles.map((role) => [role.name, role])) };
    const adoptedRoleNames = roles.filter(({ adopt }) => adopt).map((role) => role.name);
    const documents = { metadata: saml?.metadata ?? "", formerMetadata: saml?.formerMetadata };
    // The dates are public even if the metadata is a secret, so that `portcullis status` can read them.
    const dates = pulumi.unsecret(
        pulumi.output(documents).apply((texts) => listExpiries(name, texts.metadata, texts.formerMetadata)),
    );
    return {
        args: withAllRoles,
        inputs: { ...documents, dates, trust, earlierChecks },
        rights: Object.fromEntries(roles.map((role) => [role.name, selectPolicies(role, args)])),
        unchecked: FEDERATION_UNCHECKED,
        describe: ({ metadata, formerMetadata, dates: expiries, trust: resolved }, policies) => {
            // The cast is safe: the objects are plain, so only their properties can be unknown.
            const planned = resolved as PartlyKnownTrust;
            const provider: TrustedProvider = planned.oidc
                ? { oidc: readKnownOidc(planned.oidc) }
                : {
                      samlName: saml?.name ?? name,
                      documents: { "saml.metadata": metadata, "saml.formerMetadata": formerMetadata },
                  };
            const knownRoles = roles.map(({ name: iamName, label, path, adopt }) => ({
                name: iamName,
                path,
                adopt,
                ...readKnownConditions(planned.roles[label]),
                ...readKnownSaml(planned.saml),
            }));
            const gate = describeGate(name, provider, knownRoles, listUnknownArguments(planned));
            return {
                gates: withRights([gate], (role) => describeRights(policies[role])),
                // The cast is safe: the list comes from one output, so it is either known or unknown as a whole.
                expiries: expiries === UNKNOWN ? [] : (expiries as Expiry[]),
            };
        },
        readDeployed: ({ recorded, children }) =>
            addDeployedRights(recorded ?? readDeployedGates(name, children, adoptedRoleNames), children),
        checkUnconfirmed: (children) => {
            if (args.deletionProtection !== false)
                throwIfFailures(context.kind, name, checkRolePaths(filterRoles(children), args.roles));
        },
    };
}

type Roles = FederationSettings["roles"];

/** The names of the existing IAM roles that any component adopts (imports). The key identifies the Pulumi run. */
const adoptedRolesByStack = new WeakMap<pulumi.Resource, Set<string>>();

function recordAdoptedRoles(roles: Roles): ReadonlySet<string> {
    const stack = pulumi.runtime.getStackResource();
    const names = (stack && adoptedRolesByStack.get(stack)) ?? new Set<string>();
    for (const [name, { adopt }] of Object.entries(roles)) if (adopt) names.add(name);
    if (stack !== undefined) adoptedRolesByStack.set(stack, names);
    return names;
}

function checkRolesAdoptedElsewhere(
    deployed: readonly DeployedChild[],
    roles: Roles,
    adoptedRoleNames: ReadonlySet<string>,
): readonly CheckFailure[] {
    return deployed
        .filter(({ suffix }) => adoptedRoleNames.has(suffix) && !listRoleNames(roles).includes(suffix))
        .map(({ suffix, urn }) => ({
            property: `roles["${suffix}"]`,
            reason: `Another component takes this role over, and this component would then delete the role. First run \`${formatStateDeleteCommand(urn)}\`.`,
        }));
}

/** Refuses to change the ARN of a role while the identity provider still sends the old one, even if other roles remain. */
function checkRolePaths(children: readonly DeployedChild[], roles: Roles): readonly CheckFailure[] {
    const deployedPaths = new Map(children.map(({ suffix, outputs: { path = "/" } }) => [suffix, path]));
    return Object.entries(roles).flatMap(([name, { formerNames, path = "/", adopt }]): CheckFailure[] => {
        const property = `roles["${name}"]`;
        const paths = [name, ...formerNames].flatMap((roleName) => deployedPaths.get(roleName) ?? []);

        const oldPath = paths.find((deployedPath) => deployedPath !== path);
        if (oldPath === undefined || adopt) return [];
        const reason = `The role has the path ${JSON.stringify(oldPath)}. Changing the path would recreate the role under a new ARN. Nobody could assume the role until the identity provider sends the new ARN. Keep the path, or add a role with another name. ${OVERRIDE_HINT}`;
        return [{ property: `${property}.path`, reason }];
    });
}
