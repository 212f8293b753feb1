/** Parses HsmCluster's `signed.authority`, and orders its CA certificates as AWS requires: issuer first, root last. */
import { parseCertificate, type ParsedCertificate } from "../../../provider/pki/x509/parsed-certificate";
import { invalidInput } from "../../../provider/shared/errors";
import { readBundle } from "../../../provider/pki/x509/file-formats";
import { isSelfSigned } from "../../../provider/pki/x509/issuance";
import { listPaths } from "../../../provider/pki/chains/paths";
import { spellArgument } from "../../../provider/shared/text/naming";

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
    const distinctPems = [...new Set(readBundle(text, PROPERTY))];
    const { length: characterCount } = distinctPems.join("");
    if (distinctPems.length > MAX_CERTIFICATES || characterCount > MAX_PEM_CHARACTERS) {
        const problem = `It has ${distinctPems.length} certificates and ${characterCount} characters, and AWS allows at most ${MAX_CERTIFICATES} and ${MAX_PEM_CHARACTERS}.`;
        throw invalidInput(PROPERTY, problem, "Sign the CSR with a CA that is closer to the root.");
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
        `${spellArgument("signed.authority")} has ${length} characters, and KMS allows at most ${MAX_KMS_CHAIN_LENGTH} for a key store. Initialise the cluster with a shorter chain, or do without ${spellArgument("customKeyStore")}.`,
    ];
}

function orderChain(unordered: readonly ParsedCertificate[]): AuthorityChain["certificates"] {
    if (!unordered.some(isSelfSigned)) {
        const remedy = "Append the certificates of the issuing CAs, up to the root CA.";
        throw invalidInput(PROPERTY, "It has no self-signed root.", remedy);
    }
    // Of a root and its renewal, each has issued the other. The one that is given first comes last.
    const chain = unordered
        .toReversed()
        .flatMap((lowest) => listPaths(lowest, unordered.toReversed()))
        .find(({ length }) => length === unordered.length);
    if (chain !== undefined) return chain;
    const remedy =
        "Give only the CA that signed the cluster's certificate, and that CA's chain up to the root.";
    throw invalidInput(PROPERTY, "Its certificates are not one chain.", remedy);
}
