/** What each object of GatewayTls depends on, and that all faults of its arguments come at once. */
import * as pulumi from "@pulumi/pulumi";
import { expect, test } from "@jest/globals";
import {
    withoutDependencies,
    findDependencies,
} from "../../../../../components/shared/pulumi/output-dependencies";
import type { GatewayTlsArgs } from "../../../../../components/kubernetes/gateway-tls/args";
import { GatewayTls } from "../../../../../components/kubernetes/gateway-tls/gateway-tls";
import { LEAST, PLAIN, refusals, RULE, parseAndPlan } from "../../../../support/kubernetes/gateway-arguments";
import { children } from "../../../../support/shared/components/children";

const ARGS = {
    ...LEAST,
    issuer: { ...PLAIN, certificateDefaults: { renewBeforePercentage: 33, commonName: true } },
    listeners: [
        { name: "shop", hostname: "shop.example.org" },
        { name: "db", hostname: "db.example.org", protocol: "TLS" },
    ],
    routes: { shop: { listener: "shop", rules: [RULE] }, db: { listener: "db", rules: [RULE] } },
    redirectHttp: true,
    alerts: { ruleLabels: { release: "stack" }, labels: { team: "$${team}" } },
} satisfies GatewayTlsArgs;

async function declare(changes: Partial<GatewayTlsArgs>) {
    const found = await children((opts) => new GatewayTls("edge", { ...ARGS, ...changes }, opts));
    return found.slice(1).map(({ name, inputs }) => ({ name: name.slice("edge-".length), inputs }));
}

test.each<[string, object]>([
    ["a certificate for each listener", { secretPerListener: true, labels: { team: "shop" } }],
    ["a shared one", { secretPerListener: false, annotations: { team: "shop" } }],
    [
        "a named one beside a default one",
        {
            listeners: [
                ARGS.listeners[1],
                { ...ARGS.listeners[0], tls: { certificateRefs: [{ name: "shop" }] } },
            ],
        },
    ],
    ["a declared one", { certificates: { both: { dnsNames: ["*.example.org"] } } }],
    [
        "a ListenerSet",
        {
            secretPerListener: true,
            parentGateway: { name: "main" },
            gatewayClassName: undefined,
            redirectHttp: false,
        },
    ],
    ["empty maps", { secretPerListener: true, labels: {}, annotations: {}, infrastructure: { labels: {} } }],
])("with %s, the resources are the plan's objects", async (_, changes) => {
    const { gateway, certificates, routes } = parseAndPlan("edge", { ...ARGS, ...changes });
    const claimed = routes.map(({ kind, ...metadata }) =>
        expect.objectContaining({ kind, metadata: expect.objectContaining(metadata) }),
    );
    const alerts = expect.objectContaining({ kind: "PrometheusRule" });
    const inputs = (await declare(changes)).map((child) => child.inputs);
    expect(inputs).toEqual([...Object.values(certificates), gateway, ...claimed, alerts]);
    expect(JSON.stringify(inputs)).not.toContain("{}");
});

// The SDK's mark for a value that a preview does not know.
const unknown = () => pulumi.output(pulumi.unknown) as unknown as pulumi.Output<string>;

test.each<[string, () => Partial<GatewayTlsArgs>, string[]]>([
    ["a label", () => ({ labels: { team: unknown() } }), []],
    ["an annotation", () => ({ annotations: { team: unknown() } }), []],
    ["an issuer's domain", () => ({ issuer: { ...PLAIN, limits: { domains: [unknown()] } } }), []],
    [
        "the load balancer's settings",
        () => ({ infrastructure: { annotations: { arn: unknown() } } }),
        ["gateway"],
    ],
    [
        "the issuer's name",
        () => ({ issuer: { ...PLAIN, name: unknown() } }),
        ["certificate-shop", "certificate-db"],
    ],
    [
        "a host",
        () => ({ listeners: [{ name: "shop", hostname: unknown() }, ...ARGS.listeners.slice(1)] }),
        ["certificate-shop", "gateway", "redirect-443", "alerts"],
    ],
])(
    "%s is unknown: each name stays known, and each spec that does not need it",
    async (_, changes, expected) => {
        const found = await declare({ secretPerListener: true, ...changes() });
        for (const { inputs } of found)
            expect(inputs.metadata).toMatchObject({
                name: expect.any(String) as unknown,
                namespace: "infra",
            });
        const isKnown = (spec: unknown) => spec !== undefined && !pulumi.isUnknown(spec);
        expect(found.filter(({ inputs }) => !isKnown(inputs.spec)).map(({ name }) => name)).toEqual(expected);
    },
);

test("a detached value stays secret, and has no dependencies", async () => {
    let value = pulumi.output("");
    await children(() => {
        const source = new pulumi.ComponentResource("test:index:Source", "source");
        value = pulumi.secret(source.urn);
        return source;
    });
    expect(await findDependencies({ value })).toHaveLength(1);
    expect(await findDependencies(withoutDependencies(value))).toEqual([]);
    expect(await pulumi.isSecret(withoutDependencies(value))).toBe(true);
});

const properties = (changes: object) => refusals(changes).map((line) => line.split(": ")[0]);

test("faults of every part are named together", () => {
    expect(
        properties({
            namespace: "Infra",
            readyTimeout: "soon",
            listeners: [
                { name: "shop", hostname: "shop.example.com" },
                { name: "web", hostname: "Web" },
            ],
            certificates: { "shop-tls": { validity: "1m", renewBefore: "x" } },
            routes: { shop: { listener: "none", rules: [RULE] } },
        }),
    ).toEqual([
        "namespace",
        "listeners[1].hostname",
        "readyTimeout",
        "listeners[0].hostname",
        'certificates["shop-tls"].validity',
        'certificates["shop-tls"].renewBefore',
        'routes["shop"].listener',
    ]);
    const annotations = {
        "cert-manager.io/durration": "1h",
        "cert-manager.io/usages": "any",
        "cert-manager.io/renew-before": "1m",
    };
    expect(properties({ annotations })).toEqual(
        Object.keys(annotations).map((key) => `annotations["${key}"]`),
    );
});

test.each<[object, string]>([
    [{ labels: { owner: "shop@example.org" } }, 'labels["owner"]'],
    [{ labels: { "a/b/c": "d" } }, 'labels["a/b/c"]'],
    [{ labels: { version: 2 } }, 'labels["version"]'],
])("refuses what the API server would, case %#", (changes, property) => {
    expect(properties(changes)).toEqual([property]);
});
