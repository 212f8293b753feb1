/** Arguments for each gate, with `protect` set as the manual advises, and a lock-out of each. */
import { metadataOf } from "../../aws/sign-in/saml-metadata";
import { makeApprovers } from "../../cloudhsm/quorum";
import { alternativeNames, CLIENT_AUTH, currentAuthority, DAY, SERVER_AUTH } from "../../pki/certificates";
import { clusterArgs } from "../../vault/cluster/cluster-arguments";

const SERVER = "vault.example.org";

async function createFiles() {
    // The root outlives what it issues. Otherwise trusting it in place of a certificate would end the access sooner.
    const notAfter = new Date(Date.now() + 730 * DAY);
    const [root, other] = [
        await currentAuthority("Root", { notAfter }),
        await currentAuthority("Other root"),
    ];
    const issueTls = async (name = SERVER, authority = root, ...otherNames: string[]) => {
        const wishes = {
            extendedKeyUsage: [SERVER_AUTH, CLIENT_AUTH],
            extra: [alternativeNames(name, ...otherNames)],
        };
        const { certificatePem, privateKeyPem } = await authority.issue(name, wishes);
        return {
            certificate: certificatePem,
            privateKey: privateKeyPem,
            authorities: authority.certificatePem,
        };
    };
    const admins = await Promise.all(
        ["platform", "platform", "oncall", "oncall"].map((name) => root.issue(name)),
    );
    return {
        metadata: [metadataOf([root]), metadataOf([other])],
        tls: await issueTls(),
        renewedTls: await issueTls(),
        otherNameTls: await issueTls("bao.example.org"),
        bothNamesTls: await issueTls("bao.example.org", root, SERVER),
        otherRootTls: await issueTls(SERVER, other),
        root: root.certificatePem,
        otherRoot: other.certificatePem,
        admins: admins.map(({ certificatePem }) => certificatePem),
        keys: makeApprovers(6).map(({ publicPem }) => publicPem),
    };
}

/** Filled in by `loadFiles`. */
export const files = {} as Awaited<ReturnType<typeof createFiles>>;
let creating: Promise<object> | undefined;

export async function loadFiles(): Promise<void> {
    Object.assign(files, await (creating ??= createFiles()));
}

export const MAIN = "repo:example/infra:ref:refs/heads/main";
export const ADMIN = { managedPolicies: { all: "arn:aws:iam::aws:policy/AdministratorAccess" } };
export const READER = { managedPolicies: { read: "arn:aws:iam::aws:policy/ReadOnlyAccess" } };
export const ROLES = {
    deploy: { ...ADMIN, subjects: [MAIN] },
    plan: { ...READER, subjects: ["repo:example/infra:pull_request"] },
};
export const GITHUB = {
    issuer: "https://token.actions.githubusercontent.com",
    clientIds: ["sts.amazonaws.com"],
};
export const OIDC = {
    issuer: "https://sso.example.org/realms/staff",
    clientId: "vault",
    clientSecret: "not-a-real-secret",
    scopes: ["groups"],
    mfa: { values: ["otp"] },
};
export const GROUPS = {
    platform: { name: "0a1b2c3d", administrators: true },
    developers: { policies: ["read-secrets"] },
};
export const EC = { keyAlgorithm: "EC-P256" };

export function withWorkloads(shop: object = {}, cluster: object = {}) {
    const roles = {
        shop: { namespace: "shop", serviceAccount: "api", policies: ["shop-read"], ...shop },
        batch: { namespace: "batch", serviceAccount: "job", policies: ["batch"] },
    };
    return { workloads: { eks: { issuer: "https://oidc.example.org/eks", roles, ...cluster } } };
}

export const withDeployRole = (role: object) => ({
    roles: { ...ROLES, deploy: { ...ROLES.deploy, ...role } },
});
/** @param indexes each administrator's certificate in `files.admins` */
export const withAdministrators = (indexes: Record<string, number>) => ({
    administrators: Object.entries(indexes).map(([name, index]) => ({
        name,
        certificatePem: files.admins[index],
    })),
});
const withApprovers = (firstKey: number) => ({
    approvers: ["alice", "bob", "carol"].map((username, index) => ({
        username,
        quorumKey: files.keys[firstKey + index],
    })),
});

const address = `https://${SERVER}:8200`;
const vpc = { subnetIds: ["subnet-0a1b2c3d"], securityGroupIds: ["sg-0a1b2c3d"] };
const bound = { boundCidrs: ["10.0.0.0/20"] };

export const BASE_ARGS = {
    FederatedCredentials: () => ({ oidc: GITHUB, roles: ROLES, protect: ["deploy"] }),
    VaultCluster: () => ({
        ...clusterArgs(files.tls),
        clusterName: "vault",
        serverName: SERVER,
        protect: ["10.0.4.7"],
    }),
    VaultInitialization: () => ({
        address,
        caCertificatePem: files.root,
        secretsManager: { prefix: "shares", region: "eu-west-3" },
        ...withAdministrators({ platform: 0 }),
        node: { authorityPem: files.root, dnsNames: [SERVER] },
        protect: ["platform", "nodes"],
    }),
    VaultPki: () => ({
        address,
        commonName: "Issuer",
        organization: "Example",
        country: "FR",
        domains: ["apps.example.org"],
        certManager: bound,
        snapshot: bound,
        protect: ["cert-manager"],
    }),
    VaultAccess: () => ({
        address,
        oidc: OIDC,
        groups: GROUPS,
        ...withWorkloads(),
        protect: ["portcullis-administrator", "developers", "shop"],
    }),
    SshKeyRotation: () => ({
        user: "ec2-user",
        readers: { master: "cluster-master" },
        vpc,
        protect: ["master", "10.0.4.7"],
    }),
    SshCertificates: () => ({
        authorities: ["2026"],
        principals: ["ec2-user"],
        callers: { oncall: "oncall" },
        vpc,
        protect: ["oncall", "ec2-user"],
    }),
    HsmCluster: () => ({
        subnetIds: ["subnet-0a", "subnet-0b"],
        clientSecurityGroupIds: { runner: "sg-0a" },
        protect: ["sg-0a"],
    }),
    QuorumPolicy: () => ({
        cluster: "cluster-likphkxygsn",
        ...withApprovers(0),
        approvals: { user: 2, quorum: 2 },
        protect: ["alice"],
    }),
    AccountMfa: () => ({
        authority: EC,
        clients: { operator: EC, pipeline: EC },
        backupIpRanges: ["192.0.2.10/32"],
    }),
};
export type Kind = keyof typeof BASE_ARGS;
export const KINDS = Object.keys(BASE_ARGS) as Kind[];

/** For each gate, a lock-out that would be a valid first deployment: only the last deployment reveals it. */
export const REPLACEMENTS: Readonly<Record<Kind, () => object>> = {
    FederatedCredentials: () => withDeployRole({ subjects: ["repo:example/typo:*"] }),
    VaultCluster: () => ({ clients: { cidrs: ["10.1.0.0/16"] }, protect: [] }),
    VaultInitialization: () => withAdministrators({ platform: 1 }),
    VaultPki: () => ({ certManager: { boundCidrs: ["10.9.0.0/20"] } }),
    VaultAccess: () => ({ oidc: { ...OIDC, clientId: "other" } }),
    SshKeyRotation: () => ({ user: "ubuntu" }),
    SshCertificates: () => ({ callers: { oncall: "other" } }),
    HsmCluster: () => ({ clientSecurityGroupIds: { runner: "sg-0f" }, protect: [] }),
    QuorumPolicy: () => withApprovers(3),
    AccountMfa: () => ({ clients: { operator: EC, pipeline: { ...EC, commonName: "ci" } } }),
};
