/** What a program declares that has chosen the plugin. */
import * as pulumi from "@pulumi/pulumi";
import * as state from "@pulumi/pulumi/runtime/state";
import { expect, test } from "@jest/globals";
import { usesPlugin } from "../../../../provider/engine/classes/plugin";
import { Ca } from "../../../../provider/outscale/classes/ca";

// Pulumi's own function, which its types leave out.
const { withLocalStorage } = state as unknown as { withLocalStorage<T>(work: () => Promise<T>): Promise<T> };

interface Declared {
    readonly type: string;
    readonly name: string;
    readonly inputs: Readonly<Record<string, unknown>>;
    readonly provider: string | undefined;
}

/** What two authorities declare with a configuration, the stack itself aside. Other tests of the process see none of it. */
function declaredWith(config: Readonly<Record<string, string>>): Promise<readonly Declared[]> {
    return withLocalStorage(async () => {
        const declared: Declared[] = [];
        await pulumi.runtime.setMocks({
            newResource({ type, name, inputs, provider }) {
                const given = inputs as Readonly<Record<string, unknown>>;
                declared.push({ type, name, inputs: given, provider });
                return { id: name, state: given };
            },
            call: () => ({}),
        });
        pulumi.runtime.setAllConfig({ ...config });
        await pulumi.runtime.runInPulumiStack(async () => {
            const made = ["one", "two"].map((name) => new Ca(name, { caPem: "pem" }));
            await Promise.all(made.map(({ urn }) => new Promise((resolve) => urn.apply(resolve))));
            return {};
        });
        return declared.filter(({ type }) => type !== "pulumi:pulumi:Stack");
    });
}

test("nothing of the plugin unless it is chosen", async () => {
    const declared = await declaredWith({ "outscale:region": "eu-west-2" });
    expect(declared.map(({ type }) => type)).toEqual(Array(2).fill("pulumi-nodejs:dynamic/outscale:Ca"));
});

test("no choice but true and false", async () => {
    const chosen = (choice: string) =>
        withLocalStorage(() => {
            pulumi.runtime.setAllConfig({ "portcullis:plugin": choice });
            return Promise.resolve().then(usesPlugin);
        });
    expect(await chosen("true")).toBe(true);
    expect(await chosen("false")).toBe(false);
    await expect(chosen("yes")).rejects.toThrow(
        'Invalid value "yes" for portcullis:plugin in the configuration. Use true or false.',
    );
});

test("Pulumi's own provider where the settings are the plugin's own", async () => {
    const declared = await declaredWith({ "portcullis:plugin": "true", "portcullis:region": "eu-west-2" });
    expect(declared.map(({ type, provider }) => [type, provider])).toEqual(
        Array(2).fill(["portcullis:outscale:Ca", ""]),
    );
    expect(declared[0]?.inputs).not.toHaveProperty("__provider");
});

test("one provider with all settings where some have other names; the plugin's own come first", async () => {
    const declared = await declaredWith({
        "portcullis:plugin": "true",
        "portcullis:region": "us-east-2",
        "portcullis:vaultCaCert": "vault.pem",
        "outscale:region": "eu-west-2",
        "outscale:profile": "robot",
    });
    const [provider, ...resources] = declared;
    expect(provider).toMatchObject({ type: "pulumi:providers:portcullis", name: "portcullis" });
    const secret = (value: string) => expect.objectContaining({ value }) as unknown;
    expect(provider?.inputs).toEqual({
        region: secret("us-east-2"),
        profile: secret("robot"),
        vaultCaCert: secret("vault.pem"),
    });
    expect(resources).toHaveLength(2);
    for (const { provider: used } of resources)
        expect(used).toContain("pulumi:providers:portcullis::portcullis");
});

test("where a process only constructs components, each has one provider in place of a disabled default", async () => {
    const providers: Record<string, string | undefined> = {};
    await withLocalStorage(async () => {
        await pulumi.runtime.setMocks({
            newResource({ type, name, provider }) {
                if (type.endsWith(":Ca")) providers[name] = provider?.split("::")[3];
                return { id: name, state: {} };
            },
            call: () => ({}),
        });
        pulumi.runtime.setAllConfig({
            "portcullis:plugin": "true",
            "pulumi:disable-default-providers": '["*"]',
        });
        const authorities = ["a", "b"].flatMap((name) => {
            const outer = new pulumi.ComponentResource("acme:index:Outer", name);
            const inner = new pulumi.ComponentResource(
                "acme:index:Inner",
                `${name}-inner`,
                {},
                { parent: outer },
            );
            return [inner, outer].map(
                (parent, index) => new Ca(`${name}${index}`, { caPem: "pem" }, { parent }),
            );
        });
        await Promise.all(authorities.map(({ urn }) => new Promise((resolve) => urn.apply(resolve))));
    });
    const [a, b] = ["a-portcullis-stack-settings", "b-portcullis-stack-settings"];
    expect(providers).toEqual({ a0: a, a1: a, b0: b, b1: b });
});
