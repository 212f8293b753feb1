/** Whether listeners share a certificate where the program does not say. */
import * as pulumi from "@pulumi/pulumi";
import { expect, test } from "@jest/globals";
import type { GatewayTlsArgs } from "../../../../../components/kubernetes/gateway-tls/args";
import { GatewayTls } from "../../../../../components/kubernetes/gateway-tls/gateway-tls";
import {
    readSecretPerListener,
    mayRelyOnAnnotations,
} from "../../../../../components/kubernetes/gateway-tls/shared-certificate";
import { deploy } from "../../../../../sdk/testing";
import { children } from "../../../../support/shared/components/children";
import { LEAST } from "../../../../support/kubernetes/gateway-arguments";
import { scriptProviders, useQuietConsole } from "../../vault/scripted-providers";

useQuietConsole();

const SHOP = { name: "shop", hostname: "shop.priv.example.org" };

async function certificatesOf(changes: Partial<GatewayTlsArgs>): Promise<readonly string[]> {
    const found = await children((opts) => new GatewayTls("edge", { ...LEAST, ...changes }, opts));
    return found.filter(({ type }) => type.endsWith(":Certificate")).map(({ name }) => name);
}

test("a new Gateway has a certificate for each listener", async () => {
    const api = { name: "api", hostname: "api.priv.example.org" };
    expect(await certificatesOf({ listeners: [SHOP, api] })).toEqual([
        "edge-certificate-shop",
        "edge-certificate-api",
    ]);
    expect(await certificatesOf({ listeners: [SHOP, api], secretPerListener: false })).toEqual([]);
});

test.each<[string, Partial<GatewayTlsArgs>]>([
    ["a secret", { listeners: [{ ...SHOP, tls: { certificateRefs: [{ name: "shop-tls" }] } }] }],
    ["what cert-manager reads at the Gateway", { annotations: { "cert-manager.io/duration": "720h" } }],
    ["annotations that are not known yet", { annotations: pulumi.output({}) }],
])("%s needs certificates by the Gateway's annotation", async (_, changes) => {
    expect(mayRelyOnAnnotations({ ...LEAST, ...changes })).toBe(true);
    expect(await certificatesOf(changes)).toEqual([]);
});

test("other arguments do not", () => {
    expect(mayRelyOnAnnotations({ ...LEAST, annotations: { "example.org/team": "shop" } })).toBe(false);
});

test("the last update's choice stays", () => {
    const after = (state: Record<string, unknown>) => readSecretPerListener(state);
    expect(after({ secretNames: ["edge-tls"] })).toBe(false);
    expect(after({ secretNames: ["edge-shop-tls"], secretPerListener: false })).toBe(false);
    expect(after({ secretNames: ["edge-shop-tls"], secretPerListener: true })).toBe(true);
    // Made in this update, or by one that was interrupted.
    expect(after({})).toBeUndefined();
});

const declare = (changes: Partial<GatewayTlsArgs>) => () => {
    new GatewayTls("edge", { ...LEAST, ...changes });
};

test("listeners that share a certificate keep it if the program no longer says so", async () => {
    const stack = await deploy(declare({ secretPerListener: false }));
    const cluster = scriptProviders();
    await stack.update(declare({}), cluster);
    expect(cluster.changed).toEqual([]);
});

test("an annotation is refused that would move listeners from their own certificates", async () => {
    const stack = await deploy(declare({}));
    const cluster = scriptProviders();
    const annotated = declare({ annotations: { "cert-manager.io/duration": "720h" } });
    await expect(stack.update(annotated, cluster)).rejects.toThrow('annotations["cert-manager.io/duration"]');
    expect(cluster.changed).toEqual([]);
});
