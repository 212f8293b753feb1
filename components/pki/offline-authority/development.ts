/** Implements OfflineAuthority's development mode: @pulumi/tls creates the entire PKI, including the root's key. */
import * as pulumi from "@pulumi/pulumi";
import type * as Tls from "@pulumi/tls";
import { SignedCertificates } from "../../../provider/pki/classes/signed-certificates";
import { loadOptionalPeer } from "../../shared/optional-peer";
import { withMockFallback } from "../../shared/mock-fallback";
import type { OfflineAuthorityArgs } from "./args";
import { deriveServerName, pickSubjectFields, type Hierarchy } from "./hierarchy";

/** In hours: the validity of each certificate, and (`renewal`) how long before expiry a certificate is renewed. */
const HOURS = { root: 87_600, intermediate: 43_800, issuer: 17_520, server: 8_760, renewal: 720 } as const;
/** An issuer stops signing one leaf lifetime, by default 90 days, before it expires. */
const ISSUER_RENEWAL_HOURS = 90 * 24 + 2 * HOURS.renewal;
const CA_KEY_USAGES = ["cert_signing", "crl_signing"];

/** The certificates of a CA within Vault and of its parents, PEM. */
type IssuerChain = Readonly<Record<"issuer" | "intermediate" | "root", string>>;

/** Signs the CSR of a CA within Vault. */
export type SignIssuer = (request: pulumi.Output<string>) => pulumi.Output<IssuerChain>;

export interface DevelopmentHierarchy extends Required<Hierarchy> {
    readonly signIssuer: SignIssuer;
}

interface Owner {
    readonly parent: pulumi.Resource;
    /** What needs @pulumi/tls, for the error if it is not installed. */
    readonly kind: string;
    /** The start of the CAs' common names. */
    readonly subjectPrefix: string;
}

/** @throws PortcullisError `InvalidConfiguration` if the package is not installed */
export function loadTls(kind: string): typeof Tls {
    // The cast is safe: `Tls` is the type declaration of this same package.
    return loadOptionalPeer("@pulumi/tls", kind) as typeof Tls;
}

/** Creates all three certificates. They get offline mode's validation, except for the check of name constraints. */
export function createDevelopmentHierarchy(
    name: string,
    args: OfflineAuthorityArgs,
    { parent, kind, subjectPrefix }: Owner,
): DevelopmentHierarchy {
    const tls = loadTls(kind);
    const childOptions = { parent };
    const { intermediate, server } = args;
    const buildSubject = (commonName: pulumi.Input<string>) => ({ commonName, ...pickSubjectFields(args) });
    const createKey = (tier: string, ecdsaCurve: string): Tls.PrivateKey =>
        new tls.PrivateKey(`${name}-${tier}-key`, { algorithm: "ECDSA", ecdsaCurve }, childOptions);

    const rootKey = createKey("root", "P384");
    const root = new tls.SelfSignedCert(
        `${name}-root`,
        {
            privateKeyPem: rootKey.privateKeyPem,
            subject: buildSubject(`${subjectPrefix} development root`),
            isCaCertificate: true,
            maxPathLength: 2,
            setSubjectKeyId: true,
            setAuthorityKeyId: true,
            allowedUses: CA_KEY_USAGES,
            validityPeriodHours: HOURS.root,
            earlyRenewalHours: HOURS.renewal,
        },
        childOptions,
    );
    const intermediateKey = createKey("intermediate", "P384");
    const intermediateRequest = new tls.CertRequest(
        `${name}-intermediate-request`,
        {
            privateKeyPem: intermediateKey.privateKeyPem,
            subject: buildSubject(intermediate.commonName ?? `${subjectPrefix} intermediate`),
        },
        childOptions,
    );
    const intermediateCertificate = new tls.LocallySignedCert(
        `${name}-intermediate`,
        {
            certRequestPem: intermediateRequest.certRequestPem,
            caPrivateKeyPem: rootKey.privateKeyPem,
            caCertPem: root.certPem,
            isCaCertificate: true,
            maxPathLength: 1,
            setSubjectKeyId: true,
            allowedUses: CA_KEY_USAGES,
            validityPeriodHours: HOURS.intermediate,
            earlyRenewalHours: HOURS.renewal,
        },
        childOptions,
    );
    const serverKey = createKey("server", "P256");
    const serverRequest = new tls.CertRequest(
        `${name}-server-request`,
        {
            privateKeyPem: serverKey.privateKeyPem,
            subject: buildSubject(deriveServerName(server)),
            dnsNames: server.dnsNames,
            ...(server.ipAddresses === undefined ? {} : { ipAddresses: server.ipAddresses }),
        },
        childOptions,
    );
    const serverCertificate = new tls.LocallySignedCert(
        `${name}-server`,
        {
            certRequestPem: serverRequest.certRequestPem,
            caPrivateKeyPem: intermediateKey.privateKeyPem,
            caCertPem: intermediateCertificate.certPem,
            setSubjectKeyId: true,
            allowedUses: ["digital_signature", "server_auth", "client_auth"],
            validityPeriodHours: HOURS.server,
            earlyRenewalHours: HOURS.renewal,
        },
        childOptions,
    );
    const requests = {
        intermediate: intermediateRequest.certRequestPem,
        server: serverRequest.certRequestPem,
    };
    // This resource signs nothing: it validates the certificates against their requests.
    const signed = new SignedCertificates(
        `${name}-signed`,
        {
            signed: {
                root: root.certPem,
                intermediate: intermediateCertificate.certPem,
                server: serverCertificate.certPem,
            },
            requests: { intermediate: [requests.intermediate], server: [requests.server] },
        },
        childOptions,
    );
    // Depending on `signed.id` withholds the key until the certificates have passed validation.
    const privateKey = pulumi
        .all([signed.id, withMockFallback(serverKey.privateKeyPemPkcs8, "")])
        .apply(([, pem]) => pem);
    const signIssuer: SignIssuer = (request) => {
        const issuer = new tls.LocallySignedCert(
            `${name}-issuer`,
            {
                certRequestPem: request,
                caPrivateKeyPem: intermediateKey.privateKeyPem,
                caCertPem: intermediateCertificate.certPem,
                // The provider writes no path length of 0. The intermediate's path length has the same effect.
                isCaCertificate: true,
                setSubjectKeyId: true,
                allowedUses: CA_KEY_USAGES,
                validityPeriodHours: HOURS.issuer,
                earlyRenewalHours: ISSUER_RENEWAL_HOURS,
            },
            childOptions,
        );
        return pulumi.output({
            issuer: issuer.certPem,
            intermediate: intermediateCertificate.certPem,
            root: root.certPem,
        });
    };
    return { requests, signed, privateKey, signIssuer };
}
