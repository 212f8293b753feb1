/** CertIssuers under mocks: what it is made of, in which order, and what it hands on to GatewayTls. */
import * as pulumi from "@pulumi/pulumi";
import { expect, test } from "@jest/globals";
import type { CertIssuersArgs } from "../../../../../components/kubernetes/cert-issuers/args";
import { CertIssuers } from "../../../../../components/kubernetes/cert-issuers/cert-issuers";
import { GatewayTls } from "../../../../../components/kubernetes/gateway-tls/gateway-tls";
import { buildIssuerAlerts } from "../../../../../components/kubernetes/cert-issuers/alerts";
import { parseAndPlan } from "../../../../support/kubernetes/gateway-arguments";
import { childrenWith, settled, type Child } from "../../../../support/shared/components/children";
import { tlsFiles } from "../../../../support/vault/cluster/cluster-arguments";
import { ACME, VAULT } from "../../../../support/kubernetes/issuer-arguments";

const ROLE = "arn:aws:iam::123456789012:role/certs-dns-role";
const PROVIDER = "arn:aws:iam::123456789012:oidc-provider/oidc.example.org/id/ABC";
const LETS_ENCRYPT = { ...ACME, zones: [...ACME.zones] };

async function declare(args: CertIssuersArgs): Promise<{ issuers: CertIssuers; found: readonly Child[] }> {
    let issuers: CertIssuers | undefined;
    const found = await childrenWith((opts) => (issuers = new CertIssuers("certs", args, opts)), {
        outputs: ({ type }) => (type === "aws:iam/role:Role" ? { arn: ROLE, name: "certs-dns-role" } : {}),
        functions: {
            "aws:index/getPartition:getPartition": { partition: "aws", dnsSuffix: "amazonaws.com" },
        },
    });
    if (issuers === undefined) throw new Error("no issuers");
    return { issuers, found };
}

const outline = (found: readonly Child[]): unknown =>
    found.slice(1).map(({ name, type, dependsOn }) => [name, type, dependsOn]);
const inputsOf = (found: readonly Child[], name: string): Child["inputs"] => {
    const child = found.find((one) => one.name === name);
    if (child === undefined) throw new Error(`no ${name}`);
    return child.inputs;
};

test("by the chart, with a role of its own and an issuer for Vault in a namespace", async () => {
    const { issuers, found } = await declare({
        letsEncrypt: {
            ...LETS_ENCRYPT,
            identity: { type: "irsa", oidcProviderArn: pulumi.output(PROVIDER) },
        },
        vault: {
            vault: {
                ...VAULT,
                path: pulumi.output("pki/sign/server"),
                auth: { kubernetes: { role: "cert-manager", serviceAccount: "vault-issuer" } },
                namespace: "infra",
                limits: { domains: ["priv.example.org"], allowWildcards: false },
            },
        },
        tags: { team: "platform" },
    });
    const binding = (name: string): string => `${name}-tokens-binding`;
    expect(outline(found)).toEqual([
        ["certs-dns-role", "aws:iam/role:Role", []],
        ["certs-dns-policy", "aws:iam/rolePolicy:RolePolicy", []],
        ["certs-cert-manager", "kubernetes:helm.sh/v3:Release", []],
        ["certs-route53", "kubernetes:core/v1:ServiceAccount", ["certs-cert-manager"]],
        ["certs-route53-tokens", "kubernetes:rbac.authorization.k8s.io/v1:Role", ["certs-cert-manager"]],
        [
            "certs-route53-tokens-binding",
            "kubernetes:rbac.authorization.k8s.io/v1:RoleBinding",
            ["certs-cert-manager", "certs-route53-tokens"],
        ],
        ["certs-vault-vault", "kubernetes:core/v1:ServiceAccount", ["certs-cert-manager"]],
        ["certs-vault-vault-tokens", "kubernetes:rbac.authorization.k8s.io/v1:Role", ["certs-cert-manager"]],
        [
            "certs-vault-vault-tokens-binding",
            "kubernetes:rbac.authorization.k8s.io/v1:RoleBinding",
            ["certs-cert-manager", "certs-vault-vault-tokens"],
        ],
        ...["letsencrypt-staging", "letsencrypt-production"].map((name) => [
            `certs-${name}`,
            "kubernetes:cert-manager.io/v1:ClusterIssuer",
            ["certs-cert-manager", "certs-route53", binding("certs-route53"), "certs-dns-policy"],
        ]),
        [
            "certs-vault",
            "kubernetes:cert-manager.io/v1:Issuer",
            ["certs-cert-manager", "certs-vault-vault", binding("certs-vault-vault")],
        ],
    ]);
    expect(found.slice(1).every(({ parent }) => parent === "certs")).toBe(true);
    expect(inputsOf(found, "certs-cert-manager")).toMatchObject({
        name: "cert-manager",
        chart: "cert-manager",
        version: "v1.21.4",
        namespace: "cert-manager",
        createNamespace: true,
        repositoryOpts: { repo: "https://charts.jetstack.io" },
        values: { crds: { enabled: true, keep: true }, config: { gatewayAPI: { enabled: true } } },
    });
    expect(inputsOf(found, "certs-route53")).toMatchObject({
        metadata: { name: "certs-route53", namespace: "cert-manager" },
        automountServiceAccountToken: false,
    });
    expect(inputsOf(found, "certs-vault-vault-tokens")).toMatchObject({
        metadata: { name: "vault-issuer-tokens", namespace: "infra" },
        rules: [
            {
                apiGroups: [""],
                resources: ["serviceaccounts/token"],
                resourceNames: ["vault-issuer"],
                verbs: ["create"],
            },
        ],
    });
    expect(inputsOf(found, "certs-vault-vault-tokens-binding")).toMatchObject({
        metadata: { name: "vault-issuer-tokens", namespace: "infra" },
        roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "Role", name: "vault-issuer-tokens" },
        subjects: [{ kind: "ServiceAccount", name: "cert-manager", namespace: "cert-manager" }],
    });
    expect(inputsOf(found, "certs-dns-role")).toMatchObject({
        assumeRolePolicy: expect.stringContaining('"system:serviceaccount:cert-manager:certs-route53"'),
        tags: { team: "platform" },
    });
    expect(inputsOf(found, "certs-dns-policy")).toMatchObject({
        role: "certs-dns-role",
        policy: expect.stringContaining('"arn:aws:route53:::hostedzone/Z0123456789ABCDEFGHIJ"'),
    });
    expect(inputsOf(found, "certs-letsencrypt-staging")).toMatchObject({
        metadata: { name: "letsencrypt-staging" },
        spec: { acme: { solvers: [{ dns01: { route53: { role: ROLE } } }] } },
    });
    expect(inputsOf(found, "certs-vault")).toMatchObject({
        metadata: { name: "vault", namespace: "infra" },
        spec: { vault: { path: "pki/sign/server" } },
    });
    expect(await settled(issuers.namespace)).toBe("cert-manager");
    expect(await settled(issuers.dnsRoleArn)).toBe(ROLE);
    expect(await settled(issuers.dnsSubject)).toBe("system:serviceaccount:cert-manager:certs-route53");
    expect(Object.keys(issuers.issuers)).toEqual(["letsencrypt-staging", "letsencrypt-production", "vault"]);
    const { vault } = issuers.issuers;
    expect({ ...vault, name: vault && (await settled(vault.name)) }).toEqual({
        name: "vault",
        kind: "Issuer",
        namespace: "infra",
        type: "vault",
        limits: { domains: ["priv.example.org"], allowWildcards: false },
    });
});

test("on a cert-manager that is there, by Pod Identity: the role is the controller's", async () => {
    const { issuers, found } = await declare({
        certManager: { existingVersion: "v1.19.2", namespace: "security", serviceAccount: "cm" },
        letsEncrypt: {
            ...LETS_ENCRYPT,
            identity: { type: "podIdentity", clusterName: "blue" },
            environments: ["production"],
        },
    });
    expect(outline(found)).toEqual([
        ["certs-dns-role", "aws:iam/role:Role", []],
        ["certs-dns-policy", "aws:iam/rolePolicy:RolePolicy", []],
        ["certs-dns-association", "aws:eks/podIdentityAssociation:PodIdentityAssociation", []],
        [
            "certs-letsencrypt-production",
            "kubernetes:cert-manager.io/v1:ClusterIssuer",
            ["certs-dns-policy", "certs-dns-association"],
        ],
    ]);
    expect(inputsOf(found, "certs-dns-association")).toMatchObject({
        clusterName: "blue",
        namespace: "security",
        serviceAccount: "cm",
        roleArn: ROLE,
    });
    expect(Object.keys(issuers.issuers)).toEqual(["letsencrypt-production"]);
});

test("what uses the namespace comes after the chart that makes it, and of one that is there after nothing", async () => {
    const needs = async ({ namespace }: CertIssuers): Promise<readonly string[]> => {
        // What an output comes after is no part of its published type.
        const { allResources } = namespace as unknown as {
            readonly allResources: () => Promise<ReadonlySet<pulumi.Resource>>;
        };
        return [...(await allResources())].map(({ constructor }) => constructor.name);
    };
    const { issuers: byChart } = await declare({ certManager: { namespace: "certificates" } });
    expect(await settled(byChart.namespace)).toBe("certificates");
    expect(await needs(byChart)).toEqual(["Release"]);
    const { issuers: existing } = await declare({ certManager: { existingVersion: "v1.21.4" } });
    expect(await settled(existing.namespace)).toBe("cert-manager");
    expect(await needs(existing)).toEqual([]);
});

test("issuers have the names that the program gave them, and no others: a misspelt one is no program", async () => {
    let issuers: CertIssuers<"inner" | "outer"> | undefined;
    await childrenWith((opts) => {
        const made = new CertIssuers("certs", { vault: { inner: VAULT, outer: VAULT } }, opts);
        return (issuers = made);
    }, {});
    expect(issuers?.issuers.inner.kind).toBe("ClusterIssuer");
    // @ts-expect-error -- there is no such issuer
    expect(issuers?.issuers.outr).toBeUndefined();
    expect(issuers?.issuers["letsencrypt-staging"]).toBeUndefined();
});

test("without an identity of its own, nothing of AWS is made", async () => {
    const { issuers, found } = await declare({
        certManager: { existingVersion: "v1.14.7" },
        letsEncrypt: { ...LETS_ENCRYPT, environments: ["staging"] },
        vault: { vault: VAULT },
    });
    expect(outline(found)).toEqual([
        ["certs-letsencrypt-staging", "kubernetes:cert-manager.io/v1:ClusterIssuer", []],
        ["certs-vault", "kubernetes:cert-manager.io/v1:ClusterIssuer", []],
    ]);
    expect(await settled(issuers.dnsRoleArn)).toBeUndefined();
    expect(await settled(issuers.dnsSubject)).toBeUndefined();
});

test("proofs follow CNAME records where that is asked for", async () => {
    const { found } = await declare({ letsEncrypt: { ...LETS_ENCRYPT, followCnames: true } });
    expect(inputsOf(found, "certs-letsencrypt-staging")).toMatchObject({
        spec: { acme: { solvers: [{ dns01: { cnameStrategy: "Follow" } }] } },
    });
});

test("alerts are in cert-manager's namespace, after the chart that makes it, about every issuer", async () => {
    const { found } = await declare({
        certManager: { namespace: "security" },
        letsEncrypt: { ...LETS_ENCRYPT, environments: ["staging"] },
        vault: { vault: { ...VAULT, namespace: "shop" } },
        alerts: { ruleLabels: { release: "prometheus" }, severity: "page" },
    });
    const alerts = found.find(({ name }) => name === "certs-alerts");
    expect([alerts?.type, alerts?.dependsOn]).toEqual([
        "kubernetes:monitoring.coreos.com/v1:PrometheusRule",
        ["certs-cert-manager"],
    ]);
    const watched = [{ name: "letsencrypt-staging" }, { name: "vault", namespace: "shop" }];
    expect(alerts?.inputs).toMatchObject({
        metadata: { name: "certs-issuers", namespace: "security", labels: { release: "prometheus" } },
        spec: { groups: buildIssuerAlerts(watched, { severity: "page" }) },
    });
});

test("a Gateway takes an issuer as it is, and refuses what that one does not issue", async () => {
    const { issuers } = await declare({
        certManager: { existingVersion: "v1.21.4" },
        vault: { vault: { ...VAULT, limits: { domains: ["priv.example.org"], allowWildcards: false } } },
    });
    const { vault } = issuers.issuers;
    if (vault === undefined) throw new Error("no issuer");
    const args = { namespace: "infra", gatewayClassName: "cilium", issuer: vault };
    const listener = (hostname: string): { name: string; hostname: string }[] => [{ name: "shop", hostname }];
    const made = new GatewayTls("edge", { ...args, listeners: listener("shop.priv.example.org") });
    expect(await settled(made.gatewayName)).toBe("edge");
    // A refusal through outputs ends the program: this is what it is made of.
    const known = { ...args, issuer: { ...vault, name: await settled(vault.name) } };
    expect(() => parseAndPlan("wild", { ...known, listeners: listener("*.priv.example.org") })).toThrow(
        'listeners[0].hostname: "*.priv.example.org" is a wildcard, which the role of the ClusterIssuer "vault" does not allow.',
    );
});

test("plain arguments are refused where it is declared", () => {
    expect(() => new CertIssuers("certs", { letsEncrypt: { ...LETS_ENCRYPT, zones: [] } })).toThrow(
        'CertIssuers "certs" is refused:\n  - letsEncrypt.zones: No zone',
    );
});

test("a chart of a registry is named by its whole address, and has no repository", async () => {
    const { found } = await declare({ certManager: { repository: "oci://registry.example.org/charts/" } });
    const { chart, repositoryOpts } = inputsOf(found, "certs-cert-manager");
    expect([chart, repositoryOpts]).toEqual(["oci://registry.example.org/charts/cert-manager", undefined]);
});

test("with Pod Identity, cert-manager's pods start after the association", async () => {
    const identity = { type: "podIdentity", clusterName: "blue" } as const;
    const { issuers, found } = await declare({ letsEncrypt: { ...LETS_ENCRYPT, identity } });
    expect(found.find(({ name }) => name === "certs-cert-manager")?.dependsOn).toContain(
        "certs-dns-association",
    );
    expect(issuers.issuers["letsencrypt-staging"]).not.toHaveProperty("waitForCertificates");
});

test.each([
    [undefined, ["letsencrypt-staging", "ready"]],
    [true, ["letsencrypt-staging", "ready", "app-role", "ca-secret"]],
    [false, []],
])("with waitForReady %s, it waits for %j", async (waitForReady, expected) => {
    const auth = { kubernetes: { role: "cert-manager", serviceAccount: "one" } };
    const withBundle = { ...VAULT, caBundleSecretRef: undefined, caBundle: (await tlsFiles()).authorities };
    const { issuers, found } = await declare({
        letsEncrypt: { ...LETS_ENCRYPT, environments: ["staging"] },
        vault: {
            ready: { ...withBundle, auth },
            "app-role": withBundle,
            "ca-secret": { ...VAULT, auth: { kubernetes: { ...auth.kubernetes, serviceAccount: "two" } } },
        },
        waitForReady,
    });
    const annotated = found.filter(({ inputs }) => JSON.stringify(inputs).includes("pulumi.com/waitFor"));
    expect(annotated.map(({ name }) => name)).toEqual(expected.map((name) => `certs-${name}`));
    const handles = Object.entries(issuers.issuers).filter(
        ([, handle]) => handle.waitForCertificates === true,
    );
    expect(handles.map(([name]) => name)).toEqual(expected);
});

test("an output that turns out to be undefined gets the default", async () => {
    // As `config.get` gives it to a program without types.
    const mount = pulumi.output(undefined) as unknown as pulumi.Output<string>;
    const auth = { kubernetes: { mount, role: "cert-manager", serviceAccount: "one" } };
    const { found } = await declare({ vault: { vault: { ...VAULT, auth } } });
    expect(inputsOf(found, "certs-vault")).toMatchObject({
        spec: { vault: { auth: { kubernetes: { mountPath: "/v1/auth/kubernetes" } } } },
    });
});
