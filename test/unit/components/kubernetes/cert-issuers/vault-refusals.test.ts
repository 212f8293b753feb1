/** What CertIssuers refuses when it is declared: of issuers for Vault. */
import { beforeAll, describe, expect, test } from "@jest/globals";
import { tlsFiles, type TlsFixture } from "../../../../support/vault/cluster/cluster-arguments";
import {
    VAULT,
    acme,
    appRole,
    aws,
    kubernetes,
    refusals,
    vault,
} from "../../../../support/kubernetes/issuer-arguments";
import { ANY_CA } from "../../../../support/pki/any-authority";

describe("refused, with what to do", () => {
    test.each<readonly [string, object, string]>([
        [
            "an issuer's name",
            { vault: { Vault: VAULT } },
            'vault["Vault"]: Invalid issuer name. Use lower-case letters, digits and hyphens, such as "vault".',
        ],
        [
            "a Vault issuer of no namespace",
            vault({ namespace: "Shop" }),
            'vault["vault"].namespace: Invalid namespace name. Use at most 63 lower-case letters, digits and hyphens.',
        ],
        [
            "Vault in clear",
            vault({ address: "http://vault.priv.example.org:8200" }),
            'vault["vault"].address: Over http://, anyone on the network path could read the token or impersonate Vault. Use an https:// address, or accept the risk with `allowPlainHttp: true`.',
        ],
        [
            "a server's name that is none",
            vault({ serverName: "not a name\n*" }),
            'vault["vault"].serverName: Invalid server name. Use a name such as "vault.example.org".',
        ],
        [
            "a server's name that an old cert-manager passes over",
            {
                ...vault({ serverName: "vault.internal" }),
                certManager: { existingVersion: "v1.17.4" },
            },
            'vault["vault"].serverName: cert-manager 1.17 ignores it, and would expect the host name of `address` in the certificate. Use version 1.18 or later, or remove it.',
        ],
        [
            "audiences that an old cert-manager passes over",
            { ...kubernetes({ audiences: ["vault"] }), certManager: { existingVersion: "v1.14.7" } },
            'vault["vault"].auth.kubernetes.audiences: cert-manager 1.14 ignores it. Use version 1.15 or later, or remove it.',
        ],
        [
            "Vault without scheme",
            vault({ address: "vault.priv.example.org:8200" }),
            'vault["vault"].address: Invalid server address. Use the URL that comes before "/v1", for example "https://vault.example.org:8200".',
        ],
        [
            "Vault's API as its address",
            vault({ address: "https://vault.priv.example.org:8200/v1" }),
            'vault["vault"].address: Invalid server address. Use the URL that comes before "/v1", for example "https://vault.example.org:8200".',
        ],
        [
            "the path that issues",
            vault({ path: "pki/issue/server" }),
            'vault["vault"].path: With issue/, Vault would generate its own key, and cert-manager would retry forever. Use sign/ instead: VaultPki\'s signPath.',
        ],
        [
            "a path without role",
            vault({ path: "pki/sign" }),
            'vault["vault"].path: Invalid signing path. Use "<mount>/sign/<role>" or "<mount>/issuer/<issuer>/sign/<role>", without "v1/": VaultPki\'s signPath.',
        ],
        [
            "a path with the API before it",
            vault({ path: "v1/pki/sign/server" }),
            'vault["vault"].path: Invalid signing path. Use "<mount>/sign/<role>" or "<mount>/issuer/<issuer>/sign/<role>", without "v1/": VaultPki\'s signPath.',
        ],
        [
            "a path that leads elsewhere",
            vault({ path: "pki/../sys/sign/server" }),
            'vault["vault"].path: Invalid signing path. Use "<mount>/sign/<role>" or "<mount>/issuer/<issuer>/sign/<role>", without "v1/": VaultPki\'s signPath.',
        ],
        [
            "both forms of authority",
            vault({ caBundle: ANY_CA }),
            'vault["vault"].caBundle: Cannot be combined with caBundleSecretRef. Remove one of them.',
        ],
        [
            "a secret without key",
            vault({ caBundleSecretRef: { name: "vault-ca", key: "" } }),
            'vault["vault"].caBundleSecretRef.key: Invalid key in a secret. Use letters, digits, "-", "_" and ".".',
        ],
        [
            "a lifetime of the role in words",
            vault({ limits: { leafLifetime: "90 days" } }),
            'vault["vault"].limits.leafLifetime: Invalid duration. Use a value such as "90d".',
        ],
        [
            "two ways to sign in",
            vault({ auth: { ...VAULT.auth, kubernetes: { role: "a", serviceAccount: "b" } } }),
            'vault["vault"].auth.appRole: Cannot be combined with the given `kubernetes`. Remove or change one of them.',
        ],
        [
            "no way to sign in",
            vault({ auth: {} }),
            'vault["vault"].auth: It is incomplete. Set how cert-manager signs in to Vault: { jwt }, { appRole }, { kubernetes } or { aws }.',
        ],
        [
            "a token of no service account",
            vault({ auth: { jwt: { role: "cert-manager", serviceAccount: "Issuer" } } }),
            'vault["vault"].auth.jwt.serviceAccount: Invalid service account name. Use lower-case letters, digits and hyphens.',
        ],
        [
            "the API as mount",
            appRole({ mount: "v1/auth/approle" }),
            'vault["vault"].auth.appRole.mount: Invalid path of an auth method. Leave out "v1/", "auth/" and slashes at either end, for example "approle".',
        ],
        [
            "a mount with slashes",
            kubernetes({ mount: "/kubernetes" }),
            'vault["vault"].auth.kubernetes.mount: Invalid path of an auth method. Leave out "v1/", "auth/" and slashes at either end, for example "kubernetes".',
        ],
        [
            "no role id",
            appRole({ roleId: "" }),
            'vault["vault"].auth.appRole.roleId: The role ID is empty. Give that of the AppRole.',
        ],
        [
            "a secret id without secret",
            appRole({ secretRef: { name: "", key: "secretId" } }),
            'vault["vault"].auth.appRole.secretRef.name: Invalid secret name. Use lower-case letters, digits, hyphens and dots.',
        ],
        [
            "no role",
            kubernetes({ role: "" }),
            'vault["vault"].auth.kubernetes.role: Invalid Vault role. Use letters, digits, hyphens, dots and underscores.',
        ],
        [
            "no service account",
            kubernetes({ serviceAccount: "" }),
            'vault["vault"].auth.kubernetes.serviceAccount: Invalid service account name. Use lower-case letters, digits and hyphens.',
        ],
        [
            "AWS before cert-manager knows it",
            { ...aws({}), certManager: { existingVersion: "v1.20.3" } },
            'vault["vault"].auth.aws: cert-manager 1.20 cannot sign in with aws. Use version 1.21 or later, or jwt, appRole or kubernetes.',
        ],
        [
            "the controller's AWS rights for an Issuer",
            aws({}, { namespace: "shop" }),
            'vault["vault"].auth.aws: Without irsa, cert-manager uses its controller\'s own permissions, and only for ClusterIssuers. Use irsa, or remove namespace.',
        ],
        [
            "a role of AWS that is none",
            aws({ irsa: { serviceAccount: "vault-issuer", roleArn: "role" } }),
            'vault["vault"].auth.aws.irsa.roleArn: Not the ARN of a role. Use the form "arn:aws:iam::123456789012:role/name".',
        ],
        [
            "two issuers of one name",
            { ...acme({}), vault: { "letsencrypt-staging": VAULT } },
            'vault["letsencrypt-staging"]: letsEncrypt already has an issuer with this name. Use another name.',
        ],
        [
            "the controller's own service account",
            kubernetes({ serviceAccount: "cert-manager" }),
            'vault["vault"].auth: cert-manager itself has a service account with this name. Use another name, or set `createServiceAccount: false`.',
        ],
    ])("%s", (_what, args, expected) => {
        expect(refusals(args)).toEqual([expected]);
    });
});

describe("the authorities of Vault's certificate", () => {
    let files: TlsFixture;
    beforeAll(async () => {
        files = await tlsFiles();
    });
    const said = (caBundle: string, now?: Date): readonly string[] =>
        refusals(vault({ caBundle, caBundleSecretRef: undefined }), now);

    test("are one or several, with text between them", () => {
        expect(said(files.authorities)).toEqual([]);
        expect(said(`the root\n${files.authorities}\n\n${files.authorities}`)).toEqual([]);
    });

    test("are refused with a private key, which is not told", () => {
        const faults = said(`${files.authorities}${files.privateKey}`);
        expect(faults).toEqual([
            'vault["vault"].caBundle: It contains a private key. Only certificates are allowed. Give only the certificate, and treat the key as compromised if this text was ever stored or shared.',
        ]);
    });

    test.each<readonly [string, (files: TlsFixture) => string, string]>([
        [
            "half of a certificate",
            ({ authorities }) => authorities + authorities.slice(0, 200),
            "Certificate 2 of 2 cannot be read. The PEM block is cut short",
        ],
        [
            "a request",
            () => `-----BEGIN CERTIFICATE REQUEST-----\nMA==\n-----END CERTIFICATE REQUEST-----`,
            "Expected a certificate, but found CERTIFICATE REQUEST.",
        ],
        [
            "bytes that are none",
            () => "-----BEGIN CERTIFICATE-----\nMA==\n-----END CERTIFICATE-----",
            "is not an X.509 certificate.",
        ],
    ])("are not %s", (_what, bundle, reason) => {
        expect(said(bundle(files))).toEqual([expect.stringContaining(reason)]);
    });

    test("are refused once they have ended", () => {
        expect(said(files.authorities, new Date("2100-01-01"))).toEqual([
            expect.stringMatching(
                /^vault\["vault"\]\.caBundle: The certificate .+ expired on \d{4}-\d\d-\d\d\. Give a root that is still valid\.$/,
            ),
        ]);
    });
});
