/** What CertIssuers refuses when it is declared: of cert-manager and of issuers by ACME. */
import { describe, expect, test } from "@jest/globals";
import { ACME, IRSA, acme, refusals, parseIssuers } from "../../../../support/kubernetes/issuer-arguments";
import { ANY_CA } from "../../../../support/pki/any-authority";

describe("refused, with what to do", () => {
    test.each<readonly [string, object, string]>([
        [
            "no version",
            { certManager: { version: "latest" } },
            'certManager.version: Unsupported cert-manager version "latest". Use 1.12 or later, with all three numbers, such as "v1.21.4".',
        ],
        [
            "a version before service accounts",
            { certManager: { version: "v1.11.0" } },
            'certManager.version: Unsupported cert-manager version "v1.11.0". Use 1.12 or later, with all three numbers, such as "v1.21.4".',
        ],
        [
            "a version of two numbers",
            { certManager: { version: "1.21" } },
            'certManager.version: Unsupported cert-manager version "1.21". Use 1.12 or later, with all three numbers, such as "v1.21.4".',
        ],
        [
            "alerts about issuers of which cert-manager tells nothing",
            { certManager: { existingVersion: "v1.19.4" }, alerts: {} },
            "alerts: cert-manager 1.19 has no metrics for issuers. Use version 1.20 or later, or remove it.",
        ],
        [
            "alerts of no severity",
            { alerts: { warningSeverity: "" } },
            'alerts.warningSeverity: Empty severity. Use one like "warning".',
        ],
        [
            "no namespace's name",
            { certManager: { namespace: "Cert" } },
            "certManager.namespace: Invalid namespace name. Use at most 63 lower-case letters, digits and hyphens.",
        ],
        [
            "no service account's name",
            { certManager: { existingVersion: "v1.21.4", serviceAccount: "" } },
            "certManager.serviceAccount: Invalid service account name. Use lower-case letters, digits and hyphens.",
        ],
        [
            "a repository in clear",
            { certManager: { repository: "http://charts.example.org" } },
            "certManager.repository: Use a URL that begins with https:// or oci://.",
        ],
        [
            "definitions left out",
            { certManager: { values: { crds: { enabled: false } } } },
            "certManager.values.crds.enabled: CertIssuers sets this Helm value itself, from the chart's version and its other arguments. Remove it.",
        ],
        [
            "values under which nobody is the controller's service account",
            { certManager: { values: { serviceAccount: { create: false } } } },
            "certManager.values.serviceAccount.create: CertIssuers sets this Helm value itself, from the chart's version and its other arguments. Remove it.",
        ],
        [
            "a flag under which ClusterIssuers find no secrets",
            { certManager: { values: { extraArgs: ["--v=2", "--cluster-resource-namespace=other"] } } },
            "certManager.values.extraArgs: With --cluster-resource-namespace, ClusterIssuers do not find the secrets in the component's namespace. Remove that flag.",
        ],
        [
            "definitions by the old value",
            { certManager: { values: { installCRDs: true, replicaCount: 2 } } },
            "certManager.values.installCRDs: CertIssuers sets this Helm value itself, from the chart's version and its other arguments. Remove it.",
        ],
        [
            "Gateway API switched off",
            { certManager: { values: { config: { gatewayAPI: { enabled: false } } } } },
            "certManager.values.config.gatewayAPI.enabled: CertIssuers sets this Helm value itself, from the chart's version and its other arguments. Remove it.",
        ],
        [
            "another service account",
            { certManager: { values: { serviceAccount: { name: "cm", annotations: {} } } } },
            "certManager.values.serviceAccount.name: CertIssuers sets this Helm value itself, from the chart's version and its other arguments. Remove it.",
        ],
        [
            "another namespace for secrets",
            { certManager: { values: { clusterResourceNamespace: "infra" } } },
            "certManager.values.clusterResourceNamespace: CertIssuers sets this Helm value itself, from the chart's version and its other arguments. Remove it.",
        ],
        [
            "an address that is none",
            acme({ email: "ops" }),
            "letsEncrypt.email: Invalid email address. Use a single address, without a display name, with its host in lower case.",
        ],
        [
            "an address with a name",
            acme({ email: "Ops <ops@example-corp.internal>" }),
            "letsEncrypt.email: Invalid email address. Use a single address, without a display name, with its host in lower case.",
        ],
        [
            "an address of an example",
            acme({ email: "mymail@example.org" }),
            'letsEncrypt.email: Let\'s Encrypt creates no account for the reserved domain "example.org". Use an address that somebody reads.',
        ],
        [
            "an address of a host that is none",
            acme({ email: "ops@localhost" }),
            "letsEncrypt.email: Invalid email address. Use a single address, without a display name, with its host in lower case.",
        ],
        [
            "an address of a reserved domain",
            acme({ email: "ops@corp.local" }),
            'letsEncrypt.email: Let\'s Encrypt creates no account for the reserved domain "corp.local". Use an address that somebody reads.',
        ],
        [
            "no zone",
            acme({ zones: [] }),
            'letsEncrypt.zones: No zone is listed, so nothing could be issued. Add a zone such as "example.org".',
        ],
        [
            "a wildcard as zone",
            acme({ zones: ["*.example.org"] }),
            'letsEncrypt.zones[0]: Invalid DNS zone "*.example.org". Use at least two labels in lower case, without "*", such as "example.org".',
        ],
        [
            "a hosted zone's path",
            acme({ hostedZoneId: "/hostedzone/Z0123456789ABCDEFGHIJ" }),
            'letsEncrypt.hostedZoneId: Invalid hosted zone ID. Use the ID from Route 53, without "/hostedzone/", such as "Z0123456789ABCDEFGHIJ".',
        ],
        [
            "every hosted zone",
            acme({ hostedZoneId: "*" }),
            'letsEncrypt.hostedZoneId: Invalid hosted zone ID. Use the ID from Route 53, without "/hostedzone/", such as "Z0123456789ABCDEFGHIJ".',
        ],
        [
            "a region by its name",
            acme({ region: "Paris" }),
            'letsEncrypt.region: Invalid region. Use the form "eu-west-3".',
        ],
        [
            "no environment",
            acme({ environments: [] }),
            'letsEncrypt.environments: Use "staging", "production", or both, each once.',
        ],
        [
            "an environment twice",
            acme({ environments: ["staging", "staging"] }),
            'letsEncrypt.environments: Use "staging", "production", or both, each once.',
        ],
        [
            "another environment",
            acme({ environments: ["test"] }),
            'letsEncrypt.environments[0]: Give "staging" or "production".',
        ],
        [
            "a directory in clear",
            acme({ servers: { staging: "http://pebble:14000/dir" } }),
            "letsEncrypt.servers.staging: Invalid directory URL. Use a URL that begins with https://.",
        ],
        [
            "authorities that verify no server",
            acme({ caBundle: ANY_CA }),
            "letsEncrypt.caBundle: caBundle only applies to custom ACME servers, not to Let's Encrypt. Set servers, or remove caBundle.",
        ],
        [
            "authorities of a server that no issuer has",
            acme({
                caBundle: ANY_CA,
                servers: { staging: "https://ca.example.org/dir" },
                environments: ["production"],
            }),
            "letsEncrypt.caBundle: caBundle only applies to custom ACME servers, not to Let's Encrypt. Set servers, or remove caBundle.",
        ],
        [
            "authorities that are none",
            acme({ caBundle: "UEVN", servers: { staging: "https://ca.example.org/dir" } }),
            "letsEncrypt.caBundle: The text is not a PEM certificate. Give the PEM text of the certificate, or the base64 of its DER or PKCS#7 file.",
        ],
        [
            "a lifetime in words",
            acme({ leafLifetime: "90 days" }),
            'letsEncrypt.leafLifetime: Invalid duration. Use a value such as "90d".',
        ],
        [
            "the controller's rights for an Issuer",
            acme({ namespace: "shop" }),
            "letsEncrypt.identity: Without irsa, cert-manager uses its controller's own permissions, and only for ClusterIssuers. Use irsa, or remove namespace.",
        ],
        [
            "a pod identity for an Issuer",
            acme({ namespace: "shop", identity: { type: "podIdentity", clusterName: "c" } }),
            "letsEncrypt.identity: Without irsa, cert-manager uses its controller's own permissions, and only for ClusterIssuers. Use irsa, or remove namespace.",
        ],
        [
            "no cluster's name",
            acme({ identity: { type: "podIdentity", clusterName: "a/b" } }),
            "letsEncrypt.identity.clusterName: Invalid name of an EKS cluster. Give its name, not its ARN: at most 100 letters, digits, hyphens and underscores.",
        ],
        [
            "an Issuer of no namespace",
            acme({ namespace: "Shop", identity: IRSA }),
            "letsEncrypt.namespace: Invalid namespace name. Use at most 63 lower-case letters, digits and hyphens.",
        ],
        [
            "no role's ARN",
            acme({ identity: { type: "irsa", roleArn: "dns" } }),
            'letsEncrypt.identity.roleArn: Not the ARN of a role. Use the form "arn:aws:iam::123456789012:role/name".',
        ],
        [
            "a role as provider",
            acme({ identity: { type: "irsa", oidcProviderArn: IRSA.roleArn } }),
            'letsEncrypt.identity.oidcProviderArn: Not the ARN of an OpenID Connect provider. Use the form "arn:aws:iam::123456789012:oidc-provider/…".',
        ],
        [
            "tokens before cert-manager takes them",
            { ...acme({ identity: IRSA }), certManager: { existingVersion: "v1.14.7" } },
            "letsEncrypt.identity: cert-manager 1.14 does not support service account tokens for Route 53. Use version 1.15 or later, or use another identity.",
        ],
    ])("%s", (_what, args, expected) => {
        expect(refusals(args)).toEqual([expected]);
    });
});

test("all faults are said at once, with the component's name", () => {
    const refused = (): unknown =>
        parseIssuers("certs", { ...acme({ zones: [] }), certManager: { version: "1" } }, new Date());
    expect(refused).toThrow('CertIssuers "certs" is refused for 2 reasons:\n  - certManager.version: ');
});

test("the account of another authority than Let's Encrypt may be nobody's", () => {
    const servers = { staging: "https://ca.priv.example.org/dir" };
    const email = "ops@example.org";
    expect(refusals(acme({ email, servers, environments: ["staging"] }))).toEqual([]);
    expect(refusals(acme({ email, servers }))).toHaveLength(1);
});

test("a service account is named after the component", () => {
    expect(() => parseIssuers("Certs", acme({ identity: IRSA }), new Date())).toThrow(
        "name: A service account is named after the component. Use lower-case letters, digits and hyphens.",
    );
    expect(parseIssuers("Certs", acme({}), new Date()).letsEncrypt?.email).toBe(ACME.email);
});

test("the alerts are named after the component", () => {
    expect(() => parseIssuers("Certs", { ...acme({}), alerts: {} }, new Date())).toThrow(
        "name: The PrometheusRule is named after the component.",
    );
});
