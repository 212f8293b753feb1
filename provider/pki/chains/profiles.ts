/** Says which rules each consumer of certificate chains applies (docs/adr/0057). Every profile also checks dates. */
import type { Purpose, RuleName } from "./rules";

export interface Profile {
    readonly purposes: readonly Purpose[];
    readonly refuses: readonly RuleName[];
    /** What works here, but not with strict clients. */
    readonly warns?: readonly RuleName[];
    /** Whether it tries only the first path that it finds, as OpenSSL does. Default: any valid path will do. */
    readonly takesFirstPath?: boolean;
}

const BASIC = ["notIssued", "notAuthority", "noCertSign", "pathLength", "purpose"] as const;
const GO_PARSER = ["keyType", "keyEncoding", "serialNumber"] as const;
const GO = [
    ...BASIC,
    ...GO_PARSER,
    "names",
    "unknownExtension",
    "signature",
    "constraintType",
    "policy",
] as const;
const OPENSSL = [
    ...BASIC,
    "notRoot",
    "issuerIdentifier",
    "anyPurpose",
    "noDigitalSignature",
    "netscapeType",
] as const;
/** OpenSSL's security level 2, which Python sets. */
const LEVEL_2 = ["shortKey", "digest"] as const;
/** `openssl verify -x509_strict`, and the default context of Python 3.13. */
const STRICT = [
    "notCritical",
    "noKeyUsage",
    "noKeyIdentifier",
    "noIssuerIdentifier",
    "noSubject",
    "leafCertSign",
] as const;
/** Our own demands on a leaf: its key can issue nothing, and it says what it is for. */
const PLAIN_LEAF = ["leafAuthority", "noPurposes"] as const;
/** Nodes use one certificate as servers and as clients. */
const NODE_PURPOSES = ["serverAuth", "clientAuth"] as const;

/** The clients of what the offline tiers issue, and Vault's PKI, which imports only certificates with CA:TRUE. */
export const TLS_CLIENTS: Profile = {
    purposes: ["serverAuth"],
    refuses: [...GO, "version1", "notRoot", "issuerIdentifier"],
    warns: [...STRICT, "shortKey", "rareCurve", "anyPurpose", "subject", "exactNames"],
};

/** Vault's `cert` auth method. It trusts an intermediate without its root. */
export const VAULT_SIGN_IN: Profile = { purposes: ["clientAuth"], refuses: [...GO, "version1"] };

/** A role of that method cannot be written with a certificate that Go cannot read. */
export const VAULT_ROLE: Profile = { purposes: [], refuses: GO_PARSER };

/** Vault on a node, which joins its peers and signs them in. */
export const NODE_SERVER: Profile = { purposes: NODE_PURPOSES, refuses: GO };

/** The Python service on a node. It creates its own TLS contexts, which are not strict even in Python 3.13. */
export const NODE_SERVICE: Profile = {
    purposes: NODE_PURPOSES,
    refuses: [...OPENSSL, ...LEVEL_2, "exactNames", "subject", "unknownExtension"],
    warns: STRICT,
    takesFirstPath: true,
};

/** Both programs on a node, for a path that is already chosen. */
export const NODE_CERTIFICATE: Profile = {
    purposes: NODE_PURPOSES,
    refuses: [...new Set([...NODE_SERVER.refuses, ...NODE_SERVICE.refuses])],
    warns: STRICT,
};

/** The server below the offline tiers. A CA in its place was signed as the wrong tier. */
export const SERVER_TIER: Profile = {
    ...NODE_CERTIFICATE,
    refuses: ["leafAuthority", ...NODE_CERTIFICATE.refuses],
};

/** Both load every certificate that a node presents, even one that is on no path. */
export const NODE_EXTRAS: Profile = { purposes: [], refuses: [...GO_PARSER, ...LEVEL_2] };

/** AWS cannot replace a cluster's certificates, so anything weak is refused. */
export const CLOUDHSM: Profile = {
    purposes: [],
    refuses: [
        ...BASIC,
        "version1",
        "keyType",
        "shortKey",
        "rareCurve",
        "signature",
        "anchorSignature",
        "serialNumber",
        "unknownExtension",
    ],
};

/** Stricter than OpenSSL: OUTSCALE's verifier is not public, and trusting too much here would lock an owner out. */
export const OUTSCALE_API: Profile = {
    purposes: ["clientAuth"],
    refuses: [
        ...PLAIN_LEAF,
        ...OPENSSL,
        ...LEVEL_2,
        "version1",
        "notCritical",
        "anyConstraints",
        "anchorDigest",
        "anyPss",
        "rareCurve",
        "rareExtension",
    ],
};
