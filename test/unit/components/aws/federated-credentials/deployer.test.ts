/** Which AWS provider is asked who deploys, and when the identity provider is registered before the verdict. */
import { setImmediate } from "node:timers/promises";
import { describe, expect, test } from "@jest/globals";
import { Provider } from "@pulumi/aws/provider";
import * as pulumi from "@pulumi/pulumi";
import { describeGate } from "../../../../../components/aws/federated-credentials/access";
import { createRoleLookup } from "../../../../../components/aws/federated-credentials/deployer";
import { findDeployers, type DeployerLookup } from "../../../../../components/shared/access/deployer";
import { resolveUrn } from "../../../../../components/shared/arguments/plain-values";
import { reviewAccess } from "../../../../../provider/shared/access/review";
import { deploy } from "../../../../../sdk/testing";
import { withLocalStorage } from "../../../../../sdk/testing/sdk-internals";

class Child extends pulumi.CustomResource {}
type Reply = (error: object | null, response?: object) => void;

const describeSignIn = (subjects: string[], clientIds = ["aws"], others: string[] = []) => [
    describeGate("ci", { oidc: { issuer: "https://ci.example.org", clientIds } }, [
        { name: "deploy", subjects },
        ...others.map((name) => ({ name, subjects })),
    ]),
];
const UNCHANGED = {
    deployed: describeSignIn(["main"]),
    planned: describeSignIn(["main"]),
    protect: [],
    allowLockout: undefined,
    secretRevision: 0,
    now: new Date(),
};
const CHOSEN = "urn:pulumi:prod::ci::pulumi:providers:aws::transform::id";
const NEW_CLIENT = { planned: describeSignIn(["main"], ["aws", "other"]) };
const LOCKOUT = { planned: describeSignIn(["misspelt"]) };
const allowLockout = /allowLockout: "(.+?)"/.exec(
    String(reviewAccess({ ...UNCHANGED, ...LOCKOUT }).refusal),
)?.[1];

/** Each provider runs as the role of its own name. The engine has given the child the provider "transform". */
function ask(change: object, deployedProvider: string, isDeclared = false, inProgram: string[] = []) {
    return withLocalStorage(async () => {
        await pulumi.runtime.setMocks({
            newResource: () => ({ id: "id", state: {} }),
            call: ({ provider }) => ({
                accountId: provider?.split("::").at(-2) ?? "default",
                arn: `arn:aws:sts::123456789012:assumed-role/${provider?.split("::").at(-2) ?? "default"}/run`,
            }),
        });
        const monitor = pulumi.runtime.getMonitor() as unknown as {
            invoke: (request: { getTok(): string }, reply: Reply) => void;
        };
        const invoke = monitor.invoke.bind(monitor);
        const registered = { provider: CHOSEN };
        monitor.invoke = (request, reply) => {
            if (request.getTok() !== "pulumi:pulumi:getResource") invoke(request, reply);
            else reply(null, { getReturn: () => ({ toJavaScript: () => registered }) });
        };
        const parent = new pulumi.ComponentResource("test:index:Program", "program");
        for (const name of inProgram) new Provider(name, {}, { parent });
        const options = { parent, ...(isDeclared && { provider: new Provider("declared") }) };
        const child = new Child("aws:iam/samlProvider:SamlProvider", "child", {}, options);
        const deployed = { name: deployedProvider, urn: "", type: "", types: "", outputs: {} };
        const lookup = createRoleLookup(
            { readResources: () => Promise.resolve([deployed]) },
            () => child,
            parent,
        );
        const steps: string[] = [];
        void lookup.childReleased.then(() => steps.push("child"));
        if ("heldArn" in change) {
            const provider = await lookup.findAwsProvider(change.heldArn as string | undefined);
            return [...steps, provider ? (await resolveUrn(provider.urn)).split("::").at(-1) : "default"];
        }
        const startChange = async (_part: string, likely?: { current: string | undefined }) => {
            if (likely?.current === "declared" && "locksOutLikely" in change) return false;
            await setImmediate();
            steps.push("attempt");
            return true;
        };
        const { current, isUnknown } = await lookup.findCurrent({ ...UNCHANGED, ...change }, startChange);
        return [...steps, isUnknown ? "unknown" : current];
    });
}

const ROLE_REMOVAL = { deployed: describeSignIn(["main"], ["aws"], ["old"]) };

test.each([
    ["a first deployment", { deployed: [] }],
    ["an unchanged program", {}],
    ["a subject's removal", { deployed: describeSignIn(["main", "old"]) }],
])("%s asks the provider that the engine has chosen", async (_title, change) => {
    expect(await ask(change, "default_7_48_0", true)).toEqual(["child", "transform"]);
});

test.each([
    ["a new client ID", NEW_CLIENT],
    ["a role's removal", ROLE_REMOVAL],
    ["a lock-out", LOCKOUT],
    ["a confirmed lock-out", { ...LOCKOUT, allowLockout }],
])("%s asks a stack's only provider, and holds the identity provider back", async (_title, change) => {
    expect(await ask(change, "default_7_48_0")).toEqual(["default"]);
    expect(await ask(change, "declared", true)).toEqual(["declared"]);
});

describe.each([
    ["a transform has chosen it", "transform", false, []],
    ["its name only looks like the default one's", "default_account", false, []],
    ["the program has added one", "default_7_48_0", false, ["transform"]],
    ["the program still declares the last one", "prod", false, ["prod"]],
    ["a transform may override the options", "declared", true, ["transform"]],
])("if the provider is in doubt because %s", (_title, ...stack) => {
    test("the engine names it", async () => {
        expect(await ask(ROLE_REMOVAL, ...stack)).toEqual(["child", "transform"]);
    });

    test("the attempt is stored before the identity provider changes", async () => {
        const change = { ...ROLE_REMOVAL, ...NEW_CLIENT };
        expect(await ask(change, ...stack)).toEqual(["attempt", "child", "transform"]);
    });

    test.each([
        LOCKOUT,
        { ...LOCKOUT, allowLockout },
        { planned: describeSignIn(["main"], ["other"]) },
        { ...ROLE_REMOVAL, protect: ["old"] },
    ])("a lock-out registers nothing, and starts no unused provider (%#)", async (change) => {
        const inUse: Record<string, string> = { default_7_48_0: "default", declared: "declared" };
        expect(await ask(change, ...stack)).toEqual([inUse[stack[0]] ?? "unknown"]);
    });
});

test("the identity provider waits if only a role with a second issuer would keep its access", async () => {
    const provider = { oidc: { issuer: "https://other.example.org", clientIds: ["aws"] } };
    const withClients = (...clientIds: string[]) => [
        describeGate("ci", { oidc: { issuer: "https://ci.example.org", clientIds } }, [
            { name: "deploy", subjects: ["main"] },
            { name: "other", subjects: ["main"], provider },
        ]),
    ];
    const change = (...ids: string[]) =>
        ask({ deployed: withClients("aws"), planned: withClients(...ids) }, "declared", true, ["audit"]);
    expect(await change("new")).toEqual(["unknown"]);
    expect(await change("aws", "new")).toEqual(["attempt", "child", "transform"]);
});

test("the identity provider stays as it is if the provider in the options shows a lock-out", async () => {
    const change = { ...ROLE_REMOVAL, ...NEW_CLIENT, locksOutLikely: true };
    expect(await ask(change, "declared", true, ["audit"])).toEqual(["declared"]);
});

test.each([
    ["old", []],
    ["deploy", ["deploy"]],
])("if %s probably deploys the removal of old, the early attempts remember %j", async (current, expected) => {
    const remembered: unknown[] = [];
    const change = { ...UNCHANGED, ...ROLE_REMOVAL };
    const baseline = { ...change, unsettled: undefined, children: [], attempt: undefined, recordedNumber: 0 };
    const lookup: DeployerLookup = {
        ...createRoleLookup({ readResources: () => Promise.resolve([]) }, () => undefined as never),
        findCurrent: (_change, start) => start("it", { current }).then(() => ({ current })),
    };
    await deploy(async () => {
        const parent = new pulumi.ComponentResource("test:index:Gate", "gate");
        await findDeployers(lookup, baseline, change, parent, (stored) =>
            Promise.resolve(remembered.push(stored?.own.identity ?? "nobody")),
        );
    });
    expect(remembered.slice(-1)).toEqual(expected);
});

test("a refusal names each role that may be deploying, and what has gone ahead", () => {
    const lookup = createRoleLookup({ readResources: () => Promise.resolve([]) }, () => undefined as never);
    const change = {
        ...UNCHANGED,
        ...ROLE_REMOVAL,
        deployer: { ...lookup, current: undefined, isUnknown: true },
    };
    expect(reviewAccess(change).refusal?.message).toMatch(/lock out old. Nothing was changed.*may be using/s);
    const { refusal } = reviewAccess({ ...change, outcome: "Only the identity provider may have changed" });
    expect(refusal?.message).toMatch(/lock out old. Only the identity provider/);
});

test.each([
    ["the only provider", "default_7_48_0", [], undefined, ["default"]],
    [
        "the engine's choice, if the identity provider may go first",
        "transform",
        ["transform"],
        undefined,
        ["child", "transform"],
    ],
    [
        "the provider of the ARN's account otherwise",
        "audit",
        ["audit", "prod"],
        "arn:aws:iam::prod:x",
        ["prod"],
    ],
    ["the default one if no other has that account", "audit", ["audit"], "arn:aws:iam::prod:x", ["default"]],
])("what is adopted is read with %s", async (_title, deployed, inProgram, heldArn, steps) => {
    expect(await ask({ heldArn }, deployed, false, inProgram)).toEqual(steps);
});
