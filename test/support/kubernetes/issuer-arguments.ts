/** Arguments of CertIssuers that tests change, and what is said of them. */
import type * as pulumi from "@pulumi/pulumi";
import type { CertIssuersArgs } from "../../../components/kubernetes/cert-issuers/args";
import {
    createIssuersSchema,
    type IssuersArgs,
    type ParsedIssuersArgs,
} from "../../../components/kubernetes/cert-issuers/schema";
import { buildVaultIssuer } from "../../../components/kubernetes/cert-issuers/issuers/vault";
import { parseAs } from "../shared/components/parsed";
import { refusalsOf } from "../shared/refusals";

export type KnownArgs = pulumi.Unwrap<CertIssuersArgs>;

export function parseIssuers(name: string, args: IssuersArgs, now = new Date()): ParsedIssuersArgs {
    return parseAs("CertIssuers", name, args, createIssuersSchema(name, now));
}

/** The manifest of `VAULT` with these changes. */
export function buildVaultManifest(changes: object) {
    const issuer = parseIssuers("certs", vault(changes)).vault.vault;
    if (issuer === undefined) throw new Error("no issuer");
    return buildVaultIssuer("vault", issuer);
}

/** An issuer for Vault, with the least that is accepted. */
export const VAULT = {
    address: "https://vault.priv.example.org:8200",
    path: "pki/sign/server",
    caBundleSecretRef: { name: "vault-ca", key: "ca.crt" },
    auth: {
        appRole: {
            roleId: "f8363d0f-b7db-9b08-67ab-8425ab527587",
            secretRef: { name: "vault-approle", key: "secretId" },
        },
    },
} as const;

/** Issuers for Let's Encrypt, with the least that is accepted. */
export const ACME = {
    email: "ops@example-corp.internal",
    zones: ["cloud.example.org"],
    hostedZoneId: "Z0123456789ABCDEFGHIJ",
    region: "eu-west-3",
    identity: { type: "ambient" },
} as const;

export const IRSA = { type: "irsa", roleArn: "arn:aws:iam::123456789012:role/dns" } as const;

export const acme = (changes: object): KnownArgs => ({
    letsEncrypt: { ...ACME, zones: [...ACME.zones], ...changes },
});
export const vault = (changes: object): KnownArgs => ({ vault: { vault: { ...VAULT, ...changes } } });
export const appRole = (changes: object): KnownArgs =>
    vault({ auth: { appRole: { ...VAULT.auth.appRole, ...changes } } });
export const kubernetes = (changes: object): KnownArgs =>
    vault({ auth: { kubernetes: { role: "cert-manager", serviceAccount: "vault-issuer", ...changes } } });
export const aws = (changes: object, more: object = {}): KnownArgs =>
    vault({ auth: { aws: { role: "cert-manager", ...changes } }, ...more });
export const accountOf = (serviceAccount: string): object => ({
    ...VAULT,
    auth: { kubernetes: { role: "cert-manager", serviceAccount } },
});

/** What is said of each fault. Programs without types may give anything, so the arguments are of no type. */
export function refusals(args: object, now = new Date("2026-11-22T12:00:00Z")): readonly string[] {
    return refusalsOf(() => parseIssuers("certs", args, now));
}
