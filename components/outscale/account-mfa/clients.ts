/** Builds AccountMfa's clients, issuing certificates where needed, and the identities that no change may lock out. */
import * as pulumi from "@pulumi/pulumi";
import { readCommonName } from "../../../provider/pki/x509/chain";
import { fingerprintSha1 } from "../../../provider/pki/x509/pem";
import { tryOrUndefined } from "../../../provider/shared/errors";
import type {
    PresentedCertificateArgs,
    ProtectedIdentityArgs,
} from "../../../provider/outscale/classes/shared";
import { ClientCertificate } from "../../../provider/pki/classes/client-certificate";
import type { AccountMfaArgs, GivenClientArgs, IssuedClientArgs, ProtectedClientArgs } from "./args";
import type { Authorities, Issuer } from "./authority";
import { UNPROTECTED } from "./options";
import { ANY_IPV4 } from "../../../provider/shared/ranges";
import type { AccountSettings } from "./schema";
import { findClient } from "./references";
import { withHints } from "./hints";
import { toCertificatePem } from "../../../provider/pki/x509/file-formats";
import { nameInputs } from "../../../provider/engine/classes/dynamic";
import type { ComponentContext } from "../../shared/children/context";

export interface Client {
    readonly name: string;
    readonly certificatePem: pulumi.Output<string>;
    readonly commonName: pulumi.Input<string>;
    /** The issuing authority's fingerprint, if the component issued the certificate. */
    readonly issuer?: pulumi.Output<string>;
    /** Absent if the key is held elsewhere, such as on a smart card. */
    readonly privateKeyPem?: pulumi.Output<string>;
    /** Lists the client's certificates with their keys, newest first. Absent without a private key. */
    readonly listCredentials?: () => pulumi.Input<PresentedCertificateArgs[]>;
}

export function createClients(
    context: ComponentContext,
    args: NonNullable<AccountMfaArgs["clients"]>,
    { issuer }: Authorities,
): readonly Client[] {
    if (issuer === undefined) return [];
    const fingerprint = issuer.certificatePem.apply((pem) => certificateFieldOrEmpty(pem, fingerprintSha1));
    return Object.entries(args).map(([clientName, clientArgs]) => {
        if ("certificatePem" in clientArgs) return useExistingCertificate(clientName, clientArgs);
        return { ...issueCertificate(context, clientName, clientArgs, issuer), issuer: fingerprint };
    });
}

function useExistingCertificate(name: string, { certificatePem, privateKeyPem }: GivenClientArgs): Client {
    const certificate = pulumi.output(certificatePem).apply(toCertificatePem);
    const commonName = certificate.apply((pem) => certificateFieldOrEmpty(pem, readCommonName));
    const client = { name, certificatePem: certificate, commonName };
    if (privateKeyPem === undefined) return client;
    const pair = { certificatePem: certificate, privateKeyPem: pulumi.secret(privateKeyPem) };
    return { ...client, ...pair, listCredentials: () => [pair] };
}

/** Returns "" if the certificate is invalid (the provider reports that later) or missing (under Pulumi's mocks). */
function certificateFieldOrEmpty(pem: unknown, readField: (pem: string) => string | undefined): string {
    return typeof pem === "string" ? (tryOrUndefined(() => readField(pem)) ?? "") : "";
}

const ISSUER_ARGUMENTS = {
    authorityCertificatePem: "authority",
    authorityPrivateKeyPem: "authority.privateKeyPem",
    authorityKeyFile: "authority.privateKeyFile",
};

function issueCertificate(
    { name, parent }: ComponentContext,
    clientName: string,
    args: IssuedClientArgs,
    issuer: Issuer,
): Client {
    const { privateKeyPem, privateKeyFile } = issuer;
    const commonName = args.commonName ?? clientName;
    const authorityKey =
        privateKeyFile === undefined
            ? { authorityPrivateKeyPem: privateKeyPem }
            : { authorityKeyFile: privateKeyFile };
    const inputs = { ...args, commonName, authorityCertificatePem: issuer.certificatePem, ...authorityKey };
    // Override Pulumi's inherited `protect` option, so that a client can still be removed.
    const certificate = new ClientCertificate(
        `${name}-client-${clientName}`,
        withHints({ ...inputs, ...nameInputs(ISSUER_ARGUMENTS) }, { component: name, part: clientName }),
        { parent, ...UNPROTECTED },
    );
    const { certificatePem } = certificate;
    const client = { name: clientName, commonName, certificatePem };
    if (args.csrPem !== undefined) return client;
    // Without a CSR, the provider always generates a key.
    const pair = {
        certificatePem,
        privateKeyPem: pulumi.secret(certificate.privateKeyPem.apply((pem) => pem ?? "")),
    };
    // The list is empty unless an older release has stored it. Pulumi's mocks leave it out.
    const listCredentials = () =>
        certificate.credentials.apply((stored: PresentedCertificateArgs[] | undefined) =>
            pulumi.output(stored?.length === 0 ? [pair] : (stored ?? [])),
        );
    return { ...client, ...pair, listCredentials };
}

/**
 * Resolves `protect`: the identities that no change may lock out. Default: every client, from any address, and
 * `addresses`.
 */
export function buildProtectedIdentities(
    { protect, addresses, clients: given, keepDefaultRule }: AccountSettings,
    clients: readonly Client[],
    { accepted: acceptedAuthorities }: Authorities,
): ProtectedIdentityArgs[] {
    const authorityPems = acceptedAuthorities.map(({ certificatePem }) => certificatePem);
    const allClients = clients.map(({ name }): ProtectedClientArgs => ({ client: name }));
    const ranges =
        given === undefined && keepDefaultRule ? { ...addresses, "default-rule": [ANY_IPV4] } : addresses;
    // A rule admits its own ranges, so the first can stand for all.
    const allAddresses = Object.entries(ranges).map(([label, list]) => ({
        name: `the address of ${label}`,
        sourceIp: pulumi.output(list).apply(([first = ""]) => first),
    }));
    return (protect ?? [...allClients, ...allAddresses]).map((entry): ProtectedIdentityArgs => {
        if (!("client" in entry)) return entry;
        const { certificatePem } = findClient(entry.client, clients, "protect");
        const source = entry.sourceIp === undefined ? {} : { sourceIp: entry.sourceIp };
        return { name: entry.client, ...source, certificatePem, authorityPems };
    });
}
