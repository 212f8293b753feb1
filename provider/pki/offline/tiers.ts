/** Defines the tiers (levels) of a PKI with an offline root, their path lengths, and the command that signs each. */

/** From the root down. The issuer and the server are both directly below the intermediate. */
export const TIERS = ["root", "intermediate", "issuer", "server"] as const;
/**
 * `root` signs only the intermediate. `intermediate` signs the issuer and the server. `issuer` is the CA within Vault,
 * which signs leaf certificates. `server` is the certificate that Vault itself presents.
 */
export type Tier = (typeof TIERS)[number];

/** Returns the path length (RFC 5280, 4.2.1.9) that `portcullis sign` gives a tier, or undefined for the server. */
export function getPathLength(tier: Tier): number | undefined {
    return { root: 2, intermediate: 1, issuer: 0, server: undefined }[tier];
}

/** The arguments of a `portcullis sign` command. Upper-case defaults are placeholders for the operator. */
export interface SignCommandArgs {
    /** The CSR file. Default: "CSR". Not used for a root. */
    readonly csr?: string;
    /** The certificate file of the CA that signs. Default: "ISSUER". Not used for a root. */
    readonly ca?: string;
    /** The signing key's file. Default: "KEY". */
    readonly key?: string;
    /** The new CA's DNS constraints. Default: none. */
    readonly permittedDnsDomains?: readonly string[];
    /** The folder of the revocation lists. Default: none. */
    readonly crlUrl?: string | undefined;
    /** The output file. Default: "FILE". */
    readonly out?: string;
}

export function formatSignCommand(tier: Tier, args: SignCommandArgs = {}): string {
    const { csr = "CSR", ca = "ISSUER", key = "KEY", permittedDnsDomains = [], out = "FILE" } = args;
    const subcommand =
        tier === "root" ? "root --common-name NAME" : `csr --tier ${tier} --csr ${csr} --ca ${ca}`;
    const constraints = permittedDnsDomains.map((domain) => ` --permitted-dns ${domain}`).join("");
    const crlUrl = args.crlUrl === undefined ? "" : ` --crl-url ${args.crlUrl}`;
    return `portcullis sign ${subcommand} --key ${key}${constraints}${crlUrl} --out ${out}`;
}
