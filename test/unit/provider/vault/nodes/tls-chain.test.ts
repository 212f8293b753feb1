/** The nodes' chain: what Vault, or whoever calls it, would refuse of a leaf, of an intermediate, or of a root. */
import "reflect-metadata";
import { generateKeyPairSync } from "node:crypto";
import { beforeAll, describe, expect, test } from "@jest/globals";
import * as library from "@peculiar/x509";
import { derivePublicKeyPem, validateTlsFiles } from "../../../../../provider/vault/nodes/tls-files";
import {
    alternativeNames,
    authority,
    client,
    CLIENT_AUTH,
    daysFromNow,
    NOW,
    rsaKey,
    SERVER_AUTH,
    type Made,
    type Wishes,
} from "../../../../support/pki/certificates";

const SERVER_NAME = "vault.priv.example.org";
const ROOT = [{ CN: ["Root"] }];
const INTERMEDIATE = [{ CN: ["Intermediate"] }];

let root: Made;
let intermediateKey: string;
beforeAll(async () => {
    root = await authority({ subject: ROOT, notAfter: daysFromNow(1000) });
    intermediateKey = (await authority()).key;
});

/** The text of the intermediate, issued by the root, wrong as wished. */
async function intermediate(wishes: Wishes = {}, key = intermediateKey): Promise<Made> {
    const { keyCertSign, cRLSign } = library.KeyUsageFlags;
    return client(
        root.key,
        {
            subject: INTERMEDIATE,
            issuer: ROOT,
            notAfter: daysFromNow(500),
            basicConstraints: basic(true, 0),
            keyUsage: keyCertSign | cRLSign,
            extendedKeyUsage: null,
            ...wishes,
        },
        key,
    );
}

const basic = (ca: boolean, pathLength?: number) =>
    new library.BasicConstraintsExtension(ca, pathLength, true);
const constraints = (hex: string) => new library.Extension("2.5.29.30", true, Buffer.from(hex, "hex"));

async function leaf(wishes: Wishes = {}, key?: string, by = intermediateKey): Promise<Made> {
    return client(
        by,
        {
            subject: [{ CN: ["vault"] }],
            issuer: INTERMEDIATE,
            extendedKeyUsage: [SERVER_AUTH, CLIENT_AUTH],
            extra: [alternativeNames(SERVER_NAME)],
            ...wishes,
        },
        key,
    );
}

interface Parts {
    readonly leaf?: Made;
    readonly above?: readonly Made[];
    readonly authorities?: readonly Made[];
}

/** Every failure as `property: reason`, of the files that are in order but for what is given. */
async function failures(parts: Parts = {}): Promise<string[]> {
    const own = parts.leaf ?? (await leaf());
    const chain = [own, ...(parts.above ?? [await intermediate()])];
    const files = {
        serverName: SERVER_NAME,
        certificate: chain.map(({ pem }) => pem).join(""),
        publicKey: derivePublicKeyPem(own.key),
        authorities: (parts.authorities ?? [root]).map(({ pem }) => pem).join(""),
    };
    return validateTlsFiles(files, NOW).map(
        ({ property, reason }) => `${property}: ${reason.replaceAll(/ \([0-9a-f]{8}\)/g, "")}`,
    );
}

test("a chain in order, and one with its root behind it", async () => {
    expect(await failures()).toEqual([]);
    expect(await failures({ above: [await intermediate(), root] })).toEqual([]);
});

describe("a leaf", () => {
    const ANEW = "Issue a new certificate.";
    const curve = (namedCurve: string) =>
        generateKeyPairSync("ec", { namedCurve }).privateKey.export({ type: "pkcs8", format: "pem" });
    const WEAK = `certificate: Its key must be RSA of at least 2048 bits, P-256, P-384, P-521 or Ed25519. ${ANEW}`;

    test.each<[string, Wishes, string[]]>([
        ["of an authority", { basicConstraints: basic(true) }, []],
        [
            "that begins tomorrow",
            { notBefore: daysFromNow(1) },
            [
                "certificate: It is not valid before 2026-06-16T12:00:00Z (it is 2026-06-15T12:00:00Z). Wait until then, or correct the clock that is wrong.",
            ],
        ],
        [
            "that ended",
            { notAfter: daysFromNow(-1) },
            [
                "certificate: It expired on 2026-06-14T12:00:00Z (it is 2026-06-15T12:00:00Z). Issue a new certificate.",
            ],
        ],
        [
            "signed with SHA-1",
            { hash: "SHA-1" },
            [`certificate: It is signed with SHA-1, and TLS programs require SHA-2. ${ANEW}`],
        ],
        [
            "with a critical extension of its own",
            {
                extra: [
                    alternativeNames(SERVER_NAME),
                    new library.Extension("1.2.3.4", true, Buffer.of(5, 0)),
                ],
            },
            [`certificate: It has an unsupported critical extension (1.2.3.4). ${ANEW}`],
        ],
        [
            "whose key may not sign",
            { keyUsage: library.KeyUsageFlags.keyEncipherment },
            ["certificate: Its keyUsage lacks digitalSignature. Issue a new certificate."],
        ],
        ["without keyUsage", { keyUsage: null }, []],
    ])("%s", async (_title, wishes, said) => {
        expect(await failures({ leaf: await leaf(wishes) })).toEqual(said);
    });

    test("with an RSA key of 1024 bits or of 2048", async () => {
        expect(await failures({ leaf: await leaf({}, await rsaKey(1024)) })).toEqual([
            `certificate: It has a key of 1024 bits, and most TLS programs require 2048. ${ANEW}`,
        ]);
        expect(await failures({ leaf: await leaf({}, await rsaKey(2048)) })).toEqual([]);
    });

    test.each([
        ["secp256k1", [WEAK]],
        ["secp224r1", [WEAK]],
        ["secp384r1", []],
    ])("with a key on %s", async (name, said) => {
        expect(await failures({ leaf: await leaf({}, curve(name)) })).toEqual(said);
    });
});

describe("an intermediate", () => {
    /** permitted: dNSName other.example.org; excluded: dNSName vault.priv.example.org */
    const [OTHER, NOT_VAULT] = [
        "3017a01530138211" + Buffer.from("other.example.org").toString("hex"),
        "301ca11a30188216" + Buffer.from(SERVER_NAME).toString("hex"),
    ];
    const NAMES =
        'certificate: It has names outside the constraints of "Intermediate": "vault.priv.example.org". Issue it without those names, or from another CA.';
    const ANEW = "Replace it with a new certificate of that CA.";

    test.each<[string, Wishes, string]>([
        [
            "that is no authority",
            { basicConstraints: basic(false) },
            `certificate: The CA "Intermediate" is not a CA: its basicConstraints do not say CA:TRUE. ${ANEW}`,
        ],
        [
            "that says nothing of it",
            { basicConstraints: null },
            `certificate: The CA "Intermediate" is not a CA: its basicConstraints do not say CA:TRUE. ${ANEW}`,
        ],
        [
            "that ended",
            { notAfter: daysFromNow(-1) },
            `certificate: The CA "Intermediate" expired on 2026-06-14T12:00:00Z (it is 2026-06-15T12:00:00Z). ${ANEW}`,
        ],
        [
            "that begins tomorrow",
            { notBefore: daysFromNow(1) },
            `certificate: The CA "Intermediate" is not valid before 2026-06-16T12:00:00Z (it is 2026-06-15T12:00:00Z). Wait until then, or correct the clock that is wrong.`,
        ],
        [
            "for servers alone",
            { extendedKeyUsage: [SERVER_AUTH] },
            `certificate: The CA "Intermediate": Its extendedKeyUsage lacks clientAuth. Issue one with both serverAuth and clientAuth: nodes also sign in with it.`,
        ],
        ["constrained to other names", { extra: [constraints(OTHER)] }, NAMES],
        ["that excludes the name", { extra: [constraints(NOT_VAULT)] }, NAMES],
    ])("%s", async (_title, wishes, said) => {
        expect(await failures({ above: [await intermediate(wishes)] })).toEqual([said]);
    });

    test("that may not sign certificates, and one that cannot be read", async () => {
        const mute = await intermediate({ keyUsage: library.KeyUsageFlags.cRLSign });
        expect(await failures({ above: [mute] })).toEqual([
            `certificate: The CA "Intermediate": Its keyUsage lacks keyCertSign. ${ANEW}`,
        ]);
        expect(
            await failures({
                above: [await intermediate({ extra: [constraints("300aa0083006820161800101")] })],
            }),
        ).toEqual([
            "certificate: An extension in its chain is malformed (invalid DER). Issue a new certificate.",
            `certificate: The CA "Intermediate": An extension in its chain is malformed (invalid DER). ${ANEW}`,
        ]);
    });

    test("with a weak key", async () => {
        const weak = await rsaKey(1024);
        const files = { leaf: await leaf({}, undefined, weak), above: [await intermediate({}, weak)] };
        expect(await failures(files)).toEqual([
            `certificate: The CA "Intermediate" has a key of 1024 bits, and most TLS programs require 2048. ${ANEW}`,
        ]);
    });

    test("below one that allows no authority below it", async () => {
        const upper = await authority(
            { subject: [{ CN: ["Upper"] }], issuer: ROOT, basicConstraints: basic(true, 0) },
            undefined,
            root.key,
        );
        const lower = await client(
            upper.key,
            {
                subject: INTERMEDIATE,
                issuer: [{ CN: ["Upper"] }],
                basicConstraints: basic(true),
                keyUsage: library.KeyUsageFlags.keyCertSign,
                extendedKeyUsage: null,
            },
            intermediateKey,
        );
        expect(await failures({ above: [lower, upper] })).toEqual([
            `certificate: The CA "Intermediate": The path length of "Upper" is 0, which does not allow this many CAs after it in the chain. Issue the nodes' certificate from a CA closer to the root.`,
        ]);
    });
});

describe("a root", () => {
    const GIVE = "Replace it with a new certificate of that CA.";

    test.each<[string, Wishes, string[]]>([
        [
            "that ended",
            { notAfter: daysFromNow(-1) },
            [
                `authorities: The CA "Root" expired on 2026-06-14T12:00:00Z (it is 2026-06-15T12:00:00Z). ${GIVE}`,
            ],
        ],
        [
            "that begins tomorrow",
            { notBefore: daysFromNow(1) },
            [
                `authorities: The CA "Root" is not valid before 2026-06-16T12:00:00Z (it is 2026-06-15T12:00:00Z). Wait until then, or correct the clock that is wrong.`,
            ],
        ],
        [
            "that is no authority",
            { basicConstraints: basic(false) },
            [`authorities: The CA "Root" is not a CA: its basicConstraints do not say CA:TRUE. ${GIVE}`],
        ],
    ])("%s", async (_title, wishes, said) => {
        const other = await authority({ subject: ROOT, notAfter: daysFromNow(1000), ...wishes }, root.key);
        expect(await failures({ authorities: [other] })).toEqual(said);
        expect(await failures({ authorities: [root, other] })).toEqual([]);
        // OpenSSL skips the first root only for its dates.
        expect(await failures({ authorities: [other, root] })).toEqual(wishes.basicConstraints ? said : []);
    });

    test("of the same name and another key", async () => {
        expect(await failures({ authorities: [await authority({ subject: ROOT })] })).toEqual([
            "authorities: None of these CAs issued the last certificate of the chain. Give the chain's root, and put every intermediate after the leaf.",
        ]);
    });
});
