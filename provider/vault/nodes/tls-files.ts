/** Validates the TLS files of Vault nodes: the certificate's name, usages and validity, its key, and its chain. */
import { z } from "zod";
import { type Pools, followIssuers } from "../../pki/chains/paths";
import { collectFailures } from "../../shared/invalid-args";
import { isKnown } from "../../engine/inputs";
import { parseCertificate, type ParsedCertificate } from "../../pki/x509/parsed-certificate";
import type { CheckFailure, PlannedInputs } from "../../engine/resource";
import { readPrivateKey } from "./tls-pem";
import { readBundle, tryReadBundle, withoutTrustedBlocks } from "../../pki/x509/file-formats";
import { isSelfSigned, withLeafFirst } from "../../pki/x509/issuance";
import {
    validatePath,
    validateChain,
    describeFault,
    type Fault,
    STRICT_REMEDY,
} from "../../pki/chains/validate";
import { listRootWarnings, type CertificateWarning } from "../../pki/chains/trusted-roots";
import { NODE_SERVER, NODE_SERVICE, NODE_CERTIFICATE, NODE_EXTRAS } from "../../pki/chains/profiles";
import { exportPublicKeyPem, withNamedCurve } from "../../pki/x509/key-encoding";
import { spellArgument } from "../../shared/text/naming";

/** The files to validate. They contain no secret, because the private key is represented by its public key. */
export const tlsFilesSchema = z.object({
    /** The DNS name that nodes and clients connect to. */
    serverName: z.string(),
    /** The leaf certificate followed by its intermediates, PEM. */
    certificate: z.string(),
    /** The public key of the nodes' private key, PEM. Empty if the private key cannot be parsed. */
    publicKey: z.string(),
    /** The root certificates, PEM. */
    authorities: z.string(),
});
export type TlsFiles = z.output<typeof tlsFilesSchema>;

const AUTHORITY_WARNING =
    "The nodes' certificate is itself a CA (CA:TRUE), so anyone with a node's key can issue certificates that its clients trust. Issue one with CA:FALSE from a separate CA.";
const NAMES_REMEDY = "Issue it without those names, or from another CA.";
const REMEDIES: Partial<Record<Fault["rule"], string>> = {
    early: "Wait until then, or correct the clock that is wrong.",
    purpose: "Issue one with both serverAuth and clientAuth: nodes also sign in with it.",
    names: NAMES_REMEDY,
    exactNames: NAMES_REMEDY,
    pathLength: "Issue the nodes' certificate from a CA closer to the root.",
    notRoot: "Nodes only trust a root: add the rest of this CA's chain, up to the root CA.",
    notIssued:
        "Nodes try only the first CA of that name: remove the other one, or issue this certificate with an authorityKeyIdentifier.",
};

/** Returns the PEM public key of an unencrypted private key, or "" if there is no such key. Never throws. */
export function derivePublicKeyPem(privateKey: string): string {
    const parsed = readPrivateKey(privateKey);
    return parsed === undefined ? "" : exportPublicKeyPem(parsed.key);
}

/** Validates the files whose values are already known. Failures never quote their content. */
export function validateTlsFiles(files: PlannedInputs<TlsFiles>, now: Date): readonly CheckFailure[] {
    const { serverName, certificate, authorities, publicKey } = files;
    const failures = (["certificate", "authorities"] as const).flatMap((property) => {
        const content = files[property];
        return isKnown(content)
            ? collectFailures(() => readBundle(withoutTrustedBlocks(content), property))
            : [];
    });
    const { leaf, ...pools } = parseFiles(
        isKnown(certificate) ? certificate : "",
        isKnown(authorities) ? authorities : "",
    );
    if (leaf === undefined) return failures;
    return [
        ...failures,
        ...(isKnown(serverName) ? validateServerName(leaf, serverName) : []),
        ...findChainFailures(leaf, pools, now),
        ...(isKnown(publicKey) ? validateKeyMatch(publicKey, leaf) : []),
    ];
}

/** Lists a leaf that is a CA, expired authorities, and what only strict clients refuse. Lists nothing for files that are refused. */
export function listTlsWarnings(
    certificate: string,
    authorities: string,
    now: Date,
): readonly CertificateWarning[] {
    const { leaf, ...pools } = parseFiles(certificate, authorities);
    const verdict = leaf && validateChain(leaf, pools, NODE_SERVICE, now);
    if (leaf === undefined || verdict === undefined || verdict.problems.length > 0) return [];
    return [
        ...(leaf.basicConstraints?.ca === true ? [{ certificate: leaf, message: AUTHORITY_WARNING }] : []),
        ...listRootWarnings(pools.trusted, now),
        ...verdict.warnings.map((fault) => ({
            certificate: fault.certificate,
            message: `The certificate ${describeFault(fault)} ${STRICT_REMEDY}`,
        })),
    ];
}

/**
 * Returns the server's certificate and those above it, up to the root. Of an authority and its renewal, it takes the
 * one that expires last. Returns none if a file is malformed.
 */
export function listChainToRoot(certificate: string, authorities: string): readonly string[] {
    const { leaf, presented, trusted } = parseFiles(certificate, authorities);
    if (leaf === undefined || trusted.length === 0) return [];
    const sort = (pool: Pools["trusted"]) =>
        pool.toSorted((a, b) => b.notAfter.getTime() - a.notAfter.getTime());
    const intermediates = presented.filter((authority) => !isSelfSigned(authority));
    return followIssuers(leaf, [...sort(trusted), ...sort(intermediates)]).map(({ x509 }) => x509.toString());
}

function parseFiles(
    certificate: string,
    authorities: string,
): Pools & { readonly leaf: ParsedCertificate | undefined } {
    const [leaf, ...presented] = withLeafFirst(tryReadBundle(certificate)).map((pem) =>
        parseCertificate(pem),
    );
    return { leaf, presented, trusted: tryReadBundle(authorities).map((pem) => parseCertificate(pem)) };
}

function findChainFailures(leaf: ParsedCertificate, pools: Pools, now: Date): readonly CheckFailure[] {
    const [server, service] = [NODE_SERVER, NODE_SERVICE].map((profile) =>
        validateChain(leaf, pools, profile, now),
    );
    // If OpenSSL finds no path, the one that Go would take shows why.
    const fallback =
        service ??
        validateChain(leaf, pools, NODE_CERTIFICATE, now) ??
        validatePath([leaf], NODE_CERTIFICATE, { now });
    const faults = [
        ...(server?.problems ?? []),
        ...fallback.problems,
        ...pools.presented.flatMap(
            (extra) => validatePath([extra], NODE_EXTRAS, { hasLeaf: false }).problems,
        ),
    ];
    const failures = faults.map((fault) => toFailure(fault, leaf, pools));
    if (
        pools.trusted.length > 0 &&
        (server === undefined || (service === undefined && faults.length === 0))
    ) {
        const reason =
            "None of these CAs issued the last certificate of the chain. Give the chain's root, and put every intermediate after the leaf.";
        failures.push({ property: "authorities", reason });
    }
    return [...new Map(failures.map((failure) => [failure.reason, failure])).values()];
}

function toFailure(fault: Fault, leaf: ParsedCertificate, { trusted }: Pools): CheckFailure {
    const { certificate, rule, problem } = fault;
    const remedy = REMEDIES[rule];
    if (certificate === leaf)
        return { property: "certificate", reason: `${problem} ${remedy ?? "Issue a new certificate."}` };
    return {
        property: trusted.includes(certificate) ? "authorities" : "certificate",
        reason: `The CA ${describeFault(fault)} ${remedy ?? "Replace it with a new certificate of that CA."}`,
    };
}

function validateServerName({ x509 }: ParsedCertificate, serverName: string): readonly CheckFailure[] {
    // Go knows no wildcard within a label, and Python turns it off.
    if (x509.checkHost(serverName, { subject: "never", partialWildcards: false }) !== undefined) return [];
    const reason = `Not valid for ${serverName}, the name that nodes and clients connect to. Issue one with that DNS name, or correct ${spellArgument("serverName")}.`;
    return [{ property: "certificate", reason }];
}

function validateKeyMatch(publicKey: string, leaf: ParsedCertificate): readonly CheckFailure[] {
    const fail = (reason: string): readonly CheckFailure[] => [{ property: "privateKey", reason }];
    if (publicKey === "")
        return fail("Not a PEM private key, or an encrypted one. Use the unencrypted text of the key file.");
    const certificateKey = exportPublicKeyPem(withNamedCurve(leaf.publicKey));
    if (certificateKey === publicKey) return [];
    return fail(
        "The private key does not match the certificate. Use the key that the certificate was requested with.",
    );
}
