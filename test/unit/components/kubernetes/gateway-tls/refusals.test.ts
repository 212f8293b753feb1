/** What GatewayTls refuses when it is declared: of its place, issuer, listeners and annotations. */
import { describe, expect, test } from "@jest/globals";
import {
    LEAST,
    certificate,
    one,
    reference,
    refusals,
    parseAndPlan,
} from "../../../../support/kubernetes/gateway-arguments";

describe("refused, with what to do", () => {
    test.each<readonly [string, object, ...string[]]>([
        [
            "no namespace's name",
            { namespace: "Infra" },
            "namespace: Invalid namespace name. Use at most 63 lower-case letters, digits and hyphens.",
        ],
        [
            "no Gateway's name",
            { gatewayName: "platform_public" },
            "gatewayName: Invalid Gateway name. Use 1 to 63 lower-case letters, digits, hyphens and dots.",
        ],
        [
            "no class",
            { gatewayClassName: "" },
            'gatewayClassName: Invalid class name. Use the name of a GatewayClass in the cluster, such as "cilium".',
        ],
        [
            "alerts that no Prometheus would select, of no severity",
            { alerts: { ruleLabels: { "": "on" }, severity: "" } },
            'alerts.ruleLabels[""]: Invalid label. Use at most 63 letters, digits, hyphens, dots and underscores.',
            'alerts.severity: Empty severity. Use one like "critical".',
        ],
        [
            "an issuer without name",
            { issuer: { name: "", kind: "ClusterIssuer" } },
            "issuer.name: Invalid issuer name. Use the name of an Issuer or ClusterIssuer.",
        ],
        [
            "another kind of issuer",
            { issuer: { name: "vault", kind: "VaultIssuer" } },
            'issuer.kind: cert-manager itself has no kind "VaultIssuer". Use "ClusterIssuer" or "Issuer", or set `group` to the API group of the kind.',
        ],
        [
            "an Issuer of another namespace",
            { issuer: { name: "vault", kind: "Issuer", namespace: "shop" } },
            'issuer.namespace: The Issuer "vault" in the namespace "shop" cannot issue in other namespaces, but the Gateway is in "infra". Use a ClusterIssuer, or an Issuer in "infra".',
        ],
        [
            "a ClusterIssuer in a namespace",
            { issuer: { name: "vault", kind: "ClusterIssuer", namespace: "infra" } },
            "issuer.namespace: A ClusterIssuer has no namespace. Remove it.",
        ],
        [
            "an issuer of no lifetime",
            { issuer: { name: "vault", kind: "Issuer", limits: { leafLifetime: "90 days" } } },
            'issuer.limits.leafLifetime: Invalid duration. Use a value such as "90d".',
        ],
        ["no listener", { listeners: [] }, "listeners: The list is empty. Add at least one listener."],
        [
            "two of one name",
            { listeners: [...LEAST.listeners, { name: "shop", hostname: "web.priv.example.org" }] },
            'listeners: Two listeners are named "shop", so routes cannot tell them apart. Use a different name for each.',
        ],
        [
            "an address",
            one({ hostname: "10.0.0.1" }),
            'listeners[0].hostname: "10.0.0.1" is an IP address, and Gateway API only accepts names. Use a host name.',
        ],
        [
            "a URL",
            one({ hostname: "https://shop.priv.example.org" }),
            'listeners[0].hostname: "https://shop.priv.example.org" is a URL. Use only its host name.',
        ],
        [
            "letters beyond ASCII",
            one({ hostname: "hafen-tür.priv.example.org" }),
            'listeners[0].hostname: Invalid host name "hafen-tür.priv.example.org": DNS only has ASCII letters. Use "xn--hafen-tr-d6a.priv.example.org".',
        ],
        [
            "a number",
            one({ hostname: 12 as unknown as string }),
            "listeners[0].hostname: It has the wrong type. Give a string.",
        ],
        [
            "a port in quotes",
            one({ port: "443" as unknown as number }),
            'listeners[0].port: Invalid port "443". Use a whole number from 1 to 65535, without quotes.',
        ],
        [
            "a redirect in quotes",
            { redirectHttp: "true" as unknown as boolean },
            'redirectHttp: Invalid value "true". Use true, false or { port: 8080 }, without quotes.',
        ],
        [
            "a port in the host name",
            one({ hostname: "shop.priv.example.org:443" }),
            'listeners[0].hostname: "shop.priv.example.org:443" contains a port. Use only the host name.',
        ],
        [
            "capital letters",
            one({ hostname: "Shop.priv.example.org" }),
            'listeners[0].hostname: Invalid host name "Shop.priv.example.org". Use "shop.priv.example.org".',
        ],
        [
            "a wildcard in the middle",
            one({ hostname: "shop.*.example.org" }),
            'listeners[0].hostname: Invalid wildcard "shop.*.example.org". Use "*" only as the whole first label, before at least two others, such as "*.example.org".',
        ],
        [
            "a wildcard as part of a label",
            one({ hostname: "*shop.example.org" }),
            'listeners[0].hostname: Invalid wildcard "*shop.example.org". Use "*" only as the whole first label, before at least two others, such as "*.example.org".',
        ],
        [
            "a wildcard of a top-level domain",
            one({ hostname: "*.org" }),
            'listeners[0].hostname: Invalid wildcard "*.org". Use "*" only as the whole first label, before at least two others, such as "*.example.org".',
        ],
        [
            "everything",
            one({ hostname: "*" }),
            'listeners[0].hostname: Invalid wildcard "*". Use "*" only as the whole first label, before at least two others, such as "*.example.org".',
        ],
        [
            "a number",
            one({ hostname: "8443" }),
            'listeners[0].hostname: Invalid host name "8443". Use at least two labels of letters, digits and hyphens, such as "shop.example.org".',
        ],
        [
            "a trailing dot",
            one({ hostname: "shop.priv.example.org." }),
            'listeners[0].hostname: Invalid host name "shop.priv.example.org.". Use "shop.priv.example.org".',
        ],
        [
            "port 0",
            one({ port: 0 }),
            "listeners[0].port: Invalid port 0. Use a whole number from 1 to 65535.",
        ],
        [
            "half a port",
            one({ port: 443.5 }),
            "listeners[0].port: Invalid port 443.5. Use a whole number from 1 to 65535.",
        ],
        [
            "port 65536",
            one({ port: 65_536 }),
            "listeners[0].port: Invalid port 65536. Use a whole number from 1 to 65535.",
        ],
        [
            "labels of everybody",
            one({ allowedRoutes: { matchLabels: {} } }),
            'listeners[0].allowedRoutes.matchLabels: The selector is empty, which allows every namespace. Use "All" if that is what you want.',
        ],
        [
            "no secret",
            one({ tls: { certificateRefs: [] } }),
            "listeners[0].tls.certificateRefs: The list is empty. Add a secret, or remove it for the default.",
        ],
        [
            "a secret of another namespace",
            reference({ namespace: "shop" }),
            'listeners[0].tls.certificateRefs[0].namespace: The secret is in "shop", but the Gateway is in "infra": cert-manager only issues into a Certificate\'s own namespace. If something else fills that secret, set tls.ownCertificate. Otherwise remove its namespace.',
        ],
        [
            "another kind than a secret",
            reference({ kind: "ConfigMap" }),
            "listeners[0].tls.certificateRefs[0]: cert-manager only writes secrets. Remove its kind and group, or set ownCertificate.",
        ],
        [
            "another group",
            reference({ group: "example.org" }),
            "listeners[0].tls.certificateRefs[0]: cert-manager only writes secrets. Remove its kind and group, or set ownCertificate.",
        ],
        [
            "a redirect on the port of HTTPS",
            { redirectHttp: { port: 443 } },
            "redirectHttp.port: Another listener already uses port 443. Use a separate port for the redirect.",
        ],
        [
            "a redirect on no port",
            { redirectHttp: { port: -1 } },
            "redirectHttp.port: Invalid port -1. Use a whole number from 1 to 65535.",
        ],
        [
            "a listener with the name of the redirect",
            { ...one({ name: "http" }), redirectHttp: true },
            'listeners: "http" is the name of the listener that redirects. Use another name for yours.',
        ],
        [
            "a domain of somebody else",
            one({ hostname: "shop.example.com" }),
            'listeners[0].hostname: "shop.example.com" is not in any domain of the ClusterIssuer "vault": priv.example.org. Use another issuer, or a host name in one of these domains.',
        ],
        [
            "a domain that only ends alike",
            one({ hostname: "shop.evilpriv.example.org" }),
            'listeners[0].hostname: "shop.evilpriv.example.org" is not in any domain of the ClusterIssuer "vault": priv.example.org. Use another issuer, or a host name in one of these domains.',
        ],
        [
            "the bare domain",
            one({ hostname: "priv.example.org" }),
            'listeners[0].hostname: "priv.example.org" is a bare domain of the ClusterIssuer "vault", which only issues for its subdomains. Use a subdomain, or allow bare domains for that issuer.',
        ],
        [
            "a wildcard that the role does not allow",
            one({ hostname: "*.priv.example.org" }),
            'listeners[0].hostname: "*.priv.example.org" is a wildcard, which the role of the ClusterIssuer "vault" does not allow. List the host names, or allow wildcards in the role.',
        ],
        [
            "an issuer's annotation beside certificates",
            { ...certificate({}), annotations: { "cert-manager.io/cluster-issuer": "vault" } },
            'annotations["cert-manager.io/cluster-issuer"]: With this annotation, cert-manager would create its own certificates for the listeners\' secrets. Remove it, and set `issuer`.',
        ],
        [
            "an annotation with a setting",
            { annotations: { "cert-manager.io/duration": "24h" } },
            'annotations["cert-manager.io/duration"]: cert-manager ignores this annotation, because GatewayTls declares the certificates. Move the setting to `certificates`: see "Certificates from annotations" in node_modules/pulumi-portcullis/docs/reference/gateway-tls.md.',
        ],
        [
            "listeners ignored",
            { annotations: { "cert-manager.io/ignore-tls-listeners": "shop" } },
            'annotations["cert-manager.io/ignore-tls-listeners"]: This annotation does not keep a certificate from being issued. Remove it, and set tls.ownCertificate on those listeners.',
        ],
    ])("%s", (_what, changes, ...expected) => {
        expect(refusals(changes)).toEqual(expected);
    });
});

test("all faults are said at once, with the component's name", () => {
    expect(() => parseAndPlan("edge", { ...LEAST, ...one({ port: 0 }), namespace: "Infra" })).toThrow(
        'GatewayTls "edge" is refused for 2 reasons:\n  - namespace: Invalid namespace name. Use at most 63 lower-case letters, digits and hyphens.\n  - listeners[0].port: Invalid port 0. Use a whole number from 1 to 65535.\n',
    );
});

test.each([
    [
        { parentGateway: { name: "Edge" } },
        "parentGateway.name: Invalid Gateway name. Use the name of an existing Gateway, without its namespace.",
    ],
    [
        { parentGateway: { name: "edge", namespace: "Infra" } },
        "parentGateway.namespace: Invalid namespace name. Use at most 63 lower-case letters, digits and hyphens.",
    ],
])("refuses %j", (changes, reason) => {
    expect(refusals(changes)).toContain(reason);
});

test("one fault names its property", () => {
    const refused = (): unknown => parseAndPlan("edge", { ...LEAST, ...one({ port: 0 }) });
    expect(refused).toThrow(
        expect.objectContaining({
            code: "InvalidInput",
            property: "listeners[0].port",
            remedy: "Correct the program, and run it again.",
        }),
    );
});
