/** An optional `caBundle` whose output has no value is refused, because the system's CAs would apply. */
import { expect, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { CertIssuers } from "../../../../../sdk/kubernetes";
import { preview } from "../../../../../sdk/testing";
import { VaultAccess } from "../../../../../sdk/vault";
import { currentAuthority } from "../../../../support/pki/certificates";
import { useQuietConsole } from "../../vault/scripted-providers";

useQuietConsole();

type Declare = (caBundle: never) => unknown;
const address = "https://vault.example.org:8200";
const issuer = "https://sso.example.org";
const certManager = { existingVersion: "v1.21.3" };

const withAcme =
    (more: object): Declare =>
    (caBundle) =>
        new CertIssuers("certs", {
            certManager,
            letsEncrypt: {
                email: "platform@acme.io",
                zones: ["acme.io"],
                hostedZoneId: "Z0123456789ABCDEFGHIJ",
                region: "eu-west-3",
                identity: { type: "ambient" },
                caBundle,
                ...more,
            },
        });
const withVault =
    (more: object): Declare =>
    (caBundle) => {
        const auth = { kubernetes: { role: "cert-manager", serviceAccount: "issuer" } };
        new CertIssuers("certs", {
            certManager,
            vault: { main: { address, path: "pki/sign/server", auth, caBundle, ...more } },
        });
    };
const withPeople: Declare = (caBundle) =>
    new VaultAccess("access", {
        address,
        oidc: { issuer, clientId: "vault", clientSecret: "opens-nothing", caBundle },
        groups: { platform: { policies: ["read"] } },
    });
const withWorkloads: Declare = (caBundle) =>
    new VaultAccess("access", {
        address,
        workloads: {
            prod: {
                issuer,
                caBundle,
                roles: { app: { namespace: "app", serviceAccount: "app", policies: ["read"] } },
            },
        },
    });
const SECRET_REF = { caBundleSecretRef: { name: "roots", key: "ca.crt" } };

test.each<[string, Declare, string]>([
    ["Let's Encrypt", withAcme({}), "letsEncrypt.caBundle"],
    [
        "another ACME server",
        withAcme({ servers: { staging: `${issuer}/directory` } }),
        "letsEncrypt.caBundle",
    ],
    ["a Vault issuer whose CAs are in a secret", withVault(SECRET_REF), 'vault["main"].caBundle'],
    ["people's sign-in", withPeople, "oidc.caBundle"],
    ["workloads' sign-in", withWorkloads, 'workloads["prod"].caBundle'],
])("%s goes without the argument, but not without its value", async (_title, declare, path) => {
    await preview(() => void declare(undefined as never));
    await expect(preview(() => void declare(pulumi.output(undefined) as never))).rejects.toThrow(
        `${path}: The output has no value`,
    );
});

test("an output with a value is only refused where it has no effect", async () => {
    const { certificatePem } = await currentAuthority();
    const previewWithBundle = (declare: Declare) =>
        preview(() => void declare(pulumi.output(certificatePem) as never));
    await previewWithBundle(withPeople);
    await expect(previewWithBundle(withVault(SECRET_REF))).rejects.toThrow("Cannot be combined");
    await expect(previewWithBundle(withAcme({}))).rejects.toThrow("only applies to custom ACME servers");
});
