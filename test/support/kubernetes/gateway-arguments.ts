/** Arguments of GatewayTls that tests change, and what is said of them. */
import { GatewayTls } from "../../../components/kubernetes/gateway-tls/gateway-tls";
import type { KubernetesObject } from "../../../components/kubernetes/api/object";
import { children } from "../shared/components/children";
import type * as pulumi from "@pulumi/pulumi";
import type { GatewayTlsArgs } from "../../../components/kubernetes/gateway-tls/args";
import { planGateway, type GatewayPlan } from "../../../components/kubernetes/gateway-tls/plan";
import { createGatewaySchema } from "../../../components/kubernetes/gateway-tls/schema";
import { parseArgs } from "../../../components/shared/arguments/parse-args";
import { refusalsOf } from "../shared/refusals";

export type KnownArgs = pulumi.Unwrap<GatewayTlsArgs>;

/** Checks plain arguments and plans their objects, as the constructor does. */
export function parseAndPlan(name: string, args: KnownArgs): GatewayPlan {
    const guard = () => Promise.reject(new Error("Give plain arguments."));
    return planGateway(name, parseArgs({ kind: "GatewayTls", name, guard }, args, createGatewaySchema(name)));
}

/** Returns the objects that the component declares, by the suffixes of their names. */
export async function declareObjects(args: GatewayTlsArgs): Promise<Record<string, KubernetesObject>> {
    const [, ...found] = await children((opts) => new GatewayTls("edge", args, opts));
    // The cast is safe: every child is a custom resource, whose inputs are its manifest.
    return Object.fromEntries(
        found.map(({ name, inputs }) => [name.slice("edge-".length), inputs as unknown as KubernetesObject]),
    );
}

/** The least that is accepted, with an issuer of which all is known. */
export const LEAST = {
    namespace: "infra",
    gatewayName: "platform",
    gatewayClassName: "cilium",
    issuer: {
        name: "vault",
        kind: "ClusterIssuer",
        limits: {
            domains: ["priv.example.org"],
            allowWildcards: false,
            allowBareDomains: false,
            leafLifetime: "90d",
        },
    },
    listeners: [{ name: "shop", hostname: "shop.priv.example.org" }],
} as const satisfies KnownArgs;

/** An issuer of which nothing is known. */
export const PLAIN = { name: "plain", kind: "ClusterIssuer" } as const;

export const RULE = { service: "shop", port: 80 } as const;

/** One listener of each kind that needs no certificate, and a route to each. */
export const UNCERTIFIED = {
    listeners: [
        {
            name: "plain",
            protocol: "HTTP",
            allowedRoutes: { matchExpressions: [{ key: "team", operator: "Exists" }] },
        },
        {
            name: "through",
            protocol: "TLS",
            port: 8443,
            hostname: "*.internal",
            tls: { mode: "Passthrough" },
        },
        {
            name: "tcp",
            protocol: "TCP",
            port: 53,
            allowedRoutes: { namespaces: { from: "All" }, kinds: [{ kind: "TCPRoute" }] },
        },
        { name: "udp", protocol: "UDP", port: 53 },
    ],
    routes: Object.fromEntries(
        ["plain", "through", "tcp", "udp"].map((listener) => [listener, { listener, rules: [RULE] }]),
    ),
} satisfies Partial<KnownArgs>;

/** Listeners in great number. */
export function many(count: number): { readonly name: string; readonly hostname: string }[] {
    return Array.from({ length: count }, (_, index) => ({
        name: `host-${index}`,
        hostname: `host-${index}.example.org`,
    }));
}

/** The least with one listener changed. */
export const one = (changes: object): object => ({ listeners: [{ ...LEAST.listeners[0], ...changes }] });
export const reference = (changes: object): object =>
    one({ tls: { certificateRefs: [{ name: "shop-tls", ...changes }] } });
export const certificate = (changes: object): object => ({ certificates: { "shop-tls": changes } });
export const route = (changes: object): object => ({
    routes: { shop: { listener: "shop", rules: [RULE], ...changes } },
});
export const WILD = { issuer: PLAIN, listeners: [{ name: "all", hostname: "*.example.org" }] };

/** What is said of each fault. Programs without types may give anything, so the changes are of no type. */
export function refusals(changes: object): readonly string[] {
    return refusalsOf(() => parseAndPlan("edge", { ...LEAST, ...changes }));
}
