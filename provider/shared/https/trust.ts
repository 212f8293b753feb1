/** Builds TLS contexts that trust either Node's CAs plus the user's CA bundles, or only explicitly given CAs. */
import { createSecureContext, rootCertificates, type SecureContext } from "node:tls";
import { readFileText } from "../input/file-text";
import { memoize } from "../memo";
import { errorCode } from "../error-code";
import { splitBundle } from "../../pki/x509/file-formats";
import { PortcullisError } from "../errors";
import { LIMITS } from "../input/limits";

/** The variables that name a CA bundle for Node, OpenSSL, curl, Python's requests and the AWS CLI. */
const BUNDLE_VARIABLES = [
    "NODE_EXTRA_CA_CERTS",
    "SSL_CERT_FILE",
    "CURL_CA_BUNDLE",
    "REQUESTS_CA_BUNDLE",
    "AWS_CA_BUNDLE",
];

export interface TlsSettings {
    /** CA certificates to trust in addition to Node's and the environment's, PEM. */
    readonly caPem?: string | undefined;
    /** The only CA certificates to trust, PEM. CA bundles are then ignored. */
    readonly pinnedCaPem?: string | undefined;
    /** A client certificate, followed by its chain, and its private key. */
    readonly identity?: { readonly certificatePem: string; readonly privateKeyPem: string } | undefined;
}

/**
 * A CA bundle's certificates in PEM, or its fault, such as "cannot be read". One with a damaged certificate has both:
 * the machine's bundles are often not the user's to repair, so their intact certificates stay trusted.
 */
export type CaBundle = { readonly pem: string } | { readonly fault: string };

/** Reads a file of certificates. */
export function readCaBundle(path: string): CaBundle {
    let content: string;
    try {
        content = readFileText(path, LIMITS.pem);
    } catch (error) {
        return { fault: `cannot be read (${errorCode(error)})` };
    }
    const toClause = (problem: string): string => problem.charAt(0).toLowerCase() + problem.slice(1, -1);
    try {
        const damage: string[] = [];
        const pem = splitBundle(content, {
            isLocal: true,
            onDamage: (problem) => damage.push(problem),
        }).join("");
        return damage[0] === undefined ? { pem } : { pem, fault: `is damaged: ${toClause(damage[0])}` };
    } catch (error) {
        if (!(error instanceof PortcullisError)) throw error;
        return { fault: `cannot be used: ${toClause(error.problem)}` };
    }
}

const readBundleCached = memoize(readCaBundle);

function listBundles(environment: NodeJS.ProcessEnv): readonly (readonly [name: string, CaBundle])[] {
    return BUNDLE_VARIABLES.flatMap((variable) => {
        const path = environment[variable] ?? "";
        return path === "" ? [] : [[`${variable} (${path})`, readBundleCached(path)] as const];
    });
}

/**
 * Returns the certificates of the environment's CA bundles, PEM. An unusable file is skipped: such variables are often
 * left over from other tools, and the file only matters if a certificate cannot be verified.
 */
export function readEnvironmentCas(environment: NodeJS.ProcessEnv = process.env): string {
    const texts = listBundles(environment).map(([, bundle]) => ("pem" in bundle ? bundle.pem : ""));
    return [...new Set(texts)].join("");
}

/** Ends the remedy for a certificate from an unknown CA. */
export const SYSTEM_STORE_HINT = " If the CA is in the system's store, set NODE_USE_SYSTEM_CA=1.";

/** Returns a sentence about each unusable bundle, with a leading space, to append to an error message. */
export function describeSkippedBundles(environment: NodeJS.ProcessEnv = process.env): string {
    return listBundles(environment)
        .map(([name, bundle]) => ("fault" in bundle ? ` The file in ${name} ${bundle.fault}.` : ""))
        .join("");
}

/**
 * @throws OpenSSL's error if the client certificate or key is unusable. Callers must not show that error, because it
 * concerns a private key.
 */
export function createTlsContext({ caPem = "", pinnedCaPem, identity }: TlsSettings): SecureContext {
    if (pinnedCaPem !== undefined) {
        const ca = splitBundle(pinnedCaPem, { isLocal: true }).join("");
        return createSecureContext({ ...contextOptions(identity), ca });
    }
    const extraCaPem = readEnvironmentCas() + caPem;
    return identity ? createExtendedContext(extraCaPem, identity) : getCachedContext(extraCaPem);
}

function contextOptions(identity: TlsSettings["identity"]) {
    return { minVersion: "TLSv1.2", cert: identity?.certificatePem, key: identity?.privateKeyPem } as const;
}

/** Caches up to 16 contexts that have no client certificate, because parsing a bundle takes longer than connecting. */
const getCachedContext = memoize((extraCaPem) => createExtendedContext(extraCaPem, undefined), 16);

/**
 * Creates a context that adds CAs to Node's trust store. The `ca` option would replace that store, which may be the
 * system's.
 */
function createExtendedContext(extraCaPem: string, identity: TlsSettings["identity"]): SecureContext {
    const secureContext = createSecureContext(contextOptions(identity));
    // Node's types omit this method of the native context, which Node itself uses to apply `ca`.
    const native = secureContext.context as { addCACert(pem: string): void };
    for (const certificate of findNewCertificates(extraCaPem)) native.addCACert(certificate);
    return secureContext;
}

/**
 * Returns the certificates that Node does not already trust, as most bundles repeat the public CAs. Caches 16 results.
 */
const findNewCertificates = memoize((pem) => {
    if (pem === "") return [];
    const builtIn = new Set(splitBundle(rootCertificates.join("\n")));
    return [...new Set(splitBundle(pem, { isLocal: true }))].filter(
        (certificate) => !builtIn.has(certificate),
    );
}, 16);
