/** FederatedCredentials in an account that has a provider and a role already, on the simulated engine. */
import { createRequire } from "node:module";
import { afterEach, beforeEach, describe, expect, jest, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { FederatedCredentials } from "../../../../../../components/aws/federated-credentials/federated-credentials";
import { recordComponentLogs } from "../../../../../support/shared/components/logs";
import { metadataOf } from "../../../../../support/aws/sign-in/saml-metadata";
import { authority, pairOf, rsaKey } from "../../../../../support/pki/certificates";
import { simulate, type State } from "../../../../../support/shared/ordinary/simulate";
import { readAccess } from "../../../../../support/shared/access";

const HOST = "token.actions.githubusercontent.com";
const ARN = `arn:aws:iam::123456789012:oidc-provider/${HOST}`;
const ADMIN = "arn:aws:iam::aws:policy/AdministratorAccess";
const BOUNDARY = "arn:aws:iam::123456789012:policy/limit";
const NONE: State = new Map();
const NO_PULLS = { excludedClaims: { sub: ["*:pull_request"] } };
const SHARED = { adoptArn: undefined, existingArn: ARN };

function trust(conditions = {}, ...others: object[]): string {
    const Condition = {
        StringEquals: { [`${HOST}:aud`]: "sts" },
        StringLike: { [`${HOST}:sub`]: "repo:a/shop:*" },
        ...conditions,
    };
    const own = {
        Effect: "Allow",
        Principal: { Federated: ARN },
        Action: "sts:AssumeRoleWithWebIdentity",
        Condition,
    };
    return JSON.stringify({ Statement: [own, ...others] });
}

let account: Record<"provider" | "role" | "defaultTags", Record<string, unknown>>;
let hasPolicyFunctions: boolean;

beforeEach(() => {
    hasPolicyFunctions = true;
    account = {
        defaultTags: {},
        provider: { arn: ARN, url: HOST, clientIdLists: ["sts"] },
        role: {
            name: "deploy",
            assumeRolePolicy: trust(),
            managedPolicyArns: [ADMIN, "arn:aws:iam::aws:policy/Other"],
        },
    };
    for (const level of ["log", "warn"] as const)
        jest.spyOn(console, level).mockImplementation(() => undefined);
});
afterEach(() => {
    jest.restoreAllMocks();
});

// The cast is safe: the tests set such a list.
const listInline = () => (account.role.inlinePolicies ?? []) as readonly { name: string }[];

function answerLookups() {
    const { role, provider, defaultTags } = account;
    const attachedPolicies = [role.managedPolicyArns ?? []].flat().map((policyArn) => ({ policyArn }));
    return {
        "aws:iam/getOpenIdConnectProvider:getOpenIdConnectProvider": provider,
        "aws:iam/getSamlProvider:getSamlProvider": provider,
        "aws:iam/getRole:getRole": { ...role, managedPolicyArns: undefined, inlinePolicies: undefined },
        "aws:index/getDefaultTags:getDefaultTags": { tags: defaultTags },
        "aws:iam/getRolePolicyAttachments:getRolePolicyAttachments": hasPolicyFunctions
            ? { attachedPolicies }
            : new Error("AccessDenied"),
        "aws:iam/getRolePolicies:getRolePolicies": { policyNames: listInline().map(({ name }) => name) },
    };
}

/** Runs as the role `deploy`, and returns all that was printed on one line. */
async function up(
    state: State,
    role: object = {},
    oidc: object = {},
    { roles, ...more }: Record<string, object | string | undefined> = {},
) {
    const messages = recordComponentLogs();
    const args = {
        oidc: { issuer: `https://${HOST}`, clientIds: ["sts"], adoptArn: ARN, ...oidc },
        roles: {
            deploy: { subjects: ["repo:a/shop:*"], managedPolicies: { admin: ADMIN }, ...role },
            ...(roles as object),
        },
        deletionProtection: false,
        ...more,
    };
    // The simulated providers would answer a second read from the state.
    const managed = new Map([...state].filter(([, { name }]) => !name.includes(":")));
    const program = (): void => {
        // Under the mocks for users' tests, the component would read nothing.
        Object.assign(pulumi.runtime.getMonitor() ?? {}, { mocks: undefined });
        new FederatedCredentials("ci", args);
    };
    const run = await simulate(managed, program, {
        functions: {
            "aws:index/getCallerIdentity:getCallerIdentity": {
                arn: "arn:aws:sts::123456789012:assumed-role/deploy/ci",
            },
            ...answerLookups(),
        },
        outputs: (resource) => {
            if (resource.type.endsWith(":Role"))
                return Reflect.get(resource, "existingId") ? account.role : {};
            if (!Reflect.get(resource, "isRead")) return {};
            return resource.type.endsWith(":RolePolicy") ? { ...listInline()[0] } : account.provider;
        },
    });
    const printed = [run.refusal ?? "", ...messages]
        .join(" ")
        .replaceAll(/\n *[-+] {3}|\s+/g, " ")
        .trim();
    const reads = [...run.state.values()].filter(({ isRead }) => isRead).map(({ name }) => name);
    return { ...run, printed, reads, allowLockout: /allowLockout: "(.+?)"/.exec(printed)?.[1] };
}

const adopt = async (role = {}): Promise<State> => (await up(NONE, { ...role, adopt: true })).state;
const withoutRecord = (state: State): State =>
    new Map([...state].filter(([, { name }]) => !/-(access|attempt)$/.test(name)));

describe("an adopted role", () => {
    test.each([
        ["plain", () => ADMIN],
        ["an output", () => pulumi.output(ADMIN)],
    ])("that is declared faithfully prints nothing, with a policy that is %s", async (_kind, getArn) => {
        account.role.permissionsBoundary = BOUNDARY;
        const role = { managedPolicies: { admin: getArn() }, permissionsBoundary: BOUNDARY };
        const first = await up(
            NONE,
            { ...role, adopt: true },
            {},
            { protect: ["deploy", "repo:a/shop:ref:refs/heads/main"] },
        );
        const again = await up(
            first.state,
            { ...role, adopt: true },
            {},
            { protect: ["deploy", "repo:a/shop:ref:refs/heads/main"] },
        );
        const ended = await up(again.state, role);
        const later = await up(ended.state, role);
        expect([first, again, ended, later].map(({ printed }) => printed)).toEqual(["", "", "", ""]);
        expect([again.steps, later.steps]).toEqual([[], []]);
        expect([first, again, ended, later].flatMap(({ reads }) => reads)).toEqual([]);
    });

    test("is read under a name that is not its own, by an @pulumi/aws that cannot list its policies", async () => {
        hasPolicyFunctions = false;
        // The cast is safe: every package has a version.
        const installed = createRequire(__filename)("@pulumi/aws/package.json") as { version: string };
        const { version } = installed;
        installed.version = "7.24.0";
        const { printed, reads } = await up(NONE, { adopt: true }).finally(() => {
            installed.version = version;
        });
        expect([printed, reads]).toEqual(["", [expect.stringMatching(/^ci:lookup-[\da-f]{8}$/)]]);
    });

    test("is neither read nor imported if listing its policies fails", async () => {
        hasPolicyFunctions = false;
        const { refusal, reads, steps } = await up(NONE, { adopt: true });
        expect(refusal).toMatch(/which policies the role deploy has.*grant iam:ListAttachedRolePolicies/s);
        expect([reads, steps]).toEqual([[], []]);
    });

    test("loses no tag that the AWS provider sets by default", async () => {
        const state = await adopt();
        account.role.tags = { team: "a" };
        expect((await up(state)).refusal).toContain("team");
        account.defaultTags = { team: "a" };
        expect((await up(state)).refusal).toBeUndefined();
    });

    test.each([
        { subjects: ["repo:a/shop:*", "repo:a/blog:*"] },
        { claims: { ref: ["refs/heads/main"] } },
        { allowSessionTags: true },
        { permissionsBoundary: BOUNDARY },
        { description: "Deploys" },
        { maxSessionDuration: "2h" },
    ])("says that %j has no effect", async (role) => {
        expect((await up(NONE, { ...role, adopt: true })).printed).toMatch(
            `The role "deploy" differs from the program in \`${Object.keys(role).join()}\`. While`,
        );
    });

    test.each([
        [
            "sub is not *:pull_request",
            "including *:pull_request",
            { assumeRolePolicy: trust({ StringNotLike: { [`${HOST}:sub`]: "*:pull_request" } }) },
        ],
        [
            "ref is refs/heads/main",
            "ref (any)",
            { assumeRolePolicy: trust({ "ForAnyValue:StringLike": { [`${HOST}:ref`]: "refs/heads/main" } }) },
        ],
        [
            "Bool aws:securetransport",
            "without the condition Bool",
            { assumeRolePolicy: trust({ Bool: { "aws:SecureTransport": "true" } }) },
        ],
        [`the boundary ${BOUNDARY}`, "no longer limited by", { permissionsBoundary: BOUNDARY }],
    ])(
        "keeps a restriction until its end is confirmed, which is a gain: %s",
        async (named, row, properties) => {
            const state = await adopt();
            // It was added after the import, so only IAM has it.
            Object.assign(account.role, properties);
            const { refusal, printed, allowLockout } = await up(state);
            expect([refusal !== undefined, printed]).toEqual([true, expect.stringContaining(named)]);
            const confirmed = await up(state, {}, {}, { allowLockout });
            expect(confirmed.printed.split("A removal is confirmed")).toEqual([
                expect.stringContaining(row),
                expect.stringContaining(named),
            ]);
            expect(confirmed.printed).toContain('"ci": 1 gains access');
            expect(confirmed.printed).not.toMatch(/reduces|confirms no/);
            account.role.description = "Something else to lose";
            expect((await up(state, {}, {}, { allowLockout })).refusal).toContain("Something else");
        },
    );

    test("prints nothing once an argument that had no effect is corrected", async () => {
        expect((await up(await adopt({ maxSessionDuration: "4h" }))).printed).toBe("");
    });

    test("says that `subjects` has no effect if the role does not trust the provider", async () => {
        account.role.assumeRolePolicy = trust().replace(ARN, `${ARN}/corp`);
        expect((await up(NONE, { adopt: true })).printed).toContain("differs from the program in `subjects`");
    });

    test("that admits any subject is told to list them, because no argument says that", async () => {
        account.role.assumeRolePolicy = trust({ StringLike: { [`${HOST}:ref`]: "refs/heads/main" } });
        const [state, role] = [await adopt(), { claims: { ref: ["refs/heads/main"] } }];
        const { printed, allowLockout } = await up(state, role);
        expect(printed).toContain("the subject * (`subjects`) To fix it: a role must list its subjects");
        expect((await up(state, role, {}, { allowLockout })).refusal).toBeUndefined();
    });

    test("with a statement that denies pull requests is declared with `excludedClaims`", async () => {
        const deny = (Condition: object) => ({
            Effect: "Deny",
            Principal: { Federated: ARN },
            Action: "sts:*",
            Condition,
        });
        const StringLike = { [`${HOST}:sub`]: "*:pull_request" };
        account.role.assumeRolePolicy = trust({}, deny({ StringLike }));
        const state = await adopt();
        expect((await up(state)).printed).toContain("the condition that sub is not *:pull_request");
        expect((await up(state, NO_PULLS)).printed).toBe("");
        account.role.assumeRolePolicy = trust(
            {},
            deny({ StringLike, StringEquals: { [`${HOST}:actor`]: "bot" } }),
        );
        expect((await up(state, NO_PULLS)).printed).toMatch(/the statement Deny .* \(`trust.statements`\)/);
    });

    test("is told of a condition that AWS cannot test, and loses nothing with it", async () => {
        account.role.assumeRolePolicy = trust({
            StringNotEquals: { [`${HOST}:event_name`]: "pull_request" },
        });
        const { printed, state } = await up(NONE, { adopt: true });
        expect(printed).toMatch(
            `AWS cannot test ${HOST}:event_name in the trust policy of the role "deploy"`,
        );
        expect(printed).not.toContain("differs");
        expect((await up(state)).printed).toBe("");
    });

    test("that requires a claim which AWS cannot test admits nobody until `adopt` ends", async () => {
        account.role.assumeRolePolicy = trust({
            "ForAnyValue:StringLike": { [`${HOST}:event_name`]: "push" },
        });
        expect((await up(await adopt())).printed).toContain('"ci": 1 gains access');
    });

    test("whose test of the subject has no argument is not said to admit every subject", async () => {
        const StringEqualsIgnoreCase = { [`${HOST}:sub`]: "repo:a/shop:ref:refs/heads/main" };
        account.role.assumeRolePolicy = trust({ StringLike: {}, StringEqualsIgnoreCase });
        const { printed } = await up(await adopt());
        expect(printed).toContain("- the condition StringEqualsIgnoreCase");
        expect(printed).not.toContain("access with the subject");
    });

    test("is adopted as it is with further statements and conditions, each of which is named until then", async () => {
        const conditions = {
            IpAddress: { "aws:SourceIp": "192.0.2.0/24" },
            Bool: { "aws:SecureTransport": true },
        };
        const assume = { Effect: "Allow", Action: "sts:AssumeRole" };
        const Condition = { StringEquals: { "sts:ExternalId": "shop" } };
        const statements = [
            { ...assume, Principal: { AWS: "arn:aws:iam::111122223333:root" }, Condition },
            { ...assume, Principal: { Service: "ec2.amazonaws.com" } },
            {
                Effect: "Allow",
                Action: "sts:AssumeRoleWithWebIdentity",
                Principal: { Federated: "accounts.google.com" },
                Condition: { StringEquals: { "accounts.google.com:sub": "17" } },
            },
            {
                Effect: "Deny",
                Action: "sts:*",
                Principal: "*",
                Condition: { Bool: { "aws:ViaAWSService": true } },
            },
        ];
        account.role.assumeRolePolicy = trust(conditions, ...statements);
        const first = await up(NONE, { adopt: true, trust: { statements, conditions } });
        const end = async (further: object) =>
            (await up(first.state, { trust: { statements, conditions, ...further } })).printed;
        const withAccount = (more: object) => ({
            statements: [{ ...assume, Principal: { AWS: "111122223333" }, ...more }, ...statements.slice(1)],
        });
        expect([first.printed, await end({}), await end(withAccount({ Condition }))]).toEqual(["", "", ""]);
        expect(await end(withAccount({}))).toContain("sts:externalid is shop, for the principal");
        expect(await end({ conditions: {} })).toContain(
            "the source address is 192.0.2.0/24 (`trust.conditions`)",
        );
        for (const each of statements)
            expect(await end({ statements: statements.filter((other) => other !== each) })).toMatch(
                /^This change would remove .*`trust.statements`/,
            );
    });

    test("keeps a tag of its own, once the program declares it", async () => {
        const tags = { Name: "deploy" };
        account.role.tags = tags;
        const state = await adopt();
        expect((await up(state)).printed).toContain("the tag Name=deploy");
        const { printed, state: after } = await up(state, { tags }, {}, { tags: { team: "shop" } });
        expect([printed, [...after.values()].find(({ name }) => name === "ci-deploy")?.inputs.tags]).toEqual([
            "",
            { ...tags, team: "shop" },
        ]);
    });

    test("does not reveal the subject that a secret replaces", async () => {
        const { printed } = await up(await adopt(), { subjects: [pulumi.secret("repo:a/blog:*")] });
        expect(printed).toContain("[secret] (`subjects`)");
        expect(printed).not.toContain("shop:");
    });

    test("is compared even if the update that imported it did not finish", async () => {
        account.role.description = "Deploys";
        expect((await up(withoutRecord(await adopt()))).printed).toContain('the description "Deploys"');
    });

    test("is compared if release 0.5.0 recorded it, and an upgrade prints nothing", async () => {
        const state = new Map(await adopt());
        const entries = [
            {
                who: "role deploy",
                how: "",
                conditions: { role: { equals: "deploy" }, clientId: { equals: "sts" } },
            },
        ];
        const access = {
            gates: [{ id: "sign-in", title: "", fix: "", recovery: "", entries }],
            expiries: [],
        };
        for (const [urn, each] of state)
            if (each.name === "ci-access") state.set(urn, { ...each, outputs: { ...each.outputs, access } });
        expect((await up(state, { adopt: true })).printed).toBe("");
        expect((await up(state, { subjects: ["repo:a/shop:ref:refs/heads/main"] })).printed).toContain(
            "access with the subject repo:a/shop:*",
        );
    });

    test("protects whoever deploys, although another principal remains", async () => {
        account.role.assumeRolePolicy = trust(
            {},
            { Effect: "Allow", Action: "sts:AssumeRole", Principal: { AWS: "111122223333" } },
        );
        const others = { roles: { plan: { subjects: ["repo:a/blog:*"] } } };
        const { state } = await up(NONE, { adopt: true }, { clientIds: ["sts", "new"] }, others);
        expect((await up(state, { adopt: true }, { clientIds: ["new"] }, others)).printed).toMatch(
            /^This change would lock out deploy/,
        );
        expect((await up(state, {}, {}, others)).printed).toMatch(
            /the principal 111122223333 \(`trust.statements`\)/,
        );
    });

    test("cannot lose a subject in `protect`, even with a confirmation", async () => {
        const [state, role, protect] = [
            await adopt(),
            { subjects: ["repo:a/shop:ref:refs/heads/next"] },
            ["repo:a/shop:ref:refs/heads/main"],
        ];
        const { allowLockout } = await up(state, role, {}, { protect });
        expect((await up(state, role, {}, { protect, allowLockout })).printed).toContain(
            "would lock out repo:a/shop:ref:refs/heads/main",
        );
    });

    test.each([
        ["plain", (policy: object) => policy],
        ["an output", (policy: object) => pulumi.output(policy)],
    ])("keeps the statements of an inline policy, if its namesake is %s", async (_kind, wrap) => {
        const allow = (...Action: string[]) => ({ Statement: [{ Effect: "Allow", Action, Resource: "*" }] });
        account.role.inlinePolicies = [{ name: "s3", policy: JSON.stringify(allow("s3:Get", "s3:Put")) }];
        const declare = (...actions: string[]) => ({
            adopt: true,
            inlinePolicies: { s3: wrap(allow(...actions)) },
        });
        const { printed, allowLockout } = await up(NONE, declare("s3:Get"));
        expect(printed).toContain('policy "s3" of the role "deploy": - the statement Allow s3:Put on *');
        expect((await up(NONE, declare("s3:Get"), {}, { allowLockout })).refusal).toBeUndefined();
        expect((await up(NONE, declare("s3:Put", "s3:Get"))).printed).toBe("");
    });

    test("does not reveal a subject that the program has as a secret", async () => {
        account.role.managedPolicyArns = [];
        const { printed, state } = await up(NONE, {
            adopt: true,
            subjects: [pulumi.secret("repo:a/shop:*")],
        });
        const record = [...state.values()].find(({ name }) => name === "ci-access");
        expect(printed).toContain("+ [secret]");
        expect(JSON.stringify([printed, record?.outputs.access])).not.toContain("shop:");
    });
});

describe("a provider with another team's client ID and tag", () => {
    const tags = { owner: "platform" };
    beforeEach(() => void Object.assign(account.provider, { clientIdLists: ["sts", "theirs"], tags }));

    test("is only adopted with both, or with a confirmation", async () => {
        const { printed, allowLockout } = await up(NONE);
        expect(printed).toContain(
            "- the client ID theirs - the tag owner=platform To fix it: use `existingArn`",
        );
        expect((await up(NONE, {}, {}, { allowLockout })).refusal).toBeUndefined();
        expect((await up(NONE, {}, { clientIds: ["theirs", "sts"] }, { tags })).refusal).toBeUndefined();
    });

    test("does not lose the client ID unannounced in the next update", async () => {
        const { state } = await up(NONE, { adopt: true }, { clientIds: ["theirs", "sts"] }, { tags });
        expect((await up(state, {}, {}, { tags })).refusal).toContain("the client ID theirs");
    });

    test("keeps the client ID for as long as another role of the stack needs it", async () => {
        const { state } = await up(NONE, {}, { clientIds: ["theirs", "sts"] }, { tags });
        const [own] = [...state.values()].filter(({ name }) => name === "ci-deploy");
        const urn = "urn:pulumi:stack::project::aws:iam/role:Role::blog";
        const dropBeside = (client: string) => {
            const outputs = { name: "blog", assumeRolePolicy: trust().replace('"sts"', `"${client}"`) };
            return up(
                new Map(state).set(urn, { ...own, urn, name: "blog", outputs } as never),
                {},
                {},
                { tags },
            );
        };
        expect((await dropBeside("theirs")).refusal).toContain(
            "the last client ID that the role blog accepts",
        );
        expect((await dropBeside("sts")).refusal).toBeUndefined();
    });

    test("is only read with `existingArn`, and compared if it is adopted later", async () => {
        const { state, reads, printed } = await up(NONE, {}, SHARED);
        expect(reads).toContain("ci-provider");
        expect(printed).toMatch(
            /1 gains access \+ repo:a\/shop:\*: .*client sts \+ role deploy: AdministratorAccess$/,
        );
        expect((await up(state)).refusal).toContain("the client ID theirs");
        expect((await up(state, {}, { ...SHARED, clientIds: ["sts", "new"] })).printed).toContain(
            "lacks the client ID new",
        );
    });
});

test("a SAML provider keeps its signing keys, and its owner may rotate them", async () => {
    const keys = [
        pairOf(await authority({}, await rsaKey(2048))),
        pairOf(await authority({}, await rsaKey(2048))),
    ];
    const [one, both] = [metadataOf(keys.slice(1)), metadataOf(keys)];
    const arn = "arn:aws:iam::123456789012:saml-provider/ci";
    account.provider = { arn, name: "ci", samlMetadataDocument: both };
    const run = (state: State, saml: object) =>
        up(state, { subjects: undefined }, {}, { oidc: undefined, saml });
    expect((await run(NONE, { adoptArn: arn, metadata: one })).printed).toMatch(
        /provider: - the signing key \w{8} of \S+ To fix/,
    );
    const shared = await run((await run(NONE, { adoptArn: arn, metadata: both })).state, {
        existingArn: arn,
    });
    account.provider.samlMetadataDocument = one;
    const adopted = await run(shared.state, { adoptArn: arn, metadata: one });
    expect([shared.printed, adopted.printed]).toEqual(["", ""]);
});

describe("claims", () => {
    const onMain = { claims: { ref: ["refs/heads/main"] } };
    const many = (count: number) => Array.from({ length: count }, (_item, index) => `refs/tags/${index}`);

    test.each<[object, object, RegExp]>([
        [{}, NO_PULLS, /^Who .* 1 loses access .*\+ repo:a\/shop:\*: as role deploy, except \*:pull_request/],
        [NO_PULLS, {}, /^Who .* 1 gains access .*including \*:pull_request/],
        [NO_PULLS, NO_PULLS, /^$/],
        [{}, { excludedClaims: { sub: ["repo:a/blog:*"] } }, /^$/],
        [{}, { excludedClaims: { sub: ["repo:*"] } }, /^This change would lock out everybody/],
        [
            {},
            { excludedClaims: { sub: ["*/main"] } },
            /^This change would lock out repo:a\/shop:ref:refs\/heads\/main/,
        ],
        [{}, onMain, /^Who .*ref refs\/heads\/main.*reduces access for repo:a\/shop:ref/],
        [onMain, { claims: { ref: ["refs/heads/next"] } }, /^This change would lock out everybody/],
        [onMain, { excludedClaims: { ref: ["refs/heads/ma*"] } }, /^This change would lock out everybody/],
        [{ claims: { ref: ["*"] } }, {}, /^Who .* 1 gains access/],
        [
            { claims: { ref: many(20), actor: many(20) } },
            { claims: { ref: many(20), actor: many(21) } },
            /1 gains/,
        ],
    ])("change from %j to %j", async (before, after, printed) => {
        const { state } = await up(NONE, before);
        expect(
            (await up(state, after, {}, { protect: ["repo:a/shop:ref:refs/heads/main"] })).printed,
        ).toMatch(printed);
    });

    test("of one role are not shown as dropped from another", async () => {
        const plan = (claims?: object) => ({ roles: { plan: { subjects: ["repo:a/shop:*"], claims } } });
        const both = { ref: ["refs/heads/main"], actor: ["bot"], workflow: ["ci"], environment: ["prod"] };
        const { state } = await up(NONE, { claims: { repository: ["a/shop"] } }, {}, plan(both));
        expect((await up(state, {}, {}, plan())).printed).not.toMatch(/as role plan[^+]*repository \(any\)/);
    });

    test.each(["claims", "excludedClaims"])("in %s stay secret", async (argument) => {
        const { printed, state } = await up(NONE, {
            [argument]: { ref: [pulumi.secret("refs/heads/hidden")] },
        });
        const record = [...state.values()].find(({ name }) => name === "ci-access");
        expect(printed).toContain("+ [secret]");
        expect(readAccess(record?.outputs)).toMatchObject({ gates: [{ entries: [] }] });
    });
});

test.each<[string, object, object]>([
    ["AWS would treat this claim as missing", { excludedClaims: { event_name: ["pull_request"] } }, {}],
    ["Use `subjects`", { claims: { sub: ["*"] } }, {}],
    ["List one or more patterns", { claims: { ref: [] } }, {}],
    ["AWS would treat this claim as missing", { claims: { [`${HOST}:event_name`]: ["push"] } }, {}],
    ["no effect with `existingArn`", {}, { existingArn: ARN }],
    [`has the issuer https://${HOST}. Another issuer would replace it`, {}, { issuer: "https://gitlab.com" }],
    ["the provider of another issuer", {}, { ...SHARED, issuer: "https://gitlab.com" }],
])("an argument is refused: %s", async (reason, role, oidc) => {
    expect((await up(NONE, role, oidc)).printed).toContain(reason);
});

test("an adoption may keep an open subject, but must confirm a wider one", async () => {
    account.role.assumeRolePolicy = trust({ StringLike: { [`${HOST}:sub`]: "repo:acme*" } });
    const first = await up(NONE, { subjects: ["repo:acme*"], adopt: true });
    expect(first.refusal).toBeUndefined();
    expect((await up(first.state, { subjects: ["repo:acme*"] })).refusal).toBeUndefined();
    const { printed, allowLockout } = await up(first.state, { subjects: ["repo:*"] });
    expect(printed).toContain("would let strangers in");
    expect((await up(first.state, { subjects: ["repo:*"] }, {}, { allowLockout })).refusal).toBeUndefined();
});
