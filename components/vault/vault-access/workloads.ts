/** Declares the JWT auth method of a Kubernetes cluster, and a role for each of its service accounts. */
import * as pulumi from "@pulumi/pulumi";
import { normalizeBoundCidrs } from "../vault-pki/auth/cidrs";
import type { WorkloadsByLabel } from "./args";
import { type AccessContext, createAuthMount, declareRole, type RoleFields } from "./auth-mount";
import { listKeyPems } from "./public-keys";
import { formatSubject, normalizePolicies, type ClusterSettings, type RoleSettings } from "./settings";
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
    /** The service account's Kubernetes namespace. */
    readonly namespace: string;
    /** The service account's name. */
    readonly serviceAccount: string;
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

export function createWorkloads(
    context: AccessContext,
    cluster: ClusterSettings,
    namespacePath: Promise<string>,
): WorkloadsAccess {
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
    const vaultNamespace = pulumi.output(namespacePath.then((path) => path || undefined));
    const entries = roles.map((settings): [string, WorkloadRoleAccess] => {
        const { namespace, serviceAccount } = settings;
        const role = createRole(context, mount, settings);
        const audience = pulumi.output(settings.audience);
        return [
            settings.role,
            { mount, role, audience, namespace, serviceAccount, vaultNamespace, discoveryUrl },
        ];
    });
    return { mount, roles: Object.fromEntries(entries) };
}

/** Returns the role's fields that depend on no output. */
export function buildWorkloadFields({ tokenTtl }: Pick<RoleSettings, "tokenTtl">): RoleFields {
    const ttl = toSeconds(tokenTtl);
    // Batch tokens use no storage, however many are issued.
    const tokens = { tokenType: "batch", tokenTtl: ttl, tokenMaxTtl: ttl, tokenNoDefaultPolicy: true };
    return { roleType: "jwt", userClaim: "sub", ...tokens };
}

function createRole(context: AccessContext, mount: string, settings: RoleSettings): pulumi.Output<string> {
    const { whenValid } = context;
    const { urn } = declareRole(context, mount, settings.role, {
        ...buildWorkloadFields(settings),
        boundSubject: formatSubject(settings),
        boundAudiences: [settings.audience],
        tokenBoundCidrs: whenValid(settings.boundCidrs).apply((cidrs) =>
            cidrs === undefined ? [] : [...normalizeBoundCidrs(cidrs, "boundCidrs").forTokens],
        ),
        tokenPolicies: whenValid(settings.policies).apply((policies) => normalizePolicies(policies)),
    });
    // Unlike `roleName`, a URN is known before Vault exists. In YAML, one unknown field would hide the whole role.
    return urn.apply(() => settings.role);
}
