/** Chains made with OpenSSL: each oddity at each place of a chain, and bundles that offer more than one path. */
import { createPublicKey, generateKeyPairSync } from "node:crypto";
import { fileOf, openssl } from "./openssl";

export const SERVER_NAME = "vault.example.org";

/** How a certificate differs from a proper one. */
interface Oddity {
    /** Lines of OpenSSL's configuration. An empty value leaves the extension out. */
    readonly extensions?: Readonly<Record<string, string>>;
    readonly flags?: string;
    readonly key?: string;
}

interface Issued {
    readonly pem: string;
    readonly key: string;
}

export interface ChainFiles {
    readonly certificate: string;
    readonly privateKey: string;
    readonly authorities: string;
}

const AUTHORITY = { basicConstraints: "critical,CA:TRUE", keyUsage: "keyCertSign,cRLSign" };
const LEAF = {
    keyUsage: "digitalSignature",
    extendedKeyUsage: "serverAuth,clientAuth",
    subjectAltName: `DNS:${SERVER_NAME},IP:127.0.0.1,email:ops@example.org,URI:spiffe://example.org/vault`,
};
const PKCS8 = { type: "pkcs8", format: "pem" } as const;
const EXPIRED = { flags: "-days -1" };

const createKey = (namedCurve = "P-256") =>
    generateKeyPairSync("ec", { namedCurve }).privateKey.export(PKCS8);
const having = (name: string, value: string): Oddity => ({ extensions: { [name]: value } });
const constrained = (value: string): Oddity => having("nameConstraints", value);

function issue(
    name: string,
    issuer?: Issued,
    { extensions, flags = "", key = createKey() }: Oddity = {},
): Issued {
    const lines = Object.entries({ ...(name === "leaf" ? LEAF : AUTHORITY), ...extensions }).flatMap(
        ([id, value]) => (value === "" ? [] : `${id}=${value}\n`),
    );
    const signer =
        issuer === undefined
            ? ["-key", fileOf(key)]
            : [
                  "-force_pubkey",
                  fileOf(createPublicKey(key).export({ type: "spki", format: "pem" })),
                  "-CA",
                  fileOf(issuer.pem),
                  "-CAkey",
                  fileOf(issuer.key),
              ];
    const pem = openssl(
        ...`x509 -new -subj /O=Example/CN=${name}/emailAddress=${name}@example.org -days 30 ${flags}`
            .trim()
            .split(" "),
        ...signer,
        ...(lines.length === 0
            ? []
            : ["-extfile", fileOf(`${lines.join("")}[own]\nO=example\n[other]\nO=Other\n`)]),
    );
    return { pem, key };
}

function toFiles(chain: readonly [Issued, ...Issued[]], authorities: readonly Issued[]): ChainFiles {
    const join = (items: readonly Issued[]): string => items.map(({ pem }) => pem).join("");
    return { certificate: join(chain), privateKey: chain[0].key, authorities: join(authorities) };
}

const ANYWHERE: Readonly<Record<string, Oddity>> = {
    "an end in the past": EXPIRED,
    "only serverAuth": having("extendedKeyUsage", "serverAuth"),
    "only clientAuth": having("extendedKeyUsage", "clientAuth"),
    "any purpose": having("extendedKeyUsage", "anyExtendedKeyUsage"),
    "no keyUsage": having("keyUsage", ""),
    keyCertSign: having("keyUsage", "digitalSignature,keyCertSign"),
    "only keyEncipherment": having("keyUsage", "keyEncipherment"),
    "an unknown critical extension": having("1.2.3.4", "critical,ASN1:NULL"),
    "a negative serial number": { flags: "-set_serial -5" },
    "no authorityKeyIdentifier": having("authorityKeyIdentifier", "none"),
    "a Netscape type for servers": having("nsCertType", "server"),
    "SHA-1": { flags: "-sha1" },
    "a short key": {
        key: generateKeyPairSync("rsa", { modulusLength: 1024 }).privateKey.export(PKCS8),
    },
    "a key on P-224": { key: createKey("P-224") },
    "a Brainpool key": { key: createKey("brainpoolP256r1") },
};

const OF_AUTHORITIES: Readonly<Record<string, Oddity>> = {
    "CA:FALSE": having("basicConstraints", "CA:FALSE"),
    "no extensions": { extensions: { basicConstraints: "", keyUsage: "" } },
    "basicConstraints that are not critical": having("basicConstraints", "CA:TRUE"),
    "a path length of 0": having("basicConstraints", "critical,CA:TRUE,pathlen:0"),
    "a required policy": having("policyConstraints", "requireExplicitPolicy:0"),
    "constraints that fit": constrained(
        "permitted;DNS:example.org,permitted;email:example.org,permitted;URI:example.org,permitted;dirName:own",
    ),
    "other domains": constrained("critical,permitted;DNS:example.com"),
    "an excluded address": constrained("excluded;IP:127.0.0.0/255.0.0.0"),
    "other e-mail addresses": constrained("permitted;email:example.com"),
    "URIs of the host above": constrained("permitted;URI:org"),
    "the subject's address excluded": constrained("excluded;email:leaf@example.org"),
    "other URIs": constrained("permitted;URI:.example.com"),
    "other subjects": constrained("permitted;dirName:other"),
    "a critical constraint on subjects": constrained("critical,permitted;dirName:own"),
};

/** Needs a folder: call `start` of `./openssl` first. */
export function createChains(): Readonly<Record<string, ChainFiles>> {
    const root = issue("root");
    const middle = issue("middle", root);
    const leaf = issue("leaf", middle);
    const chains = createBundles(root, middle, leaf);
    for (const [title, oddity] of Object.entries(ANYWHERE))
        chains[`a leaf with ${title}`] = toFiles([issue("leaf", middle, oddity), middle], [root]);
    for (const [title, oddity] of Object.entries({ ...ANYWHERE, ...OF_AUTHORITIES })) {
        const oddRoot = issue("root", undefined, { key: root.key, ...oddity });
        const belowRoot = oddity.key === undefined ? middle : issue("middle", oddRoot, { key: middle.key });
        chains[`a root with ${title}`] = toFiles([leaf, belowRoot], [oddRoot]);
        chains[`a root with ${title}, above a trusted intermediate`] = toFiles([leaf], [belowRoot, oddRoot]);
        const oddMiddle = issue("middle", root, { key: middle.key, ...oddity });
        const below = oddity.key === undefined ? leaf : issue("leaf", oddMiddle);
        chains[`an intermediate with ${title}`] = toFiles([below, oddMiddle], [root]);
        chains[`a trusted intermediate with ${title}`] = toFiles([below], [oddMiddle, root]);
        chains[`an unused root with ${title}`] = toFiles(
            [leaf, middle],
            [root, issue("unused", undefined, oddity)],
        );
    }
    return chains;
}

function createBundles(root: Issued, middle: Issued, leaf: Issued): Record<string, ChainFiles> {
    const [other, namesake] = [issue("other"), issue("root")];
    const cross = issue("root", other, { key: root.key });
    const oldRoot = issue("root", undefined, { key: root.key, ...EXPIRED });
    const oldOther = issue("other", undefined, { key: other.key, ...EXPIRED });
    const oldMiddle = issue("middle", root, { key: middle.key, ...EXPIRED });
    const identified = (value: string) =>
        issue("middle", root, { key: middle.key, ...having("authorityKeyIdentifier", value) });
    const alone = issue("leaf");
    const plain = issue("leaf", undefined, {
        extensions: { ...AUTHORITY, keyUsage: "", extendedKeyUsage: "" },
    });
    const policy = { certificatePolicies: "1.2.3" };
    const demanding = issue("middle", root, {
        extensions: { ...policy, policyConstraints: "requireExplicitPolicy:0" },
    });
    return {
        "a proper chain": toFiles([leaf, middle], [root]),
        "a leaf without extendedKeyUsage": toFiles(
            [issue("leaf", middle, having("extendedKeyUsage", "")), middle],
            [root],
        ),
        "a server that is a CA": toFiles(
            [issue("leaf", middle, having("basicConstraints", "critical,CA:TRUE")), middle],
            [root],
        ),
        "a self-signed server": toFiles([alone], [alone]),
        "a self-signed server from `openssl req -x509`": toFiles([plain], [plain]),
        "a gap": toFiles([leaf], [root]),
        "no root": toFiles([leaf], [middle]),
        "another root of the same name": toFiles([leaf, middle, root], [namesake]),
        "two roots of one name": toFiles([leaf, middle], [namesake, root]),
        "two roots of one name, and no identifier": toFiles([leaf, identified("none")], [namesake, root]),
        "any order, duplicates and strangers": toFiles(
            [leaf, root, other, middle, middle],
            [other, root, root],
        ),
        "a stranger with a short key": toFiles(
            [leaf, middle, issue("weak", undefined, ANYWHERE["a short key"])],
            [root],
        ),
        "a renewed root beside the expired one": toFiles([leaf, middle], [oldRoot, root]),
        "the expired root in the chain": toFiles([leaf, middle, oldRoot], [root]),
        "the serial number of a root that was renewed since": toFiles(
            [leaf, identified("keyid,issuer:always")],
            [issue("root", undefined, { key: root.key })],
        ),
        "a renewed intermediate beside the expired one": toFiles([leaf, oldMiddle, middle], [root]),
        "a renewed intermediate, while the expired one is trusted": toFiles(
            [leaf, middle],
            [oldMiddle, root],
        ),
        "a cross-signed root": toFiles([leaf, middle, cross], [other]),
        "a cross-signed root whose signer has expired": toFiles([leaf, middle, cross], [oldOther, root]),
        "a cross-signed root that has itself expired": toFiles([leaf, middle, cross], [oldRoot, other]),
        "a cross-signed root above a trusted intermediate": toFiles([leaf, cross], [middle, other]),
        "a trusted cross-certificate before its root": toFiles([leaf, middle], [cross, root]),
        "a trusted cross-certificate after its root": toFiles([leaf, middle], [root, cross]),
        "roots that have signed each other": toFiles(
            [leaf, middle, cross, issue("other", root, { key: other.key })],
            [other],
        ),
        "the policy that is required": toFiles(
            [issue("leaf", demanding, { extensions: policy }), demanding],
            [root],
        ),
    };
}
