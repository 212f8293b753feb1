/** An update without a preview refuses a lock-out before it writes a policy of the stack, or sets a boundary. */
import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, beforeEach, describe, expect, jest, test } from "@jest/globals";
import { Policy } from "@pulumi/aws/iam/policy";
import * as pulumi from "@pulumi/pulumi";
import type { FederatedRoleArgs } from "../../../../../components/aws/federated-credentials/args";
import { FederatedCredentials } from "../../../../../components/aws/federated-credentials/federated-credentials";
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
    test.each([NOTHING, ONLY_DENIAL])("is not written if it becomes %s", async (document) => {
        const stack = await deployAsRole(declare(FILES));
        const { refusal, written } = await update(stack, declare(document));
        expect(refusal).toMatch(LOCKOUT);
        expect(refusal).toContain('The policy "own" is unchanged');
        expect(written).toEqual([]);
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

test("a secret document is held, and not printed", async () => {
    const stack = await deployAsRole(attaching(pulumi.secret(FILES)));
    const { refusal, written } = await update(stack, attaching(pulumi.secret(ONLY_DENIAL)));
    expect([refusal, written]).toEqual([expect.stringMatching(LOCKOUT), []]);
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
        written: [],
    });
    expect(await update(stack, declare(FILES, NOTHING))).toEqual({ refusal: "", written: ["other"] });
});

test("a policy may keep only a denial if its rights move to one that is known later", async () => {
    const stack = await deployAsRole(attaching(FILES));
    const { refusal, written } = await update(stack, () => {
        const next = createPolicy("next", sleep(100, FILES)).arn;
        federate({ managedPolicies: { own: createPolicy("own", ONLY_DENIAL).arn, next } });
    });
    expect([refusal, written]).toEqual(["", ["next", "own", "ci-deploy-next"]]);
});

test("a role does not get a new boundary that leaves it nothing", async () => {
    const declare = (document?: string) => () => {
        const more = document && { permissionsBoundary: createPolicy("limit", document).arn };
        federate({ inlinePolicies: { files: FILES } }, more);
    };
    const stack = await deployAsRole(declare());
    expect(await update(stack, declare(QUEUES))).toEqual({
        refusal: expect.stringContaining('The role "deploy" is unchanged'),
        written: ["limit"],
    });
    expect(await update(stack, declare(FILES))).toEqual({ refusal: "", written: ["limit", "ci-deploy"] });
});

test("a policy that the component waits for is judged by the state alone", async () => {
    const declare = (document: string) => () => {
        const policy = createPolicy("own", document);
        federate({ managedPolicies: { own: policy.arn } }, {}, { dependsOn: policy });
    };
    const stack = await deployAsRole(declare(FILES));
    expect(await update(stack, declare(NOTHING))).toEqual({
        refusal: expect.stringContaining("Take the policy out of the component's `dependsOn`"),
        written: [],
    });
    expect(await update(stack, declare(QUEUES))).toEqual({ refusal: "", written: ["own"] });
}, 60_000);

describe("the deployer's right to write policies", () => {
    const [BOTH, IAM] = [toDocument("Allow", "s3:*", "iam:*"), toDocument("Allow", "iam:*")];
    const split = (own: string, next: string) => () => {
        federate({
            managedPolicies: { own: createPolicy("own", own).arn, next: createPolicy("next", next).arn },
        });
    };

    test("does not leave a policy of the stack before it is in its new place", async () => {
        const stack = await deployAsRole(attaching(BOTH));
        await expect(stack.preview(split(FILES, IAM))).rejects.toThrow(/role that deploys halfway/);
        expect(await update(stack, split(FILES, IAM))).toEqual({
            refusal: expect.stringContaining("role that deploys halfway"),
            written: ["next"],
        });
        expect((await update(stack, split(BOTH, IAM))).refusal).toBe("");
        expect(await update(stack, split(FILES, IAM))).toEqual({ refusal: "", written: ["own"] });
    });

    test.each([
        ["stays while other rights move", split(IAM, FILES)],
        ["ends for good", attaching(FILES)],
        [
            "moves out of a policy that is deleted last",
            () => {
                federate({ inlinePolicies: { own: BOTH } });
            },
        ],
    ])("passes if it %s", async (_case, program) => {
        expect((await update(await deployAsRole(attaching(BOTH)), program)).refusal).toBe("");
    });

    test("may move at once in a role that does not deploy", async () => {
        const stack = await deploy(attaching(BOTH));
        await expect(stack.update(split(FILES, IAM))).resolves.toBeUndefined();
    });
});
