import { readFileSync } from "node:fs";
import { VaultAccess } from "pulumi-portcullis/vault";

const access = new VaultAccess("example", {
    address: "https://vault.example.org:8200",
    oidc: {
        issuer: "https://example.okta.com",
        clientId: "vault",
        clientSecret: readFileSync("client-secret.txt", "utf8").trim(),
        scopes: ["groups"],
        mfa: { values: ["mfa"] },
    },
    groups: { platform: { administrators: true }, developers: { policies: ["read-secrets"] } },
    workloads: {
        main: {
            issuer: "https://oidc.example.org/main",
            roles: { shop: { namespace: "shop", serviceAccount: "api", policies: ["shop"] } },
        },
    },
});
/** Allow these in the identity provider's client. */
export const redirectUris = access.redirectUris;
