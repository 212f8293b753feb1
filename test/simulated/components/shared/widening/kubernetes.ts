/** How the arguments of the components for Kubernetes and for the offline CAs can widen access. */
import { ACME, acme, IRSA, VAULT, vault } from "../../../../support/kubernetes/issuer-arguments";
import { certificate, LEAST, one } from "../../../../support/kubernetes/gateway-arguments";
import { SERVER_NAMES } from "../../../../support/pki/tiers";
import {
    backup,
    DRILL,
    EXISTING_BUCKET,
    PROVIDER,
    SEAL_KEY,
} from "../../../../support/vault/snapshot/backup-arguments";
import { files } from "../../../../support/shared/components/gate-arguments";
import { BOUNDARY_DROPPED } from "./aws";
import { offline } from "./offline-files";
import type { Sweep, Widening } from "./sweep";

const BOUNDARY = "arn:aws:iam::123456789012:policy/limit";
const OTHER_PROVIDER = PROVIDER.replace("ABC", "XYZ");
const OTHER_KEY = "arn:aws:kms:eu-central-1:210987654321:key/99999999-2222-3333-4444-555555555555";

const pods = (podIdentity: object) => ({ oidcProviderArn: undefined, podIdentity });
const drill = (changes: object) => ({ drill: { ...DRILL, ...changes } });
const copy = (changes: object) => ({ copyTo: { region: "eu-central-1", bucketName: "ours", ...changes } });
const lock = (mode: string, days: number) => ({ objectLock: { mode, days } });
const store = (endpoint: string) => ({
    ...EXISTING_BUCKET,
    existingBucket: { ...EXISTING_BUCKET.existingBucket, endpoint },
});
const JWT = { mount: "jwt", role: "snapshot", audience: "vault" };

const VaultBackup: Sweep = {
    base: () => backup(files.root),
    widens: {
        oidcProviderArn: [{}, { oidcProviderArn: OTHER_PROVIDER }, "id/XYZ: may read snapshots"],
        "podIdentity.clusterName": [
            pods({ clusterName: "blue" }),
            pods({ clusterName: "green" }),
            "green/vault/gate-restore",
        ],
        "podIdentity.region": [
            pods({ clusterName: "blue", region: "eu-west-3" }),
            pods({ clusterName: "blue", region: "us-east-1" }),
            "to us-east-1",
        ],
        namespace: [{}, { namespace: "shop" }, "shop:gate-restore"],
        objectName: [{}, { objectName: "default" }, "vault:default-prune"],
        "auth.kubernetes.serviceAccount": [
            {},
            { auth: { kubernetes: { role: "snapshot", serviceAccount: "api" } } },
            "vault:api at",
        ],
        "auth.jwt.serviceAccount": [
            { auth: { jwt: JWT } },
            { auth: { jwt: { ...JWT, serviceAccount: "api" } }, createServiceAccount: false },
            "vault:api at",
        ],
        permissionsBoundary: BOUNDARY_DROPPED,
        "existingBucket.{endpoint,allowPlainHttp}": [
            store("https://a.example.org"),
            store("https://b.example.org"),
            "to https://b.example.org",
        ],
        bucketName: [EXISTING_BUCKET, { ...EXISTING_BUCKET, bucketName: "public-files" }, "to public-files"],
        "pod.env": [
            {},
            { pod: { env: { PORTCULLIS_SNAPSHOT_S3_ENDPOINT: "https://s3.example.org/" } } },
            "from AWS to https://s3.example.org",
        ],
        "vault.allowPlainHttp": [
            {},
            { vault: { address: "http://vault.example.org:8200", allowPlainHttp: true } },
            "the job's token",
        ],
        "copyTo.region": [{}, copy({}), "may read and copy snapshots"],
        "copyTo.bucketName": [
            copy({ kmsKeyArn: SEAL_KEY }),
            copy({ kmsKeyArn: SEAL_KEY, bucketName: "theirs" }),
            "to theirs",
        ],
        "copyTo.kmsKeyArn": [copy({ kmsKeyArn: SEAL_KEY }), copy({ kmsKeyArn: OTHER_KEY }), OTHER_KEY],
        "objectLock.days": [lock("COMPLIANCE", 30), {}, "from 30 to 0"],
        "objectLock.mode": [lock("COMPLIANCE", 30), lock("GOVERNANCE", 30), "to GOVERNANCE"],
        "copyTo.objectLock.**": [copy(lock("GOVERNANCE", 30)), copy(lock("GOVERNANCE", 1)), "from 30 to 1"],
        "drill.image": [{}, drill({}), "use the seal key"],
        "drill.seal.kmsKeyArn": [drill({}), drill({ seal: { kmsKeyArn: OTHER_KEY } }), OTHER_KEY],
        "drill.egressCidrs": [drill({ egressCidrs: ["10.0.0.0/24"] }), drill({}), "adds 0.0.0.0/0"],
    },
};

const irsa = (changes: object = {}) =>
    acme({ identity: { type: "irsa", oidcProviderArn: PROVIDER }, ...changes });
const inCluster = (clusterName: string) => acme({ identity: { type: "podIdentity", clusterName } });
const existing = (changes: object) => ({
    ...irsa(),
    certManager: { existingVersion: "v1.21.0", ...changes },
});
const servers = (name: string): Widening => [
    acme({}),
    acme({ servers: { [name]: "https://acme.example.org/directory" } }),
    "to https://acme.example.org",
];
const login = (vaultNamespace?: string) =>
    vault({ auth: { jwt: { ...JWT, serviceAccount: "issuer", vaultNamespace } } });

const CertIssuers: Sweep = {
    base: () => ({}),
    widens: {
        "letsEncrypt.zones": [acme({}), acme({ zones: [...ACME.zones, "example.net"] }), "adds example.net"],
        "letsEncrypt.hostedZoneId": [
            acme({}),
            acme({ hostedZoneId: "Z9999999999ABCDEFGHIJ" }),
            "Z9999999999",
        ],
        "letsEncrypt.followCnames": [irsa(), irsa({ followCnames: true }), "every TXT record"],
        "letsEncrypt.identity.type": [acme({ identity: IRSA }), acme({}), "the controller's own"],
        "letsEncrypt.identity.roleArn": [
            acme({ identity: IRSA }),
            acme({ identity: { ...IRSA, roleArn: `${IRSA.roleArn}-admin` } }),
            "role/dns-admin",
        ],
        "letsEncrypt.identity.oidcProviderArn": [
            irsa(),
            irsa({ identity: { type: "irsa", oidcProviderArn: OTHER_PROVIDER } }),
            "id/XYZ: may answer DNS",
        ],
        "letsEncrypt.identity.clusterName": [inCluster("blue"), inCluster("green"), "green/cert-manager/"],
        "letsEncrypt.serviceAccount": [irsa(), irsa({ serviceAccount: "api" }), "cert-manager:api"],
        "letsEncrypt.namespace": [irsa({ namespace: "shop" }), irsa(), "namespace *: may get certificates"],
        "letsEncrypt.environments": [acme({ environments: ["staging"] }), acme({}), "letsencrypt-production"],
        "letsEncrypt.servers.staging": servers("staging"),
        "letsEncrypt.servers.production": servers("production"),
        "letsEncrypt.profile": [acme({ profile: "shortlived" }), acme({}), "from 160h to 90d"],
        permissionsBoundary: [{ ...irsa(), permissionsBoundary: BOUNDARY }, irsa(), BOUNDARY],
        "certManager.{existingVersion,serviceAccount}": [
            existing({}),
            existing({ serviceAccount: "api" }),
            "cert-manager/api: may request",
        ],
        "certManager.namespace": [
            existing({}),
            existing({ namespace: "shop" }),
            "shop/cert-manager: may request",
        ],
        "certManager.clusterResourceNamespace": [
            existing({}),
            existing({ clusterResourceNamespace: "shop" }),
            "shop:gate-route53",
        ],
        "certManager.values": [
            {},
            { certManager: { values: { extraArgs: ["--issuer-ambient-credentials"] } } },
            "every Issuer",
        ],
        "vault.*.namespace": [vault({ namespace: "infra" }), vault({ namespace: "shop" }), "namespace shop"],
        "vault.*.path": [vault({}), vault({ path: "pki/sign/anything" }), "to pki/sign/anything"],
        "vault.*.{address,allowPlainHttp}": [
            vault({}),
            vault({ address: VAULT.address.replace("priv", "prod") }),
            "vault.prod",
        ],
        "vault.*.vaultNamespace": [vault({}), vault({ vaultNamespace: "team" }), "to team"],
        "vault.*.auth.jwt.vaultNamespace": [login(), login("team"), "to team"],
    },
};

const INTERNAL = { "service.beta.kubernetes.io/aws-load-balancer-scheme": "internal" };
const limited = (leafLifetime: string) => ({ issuer: { ...LEAST.issuer, limits: { leafLifetime } } });
const below = (parentGateway: object) => ({ gatewayClassName: undefined, parentGateway });

const GatewayTls: Sweep = {
    base: () => LEAST,
    widens: {
        "listeners.*.allowedRoutes": [
            {},
            one({ allowedRoutes: "All" }),
            "shop.priv.example.org: routes from all namespaces",
        ],
        "listeners.*.hostname": [
            one({ protocol: "HTTP" }),
            one({ protocol: "HTTP", hostname: undefined }),
            "any host: routes from",
        ],
        "listeners.*.protocol": [{}, one({ protocol: "HTTP" }), "HTTP on port 80"],
        allowedListeners: [
            { allowedListeners: { matchLabels: { team: "shop", stage: "prod" } } },
            { allowedListeners: { matchLabels: { stage: "prod" } } },
            "listener sets from namespaces with stage=prod",
        ],
        "certificates.*.validity": [certificate({ validity: "7d" }), certificate({}), "from 7d to 90d"],
        "issuer.limits.leafLifetime": [limited("7d"), limited("30d"), "from 7d to 30d"],
        "certificates.*.issuer.limits.leafLifetime": [
            certificate(limited("7d")),
            certificate(limited("30d")),
            "from 7d to 30d",
        ],
        annotations: [{ annotations: INTERNAL }, {}, "scheme=internal"],
        redirectHttp: [{ redirectHttp: true }, { redirectHttp: { httpsPort: 8443 } }, "from 443 to 8443"],
        "infrastructure.annotations": [{ infrastructure: { annotations: INTERNAL } }, {}, "scheme=internal"],
        gatewayClassName: [
            {},
            { gatewayClassName: "public", gatewayName: "public" },
            "from cilium to public",
        ],
        "parentGateway.name": [below({ name: "internal" }), below({ name: "public" }), "to public"],
        "parentGateway.namespace": [
            below({ name: "edge" }),
            below({ name: "edge", namespace: "dmz" }),
            "to dmz",
        ],
    },
};

const TrustBundle: Sweep = {
    base: () => ({ roots: files.root }),
    widens: {
        roots: [{}, () => ({ roots: files.root + files.otherRoot }), "Other root"],
        includePublicRoots: [{}, { includePublicRoots: true }, "every public CA"],
        namespaces: [{ namespaces: ["shop"] }, {}, "now allows any"],
        namespaceLabels: [{ namespaceLabels: { team: "shop" } }, {}, "drops team=shop"],
    },
};

const privateKeyFile = { path: "key.pem", passphraseVariable: "PASSPHRASE" };
const ownKey = (changes: object) => () => ({
    intermediate: { privateKeyFile, permittedDnsDomains: ["example.org"], ...changes },
    signed: { root: offline.root },
});
const published = (changes: object) => ({ revocation: { url: "http://pki.example.org/", ...changes } });
const inBucket = (changes: object) => published({ bucketName: "pki.example.org", ...changes });

const OfflineAuthority: Sweep = {
    base: () => ({
        intermediate: { request: offline.request },
        server: SERVER_NAMES,
        signed: { root: offline.root },
    }),
    widens: {
        "signed.root": [{}, () => ({ signed: { root: offline.otherRoot } }), "may issue certificates"],
        trustedRoots: [{}, () => ({ trustedRoots: [offline.otherRoot] }), "may issue certificates"],
        mode: [
            {},
            { mode: "development", intermediate: {}, signed: undefined, keepSigned: false },
            "may use the root's key",
        ],
        "intermediate.permittedDnsDomains": [
            ownKey({}),
            ownKey({ permittedDnsDomains: undefined }),
            "now allows any",
        ],
        "intermediate.permittedIpRanges": [
            ownKey({}),
            ownKey({ permittedIpRanges: ["10.0.0.0/8"] }),
            "adds 10.0.0.0/8",
        ],
        "revocation.lists": [
            () => published({ lists: { root: offline.revoking } }),
            () => ({ ...published({ lists: { root: offline.empty } }), allowOutage: [offline.confirmation] }),
            "may be accepted again",
        ],
        "revocation.vpcEndpointIds": [
            inBucket({ vpcEndpointIds: ["vpce-0a1b2c3d"] }),
            inBucket({}),
            "now allows any",
        ],
    },
};

const VaultMonitoring: Sweep = {
    base: () => ({}),
    widens: {},
};

export const KUBERNETES_SWEEPS: Readonly<Record<string, Sweep>> = {
    VaultBackup,
    CertIssuers,
    GatewayTls,
    TrustBundle,
    OfflineAuthority,
    VaultMonitoring,
};
