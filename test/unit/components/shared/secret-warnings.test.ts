/** Warnings, notes and providers' messages about arguments that are secret outputs. */
import { inspect } from "node:util";
import { describe, expect, jest, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { Component } from "../../../../components/shared/component";
import { watchSecrets } from "../../../../components/shared/arguments/secret-values";
import { inform, logError, warn } from "../../../../components/shared/pulumi/warn";
import { createResourceLog } from "../../../../provider/cloudhsm/classes/log";
import { formatRows } from "../../../../provider/shared/access/table";
import { AccountMfa, outscale } from "../../../../sdk";
import { GatewayTls } from "../../../../sdk/kubernetes";
import { deploy, preview } from "../../../../sdk/testing";
import { useQuietConsole } from "../vault/scripted-providers";

useQuietConsole();

type Wrap = (value: string) => pulumi.Output<string>;

const EC = { keyAlgorithm: "EC-P256" } as const;
const metadata = { name: "public", namespace: "infra", uid: "1", generation: 1, resourceVersion: "1" };
const mocks = { newResource: () => ({ state: { metadata } }) };

/** Returns all that the work prints, in order, and its error. */
async function listMessages(work: () => Promise<unknown>): Promise<string[]> {
    const messages: string[] = [];
    for (const method of ["log", "warn", "error"] as const)
        jest.spyOn(console, method).mockImplementation((text: string) => {
            messages.push(text.replace(/^\w+: \[runtime\] /, ""));
        });
    await work().catch((error: unknown) => messages.push(inspect(error)));
    return messages;
}

const gateway = (args: object) => () =>
    new GatewayTls("public", {
        namespace: "infra",
        gatewayClassName: "first",
        issuer: { kind: "ClusterIssuer", name: "letsencrypt" },
        listeners: [{ name: "shop", hostname: "shop.example.org" }],
        waitForReady: false,
        ...args,
    }).urn;

test.each<[string, string, (wrap: Wrap) => Promise<unknown>]>([
    [
        "GatewayTls's new class",
        "hush-class",
        async (wrap) =>
            (await deploy(gateway({}), { mocks })).update(gateway({ gatewayClassName: wrap("hush-class") })),
    ],
    [
        "GatewayTls's former class",
        "hush-class",
        async (wrap) =>
            (await deploy(gateway({ gatewayClassName: wrap("hush-class") }), { mocks })).update(gateway({})),
    ],
    [
        "GatewayTls's wait",
        "hush-space",
        (wrap) => deploy(gateway({ namespace: wrap("hush-space"), waitForReady: true })),
    ],
    [
        "AccountMfa's wide range",
        "192.0.2.",
        (wrap) =>
            preview(() => {
                const backupIpRanges = [wrap("192.0.2.10/24")];
                new AccountMfa("account", { authority: EC, clients: { ada: EC }, backupIpRanges });
            }),
    ],
    [
        "a single rule that would widen the one it adopts",
        "203.0.113.",
        async (wrap) => {
            const office = { ipRanges: ["198.51.100.0/24"], description: "office" };
            let adoptId = "";
            const stack = await deploy(() =>
                new outscale.ApiAccessRule("office", office, { retainOnDelete: true }).id.apply(
                    (id) => (adoptId = id),
                ),
            );
            await stack.update(() => new pulumi.ComponentResource("test:index:Any", "any").urn);
            const args = { ...office, ipRanges: [wrap("203.0.113.0/24")], adoptId };
            await stack.update(() => new outscale.ApiAccessRule("office", args).urn);
        },
    ],
    [
        "a program's own child of AccountMfa",
        "aar-0123456789abcdef0123456789abcdef",
        (wrap) =>
            deploy(() => {
                const parent = new AccountMfa("account", { authority: EC, clients: { ada: EC } });
                const adoptId = wrap("aar-0123456789abcdef0123456789abcdef");
                new outscale.ApiAccessRule("office", { ipRanges: ["198.51.100.0/24"], adoptId }, { parent });
            }),
    ],
    [
        "a CloudHSM resource's note",
        "hush-admin",
        (wrap) =>
            preview(() => {
                createResourceLog("users", { requester: wrap("hush-admin") })("info", "hush-admin signs.");
                return new pulumi.ComponentResource("test:index:Any", "any").urn;
            }),
    ],
])(
    "%s quotes %s unless it is secret",
    async (_title, value, run) => {
        expect((await listMessages(() => run((text) => pulumi.output(text)))).join("\n")).toContain(value);
        const masked = (await listMessages(() => run((text) => pulumi.secret(text)))).join("\n");
        expect(masked).toContain("[secret]");
        expect(masked).not.toContain(value);
    },
    30_000,
);

test("AccountMfa's table keeps the public ranges beside a secret one", async () => {
    const messages = await listMessages(() =>
        deploy(() => {
            const backupIpRanges = [pulumi.secret("192.0.2.10/32"), "198.51.100.7/32"];
            new AccountMfa("account", { authority: EC, clients: { ada: EC }, backupIpRanges });
        }),
    );
    expect(messages.join()).toMatch(/\[secret\][^]*198\.51\.100\.7|198\.51\.100\.7[^]*\[secret\]/);
    expect(messages.join()).not.toContain("192.0.2.10");
}, 30_000);

describe("a component's messages", () => {
    class Example extends Component {
        constructor(getArgs: (self: Example) => object, speak: (self: Example) => unknown) {
            super({ type: "portcullis:index:Example" }, "example");
            watchSecrets(this, { word: pulumi.secret("hush"), ...getArgs(this) });
            speak(this);
        }

        refuse(): void {
            this.createChildContext()
                .guard(() => Promise.reject(new Error("Refused.")))
                .catch(() => undefined);
        }
    }
    const run = (speak: (self: Example) => unknown, getArgs: (self: Example) => object = () => ({})) =>
        listMessages(() => preview(() => new Example(getArgs, speak).urn));

    test.each<[string, (self: Example) => object]>([
        ["is known", () => ({})],
        ["is unknown", () => ({ other: pulumi.secret(pulumi.unknown) })],
        ["never resolves", () => ({ other: pulumi.output(new Promise(() => undefined)) })],
        ["depends on the component", (self) => ({ other: pulumi.secret(self.urn) })],
    ])("are masked and keep their order if another argument %s", async (_title, getArgs) => {
        const speak = async (self: Example) => {
            inform("1 hush", self);
            warn("2 hush", self);
            await Promise.resolve();
            inform("3 hush", self, { isProgress: true });
        };
        expect(await run(speak, getArgs)).toEqual(["1 [secret]", "2 [secret]", "3 [secret]"]);
    });

    test("come before a refusal", async () => {
        const speak = (self: Example) => {
            warn("hush", self);
            self.refuse();
        };
        const messages = await run(speak, () => ({ other: new Promise(() => undefined) }));
        expect(messages).toEqual(["[secret]", expect.stringContaining("Refused.")]);
    });

    test("are masked if they are errors", async () => {
        expect((await run((self) => logError("hush", self)))[0]).toBe("[secret]");
    });

    test("keep the columns of a table, and its masks", async () => {
        const table = (name: string) =>
            formatRows([
                { who: `${name}, ada`, how: "from [secret]" },
                { who: "bob", how: `as ${name}` },
            ]).join("\n");
        const speak = (self: Example) => {
            inform(table("hush"), self);
        };
        expect(await run(speak, () => ({ other: pulumi.secret("secret") }))).toEqual([table("[secret]")]);
    });

    test("all arrive from a large component", async () => {
        const names = Array.from({ length: 500 }, (_, index) => `hush-${index}`);
        const speak = (self: Example) => {
            for (const name of names) warn(name, self);
        };
        expect(await run(speak, () => ({ names: names.map((name) => pulumi.secret(name)) }))).toEqual(
            names.map(() => "[secret]"),
        );
    }, 10_000);
});
