/** Tests where GatewayTls redirects HTTP, and its warnings about that port. */
import { expect, test } from "@jest/globals";
import { CustomResource } from "@pulumi/kubernetes/apiextensions/customResource";
import * as pulumi from "@pulumi/pulumi";
import type { GatewayTlsArgs } from "../../../../../../components/kubernetes/gateway-tls/args";
import { GatewayTls } from "../../../../../../components/kubernetes/gateway-tls/gateway-tls";
import { deploy, preview } from "../../../../../../sdk/testing";
import { LEAST, PLAIN, refusals, RULE } from "../../../../../support/kubernetes/gateway-arguments";
import { useQuietConsole } from "../../../../../unit/components/vault/scripted-providers";

type Stack = Awaited<ReturnType<typeof deploy>>;

const declare =
    (redirectHttp: Required<GatewayTlsArgs>["redirectHttp"], ports: number[], more = {}) =>
    () => {
        const listeners = ports.map((port) => ({ ...LEAST.listeners[0], name: `on-${port}`, port }));
        new GatewayTls("edge", { ...LEAST, listeners, redirectHttp, ...more });
    };
const listWarnings = ({ warnings }: { warnings: readonly string[] }) =>
    warnings.filter((text) => text.includes("redirect"));

/** Deploys routes under the names of 0.3.0, which had one for each port of a listener. */
const deployFormerRoutes = (specs: Record<number, unknown>) =>
    deploy(() => {
        const parent = new pulumi.ComponentResource("portcullis:index:GatewayTls", "edge");
        for (const [port, spec] of Object.entries(specs)) {
            const metadata = { name: `platform-https-${port}`, namespace: "infra" };
            const route = { apiVersion: "gateway.networking.k8s.io/v1", kind: "HTTPRoute", metadata, spec };
            new CustomResource(`edge-redirect-${port}`, route, { parent });
        }
    });
const redirectTo = (port?: number) => ({ rules: [{ filters: [{ requestRedirect: { port } }] }] });

function expectRoutes({ resources }: Stack, ports: Record<number, number>): void {
    const routes = resources.filter(({ type }) => type.endsWith(":HTTPRoute"));
    expect(routes.toSorted((a, b) => a.name.localeCompare(b.name))).toMatchObject(
        Object.entries(ports).map(([suffix, port]) => ({
            name: `edge-redirect-${suffix}`,
            inputs: {
                metadata: { name: `platform-https-${suffix}` },
                spec: { hostnames: ["shop.priv.example.org"], ...redirectTo(port) },
            },
        })),
    );
}

useQuietConsole();

test("a second listener for a host does not take its redirect", async () => {
    const stack = await deploy(declare(true, [50_051, 443]));
    expectRoutes(stack, { 443: 443 });
    expect(listWarnings(await preview(declare(true, [50_051, 443])))).toEqual([]);
});

test("a new destination keeps the route, and gets warnings that httpsPort ends", async () => {
    const stack = await deploy(declare({ httpsPort: 9443 }, [8443]));
    expectRoutes(stack, { 8443: 9443 });
    expect(listWarnings(await stack.preview(declare(true, [8443])))).toEqual([
        expect.stringContaining("redirected to port 9443 now go to port 443"),
        expect.stringContaining('"shop.priv.example.org" is on port 8443'),
    ]);
    await stack.update(declare(true, [8443]));
    expectRoutes(stack, { 8443: 443 });
    expect(listWarnings(await stack.preview(declare({ httpsPort: 443 }, [8443])))).toEqual([]);
});

test("a deployed redirect keeps its port, with a warning, until httpsPort is set", async () => {
    const stack = await deployFormerRoutes({ 8443: redirectTo(8443) });
    await stack.update(declare(true, [8443]));
    expectRoutes(stack, { 8443: 8443 });
    const next = await stack.preview(declare(true, [8443]));
    expect(next.changes).toEqual([]);
    expect(listWarnings(next)).toEqual([expect.stringContaining("stays redirected to port 8443")]);
    await stack.update(declare({ httpsPort: 443 }, [8443]));
    expectRoutes(stack, { 8443: 443 });
});

test("deployed redirects to several ports stay, and a new listener's goes to 443", async () => {
    const stack = await deployFormerRoutes({ 8443: redirectTo(8443), 9443: redirectTo(9443) });
    await stack.update(declare(true, [8443, 9443]));
    await stack.update(declare(true, [8443, 9443, 7443]));
    expectRoutes(stack, { 7443: 443, 8443: 8443, 9443: 9443 });
});

test.each([
    ["a:8443 b:9443", []],
    ["a:8443", ["stays redirected to port 8443"]],
    ["a:8443 b:9443 c:443", []],
    ["a:9443 b:8443", ["port 8443 now go to port 9443", "port 9443 now go to port 8443"]],
    ["a:8443 b:9443 a:443", ["both port 443 and port 8443"]],
    ["a:8443 b:9443 a:9443", ["for a.priv.example.org are redirected to both port 8443 and port 9443"]],
    ["*:443 b:9443", ["port 8443 now go to port 443"]],
    [
        "*:443",
        [
            "for *.priv.example.org that were redirected to port 8443",
            "for *.priv.example.org that were redirected to port 9443",
        ],
    ],
    ["*:443 a:8443 b:9443", []],
])("after a:8443 b:9443, the listeners %s get the warnings %j", async (layout, warnings) => {
    const stack = await deployFormerRoutes({
        8443: { hostnames: ["a.priv.example.org"], ...redirectTo(8443) },
        9443: pulumi.secret({ hostnames: ["b.priv.example.org"], ...redirectTo(9443) }),
    });
    const listeners = layout.split(" ").map((entry) => {
        const [host = "", port = ""] = entry.split(":");
        return {
            name: `${host.replace("*", "all")}-${port}`,
            hostname: `${host}.priv.example.org`,
            port: Number(port),
        };
    });
    expect(listWarnings(await stack.preview(declare(true, [], { issuer: PLAIN, listeners })))).toEqual(
        warnings.map((text) => expect.stringContaining(text)),
    );
});

test.each([
    ["still is", pulumi.secret("hidden.priv.example.org")],
    ["has left the program", "*.priv.example.org"],
])("no warning prints a host that was secret, and %s", async (_case, hostname) => {
    const stack = await deployFormerRoutes({
        8443: { hostnames: [pulumi.secret("hidden.priv.example.org")], ...redirectTo(8443) },
    });
    const listeners = [{ name: "moved", hostname, port: 9443 }];
    const { warnings } = await stack.preview(declare(true, [], { issuer: PLAIN, listeners }));
    expect(warnings.join()).toContain("port 8443 now go to port 443");
    expect(warnings.join()).not.toContain("hidden");
});

test("a host with two redirects gets no warning once httpsPort chooses one", async () => {
    const stack = await deployFormerRoutes({ 443: redirectTo(443), 8443: redirectTo(8443) });
    expect(listWarnings(await stack.preview(declare({ httpsPort: 443 }, [443, 8443])))).toEqual([]);
});

test.each([
    ["a new stack", {}],
    ["a stack that redirects to 443", { 8443: redirectTo(443) }],
    ["a stack that redirects without a port", { 8443: redirectTo() }],
])("%s gets a redirect to 443", async (_, specs) => {
    const stack = await deployFormerRoutes(specs);
    await stack.update(declare(true, [8443, 9443]));
    expectRoutes(stack, { 8443: 443 });
});

test("a deployed redirect whose port is unknown needs httpsPort", async () => {
    const stack = await deployFormerRoutes({ 8443: undefined });
    await expect(stack.update(declare(true, [8443]))).rejects.toThrow(
        "httpsPort: The stack's state does not say",
    );
    await stack.update(declare({ httpsPort: 8443 }, [8443]));
    expectRoutes(stack, { 8443: 8443 });
});

test("a route cannot take the name of a redirect that stays", async () => {
    const stack = await deployFormerRoutes({ 443: redirectTo(443), 8443: redirectTo(8443) });
    const routes = { "platform-https-8443": { listener: "on-443", rules: [RULE] } };
    await expect(
        stack.update(declare(true, [443, 8443], { routes, secretPerListener: true })),
    ).rejects.toThrow('also declares the HTTPRoute "platform-https-8443"');
});

test("a redirect to its own port gets a warning", async () => {
    const shown = await preview(declare({ httpsPort: 80 }, [443]));
    expect(listWarnings(shown)).toEqual([expect.stringContaining("listens for plain HTTP")]);
});

test.each([
    [{ httpsPort: 0 }, "redirectHttp.httpsPort: Invalid port 0."],
    [{ httpPort: 8443 }, "redirectHttp.httpPort: Unknown argument."],
    [[8443], "redirectHttp: Invalid value"],
])("%j is refused", (redirectHttp, reason) => {
    expect(refusals({ redirectHttp })).toEqual([expect.stringContaining(reason)]);
});
