/** Valid values of arguments, for the test of ordinary changes, where any word or number will not do. */
import { readFileSync } from "node:fs";
import { LISTS } from "../components/argument-lists";
import { Secret } from "./positions";

const PEM = readFileSync("test/fixtures/released-0.1.0/root.pem", "utf8");
const IAM = "arn:aws:iam::123456789012";
const KEY_ARN = "arn:aws:kms:eu-west-3:123456789012:key/0a1b2c3d-0a1b-0a1b-0a1b-0a1b2c3d4e51";

const each = (keys: string, value: unknown): Record<string, unknown> =>
    Object.fromEntries(keys.split(" ").map((key) => [key, value]));

/**
 * For arguments without a `@sample`: names that many share, and values that a comment cannot hold. Each key is the end of
 * an argument's key, which begins with its component, and the longest that fits is taken.
 */
const SAMPLES: Readonly<Record<string, unknown>> = {
    "values.*": "other",
    ...each("egressCidrs.* boundCidrs.*", "10.1.0.0/16"),
    "ipRanges.*": "192.0.2.0/24",
    ...each("sourceIp ipAddresses.*", "192.0.2.1"),
    ...each("clientSecurityGroupIds.* securityGroupIds.*", "sg-0123456789abcdef5"),
    ...each("kmsKeyArn volumeKeyArn", KEY_ARN),
    ...each("roleArn sealUsers.* breakGlass.*", `${IAM}:role/other`),
    ...each("managedPolicies.* permissionsBoundary", `${IAM}:policy/other`),
    serverName: "other.example.net",
    ...each("domains.* permittedDnsDomains.*", "example.org"),
    "dnsNames.*": "shop.example.org",
    ...each("caBundle VaultMonitoring.certificates.*", PEM),
    region: "eu-west-1",
    generation: 3,
    ...each("validity leafLifetime shortestLifetime", "70d"),
    renewBefore: "4d",
    ...each("timeout readyTimeout reconcileEvery tokenTtl overlap", "30m"),
    ...each("logRetentionDays noncurrentDays keepLast renewBeforePercentage", 60),
    "subjects.*": "a*",
    ...each("staging production endpoint url", "https://other.example.org"),
    sha256: "a1".repeat(32),
    "trustedRoots.*": PEM,
    "replicaRegions.*": "eu-central-1",
    "copyTo.kmsKeyArn": KEY_ARN.replace("eu-west-3", "eu-west-1"),
    // Private ranges alone are refused, because the VPC has no endpoints.
    "VaultCluster.egressCidrs.*": "192.0.2.0/24",
    "VaultCluster.protect.*": "10.0.4.7",
    "VaultAccess.protect.*": "west",
    "VaultAccess.workloads.*.publicKeys.*": PEM,
    ...each("VaultAccess.oidc.issuer VaultAccess.workloads.*.issuer", "https://other.example.org"),
    "VaultPki.protect.*": "cert-manager",
    "inlinePolicies.*": '{"Version":"2012-10-17"}',
    "trust.statements.*": { Effect: "Allow", Principal: { AWS: "210987654321" }, Action: "sts:AssumeRole" },
    "trust.conditions": { Bool: { "aws:SecureTransport": "true" } },
    "subnetIds.*": "subnet-0123456789abcdef5",
    "cns.*": "ada",
    "vault.*.auth.jwt.namespace": "cert-manager",
    "auth.jwt.namespace": "vault",
    "VaultBackup.auth.jwt.serviceAccount": "example-save",
    "drill.auth.jwt.serviceAccount": "example-drill",
    oidcProviderArn: `${IAM}:oidc-provider/oidc.example.org/id/ABC`,
    topicArn: "arn:aws:sns:eu-west-3:123456789012:ops",
    password: new Secret("purplemonkeydishwasher53"),
    path: "/other",
    port: 8443,
    keyBits: 3072,
    redirectHttp: true,
    country: "DE",
    maxAbsent: 2,
    schedule: "7 3 * * *",
    prefix: "other/",
    image: "docker.io/library/node:24.1.0",
    memory: "2Gi",
    "tolerations.*": { key: "dedicated", effect: "NoExecute" },
    "binary.version": "2.6.2",
    nodes: 7,
};

export function findSample(key: string): unknown {
    const [kind = "", ...path] = key.split(".");
    const tagged = LISTS[kind]?.samples[path.join(".")];
    if (tagged !== undefined) return tagged;
    const fitting = Object.keys(SAMPLES).filter((end) => `.${key}`.endsWith(`.${end}`));
    return SAMPLES[fitting.sort((one, other) => other.length - one.length)[0] ?? ""];
}
