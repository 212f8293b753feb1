/** Declares OfflineAuthority's certificate signing requests (CSRs), and validates the certificates signed offline. */
import * as pulumi from "@pulumi/pulumi";
import { DEFAULT_OFFLINE_KEY_ALGORITHM } from "../../../provider/pki/x509/keys";
import {
    CertificateRequest,
    type CertificateRequestArgs,
} from "../../../provider/pki/classes/certificate-request";
import { SignedCertificates } from "../../../provider/pki/classes/signed-certificates";
import { findCertificateBlocks } from "../../../provider/pki/x509/pem";
import { normaliseRequest } from "../../../provider/pki/x509/request";
import { mapValues } from "../../../provider/shared/group-by";
import { waitForCheck } from "../../shared/pulumi/chain";
import type { IntermediateArgs, OfflineAuthorityArgs, SignedArgs } from "./args";
import { selectServerKey } from "./files";
import { SERVER_OVERLAP } from "./trust/deployed-trust";
import type { InputGate } from "../../shared/pulumi/guard";
import { withMockFallback } from "../../shared/pulumi/mock-fallback";

/** The CSRs, certificates and server key of an OfflineAuthority, in offline or development mode. */
export interface Hierarchy {
    readonly requests: Readonly<Record<"intermediate" | "server", pulumi.Output<string>>>;
    /** The resource that validates the signed certificates. Undefined until the user supplies a certificate. */
    readonly signed?: SignedCertificates;
    /** The server's private key; secret. Undefined until the server's certificate is signed. */
    readonly privateKey?: pulumi.Output<string>;
}

interface HierarchyOptions {
    readonly parent: pulumi.Resource;
    /** Holds back the CSRs, so that a refused update makes no key. */
    readonly checked: Promise<unknown>;
    /** Holds back the resource that validates the certificates, whose state is what later checks compare with. */
    readonly afterCheck: InputGate;
    /** What that resource depends on. */
    readonly dependsOn: Promise<pulumi.Resource[]>;
}

/** Declares the CSRs, and the resource that validates `certificates`, which must already be normalised PEM. */
export function createOfflineHierarchy(
    name: string,
    args: OfflineAuthorityArgs,
    certificates: SignedArgs,
    { parent, checked, afterCheck, dependsOn }: HierarchyOptions,
): Hierarchy {
    const opts = { parent, dependsOn: waitForCheck(checked, undefined) };
    const shared = { organization: args.organization, country: args.country, crlUrl: args.revocation?.url };
    const intermediate = declareIntermediateRequest(
        name,
        args.intermediate,
        { ...shared, certificatePem: findCertificateBlocks(certificates.intermediate ?? "")[0] },
        opts,
    );
    const server = new CertificateRequest(
        `${name}-server-request`,
        {
            tier: "server",
            commonName: deriveServerName(args.server),
            keyAlgorithm: "EC-P256",
            ...shared,
            ...args.server,
            certificatePem: certificates.server,
        },
        opts,
    );
    const requests = { intermediate: intermediate.current, server: server.requestPem };
    if (Object.keys(certificates).length === 0) return { requests };

    // List the current CSR and the previous one with their keys: the certificate in use may belong to either CSR.
    const serverCsrsWithKeys = pulumi
        .all([
            server.requestPem,
            withMockFallback(server.privateKeyPem, ""),
            withMockFallback(server.previous, []),
        ])
        .apply(([requestPem, privateKeyPem, previous]) => [{ requestPem, privateKeyPem }, ...previous]);
    // The CSRs are public; they are only marked secret because they are stored together with their keys.
    const serverRequestPems = pulumi.unsecret(
        serverCsrsWithKeys.apply((csrs) => csrs.map(({ requestPem }) => requestPem)),
    );
    const { permittedDnsDomains } = args.intermediate;
    const validatedCertificates = new SignedCertificates(
        `${name}-signed`,
        {
            signed: mapValues({ ...certificates }, (pem) => afterCheck(pem)),
            requests: { intermediate: intermediate.all, server: serverRequestPems },
            overlap: SERVER_OVERLAP,
            permittedDnsDomains: permittedDnsDomains && { intermediate: permittedDnsDomains },
        },
        { parent, dependsOn },
    );
    if (certificates.server === undefined) return { requests, signed: validatedCertificates };
    // `answered` holds, for each certificate, the index of the CSR that it was issued for. Use that CSR's key.
    const privateKey = pulumi
        .all([withMockFallback(validatedCertificates.answered, {}), serverCsrsWithKeys])
        .apply(([csrIndexByTier, csrs]) => selectServerKey(csrIndexByTier.server ?? 0, csrs));
    return { requests, signed: validatedCertificates, privateKey: pulumi.secret(privateKey) };
}

/** Returns the intermediate's CSRs. `all` lists the current CSR, followed by the previous one, if any. */
function declareIntermediateRequest(
    name: string,
    { request, commonName = deriveIntermediateName(name), ...own }: IntermediateArgs,
    shared: Partial<CertificateRequestArgs>,
    opts: pulumi.CustomResourceOptions,
): { current: pulumi.Output<string>; all: pulumi.Output<string[]> } {
    if (request !== undefined) {
        const normalisedRequest = normaliseRequest(request, "intermediate.request");
        return { current: pulumi.output(normalisedRequest), all: pulumi.output([normalisedRequest]) };
    }
    const resource = new CertificateRequest(
        `${name}-intermediate-request`,
        { tier: "intermediate", commonName, keyAlgorithm: DEFAULT_OFFLINE_KEY_ALGORITHM, ...shared, ...own },
        opts,
    );
    const all = pulumi
        .all([resource.requestPem, withMockFallback(resource.previous, [])])
        .apply(([current, previous]) => [current, ...previous.map(({ requestPem }) => requestPem)]);
    return { current: resource.requestPem, all: pulumi.unsecret(all) };
}

export function deriveIntermediateName(name: string): string {
    return `${pulumi.getProject()} ${pulumi.getStack()} ${name} intermediate`;
}

export function deriveServerName({
    commonName,
    dnsNames,
}: OfflineAuthorityArgs["server"]): pulumi.Input<string> {
    if (commonName !== undefined) return commonName;
    return Array.isArray(dnsNames)
        ? (dnsNames[0] ?? "")
        : pulumi.output(dnsNames).apply(([first = ""]) => first);
}
