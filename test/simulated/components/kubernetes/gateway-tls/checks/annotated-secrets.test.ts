/** Tests updates of a deployed Gateway whose certificates cert-manager has created from its annotations. */
import { expect, test } from "@jest/globals";
import { CustomResource } from "@pulumi/kubernetes/apiextensions/customResource";
import * as pulumi from "@pulumi/pulumi";
import type { GatewayTlsArgs } from "../../../../../../components/kubernetes/gateway-tls/args";
import { GatewayTls } from "../../../../../../components/kubernetes/gateway-tls/gateway-tls";
import { deploy } from "../../../../../../sdk/testing";
import { LEAST, parseAndPlan, reference } from "../../../../../support/kubernetes/gateway-arguments";
import { scriptProviders, useQuietConsole } from "../../../../../unit/components/vault/scripted-providers";

const SHARED = { secretPerListener: false };
const RENDERED = { config: { "kubernetes:renderYamlToDirectory": "manifests" } };

/** Deploys the Gateway of these arguments with the issuer's annotation, and their Certificates only if asked to. */
const deployAnnotated = (changes: object, more: object = {}, isDeclared = false) =>
    deploy(() => {
        const parent = new pulumi.ComponentResource("portcullis:index:GatewayTls", "edge");
        const { gateway, certificates } = parseAndPlan("edge", { ...LEAST, ...changes });
        const annotations = { "cert-manager.io/cluster-issuer": "vault", ...more };
        const metadata = { ...gateway.metadata, annotations };
        new CustomResource("edge-gateway", { ...gateway, metadata }, { parent });
        for (const certificate of isDeclared ? Object.values(certificates) : [])
            new CustomResource("edge-certificate-shop", { ...certificate }, { parent });
    });
const declare = (changes: Partial<GatewayTlsArgs>) => () => {
    new GatewayTls("edge", { ...LEAST, ...changes });
};

useQuietConsole();

test.each<[string, object]>([
    ["platform-tls", SHARED],
    ["platform-tls", { certificates: { "platform-tls": {} } }],
    ["shop-tls", reference({})],
])(
    "keeping the secret %s is refused until the update takes its Certificate over: %j",
    async (secret, changes) => {
        const stack = await deployAnnotated(changes);
        await expect(stack.preview(declare(changes))).rejects.toThrow(
            `kubectl patch certificate ${secret} -n infra`,
        );
        expect((await stack.preview(declare(changes), RENDERED)).warnings).toEqual([]);
        process.env.PULUMI_K8S_UPSERT_EXISTING_OBJECTS = "true";
        await stack.update(declare(changes));
        delete process.env.PULUMI_K8S_UPSERT_EXISTING_OBJECTS;
        expect(await stack.preview(declare(changes))).toMatchObject({ changes: [], warnings: [] });
    },
);

test("listeners move to their own secrets only if the update waits for them", async () => {
    const stack = await deployAnnotated(SHARED);
    const cluster = scriptProviders();
    await expect(stack.update(declare({ waitForReady: false }), cluster)).rejects.toThrow(
        "have no TLS until",
    );
    expect(cluster.changed).toEqual([]);
    await expect(stack.preview(declare({}), RENDERED)).rejects.toThrow("Or keep today's secret");
    expect((await stack.preview(declare({}))).warnings).toEqual([
        expect.stringContaining("kubectl delete certificate platform-tls -n infra"),
    ]);
});

test("a host cannot leave the secret while a takeover removes its name", async () => {
    const listeners = [...LEAST.listeners, { name: "api", hostname: "api.priv.example.org" }];
    const stack = await deployAnnotated({ ...SHARED, listeners });
    const split = listeners.map((listener, index) => ({
        ...listener,
        tls: { certificateRefs: [{ name: index === 0 ? "platform-tls" : "api-tls" }] },
    }));
    await expect(stack.preview(declare({ listeners: split }))).rejects.toThrow(
        "api.priv.example.org would lose TLS",
    );
});

test("another issuer and a longer validity than the annotations' are shown", async () => {
    const stack = await deployAnnotated(SHARED, { "cert-manager.io/duration": "24h" });
    const { messages, warnings } = await stack.preview(
        declare({ issuer: { ...LEAST.issuer, name: "other" } }),
    );
    expect(messages.join()).toContain("from 1d to 90d");
    expect(warnings.join()).toContain('will get a certificate of the ClusterIssuer "other"');
});

test("a listener that the annotations ignore keeps its bought certificate silently", async () => {
    const listeners = [
        { ...LEAST.listeners[0], tls: { certificateRefs: [{ name: "bought" }], ownCertificate: true } },
    ];
    const stack = await deployAnnotated({ listeners }, { "cert-manager.io/ignore-tls-listeners": "a, shop" });
    expect((await stack.preview(declare({ listeners }))).warnings).toEqual([]);
});

test("a Gateway whose Certificates are declared loses its annotation silently", async () => {
    const stack = await deployAnnotated({}, {}, true);
    const { changes, messages, warnings } = await stack.preview(declare({ waitForReady: false }));
    expect([messages, warnings]).toEqual([[], []]);
    expect(changes.filter(({ type }) => type.startsWith("kubernetes:"))).toMatchObject([
        { name: "edge-gateway" },
    ]);
});
