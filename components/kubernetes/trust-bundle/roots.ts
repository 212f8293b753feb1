/** Reads the `roots` argument of TrustBundle, and decides which certificates to refuse or warn about. */
import { detectOtherFormat } from "../../../provider/pki/x509/other-formats";
import { parseCertificate, type ParsedCertificate } from "../../../provider/pki/x509/parsed-certificate";
import { assertNoPrivateKey, normalisePem } from "../../../provider/pki/x509/pem";
import { invalidInput, PortcullisError } from "../../../provider/shared/errors";

interface Roots {
    /** Each certificate once, in canonical PEM, without any other text. */
    readonly pem: string;
    readonly warnings: readonly string[];
}

interface Entry {
    readonly pem: string;
    readonly certificate: ParsedCertificate;
    /** Names the certificate at the start of a sentence. */
    readonly label: string;
}

/** @throws PortcullisError `InvalidInput`, which quotes nothing of the text but a certificate's common name */
export function parseRoots(input: unknown, now: Date): Roots {
    const entries = splitBlocks(input).map((block, index, { length }) =>
        parseEntry(block, length === 1 ? "The certificate" : `Certificate ${index + 1} of ${length}`),
    );
    const distinct = [...new Map(entries.map((entry) => [entry.pem, entry])).values()];
    const expired = distinct.filter(({ certificate }) => certificate.notAfter < now);
    if (expired.length === distinct.length)
        throw invalidInput(
            "roots",
            expired.map(describeExpiry).join(" "),
            "Give a root that is still valid.",
        );
    const intermediates = distinct.filter(({ certificate }) => !isSelfIssued(certificate));
    return {
        pem: distinct.map(({ pem }) => pem).join(""),
        warnings: [
            ...expired.map((entry) => `${describeExpiry(entry)} Remove it.`),
            ...intermediates.map(
                ({ label }) =>
                    `${label} is an intermediate, not a root. Some clients cannot verify a chain that ends at it, and others keep trusting it after it is revoked. Give only its root.`,
            ),
        ],
    };
}

/** Splits the text into PEM blocks. Damaged blocks are kept, so that no root is dropped silently. */
function splitBlocks(input: unknown): readonly string[] {
    if (typeof input !== "string" || input.trim() === "") {
        const remedy =
            "Give the PEM text of at least one root certificate. An OfflineAuthority has none until it is signed: use its `whenSigned`.";
        throw invalidInput("roots", "It is empty, or is not text.", remedy);
    }
    // Windows PowerShell saves files as UTF-16. Read as UTF-8, they have a NUL beside each character.
    const text = input.replaceAll("\0", "");
    assertNoPrivateKey(text, "roots");
    const otherFormat = detectOtherFormat(text, "certificate");
    if (otherFormat !== undefined) throw invalidInput("roots", otherFormat.problem, otherFormat.remedy);
    const blocks = text
        .split(/(?=-----BEGIN )|(?<=-----END CERTIFICATE-----)/)
        .filter((part) => /-----(?:BEGIN|END) |(?:BEGIN|END) CERTIFICATE/.test(part));
    return blocks.length > 0 ? blocks : [text];
}

function parseEntry(block: string, position: string): Entry {
    const certificate = parseBlock(block, position);
    const [commonName] = certificate.commonNames;
    const label = commonName === undefined ? position : `${position} (${JSON.stringify(commonName)})`;
    // A version 1 root has no extensions with which to declare itself a CA.
    const isVersion1Root = certificate.extensions.size === 0 && isSelfIssued(certificate);
    if (!certificate.x509.ca && !isVersion1Root)
        throw invalidInput("roots", `${label} is not a CA certificate.`, "Give only the root of its chain.");
    return { pem: normalisePem(block), certificate, label };
}

function parseBlock(block: string, position: string): ParsedCertificate {
    try {
        return parseCertificate(block);
    } catch (error) {
        if (!(error instanceof PortcullisError)) throw error;
        // The parser's own remedy asks for exactly one certificate.
        const remedy = "Give the PEM text of each root, complete and unchanged.";
        throw invalidInput("roots", `${position} cannot be read. ${error.problem}`, remedy);
    }
}

function isSelfIssued({ issuer, subject }: ParsedCertificate): boolean {
    return issuer.equals(subject);
}

function describeExpiry({ label, certificate }: Entry): string {
    return `${label} expired on ${certificate.notAfter.toISOString().slice(0, 10)}.`;
}
