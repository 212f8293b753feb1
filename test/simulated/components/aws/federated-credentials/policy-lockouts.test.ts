/** A preview refuses a lock-out by a policy or a boundary. An update without one fails, and says what it may have written. */
import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, beforeEach, describe, expect, jest, test } from "@jest/globals";
import { Policy } from "@pulumi/aws/iam/policy";
import * as pulumi from "@pulumi/pulumi";
import type { FederatedRoleArgs } from "../../../../../components/aws/federated-credentials/args";
import { FederatedCredentials } from "../../../../../components/aws/federated-credentials/federated-credentials";
import { findStrandedRoles } from "../../../../../components/aws/federated-credentials/stack-policies/stranded-roles";
import { readStoredAccess } from "../../../../../components/shared/access/stored-access";
import { simulate } from "../../../../support/shared/ordinary/simulate";
import { revealSecrets } from "../../../../../sdk/testing/values";
import { deploy, type TestStack } from "../../../../../sdk/testing";

beforeEach(() => {
    // Without an engine, Pulumi prints each table on the console.
    for (const level of ["log", "warn"] as const)
        jest.spyOn(console, level).mockImplementation(() => undefined);
});
afterEach(() => {
    jest.restoreAllMocks();
});

const toDocument = (Effect: string, ...Action: string[]): string =>
    JSON.stringify({ Version: "2012-10-17", Statement: [{ Effect, Action, Resource: "*" }] });
const [FILES, QUEUES] = [toDocument("Allow", "s3:*"), toDocument("Allow", "sqs:*")];
const [NOTHING, ONLY_DENIAL] = [toDocument("Deny", "*"), toDocument("Deny", "s3:DeleteBucket")];
const CALLER = { arn: "arn:aws:sts::123456789012:assumed-role/deploy/it", accountId: "123456789012" };
const HALFWAY = /could lock out a role halfway/;
const LOCKOUT = /lock out (everybody|deploy)/;

const createPolicy = (name: string, policy: pulumi.Input<string>) => new Policy(name, { name, policy });
function federate(deployRole: FederatedRoleArgs, more = {}, opts = {}): void {
    const oidc = { issuer: "https://ci.example.org", clientIds: ["aws"] };
    const roles = { deploy: { subjects: ["main"], ...deployRole } };
    new FederatedCredentials("ci", { oidc, roles, ...more }, opts);
}
const attaching =
    (document: pulumi.Input<string>, more = {}) =>
    () => {
        federate({ managedPolicies: { own: createPolicy("own", document).arn } }, more);
    };
const split = (own: string, next: pulumi.Input<string>) => () => {
    federate({
        managedPolicies: { own: createPolicy("own", own).arn, next: createPolicy("next", next).arn },
    });
};
const inlining =
    (own: string, next: string, more = {}) =>
    () => {
        federate({ inlinePolicies: { own, next, ...more } });
    };

const call = ({ token }: pulumi.runtime.MockCallArgs) =>
    token.endsWith(":getCallerIdentity") ? CALLER : undefined;
const deployAsRole = (program: () => unknown) => deploy(program, { mocks: { call } });

/** Returns the refusal, or "", and the names of what has reached AWS. */
async function update(stack: TestStack, program: () => unknown) {
    const written: string[] = [];
    const newResource = ({ name, type }: pulumi.runtime.MockResourceArgs) => {
        if (type.startsWith("aws:")) written.push(name);
        return undefined;
    };
    const refusal = await stack.update(program, { mocks: { call, newResource } }).then(() => "", String);
    return { refusal: refusal.replaceAll(/\s+/g, " "), written };
}

describe.each<[string, (document: string) => () => unknown]>([
    ["a managed policy", attaching],
    [
        "a boundary",
        (document) => () => {
            const permissionsBoundary = createPolicy("own", document).arn;
            federate({ inlinePolicies: { files: FILES } }, { permissionsBoundary });
        },
    ],
    [
        "a policy that the role has by a literal",
        (document) => () => {
            createPolicy("own", document);
            federate({ managedPolicies: { own: "arn:aws:iam::123456789012:policy/own" } });
        },
    ],
    [
        "a policy without a fixed name that an alias renames",
        (document) => () => {
            const name = document === FILES ? "old" : "own";
            const { arn } = new Policy(name, { policy: document }, { aliases: [{ name: "old" }] });
            federate({ managedPolicies: { own: arn } });
        },
    ],
    [
        "a policy whose label changes with it",
        (document) => () => {
            federate({ managedPolicies: { [`own${document.length}`]: createPolicy("own", document).arn } });
        },
    ],
])("%s", (_kind, declare) => {
    test.each([NOTHING, ONLY_DENIAL])("is refused if it becomes %s", async (document) => {
        const stack = await deployAsRole(declare(FILES));
        await expect(stack.preview(declare(document))).rejects.toThrow(/lock out[^]*Nothing was changed/);
        const { refusal, written } = await update(stack, declare(document));
        expect(refusal).toMatch(LOCKOUT);
        expect(refusal).toMatch(
            /may already have changed the policy "\w+"\. To undo that, deploy the previous/,
        );
        expect(written).toEqual(["own"]);
    });

    test("is written if it only narrows", async () => {
        const stack = await deployAsRole(declare(FILES));
        expect(await update(stack, declare(toDocument("Allow", "s3:Get*")))).toEqual({
            refusal: "",
            written: ["own"],
        });
    });
});

test("the preview's value of `allowLockout` lets the update write the policy", async () => {
    const stack = await deployAsRole(attaching(FILES));
    const refusal = await stack.preview(attaching(NOTHING), { mocks: { call } }).then(() => "", String);
    const allowLockout = /from-\w+/.exec(refusal)?.[0];
    expect(await update(stack, attaching(NOTHING, { allowLockout }))).toEqual({
        refusal: "",
        written: ["own"],
    });
});

test("a secret document is refused, and not printed", async () => {
    const stack = await deployAsRole(attaching(pulumi.secret(FILES)));
    const { refusal, written } = await update(stack, attaching(pulumi.secret(ONLY_DENIAL)));
    expect([refusal, written]).toEqual([expect.stringMatching(LOCKOUT), ["own"]]);
    expect(refusal).not.toContain("s3:");
});

test("of two roles, only the one that does not deploy may lose all rights", async () => {
    const declare = (own: string, other: string) => () => {
        const toRole = (name: string, document: string) => ({
            subjects: [name],
            managedPolicies: { own: createPolicy(name, document).arn },
        });
        federate({}, { roles: { deploy: toRole("own", own), other: toRole("other", other) } });
    };
    const stack = await deployAsRole(declare(FILES, FILES));
    expect(await update(stack, declare(NOTHING, FILES))).toEqual({
        refusal: expect.stringContaining("Pulumi itself uses this access"),
        written: ["own"],
    });
    expect(await update(stack, declare(FILES, NOTHING))).toEqual({ refusal: "", written: ["other"] });
});

test("a role does not get a new boundary that leaves it nothing", async () => {
    const declare = (document?: string) => () => {
        const more = document && { permissionsBoundary: createPolicy("limit", document).arn };
        federate({ inlinePolicies: { files: FILES } }, more);
    };
    const stack = await deployAsRole(declare());
    expect(await update(stack, declare(QUEUES))).toEqual({
        refusal: expect.stringMatching(
            /would lock out everybody\. (Its policies are|The role "deploy" is) unchanged/,
        ),
        written: ["limit"],
    });
    expect(await update(stack, declare(FILES))).toEqual({ refusal: "", written: ["limit", "ci-deploy"] });
});

test("a policy that the component waits for fails the update too", async () => {
    const declare = (document: string) => () => {
        const policy = createPolicy("own", document);
        federate({ managedPolicies: { own: policy.arn } }, {}, { dependsOn: policy });
    };
    const stack = await deployAsRole(declare(FILES));
    expect(await update(stack, declare(NOTHING))).toEqual({
        refusal: expect.stringMatching(LOCKOUT),
        written: ["own"],
    });
    expect(await update(stack, declare(QUEUES))).toEqual({ refusal: "", written: ["own"] });
});

describe("the deployer's right to write policies", () => {
    const [BOTH, IAM] = [toDocument("Allow", "s3:*", "iam:*"), toDocument("Allow", "iam:*")];
    const withParts = (parts: object, ...more: object[]): string =>
        JSON.stringify({
            Version: "2012-10-17",
            Statement: [{ Effect: "Allow", Resource: "*", ...parts }, ...more],
        });
    const Condition = { StringEquals: { "aws:ResourceTag/team": "a" } };
    const IF_TAGGED = withParts({ Action: "iam:*", Condition });
    const DENIAL = { Effect: "Deny", Action: "iam:*", Resource: "*" };
    const FOREIGN = { managedPolicies: { own: "arn:aws:iam::123456789012:policy/of-another-stack" } };
    const ENDS = /might no longer write its own policies.*From the role "deploy": - iam:PutRole/;
    const preview = async (stack: TestStack, program: () => unknown): Promise<string> =>
        (await stack.preview(program, { mocks: { call } }).then(() => "", String)).replaceAll(/\s+/g, " ");
    const having =
        (role: FederatedRoleArgs, more = {}) =>
        () => {
            federate(role, more);
        };
    const fromAws = (name: string) => having({ managedPolicies: { own: `arn:aws:iam::aws:policy/${name}` } });
    const boundedByAws = (name: string) =>
        having({ inlinePolicies: { own: BOTH } }, { permissionsBoundary: `arn:aws:iam::aws:policy/${name}` });
    const bounded = (limit: string) => () => {
        federate(
            { inlinePolicies: { own: BOTH } },
            { permissionsBoundary: createPolicy("limit", limit).arn },
        );
    };

    test.each([
        ["leaves a policy of the stack", attaching(BOTH), attaching(FILES)],
        ["leaves an inline policy", inlining(BOTH, QUEUES), inlining(FILES, QUEUES)],
        ["goes with AdministratorAccess", fromAws("AdministratorAccess"), fromAws("PowerUserAccess")],
        ["is denied", attaching(BOTH), attaching(withParts({ Action: "*" }, DENIAL))],
        ["is left out by NotAction", attaching(BOTH), attaching(withParts({ NotAction: "IAM:*" }))],
        [
            "is left out by NotResource",
            attaching(BOTH),
            attaching(withParts({ Action: "*", Resource: undefined, NotResource: "arn:aws:iam::*" })),
        ],
        [
            "is only about others",
            attaching(BOTH),
            attaching(withParts({ Action: "iam:*", Resource: "arn:aws:iam::*:*/app-*" })),
        ],
        ["leaves the boundary", bounded(BOTH), bounded(FILES)],
        [
            "cannot lift the boundary",
            bounded(BOTH),
            bounded(toDocument("Allow", "s3:*", "iam:PutRolePolicy")),
        ],
        [
            "is outside a boundary of AWS's",
            having({ inlinePolicies: { own: BOTH } }),
            boundedByAws("PowerUserAccess"),
        ],
        ["gets a condition", attaching(BOTH), attaching(IF_TAGGED)],
        [
            "is denied under a condition",
            attaching(BOTH),
            attaching(withParts({ Action: "*" }, { ...DENIAL, Condition })),
        ],
        [
            "may be in a policy from elsewhere, which goes",
            having(FOREIGN),
            having({ inlinePolicies: { own: FILES } }),
        ],
        [
            "is denied beside a policy from elsewhere",
            having(FOREIGN),
            having({ ...FOREIGN, inlinePolicies: { own: withParts(DENIAL) } }),
        ],
        ["had a condition", attaching(IF_TAGGED), attaching(FILES)],
    ])("does not end for good: it %s", async (_case, before, after) => {
        const stack = await deployAsRole(before);
        expect(await preview(stack, after)).toMatch(ENDS);
        const { refusal, written } = await update(stack, after);
        expect([refusal, written.filter((name) => name.startsWith("ci-"))]).toEqual([
            expect.stringMatching(ENDS),
            [],
        ]);
        await expect((await deploy(before)).update(after)).resolves.toBeUndefined();
    });

    test("may leave a role once another has deployed", async () => {
        const declare = (own: string) => () => {
            const toRole = (name: string, policy: string) => ({
                subjects: [name],
                inlinePolicies: { policy },
            });
            federate({}, { roles: { deploy: toRole("main", own), next: toRole("next", IAM) } });
        };
        const stack = await deployAsRole(declare(BOTH));
        const asNext = {
            mocks: {
                call: (args: pulumi.runtime.MockCallArgs) =>
                    call(args) && { ...CALLER, arn: CALLER.arn.replace("deploy", "next") },
            },
        };
        await expect(stack.update(declare(FILES), asNext)).rejects.toThrow(/first\s+deploy\s+once\s+as/);
        await stack.update(declare(BOTH), asNext);
        await expect(stack.update(declare(FILES), asNext)).resolves.toBeUndefined();
    });

    test("ends for good with the preview's value of `allowLockout`", async () => {
        const stack = await deployAsRole(attaching(BOTH));
        const allowLockout = /from-\w+/.exec(await preview(stack, attaching(FILES)))?.[0];
        expect(await update(stack, attaching(FILES, { allowLockout }))).toEqual({
            refusal: "",
            written: ["own"],
        });
    });

    test.each([
        ["policies of the stack", split],
        ["inline policies", inlining],
    ])("is guarded in %s when the role deploys for the first time", async (_kind, declare) => {
        const stack = await deploy(declare(BOTH, QUEUES));
        const moved = declare(toDocument("Allow", "s3:*", "sqs:*"), IAM);
        expect(await preview(stack, moved)).toMatch(HALFWAY);
    });

    test("does not depend on a condition while it moves", async () => {
        const declare = (own: string) => () => {
            federate({
                managedPolicies: { own: createPolicy("own", own).arn },
                inlinePolicies: own === BOTH ? {} : { iam: IAM },
            });
        };
        expect(await preview(await deployAsRole(declare(BOTH)), declare(IF_TAGGED))).toMatch(HALFWAY);
    });

    test("is not refused halfway after the policy is written, which would leave it there", async () => {
        const declare =
            (own: string, inlinePolicies = {}) =>
            () => {
                const policy = createPolicy("own", own);
                federate({ managedPolicies: { own: policy.arn }, inlinePolicies }, {}, { dependsOn: policy });
            };
        const stack = await deployAsRole(declare(BOTH));
        expect((await update(stack, declare(FILES))).refusal).toMatch(ENDS);
        const { refusal, written } = await update(
            stack,
            declare(toDocument("Allow", "iam:Put*"), { iam: IAM }),
        );
        expect([refusal, written]).toEqual(["", ["own", "ci-deploy-iam-policy"]]);
    });

    test.each([
        ["policies of the stack", split],
        ["inline policies", inlining],
    ])("moves between deployed %s in two steps only", async (_kind, declare) => {
        const stack = await deployAsRole(declare(BOTH, QUEUES));
        await expect(stack.preview(declare(FILES, IAM))).rejects.toThrow(
            /- iam:PutRolePolicy on arn:aws:iam::\d+:role\/deploy, with/,
        );
        expect((await update(stack, declare(BOTH, IAM))).refusal).toBe("");
        expect((await update(stack, declare(FILES, IAM))).refusal).toBe("");
    });

    test.each([
        ["policies of the stack", split],
        ["inline policies", inlining],
    ])("may stay while both of two %s change", async (_kind, declare) => {
        const stack = await deployAsRole(declare(BOTH, QUEUES));
        expect((await update(stack, declare(IAM, FILES))).refusal).toBe("");
    });

    test.each([
        ["a new policy has it too", {}, { added: IAM }],
        ["a policy that is removed last has it too", { dropped: IAM }, {}],
    ])("may move between inline policies if %s", async (_case, before, after) => {
        const stack = await deployAsRole(inlining(BOTH, QUEUES, before));
        expect((await update(stack, inlining(FILES, IAM, after))).refusal).toBe("");
    });

    test("does not move between inline policies in an update without a preview either", async () => {
        const stack = await deployAsRole(inlining(BOTH, QUEUES));
        expect(await update(stack, inlining(FILES, IAM))).toEqual({
            refusal: expect.stringMatching(HALFWAY),
            written: [],
        });
    });

    test("ends the update although the state that it reads has the written policy already", async () => {
        const declare =
            (own: string, isDeclared = true) =>
            () => {
                const { arn } = createPolicy("own", own);
                if (isDeclared) federate({ managedPolicies: { own: arn } });
            };
        const { state } = await simulate(new Map(), declare(BOTH));
        const { state: written } = await simulate(new Map(), declare(FILES, false));
        const children = [...state.values()].map((each) => ({
            ...each,
            outputs: revealSecrets(each.outputs),
            formerName: undefined,
            secretNames: [],
            suffix: each.name.slice("ci-".length),
        }));
        const [policy] = [...written.values()].filter(({ name }) => name === "own");
        const stored = [{ arn: policy?.outputs.arn, document: FILES }];
        const { recorded = [] } = readStoredAccess(children, undefined);
        const roles = { deploy: { inline: { own: FILES } } };
        const find = (gates: typeof recorded) =>
            findStrandedRoles(children, stored, { roles, rewritten: {}, isPending: false }, gates).flatMap(
                ({ items }) => items,
            );
        expect(find([])).toEqual([]);
        expect(find(recorded)).toContainEqual(expect.stringContaining("iam:PutRolePolicy"));
    });

    test("does not leave a policy of the stack before it is in its new place", async () => {
        const stack = await deployAsRole(attaching(BOTH));
        await expect(stack.preview(split(FILES, IAM))).rejects.toThrow(HALFWAY);
        expect((await update(stack, split(BOTH, IAM))).refusal).toBe("");
        expect(await update(stack, split(FILES, IAM))).toEqual({ refusal: "", written: ["own"] });
    });

    test.each([
        ["stays while other rights move", split(IAM, FILES)],
        [
            "has a denial of something else",
            attaching(withParts({ Action: "*" }, { ...DENIAL, Action: "iam:CreateUser" })),
        ],
        [
            "has a denial for other roles",
            attaching(withParts({ Action: "*" }, { ...DENIAL, Resource: "arn:aws:iam::*:role/admin" })),
        ],
        [
            "gets a boundary that it may lift",
            bounded(toDocument("Allow", "s3:*", "iam:DeleteRolePermissionsBoundary")),
        ],
        ["gets AdministratorAccess as its boundary", boundedByAws("AdministratorAccess")],
        ["keeps one of its ways", attaching(toDocument("Allow", "iam:CreatePolicyVersion"))],
        [
            "moves out of a policy that is deleted last",
            () => {
                federate({ inlinePolicies: { own: BOTH } });
            },
        ],
    ])("passes if it %s", async (_case, program) => {
        expect((await update(await deployAsRole(attaching(BOTH)), program)).refusal).toBe("");
    });

    const beside =
        (own: string, other: string, more = {}) =>
        () => {
            federate({ managedPolicies: { own: createPolicy("own", own).arn, other }, ...more });
        };
    const FULL_ACCESS = "arn:aws:iam::aws:policy/IAMFullAccess";

    test.each([FULL_ACCESS, "arn:aws:iam::123456789012:policy/of-another-stack"])(
        "moves to %s in two steps only",
        async (arn) => {
            const stack = await deployAsRole(attaching(BOTH));
            await expect(stack.preview(beside(FILES, arn))).rejects.toThrow(HALFWAY);
            expect((await update(stack, beside(BOTH, arn))).refusal).toBe("");
            expect((await update(stack, beside(FILES, arn))).refusal).toBe("");
        },
    );

    test("may move at once beside IAMFullAccess", async () => {
        const stack = await deployAsRole(beside(BOTH, FULL_ACCESS));
        const moved = beside(FILES, FULL_ACCESS, { inlinePolicies: { iam: IAM } });
        expect((await update(stack, moved)).refusal).toBe("");
    });

    test.each([
        ["app-*", expect.stringMatching(HALFWAY)],
        ["de*", ""],
    ])("only stays if it is about the role itself: %s", async (pattern, refusal) => {
        const narrow = withParts({
            Action: "iam:*",
            Resource: [`arn:aws:iam::*:role/${pattern}`, "arn:aws:iam::*:policy/*"],
        });
        expect(await preview(await deployAsRole(attaching(BOTH)), split(narrow, IAM))).toEqual(refusal);
    });

    test("may move at once in a role that does not deploy", async () => {
        const stack = await deploy(attaching(BOTH));
        await expect(stack.update(split(FILES, IAM))).resolves.toBeUndefined();
    });
});

test.each([
    [["ci-*"], expect.stringMatching(/would lock out deploy.*the session name "it".*keep that session name/)],
    [["ci-*", "i?"], ""],
])("the deployer's role keeps the name of its session: %j", async (sessionNames, refusal) => {
    const declare =
        (more = {}) =>
        () => {
            federate({ inlinePolicies: { files: FILES }, ...more });
        };
    expect((await update(await deployAsRole(declare()), declare({ sessionNames }))).refusal).toEqual(refusal);
});

describe("a role that has rights before and after the update", () => {
    const BOTH = toDocument("Allow", "s3:*", "sqs:*");
    const bounding =
        (policy: string, limit: string, name = "limit") =>
        () => {
            const permissionsBoundary = createPolicy(name, limit).arn;
            federate({ managedPolicies: { own: createPolicy("own", policy).arn } }, { permissionsBoundary });
        };
    const boundingInline = (policy: string, limit: string) => () => {
        federate(
            { inlinePolicies: { own: policy } },
            { permissionsBoundary: createPolicy("limit", limit).arn },
        );
    };
    const movingInline = (own: string) => () => {
        federate({
            managedPolicies: { own: createPolicy("own", own).arn },
            inlinePolicies: { files: FILES },
        });
    };
    const handingOver = (own: string) => () => {
        const other = { subjects: ["other"], managedPolicies: { own: createPolicy("own", own).arn } };
        federate({}, { roles: { deploy: { subjects: ["main"], inlinePolicies: { files: FILES } }, other } });
    };

    test.each([
        ["to a new policy", attaching(FILES), split(ONLY_DENIAL, FILES), split(FILES, FILES)],
        ["to a new inline policy", attaching(FILES), movingInline(ONLY_DENIAL), movingInline(FILES)],
        ["to a deployed policy", split(FILES, ONLY_DENIAL), split(ONLY_DENIAL, FILES), split(FILES, FILES)],
        [
            "between inline policies",
            inlining(FILES, ONLY_DENIAL),
            inlining(ONLY_DENIAL, FILES),
            inlining(FILES, FILES),
        ],
        ["with its boundary", bounding(FILES, FILES), bounding(QUEUES, QUEUES), bounding(BOTH, BOTH)],
        [
            "with another boundary",
            bounding(FILES, FILES),
            bounding(QUEUES, QUEUES, "next"),
            bounding(BOTH, BOTH),
        ],
        [
            "inline with its boundary",
            boundingInline(FILES, FILES),
            boundingInline(QUEUES, QUEUES),
            boundingInline(BOTH, BOTH),
        ],
        [
            "out of a policy that goes to another role",
            attaching(FILES),
            handingOver(ONLY_DENIAL),
            handingOver(FILES),
        ],
    ])("is never without any while they move %s", async (_case, before, after, between) => {
        const stack = await deploy(before);
        await expect(stack.preview(after)).rejects.toThrow(/the role "deploy":\s+- all of its rights/);
        expect((await update(stack, between)).refusal).toBe("");
        expect((await update(stack, after)).refusal).toBe("");
    });

    test("is never without any while it also gives up its rights in IAM", async () => {
        const stack = await deploy(attaching(toDocument("Allow", "*")));
        await expect(stack.preview(split(ONLY_DENIAL, FILES))).rejects.toThrow(/- all of its rights/);
    });

    test("must have its new statements in a boundary that it leaves", async () => {
        const stack = await deploy(bounding(FILES, FILES));
        const refusal = await stack.preview(attaching(QUEUES)).then(() => "", String);
        expect(refusal).toMatch(/could lock out a role halfway[^]*also\s+in\s+today's\s+boundary/);
        expect(refusal).not.toMatch(LOCKOUT);
        expect((await update(stack, bounding(BOTH, BOTH))).refusal).toBe("");
        expect((await update(stack, attaching(QUEUES))).refusal).toBe("");
    });

    test("keeps a policy that is rewritten and detached at once, until it has the new one", async () => {
        const stack = await deploy(attaching(FILES));
        const next = () => {
            createPolicy("own", ONLY_DENIAL);
            federate({ managedPolicies: { next: createPolicy("next", sleep(100, FILES)).arn } });
        };
        await expect(stack.preview(next)).rejects.toThrow(HALFWAY);
    });

    test.each([
        ["two policies swap their statements", split(FILES, QUEUES), split(QUEUES, FILES)],
        ["two inline policies swap theirs", inlining(FILES, QUEUES), inlining(QUEUES, FILES)],
        ["a policy is split", attaching(BOTH), split(FILES, QUEUES)],
        ["a policy and its boundary both narrow", bounding(BOTH, BOTH), bounding(FILES, FILES)],
        ["it gets another boundary", bounding(FILES, BOTH), bounding(FILES, FILES, "next")],
    ])("passes if %s", async (_case, before, after) => {
        const stack = await deployAsRole(before);
        await stack.preview(after);
        expect((await update(stack, after)).refusal).toBe("");
    });

    test("may be without any if `allowLockout` confirms it", async () => {
        const declare =
            (more = {}) =>
            () => {
                const [own, next] = [createPolicy("own", ONLY_DENIAL).arn, createPolicy("next", FILES).arn];
                federate({ managedPolicies: { own, next } }, more);
            };
        const stack = await deploy(attaching(FILES));
        const allowLockout = /from-\w+/.exec(await stack.preview(declare()).then(() => "", String))?.[0];
        expect((await update(stack, declare({ allowLockout }))).refusal).toBe("");
    });
});
