/** Creates a Vault AppRole with a single policy, and a response-wrapped secret id for it. */
import * as pulumi from "@pulumi/pulumi";
import { listDependencies } from "../../../shared/pulumi/chain";
import { withoutDependencies } from "../../../shared/pulumi/output-dependencies";
import { registerNamespace } from "../../namespaces";
import type { AppRoleProperty } from "../schema";
import type { AppRoleArgs } from "../args";
import { normalizeBoundCidrs } from "./cidrs";
import { declareSecretId } from "./former-secret-ids";
import type { PkiContext } from "../context";
import type { AppRoleSettings } from "../settings";
import { loadVault } from "../vault";
import { createPolicy } from "../takeover";
import { applyTakeover } from "../transforms";

/** The values that a client needs to sign in. They never include the secret id itself. */
export interface AppRoleAccess {
    /** Path of the auth method, for example "approle". */
    readonly path: string;
    readonly roleName: string;
    /** The role id, which Vault generates. */
    readonly roleId: pulumi.Output<string>;
    /**
     * The single-use token that `bao unwrap` or `vault unwrap` exchanges for the secret id; encrypted in the state. It
     * expires after `wrappingTtl`. If the token has already been used, someone else has the secret id.
     * @secret
     */
    readonly wrappingToken: pulumi.Output<string>;
    /** The accessor with which the secret id can be looked up and destroyed. */
    readonly secretIdAccessor: pulumi.Output<string>;
    /** When the secret id expires, for example "2027-03-01T12:00:00Z"; undefined if it never does. */
    readonly secretIdEnd: pulumi.Output<string | undefined>;
}

/** Returns the suffix of the resource names of the AppRole that the argument `property` configures. */
export function getAppRoleSuffix(property: string): string {
    return property === "certManager" ? "cert-manager" : property;
}

/** Returns the role's fields that depend on no output. */
export function buildAppRoleFields(settings: AppRoleSettings) {
    const { secretIdTtl, tokenTtl } = settings;
    return {
        bindSecretId: true,
        secretIdTtl,
        // Unlimited, because a client signs in whenever it needs a token.
        secretIdNumUses: 0,
        // Batch tokens use no storage, however many are issued.
        tokenType: "batch",
        tokenTtl,
        tokenMaxTtl: tokenTtl,
        tokenNoDefaultPolicy: true,
    };
}

/** Returns the secret id's fields that come from arguments. Changing one replaces the secret id. */
function buildSecretIdFields({ wrappingTtl, secretIdTtl, secretIdGeneration }: AppRoleSettings) {
    return {
        wrappingTtl: `${wrappingTtl}s`,
        // Without `ttl`, the provider sees a diff and creates a new secret id in every update.
        ...(secretIdTtl > 0 && { ttl: secretIdTtl }),
        metadata: JSON.stringify({ generation: String(secretIdGeneration) }),
    };
}

/** Creates the policy, role and secret id, if the program has the argument `property`. */
export function createAppRole(
    context: PkiContext,
    property: AppRoleProperty,
    boundCidrs: AppRoleArgs["boundCidrs"] = [],
): AppRoleAccess | undefined {
    const { name, chain, takeover } = context;
    const { approle } = loadVault();
    const { [property]: settings, authMount: backend } = context.settings;
    if (settings === undefined) return undefined;
    const suffix = getAppRoleSuffix(property);
    const boundRanges = pulumi
        .output(boundCidrs)
        .apply((cidrs) => normalizeBoundCidrs(cidrs, `${property}.boundCidrs`));
    const policy = createPolicy(context, `${suffix}-policy`);
    const role = chain.create(
        approle.AuthBackendRole,
        `${name}-${suffix}`,
        {
            backend,
            roleName: settings.name,
            ...buildAppRoleFields(settings),
            secretIdBoundCidrs: boundRanges.apply(({ forSecretIds }) => [...forSecretIds]),
            tokenBoundCidrs: boundRanges.apply(({ forTokens }) => [...forTokens]),
            tokenPolicies: [withoutDependencies(policy.name)],
        },
        applyTakeover(takeover, property),
    );
    const plan = {
        property,
        suffix: `${suffix}-secret-id`,
        role,
        path: `auth/${backend}/role/${settings.name}`,
        fields: { backend, roleName: settings.name, ttl: 0, ...buildSecretIdFields(settings) },
    };
    const secretIdArgs = {
        backend,
        roleName: withoutDependencies(role.roleName),
        // Track the secret id's accessor. By default, the provider treats an unwrapped secret id as deleted.
        withWrappedAccessor: true,
        ...buildSecretIdFields(settings),
    };
    const { secretId, record } = declareSecretId(context, plan, (ended) =>
        chain.add(
            (opts) =>
                new approle.AuthBackendRoleSecretId(`${name}-${suffix}-secret-id`, secretIdArgs, {
                    ...opts,
                    dependsOn: listDependencies([ended.then((all) => all.at(-1) ?? role)]),
                }),
            // Do not delete the secret id directly: the provider would use the token API, which fails or does nothing once
            // the secret id is unwrapped. Deleting the role deletes its secret ids anyway.
            { retainOnDelete: true, additionalSecretOutputs: ["secretId", "wrappingToken"] },
        ),
    );
    context.secretIds[property] = record;
    registerNamespace(role.roleId, context.namespace.path);
    return {
        path: backend,
        roleName: settings.name,
        roleId: role.roleId,
        wrappingToken: pulumi.secret(secretId.wrappingToken),
        secretIdAccessor: secretId.wrappingAccessor,
        // The caller looks up the expiry later, with `withSecretIdExpiry`.
        secretIdEnd: pulumi.output(undefined),
    };
}
