/** Tests roles that trust more than the component's provider: their rows, the checks, and a move to another cluster. */
import { expect, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { FederatedCredentials, type FederatedRoleArgs } from "../../../../../sdk/aws";
import { recordComponentLogs } from "../../../../support/shared/components/logs";
import { simulate, type State } from "../../../../support/shared/ordinary/simulate";
import { useSilentConsole } from "../watched-stack";

useSilentConsole();

const [OLD, NEW] = ["oidc.eks.eu-west-3.amazonaws.com/id/A1", "oidc.eks.eu-west-3.amazonaws.com/id/B2"];
const GITHUB = "token.actions.githubusercontent.com";
const API = "system:serviceaccount:shop:api";
const [ADA, BOB] = ["arn:aws:iam::210987654321:role/ada", "arn:aws:iam::210987654321:role/bob"];
const NONE: State = new Map();

const toArn = (host: string) => `arn:aws:iam::123456789012:oidc-provider/${host}`;
const oidcOf = (host: string, isShared = true) => ({
    oidc: { issuer: `https://${host}`, clientIds: ["sts"], ...(isShared && { existingArn: toArn(host) }) },
});
const assume = (Principal: unknown, Condition?: object) => ({
    Effect: "Allow",
    Principal,
    Action: "sts:AssumeRole",
    ...(Condition && { Condition }),
});
const signIn = (host: string, subject = API) => ({
    Effect: "Allow",
    Principal: { Federated: toArn(host) },
    Action: "sts:AssumeRoleWithWebIdentity",
    Condition: { StringEquals: { [`${host}:aud`]: "sts" }, StringLike: { [`${host}:sub`]: subject } },
});
const trusting = (...statements: pulumi.Input<object>[]): FederatedRoleArgs => ({ trust: { statements } });
const from = (...ranges: string[]): FederatedRoleArgs => ({
    trust: { conditions: { IpAddress: { "aws:SourceIp": ranges } } },
});

/** Deploys the role `api`, as that role unless `deployer` names another. */
async function up(
    state: State,
    role: FederatedRoleArgs,
    more: object = {},
    deployer = "api",
    isPreview = false,
) {
    const messages = recordComponentLogs();
    const args = { ...oidcOf(OLD), roles: { api: { subjects: [API], ...role } }, ...more };
    const program = (): void => {
        new FederatedCredentials("eks", args);
    };
    const run = await simulate(state, program, {
        isPreview,
        functions: {
            "aws:index/getCallerIdentity:getCallerIdentity": {
                arn: `arn:aws:sts::123456789012:assumed-role/${deployer}/ci`,
            },
        },
        outputs: ({ type, inputs }) => {
            if (!type.endsWith("Provider")) return {};
            const url = (typeof inputs.url === "string" ? inputs.url : args.oidc.issuer).replace(
                "https://",
                "",
            );
            return { arn: toArn(url), url, clientIdLists: ["sts"] };
        },
    });
    const printed = [run.refusal ?? "", ...messages]
        .join(" ")
        .replaceAll(/\n *[-+] {3}|\s+/g, " ")
        .trim();
    const policy = [...run.state.values()].find(({ name }) => name === "eks-api")?.inputs.assumeRolePolicy;
    return { ...run, printed, policy, allowLockout: /allowLockout: "(.+?)"/.exec(printed)?.[1] };
}
const deploy = async (role: FederatedRoleArgs, more = {}): Promise<State> => {
    const { state, refusal } = await up(NONE, role, more);
    expect(refusal).toBeUndefined();
    return state;
};

test.each<[string, object, RegExp]>([
    [
        "an AWS principal",
        assume({ AWS: ADA }, { StringEquals: { "sts:ExternalId": "shop" } }),
        /role\/ada: as role api, sts:externalid shop/,
    ],
    ["a service", assume({ Service: "ec2.amazonaws.com" }), /ec2.amazonaws.com: as role api/],
    ["a second issuer", signIn(NEW), /shop:api: as role api, from \S+B2/],
    [
        "a second SAML provider",
        {
            ...assume({ Federated: "arn:aws:iam::123456789012:saml-provider/sso" }),
            Action: "sts:AssumeRoleWithSAML",
        },
        /from the provider sso/,
    ],
])("%s reaches IAM as it is, and has one row when it comes and goes", async (_case, statement, row) => {
    const added = await up(await deploy({}), trusting(statement));
    expect(added.printed).toMatch(/^Who gets in[^+]*1 gains access[^+]*\+ [^+]*$/);
    expect(added.printed).toMatch(row);
    expect(JSON.parse(String(added.policy))).toMatchObject({
        Statement: [{ Sid: "PeopleWhoSignedIn" }, statement],
    });
    const again = await up(added.state, trusting(statement));
    expect([again.printed, again.steps]).toEqual(["", []]);
    const removed = await up(added.state, {});
    expect([removed.refusal, removed.printed]).toEqual([
        undefined,
        expect.stringContaining("1 loses access"),
    ]);
});

test("the row of an account names it once, however the account is spelt", async () => {
    const state = await deploy(
        trusting(assume({ AWS: "210987654321" }), assume({ Service: "ec2.amazonaws.com" })),
    );
    const withRoot = trusting(
        assume({ AWS: "arn:aws:iam::210987654321:root" }),
        assume({ Service: "ec2.amazonaws.com" }),
    );
    expect((await up(state, withRoot)).printed).toBe("");
    const { printed } = await up(state, trusting(assume({ Service: "ec2.amazonaws.com" })), {}, "x");
    expect(printed).toMatch(/- 210987654321: as role api( This|$)/);
});

test("an empty `trust` changes nothing about a role with every condition", async () => {
    const role = {
        claims: { amr: ["mfa"] },
        excludedClaims: { email: ["guest*"] },
        sessionNames: ["ci-*"],
        sourceIdentities: ["*"],
        allowSessionTags: true,
        path: "/ci/",
    };
    const { printed, steps } = await up(await deploy(role), { ...role, ...trusting() });
    expect([printed, steps]).toEqual(["", []]);
});

test("a role moves to another cluster in the steps that the refusals name", async () => {
    const protect = ["api", API];
    const owned = await deploy({}, { ...oidcOf(OLD, false), protect });
    const toNew = { ...oidcOf(NEW), protect };
    expect((await up(owned, {}, toNew)).printed).toMatch(
        /would lock out.*add it to each role's `trust.statements`/,
    );
    expect(
        (await up(owned, trusting(signIn(OLD)), { ...toNew, deletionProtection: false })).printed,
    ).toContain("`trust.statements` still trusts");
    const both = await up(owned, trusting(signIn(NEW)), { ...oidcOf(OLD, false), protect });
    expect((await up(both.state, {}, toNew)).printed).toContain(`existingArn: "${toArn(OLD)}"`);
    expect((await up(both.state, {}, { ...toNew, deletionProtection: false })).refusal).toBeUndefined();
    const released = await up(both.state, trusting(signIn(NEW)), { protect });
    const moved = await up(released.state, {}, toNew);
    expect([both.refusal, released.printed, moved.refusal]).toEqual([undefined, "", undefined]);
    expect(moved.printed).toMatch(/1 loses access - \S+: as role api, from \S+A1/);
    expect(moved.policy).not.toContain(OLD);
});

test.each<[string, FederatedRoleArgs, FederatedRoleArgs, FederatedRoleArgs]>([
    [
        "a principal",
        trusting(assume({ AWS: ADA })),
        trusting(assume({ AWS: BOB })),
        trusting(assume({ AWS: [ADA, BOB] })),
    ],
    [
        "a source address",
        from("192.0.2.0/24"),
        from("198.51.100.0/24"),
        from("192.0.2.0/24", "198.51.100.0/24"),
    ],
    [
        "the last subject",
        trusting(assume({ AWS: ADA })),
        { subjects: undefined, ...trusting(assume({ AWS: ADA })) },
        {},
    ],
])("the deployer cannot lose %s at once", async (_case, before, refused, safe) => {
    const other = (api: object) => ({
        roles: { api: { subjects: [API], ...api }, other: { subjects: ["system:serviceaccount:shop:bob"] } },
    });
    const state = await deploy({}, other(before));
    const { printed, allowLockout } = await up(state, {}, other(refused));
    expect(printed).toMatch(/^This change would lock out api/);
    expect((await up(state, {}, { ...other(refused), allowLockout })).refusal).toBeUndefined();
    expect((await up(state, {}, other(safe))).refusal).toBeUndefined();
});

test("`protect` takes a principal, and the address of a subject", async () => {
    const state = await deploy(trusting(assume({ AWS: [ADA, BOB] })));
    const keep = async (AWS: string) =>
        (await up(state, trusting(assume({ AWS })), { protect: [ADA] }, "x")).refusal;
    expect([await keep(ADA), await keep(BOB)]).toEqual([
        undefined,
        expect.stringContaining(`lock out ${ADA}`),
    ]);
    const narrow = async (...protect: string[]) =>
        (await up(await deploy({}), from("192.0.2.0/24"), { protect }, "x")).refusal;
    expect([await narrow(API, "192.0.2.7"), await narrow(API)]).toEqual([
        undefined,
        expect.stringContaining("lock out"),
    ]);
});

test.each(["api", "x"])(
    "a first range passes with the address in `protect`, deployed as %s",
    async (deployer) => {
        const state = await deploy({});
        const narrow = (...protect: string[]) => up(state, from("192.0.2.0/24"), { protect }, deployer);
        expect((await narrow(API)).printed).toContain("To fix it: list the caller's address in `protect`");
        expect((await narrow(API, "198.51.100.7")).printed).toContain("keep it within the ranges");
        expect((await narrow(API, "192.0.2.7")).refusal).toBeUndefined();
    },
);

test.each([[[]], [[API]], [[API, "192.0.2.7"]]])(
    "a range moves by way of both, protecting %j",
    async (protect) => {
        const state = await deploy(from("192.0.2.0/24"), { protect });
        const { printed } = await up(state, from("198.51.100.0/24"), { protect });
        expect(printed).toContain("To fix it: list both ranges in aws:SourceIp");
        const both = await up(state, from("192.0.2.0/24", "198.51.100.0/24"), { protect });
        const moved = await up(both.state, from("198.51.100.0/24"), { protect: protect.slice(0, 1) });
        expect([both.refusal, moved.refusal]).toEqual([undefined, undefined]);
    },
);

test.each<[string, (range: string) => FederatedRoleArgs]>([
    ["conditions", from],
    [
        "statements",
        (range) => trusting(assume({ AWS: ADA }, { NotIpAddressIfExists: { "aws:SourceIp": range } })),
    ],
])("`trust.%s` takes only addresses, ranges and variables as such", async (key, toRole) => {
    for (const range of ["192.0.2.0/33", "office", "192.0.2.7,192.0.2.8"])
        expect((await up(NONE, toRole(range))).printed).toContain(`trust.${key}: A value under IpAddress`);
    for (const range of ["192.0.2.7", "192.0.2.0/24", "2001:db8::/32", "${aws:PrincipalTag/range}"])
        await deploy(toRole(range));
});

test.each<[string, object, (value: object) => FederatedRoleArgs]>([
    ["statements", assume({ AWS: ADA }), trusting],
    [
        "conditions",
        { IpAddress: { "aws:SourceIp": "192.0.2.0/24" } },
        (conditions) => ({ trust: { conditions } }),
    ],
])("`trust.%s` refuses JSON text, and takes the object", async (key, value, toRole) => {
    const text = JSON.stringify(value);
    for (const given of [text, pulumi.output(text)])
        // The cast stands for a program in JavaScript.
        expect((await up(NONE, toRole(given as object))).printed).toMatch(
            new RegExp(`trust.${key}: .*IAM's.*as an object`),
        );
    await deploy(toRole(value));
});

test("an added denial reads as a limit", async () => {
    const Condition = { NotIpAddress: { "aws:SourceIp": "192.0.2.0/24" } };
    const denial = trusting({ Effect: "Deny", Principal: "*", Action: "sts:*", Condition });
    const { printed, state } = await up(await deploy({}), denial);
    expect(printed).toContain("as role api, limited by the statement Deny sts:*");
    expect((await up(state, denial)).printed).toBe("");
});

test("the refusal of any principal names no issuer, and its remedies pass", async () => {
    const { printed } = await up(NONE, trusting(assume("*")));
    expect(printed).toMatch(/nothing limits these principals.* \+ \* .*aws:PrincipalOrgID/);
    expect(printed).not.toContain("issuer");
    await deploy(
        trusting(assume({ AWS: ADA }), assume("*", { StringEquals: { "aws:PrincipalOrgID": "o-1" } })),
    );
});

test("a denial of everybody is a lock-out, and one of another provider is not", async () => {
    const deny = async (Principal: unknown) =>
        (await up(await deploy({}), trusting({ Effect: "Deny", Principal, Action: "sts:*" }))).printed;
    expect([await deny({ Federated: toArn(NEW) }), await deny("*")]).toEqual([
        "",
        expect.stringContaining("would lock out everybody"),
    ]);
});

test.each<[string, object, object]>([
    ["anybody", assume("*"), assume("*", { StringEquals: { "aws:PrincipalOrgID": "o-1" } })],
    [
        "all but one",
        { Effect: "Allow", NotPrincipal: { AWS: ADA }, Action: "sts:AssumeRole" },
        assume({ AWS: BOB }),
    ],
    ["all of GitHub", signIn(GITHUB, "repo:*"), signIn(GITHUB, "repo:example/*")],
])("a statement for %s needs a confirmation", async (_case, open, safe) => {
    const state = await deploy(trusting(safe));
    const { printed, allowLockout } = await up(state, trusting(safe, open));
    expect(printed).toContain("would let strangers in");
    const confirmed = await up(state, trusting(safe, open), { allowLockout });
    expect([confirmed.refusal, confirmed.printed]).toEqual([
        undefined,
        expect.stringContaining("Strangers can get in"),
    ]);
});

test("a secret is in no table, and a statement that the preview does not know is named", async () => {
    const hidden = { StringEquals: { "sts:ExternalId": pulumi.secret("hidden") } };
    for (const role of [trusting(assume({ AWS: ADA }, hidden)), { trust: { conditions: hidden } }]) {
        const { printed, state } = await up(NONE, role);
        expect(printed).toContain("+ [secret]");
        const plain = JSON.stringify(
            [...state.values()].map(({ outputs }) => outputs),
            (_key, value: unknown) => (pulumi.runtime.isRpcSecret(value) ? "" : value),
        );
        expect(printed + plain).not.toContain("hidden");
    }
    const { printed } = await up(await deploy({}), trusting(pulumi.output(pulumi.unknown)), {}, "api", true);
    expect(printed).toContain('roles["api"].trust');
    expect(printed).not.toContain("lock");
});

test.each<[string, FederatedRoleArgs]>([
    ["Each needs IAM's form", trusting({ Effect: "Allow", Action: "sts:AssumeRole" })],
    ["Each needs IAM's form", trusting({ Effect: "Allow", Principal: { AWS: ADA } })],
    ["Each needs IAM's form", trusting({ ...assume({ AWS: ADA }), Effect: "deny" })],
    ["Use the form of IAM's Condition", { trust: { conditions: { "aws:SourceIp": "192.0.2.0/24" } } }],
    ["repeats an operator and key", { trust: { conditions: { StringLike: { [`${OLD}:sub`]: "*" } } } }],
    ["would trust nobody", { subjects: undefined, ...trusting() }],
    ["Anyone with an account", { subjects: undefined, ...from("192.0.2.0/24") }],
    [
        "other conditions have no effect",
        { subjects: undefined, sessionNames: ["ci"], ...trusting(signIn(NEW)) },
    ],
    ["`trust` rules out every token", { trust: { conditions: { StringEquals: { [`${OLD}:team`]: "a" } } } }],
])("is refused: %s", async (reason, role) => {
    expect((await up(NONE, role)).refusal?.replaceAll(/\s+/g, " ")).toContain(reason);
});

test("an exclusion that AWS cannot test is named", async () => {
    const { printed } = await up(NONE, {
        trust: { conditions: { StringNotEquals: { [`${OLD}:team`]: "a" } } },
    });
    expect(printed).toContain("AWS cannot test");
});
