/** Subjects that strangers can meet at a public issuer, as the preview, `status` and the policy pack report them. */
import { expect, test } from "@jest/globals";
import { SecurityGroup } from "@pulumi/aws/ec2/securityGroup";
import type { ResourceValidationArgs } from "@pulumi/policy";
import * as pulumi from "@pulumi/pulumi";
import { describeGate } from "../../../../../components/aws/federated-credentials/access";
import { readRole } from "../../../../../components/aws/federated-credentials/deployed-access";
import { accessPolicies, type AccessPolicyOptions } from "../../../../../policy";
import { createOpenSubjectPolicy } from "../../../../../policy/subject-policy";
import { findOpenSubjects } from "../../../../../provider/aws/open-subjects";
import { deploy } from "../../../../../sdk/testing";
import { readReleasedState } from "../../../../support/status/released-states";
import { review } from "../../../../support/status/review";
import { SimulatedStack } from "../../../../support/years/simulated-stack";
import {
    declare,
    findToken,
    GITHUB,
    MAIN,
    ROLES,
    tryChange,
    useGates,
    withDeployRole,
} from "../../shared/gates/programs";

useGates();

const HUB = "token.actions.githubusercontent.com";
const GOOGLE = "accounts.google.com";
const MANY = Array.from({ length: 17 }, (_, index) => String(index));
const WARNING = /^Strangers can get in at AWS sign-in "gate": /;

type Case = [issuer: string, subject: string, claims?: Record<string, string[]>, clientId?: string];

function isOpen(...[host, subject, claims, clientId = "sts.amazonaws.com"]: Case): boolean {
    const provider = { oidc: { issuer: `https://${host}`, clientIds: [clientId] } };
    return (
        findOpenSubjects(describeGate("it", provider, [{ name: "it", subjects: [subject], claims }])) !==
        undefined
    );
}

const OPEN: Case[] = [
    ...`repo:* repo:acme* repo:*/shop:* *:ref:refs/heads/main repo:acm?/shop:* repo:*@123/* *repo:acme/* r*
        repository_owner_id:12* environment:production job_workflow_ref:acme/ci/*`
        .split(/\s+/)
        .map((subject): Case => [HUB, subject]),
    ...["ref", "actor", "environment", "job_workflow_ref"].map((claim): Case => [
        HUB,
        "repo:*",
        { [claim]: ["acme/a"] },
    ]),
    [HUB, "repo:*", { repository_owner_id: ["*"] }],
    [HUB, "repo:*", { repository: ["acme/*", "acme*"] }],
    [HUB, "repo:*", { repository: [...MANY, "*/shop"], actor: MANY }],
    [HUB, "repo:*", {}, "https://github.com/acme"],
    [`${HUB}/`, "repo:*"],
    ["GitLab.com.", "project_path:acme*"],
    ["gitlab.com", "project_path:*:ref_type:branch:ref:main", { ref_protected: ["true"] }],
    ["app.terraform.io", "organization:*:project:shop:*"],
    ["agent.buildkite.com", "organization:acme*", { pipeline_slug: ["shop"] }],
    ["oidc.vercel.com", "owner:*"],
    ["scalr.io", "account:*"],
    [GOOGLE, "1*", { email: ["*@gmail.com"] }, "1-a.apps.googleusercontent.com"],
    [GOOGLE, "1*", { email: ["*@*.iam.gserviceaccount.com"] }],
];
const PINNED: Case[] = [
    ...`${MAIN} repo:acme/* repo:acme@123/* repo:acme@*/shop@*:* repository_owner_id:12:* repository_owner:acme
        environment:*:repository_owner:acme typo acme/shop:*`
        .split(/\s+/)
        .map((subject): Case => [HUB, subject]),
    [HUB, "repo:*", { repository_owner_id: ["12", "34"] }],
    [HUB, "repo:*", { repository: ["acme/*"] }],
    [HUB, "repo:*", { repository_id: MANY, actor: MANY }],
    [`${HUB}/acme`, "repo:*"],
    ["token.actions.acme.ghe.com", "repo:*"],
    ["gitlab.example.org", "project_path:*"],
    ["gitlab.com", "project_path:acme/*"],
    ["gitlab.com", "project_path:*", { namespace_id: ["12"] }],
    ["app.terraform.io", "organization:acme:*"],
    ["agent.buildkite.com", "organization:*", { organization_slug: ["acme"] }],
    ["api.pulumi.com/oidc", "pulumi:deploy:org:*", {}, "acme"],
    ["oidc.vercel.com", "owner:*", {}, "https://vercel.com/acme"],
    ["oidc.vercel.com/acme", "owner:*"],
    [GOOGLE, "1234"],
    [GOOGLE, "1*", {}, "1234"],
    [GOOGLE, "1*", { email: ["*@example.org"] }],
];

test("a subject is open unless it, a claim or the audience pins the owner", () => {
    expect(OPEN.filter((each) => !isOpen(...each))).toEqual([]);
    expect(PINNED.filter((each) => isOpen(...each))).toEqual([]);
});

function judge(...statements: [Effect: string, Condition: object][]): "nobody" | "owner" | "strangers" {
    const Principal = { Federated: `arn:aws:iam::123456789012:oidc-provider/${HUB}` };
    const Action = "sts:AssumeRoleWithWebIdentity";
    const Statement = statements.map(([Effect, Condition]) => ({ Effect, Principal, Action, Condition }));
    const ways = readRole("it", { assumeRolePolicy: JSON.stringify({ Statement }) }, { oidc: GITHUB });
    const gate = describeGate("it", { oidc: GITHUB }, ways);
    if (gate.entries.length === 0) return "nobody";
    return findOpenSubjects(gate) ? "strangers" : "owner";
}

const [OWNER_ID, ENTERPRISE] = [`${HUB}:repository_owner_id`, `${HUB}:enterprise_id`];

test.each([
    [{}, "strangers"],
    [{ StringLike: { [`${HUB}:sub`]: "repo:*" } }, "strangers"],
    [{ StringEqualsIgnoreCase: { [`${HUB}:sub`]: MAIN } }, "owner"],
    [{ StringNotEqualsIgnoreCase: { [`${HUB}:sub`]: MAIN } }, "strangers"],
    [{ StringEquals: { [OWNER_ID]: "12" } }, "owner"],
    [{ "ForAllValues:StringEquals": { [OWNER_ID]: "12" } }, "owner"],
    [{ StringEquals: { [ENTERPRISE]: "12" } }, "owner"],
    [{ StringEqualsIfExists: { [ENTERPRISE]: "12" } }, "strangers"],
    [{ "ForAllValues:StringEquals": { [ENTERPRISE]: "12" } }, "strangers"],
    [{ "ForAllValues:StringEquals": { [ENTERPRISE]: "12" }, Null: { [ENTERPRISE]: "false" } }, "owner"],
    [{ StringLikeIfExists: { "token.actions.github.com:sub": MAIN } }, "strangers"],
    [{ Null: { [`${HUB}:sub`]: "true" } }, "nobody"],
])("an adopted role with the conditions %j admits %s", (conditions, expected) => {
    expect(judge(["Allow", conditions])).toBe(expected);
});

test.each([
    ["StringEquals", "acme", "nobody", "strangers"],
    ["StringNotLike", "acme", "strangers", "nobody"],
    ["StringEqualsIfExists", "acme", "strangers", "nobody"],
    ["StringNotEqualsIfExists", "acme", "strangers", "nobody"],
    ["Null", "true", "strangers", "nobody"],
    ["Null", "false", "nobody", "strangers"],
    ["ForAllValues:StringEquals", "acme", "strangers", "nobody"],
    ["ForAllValues:StringNotEquals", "acme", "strangers", "nobody"],
    ["ForAnyValue:StringEquals", "acme", "nobody", "strangers"],
    ["ForAnyValue:StringNotEquals", "acme", "nobody", "strangers"],
    ["ForAnyValue:StringEqualsIfExists", "acme", "strangers", "strangers"],
])("%s %s on a claim that AWS cannot test admits %s, and in a denial %s", (operator, value, ...expected) => {
    const conditions = { [operator]: { [`${HUB}:repository_owner`]: value } };
    expect([judge(["Allow", conditions]), judge(["Allow", {}], ["Deny", conditions])]).toEqual(expected);
});

test("a condition that 0.6.0 recorded as text pins the owner only if AWS can test it", () => {
    const isOpenWith = (key: string): boolean => {
        const role = { name: "it", restrictions: [`the condition ForAllValues:StringEquals ${key} 12`] };
        return findOpenSubjects(describeGate("it", { oidc: GITHUB }, [role])) !== undefined;
    };
    expect([`${HUB}:repository_owner`, OWNER_ID].map(isOpenWith)).toEqual([true, false]);
});

/** Deploys the arguments, with the confirmation if they are refused. */
function deployConfirmed(changes: () => object) {
    return deploy(declare("FederatedCredentials", changes)).catch((error: unknown) => {
        const allowLockout = findToken({ text: String(error) });
        return deploy(declare("FederatedCredentials", () => ({ ...changes(), allowLockout })));
    });
}

const OPENED = "would let strangers in";
const withRole = (role: object, more = {}) => ({
    roles: { ...ROLES, ci: { subjects: ["repo:*"], ...role } },
    ...more,
});
const OWNED = { claims: { repository_owner_id: ["12"] } };

test("a first deployment with an open subject is refused", async () => {
    await expect(deploy(declare("FederatedCredentials", withRole({})))).rejects.toThrow(OPENED);
});

test.each<[string, object, () => object]>([
    ["a new role", {}, () => withRole({})],
    ["a lost slash", withRole({ subjects: ["repo:acme/*"] }), () => withRole({ subjects: ["repo:acme*"] })],
    ["a wider open subject", withRole({ subjects: ["repo:acme*"] }), () => withRole({})],
    ["an open subject at a second role", withRole({}), () => withRole({ formerNames: ["old"] })],
    ["a dropped claim", withRole(OWNED), () => withRole({})],
    ["a loosened claim", withRole(OWNED), () => withRole({ claims: { repository_owner_id: ["12*"] } })],
    ["an open subject's dropped claim", withRole({ claims: { environment: ["a"] } }), () => withRole({})],
    ["a dropped exclusion", withRole({ excludedClaims: { sub: ["repo:evil/*"] } }), () => withRole({})],
    ["an output", {}, () => withRole({ subjects: pulumi.output(["repo:*"]) })],
    ["a secret", {}, () => withRole({ subjects: [pulumi.secret("repo:*")] })],
])("%s is refused until it is confirmed, and then deploys without that", async (_title, before, after) => {
    const stack = await deployConfirmed(() => before);
    const refusal = await tryChange(stack, declare("FederatedCredentials", after));
    expect(refusal.text).toContain(OPENED);
    await stack.update(
        declare("FederatedCredentials", () => ({ ...after(), allowLockout: findToken(refusal) })),
    );
    await stack.update(declare("FederatedCredentials", after));
});

test("a subject that the preview does not know is refused by the update", async () => {
    const stack = await deploy(declare("FederatedCredentials"));
    const open = (allowLockout?: string) =>
        declare("FederatedCredentials", () =>
            withRole({ subjects: [new SecurityGroup("new").id.apply(() => "repo:*")] }, { allowLockout }),
        );
    expect((await tryChange(stack, open())).text).toContain("Not known yet");
    const text = await stack.update(open()).then(() => "", String);
    expect(text).toContain(OPENED);
    await stack.update(open(findToken({ text })));
});

test("a public issuer in place of a private one is refused", async () => {
    const oidc = { ...GITHUB, issuer: `${GITHUB.issuer}/acme` };
    const stack = await deploy(
        declare("FederatedCredentials", withRole({}, { oidc, deletionProtection: false })),
    );
    const { text } = await tryChange(
        stack,
        declare("FederatedCredentials", withRole({}, { deletionProtection: false })),
    );
    expect(text).toContain(OPENED);
});

test.each<[string, object]>([
    ["pinning its owner", withRole({ subjects: ["repo:acme/*"] })],
    ["narrowing it", withRole({ subjects: ["repo:acme*"] })],
    ["another client ID", withRole({}, { oidc: { ...GITHUB, clientIds: [...GITHUB.clientIds, "b"] } })],
    ["a further subject with an owner", withRole({ subjects: ["repo:*", "repository_owner_id:12:*"] })],
])("beside a deployed open subject, %s passes", async (_title, after) => {
    await (await deployConfirmed(() => withRole({}))).update(declare("FederatedCredentials", after));
});

test.each([(text: string) => text, pulumi.secret<string>])(
    "a leftover confirmation opens no other subject",
    async (wrap) => {
        const open = (subject: string, allowLockout?: string) =>
            declare("FederatedCredentials", () => withRole({ subjects: [wrap(subject)] }, { allowLockout }));
        const stack = await deploy(declare("FederatedCredentials"));
        const token = findToken(await tryChange(stack, open("repo:acme*")));
        await stack.update(open("repo:acme*", token));
        const wider = await tryChange(stack, open("repo:*", token));
        expect(wider.text).toContain(OPENED);
        const { warnings } = await stack.preview(open("repo:*", findToken(wider)));
        expect(warnings).toContainEqual(expect.stringMatching(WARNING));
    },
);

test.each<[string, () => object, string?]>([
    ["a plain subject", () => ({ subjects: [MAIN, "repo:acme*"] }), "open in repo:acme* (role deploy)."],
    ["an output", () => ({ subjects: pulumi.output(["repo:acme*"]) }), "open in repo:acme* (role deploy)."],
    ["a secret", () => ({ subjects: [pulumi.secret("repo:acme*")] }), "open in [secret]."],
    ["a safe secret", () => ({ subjects: [pulumi.secret("repo:acme/*")] })],
    ["a secret owner", () => ({ subjects: ["repo:*"], claims: { repository: pulumi.secret(["acme/a"]) } })],
])(
    "an unchanged preview is silent, and the policy pack reports the opening, with %s",
    async (_title, role, expected) => {
        const program = declare("FederatedCredentials", () => withDeployRole(role()));
        const stack = await deployConfirmed(() => withDeployRole(role()));
        expect((await stack.preview(program)).warnings).toEqual([]);
        const violations: string[] = [];
        for (const { type, inputs: props } of stack.resources)
            for (const validate of [createOpenSubjectPolicy({}).validateResource ?? []].flat())
                // The cast leaves out only fields that the policy does not read.
                await validate({ type, props } as ResourceValidationArgs, (text) => violations.push(text));
        expect(violations).toEqual(expected === undefined ? [] : [expect.stringMatching(WARNING)]);
        expect(violations.join()).toContain(expected ?? "");
    },
);

test.each<[AccessPolicyOptions, string]>([
    [{}, "mandatory"],
    [{ enforcementLevel: "advisory" }, "advisory"],
    [{ enforcementLevel: "disabled" }, "disabled"],
    [{ requireOwner: "advisory" }, "advisory"],
])("with %j the policy is %s", (options, level) => {
    expect(accessPolicies(options).find(({ name }) => name === "no-open-subject")?.enforcementLevel).toBe(
        level,
    );
});

test("`status` needs attention until the owner is pinned", async () => {
    const stack = new SimulatedStack();
    const open = withDeployRole({ subjects: [MAIN, "repo:*"] });
    const allowLockout = findToken({
        text: await deploy(declare("FederatedCredentials", open)).then(String, String),
    });
    await stack.up(declare("FederatedCredentials", { ...open, allowLockout }));
    expect(stack.status()).toMatchObject({
        exitCode: 20,
        screen: expect.stringContaining("Strangers can get in"),
    });
    await stack.up(declare("FederatedCredentials"));
    expect(stack.status().exitCode).toBe(0);
});

test.each([
    ["0.4.0", true],
    ["0.5.0", true],
    ["0.5.0", false],
])("`status` finds it in the state of %s, with a record: %s", (release, hasRecord) => {
    const state = readReleasedState("aws", release);
    state.deployment.resources = state.deployment.resources.filter(
        ({ type }) => hasRecord || !/:Access(Record|Attempt)$/.test(type),
    );
    const metric =
        /^portcullis_status_findings\{.*component="pipelines",topic="subjects",state="attention"\} 1$/m;
    expect(review(state).metrics).not.toMatch(metric);
    expect(review(JSON.stringify(state).replaceAll(/repo:\w+\//g, "repo:*/")).metrics).toMatch(metric);
});
