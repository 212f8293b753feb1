/** What each consumer refuses of a chain, and which path it takes through renewed and cross-signed authorities. */
import "reflect-metadata";
import { generateKeyPairSync } from "node:crypto";
import { beforeAll, expect, test } from "@jest/globals";
import {
    BasicConstraintsExtension,
    Extension,
    KeyUsageFlags,
    Name,
    type JsonNameParams,
} from "@peculiar/x509";
import * as profiles from "../../../../../provider/pki/chains/profiles";
import { checkTrustedRoots, listRootWarnings } from "../../../../../provider/pki/chains/trusted-roots";
import { validateChain, validatePath } from "../../../../../provider/pki/chains/validate";
import { parseChildren, requireElement } from "../../../../../provider/pki/x509/der";
import { element, implicit, oid, sequence } from "../../../../../provider/pki/x509/der-writer";
import { EXTENSION, parseCertificate, PURPOSE } from "../../../../../provider/pki/x509/parsed-certificate";
import { decodeCertificatePem, encodePem } from "../../../../../provider/pki/x509/pem";
import { RSA_PSS_OID } from "../../../../../provider/pki/x509/signature-scheme";
import { matchAdministrator } from "../../../../../provider/vault/initialization/administrators";
import { listChainToRoot } from "../../../../../provider/vault/nodes/tls-files";
import {
    authority,
    client,
    daysFromNow,
    NOW,
    rsaKey,
    type Made,
    type Wishes,
} from "../../../../support/pki/certificates";

const CONSUMERS = {
    clients: profiles.TLS_CLIENTS,
    signIn: profiles.VAULT_SIGN_IN,
    server: profiles.NODE_SERVER,
    service: profiles.NODE_SERVICE,
    tier: profiles.SERVER_TIER,
    hsm: profiles.CLOUDHSM,
    outscale: profiles.OUTSCALE_API,
};
const ALL = Object.keys(CONSUMERS).join(" ");
const GO = "clients signIn server tier";
const EXPIRED = { notBefore: daysFromNow(-20), notAfter: NOW };
const named = (name: string): JsonNameParams => [{ O: ["Example"] }, { CN: [name] }];
const parse = ({ pem }: Made) => parseCertificate(pem);
const extension = (id: string, value: Buffer, critical = false) =>
    new Extension(id, critical, new Uint8Array(value));
const having = (...args: Parameters<typeof extension>): Wishes => ({ extra: [extension(...args)] });
const [email, uri] = [
    (text: string) => implicit(1, Buffer.from(text)),
    (text: string) => implicit(6, Buffer.from(text)),
];
const directory = (O: string) => element(0xa4, Buffer.from(new Name([{ O: [O] }]).toArrayBuffer()));
const permit = (name: Buffer, critical = false) =>
    having(EXTENSION.nameConstraints, sequence(element(0xa0, sequence(name))), critical);
const exclude = (name: Buffer) => having(EXTENSION.nameConstraints, sequence(element(0xa1, sequence(name))));
const alias = (name: Buffer) => having(EXTENSION.subjectAltName, sequence(name));
const policy = (id: string) => extension(EXTENSION.certificatePolicies, sequence(sequence(oid(id))));
const requirePolicy = (depth: number, ...extra: Extension[]): Wishes => ({
    extra: [extension(EXTENSION.policyConstraints, sequence(implicit(0, Buffer.of(depth)))), ...extra],
});
const createKey = (namedCurve: string) =>
    generateKeyPairSync("ec", { namedCurve }).privateKey.export({ type: "pkcs8", format: "pem" });

let root: Made, middle: Made, leaf: Made;
const issueRoot = (wishes: Wishes = {}) => authority({ subject: named("root"), ...wishes }, root.key);
const issueMiddle = (wishes: Wishes = {}) =>
    authority({ subject: named("middle"), issuer: named("root"), ...wishes }, middle.key, root.key);
const issueLeaf = (wishes: Wishes = {}, key?: string) =>
    client(
        middle.key,
        {
            subject: named("leaf"),
            issuer: named("middle"),
            extendedKeyUsage: [PURPOSE.serverAuth, PURPOSE.clientAuth],
            ...wishes,
        },
        key,
    );

beforeAll(async () => {
    [root, middle] = [await authority({ subject: named("root") }), await authority()];
    [middle, leaf] = [await issueMiddle(), await issueLeaf()];
});

function listRefusers(rule: string, ...path: Made[]): string {
    return Object.entries(CONSUMERS)
        .filter(([, profile]) =>
            validatePath(path.map(parse), profile, { now: NOW }).problems.some(
                (fault) => rule === "" || fault.rule === rule,
            ),
        )
        .map(([name]) => name)
        .join(" ");
}

test.each<[string, string, Partial<Record<"leaf" | "middle" | "root", Wishes>>]>([
    ["", "", { leaf: { notBefore: NOW } }],
    ["expired", ALL, { root: EXPIRED }],
    ["early", ALL, { middle: { notBefore: daysFromNow(1) } }],
    ["notIssued", ALL, { leaf: { issuer: named("other") } }],
    ["notAuthority", ALL, { middle: { basicConstraints: null } }],
    ["noCertSign", ALL, { middle: { keyUsage: KeyUsageFlags.cRLSign } }],
    ["pathLength", ALL, { root: { basicConstraints: new BasicConstraintsExtension(true, 0, true) } }],
    ["purpose", "signIn server service tier outscale", { root: { extendedKeyUsage: [PURPOSE.serverAuth] } }],
    ["anyPurpose", "service tier outscale", { leaf: { extendedKeyUsage: [PURPOSE.any] } }],
    ["noPurposes", "outscale", { leaf: { extendedKeyUsage: null } }],
    ["leafAuthority", "tier outscale", { leaf: { basicConstraints: new BasicConstraintsExtension(true) } }],
    ["noDigitalSignature", "service tier outscale", { leaf: { keyUsage: KeyUsageFlags.keyAgreement } }],
    [
        "netscapeType",
        "service tier outscale",
        { leaf: having(EXTENSION.netscapeCertType, Buffer.of(3, 2, 6, 0x40)) },
    ],
    ["issuerIdentifier", "clients service tier outscale", { leaf: { authorityKeyId: "0102" } }],
    ["", ALL, { middle: { hash: "SHA-1" } }],
    ["", "hsm outscale", { root: { hash: "SHA-1" } }],
    ["", ALL, { middle: having("1.2.3.4", sequence(), true) }],
    [
        "malformed",
        "clients signIn server service tier",
        { root: having(EXTENSION.nameConstraints, Buffer.of(0x30, 9)) },
    ],
    ["", "outscale", { root: permit(email("example.org")), leaf: alias(email("ops@example.org")) }],
    [
        "",
        "clients signIn server service tier outscale",
        { root: permit(email("example.org")), leaf: alias(email("ops@example.com")) },
    ],
    ["names", GO, { root: exclude(uri("example.org")), leaf: alias(uri("spiffe://a.example.org/b")) }],
    [
        "",
        "service tier outscale",
        { root: permit(uri("example.org")), leaf: alias(uri("spiffe://a.example.org/b")) },
    ],
    [
        "",
        "service tier outscale",
        { middle: exclude(email("ops@example.org")), leaf: { subject: [{ E: ["ops@example.org"] }] } },
    ],
    ["subject", "", { root: permit(directory("EXAMPLE")) }],
    ["subject", "service tier", { root: permit(directory("Other")) }],
    ["constraintType", GO, { root: permit(directory("Example"), true) }],
    ["policy", GO, { middle: requirePolicy(1) }],
    [
        "policy",
        GO,
        { middle: requirePolicy(0, policy("1.2.3"), extension(EXTENSION.policyMappings, sequence())) },
    ],
    ["policy", "", { middle: requirePolicy(2), root: requirePolicy(0) }],
    ["policy", GO, { middle: requirePolicy(0, policy("1.2.3")), leaf: { extra: [policy("1.2.4")] } }],
    ["policy", "", { middle: requirePolicy(0, policy("2.5.29.32.0")), leaf: { extra: [policy("1.2.4")] } }],
])("the rule %p, or else any, makes %p refuse a chain (%#)", async (rule, refusers, odd) => {
    const path = [await issueLeaf(odd.leaf), await issueMiddle(odd.middle), await issueRoot(odd.root)];
    expect(listRefusers(rule, ...path)).toBe(refusers);
});

test("a weak key is refused by those who cannot use it", async () => {
    const [rare, short] = [await issueLeaf({}, createKey("P-224")), await issueLeaf({}, await rsaKey(1024))];
    expect(listRefusers("keyType", rare, middle, root)).toBe(`${GO} hsm`);
    expect(listRefusers("rareCurve", rare, middle, root)).toBe("hsm outscale");
    expect(listRefusers("", short, middle, root)).toBe("service tier hsm outscale");
});

/** Gives a certificate fields that the library does not write. Its signature no longer fits. */
function rewrite({ pem, key }: Made, edit: (fields: Buffer[]) => Buffer[], newAlgorithm?: Buffer): Made {
    const [body, algorithm, signature] = parseChildren(decodeCertificatePem(pem));
    const fields = parseChildren(requireElement(body).raw).map(({ raw }) => raw);
    const der = sequence(
        sequence(...edit(fields)),
        newAlgorithm ?? requireElement(algorithm).raw,
        requireElement(signature).raw,
    );
    return { pem: encodePem("CERTIFICATE", der), key };
}

test("a root of X.509 version 1 is an authority only for the nodes", () => {
    const path = [leaf, middle, rewrite(root, (fields) => fields.slice(1, -1))];
    expect(listRefusers("version1", ...path)).toBe("clients signIn hsm outscale");
    expect(listRefusers("notAuthority", ...path)).toBe("");
});

test("a key with explicit curve parameters is refused where Go reads it", () => {
    const { publicKey } = generateKeyPairSync("ec", { namedCurve: "P-256", paramEncoding: "explicit" });
    const odd = rewrite(leaf, (fields) => fields.with(6, publicKey.export({ type: "spki", format: "der" })));
    expect(listRefusers("keyEncoding", odd, middle, root)).toBe(GO);
});

test("OUTSCALE is not trusted with an RSA-PSS signature, even on the root", () => {
    const pss = sequence(oid(RSA_PSS_OID), sequence());
    const odd = rewrite(root, (fields) => fields.with(2, pss), pss);
    expect(listRefusers("anyPss", leaf, middle, odd)).toBe("outscale");
});

test("Go takes any valid path, and OpenSSL only the first, on which it prefers what is trusted", async () => {
    const other = await authority({ subject: named("other") });
    const cross = await authority({ subject: named("root"), issuer: named("other") }, root.key, other.key);
    const [oldRoot, oldMiddle] = [await issueRoot(EXPIRED), await issueMiddle(EXPIRED)];
    const judge = (presented: Made[], trusted: Made[]) =>
        [profiles.NODE_SERVER, profiles.NODE_SERVICE].map((profile) => {
            const pools = { presented: presented.map(parse), trusted: trusted.map(parse) };
            return validateChain(parse(leaf), pools, profile, NOW)
                ?.problems.map(({ rule }) => rule)
                .join();
        });
    expect(judge([oldMiddle, middle], [oldRoot, root])).toEqual(["", ""]);
    expect(judge([middle], [oldMiddle, root])).toEqual(["", "expired"]);
    expect(judge([middle, root], [oldRoot])).toEqual(["expired", "expired"]);
    expect(judge([cross], [middle, other])).toEqual(["", "notRoot"]);
    expect(judge([middle, root], [other])).toEqual([undefined, undefined]);
    const listed = listChainToRoot(leaf.pem + oldMiddle.pem + middle.pem, oldRoot.pem + root.pem);
    expect(listed).toEqual([leaf, middle, root].map((each) => parse(each).x509.toString()));
});

test("a bundle of roots needs one authority that has not expired, and the rest gets a warning", async () => {
    const [oldRoot, nextRoot] = [await issueRoot(EXPIRED), await issueRoot({ notBefore: daysFromNow(1) })];
    expect(() => checkTrustedRoots(leaf.pem, NOW)).toThrow("not a CA certificate");
    expect(() => checkTrustedRoots(oldRoot.pem + leaf.pem, NOW)).toThrow("expired on");
    expect(checkTrustedRoots(leaf.pem, NOW, { allowsLeaves: true })).toHaveLength(1);
    expect(checkTrustedRoots(oldRoot.pem + nextRoot.pem, NOW)).toHaveLength(2);
    const warnings = listRootWarnings([root, oldRoot, middle, leaf].map(parse), NOW, {
        isForAnyClient: true,
    });
    expect(warnings.map(({ message }) => /expired|an intermediate|not a CA/.exec(message)?.[0])).toEqual([
        "expired",
        "an intermediate",
        "not a CA",
    ]);
});

test("what only strict clients refuse is a warning", async () => {
    const oddities: [Wishes, Wishes, string][] = [
        [
            { keyUsage: KeyUsageFlags.digitalSignature | KeyUsageFlags.keyCertSign },
            {},
            "must not have keyCertSign",
        ],
        [{ authorityKeyId: null }, {}, "no authorityKeyIdentifier"],
        [{}, { subjectKeyId: null }, "no subjectKeyIdentifier"],
        [{}, { basicConstraints: new BasicConstraintsExtension(true) }, "not marked critical"],
    ];
    for (const [ofLeaf, ofMiddle, text] of oddities) {
        const path = [await issueLeaf(ofLeaf), await issueMiddle(ofMiddle), root].map(parse);
        expect(validatePath(path, profiles.NODE_SERVICE)).toMatchObject({
            problems: [],
            warnings: [{ problem: expect.stringContaining(text) }],
        });
    }
});

test("an administrator signs in only through an intermediate that is valid", async () => {
    const team = { name: "team", authorityPem: root.pem, commonNames: ["leaf"] };
    const match = (...chain: Made[]) => matchAdministrator([team], chain.map(({ pem }) => pem).join(""), NOW);
    const expired = await issueMiddle(EXPIRED);
    expect(match(leaf, expired)).toEqual({ refusal: expect.stringMatching(/^in its chain.*expired/) });
    expect(match(leaf, expired, middle)).toBe(team);
});
