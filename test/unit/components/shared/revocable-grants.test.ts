/** Under `retainOnDelete`, which children of components can still be revoked, and which components warn. */
import { readFileSync } from "node:fs";
import type * as pulumi from "@pulumi/pulumi";
import { afterEach, beforeEach, expect, jest, test } from "@jest/globals";
import { FederatedCredentials, SshCertificates, SshKeyRotation } from "../../../../sdk/aws";
import { HsmCluster } from "../../../../sdk/cloudhsm";
import { CertIssuers, GatewayTls, VaultBackup } from "../../../../sdk/kubernetes";
import { VaultCluster } from "../../../../sdk/vault";
import { childrenWith } from "../../../support/shared/components/children";
import { clusterArgs, tlsFiles } from "../../../support/vault/cluster/cluster-arguments";
import { outputs } from "../vault/vault-cluster/declare";

let warned: jest.SpiedFunction<typeof console.warn>;
beforeEach(() => {
    warned = jest.spyOn(console, "warn").mockImplementation(() => undefined);
});
afterEach(() => {
    warned.mockRestore();
});

type Program = (opts: pulumi.ComponentResourceOptions) => pulumi.Resource;

const caBundle = readFileSync("test/fixtures/released-0.1.0/root.pem", "utf8");
const address = "https://vault.example.org:8200";
const vpc = { subnetIds: ["subnet-0a1b2c3d"], securityGroupIds: ["sg-0a1b2c3d"] };
const publicKey =
    "MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEaxfR8uEsQkf4vOblY6RA8ncDfYEt6zOg9KE5RdiYwpZP40Li/hp/m47n60p8D54WK84zV2sxXs7LtkBoN79R9Q==";
const functions = {
    "aws:index/getPartition:getPartition": { partition: "aws", dnsSuffix: "amazonaws.com" },
    "aws:index/getCallerIdentity:getCallerIdentity": { accountId: "123456789012" },
    "aws:index/getRegion:getRegion": { region: "eu-west-3" },
    "aws:kms/getPublicKey:getPublicKey": { publicKey },
    "aws:cloudhsmv2/getCluster:getCluster": { clusterState: "UNINITIALIZED", clusterCertificates: [{}] },
    "aws:ec2/getAmi:getAmi": {
        id: "ami-1",
        name: "image",
        architecture: "x86_64",
        rootDeviceName: "/dev/sda1",
    },
};

/** The kinds of children that are deleted when they leave the program, and retained when the component goes. */
async function revocableIn(program: Program, retainOnDelete = true): Promise<readonly string[]> {
    const seen: pulumi.ResourceTransformationArgs[] = [];
    await childrenWith(
        ({ transformations = [] }) =>
            program({
                retainOnDelete,
                transformations: [...transformations, (args) => void seen.push(args)],
            }),
        { functions, outputs: (resource) => ({ ...outputs(resource), name: resource.name }) },
    );
    const [component, ...children] = seen;
    const revocable = children.filter(({ opts }) => opts.retainOnDelete === false);
    for (const { opts } of revocable) expect(opts.deletedWith === component?.resource).toBe(true);
    return [...new Set(revocable.map(({ type }) => type.replace(/.*:/, "")))].sort();
}

const warnings = (): readonly string[] =>
    warned.mock.calls.map(([text]) => String(text)).filter((text) => text.includes("retainOnDelete"));

const people: Program = (opts) =>
    new FederatedCredentials(
        "people",
        {
            oidc: { issuer: "https://login.example.org/realms/main", clientIds: ["aws"] },
            roles: {
                reader: {
                    managedPolicies: { all: "arn:aws:iam::aws:policy/ReadOnlyAccess" },
                    subjects: ["ada"],
                },
            },
        },
        opts,
    );

const CASES: readonly (readonly [
    name: string,
    kinds: readonly string[],
    warnings: number,
    program: Program,
])[] = [
    ["FederatedCredentials", ["RolePolicyAttachment"], 1, people],
    [
        "SshKeyRotation",
        ["RolePolicy"],
        0,
        (opts) =>
            new SshKeyRotation(
                "keys",
                { user: "ec2-user", schedule: "rate(30 days)", readers: { ci: "ci" }, vpc },
                opts,
            ),
    ],
    [
        "SshCertificates",
        ["RolePolicy"],
        0,
        (opts) =>
            new SshCertificates(
                "ssh",
                { authorities: ["2026"], principals: ["ec2-user"], callers: { ci: "ci" }, vpc },
                opts,
            ),
    ],
    [
        "HsmCluster",
        ["SecurityGroupIngressRule"],
        0,
        (opts) =>
            new HsmCluster(
                "hsm",
                {
                    subnetIds: ["subnet-0123456789abcdef0", "subnet-0123456789abcdef1"],
                    clientSecurityGroupIds: { runner: "sg-0123456789abcdef0" },
                    backupRetentionDays: 30,
                },
                opts,
            ),
    ],
    [
        "VaultBackup",
        ["RolePolicy"],
        0,
        (opts) =>
            new VaultBackup(
                "backup",
                {
                    bucketName: "example-backup",
                    region: "eu-west-3",
                    namespace: "vault",
                    oidcProviderArn: "arn:aws:iam::123456789012:oidc-provider/oidc.example.org/id/ABC",
                    vault: { address, caBundle },
                    auth: { appRole: { secretStore: { name: "store" }, remoteKey: "platform/vault" } },
                },
                opts,
            ),
    ],
    [
        "CertIssuers",
        ["RoleBinding"],
        1,
        (opts) =>
            new CertIssuers(
                "certs",
                {
                    vault: {
                        vault: {
                            address,
                            path: "pki/sign/server",
                            caBundle,
                            auth: { kubernetes: { role: "cert-manager", serviceAccount: "issuer" } },
                        },
                    },
                },
                opts,
            ),
    ],
    [
        "GatewayTls",
        [],
        1,
        (opts) =>
            new GatewayTls(
                "gateway",
                {
                    namespace: "infra",
                    gatewayClassName: "cilium",
                    issuer: { name: "vault", kind: "ClusterIssuer" },
                    listeners: [{ name: "shop", hostname: "shop.example.org" }],
                },
                opts,
            ),
    ],
];

test.each(CASES)("%s can revoke %j, and warns %i times", async (_name, kinds, count, program) => {
    expect(await revocableIn(program)).toEqual(kinds);
    expect(warnings()).toHaveLength(count);
});

test("VaultCluster can revoke its rules and policies", async () => {
    const args = clusterArgs(await tlsFiles());
    expect(await revocableIn((opts) => new VaultCluster("vault", args, opts))).toEqual([
        "RolePolicy",
        "SecurityGroupEgressRule",
        "SecurityGroupIngressRule",
    ]);
});

test("without retainOnDelete, nothing is changed, and nothing warns", async () => {
    expect(await revocableIn(people, false)).toEqual([]);
    expect(warnings()).toEqual([]);
});
