/** Subjects that strangers can meet at a public issuer, as the preview, `status` and the policy pack report them. */
import { expect, test } from "@jest/globals";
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
import { declare, GITHUB, MAIN, useGates, withDeployRole } from "../../shared/gates/programs";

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

test.each([
    [{}, true],
    [{ StringLike: { [`${HUB}:sub`]: "repo:*" } }, true],
    [{ StringEqualsIgnoreCase: { [`${HUB}:sub`]: MAIN } }, false],
    [{ StringNotEqualsIgnoreCase: { [`${HUB}:sub`]: MAIN } }, true],
    [{ StringEquals: { [`${HUB}:repository_owner_id`]: "12" } }, false],
])("an adopted role with the conditions %j is open: %s", (Condition, expected) => {
    const Principal = { Federated: `arn:aws:iam::123456789012:oidc-provider/${HUB}` };
    const Statement = [{ Effect: "Allow", Principal, Action: "sts:AssumeRoleWithWebIdentity", Condition }];
    const ways = readRole("it", { assumeRolePolicy: JSON.stringify({ Statement }) }, { oidc: GITHUB });
    expect(findOpenSubjects(describeGate("it", { oidc: GITHUB }, ways)) !== undefined).toBe(expected);
});

test.each<[string, () => object, string?]>([
    ["a plain subject", () => ({ subjects: [MAIN, "repo:acme*"] }), "open in repo:acme* (role deploy)."],
    ["an output", () => ({ subjects: pulumi.output(["repo:acme*"]) }), "open in repo:acme* (role deploy)."],
    ["a secret", () => ({ subjects: [pulumi.secret("repo:acme*")] }), "open in [secret]."],
    ["a safe secret", () => ({ subjects: [pulumi.secret("repo:acme/*")] })],
    ["a secret owner", () => ({ subjects: ["repo:*"], claims: { repository: pulumi.secret(["acme/a"]) } })],
])("an unchanged preview and the policy pack agree on %s", async (_title, role, expected) => {
    const program = declare("FederatedCredentials", () => withDeployRole(role()));
    const stack = await deploy(program);
    const { warnings } = await stack.preview(program);
    expect(warnings).toEqual(expected === undefined ? [] : [expect.stringMatching(WARNING)]);
    expect(warnings.join()).toContain(expected ?? "");
    const violations: string[] = [];
    for (const { type, inputs: props } of stack.resources)
        for (const validate of [createOpenSubjectPolicy({}).validateResource ?? []].flat())
            // The cast leaves out only fields that the policy does not read.
            await validate({ type, props } as ResourceValidationArgs, (text) => violations.push(text));
    expect(violations).toEqual(warnings);
});

test.each<[AccessPolicyOptions, string]>([
    [{}, "advisory"],
    [{ enforcementLevel: "mandatory" }, "advisory"],
    [{ enforcementLevel: "disabled" }, "disabled"],
    [{ requireOwner: "mandatory" }, "mandatory"],
])("with %j the policy is %s", (options, level) => {
    expect(accessPolicies(options).find(({ name }) => name === "no-open-subject")?.enforcementLevel).toBe(
        level,
    );
});

test("`status` needs attention until the owner is pinned", async () => {
    const stack = new SimulatedStack();
    await stack.up(declare("FederatedCredentials", withDeployRole({ subjects: [MAIN, "repo:*"] })));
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
