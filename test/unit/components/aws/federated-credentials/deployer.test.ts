/** Which AWS provider is asked who deploys, and when the identity provider is registered before the verdict. */
import { expect, test } from "@jest/globals";
import { Provider } from "@pulumi/aws/provider";
import * as pulumi from "@pulumi/pulumi";
import { describeGate } from "../../../../../components/aws/federated-credentials/access";
import { createRoleLookup } from "../../../../../components/aws/federated-credentials/deployer";
import { reviewAccess } from "../../../../../provider/shared/access/review";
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
function ask(
    change: object,
    deployedProvider: string,
    isDeclared = false,
    inProgram: string[] = [],
    lastProvider?: string,
) {
    return withLocalStorage(async () => {
        await pulumi.runtime.setMocks({
            newResource: () => ({ id: "id", state: {} }),
            call: ({ provider }) => ({
                arn: `arn:aws:sts::123456789012:assumed-role/${provider?.split("::").at(-2) ?? "default"}/run`,
            }),
        });
        const monitor = pulumi.runtime.getMonitor() as unknown as {
            invoke: (request: { getTok(): string; getProvider(): string }, reply: Reply) => void;
        };
        const invoke = monitor.invoke.bind(monitor);
        const registered = { provider: CHOSEN };
        monitor.invoke = (request, reply) => {
            if (request.getProvider().endsWith("::none"))
                reply({ details: `unknown provider '${request.getProvider()}'` });
            else if (request.getTok() !== "pulumi:pulumi:getResource") invoke(request, reply);
            else reply(null, { getReturn: () => ({ toJavaScript: () => registered }) });
        };
        const parent = new pulumi.ComponentResource("test:index:Program", "program");
        for (const name of inProgram) new Provider(name, {}, { parent });
        const options = { parent, ...(isDeclared && { provider: new Provider("declared") }) };
        const child = new Child("aws:iam/samlProvider:SamlProvider", "child", {}, options);
        const deployed = { name: deployedProvider, urn: "", type: "", types: "", outputs: {} };
        const lookup = createRoleLookup({ readResources: () => Promise.resolve([deployed]) }, () => child);
        let isReleased = false;
        void lookup.childReleased.then(() => (isReleased = true));
        const { current, unknown, provider } = await lookup.findCurrent(
            { ...UNCHANGED, ...change },
            lastProvider,
        );
        if (unknown === undefined) return { role: current, isReleased, provider };
        const deployer = { ...lookup, current, unknown };
        const { refusal } = reviewAccess({ ...UNCHANGED, ...change, deployer });
        return { role: unknown.fix, isReleased, refusal: refusal?.message };
    });
}

test.each([
    ["a first deployment", { deployed: [] }],
    ["an unchanged program", {}],
    ["a subject's removal", { deployed: describeSignIn(["main", "old"]) }],
])("%s asks the provider that the engine has chosen", async (_title, change) => {
    expect(await ask(change, "default_7_48_0", true)).toEqual({
        role: "transform",
        isReleased: true,
        provider: CHOSEN,
    });
});

test.each([
    ["a new client ID", NEW_CLIENT],
    ["a lock-out", LOCKOUT],
    ["a confirmed lock-out", { ...LOCKOUT, allowLockout }],
])("%s holds the identity provider back, and starts no unused default provider", async (_title, change) => {
    expect(await ask(change, "default_7_48_0")).toEqual({ role: "default", isReleased: false });
    expect(await ask(change, "transform", true)).toEqual({ role: "declared", isReleased: false });
    for (const name of ["transform", "default-account", "default_account"])
        expect(await ask(change, name)).toMatchObject({
            role: expect.stringContaining("`providers`"),
            isReleased: false,
        });
});

const ROLE_REMOVAL = { deployed: describeSignIn(["main"], ["aws"], ["old"]) };

test("a role's removal only lets the identity provider go first if its AWS provider is in doubt", async () => {
    expect(await ask(ROLE_REMOVAL, "default_7_48_0")).toEqual({ role: "default", isReleased: false });
    expect(await ask(ROLE_REMOVAL, "transform")).toEqual({
        role: "transform",
        isReleased: true,
        provider: CHOSEN,
    });
});

test("if no provider can be asked, a role's removal is refused, and a subject's is not", async () => {
    const narrowing = { deployed: describeSignIn(["main", "old"]) };
    const refuse = async (change: object) => (await ask({ ...change, ...NEW_CLIENT }, "transform")).refusal;
    const refusal = await refuse(ROLE_REMOVAL);
    expect(refusal).toMatch(/lock out old.*may be using.*separate\s+updates/s);
    const token = /allowLockout: "(.+?)"/.exec(String(refusal))?.[1];
    expect(await refuse({ ...ROLE_REMOVAL, allowLockout: token })).toBeUndefined();
    expect(await refuse(narrowing)).toBeUndefined();
});

test("while the identity provider changes, the deployed provider is asked if there is only one", async () => {
    const unknown = expect.stringContaining("`providers`");
    expect((await ask(NEW_CLIENT, "prod", false, ["prod"])).role).toBe("prod");
    expect((await ask(NEW_CLIENT, "prod", false, ["audit", "prod"])).role).toBe("prod");
    expect((await ask(NEW_CLIENT, "prod", false, ["audit"])).role).toEqual(unknown);
    // The provider may be waiting for one of the new roles.
    expect((await ask({ deployed: [], protect: ["nobody"] }, "prod", false, ["prod"])).role).toEqual(unknown);
});

test.each([
    ["the program has it", ["audit", "transform"]],
    ["only the engine has it, as in the plugin", []],
])("a transform's last provider is asked, and not the default one, if %s", async (_title, inProgram) => {
    expect(await ask(NEW_CLIENT, "default_7_48_0", false, inProgram, CHOSEN)).toEqual({
        role: "transform",
        isReleased: false,
        provider: CHOSEN,
    });
});

test("an update that moves from the default provider to a transform asks the new one", async () => {
    expect((await ask(ROLE_REMOVAL, "default_7_48_0", false, ["transform"])).role).toBe("transform");
});

test("a denial for a role that may be deploying says how to find out, too", async () => {
    const describeRights = (clientIds: string[], rights: string[]) =>
        describeSignIn(["main"], clientIds, ["old"]).map((gate) => ({
            ...gate,
            entries: gate.entries.map((entry) =>
                entry.groups?.includes("old") ? { ...entry, rights } : entry,
            ),
        }));
    const change = {
        deployed: describeRights(["aws"], ["* on *"]),
        planned: describeRights(["aws", "other"], []),
    };
    const { refusal } = await ask(change, "transform");
    expect(refusal).toMatch(/lock out old.*`providers`/s);
});

test("an update that moves from a transform to `providers` asks the new provider", async () => {
    expect(await ask(NEW_CLIENT, "transform", true, ["transform"], CHOSEN)).toEqual({
        role: "declared",
        isReleased: false,
    });
});
