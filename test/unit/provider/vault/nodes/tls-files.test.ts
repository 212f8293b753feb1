/** The nodes' TLS files: each way in which they would not serve, and that no word of a refusal holds a key. */
import { createPrivateKey } from "node:crypto";
import { beforeAll, describe, expect, test } from "@jest/globals";
import {
    derivePublicKeyPem,
    listTlsWarnings,
    validateTlsFiles,
} from "../../../../../provider/vault/nodes/tls-files";
import { Declarations } from "../../../../../provider/engine/declarations";
import { UNKNOWN } from "../../../../../provider/engine/resource";
import { tlsFilesCheck } from "../../../../../provider/vault/nodes/tls-files-check";
import {
    alternativeNames,
    CLIENT_AUTH,
    currentAuthority,
    SERVER_AUTH,
    type Pair,
    type Wishes,
} from "../../../../support/pki/certificates";
import { SERVER_NAME, tlsFiles, type TlsFixture } from "../../../../support/vault/cluster/cluster-arguments";

const NOW = new Date();
const failures = ({ certificate, privateKey, authorities }: TlsFixture) =>
    validateTlsFiles(
        { serverName: SERVER_NAME, certificate, publicKey: derivePublicKeyPem(privateKey), authorities },
        NOW,
    );

let good: TlsFixture;
let root: Pair;
beforeAll(async () => {
    good = await tlsFiles();
    root = await currentAuthority("Root");
});

test("files in order", async () => {
    expect(failures(good)).toEqual([]);
    expect(failures(await tlsFiles({ extra: [alternativeNames("*.priv.cloud.example.org")] }))).toEqual([]);
});

test("a chain over an intermediate, among several roots", async () => {
    const byRoot = { issuer: [{ CN: ["Root"] }] };
    const intermediate = await currentAuthority("Intermediate", byRoot, undefined, root.privateKeyPem);
    const leaf = await intermediate.issue("vault", {
        extendedKeyUsage: [SERVER_AUTH, CLIENT_AUTH],
        extra: [alternativeNames(SERVER_NAME)],
    });
    const files = {
        certificate: `${leaf.certificatePem}\n${intermediate.certificatePem}\n`,
        privateKey: leaf.privateKeyPem,
        authorities: `${good.authorities}\n${root.certificatePem}`,
    };
    expect(failures(files)).toEqual([]);
    expect(failures({ ...files, certificate: `${leaf.certificatePem}\n${root.certificatePem}` })).toEqual([
        {
            property: "authorities",
            reason: "None of these CAs issued the last certificate of the chain. Give the chain's root, and put every intermediate after the leaf.",
        },
    ]);
    expect(failures({ ...files, certificate: leaf.certificatePem })).toEqual([
        {
            property: "authorities",
            reason: "None of these CAs issued the last certificate of the chain. Give the chain's root, and put every intermediate after the leaf.",
        },
    ]);
});

test("a certificate without extendedKeyUsage serves both purposes", async () => {
    expect(failures(await tlsFiles({ extendedKeyUsage: null }))).toEqual([]);
});

test("a self-signed CA works as the nodes' certificate, with a warning", async () => {
    const { certificatePem: certificate, privateKeyPem: privateKey } = await currentAuthority("vault", {
        keyUsage: null,
        extra: [alternativeNames(SERVER_NAME)],
    });
    expect(failures({ certificate, privateKey, authorities: certificate })).toEqual([]);
    expect(listTlsWarnings(certificate, certificate, NOW).map(({ message }) => message)).toEqual([
        expect.stringContaining("is itself a CA"),
    ]);
});

test("a TRUSTED CERTIFICATE is skipped, so it cannot be the root of the chain", () => {
    const mark = (pem: string) => `\n${pem.replaceAll("CERTIFICATE", "TRUSTED CERTIFICATE")}`;
    expect(failures({ ...good, authorities: good.authorities + mark(root.certificatePem) })).toEqual([]);
    expect(failures({ ...good, authorities: root.certificatePem + mark(good.authorities) })).toMatchObject([
        { property: "authorities" },
    ]);
});

describe("refused", () => {
    const USAGES = "Issue one with both serverAuth and clientAuth: nodes also sign in with it.";

    test.each<[string, Wishes, unknown]>([
        [
            "another name",
            { extra: [alternativeNames("vault.example.org")] },
            `Not valid for ${SERVER_NAME}, the name that nodes and clients connect to. Issue one with that DNS name, or correct serverName.`,
        ],
        [
            "the name as the common name alone",
            { extra: [] },
            `Not valid for ${SERVER_NAME}, the name that nodes and clients connect to. Issue one with that DNS name, or correct serverName.`,
        ],
        [
            "for servers alone",
            { extendedKeyUsage: [SERVER_AUTH] },
            `Its extendedKeyUsage lacks clientAuth. ${USAGES}`,
        ],
        [
            "for clients alone",
            { extendedKeyUsage: [CLIENT_AUTH] },
            `Its extendedKeyUsage lacks serverAuth. ${USAGES}`,
        ],
        [
            "ended",
            { notAfter: new Date("2026-01-02T03:04:05Z") },
            expect.stringMatching(/^It expired on 2026-01-02T03:04:05Z .* Issue a new certificate\.$/),
        ],
    ])("%s", async (_title, wishes, reason) => {
        expect(failures(await tlsFiles(wishes))).toEqual([{ property: "certificate", reason }]);
    });

    test("another certificate's key, an encrypted one, and none", async () => {
        const other = await tlsFiles();
        const said = (privateKey: string) => failures({ ...good, privateKey });
        expect(said(other.privateKey)).toEqual([
            {
                property: "privateKey",
                reason: "The private key does not match the certificate. Use the key that the certificate was requested with.",
            },
        ]);
        const encrypted = createPrivateKey(good.privateKey).export({
            ...({ type: "pkcs8", format: "pem", cipher: "aes-256-cbc", passphrase: "secret" } as const),
        });
        for (const unusable of [encrypted, "vault.key", ""]) {
            expect(said(unusable)).toEqual([
                {
                    property: "privateKey",
                    reason: "Not a PEM private key, or an encrypted one. Use the unencrypted text of the key file.",
                },
            ]);
        }
    });

    test("a root that did not issue it", async () => {
        expect(failures({ ...good, authorities: (await tlsFiles()).authorities })).toMatchObject([
            { property: "authorities" },
        ]);
    });

    test("no certificate at all, and one that is cut short", () => {
        expect(failures({ ...good, certificate: "server.pem", authorities: "" })).toEqual(
            ["certificate", "authorities"].map((property) => ({
                property,
                reason: expect.stringMatching(/^The text is not a PEM certificate/),
            })),
        );
        expect(failures({ ...good, certificate: good.certificate.replace(/\n.{30}/, "\n") })).toMatchObject([
            { property: "certificate" },
        ]);
    });

    test("a private key among certificates, and none of it is said", () => {
        const mixed = { ...good, certificate: `${good.certificate}\n${good.privateKey}` };
        const said = failures(mixed);
        expect(said).toEqual([
            {
                property: "certificate",
                reason: "It contains a private key. Only certificates are allowed. Give only the certificate, and treat the key as compromised if this text was ever stored or shared.",
            },
        ]);
        expect(failures({ ...good, authorities: good.privateKey })).toMatchObject([
            { property: "authorities" },
        ]);
    });
});

describe("what is not known yet", () => {
    test("is let through, and the rest is judged", () => {
        const { certificate, authorities } = good;
        const known = { serverName: "other.example.org", certificate, authorities, publicKey: "" };
        const properties = (files: object) =>
            validateTlsFiles({ ...known, ...files }, NOW).map(({ property }) => property);
        expect(properties({})).toEqual(["certificate", "privateKey"]);
        expect(properties({ publicKey: UNKNOWN })).toEqual(["certificate"]);
        expect(properties({ serverName: UNKNOWN })).toEqual(["privateKey"]);
        expect(properties({ certificate: UNKNOWN })).toEqual([]);
        expect(properties({ certificate: UNKNOWN, authorities: "" })).toEqual(["authorities"]);
        expect(properties({ authorities: UNKNOWN })).toEqual(["certificate", "privateKey"]);
    });
});

test("the resource refuses what the decision refuses, keeps its inputs, and calls nobody", async () => {
    const { certificate, authorities, privateKey } = good;
    const inputs = {
        serverName: SERVER_NAME,
        certificate,
        authorities,
        publicKey: derivePublicKeyPem(privateKey),
    };
    expect(tlsFilesCheck.check(inputs, NOW, {})).toEqual({ inputs, failures: [] });
    expect(tlsFilesCheck.check({ ...inputs, publicKey: "" }, NOW, {}).failures).toMatchObject([
        { property: "privateKey" },
    ]);
    const context = {
        client: undefined,
        now: () => NOW,
        declared: new Declarations(),
        sleep: () => Promise.resolve(),
    };
    expect(await tlsFilesCheck.create(inputs, context)).toEqual({ id: "tls-files", state: inputs });
    expect(tlsFilesCheck.diff(inputs, inputs, NOW)).toEqual({ changed: [], replaces: [] });
    expect(tlsFilesCheck.diff(inputs, { ...inputs, certificate: UNKNOWN }, NOW)).toEqual({
        changed: ["certificate"],
        replaces: [],
    });
});
