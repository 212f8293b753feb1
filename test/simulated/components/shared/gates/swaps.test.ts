/** Without `protect`, an administrator's only way in and what clients trust change in two deployments, or confirmed. */
import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, test } from "@jest/globals";
import { SecurityGroup } from "@pulumi/aws/ec2/securityGroup";
import * as pulumi from "@pulumi/pulumi";
import { deploy } from "../../../../../sdk/testing";
import { currentAuthority } from "../../../../support/pki/certificates";
import { classOf } from "../../../../unit/components/shared/declare";
import {
    ADMIN,
    BASE_ARGS,
    files,
    findToken,
    GROUPS,
    OIDC,
    READER,
    tryChange,
    useGates,
    withAdministrators,
    withWorkloads,
    type Program,
} from "../../../../unit/components/shared/gates/programs";
import { RENAMED, rewriteArguments } from "../widening/equivalents";
import { programs } from "../../../../unit/components/shared/programs";

useGates();

type Step = () => object;
/** `between` has both the old and the new. A case without it can only be confirmed. */
type Case = [title: string, kind: string, before: Step, after: Step, between?: Step];

function declare(kind: string, step: Step, allowLockout?: string, isRewritten = false): Program {
    const bases: Readonly<Record<string, Step | undefined>> = BASE_ARGS;
    return () => {
        const base = bases[kind]?.() ?? programs(files.tls)[kind]?.[0];
        const { protect: _protect, ...args } = { protect: [], ...base, ...step() };
        const [name, opts] = isRewritten ? RENAMED : ["gate", {}];
        const given = isRewritten ? rewriteArguments(kind, args) : args;
        new (classOf(kind))(name, { ...given, ...(allowLockout !== undefined && { allowLockout }) }, opts);
    };
}

const both = () => files.root + files.otherRoot;
/** Builds the three steps from a function that puts certificates into the arguments. */
const rotate = (place: (pem: pulumi.Input<string>) => object): [Step, Step, Step] => [
    () => place(files.root),
    () => place(files.otherRoot),
    () => place(both()),
];
const administrators = (indexes: Record<string, number>) => () => withAdministrators(indexes);
const oncall =
    (...authorities: (() => string)[]) =>
    () => ({
        administrators: [
            ...withAdministrators({ platform: 0 }).administrators,
            ...authorities.map((read, index) => ({
                name: index === 0 ? "oncall" : "oncall-next",
                authorityPem: read(),
                commonNames: ["ada"],
            })),
        ],
    });
const groups = (others: object) => () => ({ groups: { developers: GROUPS.developers, ...others } });
const SRE = { name: "sre", administrators: true };
const saml =
    (roles: object, index = 0, former?: number) =>
    () => ({
        oidc: undefined,
        saml: { metadata: files.metadata[index], formerMetadata: files.metadata[former ?? -1] },
        roles: { reader: READER, ...roles },
    });
const breakGlass =
    (...names: string[]) =>
    () => ({ guard: { breakGlass: names.map((name) => `arn:aws:iam::123456789012:role/${name}`) } });
const approvers =
    (...keys: number[]) =>
    () => ({
        approvers: keys.map((key, index) => ({ username: `user${index}`, quorumKey: files.keys[key] })),
    });
const clusters = (cluster: object, label = "eks") => ({
    workloads: {
        [label]: withWorkloads({}, { mount: "jwt-eks", ...cluster }).workloads.eks,
        other: withWorkloads({}, { issuer: "https://oidc.example.org/other" }).workloads.eks,
    },
});
const keys = (indexes: number[], label?: string) => () =>
    clusters({ publicKeys: indexes.map((index) => files.keys[index]) }, label);
const VAULT = { address: "https://vault.example.org:8200" };
const vaultIssuer = (caBundle?: pulumi.Input<string>) => ({
    vault: {
        main: {
            ...VAULT,
            path: "pki/sign/a",
            caBundle,
            auth: { kubernetes: { role: "a", serviceAccount: "a" } },
        },
    },
});
const acmeIssuer = (caBundle: pulumi.Input<string>) => ({
    vault: undefined,
    letsEncrypt: {
        email: "ops@portcullis-test.com",
        zones: ["shop.example.org"],
        hostedZoneId: "Z0123456789ABCDEFGHIJ",
        region: "eu-west-3",
        identity: { type: "irsa", roleArn: "arn:aws:iam::123456789012:role/dns" },
        environments: ["production"],
        servers: { production: "https://acme.example.org/directory" },
        caBundle,
    },
});
const trustBoth = (tls: object) => ({ tls: { ...tls, authorities: both() } });

const SWAPS: Case[] = [
    [
        "one of two administrators' certificate",
        "VaultInitialization",
        administrators({ platform: 0, oncall: 2 }),
        administrators({ platform: 0, oncall: 3 }),
        administrators({ platform: 0, oncall: 2, "oncall-next": 3 }),
    ],
    [
        "an administrator's name and certificate",
        "VaultInitialization",
        administrators({ platform: 0, oncall: 2 }),
        administrators({ platform: 0, duty: 3 }),
        administrators({ platform: 0, oncall: 2, duty: 3 }),
    ],
    [
        "an administrator's CA",
        "VaultInitialization",
        oncall(() => files.root),
        oncall(() => files.otherRoot),
        oncall(
            () => files.root,
            () => files.otherRoot,
        ),
    ],
    [
        "the last group of administrators",
        "VaultAccess",
        groups({ platform: GROUPS.platform }),
        groups({ sre: SRE }),
        groups({ platform: GROUPS.platform, sre: SRE }),
    ],
    [
        "the name of one of two groups of administrators",
        "VaultAccess",
        groups({ platform: GROUPS.platform, sre: SRE }),
        groups({ platform: GROUPS.platform, sre: { ...SRE, name: "typo" } }),
    ],
    [
        "the rights of the last group of administrators",
        "VaultAccess",
        groups({ sre: { ...SRE, policies: ["read"] } }),
        groups({ sre: { name: "sre", policies: ["read"] } }),
    ],
    ["people's client", "VaultAccess", () => ({}), () => ({ oidc: { ...OIDC, clientId: "other" } })],
    ["people's CA", "VaultAccess", ...rotate((caBundle) => ({ oidc: { ...OIDC, caBundle } }))],
    ["one of two clusters' keys", "VaultAccess", keys([0]), keys([1]), keys([0, 1])],
    ["a cluster's label and keys", "VaultAccess", keys([0]), keys([1], "main"), keys([0, 1], "main")],
    ["a cluster's CA", "VaultAccess", ...rotate((caBundle) => clusters({ caBundle }))],
    [
        "a cluster's issuer",
        "VaultAccess",
        () => clusters({}),
        () => clusters({ issuer: "https://oidc.example.org/typo" }),
    ],
    ["the client's secret", "VaultAccess", () => ({}), () => ({ oidc: { ...OIDC, clientSecret: "other" } })],
    ["the break-glass role", "FederatedCredentials", breakGlass("a"), breakGlass("b"), breakGlass("a", "b")],
    ["the SAML signing key", "FederatedCredentials", saml({}), saml({}, 1), saml({}, 1, 0)],
    [
        "the name of the administrators' SAML role",
        "FederatedCredentials",
        saml({ admin: ADMIN }),
        saml({ admins: ADMIN }),
        saml({ admins: { ...ADMIN, formerNames: ["admin"] } }),
    ],
    [
        "who may use a SAML role",
        "FederatedCredentials",
        saml({ audit: { ...READER, sessionNames: ["ada"] } }),
        saml({ audit: { ...READER, sessionNames: ["bob"] } }),
        saml({ audit: { ...READER, sessionNames: ["ada", "bob"] } }),
    ],
    ["an approver's key", "QuorumPolicy", approvers(0, 1, 2), approvers(0, 1, 3), approvers(0, 1)],
    [
        "the SSH CA",
        "SshCertificates",
        () => ({}),
        () => ({ authorities: ["2027"] }),
        () => ({ authorities: ["2026", "2027"] }),
    ],
    [
        "the server's root",
        "VaultCluster",
        () => ({}),
        () => ({ tls: files.otherRootTls }),
        () => trustBoth(files.tls),
    ],
    [
        "the server's root, although the old one stays trusted",
        "VaultCluster",
        () => ({}),
        () => trustBoth(files.otherRootTls),
        () => trustBoth(files.tls),
    ],
    [
        "the root of files that are one output",
        "VaultCluster",
        () => ({}),
        () => ({ tls: pulumi.output(files.otherRootTls) }),
    ],
    [
        "the server's name",
        "VaultCluster",
        () => ({}),
        () => ({ serverName: "bao.example.org", tls: files.otherNameTls }),
        () => ({ serverName: "bao.example.org", tls: files.bothNamesTls }),
    ],
    [
        "the nodes' egress",
        "VaultCluster",
        () => ({}),
        () => ({ egressCidrs: ["10.0.0.0/16"] }),
        () => ({ egressCidrs: ["0.0.0.0/0", "10.0.0.0/16"] }),
    ],
    ["the pods' roots", "TrustBundle", ...rotate((roots) => ({ roots }))],
    ["roots that are an output", "TrustBundle", ...rotate((pem) => ({ roots: pulumi.output(pem) }))],
    [
        "the pods' namespaces",
        "TrustBundle",
        () => ({ namespaces: ["shop"] }),
        () => ({ namespaces: ["shpo"] }),
        () => ({ namespaces: ["shop", "shpo"] }),
    ],
    ["the pods' file", "TrustBundle", () => ({}), () => ({ key: "other.pem" })],
    ["Java's trust store", "TrustBundle", () => ({ pkcs12Key: "a.p12" }), () => ({ pkcs12Key: "b.p12" })],
    ["the pods' ConfigMap", "TrustBundle", () => ({}), () => ({ configMapName: "other" })],
    ["a Vault issuer's CA", "CertIssuers", ...rotate(vaultIssuer)],
    ["a CA for the public ones", "CertIssuers", () => vaultIssuer(files.root), () => vaultIssuer()],
    ["an ACME issuer's CA", "CertIssuers", ...rotate(acmeIssuer)],
    ["the jobs' CA", "VaultBackup", ...rotate((caBundle) => ({ vault: { ...VAULT, caBundle } }))],
];

describe.each(
    SWAPS.map(([title, kind, before, after, between]) => ({ title, kind, before, after, between })),
)("a swap of $title in $kind", ({ title, kind, before, after, between }) => {
    test("is refused, also beside renames, until it is confirmed, or made in two deployments", async () => {
        const stack = await deploy(declare(kind, before));
        const refusal = await tryChange(stack, declare(kind, after));
        expect(refusal).toEqual({ verdict: "refused", text: expect.stringContaining("would lock out") });
        // With another label too, nothing ties this group to the old one: one of two leaves, and another joins.
        const isLeaver = title === "the name of one of two groups of administrators";
        expect((await tryChange(stack, declare(kind, after, undefined, true))).text).toContain(
            isLeaver ? "- sre: as administrators" : "would lock out",
        );
        expect((await tryChange(stack, declare(kind, before, undefined, true))).text).not.toContain(
            "would lock out",
        );
        expect(await tryChange(stack, declare(kind, after, findToken(refusal)))).toEqual({
            verdict: "warned",
            text: expect.stringContaining("A lock-out is confirmed"),
        });
        if (between === undefined) return;
        await stack.update(declare(kind, between));
        await stack.update(declare(kind, after));
    }, 60_000);
});

test.each<Case>([
    [
        "removing one of two administrators",
        "VaultInitialization",
        administrators({ platform: 0, oncall: 2 }),
        administrators({ platform: 0 }),
    ],
    [
        "one administrator's leaving as another joins",
        "VaultInitialization",
        administrators({ platform: 0, oncall: 2 }),
        () => ({
            administrators: [
                ...withAdministrators({ platform: 0 }).administrators,
                { name: "ada", authorityPem: files.otherRoot, commonNames: ["ada"] },
            ],
        }),
    ],
    [
        "an administrator's move into the entry of one who leaves",
        "VaultInitialization",
        oncall(() => files.root),
        () => ({ administrators: [{ name: "oncall", authorityPem: files.root, commonNames: ["platform"] }] }),
    ],
    [
        "correcting a next certificate",
        "VaultInitialization",
        administrators({ platform: 0, "platform-next": 2 }),
        administrators({ platform: 0, "platform-next": 1 }),
    ],
    [
        "removing one of two groups of administrators",
        "VaultAccess",
        groups({ platform: GROUPS.platform, sre: SRE }),
        groups({ sre: SRE }),
    ],
    [
        "another name for an ordinary group",
        "VaultAccess",
        groups({ sre: SRE, qa: { name: "a", policies: ["qa"] } }),
        groups({ sre: SRE, qa: { name: "b", policies: ["qa"] } }),
    ],
    ["another service account", "VaultAccess", () => ({}), () => withWorkloads({ serviceAccount: "web" })],
    ["a cluster's next keys", "VaultAccess", keys([0, 1]), keys([1, 2])],
    [
        "removing a cluster",
        "VaultAccess",
        keys([0]),
        () => ({ workloads: { other: clusters({}).workloads.other } }),
    ],
    [
        "removing a SAML role",
        "FederatedCredentials",
        saml({ admin: ADMIN, audit: READER }),
        saml({ admin: ADMIN }),
    ],
    ["another role before the issuer is signed", "VaultPki", () => ({}), () => ({ role: "other" })],
    ["a first trust store for Java", "TrustBundle", () => ({}), () => ({ pkcs12Key: "a.p12" })],
    ["removing Java's trust store", "TrustBundle", () => ({ pkcs12Key: "a.p12" }), () => ({})],
    ["removing a guard without targets", "FederatedCredentials", breakGlass("a"), () => ({})],
    [
        "a pattern that includes the break-glass role",
        "FederatedCredentials",
        breakGlass("ab"),
        breakGlass("a*"),
    ],
    ["renewing the server's certificate", "VaultCluster", () => ({}), () => ({ tls: files.renewedTls })],
    [
        "another name for the issuer",
        "CertIssuers",
        () => vaultIssuer(files.root),
        () => ({ vault: { next: vaultIssuer(files.otherRoot).vault.main } }),
    ],
])(
    "%s passes in %s",
    async (_title, kind, before, after) => {
        const outcome = await tryChange(await deploy(declare(kind, before)), declare(kind, after));
        expect(outcome).not.toMatchObject({ verdict: "refused" });
    },
    60_000,
);

const guard = (targets: object) => () => ({ guard: { ...breakGlass("a")().guard, targets } });
const mfa =
    (...values: string[]) =>
    () => ({ oidc: { ...OIDC, mfa: { claim: "amr", values } } });
const UNITS = { shop: "ou-ab12-11111111", lab: "ou-ab12-22222222" };

test.each<Required<Case>>([
    ["the guard", "FederatedCredentials", guard(UNITS), () => ({}), guard({ shop: UNITS.shop })],
    ["the guard's targets", "FederatedCredentials", guard(UNITS), guard({}), guard({ root: "r-ab12" })],
    ["MFA", "VaultAccess", mfa("mfa"), () => ({ oidc: { ...OIDC, mfa: undefined } }), mfa("mfa", "otp")],
])("losing %s of %s must be confirmed", async (_title, kind, before, after, nearest) => {
    const stack = await deploy(declare(kind, before));
    const refusal = await tryChange(stack, declare(kind, after));
    expect(refusal).toEqual({ verdict: "refused", text: expect.stringContaining("would end a protection") });
    expect((await tryChange(stack, declare(kind, nearest))).verdict).toBe("passed");
    await stack.update(declare(kind, after, findToken(refusal)));
    expect(await tryChange(stack, declare(kind, after))).toEqual({ verdict: "passed", text: "" });
});

test("a confirmation is valid for one swap only", async () => {
    const stack = await deploy(declare("FederatedCredentials", breakGlass("a")));
    const token = findToken(await tryChange(stack, declare("FederatedCredentials", breakGlass("b"))));
    const { verdict } = await tryChange(stack, declare("FederatedCredentials", breakGlass("c"), token));
    expect(verdict).toBe("refused");
});

test("a secret output is compared, and not printed", async () => {
    const hidden = (name: string) => () => ({
        guard: { breakGlass: pulumi.secret(breakGlass(name)().guard.breakGlass) },
    });
    const stack = await deploy(declare("FederatedCredentials", hidden("hush")));
    const refusal = await tryChange(stack, declare("FederatedCredentials", hidden("hush-2")));
    expect(refusal.text).toContain("- [secret]");
    expect(refusal.text).not.toContain("hush");
    await stack.update(declare("FederatedCredentials", hidden("hush-2"), findToken(refusal)));
});

test("a preview names a value that it does not know, and the update refuses the swap", async () => {
    const stack = await deploy(declare("CertIssuers", () => vaultIssuer(files.root)));
    const program = declare("CertIssuers", () =>
        vaultIssuer(new SecurityGroup("new").id.apply(() => files.otherRoot)),
    );
    expect(await tryChange(stack, program)).toEqual({
        verdict: "passed",
        text: expect.stringContaining('Not known yet: vault["main"].caBundle'),
    });
    await expect(stack.update(program)).rejects.toThrow("would lock out");
});

test("a root that has expired does not count as one that stays", async () => {
    const ending = await currentAuthority("Ending", { notAfter: new Date(Date.now() + 2_000) });
    const withRoot = (pem: string) => declare("TrustBundle", () => ({ roots: ending.certificatePem + pem }));
    const stack = await deploy(withRoot(files.root));
    await sleep(2_000);
    expect((await tryChange(stack, withRoot(files.otherRoot))).text).toContain("would lock out");
});
