/** What a reviewer reads when a pull request drops or widens one condition, right or limit of a gate. */
import { expect, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { currentAuthority, CLIENT_AUTH, DAY } from "../../../../support/pki/certificates";
import {
    ADMIN,
    declare,
    files,
    OIDC,
    tryPullRequest,
    useGates,
    withDeployRole as role,
    withWorkloads as shop,
    type Changes,
    type Kind,
} from "./programs";

useGates();

/** Returns the number of gains in the heading, and the table on one line. */
async function readTable(kind: Kind, before: Changes, after: Changes) {
    const { text } = await tryPullRequest(declare(kind, before), declare(kind, after));
    const heading = /^Who gets in at .*/m.exec(text)?.[0];
    return {
        gains: heading && Number(/(\d+) gain/.exec(heading)?.[1] ?? 0),
        text: text.replaceAll(/\n[-+]? {2,}/g, " "),
    };
}

const AWS = "FederatedCredentials";
const ANY_JOB = { subjects: ["repo:example/infra:*"] };
const PROD = role({ ...ANY_JOB, claims: { environment: ["prod"] } });
const READ = { Effect: "Allow", Action: "s3:GetObject", Resource: "*" };
const DENY = { Effect: "Deny", Action: "iam:*", Resource: "*" };
const OFFICE = { Condition: { IpAddress: { "aws:SourceIp": "192.0.2.0/24" } } };
const BOUND = shop({ boundCidrs: ["10.0.0.0/24"] });
const policy = (...Statement: object[]) =>
    role({ managedPolicies: {}, inlinePolicies: { own: { Statement } } });
const allowAllBut = (...NotAction: string[]) => policy({ Effect: "Allow", NotAction, Resource: "*" });
const saml = (more: object) => () => ({
    oidc: undefined,
    saml: { metadata: files.metadata[0], ...more },
    roles: { admin: ADMIN },
    protect: [],
});
const key = (keyOptions: string) => ({ keyOptions });
const list = (prefix: string) => Array.from({ length: 17 }, (_, index) => `${prefix}${index}`);
const actors = (...more: string[]) => ({
    ...role({
        subjects: list("repo:example/shop:environment:e"),
        claims: { actor: [...list("someone-"), ...more] },
    }),
    protect: [],
});
const administrators = (...others: object[]) => ({
    administrators: [{ name: "platform", certificatePem: files.admins[0] }, ...others],
});

test.each<[string, Kind, Changes, Changes]>([
    ["environment (any), no longer only environment prod", AWS, PROD, role(ANY_JOB)],
    [
        "environment *, no longer only environment prod",
        AWS,
        PROD,
        role({ ...ANY_JOB, claims: { environment: ["*"] } }),
    ],
    ["as role deploy, no longer only environment prod", AWS, PROD, role({ subjects: ["repo:example/*"] })],
    ["including bot", AWS, role({ excludedClaims: { actor: ["bot"] } }), {}],
    [
        "no longer only with the claim actor",
        AWS,
        role({ claims: { actor: ["*"] }, excludedClaims: { actor: ["bot"] } }),
        role({ excludedClaims: { actor: ["bot"] } }),
    ],
    ["actor zed", AWS, actors(), actors("zed")],
    ["no longer only session name ci-*", AWS, role({ sessionNames: ["ci-*"] }), {}],
    [
        "no longer only source identity ada",
        AWS,
        role({ sourceIdentities: ["ada"] }),
        role({ sourceIdentities: ["*"] }),
    ],
    ["session tags allowed", AWS, {}, role({ allowSessionTags: true })],
    ["encryption allowed", AWS, saml({}), saml({ encryptedAssertions: true })],
    ["no longer only sign-in page eu-west-3", AWS, saml({ signInRegions: ["eu-west-3"] }), saml({})],
    [
        "no longer limited by the boundary",
        AWS,
        role({ permissionsBoundary: "arn:aws:iam::123456789012:policy/b" }),
        {},
    ],
    ["no longer limited by a denial of iam:* on *", AWS, policy(READ, DENY), policy(READ)],
    [
        "on *, no longer only if aws:SourceIp IpAddress 192.0.2.0/24",
        AWS,
        policy({ ...READ, ...OFFICE }),
        policy(READ),
    ],
    ["+ role deploy: kms:* on *", AWS, allowAllBut("iam:*", "kms:*"), allowAllBut("iam:*")],
    [
        "MFA not checked, no longer only with MFA",
        "VaultAccess",
        {},
        { oidc: { ...OIDC, mfa: undefined }, allowLockout: "from-5dbb6418" },
    ],
    ["from anywhere, no longer only from 10.0.0.0/24", "VaultAccess", BOUND, {}],
    [
        "shop-write, from anywhere",
        "VaultAccess",
        BOUND,
        { ...shop({ policies: ["shop-write"] }), protect: [] },
    ],
    ["audience eks", "VaultAccess", {}, { ...shop({ audience: "eks" }), protect: [] }],
    [
        "from 10.0.0.0/16, no longer only from 10.0.0.0/20",
        "VaultPki",
        {},
        { certManager: { boundCidrs: ["10.0.0.0/16"] } },
    ],
    [
        "no longer only with the certificate",
        "VaultInitialization",
        () => administrators({ name: "ops", certificatePem: files.admins[2] }),
        () => administrators({ name: "ops", authorityPem: files.root, commonNames: ["oncall"] }),
    ],
    [
        "from anywhere, no longer only from 10.0.0.0/24",
        "SshCertificates",
        { sourceAddresses: ["10.0.0.0/24"] },
        {},
    ],
    ["for any command, no longer only for one command", "SshCertificates", { command: "/bin/backup" }, {}],
    [
        "for any command, no longer only for one command",
        "SshKeyRotation",
        key('command="/bin/backup"'),
        key(""),
    ],
    [
        "no longer only from 10.0.0.0/8 except 10.9.0.0/16",
        "SshKeyRotation",
        key('from="10.0.0.0/8,!10.9.0.0/16"'),
        key('from="10.0.0.0/8"'),
    ],
    [
        "no longer only from 10.0.0.0/8 except *.test",
        "SshKeyRotation",
        key('from="10.0.0.0/8,!*.test"'),
        key('from="10.0.0.0/8"'),
    ],
    ["until it is revoked", "SshKeyRotation", key('expiry-time="20991231"'), key("")],
    ["until 2100-12-31", "SshKeyRotation", key('expiry-time="20991231"'), key('expiry-time="21001231"')],
])("a row says '%s' at %s", async (words, kind, before, after) => {
    const { gains, text } = await readTable(kind, before, after);
    expect(text.slice(text.indexOf("\n+ "))).toContain(words);
    expect(gains).toBeGreaterThan(0);
});

test.each<[string, Changes]>([
    ["claim", () => role({ claims: { actor: [pulumi.secret("192.0.2.0")] } })],
    [
        "policy",
        () => role({ inlinePolicies: { own: pulumi.secret({ Statement: [{ ...DENY, ...OFFICE }] }) } }),
    ],
])("a secret %s is not named when it goes or comes", async (_what, secret) => {
    const tables = [await readTable(AWS, secret, {}), await readTable(AWS, {}, secret)];
    expect(tables[0]?.gains).toBe(1);
    expect(JSON.stringify(tables)).not.toContain("192.0.2.0");
});

test("an administrator whose certificate only becomes valid later is a gain, once", async () => {
    const wishes = { notBefore: new Date(Date.now() + DAY), extendedKeyUsage: [CLIENT_AUTH] };
    const { certificatePem } = await (await currentAuthority()).issue("eve", wishes);
    const later = administrators({ name: "eve", certificatePem });
    expect(await readTable("VaultInitialization", {}, later)).toEqual({
        gains: 1,
        text: expect.stringContaining("\n+ eve: "),
    });
    expect((await readTable("VaultInitialization", later, later)).gains).toBeUndefined();
});

test("a range that a Vault role loses is one row for all of its policies", async () => {
    const from = (...boundCidrs: string[]) => shop({ policies: ["shop-read", "shop-write"], boundCidrs });
    const { text } = await readTable("VaultAccess", from("10.0.0.0/24", "10.1.0.0/24"), from("10.0.0.0/24"));
    expect(text.match(/^[-+] .*/gm)).toEqual([
        "- shop/api: of eks, with the policies shop-read and shop-write, from 10.1.0.0/24",
    ]);
});
