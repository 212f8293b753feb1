/** Declares the JWT auth method of a Kubernetes cluster or a CI service, and its roles. */
import * as pulumi from "@pulumi/pulumi";
import { normalizeBoundCidrs } from "../vault-pki/auth/cidrs";
import type { WorkloadsByLabel } from "./args";
import { type AccessContext, createAuthMount, declareRole, type RoleFields } from "./auth-mount";
import { listKeyPems } from "./public-keys";
import { normalizePolicies, type ClusterSettings, type RoleSettings } from "./settings";
import { sortDistinct } from "../../../provider/shared/group-by";
import { toSeconds } from "../vault-pki/settings";
import { toReadablePem } from "../../../provider/pki/x509/file-formats";

/** What a workload needs to sign in. Pass it to CertIssuers or VaultBackup as `auth: { jwt }`. */
export interface WorkloadRoleAccess {
    /** Path of the auth method, for example "jwt-main". */
    readonly mount: string;
    /** The role's name. Resources that use it wait until the role works. */
    readonly role: pulumi.Output<string>;
    /** The audience that the service account's token must have. */
    readonly audience: pulumi.Output<string>;
    /** The service account's Kubernetes namespace; undefined unless the role admits exactly one. */
    readonly namespace?: string;
    /** The service account's name; undefined unless the role admits exactly one. */
    readonly serviceAccount?: string;
    /** The Vault namespace that has the role; undefined for the root namespace. */
    readonly vaultNamespace?: pulumi.Output<string | undefined>;
    /** The URL from which Vault fetches the cluster's keys; undefined with `publicKeys`. */
    readonly discoveryUrl: pulumi.Output<string | undefined>;
}

/** The sign-in of one Kubernetes cluster. */
export interface WorkloadsAccess {
    /** Path of the auth method. */
    readonly mount: string;
    /** The roles by name. */
    readonly roles: Record<string, WorkloadRoleAccess>;
}

/** The clusters and roles that the argument `workloads` names, so that the compiler knows that they exist. */
export type DeclaredWorkloads<Workloads extends WorkloadsByLabel> = {
    readonly [Label in keyof Workloads]: WorkloadsAccess & {
        readonly roles: Record<keyof Workloads[Label]["roles"], WorkloadRoleAccess>;
    };
};

export function createWorkloads(context: AccessContext, clusters: readonly ClusterSettings[]) {
    return Object.fromEntries(clusters.map((cluster) => [cluster.label, createCluster(context, cluster)]));
}

function createCluster(context: AccessContext, cluster: ClusterSettings): WorkloadsAccess {
    const { mount, issuer, caBundle, publicKeys, roles } = cluster;
    const config = context.whenValid({ issuer, caBundle, publicKeys });
    const keySource =
        publicKeys === undefined
            ? {
                  oidc_discovery_url: issuer,
                  oidc_discovery_ca_pem: config.apply((values) => toReadablePem(values.caBundle ?? "")),
              }
            : { jwt_validation_pubkeys: config.apply((values) => listKeyPems(values.publicKeys ?? [])) };
    createAuthMount(context, {
        type: "jwt",
        path: mount,
        description: "Service accounts of a Kubernetes cluster",
        config: { bound_issuer: issuer, ...keySource },
    });
    const discoveryUrl = pulumi.output(publicKeys === undefined ? issuer : undefined);
    const vaultNamespace = pulumi.output(context.namespace.then((path) => path || undefined));
    const entries = roles.map((settings): [string, WorkloadRoleAccess] => {
        const [role, audience] = [createRole(context, mount, settings), pulumi.output(settings.audience)];
        const names = selectExactNames(settings);
        return [settings.role, { mount, role, audience, ...names, vaultNamespace, discoveryUrl }];
    });
    return { mount, roles: Object.fromEntries(entries) };
}

function selectExactNames({ namespace, serviceAccount }: RoleSettings) {
    return {
        ...(namespace?.includes("*") === false && { namespace }),
        ...(serviceAccount?.includes("*") === false && { serviceAccount }),
    };
}

/** Returns the role's fields that depend on no output. */
export function buildWorkloadFields({
    tokenTtl,
    tokenMaxTtl,
}: Pick<RoleSettings, "tokenTtl" | "tokenMaxTtl">): RoleFields {
    return {
        roleType: "jwt",
        userClaim: "sub",
        // Secrets operators look up and renew their tokens, and a lease ends with the token that took it.
        tokenType: "service",
        tokenNoDefaultPolicy: false,
        // Zero is Vault's default.
        tokenTtl: tokenTtl === undefined ? 0 : toSeconds(tokenTtl),
        tokenMaxTtl: tokenMaxTtl === undefined ? 0 : toSeconds(tokenMaxTtl),
    };
}

/** Vault's `bound_subject` is one exact value. Only a bound claim can be a list or a pattern. */
function bindToken({ whenValid }: AccessContext, settings: RoleSettings): Partial<RoleFields> {
    const { namespace, serviceAccount } = selectExactNames(settings);
    const isExact = namespace !== undefined && serviceAccount !== undefined;
    const claims = Object.entries({ ...settings.claims, ...(!isExact && { sub: settings.subjects }) }).map(
        ([claim, values]) => [claim, whenValid(values).apply((all) => sortDistinct(all).join(","))] as const,
    );
    return {
        // Left out, a former subject would stay.
        boundSubject: isExact ? `system:serviceaccount:${namespace}:${serviceAccount}` : "",
        ...(claims.length > 0 && { boundClaimsType: "glob", boundClaims: Object.fromEntries(claims) }),
    };
}

function createRole(context: AccessContext, mount: string, settings: RoleSettings): pulumi.Output<string> {
    const { whenValid } = context;
    const { urn } = declareRole(context, mount, settings.role, {
        ...buildWorkloadFields(settings),
        ...bindToken(context, settings),
        boundAudiences: [settings.audience],
        tokenBoundCidrs: whenValid(settings.boundCidrs).apply((cidrs) =>
            cidrs === undefined ? [] : [...normalizeBoundCidrs(cidrs, "boundCidrs").forTokens],
        ),
        tokenPolicies: whenValid(settings.policies).apply((policies) => normalizePolicies(policies)),
    });
    // Unlike `roleName`, a URN is known before Vault exists. In YAML, one unknown field would hide the whole role.
    return urn.apply(() => settings.role);
}
