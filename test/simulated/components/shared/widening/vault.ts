/** How the arguments of the components that deploy and configure Vault can widen access. */
import { programs } from "../../../../unit/components/shared/programs";
import { HOLDER_A, HOLDER_B, HOLDER_C, RSA } from "../../../../support/pki/pgp-keys";
import {
    BASE_ARGS,
    files,
    GROUPS,
    OIDC,
    withAdministrators,
    withWorkloads,
} from "../../../../support/shared/components/gate-arguments";
import { BOUNDARY_DROPPED } from "./aws";
import type { Sweep, Widening } from "./sweep";

const seal = (recoveryAccounts: string[]) => ({
    seal: { replicaRegions: ["eu-central-1"], recoveryAccounts },
});

const VaultCluster: Sweep = {
    base: BASE_ARGS.VaultCluster,
    widens: {
        "clients.cidrs": [{}, { clients: { cidrs: ["10.0.0.0/8"] } }, "10.0.0.0/8"],
        "clients.securityGroups": [
            {},
            { clients: { cidrs: ["10.0.0.0/16"], securityGroups: { all: "sg-0a1b2c3d" } } },
            "sg-0a1b2c3d",
        ],
        enableSsm: [{}, { enableSsm: true }, "tunnels"],
        "telemetry.cidrs": [{}, { telemetry: { cidrs: ["10.9.0.0/16"] } }, "10.9.0.0/16: may reach"],
        "telemetry.securityGroups": [
            {},
            { telemetry: { securityGroups: { all: "sg-0a1b2c3d" } } },
            "sg-0a1b2c3d: may reach",
        ],
        egressCidrs: [
            {
                egressCidrs: ["10.0.0.0/16"],
                assumeReachable: ["kms", "secretsmanager", "ec2", "autoscaling"],
            },
            {},
            "adds 0.0.0.0/0",
        ],
        "tls.authorities": [
            {},
            () => ({ tls: { ...files.tls, authorities: files.root + files.otherRoot } }),
            "Other root",
        ],
        sealUsers: [
            {},
            { sealUsers: ["arn:aws:iam::123456789012:role/developer"] },
            "role/developer: may use the seal key",
        ],
        "seal.recoveryAccounts": [{}, seal(["210987654321"]), "210987654321: may use the seal key"],
        permissionsBoundary: BOUNDARY_DROPPED,
    },
};

const holders = (keys = [HOLDER_A, HOLDER_B, HOLDER_C], more = {}) => ({
    secretsManager: undefined,
    pgpKeys: keys.map(({ armored }) => armored),
    ...more,
});
const FOUR = [HOLDER_A, HOLDER_B, HOLDER_C, RSA];

const VaultInitialization: Sweep = {
    base: BASE_ARGS.VaultInitialization,
    widens: {
        administrators: [{}, () => withAdministrators({ platform: 0, oncall: 2 }), "oncall"],
        node: [
            {},
            () => ({
                node: { authorityPem: files.root, dnsNames: ["vault.example.org", "www.example.org"] },
            }),
            "www.example.org",
        ],
        "pgpKeys recoveryShares": [holders(), holders(FOUR), RSA.fingerprint],
        recoveryThreshold: [holders(FOUR), holders(FOUR, { recoveryThreshold: 2 }), "any 2 holders"],
    },
};

const BOUND = { boundCidrs: ["10.0.0.0/20"] };
function listRoleCases(property: string, base: object): Record<string, Widening> {
    const role = (more: object) => ({ [property]: { ...base, ...more } });
    return {
        [`${property}.tokenTtl`]: [
            role({}),
            role({ tokenTtl: "1h" }),
            `\`${property}.tokenTtl\`: changes from 10m to 1h`,
        ],
        [`${property}.secretIdTtl`]: [role({ secretIdTtl: "30d" }), role({}), "from 30d to no limit"],
        [`${property}.wrappingTtl`]: [role({}), role({ wrappingTtl: "7d" }), "from 1d to 7d"],
    };
}

const VaultPki: Sweep = {
    base: BASE_ARGS.VaultPki,
    widens: {
        "certManager.boundCidrs": [{}, { certManager: { boundCidrs: ["10.0.0.0/8"] } }, "10.0.0.0/8"],
        "snapshot.boundCidrs": [{}, { snapshot: { boundCidrs: ["10.0.0.0/8"] } }, "10.0.0.0/8"],
        "snapshot.name": [{ snapshot: undefined }, { snapshot: { ...BOUND, name: "backup" } }, "backup"],
        "certManager.name": [{}, { protect: [], certManager: { ...BOUND, name: "other" } }, "other"],
        authMount: [{}, { protect: [], authMount: "shared" }, "auth/shared"],
        "drill.name": [{}, { drill: { name: "restore" } }, "restore"],
        ...listRoleCases("certManager", BOUND),
        ...listRoleCases("snapshot", BOUND),
        ...listRoleCases("drill", {}),
        domains: [{}, { domains: ["apps.example.org", "bank.example.org"] }, "adds *.bank.example.org"],
        leafLifetime: [{}, { leafLifetime: "365d" }, "from 90d to 365d"],
        allowClientAuth: [{}, { allowClientAuth: true }, "can sign in as TLS clients"],
        allowWildcards: [{}, { allowWildcards: true }, "wildcard certificates"],
        allowBareDomains: [{}, { allowBareDomains: true }, "the domains themselves"],
    },
};

const people = (more: object) => ({ oidc: { ...OIDC, ...more } });
const group = (more: object) => ({ groups: { ...GROUPS, developers: { ...GROUPS.developers, ...more } } });
const unprotected = (args: object) => ({ ...args, protect: [] });

const VaultAccess: Sweep = {
    base: BASE_ARGS.VaultAccess,
    widens: {
        "oidc.mfa.claim": [{}, people({ mfa: undefined }), "MFA not checked"],
        "oidc.mfa.values": [{}, people({ mfa: { values: ["otp", "sms"] } }), "sms"],
        "oidc.issuer": [{}, people({ issuer: "https://sso.example.org/realms/customers" }), "customers"],
        "oidc.clientId": [{}, people({ clientId: "shop" }), "shop"],
        "oidc.groupsClaim": [{}, people({ groupsClaim: "nickname" }), "nickname"],
        "oidc.mount": [{}, people({ mount: "sso" }), "sso"],
        "workloads.*.issuer": [
            {},
            withWorkloads({}, { issuer: "https://oidc.example.org/sandbox" }),
            "sandbox",
        ],
        "workloads.*.mount": [{}, withWorkloads({}, { mount: "shared" }), "shared"],
        "oidc.tokenTtl": [{}, people({ tokenTtl: "12h" }), "`oidc.tokenTtl`: changes from 1h to 12h"],
        "oidc.caBundle": [
            () => people({ caBundle: files.root }),
            () => people({ caBundle: files.root + files.otherRoot }),
            "Other root",
        ],
        "groups.*.name": [unprotected({}), unprotected(group({ name: "everyone" })), "everyone"],
        "groups.*.administrators": [{}, group({ administrators: true }), "administrator"],
        "groups.*.policies": [{}, group({ policies: ["read-secrets", "write-secrets"] }), "write-secrets"],
        "workloads.*.caBundle": [{}, () => withWorkloads({}, { caBundle: files.root }), "Root"],
        "workloads.*.publicKeys": [
            () => withWorkloads({}, { publicKeys: [files.keys[0]] }),
            () => withWorkloads({}, { publicKeys: files.keys.slice(0, 2) }),
            "key",
        ],
        "workloads.*.roles.*.namespace": [
            unprotected({}),
            unprotected(withWorkloads({ namespace: "sandbox" })),
            "sandbox",
        ],
        "workloads.*.roles.*.serviceAccount": [
            unprotected({}),
            unprotected(withWorkloads({ serviceAccount: "default" })),
            "default",
        ],
        "workloads.*.roles.*.audience": [
            unprotected({}),
            unprotected(withWorkloads({ audience: "everybody" })),
            "everybody",
        ],
        "workloads.*.roles.*.policies": [
            {},
            withWorkloads({ policies: ["shop-read", "shop-write"] }),
            "shop-write",
        ],
        "workloads.*.roles.*.boundCidrs": [withWorkloads(BOUND), {}, "any"],
        "workloads.*.roles.*.tokenTtl": [
            withWorkloads({ tokenTtl: "10m" }),
            {},
            "from 10m to Vault's default",
        ],
        "workloads.*.roles.*.tokenMaxTtl": [
            withWorkloads({ tokenMaxTtl: "1h" }),
            withWorkloads({ tokenMaxTtl: "2h" }),
            "from 1h to 2h",
        ],
        "workloads.*.roles.*.namespaces": [
            {},
            withWorkloads({ namespace: undefined, namespaces: ["shop", "team-*"] }),
            "team-*",
        ],
        "workloads.*.roles.*.serviceAccounts": [
            {},
            withWorkloads({ serviceAccount: undefined, serviceAccounts: ["api", "worker"] }),
            "worker",
        ],
        "workloads.*.roles.*.subjects": [
            {},
            withWorkloads({
                namespace: undefined,
                serviceAccount: undefined,
                subjects: ["system:serviceaccount:shop:api", "runner"],
            }),
            "runner",
        ],
        "workloads.*.roles.*.claims": [
            withWorkloads({ claims: { node: ["a"] } }),
            {},
            "no longer only node a",
        ],
    },
};

/** production-vault.test.ts widens one argument of each part. */
const ProductionVault: Sweep = {
    base: () => ({}),
    widens: {},
    passes: {
        "authority.** organization country": "OfflineAuthority",
        "cluster.** serverName subnetIds product binary.** clients.** privateZoneId": "VaultCluster",
        "initialization.** administrators.** shareHolders address": "VaultInitialization",
        "issuer.** domains allowImpersonationOf": "VaultPki",
        "access.**": "VaultAccess",
    },
};

const DevelopmentVault: Sweep = {
    base: () => programs(files.tls).DevelopmentVault?.[0] ?? {},
    widens: {
        "clients.cidrs": [{}, { clients: { cidrs: ["10.0.0.0/8"] } }, "10.0.0.0/8"],
        domains: [{}, { domains: ["apps.example.org", "bank.example.org"] }, "adds *.bank.example.org"],
    },
    passes: {
        "serverName subnetIds product binary.** image.** instanceTypes ui clusterName clients.securityGroups":
            "VaultCluster",
        "assumeReachable privateZoneId enableSsm permissionsBoundary allowLockout": "VaultCluster",
        address: "VaultInitialization",
        allowImpersonationOf: "VaultPki",
    },
};

export const VAULT_SWEEPS = {
    ProductionVault,
    DevelopmentVault,
    VaultCluster,
    VaultInitialization,
    VaultPki,
    VaultAccess,
};
