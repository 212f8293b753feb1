/** Implements OfflineAuthority's development mode: @pulumi/tls creates the entire PKI, including the root's key. */
import * as pulumi from "@pulumi/pulumi";
import type * as Tls from "@pulumi/tls";
import { SignedCertificates } from "../../../provider/pki/classes/signed-certificates";
import { loadOptionalPeer } from "../../shared/pulumi/optional-peer";
import { withMockFallback } from "../../shared/pulumi/mock-fallback";
import type { OfflineAuthorityArgs } from "./args";
import { deriveServerName, type Hierarchy } from "./hierarchy";

/** In hours: the validity of each certificate, and (`renewal`) how long before expiry a certificate is renewed. */
const HOURS = { root: 87_600, intermediate: 43_800, issuer: 17_520, server: 8_760, renewal: 720 } as const;
/** An issuer stops signing one leaf lifetime, by default 90 days, before it expires. */
const ISSUER_RENEWAL_HOURS = 90 * 24 + 2 * HOURS.renewal;
const CA_PROFILE = {
    isCaCertificate: true,
    setSubjectKeyId: true,
    allowedUses: ["cert_signing", "crl_signing"],
    earlyRenewalHours: HOURS.renewal,
};

/** The certificates of a CA within Vault and of its parents, PEM. */
type IssuerChain = Readonly<Record<"issuer" | "intermediate" | "root", string>>;

/** Signs the CSR of a CA within Vault. */
export type SignIssuer = (request: pulumi.Output<string>) => pulumi.Output<IssuerChain>;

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
): Required<Hierarchy> & { readonly signIssuer: SignIssuer } {
    const tls = loadTls(kind);
    const childOptions = { parent };
    const { intermediate, server, organization, country } = args;
    const buildSubject = (commonName: pulumi.Input<string>) => ({ commonName, organization, country });
    const createKey = (tier: string, ecdsaCurve: string): Tls.PrivateKey =>
        new tls.PrivateKey(`${name}-${tier}-key`, { algorithm: "ECDSA", ecdsaCurve }, childOptions);

    const createRequest = (
        tier: string,
        key: Tls.PrivateKey,
        content: Omit<Tls.CertRequestArgs, "privateKeyPem">,
    ) =>
        new tls.CertRequest(
            `${name}-${tier}-request`,
            { privateKeyPem: key.privateKeyPem, ...content },
            childOptions,
        ).certRequestPem;

    const rootKey = createKey("root", "P384");
    const root = new tls.SelfSignedCert(
        `${name}-root`,
        {
            ...CA_PROFILE,
            privateKeyPem: rootKey.privateKeyPem,
            subject: buildSubject(`${subjectPrefix} development root`),
            maxPathLength: 2,
            setAuthorityKeyId: true,
            validityPeriodHours: HOURS.root,
        },
        childOptions,
    );
    const intermediateKey = createKey("intermediate", "P384");
    const serverKey = createKey("server", "P256");
    const requests = {
        intermediate: createRequest("intermediate", intermediateKey, {
            subject: buildSubject(intermediate.commonName ?? `${subjectPrefix} intermediate`),
        }),
        server: createRequest("server", serverKey, {
            subject: buildSubject(deriveServerName(server)),
            dnsNames: server.dnsNames,
            ipAddresses: server.ipAddresses,
        }),
    };
    const intermediateCertificate = new tls.LocallySignedCert(
        `${name}-intermediate`,
        {
            ...CA_PROFILE,
            certRequestPem: requests.intermediate,
            caPrivateKeyPem: rootKey.privateKeyPem,
            caCertPem: root.certPem,
            maxPathLength: 1,
            validityPeriodHours: HOURS.intermediate,
        },
        childOptions,
    );
    const byIntermediate = {
        caPrivateKeyPem: intermediateKey.privateKeyPem,
        caCertPem: intermediateCertificate.certPem,
    };
    const serverCertificate = new tls.LocallySignedCert(
        `${name}-server`,
        {
            ...byIntermediate,
            certRequestPem: requests.server,
            setSubjectKeyId: true,
            allowedUses: ["digital_signature", "server_auth", "client_auth"],
            validityPeriodHours: HOURS.server,
            earlyRenewalHours: HOURS.renewal,
        },
        childOptions,
    );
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
                // The provider writes no path length of 0. The intermediate's path length has the same effect.
                ...CA_PROFILE,
                ...byIntermediate,
                certRequestPem: request,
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
