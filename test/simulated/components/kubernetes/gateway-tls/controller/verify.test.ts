/** Tests through the component what an update does with the reports of a scripted Gateway controller. */
import { expect, test } from "@jest/globals";
import type * as pulumi from "@pulumi/pulumi";
import type { GatewayTlsArgs } from "../../../../../../components/kubernetes/gateway-tls/args";
import { GatewayTls } from "../../../../../../components/kubernetes/gateway-tls/gateway-tls";
import { deploy } from "../../../../../../sdk/testing";
import { recordDiagnostics } from "../../../../../../sdk/testing/diagnostics";
import { LEAST, RULE } from "../../../../../support/kubernetes/gateway-arguments";
import { useQuietConsole } from "../../../../../unit/components/vault/scripted-providers";

const GOOD = ["Accepted", "Programmed", "Ready"].map((type) => ({ type, status: "True" }));
const no = (type: string, reason: string) => [{ type, status: "False", reason }];
const NO_SECRET = { listener: no("ResolvedRefs", "InvalidCertificateRef") };
const withParent = (name: string) => ({ gatewayClassName: undefined, parentGateway: { name } });

/** Scripts the conditions by kind, and those of the listener. All others are good. */
function scriptCluster(reports: Record<string, object[]> = {}) {
    const written: string[] = [];
    const newResource = ({ type, id, inputs }: pulumi.runtime.MockResourceArgs) => {
        if (!type.startsWith("kubernetes:")) return undefined;
        const { kind, metadata } = inputs as { kind: string; metadata: { name: string } };
        if (id === "") written.push(kind);
        const conditions = reports[kind] ?? GOOD;
        const listeners = [{ name: "shop", conditions: reports.listener ?? GOOD }];
        const parents = ["platform", "next"].map((name) => ({
            parentRef: { name, sectionName: "shop" },
            conditions,
        }));
        return {
            state: {
                metadata: { ...metadata, uid: metadata.name, generation: 1 },
                status: { conditions, listeners, parents },
            },
        };
    };
    return { mocks: { newResource }, written };
}

const declare =
    (changes: Partial<GatewayTlsArgs> = {}, opts: pulumi.ComponentResourceOptions = {}) =>
    () => {
        const routes = { shop: { listener: "shop", rules: [RULE] } };
        new GatewayTls("edge", { ...LEAST, routes, readyTimeout: "1s", ...changes }, opts);
    };

useQuietConsole();

test.each<[RegExp, Partial<GatewayTlsArgs>, Record<string, object[]>]>([
    [/"shop": InvalidCertificateRef[^]*describe gateway platform -n infra/, {}, NO_SECRET],
    [/HTTPRoute "shop"[^]*NotAllowedByListeners/, {}, { HTTPRoute: no("Accepted", "NotAllowedByListeners") }],
    [
        /ListenerSet "platform"[^]*NotAllowed/,
        withParent("main"),
        { ListenerSet: no("Accepted", "NotAllowed") },
    ],
])("the first update fails: %s", async (reason, changes, reports) => {
    await expect(deploy(declare(changes), scriptCluster(reports))).rejects.toThrow(reason);
});

test.each([true, false])(
    "a certificate that may need the Gateway gets a warning, with secretPerListener %s",
    async (secretPerListener) => {
        const cluster = scriptCluster({ ...NO_SECRET, Certificate: [] });
        const [, { warnings }] = await recordDiagnostics(() =>
            deploy(declare({ secretPerListener }), cluster),
        );
        expect(warnings.join()).toMatch(/is not verified[^]*InvalidCertificateRef/);
    },
);

test.each([
    [{ waitForReady: false }, {}],
    [{ waitForReady: true }, { "kubernetes:renderYamlToDirectory": "manifests" }],
])("with %j and %j, a note says how to verify it", async (changes, config) => {
    const [, { messages }] = await recordDiagnostics(() =>
        deploy(declare(changes), { ...scriptCluster(NO_SECRET), config }),
    );
    expect(messages.join()).toMatch(/not verified.*kubectl describe gateway platform/);
});

test.each([
    ["GatewayClass", "Gateway", {}, { gatewayClassName: "other" }],
    ["Gateway", "ListenerSet", withParent("main"), withParent("other")],
])("listeners move to another %s only if it is accepted", async (target, moved, before, after) => {
    const stack = await deploy(declare({ ...before, waitForReady: false }), scriptCluster());
    const [unserved, served] = [scriptCluster({ [target]: [] }), scriptCluster()];
    await expect(stack.update(declare(after), unserved)).rejects.toThrow(`${target} "other" is not accepted`);
    expect(unserved.written).toEqual([]);
    await stack.update(declare(after), served);
    expect(served.written).toEqual([moved]);
});

test.each<[string, Partial<GatewayTlsArgs>, Record<string, object[]>]>([
    ["No controller has reported", {}, { Gateway: [] }],
    ["No controller has reported", { waitForReady: true }, { Gateway: [] }],
    ["AddressNotAssigned", {}, { Gateway: no("Programmed", "AddressNotAssigned") }],
    ["AddressNotAssigned", { waitForReady: true }, { Gateway: no("Programmed", "AddressNotAssigned") }],
    ["InvalidCertificateRef", {}, { ...NO_SECRET, Certificate: [] }],
])("%s is only a warning with %j, unless the Gateway replaces another", async (reason, changes, reports) => {
    const [stack, { warnings }] = await recordDiagnostics(() =>
        deploy(declare(changes), scriptCluster(reports)),
    );
    expect(warnings.join()).toContain(reason);
    const replacing = { ...changes, gatewayName: "next" };
    await expect(stack.update(declare(replacing))).rejects.toThrow(reason);
    // The former Gateway is still there, so the second attempt is as strict.
    await expect(stack.update(declare(replacing))).rejects.toThrow(reason);
    await stack.update(declare(replacing), scriptCluster());
});

test("a renamed ListenerSet may conflict with the one that it replaces", async () => {
    const stack = await deploy(
        declare({ ...withParent("main"), gatewayName: "former", waitForReady: false }),
        scriptCluster(),
    );
    const cluster = scriptCluster({
        listener: [{ type: "Conflicted", status: "True", reason: "HostnameConflict" }],
    });
    await stack.update(declare(withParent("main")), cluster);
    await expect(stack.update(declare(withParent("main")), cluster)).rejects.toThrow("HostnameConflict");
});

test("a transformation finds its inputs in reads too, and a preview keeps them", async () => {
    const addLabel: pulumi.ResourceTransformation = ({ type, props, opts }) => {
        if (type.startsWith("kubernetes:"))
            Object.assign(props.metadata as object, { labels: { team: "a" } });
        return { props, opts };
    };
    const program = declare({}, { transformations: [addLabel] });
    const stack = await deploy(program, scriptCluster());
    expect(stack.resources.map(({ name }) => name)).toContain("edge-status-1-gateway");
    expect((await stack.preview(program, scriptCluster())).changes).toEqual([]);
});

test("the wait for a certificate, and its failure, say how to end cert-manager's back-off", async () => {
    const command = "`cmctl renew platform-shop-tls -n infra";
    const program = declare({ waitForReady: true });
    const [, { messages }] = await recordDiagnostics(() =>
        expect(deploy(program, scriptCluster({ Certificate: [] }))).rejects.toThrow(command),
    );
    expect(messages.find((text) => text.includes("Waiting up to"))).toContain(command);
});

test("a served certificate that is no longer ready gets a warning", async () => {
    const withKey = (keyType: "ec" | "rsa") =>
        declare({
            issuer: { name: "vault", kind: "ClusterIssuer", limits: { keyType }, waitForCertificates: true },
        });
    const [stack, before] = await recordDiagnostics(() => deploy(withKey("ec"), scriptCluster()));
    const [, after] = await recordDiagnostics(() =>
        stack.update(withKey("rsa"), scriptCluster({ Certificate: [] })),
    );
    expect(before.warnings).toEqual([]);
    expect(after.warnings.join()).toMatch(/was not ready.*may expire.*cmctl renew/);
});
