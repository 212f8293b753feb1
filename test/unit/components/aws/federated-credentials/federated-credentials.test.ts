/** FederatedCredentials under mocks: what it is made of, what it refuses, and what it hands on. */
import { beforeAll, describe, expect, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import type { FederatedCredentialsArgs } from "../../../../../components/aws/federated-credentials/args";
import { FederatedCredentials } from "../../../../../components/aws/federated-credentials/federated-credentials";
import { parseArgs } from "../../../../../components/shared/arguments/parse-args";
import { createFederationSchema } from "../../../../../components/aws/federated-credentials/schema";
import { buildSamlTrust } from "../../../../../components/aws/federated-credentials/policies";
import { childrenWith, settled, type Child } from "../../../../support/shared/components/children";
import { makeHolders, type Holders } from "../../../../support/shared/holders";
import { refusalsOf } from "../../../../support/shared/refusals";
import { metadataOf } from "../../../../support/aws/sign-in/saml-metadata";

let holders: Holders;
beforeAll(async () => {
    holders = await makeHolders();
});

const PROVIDER = "arn:aws:iam::123456789012:saml-provider/keycloak";
const ISSUER = "arn:aws:iam::123456789012:oidc-provider/sso.example.org/realms/main";

async function declare(args: FederatedCredentialsArgs) {
    let made: FederatedCredentials | undefined;
    const found = await childrenWith((opts) => (made = new FederatedCredentials("keycloak", args, opts)), {
        outputs: ({ name, type }) => {
            if (type.startsWith("aws:iam/role:")) {
                return { arn: `arn:aws:iam::123456789012:role/${name.replace("keycloak-", "")}` };
            }
            return { arn: type.includes("openId") ? ISSUER : PROVIDER };
        },
    });
    if (made === undefined) throw new Error("nothing was made");
    return { made, found };
}

const outline = (found: readonly Child[]) =>
    found
        .slice(1)
        .map(({ name, type, parent, isProtected }) => [name, type.split(":").at(-1), parent, isProtected]);
const inputsOf = (found: readonly Child[], name: string): Child["inputs"] => {
    const child = found.find((one) => one.name === name);
    if (child === undefined) throw new Error(`no ${name}`);
    return child.inputs;
};
const trustOf = (found: readonly Child[], name: string): unknown =>
    JSON.parse(String(inputsOf(found, name).assumeRolePolicy));

test("is a provider by SAML, roles with their rights, a guard, and an anchor that protects them", async () => {
    const metadata = metadataOf([holders.authorities.a]);
    const { made, found } = await declare({
        saml: { metadata: pulumi.output(metadata) },
        roles: {
            reader: { managedPolicies: { readOnly: "arn:aws:iam::aws:policy/ReadOnlyAccess" } },
            deployer: {
                maxSessionDuration: "12h",
                path: "/platform/",
                description: "d",
                permissionsBoundary: "arn:b",
                inlinePolicies: { all: { Version: "2012-10-17" }, text: "\uFEFF{}" },
                formerNames: ["ops"],
            },
        },
        guard: { breakGlass: ["arn:aws:iam::*:role/break-glass"], targets: { workloads: "ou-1" } },
        tags: { team: "platform" },
    });
    expect(outline(found)).toEqual([
        ["keycloak-provider", "SamlProvider", "keycloak", true],
        ["keycloak-reader", "Role", "keycloak", false],
        ["keycloak-reader-readOnly", "RolePolicyAttachment", "keycloak-reader", false],
        ["keycloak-deployer", "Role", "keycloak", false],
        ["keycloak-deployer-all-policy", "RolePolicy", "keycloak-deployer", false],
        ["keycloak-deployer-text-policy", "RolePolicy", "keycloak-deployer", false],
        ["keycloak-ops", "Role", "keycloak", false],
        ["keycloak-ops-all-policy", "RolePolicy", "keycloak-ops", false],
        ["keycloak-ops-text-policy", "RolePolicy", "keycloak-ops", false],
        ["keycloak-access", "AccessRecord", "keycloak", true],
        ["keycloak-guard", "Policy", "keycloak", false],
        ["keycloak-guard-workloads", "PolicyAttachment", "keycloak", false],
    ]);
    expect(inputsOf(found, "keycloak-provider")).toEqual({
        name: "keycloak",
        samlMetadataDocument: metadata,
        tags: { team: "platform" },
    });
    expect(inputsOf(found, "keycloak-reader")).toMatchObject({ name: "reader", maxSessionDuration: 3_600 });
    expect(inputsOf(found, "keycloak-deployer")).toMatchObject({
        name: "deployer",
        maxSessionDuration: 43_200,
        path: "/platform/",
        description: "d",
        permissionsBoundary: "arn:b",
    });
    expect(trustOf(found, "keycloak-ops")).toEqual(trustOf(found, "keycloak-deployer"));
    expect(inputsOf(found, "keycloak-deployer-all-policy")).toMatchObject({
        name: "all",
        policy: '{"Version":"2012-10-17"}',
    });
    expect(inputsOf(found, "keycloak-deployer-text-policy").policy).toBe("{}");
    const { reader } = made.roles;
    expect(await settled(reader?.samlAttribute ?? pulumi.output(""))).toBe(
        `arn:aws:iam::123456789012:role/reader,${PROVIDER}`,
    );
    expect(inputsOf(found, "keycloak-guard").content).toBe(await settled(made.guardPolicy));
    expect(inputsOf(found, "keycloak-guard-workloads")).toMatchObject({ targetId: "ou-1" });
});

test("is an issuer of OpenID Connect, whose roles are for named subjects", async () => {
    const { made, found } = await declare({
        oidc: { issuer: "https://sso.example.org/realms/main", clientIds: ["aws-cli"] },
        roles: { deployer: { subjects: ["f:1:alice"], sessionNames: ["alice"] } },
        deletionProtection: false,
    });
    expect(outline(found)).toEqual([
        ["keycloak-provider", "OpenIdConnectProvider", "keycloak", false],
        ["keycloak-deployer", "Role", "keycloak", false],
        ["keycloak-access", "AccessRecord", "keycloak", false],
    ]);
    expect(trustOf(found, "keycloak-deployer")).toEqual({
        Version: "2012-10-17",
        Statement: [
            {
                Sid: "PeopleWhoSignedIn",
                Effect: "Allow",
                Principal: { Federated: ISSUER },
                Action: ["sts:AssumeRoleWithWebIdentity"],
                Condition: {
                    StringEquals: { "sso.example.org/realms/main:aud": ["aws-cli"] },
                    StringLike: {
                        "sso.example.org/realms/main:sub": ["f:1:alice"],
                        "sts:RoleSessionName": ["alice"],
                    },
                },
            },
        ],
    });
    expect(await settled(made.guardPolicy)).toBeUndefined();
});

test("takes a role over as it is", async () => {
    const seen: pulumi.ResourceTransformationArgs[] = [];
    const args = {
        saml: { metadata: metadataOf([holders.authorities.a]) },
        roles: { deployer: { adopt: true } },
    };
    await childrenWith(
        ({ transformations = [] }) =>
            new FederatedCredentials("keycloak", args, {
                transformations: [...transformations, (one) => void seen.push(one)],
            }),
        { outputs: { arn: PROVIDER } },
    );
    expect(seen.find(({ name }) => name === "keycloak-deployer")?.opts).toMatchObject({
        import: "deployer",
        ignoreChanges: expect.arrayContaining(["assumeRolePolicy", "maxSessionDuration"]),
    });
});

test.each([
    ["aws", undefined, ["signin.aws.amazon.com", "*.signin.aws.amazon.com"]],
    ["aws", ["eu-west-3"], ["signin.aws.amazon.com", "eu-west-3.signin.aws.amazon.com"]],
    ["aws-cn", ["cn-north-1"], ["signin.amazonaws.cn", "cn-north-1.signin.amazonaws.cn"]],
    ["aws-us-gov", [], ["signin.amazonaws-us-gov.com"]],
    // It has pages of regions alone.
    ["aws-eusc", undefined, ["*.signin.amazonaws-eusc.eu"]],
])("takes whom the provider sends to the pages of %s in %j", (partition, regions, hosts) => {
    const given = regions === undefined ? {} : { signInRegions: regions };
    const provider = PROVIDER.replace("arn:aws:", `arn:${partition}:`);
    const policy = buildSamlTrust(provider, {}, given);
    expect(policy.Statement[0]?.Condition).toEqual({
        StringLike: { "SAML:aud": hosts.map((host) => `https://${host}/saml`) },
    });
    const encrypted = buildSamlTrust(provider, {}, { ...given, encryptedAssertions: true });
    expect(JSON.stringify(encrypted)).toContain(`https://${hosts[0]}/saml/acs/*`);
    expect(() => buildSamlTrust("arn:aws-iso:iam::1:saml-provider/x", {}, {})).toThrow(
        /SAML sign-in URLs of the partition aws-iso/,
    );
});

describe("refused, all faults at once", () => {
    const parse = (name: string, args: FederatedCredentialsArgs) =>
        parseArgs(
            { kind: "FederatedCredentials", name, guard: (work) => Promise.resolve(work()) },
            args,
            createFederationSchema(name, args),
        );
    // An output that never resolves.
    const saml = { metadata: new Promise<string>(() => undefined) };
    const oidc = { issuer: "https://sso.example.org", clientIds: ["c"] };
    const role = (changes: object): object => ({ saml, roles: { a: changes } });
    const guard = (...breakGlass: string[]): object => ({ saml, roles: { a: {} }, guard: { breakGlass } });

    test.each<[string, unknown, RegExp[]]>([
        ["nothing", {}, [/^roles: It is missing. Add each role/, /^saml: Set exactly one/]],
        ["two providers", { saml, oidc, roles: {} }, [/^saml: /]],
        [
            "a guard without anybody to pass",
            { saml, roles: { a: {} }, guard: {} },
            [/^guard\.breakGlass: It is missing/],
        ],
        ["no metadata", { saml: {}, roles: { a: {} } }, [/^saml\.metadata: It is missing/]],
        [
            "more policies than a role can have",
            role({
                managedPolicies: Object.fromEntries(Array.from({ length: 26 }, (_, each) => [each, "arn"])),
            }),
            [/^roles\["a"\]\.managedPolicies: The role has 26 .* at most 25\./],
        ],
        [
            "a trust policy that IAM does not take",
            role({ sessionNames: Array.from({ length: 300 }, (_, each) => `somebody.${each}@example.org`) }),
            [/^roles\["a"\]: The role's trust policy would have \d+ .* at most 8192\./],
        ],
        [
            "policies that are too long together",
            role({ inlinePolicies: { a: `"${"x".repeat(5_998)}"`, b: { long: "x".repeat(6_000) } } }),
            [/^roles\["a"\]\.inlinePolicies: .* total 12011 characters/],
        ],
        [
            "a policy that is no JSON, and policies in UTF-16 and Latin-1 that were read as UTF-8",
            role({
                inlinePolicies: {
                    a: '{\n"Sid": secret}',
                    b: Buffer.from("\uFEFF{}", "utf16le").toString(),
                    c: Buffer.from('{"Sid":"é"}', "latin1").toString(),
                },
            }),
            [
                /"a" is not valid JSON: syntax error at line 2, (?!.*secret)/,
                /"b" is not UTF-8.*PowerShell/,
                /"c" is not UTF-8.*Latin-1/,
            ],
        ],
        [
            "a guard that Organizations does not take",
            guard(...Array.from({ length: 100 }, (_, each) => `arn:aws:iam::*:role/break-glass-${each}`)),
            [/^guard\.breakGlass: The policy would have more than the 5120 characters/],
        ],
        ["a provider's name", { saml: { ...saml, name: "a b" }, roles: { a: {} } }, [/^saml\.name: /]],
        [
            "another provider to take over",
            { saml: { ...saml, adoptArn: PROVIDER, signInRegions: ["Paris"] }, roles: { a: {} } },
            [/^saml\.signInRegions\[0\]: /, /^saml\.adoptArn: .* named "fed"/],
        ],
        ["a role's name", { saml, roles: { "a,b": {} } }, [/^roles\["a,b"\]: Invalid role name/]],
        [
            "sessions",
            role({ maxSessionDuration: "30m" }),
            [/^roles\["a"\]\.maxSessionDuration: Use "1h" to "12h"/],
        ],
        [
            "a path and patterns",
            role({ path: "x", sessionNames: [], sourceIdentities: ["a b"] }),
            [/path/, /sessionNames/, /sourceIdentities/],
        ],
        ["a subject of SAML", role({ subjects: ["x"] }), [/subjects: Only OpenID Connect tokens/]],
        ["two of one name", { saml, roles: { a: { formerNames: ["B"] }, b: {} } }, [/^roles: Two roles/]],
        [
            "a role for everybody",
            { oidc, roles: { a: {}, b: { subjects: ["*"] }, c: { subjects: ["alice", "?*"] } } },
            [/b"\]\.subjects\[0\]: Anyone/, /c"\]\.subjects\[1\]/, /a"\]\.subjects: Anyone/],
        ],
        [
            "an issuer that AWS cannot reach",
            {
                oidc: { issuer: "https://sso.example.org:8443/x", clientIds: ["*"] },
                roles: { a: { subjects: ["x"] } },
            },
            [/^oidc\.issuer: AWS only accepts/, /^oidc\.clientIds\[0\]: /],
        ],
        ["a guard that leaves nobody", guard(), [/^guard\.breakGlass: If the identity provider fails/]],
        [
            "one that leaves federated people alone",
            guard("arn:aws:iam::*:role/a"),
            [/^guard\.breakGlass: If the identity provider fails/],
        ],
        [
            "one that leaves everybody",
            guard("arn:aws:iam::*:role/break-glass", "arn:aws:iam::*:role/?*"),
            [/^guard\.breakGlass\[1\]: Each entry must be the ARN of a role/],
        ],
        ["a name for an ARN", guard("break-glass"), [/^guard\.breakGlass\[0\]: Each entry must be the ARN/]],
    ])("%s", (_title, args, reasons) => {
        // Programs without types may give anything.
        const found = refusalsOf(() => {
            parse("fed", args as FederatedCredentialsArgs);
        });
        expect(found).toEqual(reasons.map((reason) => expect.stringMatching(reason)));
    });

    test("no policy for its length before the ARNs in it are known", () => {
        const Statement = Array.from({ length: 60 }, () => ({ Resource: pulumi.output("arn:aws:s3:::x") }));
        const args = role({ inlinePolicies: { a: { Statement } } }) as FederatedCredentialsArgs;
        expect(
            refusalsOf(() => {
                parse("fed", args);
            }),
        ).toEqual([]);
    });

    test("metadata, old and new", () => {
        const found = refusalsOf(() => {
            parse("fed", { saml: { metadata: "a.xml", formerMetadata: "b.xml" }, roles: { a: {} } });
        });
        expect(found).toEqual([
            expect.stringMatching(/^saml\.metadata: Not valid XML/),
            expect.stringMatching(/^saml\.formerMetadata: Not valid XML/),
        ]);
    });
});
