/** Which Certificates a program without `certificates` gets. */
import * as pulumi from "@pulumi/pulumi";
import { expect, test } from "@jest/globals";
import type { GatewayTlsArgs } from "../../../../../components/kubernetes/gateway-tls/args";
import { GatewayTls } from "../../../../../components/kubernetes/gateway-tls/gateway-tls";
import { deploy } from "../../../../../sdk/testing";
import { children } from "../../../../support/shared/components/children";
import { LEAST, refusals } from "../../../../support/kubernetes/gateway-arguments";
import { useQuietConsole } from "../../vault/scripted-providers";

useQuietConsole();

const SHOP = { name: "shop", hostname: "shop.priv.example.org" };
const API = { name: "api", hostname: "api.priv.example.org" };
const from = (listener: typeof SHOP, name: pulumi.Input<string>, ownCertificate = false) => ({
    ...listener,
    tls: { certificateRefs: [{ name }], ownCertificate },
});
const declare = (changes: Partial<GatewayTlsArgs>) => () => {
    new GatewayTls("edge", { ...LEAST, listeners: [SHOP, API], ...changes });
};

const SEPARATE = { "platform-shop-tls": [SHOP], "platform-api-tls": [API] };

test.each<[string, Partial<GatewayTlsArgs>, Record<string, (typeof SHOP)[]>]>([
    ["no setting", {}, SEPARATE],
    ["annotations from an output", { annotations: pulumi.output({ team: "shop" }) }, SEPARATE],
    ["secretPerListener: false", { secretPerListener: false }, { "platform-tls": [SHOP, API] }],
    [
        "one named secret",
        { listeners: [SHOP, from(API, "api")] },
        { "platform-shop-tls": [SHOP], api: [API] },
    ],
    ["one secret for both", { listeners: [from(SHOP, "both"), from(API, "both")] }, { both: [SHOP, API] }],
    [
        "a bought certificate",
        { listeners: [from(SHOP, pulumi.output("bought"), true), API], secretPerListener: false },
        { "platform-tls": [API] },
    ],
    [
        "a declared secret from an output",
        { listeners: [from(SHOP, pulumi.output("shop"))], certificates: { shop: {} } },
        { shop: [SHOP] },
    ],
])("with %s, each issued secret has a Certificate", async (_, changes, expected) => {
    const args = { ...LEAST, listeners: [SHOP, API], ...changes };
    const found = await children((opts) => new GatewayTls("edge", args, opts));
    const specs = Object.entries(expected).map(([secretName, listeners]) =>
        expect.objectContaining({ secretName, dnsNames: listeners.map(({ hostname }) => hostname) }),
    );
    const declared = found
        .filter(({ inputs }) => inputs.kind === "Certificate")
        .map(({ inputs }) => inputs.spec);
    expect(declared).toEqual(expect.arrayContaining(specs));
    expect(declared).toHaveLength(specs.length);
    expect(JSON.stringify(found.find(({ inputs }) => inputs.kind === "Gateway")?.inputs)).not.toContain(
        "cert-manager",
    );
});

test("a secret that only an output names is refused", async () => {
    await expect(deploy(declare({ listeners: [from(SHOP, pulumi.output("shop"))] }))).rejects.toThrow(
        "listeners[0].tls.certificateRefs: The secret's name is an output",
    );
});

test.each(["shop", "platform-shop-tls"])(
    "the secret %s is refused until both listeners name theirs",
    (secret) => {
        expect(refusals({ listeners: [SHOP, from(API, secret)] })).toEqual([
            expect.stringContaining('The listener "shop" or its default secret has this name too'),
        ]);
        expect(refusals({ listeners: [from(SHOP, "platform-shop-tls"), from(API, secret)] })).toEqual([]);
    },
);

test.each<[Partial<GatewayTlsArgs>, Partial<GatewayTlsArgs>]>([
    [{}, { listeners: [from(SHOP, "platform-shop-tls"), API] }],
    [{ secretPerListener: false }, { certificates: { "platform-tls": {} } }],
])(
    "stating a default secret's name changes nothing, and nor does going back: %j",
    async (implied, stated) => {
        const stack = await deploy(declare(implied));
        expect((await stack.preview(declare(stated))).changes).toEqual([]);
        await stack.update(declare(stated));
        expect((await stack.preview(declare(implied))).changes).toEqual([]);
    },
);
