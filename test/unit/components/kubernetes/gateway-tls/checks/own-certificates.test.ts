/** Whose certificate a listener gets: one of its own, a shared one, the user's, or one from an issuer of another group. */
import { describe, expect, test } from "@jest/globals";
import { addClaims } from "../../../../../../components/kubernetes/gateway-tls/checks/claims";
import {
    LEAST,
    PLAIN,
    refusals,
    RULE,
    declareObjects,
    parseAndPlan,
} from "../../../../../support/kubernetes/gateway-arguments";

const WILD = { name: "wild", hostname: "*.example.org" };
const SHOP = { name: "shop", hostname: "shop.example.org" };
const BOUGHT = {
    name: "bought",
    hostname: "www.example.com",
    tls: { certificateRefs: [{ name: "bought" }], ownCertificate: true },
};
const given = { ...LEAST, issuer: PLAIN, listeners: [WILD, SHOP] };

function secretsOf(changes: object): readonly unknown[] {
    const { spec } = parseAndPlan("edge", { ...given, ...changes }).gateway;
    const { listeners } = spec as { listeners: { tls: { certificateRefs: { name: string }[] } }[] };
    return listeners.map(({ tls }) => tls.certificateRefs.map(({ name }) => name).join());
}

test("listeners share a secret, or have one each", () => {
    expect(secretsOf({ secretPerListener: false })).toEqual(["platform-tls", "platform-tls"]);
    expect(secretsOf({})).toEqual(["platform-wild-tls", "platform-shop-tls"]);
    const notesOf = (changes: object) => parseAndPlan("edge", { ...given, ...changes }).warnings;
    expect(notesOf({})).toEqual([]);
    expect(notesOf({ secretPerListener: false })).toEqual([]);
    const dnsNames = ["*.example.org", "shop.example.org"];
    expect(notesOf({ certificates: { "platform-tls": { dnsNames } } })).toEqual([
        expect.stringContaining("Remove the first: the wildcard covers it."),
    ]);
});

test("two components cannot declare the same objects in one cluster", () => {
    const claims = new Map<string, string>();
    const routes = { shop: { listener: "shop", rules: [RULE] } };
    const certificates = { "platform-tls": {} };
    const edge = parseAndPlan("edge", { ...given, routes, certificates });
    expect(addClaims(claims, "edge", edge)).toEqual([]);
    const reasons = addClaims(claims, "other", edge).map(({ property, reason }) => `${property}: ${reason}`);
    const as = (what: string) =>
        `GatewayTls "edge" also declares the ${what} in the namespace "infra". Change one of them.`;
    expect(reasons).toEqual([
        `gatewayName: ${as('Gateway "platform"')}`,
        `certificates: ${as('Certificate "platform-tls"')}`,
        `routes: ${as('HTTPRoute "shop"')}`,
    ]);
    // An internal and a public Gateway may serve one certificate.
    const tls = { certificateRefs: [{ name: "platform-tls" }], ownCertificate: true };
    const listeners = [{ ...SHOP, tls }];
    const second = parseAndPlan("other", { ...given, gatewayName: "second", listeners });
    expect(addClaims(claims, "other", second)).toEqual([]);
});

describe("a certificate of one's own", () => {
    test("is used, and none is issued into its secret", async () => {
        const plan = parseAndPlan("edge", {
            ...given,
            listeners: [SHOP, BOUGHT],
            certificates: { "shop-tls": {} },
        });
        expect(Object.keys(plan.certificates)).toEqual(["shop-tls"]);
        expect(plan.certificates["shop-tls"]?.spec).toMatchObject({ dnsNames: ["shop.example.org"] });
        expect(secretsOf({ listeners: [SHOP, BOUGHT], certificates: { "shop-tls": {} } })).toEqual([
            "shop-tls",
            "bought",
        ]);
        const { alerts } = await declareObjects({
            ...given,
            listeners: [SHOP, BOUGHT],
            certificates: { "shop-tls": {} },
            alerts: {},
        });
        expect(JSON.stringify(alerts)).toContain("shop-tls");
        expect(JSON.stringify(alerts)).not.toContain("bought");
    });

    test("stands beside one for each other listener", () => {
        const plan = parseAndPlan("edge", { ...given, listeners: [SHOP, BOUGHT] });
        expect(Object.keys(plan.certificates)).toEqual(["platform-shop-tls"]);
        expect(secretsOf({ listeners: [SHOP, BOUGHT] })).toEqual(["platform-shop-tls", "bought"]);
        expect(plan.gateway.metadata.annotations).toBeUndefined();
    });

    test("may be for any names, and in another namespace", () => {
        const tls = { certificateRefs: [{ name: "bought", namespace: "certs" }], ownCertificate: true };
        const routes = { api: { listener: "wild", rules: [RULE], hostnames: ["api.eu.example.org"] } };
        const { spec } = parseAndPlan("edge", {
            ...given,
            listeners: [{ ...WILD, tls }],
            routes,
            secretPerListener: true,
        }).gateway;
        expect(spec).toMatchObject({
            listeners: [{ tls: { certificateRefs: [{ name: "bought", namespace: "certs" }] } }],
        });
    });

    test.each<readonly [string, object, string]>([
        [
            "declared as well",
            { listeners: [BOUGHT], certificates: { bought: {} } },
            'certificates["bought"]: This certificate would overwrite your own certificate for the listener "bought". Remove it, or remove that listener\'s ownCertificate.',
        ],
        [
            "in the secret of another listener",
            {
                listeners: [{ ...SHOP, tls: { certificateRefs: [{ name: "bought" }] } }, BOUGHT],
            },
            'listeners[1].tls.certificateRefs: The certificate issued for the listener "shop" would overwrite yours. Use another secret for that listener, or set ownCertificate there too.',
        ],
        [
            "without its secret",
            { listeners: [{ ...SHOP, tls: { ownCertificate: true } }], certificates: {} },
            'listeners[0].tls.certificateRefs: Required with ownCertificate. Set it to the secret with your certificate, such as [{ name: "bought" }].',
        ],
        [
            "one each beside declared ones",
            { listeners: [SHOP], certificates: { "platform-shop-tls": {} }, secretPerListener: true },
            "secretPerListener: Cannot be combined with certificates, where each listener names its secret in tls.certificateRefs. Remove one of them.",
        ],
    ])("%s is refused", (_, changes, expected) => {
        expect(refusals({ issuer: PLAIN, listeners: [WILD, SHOP], ...changes })).toEqual([expected]);
    });
});

describe("an issuer of another group", () => {
    const issuer = { name: "private-ca", kind: "AWSPCAClusterIssuer", group: "awspca.cert-manager.io" };

    test("is named in each certificate", () => {
        const { certificates } = parseAndPlan("edge", { ...given, issuer, certificates: { all: {} } });
        expect(certificates.all?.spec).toMatchObject({ issuerRef: issuer });
    });

    test("needs a group and a kind that can be", () => {
        expect(refusals({ issuer: { ...issuer, group: "PCA" } })).toEqual([
            'issuer.group: Invalid API group. Use a group such as "awspca.cert-manager.io", or remove it.',
        ]);
        expect(refusals({ issuer: { ...issuer, kind: "aws pca" } })).toEqual([
            'issuer.kind: Invalid kind. Use a kind of that group, such as "AWSPCAClusterIssuer".',
        ]);
    });
});

test("an issuer that asks for a common name and a kind of key gets both, unless the program says otherwise", () => {
    const issuer = { ...PLAIN, certificateDefaults: { commonName: true, keyAlgorithm: "RSA-2048" } } as const;
    const specOf = (changes: object) =>
        parseAndPlan("edge", { ...given, issuer, certificates: { all: changes } }).certificates.all?.spec;
    const rsa = { algorithm: "RSA", size: 2048 };
    expect(specOf({})).toMatchObject({ commonName: "*.example.org", privateKey: rsa });
    expect(specOf({ keyAlgorithm: "EC-P384", commonName: "*.example.org" })).toMatchObject({
        privateKey: { algorithm: "ECDSA" },
    });
    const each = parseAndPlan("edge", { ...given, issuer, secretPerListener: true });
    expect(each.certificates["platform-shop-tls"]?.spec).toMatchObject({ commonName: "shop.example.org" });
});

test("addresses and the load balancer's settings go to the controller", () => {
    const infrastructure = { annotations: { "lb/scheme": "internal" } };
    const addresses = [{ value: "192.0.2.10" }, { type: "Hostname", value: "gw.example.org" }];
    expect(parseAndPlan("edge", { ...given, infrastructure, addresses }).gateway.spec).toMatchObject({
        infrastructure,
        addresses: [{ type: "IPAddress", value: "192.0.2.10" }, addresses[1]],
    });
});
