/** The policies of AWS roles, as a reviewer sees them. */
import { setTimeout } from "node:timers/promises";
import { expect, test } from "@jest/globals";
import { Policy } from "@pulumi/aws/iam/policy";
import * as pulumi from "@pulumi/pulumi";
import { describeRights } from "../../../../../components/aws/federated-credentials/rights";
import { FederatedCredentials } from "../../../../../sdk/aws";
import { deploy } from "../../../../../sdk/testing";
import {
    findToken,
    ADMIN,
    declare,
    GITHUB,
    MAIN,
    READER,
    tryPullRequest,
    useGates,
    withDeployRole,
} from "../../../../unit/components/shared/gates/programs";
import { storedGateSchema } from "../../../../../provider/shared/access/stored/gates";

useGates();

const role = (create: () => object) => declare("FederatedCredentials", () => withDeployRole(create()));
const toPolicy = (Effect: string, ...Action: string[]) => ({
    Version: "2012-10-17",
    Statement: [{ Effect, Action, Resource: "*" }],
});
const inline = (inlinePolicies: object) => ({ managedPolicies: {}, inlinePolicies });
const DENY_ALL = "arn:aws:iam::aws:policy/AWSDenyAll";
const own = toPolicy("Allow", "s3:GetObject", "s3:PutObject");

test.each<[string, object, string, string[]]>([
    [
        "renamed, reordered and given as text",
        inline({ s3: JSON.stringify(toPolicy("Allow", "s3:PutObject", "s3:GetObject")) }),
        "passed",
        [],
    ],
    ["extended", inline({ own, more: toPolicy("Allow", "iam:*") }), "passed", ["+ role deploy: iam:* on *"]],
    ["replaced by all rights", ADMIN, "passed", ["+ role deploy: AdministratorAccess"]],
    [
        "reduced",
        inline({ own: toPolicy("Allow", "s3:GetObject") }),
        "warned",
        ["- role deploy: s3:PutObject on *"],
    ],
    [
        "partly overruled",
        inline({ own, stop: toPolicy("Deny", "s3:Put*") }),
        "warned",
        ["- role deploy: limited by a denial of s3:Put* on *"],
    ],
    ["overruled in all that it allows", inline({ own, stop: toPolicy("Deny", "s3:*") }), "refused", []],
    ["overruled", inline({ own, stop: toPolicy("Deny", "*") }), "refused", []],
    ["overruled for all services", inline({ own, stop: toPolicy("Deny", "s3:*", "*:*") }), "refused", []],
    [
        "overruled by a managed policy",
        { ...inline({ own }), managedPolicies: { stop: DENY_ALL } },
        "refused",
        [],
    ],
    ["overruled by a boundary", { ...inline({ own }), permissionsBoundary: DENY_ALL }, "refused", []],
    ["overruled by an output", inline({ own, stop: Promise.resolve(toPolicy("Deny", "*")) }), "refused", []],
    [
        "bounded",
        { ...inline({ own }), permissionsBoundary: READER.managedPolicies.read },
        "warned",
        ["- role deploy: limited by the boundary ReadOnlyAccess"],
    ],
    ["turned into a denial", inline({ own: toPolicy("Deny", "*") }), "refused", []],
])("an inline policy is %s", async (_title, after, verdict, rows) => {
    const outcome = await tryPullRequest(
        role(() => inline({ own })),
        role(() => after),
    );
    expect([outcome.verdict, outcome.text.match(/^[-+] .*/gm) ?? []]).toEqual([verdict, rows]);
});

test.each([
    { Condition: { Bool: { "aws:SecureTransport": "false" } } },
    { NotAction: "s3:Get*" },
    { NotResource: "a" },
])("a denial with %j is only a limit", async (proviso) => {
    const stop = { Statement: { Effect: "Deny", ...proviso } };
    const { verdict } = await tryPullRequest(
        role(() => inline({ own })),
        role(() => inline({ own, stop })),
    );
    expect(verdict).toBe("warned");
});

test("a record of 0.4.0 with the rights of a role that is denied everything compares as equal to today's", () => {
    const denied = { managed: { ...ADMIN.managedPolicies, stop: DENY_ALL } };
    const entry = {
        who: "ada",
        how: "",
        conditions: {},
        rights: [ADMIN.managedPolicies.all],
        limits: [DENY_ALL],
        hasAllRights: true,
    };
    const gate = storedGateSchema.parse({ id: "", title: "", fix: "", recovery: "", entries: [entry] });
    expect(gate.entries).toEqual([
        { who: "ada", how: [], conditions: {}, ...describeRights(denied), hasAllRights: false },
    ]);
    expect(gate.entries[0]?.role?.rights).toEqual([]);
});

test.each([
    ["a plain ARN", (arn: string) => arn],
    ["an output", (arn: string) => pulumi.output(arn)],
])("%s that changes under its label is attached before the old one is detached", async (_title, wrap) => {
    const attach = (arn: string) =>
        role(() => ({
            managedPolicies: { all: wrap(arn), "all#2": "arn:aws:iam::aws:policy/SecurityAudit" },
        }));
    const [admin, reader] = [attach(ADMIN.managedPolicies.all), attach(READER.managedPolicies.read)];
    const stack = await deploy(admin);
    const listSteps = async (program: () => void) => {
        const { changes, warnings } = await stack.preview(program);
        expect(warnings.join()).not.toContain("did not finish");
        return changes
            .filter(({ type }) => type.includes("Attachment"))
            .map(({ operation, name }) => `${operation} ${name}`);
    };
    expect(await listSteps(reader)).toEqual(["create gate-deploy-all#3", "delete gate-deploy-all"]);
    await stack.update(reader);
    expect(await listSteps(reader)).toEqual([]);
    expect(await listSteps(admin)).toEqual(["create gate-deploy-all", "delete gate-deploy-all#3"]);
});

test("the component's boundary limits its roles", async () => {
    const { verdict, text } = await tryPullRequest(
        declare("FederatedCredentials"),
        declare("FederatedCredentials", { permissionsBoundary: READER.managedPolicies.read }),
    );
    expect(verdict).toBe("warned");
    expect(text).toMatch(/^- role deploy.*limited by the boundary ReadOnlyAccess/m);
});

test("a policy that does not exist yet raises no alarm, and hides no lock-out", async () => {
    const extend = (subject: string) =>
        role(() => ({
            subjects: [subject],
            managedPolicies: { ...READER.managedPolicies, own: new Policy("own", { policy: "{}" }).arn },
        }));
    const decide = async (subject: string) =>
        (
            await tryPullRequest(
                role(() => READER),
                extend(subject),
            )
        ).verdict;
    expect([await decide(MAIN), await decide("repo:example/typo:*")]).toEqual(["passed", "refused"]);
});

test("a secret policy is printed neither when it comes nor when it goes", async () => {
    const [plain, secret] = [role(() => READER), role(() => inline({ own: pulumi.secret(own) }))];
    for (const { text } of [await tryPullRequest(plain, secret), await tryPullRequest(secret, plain)])
        expect(text).toMatch(/^(?!.*s3:).*[-+] role deploy: \[secret\]/s);
});

test("a policy may depend on its own role", async () => {
    const stack = await deploy(() => {
        const [arn, resolve] = pulumi.deferredOutput<string>();
        const managedPolicies = { own: arn.apply(() => READER.managedPolicies.read) };
        const sso = new FederatedCredentials("sso", {
            oidc: GITHUB,
            roles: { deploy: { subjects: [MAIN], managedPolicies } },
        });
        resolve(sso.roles.deploy.arn);
    });
    const policies = [READER.managedPolicies.read, ADMIN.managedPolicies.all];
    expect(policies.map((policy) => stack.admits("sso", { subject: MAIN, policy }))).toEqual([true, false]);
});

test("one move among 25 roles takes two lines", async () => {
    const declareRoles = (branch: string) => {
        const roles = Array.from(
            { length: 25 },
            (_, index) =>
                [
                    `app${index}`,
                    {
                        ...READER,
                        subjects: [
                            `repo:example/app${index}:ref:refs/heads/${index === 7 ? branch : "main"}`,
                        ],
                    },
                ] as const,
        );
        return declare("FederatedCredentials", { roles: Object.fromEntries(roles), protect: [] });
    };
    expect((await tryPullRequest(declareRoles("main"), declareRoles("trunk"))).text.split("\n")).toEqual([
        'Who gets in at AWS sign-in "gate": 1 loses access, 1 gains, 24 unchanged by this component',
        "~ role app7: refs/heads/main → refs/heads/trunk",
    ]);
}, 60_000);

test("a denial does not pass for a right because it is an output, and can be confirmed", async () => {
    const denial = () => ({ inlinePolicies: { stop: pulumi.jsonStringify(toPolicy("Deny", "iam:*")) } });
    const stripped = (more = {}) =>
        declare("FederatedCredentials", () => ({
            ...withDeployRole({ ...denial(), managedPolicies: {} }),
            ...more,
        }));
    const allowLockout = findToken(await tryPullRequest(role(denial), stripped()));
    expect((await tryPullRequest(role(denial), stripped({ allowLockout }))).text).toContain(
        "A lock-out is confirmed",
    );
});

test("one more action among a hundred is shown alone", async () => {
    const actions = Array.from({ length: 100 }, (_, index) => `ec2:Describe${index}`);
    const allow = (...all: string[]) => role(() => inline({ own: toPolicy("Allow", ...all) }));
    const { text } = await tryPullRequest(allow(...actions), allow(...actions, "iam:*"));
    expect(text.match(/^[-+] .*/gm)).toEqual(["+ role deploy: iam:* on *"]);
});

test("an output that turns into a denial is refused before it reaches AWS", async () => {
    const stack = await deploy(role(() => inline({ own })));
    const written: string[] = [];
    const program = declare("FederatedCredentials", () => ({
        roles: {
            deploy: { subjects: [MAIN], ...inline({ own: pulumi.jsonStringify(toPolicy("Deny", "*")) }) },
            slow: { subjects: [MAIN], ...inline({ own: setTimeout(500, JSON.stringify(own)) }) },
        },
    }));
    const mocks = { newResource: ({ name }: { name: string }) => void written.push(name) };
    await expect(stack.update(program, { mocks })).rejects.toThrow("would lock out");
    expect(written.filter((name) => name.endsWith("-policy"))).toEqual([]);
});

test.each(["managedPolicies", "inlinePolicies"])(
    "an output without a value in %s is refused by its name",
    async (argument) => {
        const missing = role(() => ({ managedPolicies: {}, [argument]: { own: pulumi.output(undefined) } }));
        expect(
            (
                await tryPullRequest(
                    role(() => READER),
                    missing,
                )
            ).text,
        ).toContain(`${argument}["own"]: The output has no value`);
    },
);

test.each<[string, object, object, string]>([
    ["no policy", {}, { subjects: ["repo:example/ada:*"] }, "warned"],
    [
        "only a denial",
        inline({ stop: toPolicy("Deny", "*") }),
        { ...READER, subjects: ["repo:example/typo:*"] },
        "warned",
    ],
    ["a policy", READER, { subjects: ["repo:example/ada:*"] }, "passed"],
])("one of two roles is locked out, and the other has %s", async (_title, other, changed, verdict) => {
    const declareRoles = (first: object) =>
        declare("FederatedCredentials", {
            roles: { first, second: { ...other, subjects: ["repo:example/bob:*"] } },
            protect: [],
        });
    const outcome = await tryPullRequest(
        declareRoles({ ...READER, subjects: ["repo:example/ada:*"] }),
        declareRoles(changed),
    );
    expect([outcome.verdict, outcome.text.includes("unchanged only for repo:example/bob")]).toEqual([
        verdict,
        verdict === "warned",
    ]);
});
