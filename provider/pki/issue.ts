/** Issues a client certificate, and verifies it against its certificate authority (CA) before returning it. */
import { createPublicKey, type KeyObject } from "node:crypto";
import { createClientCertificate } from "./x509/certificates";
import { readCommonName, findAuthorityProblem, verifyClientCertificate } from "./x509/chain";
import { requireKeyFile, type KeyFile } from "./key-file";
import {
    DEFAULT_KEY_ALGORITHM,
    generatePrivateKey,
    keyMatchesCertificate,
    type KeyAlgorithm,
} from "./x509/keys";
import { parseCertificate } from "./x509/parsed-certificate";
import { invalidInput } from "../shared/errors";
import { readCertificateDetails, type CertificateDetails } from "./renewal-timing";
import { readRequestPublicKey } from "./x509/request";
import { spellArgument } from "../shared/text/naming";

export interface IssueOptions {
    readonly authorityCertificatePem: string;
    readonly authorityPrivateKeyPem?: string | undefined;
    readonly authorityKeyFile?: KeyFile | undefined;
    readonly commonName: string;
    readonly csrPem?: string | undefined;
    readonly keyAlgorithm?: KeyAlgorithm | undefined;
    /** The validity in milliseconds. */
    readonly validity: number;
}

export interface IssuedCertificate extends CertificateDetails {
    /** The certificate's serial number, lower-case hexadecimal. */
    readonly serialNumber: string;
    /** The generated key, PKCS#8 PEM; absent if the certificate was issued for a CSR. */
    readonly privateKeyPem?: string | undefined;
}

/**
 * Issues a client certificate for a new key, or for the key of the CSR.
 * @throws PortcullisError `InvalidInput` if the CA cannot issue at this time, if the CA's key is unreadable or does not
 * match the CA's certificate, or if the CSR's signature is invalid
 */
export async function issueClientCertificate(options: IssueOptions, now: Date): Promise<IssuedCertificate> {
    const problem = findAuthorityProblem(options.authorityCertificatePem, now);
    if (problem !== undefined) {
        throw invalidInput(
            "authorityCertificatePem",
            `The CA cannot issue certificates: ${problem}`,
            "Give the certificate of a valid root CA.",
        );
    }
    const authorityPrivateKeyPem = await loadAuthorityKey(options);
    const { publicKey, privateKeyPem } = await resolveSubjectKey(options);
    const certificateOptions = { ...options, publicKey, authorityPrivateKeyPem, now };
    const certificatePem = await createClientCertificate(certificateOptions);
    const { trusted, reason } = verifyClientCertificate(certificatePem, options.authorityCertificatePem, now);
    if (!trusted || readCommonName(certificatePem) !== options.commonName) {
        throw invalidInput(
            "authorityCertificatePem",
            `The issued certificate would not be accepted. ${reason ?? "Its common name is not the requested one."}`,
            `Use another CA, or another ${spellArgument("commonName")}.`,
        );
    }
    return {
        ...readCertificateDetails(certificatePem),
        serialNumber: parseCertificate(certificatePem).serialNumber.toLowerCase(),
        ...(privateKeyPem === undefined ? {} : { privateKeyPem }),
    };
}

async function loadAuthorityKey(options: IssueOptions): Promise<string> {
    const file = options.authorityKeyFile;
    const property = file === undefined ? "authorityPrivateKeyPem" : "authorityKeyFile";
    const key = file === undefined ? options.authorityPrivateKeyPem : await requireKeyFile(file, property);
    if (key !== undefined && keyMatchesCertificate(key, options.authorityCertificatePem)) return key;
    throw invalidInput(property, "The private key does not match the CA's certificate.", KEY_MISMATCH_REMEDY);
}

export const KEY_MISMATCH_REMEDY = "Give the key and the certificate of the same CA.";

async function resolveSubjectKey(
    options: IssueOptions,
): Promise<{ readonly publicKey: KeyObject; readonly privateKeyPem?: string }> {
    if (options.csrPem !== undefined) return { publicKey: readRequestPublicKey(options.csrPem, "csrPem") };
    const privateKeyPem = await generatePrivateKey(options.keyAlgorithm ?? DEFAULT_KEY_ALGORITHM);
    return { publicKey: createPublicKey(privateKeyPem), privateKeyPem };
}
