/** Tests where GatewayTls redirects HTTP, and its warnings about that port. */
import { expect, test } from "@jest/globals";
import type { GatewayTlsArgs } from "../../../../../../components/kubernetes/gateway-tls/args";
import { GatewayTls } from "../../../../../../components/kubernetes/gateway-tls/gateway-tls";
import { deploy, preview } from "../../../../../../sdk/testing";
import { LEAST, refusals } from "../../../../../support/kubernetes/gateway-arguments";
import { useQuietConsole } from "../../../vault/scripted-providers";

type Stack = Awaited<ReturnType<typeof deploy>>;

const declare = (redirectHttp: Required<GatewayTlsArgs>["redirectHttp"], ports: number[]) => () => {
    const listeners = ports.map((port) => ({ ...LEAST.listeners[0], name: `on-${port}`, port }));
    new GatewayTls("edge", { ...LEAST, listeners, redirectHttp });
};
const listWarnings = ({ warnings }: { warnings: readonly string[] }) =>
    warnings.filter((text) => text.includes("redirect"));

function expectRoute({ resources }: Stack, suffix: number, port: number): void {
    const spec = {
        hostnames: ["shop.priv.example.org"],
        rules: [{ filters: [{ requestRedirect: { port } }] }],
    };
    expect(resources.filter(({ type }) => type.endsWith(":HTTPRoute"))).toMatchObject([
        { name: `edge-redirect-${suffix}`, inputs: { metadata: { name: `platform-https-${suffix}` }, spec } },
    ]);
}

useQuietConsole();

test("a second listener for a host does not take its redirect", async () => {
    const stack = await deploy(declare(true, [50_051, 443]));
    expectRoute(stack, 443, 443);
    expect(listWarnings(await preview(declare(true, [50_051, 443])))).toEqual([]);
});

test("a new destination keeps the route, and gets warnings that httpsPort ends", async () => {
    const stack = await deploy(declare({ httpsPort: 8443 }, [8443]));
    expectRoute(stack, 8443, 8443);
    expect(listWarnings(await stack.preview(declare(true, [8443])))).toEqual([
        expect.stringContaining("redirected to port 8443 now go to port 443"),
        expect.stringContaining('"shop.priv.example.org" is on port 8443'),
    ]);
    await stack.update(declare(true, [8443]));
    expectRoute(stack, 8443, 443);
    expect(listWarnings(await stack.preview(declare({ httpsPort: 443 }, [8443])))).toEqual([]);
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
