import { readFileSync } from "node:fs";
import { CertIssuers } from "pulumi-portcullis/kubernetes";

const certs = new CertIssuers("certs", {
    certManager: { existingVersion: "v1.21.4" }, // omit this to install the Helm chart
    vault: {
        vault: {
            address: "https://vault.example.org:8200",
            path: "pki_private_issuer/sign/server",
            caBundle: readFileSync("root-ca.pem", "utf8"),
            auth: { kubernetes: { role: "cert-manager", serviceAccount: "vault-issuer" } },
        },
    },
});
/** For GatewayTls, or the annotations of an Ingress. */
export const issuer = certs.issuers.vault;
