/** Parses HsmCluster's `signed.authority`, and orders its CA certificates as AWS requires: issuer first, root last. */
import { KEY_USAGE_BIT } from "../../../provider/pki/offline/certificate-rules";
import { parseCertificate, type ParsedCertificate } from "../../../provider/pki/x509/parsed-certificate";
import { invalidInput } from "../../../provider/shared/errors";
import { normalisePem, assertNoPrivateKey } from "../../../provider/pki/x509/pem";

const PROPERTY = "signed.authority";
/** AWS's limits for the chain. Source: "Initialize the cluster" in the CloudHSM user guide. */
const MAX_CERTIFICATES = 4;
const MAX_PEM_CHARACTERS = 16 * 1024;

export interface AuthorityChain {
    readonly certificates: readonly [ParsedCertificate, ...ParsedCertificate[]];
    /** The ordered chain as normalised PEM, without any surrounding text. */
    readonly pem: string;
}

/** @throws PortcullisError `InvalidInput` unless the text is one chain, in any order, within AWS's limits */
export function parseAuthorityChain(text: string): AuthorityChain {
    assertNoPrivateKey(text, PROPERTY);
    // Split a text with several PEM blocks. Pass any other text on whole, so that `normalisePem` reports its faults.
    const blocks =
        text.split("-----BEGIN ").length > 2 ? text.split(/(?=-----BEGIN )/).filter(isPemBlock) : [text];
    const distinctPems = [...new Set(blocks.map((block) => normalisePem(block, PROPERTY)))];
    const { length: characterCount } = distinctPems.join("");
    if (distinctPems.length > MAX_CERTIFICATES || characterCount > MAX_PEM_CHARACTERS) {
        const problem = `It has ${distinctPems.length} certificates and ${characterCount} characters, and AWS allows at most ${MAX_CERTIFICATES} and ${MAX_PEM_CHARACTERS}.`;
        throw invalidInput(
            PROPERTY,
            problem,
            "Sign the request with an authority that is closer to the root.",
        );
    }
    const unordered = distinctPems.map((pem) => parseCertificate(pem, PROPERTY));
    const certificates = orderChain(unordered);
    const orderedPems = certificates.map((certificate) => distinctPems[unordered.indexOf(certificate)]);
    return { certificates, pem: orderedPems.join("") };
}

/** Source: CreateCustomKeyStore, API reference of KMS. */
const MAX_KMS_CHAIN_LENGTH = 5_000;

/** CloudHSM accepts longer chains than KMS does, and the chain cannot be changed after initialisation. */
export function checkChainLengthForKms(authority: string): readonly string[] {
    const { length } = parseAuthorityChain(authority).pem;
    if (length <= MAX_KMS_CHAIN_LENGTH) return [];
    return [
        `signed.authority has ${length} characters, and KMS allows at most ${MAX_KMS_CHAIN_LENGTH} for a key store. Initialise the cluster with a shorter chain, or do without customKeyStore.`,
    ];
}

const isPemBlock = (part: string): boolean => part.startsWith("-----BEGIN ");

function orderChain(unordered: readonly ParsedCertificate[]): AuthorityChain["certificates"] {
    const root = unordered.find((certificate) => isIssuedBy(certificate, certificate));
    if (root === undefined) {
        const remedy = "Append the certificates of the authorities above it, up to the root.";
        throw invalidInput(PROPERTY, "It has no self-signed root.", remedy);
    }
    const chain: [ParsedCertificate, ...ParsedCertificate[]] = [root];
    while (chain.length < unordered.length) {
        const remaining = unordered.filter((certificate) => !chain.includes(certificate));
        const next = remaining.find((certificate) => isIssuedBy(certificate, chain[0]));
        if (next === undefined) {
            const remedy =
                "Give the authority that signed the cluster's certificate, each one above it up to the root, and no others.";
            throw invalidInput(PROPERTY, "Its certificates are not one chain.", remedy);
        }
        chain.unshift(next);
    }
    return chain;
}

export function isIssuedBy(certificate: ParsedCertificate, issuer: ParsedCertificate): boolean {
    return certificate.issuer.equals(issuer.subject) && certificate.x509.verify(issuer.publicKey);
}

/** Returns the reasons why a certificate cannot be a CA with `depth` intermediate CAs below it. */
export function findAuthorityProblems(
    { basicConstraints, keyUsage }: ParsedCertificate,
    depth: number,
): readonly string[] {
    if (basicConstraints?.ca !== true) return ["It is not a CA certificate (CA:TRUE)."];
    const { pathLength = Infinity } = basicConstraints;
    const problems: string[] = [];
    if (pathLength < depth)
        problems.push(`Its path length allows ${pathLength} authorities below it, not ${depth}.`);
    if (keyUsage?.has(KEY_USAGE_BIT.keyCertSign) === false) problems.push("Its keyUsage lacks keyCertSign.");
    return problems;
}
