/** Outputs go through a component's schema, and one without a value never widens access. */
import { setImmediate } from "node:timers/promises";
import { Eip } from "@pulumi/aws/ec2/eip";
import { Vpc } from "@pulumi/aws/ec2/vpc";
import { Topic } from "@pulumi/aws/sns/topic";
import * as pulumi from "@pulumi/pulumi";
import { describe, expect, test } from "@jest/globals";
import { z } from "zod";
import { findArgFailures, parseArgs } from "../../../../../components/shared/arguments/parse-args";
import { integerField } from "../../../../../components/shared/arguments/fields";
import { ifKnown, isGiven, rule } from "../../../../../components/shared/arguments/rules";
import { AccountMfa, outscale, pki } from "../../../../../sdk";
import { deploy } from "../../../../../sdk/testing";
import { children } from "../../../../support/shared/components/children";
import { LEAST } from "../../../../unit/components/vault/vault-pki/fixture";
import { FederatedCredentials } from "../../../../../sdk/aws";
import { VaultPki } from "../../../../../sdk/vault";
import { TOPIC_ARN } from "../../../../../components/shared/arguments/aws-fields";

const account = (args: object, opts = {}) =>
    new AccountMfa("account", { clients: { ada: {} }, ...args }, opts);
const withOffice = (office: object) => ({ rules: { all: {}, office } });
const readRefusal = (args: () => object) => deploy(() => void account(args())).then(() => "accepted", String);

test.each<[string, () => unknown, string]>([
    ["an output without a value", () => pulumi.output(undefined), ": The output has no value"],
    ["an output of null", () => pulumi.output(null), ": The output has no value"],
    ["a secret without a value", () => pulumi.secret(undefined), ": The output has no value"],
    ["a promise of nothing", () => Promise.resolve(), ": The output has no value"],
    [
        "a promise of such an output",
        () => Promise.resolve([pulumi.output(undefined)]),
        "[0]: The output has no value",
    ],
    [
        "`pulumi.all` of such an output",
        () => pulumi.all([pulumi.output(undefined)]),
        "[0]: The output has no value",
    ],
    ["an output of an empty list", () => pulumi.output([]), ": The output is an empty list"],
    ["an output of one range, not a list", () => pulumi.output("192.0.2.0/24"), ": Give a list"],
    [
        "text that is built from one",
        () => [pulumi.interpolate`${pulumi.output(undefined)}/32`],
        "[0]: Not an IP address",
    ],
])("a rule's address limit is refused as %s", async (_what, ipRanges, reason) => {
    expect(await readRefusal(() => withOffice({ ipRanges: ipRanges() }))).toContain(
        `rules["office"].ipRanges${reason}`,
    );
});

test.each<[string, (none: never) => unknown]>([
    ["ipRanges", (ipRanges) => new outscale.ApiAccessRule("office", { caIds: ["ca-1"], ipRanges })],
    ["caIds", (caIds) => new outscale.ApiAccessRule("office", { caIds, ipRanges: ["192.0.2.0/24"] })],
    [
        'protect[0] "ada".sourceIp',
        (sourceIp) =>
            new outscale.ApiAccessRule("office", {
                ipRanges: ["192.0.2.0/24"],
                protect: [{ name: "ada", sourceIp }],
            }),
    ],
    ["userName", (userName) => new outscale.AccessKey("ci", { userName })],
    ["lifetime", (lifetime) => new outscale.AccessKey("ci", { lifetime })],
    [
        "requireTrustedEnv",
        (requireTrustedEnv) => new outscale.ApiAccessPolicy("policy", { requireTrustedEnv }),
    ],
    ["pathLength", (pathLength) => new pki.CertificateAuthority("ca", { commonName: "CA", pathLength })],
])("a single resource refuses an output without a value as %s", async (property, declare) => {
    await expect(deploy(() => void declare(pulumi.output(undefined) as never))).rejects.toThrow(
        `${property}: The output has no value`,
    );
});

const signIn = (role: object, more = {}) =>
    new FederatedCredentials("sso", {
        oidc: { issuer: "https://login.example.org", clientIds: ["aws"] },
        roles: { admin: { subjects: ["ada"], ...role } },
        ...more,
    });

test.each<[string, () => unknown]>([
    [
        "StringEquals.aws:SourceVpc: The output has no value",
        () => {
            const Condition = {
                StringEquals: {
                    "aws:SourceVpc": pulumi.output(undefined),
                    "aws:RequestedRegion": "eu-west-3",
                },
            };
            const Statement = [{ Sid: undefined, Effect: "Allow", Action: "*", Resource: "*", Condition }];
            return signIn({ inlinePolicies: { all: pulumi.output({ Version: "2012-10-17", Statement }) } });
        },
    ],
    ["protect: The output is an empty list", () => signIn({}, { protect: pulumi.output([]) })],
    ["`protect` lists admn", () => signIn({}, { protect: pulumi.output(["admn"]) })],
    [
        "oidc: It is an output, which may be unknown during a preview. Give a plain object",
        () => signIn({}, { oidc: pulumi.output({}) }),
    ],
    ["backupIpRanges: The list is empty", () => account({ backupIpRanges: pulumi.output([]) })],
    [
        '"[secret]", a reserved name',
        () =>
            new VaultPki("pki", { ...LEAST, address: pulumi.secret("https://hidden.priv.example.org:8200") }),
    ],
])("is refused for one reason: %s", async (reason, declare) => {
    const refusal = await deploy(() => void declare()).then(() => "accepted", String);
    expect(refusal).toContain(reason);
    expect(refusal).not.toContain("reasons:");
});

test("the package's mocks give the outputs that programs usually pass on", async () => {
    const { outputs } = await deploy(() => ({
        topic: new Topic("alarms").arn,
        group: new Vpc("main").defaultSecurityGroupId,
        address: new Eip("nat").publicIp,
    }));
    expect(outputs).toEqual({
        topic: expect.stringMatching(TOPIC_ARN),
        group: expect.stringMatching(/^sg-/),
        address: expect.stringMatching(/^203\.0\.113\.\d+$/),
    });
});

test("a plain empty list still means any address", async () => {
    expect(await readRefusal(() => ({ rules: { all: { ipRanges: [] } } }))).toBe("accepted");
});

test("the faults of one stack's outputs are named at once", async () => {
    const refusal = await readRefusal(() => {
        const outputs = pulumi.output<Record<string, string[]>>({ office: ["home"] });
        return { ...withOffice({ ipRanges: outputs.office }), backupIpRanges: outputs.typo };
    });
    expect(refusal).toMatch(
        /for 2 reasons:\n.*backupIpRanges: The output has no.*\n.*ipRanges\[0\]: Not an IP/,
    );
});

test("a rule across two outputs runs once the later one has resolved", async () => {
    const refusal = await readRefusal(() => ({
        accessKeys: { ci: { lifetime: pulumi.output("90d") } },
        trustedSession: {
            maxAccessKeyExpiration: new Promise((resolve) => void setTimeout(resolve, 20, "60d")),
        },
    }));
    expect(refusal).toContain('accessKeys["ci"].lifetime: The access key "ci" would last 90d');
});

test("the program's own objects get no defaults", async () => {
    const args = { clients: { ada: {} }, authority: {} };
    await children((opts) => new AccountMfa("account", args, opts));
    expect(args).toEqual({ clients: { ada: {} }, authority: {} });
});

test("under Pulumi's usual mocks, what they make up for a resource is not checked", async () => {
    class Address extends pulumi.CustomResource {}
    const declared = await children((opts) =>
        account({ backupIpRanges: [new Address("test:index:Address", "office").id] }, opts),
    );
    expect(declared.map(({ name }) => name)).toContain("account-backup-rule");
});

describe("a rule", () => {
    const fields = z.looseObject({ address: z.string(), generation: integerField(1) });
    const listRefused = (check: Parameters<typeof rule<z.output<typeof fields>>>[0]) => {
        const args = { ...LEAST, address: Promise.resolve("later"), generation: 1.5 };
        return findArgFailures("VaultPki", args, fields.check(rule(check))).map(({ property }) => property);
    };

    test.each(["address", "generation"] as const)("stops at %s, and keeps what it has found", (key) => {
        const refused = listRefused((args, refuse) => {
            if (isGiven(args, key) && ifKnown(args, key) === undefined) refuse("before", "No.");
            refuse("after", String(args[key]));
        });
        expect(refused).toEqual(["generation", "before"]);
    });

    test("does not take an unknown value for a malformed one", () => {
        const refused = listRefused((args, refuse) => {
            try {
                new URL(args.address);
            } catch {
                refuse("address", "Invalid.");
            }
        });
        expect(refused).toEqual(["generation"]);
    });

    test("that crashes does not pass", () => {
        expect(() => listRefused(() => JSON.parse(""))).toThrow(SyntaxError);
    });
});

test("outputs that resolve one by one do not each cost a validation of all arguments", async () => {
    let count = 0;
    let last = Promise.resolve("arn");
    const roles = Object.fromEntries(
        Array.from({ length: 200 }, (_, index) => {
            last = last.then(() => setImmediate()).then(() => setImmediate("arn"));
            return [`app-${index}`, { permissionsBoundary: last }];
        }),
    );
    const schema = z.unknown().check(rule(() => (count += 1)));
    const parsed = parseArgs(
        { kind: "FederatedCredentials", name: "sso", guard: (work) => Promise.resolve(work()) },
        { roles },
        schema,
    );
    await Promise.all(Object.values(parsed.roles).map((role) => role.permissionsBoundary));
    expect(count).toBeLessThan(50);
});
