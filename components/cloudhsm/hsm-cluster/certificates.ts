/** Validates the externally signed certificates that initialise a CloudHSM cluster, before they are uploaded. */
import { invalidInput, tryOrUndefined } from "../../../provider/shared/errors";
import { parseCertificate, type ParsedCertificate } from "../../../provider/pki/x509/parsed-certificate";
import { readRequestPublicKey } from "../../../provider/pki/x509/request";
import type { CheckFailure } from "../../../provider/engine/resource";
import type { SignedCluster } from "./args";
import { parseAuthorityChain, type AuthorityChain } from "./authority-chain";
import { readSingleCertificate } from "../../../provider/pki/x509/file-formats";
import { validatePath, type Fault } from "../../../provider/pki/chains/validate";
import { CLOUDHSM } from "../../../provider/pki/chains/profiles";
import { quoteArgument, spellArgument } from "../../../provider/shared/text/naming";
import { DAY_MS } from "../../../provider/shared/duration";

/** The current time and the cluster's state, which the certificates are checked against. */
export interface ClusterFacts {
    readonly now: Date;
    /** Whether the cluster is activated. If so, an expired certificate is only a warning. */
    readonly activated: boolean;
    /** The cluster's CSR, PEM. AWS reports it until the cluster is initialised. */
    readonly csr?: string | undefined;
    /** The certificate that the cluster uses. AWS reports it once the cluster is active. */
    readonly installedCertificate?: string | undefined;
}

/** The most PEM characters in the cluster's certificate. Source: InitializeCluster, CloudHSM API reference. */
const MAX_CERTIFICATE_LENGTH = 5_000;
/** AWS cannot replace the certificates later, so a validity shorter than this is probably a mistake. */
const RECOMMENDED_DAYS = 5 * 365;
const SIGN_AGAIN_REMEDY = `Sign the CSR again, as the output ${quoteArgument("nextStep")} says.`;
const WRONG_ISSUER_REMEDY = `Use the certificate of the CA that signed ${spellArgument("signed.cluster")}, and its chain up to the root CA.`;

/** Returns all problems of the cluster's certificate and its CA chain. Throws only if one cannot be parsed. */
export function validateClusterCertificates(
    signed: SignedCluster,
    facts: ClusterFacts,
): { readonly failures: readonly CheckFailure[]; readonly warnings: readonly string[] } {
    const chain = parseAuthorityChain(signed.authority);
    const clusterCert = parseClusterCertificate(signed.cluster);
    const { problems } = validatePath([clusterCert, ...chain.certificates], CLOUDHSM, { now: facts.now });
    const isAboutDates = ({ rule }: Fault): boolean => rule === "early" || rule === "expired";
    const faults = problems.toReversed();
    const dateFailures = faults.filter(isAboutDates).map((fault) => toFailure(fault, chain));
    const failures = faults.filter((fault) => !isAboutDates(fault)).map((fault) => toFailure(fault, chain));
    // A CSR in an unknown format from AWS does not make the certificate wrong.
    const requestKey = tryOrUndefined(() =>
        facts.csr === undefined ? undefined : readRequestPublicKey(facts.csr),
    );
    if (requestKey?.equals(clusterCert.publicKey) === false) {
        const reason = `Its key is not the one in the cluster's CSR. The CSR changes when AWS replaces the first HSM. ${SIGN_AGAIN_REMEDY}`;
        failures.push({ property: "signed.cluster", reason });
    }
    if (facts.installedCertificate !== undefined && !isSamePem(facts.installedCertificate, signed.cluster)) {
        const reason =
            "The cluster was initialised with a different certificate. Use that certificate and its CA chain.";
        failures.push({ property: "signed.cluster", reason });
    }
    const warnings: string[] = [];
    if (facts.activated)
        warnings.push(...dateFailures.map(({ property, reason }) => `${spellArgument(property)}: ${reason}`));
    else if (dateFailures.length > 0) failures.push(...dateFailures);
    else warnings.push(...listExpiryWarnings([clusterCert, ...chain.certificates], facts.now));
    if (facts.csr !== undefined && requestKey === undefined) {
        warnings.push(
            `The cluster's CSR could not be read, so its key was not compared with that of ${spellArgument("signed.cluster")}. Compare them with openssl before you upload the certificate.`,
        );
    }
    return { failures, warnings };
}

export function parseClusterCertificate(content: string): ParsedCertificate {
    const property = "signed.cluster";
    const pem = readSingleCertificate(content, property);
    const { length } = pem;
    if (length <= MAX_CERTIFICATE_LENGTH) return parseCertificate(pem);
    const problem = `It has ${length} characters, and AWS allows at most ${MAX_CERTIFICATE_LENGTH}.`;
    throw invalidInput(property, problem, "Issue it with fewer extensions.");
}

function toFailure({ certificate, rule, problem }: Fault, { certificates }: AuthorityChain): CheckFailure {
    if (rule === "notIssued")
        return {
            property: "signed.cluster",
            reason: `It was not signed by the key of ${spellArgument("signed.authority")}. ${WRONG_ISSUER_REMEDY}`,
        };
    const remedy =
        rule === "early"
            ? "Wait until then, or check the clocks of this machine and of the one that signed it."
            : undefined;
    if (!certificates.includes(certificate))
        return { property: "signed.cluster", reason: `${problem} ${remedy ?? SIGN_AGAIN_REMEDY}` };
    const name = JSON.stringify(certificate.commonNames[0] ?? certificate.x509.subject);
    const reason = `${problem} ${remedy ?? "Sign the CSR with another CA."}`;
    return {
        property: "signed.authority",
        reason: certificates.length === 1 ? reason : `${name}: ${reason}`,
    };
}

function listExpiryWarnings(certificates: readonly ParsedCertificate[], now: Date): readonly string[] {
    const earliestExpiry = Math.min(...certificates.map(({ notAfter }) => notAfter.getTime()));
    if (earliestExpiry - now.getTime() >= RECOMMENDED_DAYS * DAY_MS) return [];
    return [
        `The cluster's certificates are valid until ${new Date(earliestExpiry).toISOString()}, and AWS cannot replace them later. Sign them for ten years, with CAs that last as long, before you upload them.`,
    ];
}

function isSamePem(a: string, b: string): boolean {
    return tryOrUndefined(() => readSingleCertificate(a) === readSingleCertificate(b)) ?? false;
}
