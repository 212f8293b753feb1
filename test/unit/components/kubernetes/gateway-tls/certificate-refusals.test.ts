/** What GatewayTls refuses when it is declared: of certificates and routes. */
import { describe, expect, test } from "@jest/globals";
import {
    PLAIN,
    RULE,
    WILD,
    certificate,
    one,
    reference,
    refusals,
    route,
} from "../../../../support/kubernetes/gateway-arguments";

describe("refused, with what to do", () => {
    test.each<readonly [string, object, ...string[]]>([
        [
            "a certificate without name",
            { certificates: { "": {} } },
            'certificates[""]: Invalid secret name. Use lower-case letters, digits, hyphens and dots.',
        ],
        [
            "a certificate that nobody uses",
            { ...reference({}), certificates: { "shop-tls": {}, other: {} } },
            'certificates["other"]: Unused certificate. Add it to a listener\'s tls.certificateRefs, or remove it.',
        ],
        [
            "a secret that nobody writes",
            { ...reference({ name: "lost" }), ...certificate({}) },
            'listeners[0].tls.certificateRefs: No certificate is issued into "lost", which the listener "shop" uses. Use one of those in certificates: shop-tls. If the secret contains your own certificate, set ownCertificate.',
            'certificates["shop-tls"]: Unused certificate. Add it to a listener\'s tls.certificateRefs, or remove it.',
        ],
        [
            "no certificate at all",
            { certificates: {} },
            'listeners[0].tls.certificateRefs: No certificate is issued into "platform-tls", which the listener "shop" uses. Declare it in certificates. If the secret contains your own certificate, set ownCertificate.',
        ],
        [
            "a certificate's issuer of another namespace",
            certificate({ issuer: { name: "shop", kind: "Issuer", namespace: "shop" } }),
            'certificates["shop-tls"].issuer.namespace: The Issuer "shop" in the namespace "shop" cannot issue in other namespaces, but the Gateway is in "infra". Use a ClusterIssuer, or an Issuer in "infra".',
        ],
        [
            "names without the listener's",
            certificate({ dnsNames: ["web.priv.example.org"] }),
            'certificates["shop-tls"].dnsNames: None of the dnsNames covers "shop.priv.example.org", which the listener "shop" serves with this certificate ("*" covers exactly one label). Add that name, or remove dnsNames.',
        ],
        [
            "a wildcard two labels below",
            {
                ...one({ hostname: "a.b.example.org" }),
                issuer: PLAIN,
                ...certificate({ dnsNames: ["*.example.org"] }),
            },
            'certificates["shop-tls"].dnsNames: None of the dnsNames covers "a.b.example.org", which the listener "shop" serves with this certificate ("*" covers exactly one label). Add that name, or remove dnsNames.',
        ],
        [
            "a name twice",
            certificate({ dnsNames: ["shop.priv.example.org", "shop.priv.example.org"] }),
            'certificates["shop-tls"].dnsNames: "shop.priv.example.org" is listed twice. Remove one.',
        ],
        [
            "a name that is none",
            certificate({ dnsNames: ["shop.priv.example.org", "a b"] }),
            'certificates["shop-tls"].dnsNames[1]: Invalid host name "a b". Use at least two labels of letters, digits and hyphens, such as "shop.example.org".',
        ],
        [
            "a name of somebody else",
            certificate({ dnsNames: ["shop.priv.example.org", "example.com"] }),
            'certificates["shop-tls"].dnsNames[1]: "example.com" is not in any domain of the ClusterIssuer "vault": priv.example.org. Use another issuer, or a host name in one of these domains.',
        ],
        [
            "a wildcard among the names",
            certificate({ dnsNames: ["*.priv.example.org"] }),
            'certificates["shop-tls"].dnsNames[0]: "*.priv.example.org" is a wildcard, which the role of the ClusterIssuer "vault" does not allow. List the host names, or allow wildcards in the role.',
        ],
        [
            "a common name of 65 bytes",
            certificate({ commonName: "é".repeat(33) }),
            'certificates["shop-tls"].commonName: The common name has more than 64 bytes. Remove it: clients only read dnsNames.',
        ],
        [
            "a common name that is not among the names",
            certificate({ commonName: "web.priv.example.org", issuer: { ...PLAIN, type: "acme" } }),
            'certificates["shop-tls"].commonName: "web.priv.example.org" is not among the certificate\'s DNS names, and ACME issuers reject that. Add it there, or remove it.',
        ],
        [
            "a duration in words",
            certificate({ validity: "90 days" }),
            'certificates["shop-tls"].validity: Invalid duration "90 days". Use a whole number with a unit (s, m, h or d), at most 36500 days, for example "365d", "8h", "30m" or "90s".',
        ],
        [
            "a duration of minutes",
            certificate({ validity: "59m" }),
            'certificates["shop-tls"].validity: Too short. cert-manager requires at least 1h.',
        ],
        [
            "longer than the issuer's",
            certificate({ validity: "91d" }),
            'certificates["shop-tls"].validity: The validity is longer than 90d, the maximum of the ClusterIssuer "vault". Use a shorter time, or remove it.',
        ],
        [
            "renewed four minutes before",
            certificate({ renewBefore: "4m" }),
            'certificates["shop-tls"].renewBefore: Too short. cert-manager requires at least 5m.',
        ],
        [
            "renewed as soon as issued",
            certificate({ validity: "24h", renewBefore: "1d" }),
            'certificates["shop-tls"].renewBefore: The renewal time is not shorter than the validity, so the certificate would be renewed endlessly. Use a shorter time.',
        ],
        [
            "a key of its own kind",
            certificate({ keyAlgorithm: "RSA-1024" }),
            'certificates["shop-tls"].keyAlgorithm: Give "RSA-2048", "RSA-3072", "RSA-4096", "EC-P256" or "EC-P384".',
        ],
        [
            "a route's name",
            { routes: { Shop: { listener: "shop", rules: [{ service: "shop", port: 80 }] } } },
            'routes["Shop"]: Invalid name in Kubernetes. Use lower-case letters, digits, hyphens and dots.',
        ],
        [
            "a route to no listener",
            route({ listener: "web" }),
            'routes["shop"].listener: There is no listener "web". Use one of shop.',
        ],
        [
            "a route of another namespace",
            route({ namespace: "shop" }),
            'routes["shop"].namespace: The listener "shop" only allows routes from the namespace "infra", so this one would not attach. Set allowedRoutes on the listener.',
        ],
        [
            "a route of no namespace",
            { ...one({ allowedRoutes: "All" }), ...route({ namespace: "Shop" }) },
            'routes["shop"].namespace: Invalid namespace name. Use at most 63 lower-case letters, digits and hyphens.',
        ],
        [
            "a route's host name elsewhere",
            route({ hostnames: ["web.priv.example.org"] }),
            'routes["shop"].hostnames[0]: "web.priv.example.org" does not match "shop.priv.example.org" of the listener "shop", so it would never be served. Use another listener.',
        ],
        [
            "a route's host name that the certificate is not good for",
            { ...WILD, ...route({ listener: "all", hostnames: ["a.b.example.org"] }) },
            'routes["shop"].hostnames[0]: The listener "all" accepts "a.b.example.org", but its certificate does not cover it: in a certificate, "*" covers exactly one label. Add a separate listener for it, or add it to dnsNames.',
        ],
        [
            "a route's wildcard that the certificate is not good for",
            { ...WILD, ...route({ listener: "all", hostnames: ["*.b.example.org"] }) },
            'routes["shop"].hostnames[0]: The listener "all" accepts "*.b.example.org", but its certificate does not cover it: in a certificate, "*" covers exactly one label. Add a separate listener for it.',
        ],
        ["no rule", route({ rules: [] }), 'routes["shop"].rules: The list is empty. Add at least one rule.'],
        [
            "two rules for one path",
            route({ rules: [RULE, { ...RULE, pathPrefix: "/" }] }),
            'routes["shop"].rules: Two rules are for "/", and only one of them would serve. Remove one.',
        ],
        [
            "a service in another namespace",
            route({ rules: [{ ...RULE, service: "shop.other" }] }),
            'routes["shop"].rules[0].service: Invalid service name. Use only its name: the service must be in the route\'s namespace.',
        ],
        [
            "a service without port",
            route({ rules: [{ ...RULE, port: 0 }] }),
            'routes["shop"].rules[0].port: Invalid port 0. Use a whole number from 1 to 65535.',
        ],
    ])("%s", (_what, changes, ...expected) => {
        expect(refusals(changes)).toEqual(expected);
    });
});
