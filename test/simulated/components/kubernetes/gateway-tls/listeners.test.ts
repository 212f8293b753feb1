/** Tests that GatewayTls takes Gateway API's listeners as they are, and adds certificates only where they are needed. */
import { describe, expect, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { GatewayTls } from "../../../../../sdk/kubernetes";
import { deploy } from "../../../../../sdk/testing";
import {
    declareObjects,
    LEAST,
    one,
    PLAIN,
    refusals,
    route,
    RULE,
    UNCERTIFIED,
} from "../../../../support/kubernetes/gateway-arguments";
import { useQuietConsole } from "../../../../unit/components/vault/scripted-providers";

const { issuer: _, ...BARE } = { ...LEAST, listeners: [...LEAST.listeners] };
const [SHOP] = LEAST.listeners;
const HTTP = { name: "plain", protocol: "HTTP" };
const SAME = { namespaces: { from: "Same" } };
const declare = (changes: object) => declareObjects({ ...BARE, issuer: PLAIN, ...changes });
const program = (changes: object) => () => {
    new GatewayTls("edge", { ...BARE, issuer: PLAIN, ...changes });
};
const use = (...names: string[]) => ({ certificateRefs: names.map((name) => ({ name })) });
const inNamespaces = (...values: string[]) => ({
    matchExpressions: [{ key: "kubernetes.io/metadata.name", operator: "In", values }],
});
const ANY = {
    listeners: [{ name: "any", tls: use("a", "b") }],
    certificates: { a: { dnsNames: ["a.example.org"] }, b: { dnsNames: ["b.example.org"] } },
};

useQuietConsole();

test("a Gateway without TLS needs no issuer, and each route has its listener's kind", async () => {
    const objects = await declareObjects({ ...BARE, ...UNCERTIFIED });
    expect(
        Object.values(objects)
            .map(({ kind }) => kind)
            .sort(),
    ).toEqual(["Gateway", "HTTPRoute", "TCPRoute", "TLSRoute", "UDPRoute"]);
    const [plain, through, tcp, udp] = UNCERTIFIED.listeners;
    expect(objects.gateway?.spec.listeners).toEqual([
        {
            ...plain,
            port: 80,
            allowedRoutes: { namespaces: { from: "Selector", selector: plain?.allowedRoutes } },
        },
        { ...through, allowedRoutes: SAME },
        tcp,
        { ...udp, allowedRoutes: SAME },
    ]);
});

test("only listeners that terminate TLS have certificates, alerts and secrets", async () => {
    const listeners = [...UNCERTIFIED.listeners, { ...SHOP, tls: { mode: pulumi.output("Terminate") } }];
    const stack = await deploy(program({ listeners, alerts: {} }));
    const find = (suffix: string) => stack.resources.filter(({ type }) => type.endsWith(suffix));
    expect(find(":Certificate").map(({ name }) => name)).toEqual(["edge-certificate-shop"]);
    expect(find(":PrometheusRule")[0]?.inputs).toMatchObject({
        spec: { groups: [{ name: "platform-shop-tls" }] },
    });
    expect(find(":GatewayTls")[0]?.outputs).toMatchObject({
        secretNames: ["platform-shop-tls"],
        hostNames: ["*.internal", SHOP.hostname],
    });
    expect(await stack.preview(program({ listeners, alerts: {} }))).toMatchObject({ warnings: [] });
});

test("each secret of a listener gets a certificate, and the controller may hold yours", async () => {
    const tls = { options: { "example.org/certificate": "shop" } };
    const listeners = [
        { ...SHOP, tls: use("a", "b") },
        { name: "any", tls: { ...tls, ownCertificate: true } },
    ];
    const objects = await declare({ listeners });
    expect(Object.keys(objects).sort()).toEqual(["certificate-a", "certificate-b", "gateway"]);
    expect(objects["certificate-b"]?.spec.dnsNames).toEqual([SHOP.hostname]);
    expect(objects.gateway?.spec.listeners).toEqual([
        expect.objectContaining({
            tls: {
                mode: "Terminate",
                certificateRefs: ["a", "b"].map((name) => ({ group: "", kind: "Secret", name })),
            },
        }),
        {
            name: "any",
            port: 443,
            protocol: "HTTPS",
            tls: { mode: "Terminate", ...tls },
            allowedRoutes: SAME,
        },
    ]);
});

describe("the redirect", () => {
    test.each([
        [HTTP, "plain", ["shop", "plain"]],
        [{ ...HTTP, name: "http", hostname: "*.example.org" }, "http", ["shop", "http"]],
        [{ ...HTTP, hostname: "old.example.org" }, "http", ["http", "shop", "plain"]],
        [{ ...HTTP, port: 8080 }, "http", ["http", "shop", "plain"]],
    ])("beside %j attaches to %s", async (own, sectionName, names) => {
        const objects = await declare({ listeners: [SHOP, own], redirectHttp: true });
        expect(objects.gateway?.spec.listeners).toMatchObject(names.map((name) => ({ name })));
        expect(objects["redirect-443"]?.spec).toMatchObject({
            parentRefs: [{ sectionName }],
            hostnames: [SHOP.hostname],
        });
    });

    test("is for any host if a listener is", async () => {
        const objects = await declare({ ...ANY, redirectHttp: true });
        expect(objects["redirect-443"]?.spec).not.toHaveProperty("hostnames");
    });
});

const selecting = (selector: object) =>
    one({ allowedRoutes: { namespaces: { from: "Selector", selector } } });
const beside = (listener: object) => ({ listeners: [SHOP, listener], redirectHttp: true });
const elsewhere = (allowedRoutes: object) => ({ ...one({ allowedRoutes }), ...route({ namespace: "shop" }) });

test.each<[string, object, object]>([
    ["issuer: It is missing", { issuer: undefined }, { issuer: undefined, listeners: [HTTP] }],
    ["would have no names", { listeners: [{ name: "any" }] }, ANY],
    [
        "does not cover it",
        { ...ANY, ...route({ listener: "any", hostnames: ["c.example.org"] }) },
        { ...ANY, ...route({ listener: "any", hostnames: ["b.example.org"] }) },
    ],
    ["TCP has no default port", one({ protocol: "TCP" }), one({ protocol: "TCP", port: 22 })],
    ['Use "HTTPS"', one({ protocol: "https", port: 443 }), one({ protocol: "HBONE", port: 15_008 })],
    ["Invalid wildcard", one({ hostname: "*.internal" }), one({ hostname: "*.internal", protocol: "HTTP" })],
    [
        "already uses port 80",
        beside({ name: "tcp", protocol: "TCP", port: 80 }),
        beside({ name: "udp", protocol: "UDP", port: 80 }),
    ],
    [
        "the listener that redirects",
        beside({ ...HTTP, name: "http", port: 8080 }),
        beside({ ...HTTP, name: "http" }),
    ],
    ["no HTTPS listener", { listeners: [HTTP], redirectHttp: true }, beside(HTTP)],
    [
        "selector.matchLabel: Unknown argument",
        selecting({ matchLabel: { a: "b" } }),
        selecting({ matchLabels: { a: "b" } }),
    ],
    ["The selector is empty", selecting({ matchExpressions: [] }), selecting({})],
    [
        "This label has no value",
        selecting({ matchLabels: { a: undefined } }),
        selecting({ matchLabels: { a: "" } }),
    ],
    [
        "Move the selector",
        one({ allowedRoutes: { ...SAME, ...inNamespaces("a") } }),
        one({ allowedRoutes: { kinds: [{ kind: "GRPCRoute" }], ...inNamespaces("a") } }),
    ],
    ["would not attach", elsewhere({ kinds: [{ kind: "HTTPRoute" }] }), elsewhere(inNamespaces("shop"))],
    [
        "only writes secrets",
        one({ tls: { certificateRefs: [{ name: "a", kind: "Key" }] } }),
        one({ tls: { certificateRefs: [{ name: "a", kind: "Key" }], ownCertificate: true } }),
    ],
])("refuses with %s, but not the nearest safe arguments", (reason, faulty, safe) => {
    expect(refusals({ issuer: PLAIN, ...faulty })).toEqual([expect.stringContaining(reason)]);
    expect(refusals({ issuer: PLAIN, ...safe })).toEqual([]);
});

const onPort80 = (protocol: string) => ({ listeners: [HTTP, { name: "other", protocol, port: 80 }] });
const routeNamed = (key: string) => ({
    redirectHttp: true,
    routes: { [key]: { listener: "shop", rules: [RULE] } },
});

test.each([
    ["listener for any host on port 80", onPort80("TCP"), onPort80("UDP")],
    ['HTTPRoute "platform-https-443"', routeNamed("platform-https-443"), routeNamed("platform-https")],
])("refuses a second %s", async (object, faulty, safe) => {
    await expect(deploy(program(faulty))).rejects.toThrow(`already declares the ${object}`);
    await deploy(program(safe));
});

test.each<[object, object, RegExp]>([
    [{}, { listeners: [SHOP, HTTP] }, /\+ any host: routes from the namespace infra \(HTTP on port 80\)/],
    [
        one({ allowedRoutes: inNamespaces("a") }),
        one({ allowedRoutes: inNamespaces("a", "b") }),
        /\+ shop\S+: routes from the namespace b/,
    ],
    [{}, one({ protocol: "TLS", tls: { mode: "Passthrough" } }), /TLS on port 443,[\s+]+passthrough/],
])("the table shows the change from %j to %j", async (before, after, row) => {
    const stack = await deploy(program(before));
    const { messages, warnings } = await stack.preview(program(after));
    expect(messages.join("\n")).toMatch(row);
    expect(warnings).toEqual([]);
});

test.each<[string, object, object, string]>([
    [
        "ends passthrough",
        one({ protocol: "TLS", tls: { mode: "Passthrough" } }),
        one({ protocol: "TLS" }),
        "shop",
    ],
    [
        "leaves a listener for any host",
        { listeners: [{ name: "any", tls: { ...use("own"), ownCertificate: true } }] },
        {},
        "shop",
    ],
    ["gets a second secret", one({ tls: use("a") }), one({ tls: use("a", "b") }), "b"],
])("a served host that %s waits for its new certificate", async (_what, before, after, suffix) => {
    const stack = await deploy(program(before));
    await stack.update(program(after));
    const awaited = stack.resources.filter(({ inputs }) =>
        JSON.stringify(inputs).includes("pulumi.com/waitFor"),
    );
    expect(awaited.map(({ name }) => name)).toEqual([`edge-certificate-${suffix}`]);
});
