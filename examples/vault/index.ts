/** Deploys a Vault cluster under an offline root CA, in three runs of `pulumi up`. Each preview names the next step. */
import * as pulumi from "@pulumi/pulumi";
import * as vault from "@pulumi/vault";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { VaultBackup } from "pulumi-portcullis/kubernetes";
import {
    OfflineAuthority,
    VaultAccess,
    VaultCluster,
    VaultInitialization,
    VaultPki,
    type AuthorityFiles,
    type AuthorityTls,
    type VaultAccessArgs,
} from "pulumi-portcullis/vault";
import { account, alarms, bucketName, oidcIssuer, onKubernetes, secondRegion, workloads } from "./kubernetes";

const domain = "priv.cloud.example.org";
// Keep this name outside the domains that Vault issues for, or a client could get a certificate to impersonate Vault.
const serverName = "vault.cloud.example.org";
const network = "10.0.0.0/16";
const subject = { organization: "Example", country: "FR" };

const config = new pulumi.Config();
/** The local address of a tunnel to the cluster, if you use one. */
const tunnel = config.get("address") ?? "";
/** Only during a rebuild in another region: see docs/vault-recovery.md. */
const rebuild = config.get("rebuild", { allowedValues: ["nodes", "adopt"] });
const path = (name: string): string => join(config.get("folder") ?? ".", name);
const readIfExists = (name: string): string | undefined =>
    existsSync(path(name)) ? readFileSync(path(name), "utf8") : undefined;

function readRequired(name: string): string {
    const text = readIfExists(name);
    if (text !== undefined) return text;
    throw new pulumi.RunError(`${path(name)} is missing. Restore it, or see "3. Cluster" in docs/vault.md.`);
}

// A missing certificate means "not signed yet". Once it is deployed, `keepSigned` refuses a run without it.
const root = readIfExists("root-ca.pem");
const intermediate = readIfExists("intermediate-ca.pem");
const issuerCertificate = readIfExists("issuer.pem");
/** Exists from the first change of root on: see docs/authority.md. */
const trustedRoots = readIfExists("trusted-roots.pem");
const listFiles = readdirSync(path(".")).filter((name) => name.endsWith(".crl"));
const lists = Object.fromEntries(listFiles.map((name) => [name, readFileSync(path(name), "base64")]));

// The first run: the certificate requests.
const authority = new OfflineAuthority("example", {
    ...subject,
    intermediate: {
        commonName: "Example Intermediate CA",
        privateKeyFile: {
            path: path("intermediate-ca-key.pem"),
            passphraseVariable: "INTERMEDIATE_PASSPHRASE",
        },
        permittedDnsDomains: [domain, serverName, "cluster.local"],
    },
    // The IP address is for a tunnel to the load balancer.
    server: { dnsNames: [serverName], ipAddresses: ["127.0.0.1"] },
    signed: { root, intermediate, server: readIfExists("vault.pem") },
    keepSigned: true,
    revocation: {
        // Choose this before you sign: it is written into the certificates.
        url: "http://example-revocation-lists.s3.eu-west-3.amazonaws.com",
        bucketName: "example-revocation-lists",
        lists,
    },
    trustedRoots: trustedRoots === undefined ? [] : [trustedRoots],
    allowOutage: config.get("allowOutage")?.split(",") ?? [],
});
export const requests = authority.requests;
/** For everyone who must trust these certificates: see docs/trust.md. */
export const roots = authority.roots;
export const validCertificates = authority.validCertificates;

// The second run: everything else. The third adds the issuer's certificate, and what needs it.
const platform = authority.whenSigned((files, tls) => {
    const cluster = declareCluster(tls);
    return { cluster, ...(rebuild !== "nodes" && configureCluster(cluster, files)) };
});
// Outputs are empty until their run, because Pulumi warns about each one that is undefined.
export const loadBalancer = platform?.cluster.loadBalancerDnsName ?? "";
/** Keep these where you can read them while the first region is down. */
export const sealKeyReplicas = platform?.cluster.kmsReplicaArns ?? {};
/** The recovery shares, each encrypted to its holder's PGP key. */
export const shares = platform?.initialization?.encryptedShares ?? [];
/** What the holders need while their shares are being replaced. */
export const shareChange = platform?.initialization?.shareChange.apply((change) => change ?? {}) ?? {};
export const issuerRequest = platform?.issuer?.request ?? "";
export const backups = platform?.kubernetes?.backup.bucketName ?? "";
export const hostNames = platform?.kubernetes?.gateway?.hostNames ?? [];

function declareCluster(tls: AuthorityTls): VaultCluster {
    return new VaultCluster("example-vault", {
        mode: "ha",
        binary: config.requireObject("binary"),
        serverName,
        privateZoneId: "Z0123456789ABCDEFGHIJ",
        subnetIds: ["subnet-0a1b2c3d4e5f60711", "subnet-0a1b2c3d4e5f60712", "subnet-0a1b2c3d4e5f60713"],
        clients: { cidrs: [network] },
        telemetry: { cidrs: [network] },
        tls,
        // Choose this before the second run: KMS cannot make a key multi-region later.
        seal: { replicaRegions: [secondRegion] },
        // The weekly drill unseals a restored snapshot with the same key.
        sealUsers: [VaultBackup.drillRoleArnOf({ account, bucketName })],
        audit: { retention: "400d" },
        alarms,
        upgrades: { snapshotFolder: path("snapshots"), ...(tunnel !== "" && { address: tunnel }) },
        enableSsm: config.getBoolean("enableSsm") ?? false,
    });
}

function configureCluster(cluster: VaultCluster, files: AuthorityFiles) {
    const administrator = readRequired("administrator.pem");
    /** The administrator's next certificate. Both can sign in during the rotation. */
    const nextAdministrator = readIfExists("administrator-next.pem");
    const pgpKeys = ["alice.asc", "bob.asc", "carol.asc"].map(readRequired);
    const adopt = rebuild === "adopt";

    const address = tunnel === "" ? cluster.url : tunnel;
    const initialization = new VaultInitialization(
        "example-vault",
        {
            ...cluster.initialization,
            address,
            caCertificatePem: roots,
            pgpKeys,
            administrators: [
                { name: "platform", certificatePem: administrator },
                ...(nextAdministrator === undefined
                    ? []
                    : [{ name: "platform-next", certificatePem: nextAdministrator }]),
            ],
            node: { authorityPem: roots, dnsNames: [serverName] },
            // A preview refuses any change after which either of these cannot sign in.
            protect: ["platform", "nodes"],
            adopt,
        },
        { dependsOn: cluster },
    );
    const provider = new vault.Provider("example-vault", {
        // The address is unknown until Vault is initialised, so that a preview before then does not connect.
        address: initialization.id.apply(() => pulumi.output(address)),
        caCertFile: path(trustedRoots === undefined ? "root-ca.pem" : "trusted-roots.pem"),
        tlsServerName: serverName,
        authLoginCert: {
            name: "administrator-platform",
            certFile: path("administrator.pem"),
            keyFile: path("administrator-key.pem"),
        },
    });
    const issuer = new VaultPki(
        "example",
        {
            ...subject,
            address: cluster.url,
            commonName: "Example Vault Issuer",
            domains: ["cluster.local", domain],
            workloads,
            signed:
                issuerCertificate && intermediate && root
                    ? { issuer: issuerCertificate, intermediate, root }
                    : undefined,
            keepSigned: true,
            deletionProtection: true,
            adopt,
        },
        { provider, dependsOn: initialization },
    );
    const access = new VaultAccess(
        "sign-in",
        {
            address: cluster.url,
            workloads: { eks: { issuer: oidcIssuer, roles: issuer.workloadRoles } },
            // Optional: `oidc` and `groups`, for people who sign in with your identity provider.
            ...config.getObject<Pick<VaultAccessArgs, "oidc" | "groups">>("people"),
            adopt,
        },
        { provider, dependsOn: issuer },
    );
    const kubernetes = onKubernetes({
        cluster,
        issuer,
        roles: access.workloads.eks.roles,
        authorities: roots,
        revocationLists: lists,
        certificates: {
            root: files["root-ca.pem"],
            intermediate: files["intermediate-ca.pem"],
            server: files["vault.pem"],
            administrator,
            ...(issuerCertificate !== undefined && { issuer: issuerCertificate }),
        },
    });
    return { initialization, issuer, kubernetes };
}
