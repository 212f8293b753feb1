/** What a gate does if the engine skips, replaces or fails a grant. test/rehearsal/shared/engine-options has the real engine. */
import { afterEach, describe, expect, jest, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { ACCESS_PROPERTIES } from "../../../../../components/shared/grants/grant-values";
import { SIGNATURE_KEY } from "../../../../../provider/engine/state/exported-state";
import { findHoldings } from "../../../../../provider/engine/state/stack-export";
import { deploy, type TestStack } from "../../../../../sdk/testing";
import { Run } from "../../../../../sdk/testing/run";
import {
    ADMIN,
    declare,
    GITHUB,
    GROUPS,
    MAIN,
    ROLES,
    tryChange,
    useGates,
    withDeployRole,
    withWorkloads,
    type Changes,
    type Kind,
} from "./programs";

useGates();

/** Gives resource options to the children whose types match. */
const withOptions = (types: RegExp, options: pulumi.CustomResourceOptions) => ({
    transformations: [
        ({ type, props, opts }: pulumi.ResourceTransformationArgs) =>
            types.test(type) ? { props, opts: { ...opts, ...options } } : undefined,
    ],
});
const skipping = (types: RegExp) => withOptions(types, { ignoreChanges: ACCESS_PROPERTIES });
const federate = (changes: Changes = {}, opts = {}) => declare("FederatedCredentials", changes, "gate", opts);
const readRecord = ({ resources }: TestStack) =>
    resources.find(({ name }) => name === "gate-access")?.outputs;
const isUnfinished = (stack: TestStack) =>
    stack.resources.find(({ name }) => name === "gate-attempt")?.outputs.number !==
    readRecord(stack)?.attempt;
const allow = (Action: string, Resource: pulumi.Input<string> = "*") => ({
    Version: "2012-10-17",
    Statement: [{ Effect: "Allow", Action, Resource }],
});
const LEAVER = withDeployRole({ subjects: [MAIN, "repo:example/leaver:*"] });

describe("a grant that keeps its old outputs", () => {
    const withPolicy = (action: string) => () =>
        withDeployRole({ inlinePolicies: { work: pulumi.output(allow(action)) } });
    const withClients = (...more: string[]) => ({
        oidc: { ...GITHUB, clientIds: [...GITHUB.clientIds, ...more] },
    });
    const withReader = (other: string) => ({ readers: { master: "cluster-master", other } });

    test.each<[Kind, RegExp, Changes, Changes]>([
        ["FederatedCredentials", /:Role$/, LEAVER, {}],
        ["FederatedCredentials", /:Role$/, withDeployRole({ allowSessionTags: true }), {}],
        ["FederatedCredentials", /:OpenIdConnectProvider$/, withClients("old"), withClients()],
        ["FederatedCredentials", /:RolePolicy$/, withPolicy("s3:*"), withPolicy("s3:Get*")],
        [
            "HsmCluster",
            /IngressRule$/,
            ...(["sg-0b", "sg-0c"].map((other) => ({
                clientSecurityGroupIds: { runner: "sg-0a", other },
            })) as [object, object]),
        ],
        ["SshKeyRotation", /:RolePolicy$/, withReader("leaver"), withReader("joiner")],
        ["SshCertificates", /:Function$/, { principals: ["ec2-user", "root"] }, {}],
        ["VaultAccess", /:AuthBackendRole$/, withWorkloads({ policies: ["shop-read", "more"] }), {}],
        [
            "VaultAccess",
            /:Group$/,
            { groups: { ...GROUPS, developers: { policies: ["read-secrets", "more"] } } },
            {},
        ],
        [
            "VaultPki",
            /:AuthBackendRole$/,
            { certManager: { boundCidrs: ["10.0.0.0/20", "10.9.0.0/20"] } },
            {},
        ],
    ])("keeps the record of %s as it is: %s", async (kind, types, before, after) => {
        const stack = await deploy(declare(kind, before));
        const { access } = readRecord(stack) ?? {};
        const partial = declare(kind, after, "gate", skipping(types));
        expect((await tryChange(stack, partial)).text).toContain("does not count as finished");
        await stack.update(partial);
        await stack.update(partial);
        expect(readRecord(stack)?.access).toEqual(access);
        expect(isUnfinished(stack)).toBe(true);
        await stack.update(declare(kind, after));
        expect(readRecord(stack)?.access).not.toEqual(access);
        expect(isUnfinished(stack)).toBe(false);
    });

    test("stops the run before another grant is deleted", async () => {
        const stack = await deploy(federate());
        const merged = { roles: { deploy: { ...ADMIN, subjects: [MAIN, ...ROLES.plan.subjects] } } };
        await expect(stack.update(federate(merged, skipping(/:Role$/)))).rejects.toThrow(
            /leaves out the change of gate-deploy \(assumeRolePolicy\), so it stops/,
        );
        await stack.update(federate(merged));
    });

    test("is found if a right only moves between policies, which leaves the gate as it is", async () => {
        const [files, queues] = [allow("s3:*"), allow("sqs:*")];
        const both = { ...files, Statement: [...files.Statement, ...queues.Statement] };
        const partial = (inlinePolicies: object) =>
            federate(withDeployRole({ inlinePolicies }), skipping(/:RolePolicy$/));
        const stack = await deploy(partial({ files, queues }));
        await expect(stack.update(partial({ queues: both }))).rejects.toThrow("so it stops");
        await stack.update(partial({ files, queues: both }));
        expect(isUnfinished(stack)).toBe(true);
    });

    test("is refused at preview if another policy of its role changes, but not for one of another role", async () => {
        const transformations = [
            (child: pulumi.ResourceTransformationArgs) =>
                child.name === "gate-deploy-b-policy" ? skipping(/./).transformations[0]?.(child) : undefined,
        ];
        const partial = (a: string, b: string, other: string) => {
            const deployer = { ...ROLES.deploy, inlinePolicies: { a: allow(a), b: allow(b) } };
            return federate(
                { roles: { deploy: deployer, plan: { ...ROLES.plan, inlinePolicies: { a: allow(other) } } } },
                { transformations },
            );
        };
        const stack = await deploy(partial("iam:*", "s3:*", "sqs:*"));
        await expect(stack.preview(partial("s3:*", "iam:*", "sqs:*"))).rejects.toThrow(
            "changes a grant beside it",
        );
        expect((await tryChange(stack, partial("iam:*", "kms:*", "sns:*"))).verdict).toBe("warned");
    });

    test("is found if the run writes another of its properties", async () => {
        const stack = await deploy(federate(LEAVER));
        const bounded = { permissionsBoundary: "arn:aws:iam::123456789012:policy/boundary" };
        await stack.update(federate(bounded, withOptions(/:Role$/, { ignoreChanges: ["assumeRolePolicy"] })));
        expect(JSON.stringify(readRecord(stack))).toContain("leaver");
    });

    test("stops the run if it is new, and so does not exist", async () => {
        const stack = await deploy(federate());
        const newResource = ({ name }: pulumi.runtime.MockResourceArgs) =>
            name === "gate-audit" ? { id: "" } : undefined;
        const added = federate({ roles: { ...ROLES, audit: { subjects: ["repo:example/bob:*"] } } });
        await expect(stack.update(added, { mocks: { newResource } })).rejects.toThrow(
            "change of gate-audit, so it stops",
        );
    });

    test("keeps a secret subject out of the record's plain part", async () => {
        const secret = () => withDeployRole({ subjects: [MAIN, pulumi.secret("repo:example/leaver:*")] });
        const stack = await deploy(federate(secret));
        await stack.update(federate({}, skipping(/:Role$/)));
        expect(JSON.stringify(readRecord(stack)?.secretAccess)).toContain("leaver");
        expect(JSON.stringify(readRecord(stack)?.access)).not.toContain("leaver");
    });

    test("is finished if the provider only respells it, however it does so", async () => {
        const newResource = ({ type, inputs }: pulumi.runtime.MockResourceArgs) =>
            type.endsWith(":Role")
                ? {
                      state: {
                          assumeRolePolicy: btoa(
                              String((inputs as Record<string, unknown>).assumeRolePolicy),
                          ),
                      },
                  }
                : undefined;
        const stack = await deploy(federate(LEAVER), { mocks: { newResource } });
        await stack.update(federate());
        expect(isUnfinished(stack)).toBe(false);
        expect(JSON.stringify(readRecord(stack))).not.toContain("leaver");
    });

    test("is finished if the provider takes the new input for the old one in another spelling", async () => {
        const state = { assumeRolePolicy: "as the service spells it" };
        const newResource = ({ type }: pulumi.runtime.MockResourceArgs) =>
            type.endsWith(":Role") ? { state } : undefined;
        const stack = await deploy(federate(LEAVER), { mocks: { newResource } });
        // The mocks export the state from before the run, so it takes a second one.
        await stack.update(federate());
        await stack.update(federate());
        expect(isUnfinished(stack)).toBe(false);
    });

    test("fails the run if the engine cannot return them", async () => {
        const stack = await deploy(federate(LEAVER));
        const program = () => {
            type Request = { getArgs(): { toJavaScript(): { urn?: string } } };
            const monitor = pulumi.runtime.getMonitor() as unknown as {
                invoke: (request: Request, reply: (error: Error) => void) => void;
            };
            const invoke = monitor.invoke.bind(monitor);
            monitor.invoke = (request, reply) => {
                if (request.getArgs().toJavaScript().urn?.endsWith("::gate-deploy"))
                    reply(new Error("It is busy."));
                else invoke(request, reply);
            };
            federate({}, skipping(/:Role$/))();
        };
        await expect(stack.update(program)).rejects.toThrow("It is busy.");
    });

    test("is not remembered by a digest in plain state", async () => {
        const calls = jest.spyOn(Run.prototype, "finish");
        await deploy(federate());
        const { resources } = await (calls.mock.results[0]?.value as ReturnType<Run["finish"]>);
        calls.mockRestore();
        expect(resources.find(({ name }) => name === "gate")?.outputs.grantDigests).toHaveProperty([
            SIGNATURE_KEY,
        ]);
    });
});

type Inputs = Record<string, unknown>;
const register = Reflect.get(Run.prototype, "register");

/** Rewrites inputs as an engine's transform does, unseen by the program. */
function transformInputs(rewrite: (inputs: Inputs, type: string) => Inputs | undefined): void {
    jest.spyOn(Run.prototype, "register").mockImplementation(function (this: Run, declared, old) {
        const inputs = { ...declared.inputs, ...rewrite(declared.inputs, declared.type) };
        return register.call(this, { ...declared, inputs }, old);
    });
}

/** Leaves the stack as a release would that stored no digests. */
async function forgetInputs(stack: TestStack, program: () => void): Promise<void> {
    const component = pulumi.ComponentResource.prototype as unknown as {
        registerOutputs: (outputs: Promise<Inputs>) => void;
    };
    const { registerOutputs } = component;
    const omitting = jest.spyOn(component, "registerOutputs").mockImplementation(function (
        this: object,
        outputs,
    ) {
        registerOutputs.call(
            this,
            Promise.resolve(outputs).then((all) => ({ ...all, grantDigests: undefined })),
        );
    });
    await stack.update(program);
    omitting.mockRestore();
}

const rewriteStatements = (rewrite: (statements: object[]) => object[]) => (inputs: Inputs, type: string) => {
    if (!type.endsWith(":RolePolicy") || !String(inputs.policy).startsWith("{")) return undefined;
    const { Statement } = JSON.parse(String(inputs.policy)) as { Statement: object[] };
    return { policy: JSON.stringify({ Version: "2012-10-17", Statement: rewrite(Statement) }) };
};

describe.each<[string, (inputs: Inputs, type: string) => Inputs | undefined]>([
    [
        "adds a condition to each statement",
        rewriteStatements((all) => all.map((each) => ({ ...each, Condition: { Bool: { tls: "true" } } }))),
    ],
    ["narrows each resource", rewriteStatements((all) => all.map((each) => ({ ...each, Resource: "own" })))],
    ["drops a statement", rewriteStatements((all) => all.slice(1))],
    [
        "puts a prefix before names",
        ({ name }, type) => (/:Role(Policy)?$/.test(type) ? { name: `team-${String(name)}` } : undefined),
    ],
])("a transform that %s", (_title, rewrite) => {
    afterEach(() => void jest.restoreAllMocks());
    const declareRoles = (actions: Record<string, string[]>, opts = {}) => {
        const roles = Object.entries(actions).map(([name, each]) => {
            const Statement = (action: string) => ["iam:*", action].flatMap((one) => allow(one).Statement);
            const policies = each.map(
                (action, index) => [`p${index}`, { ...allow(action), Statement: Statement(action) }] as const,
            );
            return [
                name,
                { subjects: [`repo:example/${name}:*`], inlinePolicies: Object.fromEntries(policies) },
            ] as const;
        });
        return federate({ roles: { ...ROLES, ...Object.fromEntries(roles) } }, opts);
    };
    const FIRST = { one: ["s3:*", "kms:*"], two: ["sqs:*"] };
    const expectFinished = async (stack: TestStack, program: () => void) => {
        expect((await tryChange(stack, program)).text).not.toContain("leaves out");
        await stack.update(program);
        expect(isUnfinished(stack)).toBe(false);
    };

    test("lets every ordinary change finish", async () => {
        transformInputs(rewrite);
        const stack = await deploy(declareRoles(FIRST));
        await expectFinished(stack, declareRoles(FIRST));
        await expectFinished(stack, declareRoles({ ...FIRST, three: ["sqs:*"] }));
        const changed = declareRoles({ ...FIRST, one: ["sns:*", "kms:*"] });
        await expectFinished(stack, changed);
        await expectFinished(stack, declareRoles({ one: ["sns:*"] }));
    });

    test("lets the first update after an upgrade finish", async () => {
        transformInputs(rewrite);
        const stack = await deploy(declareRoles(FIRST));
        await forgetInputs(stack, declareRoles(FIRST));
        const changed = declareRoles({ one: FIRST.one, three: FIRST.two });
        await expectFinished(stack, changed);
    });

    test("lets a policy finish whose input had failed in the last update", async () => {
        transformInputs(rewrite);
        const withQueue = (arn: unknown) => () =>
            withDeployRole({ inlinePolicies: { work: allow("sqs:*", pulumi.output(arn as string)) } });
        const stack = await deploy(federate(withQueue("jobs")));
        await stack.update(federate(withQueue(pulumi.unknown), skipping(/:RolePolicy$/)));
        await expectFinished(stack, federate(withQueue("jobs")));
    });

    test("does not hide a change that is left out", async () => {
        transformInputs(rewrite);
        const stack = await deploy(declareRoles(FIRST));
        const changed = { ...FIRST, two: ["sns:*"] };
        await stack.update(declareRoles(changed, skipping(/:RolePolicy$/)));
        await stack.update(declareRoles(changed, skipping(/:RolePolicy$/)));
        expect(JSON.stringify(readRecord(stack))).not.toContain("sns:*");
        await expectFinished(stack, declareRoles(changed));
    });
});

describe("a replacement", () => {
    const replacing = (types: RegExp) => withOptions(types, { replaceOnChanges: ["*"] });

    test.each<[Kind, RegExp, Changes]>([
        ["FederatedCredentials", /:Role$/, { ...LEAVER, deletionProtection: false }],
        ["VaultAccess", /:AuthBackendRole$/, withWorkloads({ policies: ["shop-read", "more"] })],
        ["VaultPki", /:AuthBackendRole$/, { certManager: { boundCidrs: ["10.0.0.0/20", "10.9.0.0/20"] } }],
        ["SshCertificates", /:Invocation$/, { authorities: ["2026", "2027"] }],
    ])("of a grant by itself is refused for %s", async (kind, types, change) => {
        const stack = await deploy(declare(kind));
        expect(await tryChange(stack, declare(kind, change, "gate", replacing(types)))).toEqual({
            verdict: "refused",
            text: expect.stringContaining("deleting one deletes both"),
        });
        expect((await tryChange(stack, declare(kind, change))).verdict).not.toBe("refused");
    });

    test.each<[string, Kind, RegExp, Changes, Changes]>([
        [
            "a generated name",
            "SshKeyRotation",
            /:RolePolicy$/,
            {},
            { kmsKeyArn: "arn:aws:kms:eu-west-3:123456789012:key/0a" },
        ],
        [
            "another name",
            "VaultAccess",
            /^$/,
            {},
            {
                groups: {
                    ...GROUPS,
                    developers: { ...GROUPS.developers, name: "other" },
                },
                protect: [],
            },
        ],
        [
            "another path",
            "FederatedCredentials",
            /:Role$/,
            { deletionProtection: false },
            { roles: { ...ROLES, plan: { ...ROLES.plan, path: "/ci/" } }, deletionProtection: false },
        ],
    ])("passes with %s", async (_title, kind, types, before, after) => {
        const stack = await deploy(declare(kind, before));
        const { changes } = await stack.preview(declare(kind, after, "gate", replacing(types)));
        expect(changes.map(({ operation }) => operation)).toContain("replace");
    });

    test("is told from the creation of a grant that a refresh has found deleted", async () => {
        const stack = await deploy(federate());
        const isReplaced = jest.spyOn(Run.prototype, "isReplaced").mockReturnValue(false);
        const { verdict } = await tryChange(stack, federate(LEAVER, replacing(/:Role$/)));
        isReplaced.mockRestore();
        expect(verdict).toBe("passed");
    });

    test("is not previewed for an attachment whose ARN is unknown", async () => {
        const stack = await deploy(federate());
        const unknown = () => withDeployRole({ managedPolicies: { all: pulumi.output(pulumi.unknown) } });
        const { changes } = await stack.preview(federate(unknown, replacing(/Attachment$/)));
        expect(changes.map(({ name }) => name)).toEqual(["gate-access"]);
    });

    test("that is half done shows in the state's export, which hands over no secret", () => {
        const inputs = { role: "deploy", policy: { [SIGNATURE_KEY]: "secret", ciphertext: "v1:" } };
        expect(
            findHoldings(["urn"], [{ urn: "urn", type: "", inputs, pendingReplacement: true }]),
        ).toMatchObject({
            urn: { isDeleted: true, inputs: '{"role":"deploy","policy":null}' },
        });
    });
});

describe("`pulumi:autonaming` without a random part", () => {
    const configure = (providers = {}) => ({
        config: { "pulumi:autonaming": { mode: "verbatim", providers } },
    });
    const POLICY = "aws:iam/rolePolicy:RolePolicy";
    const readers = (other: string) => ({ readers: { master: "cluster-master", other } });

    test.each<[Kind, object, object, object, string]>([
        [
            "SshKeyRotation",
            readers("old"),
            readers("new"),
            { aws: { resources: { [POLICY]: { mode: "default" } } } },
            `providers: { aws: { resources: { "${POLICY}": { mode: default } } } }`,
        ],
        [
            "AccountMfa",
            {},
            { backupIpRanges: ["192.0.2.11/32"] },
            { "pulumi-nodejs": { mode: "default" } },
            "providers: { pulumi-nodejs: { mode: default } }",
        ],
    ])(
        "refuses only the change of %s that would delete first",
        async (kind, before, after, exempt, printed) => {
            const stack = await deploy(declare(kind, before), configure());
            await stack.update(
                declare(kind, { ...before, ...(kind === "AccountMfa" && { deletionProtection: true }) }),
            );
            await expect(stack.update(declare(kind, after))).rejects.toThrow(printed);
            await stack.update(declare(kind, after), configure(exempt));
        },
    );

    test("refuses in a preview whatever else replaces a grant with a generated name", async () => {
        const stack = await deploy(declare("SshKeyRotation"), configure());
        const change = { kmsKeyArn: "arn:aws:kms:eu-west-3:123456789012:key/0a" };
        const replacing = withOptions(/:RolePolicy$/, { replaceOnChanges: ["*"] });
        await expect(stack.preview(declare("SshKeyRotation", change, "gate", replacing))).rejects.toThrow(
            /would delete .*gate-reader-master.* before the replacement exists/s,
        );
    });

    test("lets grants come, go and change in place", async () => {
        const stack = await deploy(federate(LEAVER), configure());
        const change = federate({ roles: { deploy: ROLES.deploy, audit: ROLES.plan } });
        expect((await tryChange(stack, change)).verdict).not.toBe("refused");
        await stack.update(change);
    });
});

describe("an update in which the question who deploys fails", () => {
    const mocks = {
        call({ token }: pulumi.runtime.MockCallArgs) {
            if (token.endsWith(":getCallerIdentity")) throw new Error("STS is unavailable.");
            return undefined;
        },
    };
    const open = { protect: [] };
    const MOVED = { ...open, ...withDeployRole({ subjects: ["repo:example/other:*"] }) };

    test("refuses a lock-out of any role until it is confirmed, and passes the rest", async () => {
        const stack = await deploy(federate(open), { mocks });
        await stack.update(federate(open));
        await stack.update(federate({ ...open, ...LEAVER }));
        await stack.update(federate(open));
        expect((await tryChange(stack, federate(MOVED))).verdict).not.toBe("refused");
        const refusal = await stack.update(federate(MOVED)).then(() => "", String);
        expect(refusal).toMatch(/lock out deploy.*may be using this access/s);
        await stack.update(
            federate({ ...MOVED, allowLockout: /allowLockout:\s+"(.+?)"/.exec(refusal)?.[1] }),
        );
    });

    test("protects only the last deployer, if there is one", async () => {
        const call = () => ({ arn: "arn:aws:sts::123456789012:assumed-role/plan/run" });
        const stack = await deploy(federate(open), { mocks: { call } });
        await stack.update(federate(MOVED), { mocks });
        expect(JSON.stringify(readRecord(stack))).toContain("example/other");
    });
});

test("a policy whose input has failed counts as the deployed one in an update", async () => {
    const withQueue = (arn: unknown) => () =>
        withDeployRole({ inlinePolicies: { work: allow("sqs:*", pulumi.output(arn as string)) } });
    const stack = await deploy(federate(withQueue("arn:aws:sqs:eu-west-3:123456789012:jobs")));
    const { access } = readRecord(stack) ?? {};
    await stack.update(federate(withQueue(pulumi.unknown), skipping(/:RolePolicy$/)));
    expect(readRecord(stack)?.access).toEqual(access);
});
