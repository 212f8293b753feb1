/** One object has one owner: what is refused, and beside it what is safe. */
import { describe, expect, test } from "@jest/globals";
import { Policy } from "@pulumi/aws/iam/policy";
import * as pulumi from "@pulumi/pulumi";
import { withImports } from "../../../../components/shared/aws/adoption";
import { Component } from "../../../../components/shared/component";
import { FederatedCredentials, type FederatedRoleArgs } from "../../../../sdk/aws";
import { deploy, type DeployOptions } from "../../../../sdk/testing";
import { tlsFiles } from "../../../support/vault/cluster/cluster-arguments";
import { classOf } from "../../../unit/components/shared/declare";
import { hideMocks } from "../../../unit/components/shared/hide-mocks";
import { programs, type Bag } from "../../../unit/components/shared/programs";

type Options = pulumi.CustomResourceOptions;
const ROLE = "aws:iam/role:Role";
const OIDC = "aws:iam/openIdConnectProvider:OpenIdConnectProvider";
const ATTACHMENT = "aws:iam/rolePolicyAttachment:RolePolicyAttachment";
const ADMIN = "arn:aws:iam::aws:policy/AdministratorAccess";
const ARN = "arn:aws:iam::123456789012:oidc-provider/ci.example.org";
const ALLOW = JSON.stringify({
    Version: "2012-10-17",
    Statement: [{ Effect: "Allow", Action: "*", Resource: "*" }],
});

class Plain extends pulumi.CustomResource {}
class Provider extends pulumi.ProviderResource {}
class Owner extends Component {
    constructor(
        name: string,
        type: string,
        props: Bag,
        child: Options = {},
        opts: pulumi.ComponentResourceOptions = {},
    ) {
        super({ type: "test:index:Owner" }, name, opts);
        new Plain(type, `${name}-child`, props, { ...child, parent: this });
        this.registerOutputs({});
    }
}

const role = (opts?: Options) => new Plain(ROLE, "old", { name: "deploy" }, opts);
const attach = (opts?: Options) =>
    new Plain(ATTACHMENT, "old-admin", { role: "deploy", policyArn: ADMIN }, opts);
const policy = () => new Policy("policy", { name: "own", policy: ALLOW });
const attachOwn = () => new Plain(ATTACHMENT, "old-admin", { role: "deploy", policyArn: policy().arn });
const idp = (opts?: Options, name = "idp") => new Plain(OIDC, name, { url: "https://ci.example.org" }, opts);
const federate = (args: FederatedRoleArgs = {}, opts: pulumi.ComponentResourceOptions = {}, name = "ci") =>
    new FederatedCredentials(
        name,
        {
            oidc: { issuer: "https://ci.example.org", clientIds: ["aws"] },
            roles: { deploy: { subjects: ["main"], managedPolicies: { admin: ADMIN }, ...args } },
        },
        opts,
    );

/** Deploys the programs in turn, and returns the holders that the last one's refusal names. */
async function listHolders([first, ...rest]: (() => unknown)[], options?: DeployOptions): Promise<string[]> {
    const stack = await deploy(() => void first?.());
    for (const program of rest.slice(0, -1)) await stack.update(() => void program());
    return stack
        .update(() => void rest.at(-1)?.(), options)
        .then(
            () => [],
            (error: unknown) => {
                if (!String(error).includes("hold its objects")) throw error;
                return [...(String(error).match(/(?<=^ {2}- )\S+/gm) ?? [])].sort();
            },
        );
}

test("one refusal names every holder", async () => {
    const before = () => [
        idp(),
        role(),
        attach(),
        new Plain("aws:iam/rolePolicy:RolePolicy", "inline", { role: "Deploy", name: "all" }),
        new Plain("aws:iam/policyAttachment:PolicyAttachment", "many", {
            roles: ["x", "deploy"],
            policyArn: ADMIN,
        }),
        new Plain(ATTACHMENT, "unrelated", { role: "x", policyArn: ADMIN }),
    ];
    expect(await listHolders([before, () => federate({ inlinePolicies: { all: ALLOW } })])).toEqual([
        "idp",
        "inline",
        "many",
        "old",
        "old-admin",
    ]);
});

test.each<[string, (old: Plain) => unknown, RegExp]>([
    [
        "deletes dependents first",
        () => undefined,
        /state delete .*::old-admin'?\n +pulumi state delete .*::old'?\n/,
    ],
    [
        "keeps another dependent",
        (old) => new Plain(ROLE, "other", {}, { dependsOn: old }),
        /--args \S+::old-admin'? \S+::old'? >/,
    ],
    [
        "releases a policy that the component lacks",
        () => new Plain(ATTACHMENT, "extra", { role: "deploy", policyArn: "x" }),
        /state delete .*::extra'?\n/,
    ],
])("the remedy %s", async (_title, declareMore, commands) => {
    const stack = await deploy(() => {
        const old = role();
        attach({ dependsOn: old });
        declareMore(old);
    });
    await expect(stack.update(() => void federate())).rejects.toThrow(commands);
});

test("a held attachment stops the provider and the role too", async () => {
    const types: string[] = [];
    const mocks = { newResource: ({ type }: { type: string }) => void types.push(type) };
    expect(await listHolders([attach, federate], { mocks })).toEqual(["old-admin"]);
    expect(types.filter((type) => type.startsWith("aws:"))).toEqual([]);
});

test("a name that depends on a sibling is checked once it is known", async () => {
    const after = () => {
        const parent = new Owner("new", ROLE, {});
        const { id } = new Plain(ROLE, "new-first", {}, { parent });
        new Plain(ROLE, "new-second", { name: id.apply(() => "deploy") }, { parent });
    };
    expect(await listHolders([role, after])).toEqual(["old"]);
});

const alias =
    (former: pulumi.Alias): pulumi.ResourceTransformation =>
    ({ name, props, opts }) =>
        name === "ci-deploy" ? { props, opts: pulumi.mergeOptions(opts, { aliases: [former] }) } : undefined;
const fromRoot = alias({ name: "old", parent: pulumi.rootStackResource });
const wrapper = (transformations: pulumi.ResourceTransformation[] = []) =>
    new pulumi.ComponentResource("test:index:Wrapper", "wrapper", {}, { transformations });
const moved = () => ({
    parent: wrapper(),
    aliases: [{ name: "ci", parent: pulumi.rootStackResource as never }],
});
const read = (id: pulumi.Input<string> = ARN, name = "ci") =>
    new Owner(name, OIDC, {}, { id }, { aliases: [{ name: "ci" }] });
const own = (opts?: Options) => new Owner("ci", OIDC, { url: "https://ci.example.org" }, opts);
const readFrom = ({ id }: Plain) => read(id.apply(() => ARN));

test.each<[string, (() => unknown)[], string[]]>([
    [
        "another component's child",
        [() => new Owner("ci-eu", ROLE, { name: "deploy" }), federate],
        ["ci-eu-child"],
    ],
    [
        "a role and a provider of AWS's Cloud Control package",
        [
            () => [
                new Plain("aws-native:iam:Role", "role", { roleName: "deploy" }),
                new Plain("aws-native:iam:OidcProvider", "idp", { url: "https://ci.example.org" }),
            ],
            federate,
        ],
        ["idp", "role"],
    ],
    ["a resource that only reads", [() => role({ id: "deploy" }), federate], []],
    ["a retained resource", [() => role({ retainOnDelete: true }), federate], []],
    [
        "an alias, which children inherit",
        [() => attach({ parent: role() }), () => federate({}, { transformations: [fromRoot] })],
        [],
    ],
    [
        "an alias from a parent's transformation",
        [role, () => federate({}, { parent: wrapper([fromRoot]) })],
        [],
    ],
    [
        "an alias with the wrong parent",
        [role, () => federate({}, { transformations: [alias({ name: "old" })] })],
        ["old"],
    ],
    [
        "a moved and renamed component and label",
        [federate, () => federate({ managedPolicies: { all: ADMIN } }, moved(), "cd")],
        [],
    ],
    ["a program that is deployed so", [() => [attach(), federate()], () => [attach(), federate()]], []],
    ["the same, once the other holder is dropped", [() => [attach(), federate()], federate], ["old-admin"]],
    ["a second holder of a role that is dropped", [() => [role(), federate()], federate], ["old"]],
    ["a second holder that is retained", [() => [role({ retainOnDelete: true }), federate()], federate], []],
    [
        "a retained role whose policy is dropped",
        [() => [role({ retainOnDelete: true }), attach()], () => federate({ managedPolicies: {} })],
        ["old-admin"],
    ],
    [
        "a dropped policy of a role that the stack lacks",
        [attach, () => federate({ managedPolicies: {} })],
        ["old-admin"],
    ],
    ["the same, if it stays", [attach, () => [federate({ managedPolicies: {} }), attach()]], []],
    [
        "the same, if it is retained",
        [() => attach({ retainOnDelete: true }), () => federate({ managedPolicies: {} })],
        [],
    ],
    ["a dropped managed policy that is attached", [attachOwn, federate], ["old-admin", "policy"]],
    ["the same, if it stays", [attachOwn, () => [policy(), federate()]], ["old-admin"]],
    [
        "a policy that is dropped as its role moves by an alias",
        [() => [role(), attach()], () => federate({ managedPolicies: {} }, { transformations: [fromRoot] })],
        [],
    ],
    [
        "the policies of a second holder that is dropped",
        [
            () => [role(), attach(), federate({ managedPolicies: {} })],
            () => federate({ managedPolicies: {} }),
        ],
        ["old", "old-admin"],
    ],
    [
        "a retained role whose policy stays",
        [
            () => [role({ retainOnDelete: true }), attach()],
            () => [attach(), federate({ managedPolicies: {} })],
        ],
        [],
    ],
    [
        "an attachment for users only, beside a role whose name Pulumi generates",
        [
            () => new Plain("aws:iam/policyAttachment:PolicyAttachment", "old", { users: ["x"] }),
            () => new Owner("new", ROLE, {}),
        ],
        [],
    ],
    [
        "the component's own attachment, as its role is declared anew",
        [
            () => new Plain(ATTACHMENT, "ci-admin", { role: "deploy", policyArn: ADMIN }, { parent: own() }),
            () => new Owner("ci", ROLE, { name: "deploy" }),
        ],
        [],
    ],
    ["another provider under mocks", [() => role({ provider: new Provider("aws", "other") }), federate], []],
    ["a read whose holder is dropped", [idp, read], ["idp"]],
    ["a read whose holder is dropped later", [idp, () => [idp(), read()], read], ["idp"]],
    ["a read whose holder stays", [idp, () => [read(), idp()]], []],
    ["a read from its renamed holder", [idp, () => readFrom(idp({ aliases: [{ name: "idp" }] }, "new"))], []],
    ["a read from a read that replaces the holder", [idp, () => readFrom(idp({ id: ARN }, "new"))], ["idp"]],
    ["a read of the component's own provider", [own, read], []],
    ["the same, while the component is renamed", [own, () => read(ARN, "cd")], ["ci-child"]],
    ["an import after a read", [() => [idp(), own({ id: ARN })], () => own({ import: ARN })], ["idp"]],
    ["an import that is deployed", [() => [idp(), own()], () => [idp(), own({ import: ARN })]], []],
    [
        "a bucket of the older type",
        [
            () => new Plain("aws:s3/bucketV2:BucketV2", "old", { bucket: "b" }),
            () => new Owner("new", "aws:s3/bucket:Bucket", { bucket: "b" }),
        ],
        ["old"],
    ],
])("%s", async (_title, steps, holders) => {
    expect(await listHolders(steps)).toEqual(holders);
});

test.each([
    ["keeps it", { first: "deploy", second: "deploy" }, []],
    ["gets another", { first: "other", second: "deploy" }, ["ci-first"]],
    ["is dropped", { second: "deploy" }, ["ci-first"]],
])("a second child for an object, while the first %s", async (_title, after, holders) => {
    const declare = (names: Record<string, string>) => () => {
        const parent = new Owner("ci", "test:index:Other", {});
        return Object.entries(names).map(
            ([label, name]) => new Plain(ROLE, `ci-${label}`, { name }, { parent }),
        );
    };
    expect(await listHolders([declare({ first: "deploy" }), declare(after)])).toEqual(holders);
});

test("VaultAccess is refused an auth method and a role that the stack holds", async () => {
    const before = () => [
        new Plain("vault:jwt/authBackend:AuthBackend", "method", { path: "main" }),
        new Plain("vault:jwt/authBackendRole:AuthBackendRole", "role", { backend: "main", roleName: "shop" }),
    ];
    const shop = { namespace: "shop", serviceAccount: "api", policies: ["shop"] };
    const workloads = { main: { mount: "main", issuer: "https://oidc.example.org", roles: { shop } } };
    const after = () =>
        new (classOf("VaultAccess"))("access", { address: "https://vault.example.org", workloads }, {});
    expect(await listHolders([before, after])).toEqual(["method", "role"]);
});

test.each([
    ["VaultCluster", "aws:autoscaling/group:Group"],
    ["VaultBackup", "aws:s3/bucketPolicy:BucketPolicy"],
    ["VaultPki", "vault:index/mount:Mount"],
    ["SshCertificates", "vault:index/mount:Mount"],
])("%s is refused before it writes anything", async (kind, type) => {
    const ssh = { authorities: ["2026"], principals: ["ops"], vault: {} };
    const [args = {}] = kind === "SshCertificates" ? [ssh] : (programs(await tlsFiles())[kind] ?? []);
    const declare = () => ({ urn: new (classOf(kind))("new", args, {}).urn });
    const inputs = (await deploy(declare)).resources.find((each) => each.type === type)?.inputs;
    const types: string[] = [];
    const mocks = { newResource: (resource: { type: string }) => void types.push(resource.type) };
    expect(await listHolders([() => new Plain(type, "old", { ...inputs }), declare], { mocks })).toEqual([
        "old",
    ]);
    expect(types.filter((each) => /^(aws|vault):/.test(each))).toEqual([]);
});

test("an id that a transform looks up is checked", async () => {
    const type = "aws:kms/key:Key";
    const before = () => new Plain(type, "key", {});
    const stack = await deploy(() => void before(), {
        mocks: { newResource: () => ({ state: { keyId: "1234" } }) },
    });
    const after = async () => {
        hideMocks();
        const { transforms = [], ...opts } = withImports({}, () => Promise.resolve("1234@eu-west-3")) ?? {};
        new Owner("new", type, {}, {}, opts);
        await transforms[0]?.({ type, name: "new-child", custom: true, props: {}, opts: {} });
    };
    await expect(stack.update(after)).rejects.toThrow("- key (aws:kms/key:Key)");
});

describe("through another provider", () => {
    const move = (type: string, props: Bag, from: Bag, to: Bag, options?: DeployOptions) => {
        const [name = ""] = type.split(":");
        const after = () => {
            hideMocks();
            new Owner(
                "new",
                type,
                { ...props, region: undefined },
                {},
                { providers: [new Provider(name, "to", to)] },
            );
        };
        return listHolders(
            [() => new Plain(type, "old", props, { provider: new Provider(name, "from", from) }), after],
            options,
        );
    };

    test.each([
        ["the same account", () => ({ accountId: "123456789012" }), ["old"]],
        ["another account", () => ({ accountId: "210987654321" }), []],
        ["an unknown account", () => Promise.reject(new Error("denied")), ["old"]],
    ])("%s", async (_title, call, holders) => {
        expect(await move(ROLE, { name: "deploy" }, {}, {}, { mocks: { call } })).toEqual(holders);
    });

    test.each([
        ["eu-west-3", ["old"]],
        ["eu-west-1", []],
    ])("the region %s", async (region, holders) => {
        const props = { name: "audit", region: "eu-west-3" };
        expect(await move("aws:cloudwatch/logGroup:LogGroup", props, {}, { region })).toEqual(holders);
    });

    test.each([
        [{ address: "https://a.example.org/" }, ["old"]],
        [{}, ["old"]],
        [{ address: "https://b.example.org" }, []],
        [{ address: "https://a.example.org", namespace: "shop" }, []],
    ])("the Vault %j", async (to, holders) => {
        expect(
            await move("vault:index/mount:Mount", { path: "pki" }, { address: "https://a.example.org" }, to),
        ).toEqual(holders);
    });
});
