/** Tests where GatewayTls redirects HTTP, and what it says about that port. */
import { expect, test } from "@jest/globals";
import { CustomResource } from "@pulumi/kubernetes/apiextensions/customResource";
import * as pulumi from "@pulumi/pulumi";
import type { GatewayTlsArgs } from "../../../../../../components/kubernetes/gateway-tls/args";
import { GatewayTls } from "../../../../../../components/kubernetes/gateway-tls/gateway-tls";
import { deploy, preview } from "../../../../../../sdk/testing";
import { LEAST, refusals } from "../../../../../support/kubernetes/gateway-arguments";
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
const listGains = ({ messages }: { messages: readonly string[] }) =>
    messages.filter((text) => text.includes("Who gets in")).join();

/** Deploys a route for each port of a listener, as release 0.3.0 created them and later ones kept them. */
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

test("a new destination keeps the route, and is in the table", async () => {
    const stack = await deploy(declare({ httpsPort: 9443 }, [8443]));
    expectRoutes(stack, { 8443: 9443 });
    await expect(stack.preview(declare(true, [8443]))).rejects.toThrow("redirected to port 9443");
    expect(listGains(await stack.preview(declare({ httpsPort: 443 }, [8443])))).toContain("from 9443 to 443");
    await stack.update(declare({ httpsPort: 443 }, [8443]));
    expectRoutes(stack, { 8443: 443 });
});

test("a host without a listener on 443 gets a warning until httpsPort is set", async () => {
    expect(listWarnings(await preview(declare(true, [8443])))).toEqual([
        expect.stringContaining('"shop.priv.example.org" is on port 8443'),
    ]);
    expect(listWarnings(await preview(declare({ httpsPort: 443 }, [8443])))).toEqual([]);
});

test("a deployed redirect to a listener's port is refused until httpsPort is set", async () => {
    const stack = await deployFormerRoutes({ 8443: redirectTo(8443) });
    await expect(stack.preview(declare(true, [8443]))).rejects.toThrow(
        "redirectHttp.httpsPort: HTTP is redirected to port 8443, and would go to port 443. Browsers remember a redirect. Set httpsPort to the port that they use for all hosts, even if that is 443.",
    );
    const labels = { team: pulumi.output(pulumi.unknown) };
    await expect(stack.preview(declare(true, [8443], { labels }))).rejects.toThrow("port 8443");
    await stack.preview(declare(false, [8443]));
    const kept = await stack.preview(declare({ httpsPort: 8443 }, [8443]));
    expect([listGains(kept), kept.warnings]).toEqual(["", []]);
    await stack.update(declare({ httpsPort: 8443 }, [8443]));
    expectRoutes(stack, { 8443: 8443 });
});

test("deployed redirects to several ports become one, and the table has the port that goes", async () => {
    const stack = await deployFormerRoutes({ 443: redirectTo(443), 9443: pulumi.secret(redirectTo(9443)) });
    await expect(stack.preview(declare(true, [443, 9443]))).rejects.toThrow("redirected to port 9443");
    const program = declare({ httpsPort: 443 }, [443, 9443]);
    expect(listGains(await stack.preview(program))).toContain("browsers are sent to another port");
    await stack.update(program);
    expectRoutes(stack, { 443: 443 });
});

test("a deployed redirect to 443 passes silently", async () => {
    const stack = await deployFormerRoutes({ 443: redirectTo(443) });
    const shown = await stack.preview(declare(true, [443]));
    expect([listGains(shown), shown.warnings]).toEqual(["", []]);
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
