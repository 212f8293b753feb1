/** Subjects that move, and subjects that no token has. */
import { describe, expect, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { describeGate, type TrustingRole } from "../../../../../components/aws/federated-credentials/access";
import { mayLeadTo } from "../../../../../components/aws/federated-credentials/deployer";
import { readCondition } from "../../../../../provider/shared/access/gate";
import { formatTable } from "../../../../../provider/shared/access/result";
import { reviewAccess, type ReviewRequest } from "../../../../../provider/shared/access/review";
import { deploy } from "../../../../../sdk/testing";
import { ADMIN, declare, findToken, tryChange, useGates } from "../../shared/gates/programs";

useGates();

const EKS = "oidc.eks.eu-west-3.amazonaws.com/id/A1";
const HUB = "token.actions.githubusercontent.com";
const SHOP = "repo:example/shop";
const NUMBERED = "repo:example@12/shop@34";
const LAB = "project_path:example/team/shop";
const WORKSPACE = "organization:example:project:Default Project:workspace:shop";
const on = (branch: string, repository = SHOP) => `${repository}:ref:refs/heads/${branch}`;
const [MAIN, MASTER] = [on("main"), on("master")];

type Role = string | string[] | Omit<TrustingRole, "name">;
const DEPLOYER: NonNullable<ReviewRequest["deployer"]> = {
    identify: ({ conditions }) => readCondition(conditions.role),
    current: undefined,
    source: "STS",
};

/** Returns the refusal, or else the table and the warnings. */
function review(
    before: Role | undefined,
    after: Role,
    more: Partial<ReviewRequest> = {},
    host = HUB,
): string {
    const toGate = (role: Role) =>
        describeGate("it", { oidc: { issuer: `https://${host}`, clientIds: ["sts"] } }, [
            {
                name: "ci",
                ...(typeof role === "string" || Array.isArray(role) ? { subjects: [role].flat() } : role),
            },
        ]);
    const { refusal, results } = reviewAccess({
        deployed: before === undefined ? [] : [toGate(before)],
        planned: [toGate(after)],
        protect: [],
        deployer: DEPLOYER,
        allowLockout: undefined,
        now: new Date(),
        ...more,
    });
    const texts = results.flatMap((each) => [
        formatTable(each),
        ...(each.warnings ?? []).map(({ text }) => text),
    ]);
    return (refusal?.message ?? texts.join(" ")).replaceAll(/\s+(~ {3})?/g, " ").trim();
}
const PASSES = /^Who gets in/;

describe("a pipeline's subject", () => {
    test.each([
        [MASTER, MAIN, "refs/heads/master → refs/heads/main"],
        [MAIN, `${SHOP}:environment:production`, "refs/heads/main → environment:production"],
        [MAIN, on("main", NUMBERED), `${MAIN} → ${on("main", NUMBERED)}`],
        [on("release-1"), on("release-2"), "refs/heads/release-1 → refs/heads/release-2"],
    ])("moves from %s to %s, as one row", (before, after, row) => {
        expect(review(before, after)).toBe(
            `Who gets in at AWS sign-in "it": 1 loses access, 1 gains ~ role ci: ${row}`,
        );
    });

    test("is paired with the nearest of several", () => {
        const blog = "repo:example/blog";
        expect(review([MASTER, on("master", blog)], [MAIN, on("main", blog)])).toContain(
            `${MASTER} → ${MAIN}`,
        );
    });

    test.each<[string, Partial<ReviewRequest>]>([
        ["its role deploys", { deployer: { ...DEPLOYER, current: "ci" } }],
        ["its role has deployed last", { lastDeployer: { identity: "ci", added: [] } }],
        ["AWS has not said who deploys", { deployer: { ...DEPLOYER, isUnanswered: true } }],
        ["the gate cannot tell who deploys", { deployer: undefined }],
        ["its role is protected", { protect: ["ci"] }],
    ])("stays if %s", (_title, more) => {
        expect(review(MASTER, MAIN, more)).toMatch(/^This change would lock out everybody/);
    });

    test("moves in its claims too", () => {
        const role = (ref: string) => ({ subjects: [`${SHOP}:environment:prod`], claims: { ref: [ref] } });
        const [before, after] = [role("refs/heads/master"), role("refs/heads/main")];
        expect(review(before, after)).toMatch(PASSES);
        expect(review(before, after, { protect: ["ci"] })).toMatch(/^This change would lock out/);
        expect(review(before, role("refs/heads/mian"))).toContain("looks like a typo");
    });

    test.each<Role>([
        on("refs/heads/main"),
        on("${branch}"),
        { subjects: [MAIN], claims: { actor_id: ["alice"] } },
        { subjects: [MAIN], claims: { repository_owner_id: ["example"] } },
    ])("does not become %j", (role) => {
        expect(review(MAIN, role)).toContain("probably no token has");
    });

    test("gets one row for another actor", () => {
        const role = (...ids: string[]) => ({ subjects: [MAIN], claims: { actor_id: ids } });
        expect(review(role("5", "6"), role("5", "6", "7"))).toMatch(/^Who gets in.* actor_id 7$/);
    });

    test("stays if the provider or the session changes too, and so does a person's", () => {
        const provider = { oidc: { issuer: `https://${HUB}/example`, clientIds: ["sts"] } };
        const planned = [describeGate("it", provider, [{ name: "ci", subjects: [MAIN] }])];
        const lab = (branch: string) => `${LAB}:ref_type:branch:ref:${branch}`;
        for (const text of [
            review(MASTER, MAIN, { planned }),
            review(MASTER, { subjects: [MAIN], sessionNames: ["ci"] }),
            review("ada", "grace", {}, "sso.example.org"),
            review(["12", lab("master")], lab("main"), {}, "gitlab.com"),
        ])
            expect(text).toMatch(/^This change would lock out everybody/);
        expect(review(lab("master"), lab("main"), {}, "git.example.org")).toMatch(PASSES);
    });
});

describe("a first deployment", () => {
    const list = (host: string, text: string) => text.split(/\s*\|\s*/).map((subject) => [host, subject]);

    test.each([
        ...list(
            HUB,
            `repo:shop:* | ${SHOP}: | example/shop:* | ${SHOP}:ref:main | ${SHOP}:refs/heads/main | ${SHOP}/*
            | repo:example/*:ref:main | ${SHOP}:pull-request | ${SHOP}:environment:a:b
            | repo:example@12/shop:* | ${SHOP}.git:* | ${SHOP}:enviroment:a:job_workflow_ref:* | ${MAIN} x`,
        ),
        ...[`${HUB}/example`, "token.actions.example.ghe.com", "git.example.org/_services/token"].map(
            (host) => [host, `${SHOP}:ref:main`],
        ),
        ...list("gitlab.com", `${LAB}:branch:main | ${LAB}:ref_type:branch:ref:refs/heads/main | ${MAIN}`),
        ...list(
            "app.terraform.io",
            `${WORKSPACE} | ${WORKSPACE}:run_phase:destroy | organization:example:workspace:shop:*`,
        ),
        ...list(EKS, "shop:api | api | system:serviceaccount:shop/api | system:serviceaccounts:shop:*"),
        ["oidc-eks.eu-west-3.api.aws/id/A1", "shop:api"],
    ])("at %s refuses the form of %s", (host, subject) => {
        expect(review(undefined, subject, {}, host)).toContain("the issuer's subjects are");
    });

    test.each([
        ...list(
            HUB,
            `${SHOP}:* | repo:example/* | ${SHOP}* | repo:example@12/* | repo:example@*/shop@*:* | ${SHOP}:pull_request
            | ${SHOP}:ref:refs/tags/v?.* | ${SHOP}:environment:Production | ${SHOP}:environment:a%3Ab | ${on("maint")}
            | ${on("release-*")} | ${SHOP}:environment:staging2 | ${SHOP}:environment:west | repository_owner_id:12:*
            | ${SHOP}:environment:prod:job_workflow_ref:example/ci/* | ${SHOP}:workflow:deploy
            | ${SHOP} | ${SHOP}:environment:live:ref:refs/heads/main | ref:refs/heads/main:${SHOP} | ${SHOP}:pull_request:*
            | ${SHOP}:environment:PROD | ${SHOP}:environment:DEV | ${on("Main")} | ${on("mail")} | ${SHOP}:environment:drop`,
        ),
        ...list(
            "gitlab.com",
            `${LAB} | ${LAB}:ref:main | ${LAB}:* | ${LAB}:ref_type:tag:ref:v* | project_id:34:ref_type:branch:ref:main | 12`,
        ),
        ...list(
            "app.terraform.io",
            `${WORKSPACE}:run_phase:* | organization:example:* | organization:example:module:vpc:operation:test_run
            | organization:example:project:a:stack:b:deployment:c:operation:plan`,
        ),
        ...list(
            EKS,
            "system:serviceaccount:shop:api.v2 | system:serviceaccount:shop:* | system:serviceaccount:role:api",
        ),
        ["sso.example.org", SHOP],
    ])("at %s takes %s", (host, subject) => {
        expect(review(undefined, subject, {}, host)).toMatch(PASSES);
    });

    test.each<[Role, string]>([
        [on("mian"), "main"],
        [on("relase/*"), "release"],
        [`${SHOP}:environment:prodution`, "production"],
        [`${SHOP}:environment:pord`, "prod"],
        [{ subjects: [`${SHOP}:*`], claims: { ref: ["refs/heads/matser"] } }, "master"],
    ])("takes %j for a typo of %s", (role, meant) => {
        expect(review(undefined, role)).toContain(`looks like a typo for "${meant}"`);
    });
});

test.each([
    [on("main", "repo:example/worker"), on("main", "repo:example/workers")],
    [on("app-a"), on("app-b")],
    [`${SHOP}:environment:PROD`, `${SHOP}:environment:prod`],
])("%s moves to %s with a row, unless its role is protected", (before, after) => {
    expect(review(before, after)).toMatch(/^Who gets in.* ~ role ci: /);
    expect(review(before, after, { protect: ["ci"] })).toMatch(/^This change would lock out/);
});

describe.each<Partial<ReviewRequest>>([
    { deployer: { ...DEPLOYER, current: "ci" } },
    { lastDeployer: { identity: "ci", added: [] } },
])("a role with two subjects that deploys (%j)", (more) => {
    const [PULLS, LIVE] = [`${SHOP}:pull_request`, `${SHOP}:environment:live`];

    test("keeps each until its successor is deployed", () => {
        const refusal = review([MAIN, PULLS], [LIVE, PULLS], more);
        expect(refusal).toMatch(/^This change would lock out ci\..* the way in that is replaced/);
        expect(
            review([MAIN, PULLS], [LIVE, PULLS], { ...more, allowLockout: findToken({ text: refusal }) }),
        ).toMatch(PASSES);
        expect(review([MAIN, PULLS], [MAIN, LIVE, PULLS], more)).toMatch(PASSES);
        expect(review([MAIN, LIVE, PULLS], [LIVE, PULLS], more)).toMatch(PASSES);
    });

    test("may widen one, and another role may replace one", () => {
        expect(review([MAIN, PULLS], [on("*"), PULLS], more)).toMatch(PASSES);
        expect(review([MAIN, PULLS], [LIVE, PULLS])).toMatch(PASSES);
    });
});

test.each<[string, Omit<TrustingRole, "name">, string | undefined]>([
    [MAIN, { claims: { ref: ["refs/heads/next"] } }, "ref"],
    [MAIN, { excludedClaims: { ref: ["refs/heads/*"] } }, "ref"],
    [`${SHOP}:*`, { claims: { ref: ["main"] } }, "ref"],
    [`${SHOP}:pull_request`, { claims: { environment: ["production"] } }, "environment"],
    [MAIN, { claims: { environment: ["production"] } }, undefined],
    [`${SHOP}:environment:a`, { claims: { environment: ["b"] } }, "environment"],
    [MAIN, { claims: { repository: ["example/blog"] } }, "repository"],
    [`${NUMBERED}:*`, { claims: { repository_id: ["12"] } }, "repository_id"],
    [`${NUMBERED}:*`, { claims: { repository_owner_id: ["34"] } }, "repository_owner_id"],
    [MAIN, { claims: { ref: ["refs/heads/next", "refs/heads/m*"] } }, undefined],
    [MAIN, { excludedClaims: { environment: ["production"] } }, undefined],
    [`${SHOP}:environment:a%3Ab`, { claims: { environment: ["a:b"], ref: ["refs/heads/main"] } }, undefined],
    [`${NUMBERED}:*`, { claims: { repository: ["example/shop"], repository_owner_id: ["12"] } }, undefined],
])("%s with %j is contradicted by %s", (subject, claims, claim) => {
    expect(review(subject, { subjects: [subject], ...claims })).toMatch(
        claim ? `condition on the claim ${claim} ` : PASSES,
    );
});

describe.each<[Role]>([
    [`${SHOP}:ref:main`],
    [on("mian")],
    [{ subjects: [MAIN], claims: { ref: ["refs/heads/next"] } }],
])("the mistake %j", (role) => {
    test("is confirmed by the refusal's value, and is not mentioned once it is deployed", () => {
        const allowLockout = findToken({ text: review(undefined, role) });
        expect(review(undefined, role, { allowLockout })).toMatch(/^Who gets in.*A lock-out is confirmed/);
        expect(review(undefined, on("matser"), { allowLockout })).toContain("no token has");
        expect(review(role, role)).toBe("");
    });

    test("is corrected in one step, unless its role is protected", () => {
        expect(review(role, on("live"))).toMatch(PASSES);
        expect(review(role, on("live"), { protect: ["ci"] })).toMatch(/^This change would lock out/);
    });
});

describe("the component", () => {
    const federate = (subject: unknown, more: object = {}, role: object = {}) =>
        declare("FederatedCredentials", {
            roles: { ci: { ...ADMIN, subjects: [subject], ...role } },
            protect: [],
            ...more,
        });

    test.each([
        ["sts:Assume*", /lock out everybody.*to\s+assume\s+another/s],
        ["s3:GetObject", /^passed$/],
    ])("decides the move of a role that may call %s, if another role deploys", async (Action, expected) => {
        const policy = JSON.stringify({ Statement: [{ Effect: "Allow", Action, Resource: "*" }] });
        const role = { managedPolicies: {}, inlinePolicies: { own: policy } };
        const caller = { arn: "arn:aws:sts::123456789012:assumed-role/deploy/it", accountId: "123456789012" };
        const call = ({ token }: pulumi.runtime.MockCallArgs) =>
            token.endsWith(":getCallerIdentity") ? caller : undefined;
        const stack = await deploy(federate(MASTER, {}, role));
        const preview = stack.preview(federate(MAIN, {}, role), { mocks: { call } });
        expect(await preview.then(() => "passed", String)).toMatch(expected);
    });

    test.each([
        ["role/pipelines/ci", true],
        ["role/other-ci", false],
        ["root", false],
    ])("may lead to a role that trusts %s: %s", (trusted, expected) => {
        const trust = JSON.stringify({ Principal: { AWS: `arn:aws:iam::123456789012:${trusted}` } });
        expect(mayLeadTo({ who: MAIN, how: [], conditions: { role: { equals: "ci" } } }, trust)).toBe(
            expected,
        );
    });

    test("lets the only subject move, unless AWS does not say who deploys", async () => {
        const stack = await deploy(federate(MASTER));
        expect((await tryChange(stack, federate(MAIN))).verdict).toBe("passed");
        const call = ({ token }: pulumi.runtime.MockCallArgs) => {
            if (token.endsWith(":getCallerIdentity")) throw new Error("No credentials.");
            return undefined;
        };
        await expect(stack.preview(federate(MAIN), { mocks: { call } })).rejects.toThrow(
            /lock out everybody.*Not known: +whether Pulumi itself/s,
        );
    });

    test("does not print a secret subject that is misspelt", async () => {
        const stack = await deploy(federate(MAIN));
        expect(
            (await tryChange(stack, federate(pulumi.secret(on("mian", "repo:example/hush"))))).text,
        ).toMatch(/^(?!.*hush).*no token has.*\[secret\]/s);
    });

    test("refuses a role whose exclusions rule out every token, until it is deployed", async () => {
        const close = (more: object = {}) => federate(MAIN, more, { excludedClaims: { sub: [`${SHOP}:*`] } });
        const text = await deploy(close()).then(() => "", String);
        expect(text).toMatch(/rules out every\s+token/);
        const stack = await deploy(close({ allowLockout: findToken({ text }) }));
        expect((await tryChange(stack, close())).verdict).toBe("passed");
    });
});
