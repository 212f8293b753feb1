/** `portcullis sign` changes no file if it refuses, never overwrites a key, and never forgets a revocation. */
import { createPrivateKey, createPublicKey, generateKeyPairSync } from "node:crypto";
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { join } from "node:path";
import { mock } from "node:test";
import { afterEach, beforeAll, beforeEach, describe, expect, it, jest } from "@jest/globals";
import { signCsr, signRoot, type CsrFlags, type RootFlags } from "../../../../../cli/pki/sign/actions";
import { collectDomain, collectRange } from "../../../../../cli/pki/sign/constraint-flags";
import { addSignature, createCertificate } from "../../../../../cli/pki/sign/create-certificate";
import { signList, type ListFlags } from "../../../../../cli/pki/sign/sign-list";
import { createCsr } from "../../../../../provider/pki/offline/create-csr";
import { decodeTime, parseChildren, requireElement } from "../../../../../provider/pki/x509/der";
import {
    element,
    explicit,
    integer,
    octetString,
    oid,
    sequence,
} from "../../../../../provider/pki/x509/der-writer";
import { EXTENSION, parseCertificate } from "../../../../../provider/pki/x509/parsed-certificate";
import { encodePem } from "../../../../../provider/pki/x509/pem";
import { parseRevocationList, readSerialNumber } from "../../../../../provider/pki/x509/revocation-list";
import { authority, DAY, daysFromNow, NOW, SERVER_AUTH } from "../../../../support/pki/certificates";
import { makeTiers, signerOf, type Tiers } from "../../../../support/pki/tiers";
import { useEnvironment, useTemporaryFolders } from "../../../cleanup";
import { signList as buildList } from "../../../../support/pki/lists";

const PASSPHRASE = "correct-horse-battery-staple";
const KEY_CERT_SIGN = 32;
const [createFolder, setVariable] = [useTemporaryFolders(), useEnvironment()];
const files: Record<string, string> = {};
let tiers: Tiers;
let folder: string;
/** Runs between the summary and the signature, as another command could. */
let onSummary: (() => void) | undefined;

const at = (name: string): string => join(folder, name);
const read = (name: string): string => fs.readFileSync(at(name), "utf8");
const readFolder = () => fs.readdirSync(folder).map((name) => [name, fs.existsSync(at(name)) && read(name)]);

beforeAll(async () => {
    tiers = await makeTiers();
    for (const [tier, { pem, key, request }] of Object.entries(tiers)) {
        const encrypted = createPrivateKey(key).export({
            type: "pkcs8",
            format: "pem",
            cipher: "aes-256-cbc",
            passphrase: PASSPHRASE,
        });
        Object.assign(files, { [`${tier}.pem`]: pem, [`${tier}.key`]: encrypted, [`${tier}.csr`]: request });
    }
    const request = (commonName: string, ...dnsNames: string[]) =>
        createCsr(
            { tier: "server", subject: { commonName }, names: { dnsNames, ipAddresses: ["127.0.0.1"] } },
            tiers.server.key,
        );
    files["outside.csr"] = await request("vault", "vault.example.com");
    files["nameless.csr"] = await request("vault");
    files["misleading.csr"] = await request("vault\u202Egro.elpmaxe", "vault.example.org");
    files["ed25519.key"] = generateKeyPairSync("ed25519").privateKey.export({
        type: "pkcs8",
        format: "pem",
        cipher: "aes-256-cbc",
        passphrase: PASSPHRASE,
    });
    files["plain.key"] = tiers.intermediate.key;
    files["no-lists.pem"] = (await authority({ keyUsage: KEY_CERT_SIGN }, tiers.root.key)).pem;
    files["expired.pem"] = (await authority({ notAfter: daysFromNow(-1) }, tiers.root.key)).pem;
});

beforeEach(() => {
    [folder, onSummary] = [createFolder(), undefined];
    for (const [name, text] of Object.entries(files)) fs.writeFileSync(at(name), text);
    for (const [name, value] of Object.entries({ RIGHT: PASSPHRASE, SHORT: "elevenchars", UNSET: undefined }))
        setVariable(name, value);
    mock.timers.enable({ apis: ["Date"], now: NOW });
    jest.spyOn(process.stderr, "write").mockImplementation((text) => {
        if (String(text).startsWith("About to sign")) onSummary?.();
        return true;
    });
    // Never ask on the terminal of whoever runs the tests.
    const { openSync } = fs;
    jest.spyOn(fs, "openSync").mockImplementation((path, ...rest) =>
        openSync(path === "/dev/tty" ? at("no/terminal") : path, ...rest),
    );
    syncBuiltinESMExports();
});

afterEach(() => {
    mock.timers.reset();
    jest.restoreAllMocks();
    syncBuiltinESMExports();
});

type Change<Flags> = { readonly [Name in keyof Flags]?: Flags[Name] | undefined };

/** Applies the change to the flags, and resolves the names of files in the test's folder. */
function buildFlags<Flags extends object>(flags: Flags, change: Change<Flags>): Flags {
    const resolve = (value: unknown): unknown => {
        if (Array.isArray(value)) return value.map(resolve);
        return typeof value === "string" && /\.(pem|key|csr|crl)$/.test(value) ? at(value) : value;
    };
    const entries = Object.entries({ passphraseVariable: "RIGHT", yes: true, ...flags, ...change });
    return Object.fromEntries(entries.map(([name, value]) => [name, resolve(value)])) as Flags;
}

async function expectRefusal(run: () => Promise<void>, reason: string): Promise<void> {
    const before = readFolder();
    await expect(run()).rejects.toThrow(reason);
    expect(readFolder()).toEqual(before);
}

const DATE_FIRST = new RegExp(
    `^This machine's date is ${NOW.toISOString().slice(0, 10)}.*\nAbout to sign`,
    "m",
);
const readMessages = () =>
    jest
        .spyOn(process.stderr, "write")
        .mock.calls.map(([text]) => String(text))
        .join("");

describe("sign csr", () => {
    const sign = (change: Change<CsrFlags> = {}) =>
        signCsr(
            buildFlags<CsrFlags>(
                {
                    tier: "server",
                    csr: "server.csr",
                    ca: "intermediate.pem",
                    key: "intermediate.key",
                    out: "new.pem",
                },
                change,
            ),
        );

    it("begins with the machine's date", async () => {
        await sign();
        expect(readMessages()).toMatch(DATE_FIRST);
    });

    it("refuses a server below any authority without clientAuth, before it opens the key", async () => {
        const root = await authority({ extendedKeyUsage: [SERVER_AUTH] });
        const names = { subject: [{ CN: ["Below"] }], issuer: [{ CN: ["Test authority"] }] };
        const below = await authority(names, undefined, root.key);
        for (const chain of [root.pem, root.pem + below.pem]) {
            fs.writeFileSync(at("chain.pem"), chain);
            await expectRefusal(() => sign({ ca: "chain.pem", key: "missing.key" }), "lacks clientAuth");
        }
        await expectRefusal(
            () => sign({ ca: "chain.pem", tier: "issuer", csr: "issuer.csr" }),
            'The path length of "Test authority"',
        );
    });

    it("signs below a renewed root whose expired certificate is still in the chain", async () => {
        const { subject, publicKey } = parseCertificate(tiers.root.pem);
        const expired = await createCertificate(
            { tier: "root", subject, publicKey, notBefore: daysFromNow(-20), notAfter: daysFromNow(-1) },
            signerOf(tiers.root.key),
        );
        fs.writeFileSync(at("chain.pem"), tiers.intermediate.pem + expired + tiers.root.pem);
        await sign({ ca: "chain.pem" });
        expect(read("new.pem")).toContain("BEGIN CERTIFICATE");
    });

    it.each([-9000, 9000])("suspects a clock that is off by %d days", async (days) => {
        mock.timers.setTime(daysFromNow(days).getTime());
        await expectRefusal(sign, "If that date is wrong, correct the clock.");
    });

    it("signs the request", async () => {
        await sign();
        expect(parseCertificate(read("new.pem")).x509.verify(createPublicKey(tiers.intermediate.key))).toBe(
            true,
        );
    });

    it.each<[string, Change<CsrFlags>]>([
        ["use --yes", { yes: undefined }],
        ["is not overwritten", { out: "root.pem", passphraseVariable: "UNSET" }],
        ["cannot be written", { out: "no/new.pem" }],
        ["does not match the certificate of --ca", { key: "root.key" }],
        ["does not contain an encrypted PEM private key", { key: "plain.key" }],
        ["type of key is not supported: ED25519. Use an RSA", { key: "ed25519.key" }],
        ["does not decrypt", { passphraseVariable: "SHORT" }],
        ['"UNSET" is not set', { passphraseVariable: "UNSET" }],
        ["Missing key", { key: undefined }],
        ["Two keys are set", { pkcs11Uri: "pkcs11:object=root" }],
        ["cannot have name constraints", { permittedDns: ["example.org"] }],
        ["outside the issuer's name constraints", { csr: "outside.csr" }],
        ["has no DNS name", { csr: "nameless.csr" }],
        ["empty or unreadable", { csr: "misleading.csr" }],
        ["would outlive its issuer", { validity: 3000 * DAY }],
        ["not for a CA", { tier: "issuer" }],
        ["no effect without DNS domains", { tier: "issuer", csr: "issuer.csr", permittedIp: ["10.0.0.0/8"] }],
        ["The new certificate expired", { validity: -1_000 }],
    ])("refuses: %s", (reason, change) => expectRefusal(() => sign(change), reason));

    const [dnsName, email] = [
        element(0x82, Buffer.from("a.example.org")),
        element(0x81, Buffer.from("a@example.org")),
    ];
    it.each([
        ["neither DNS names nor IP addresses", "server", "2.5.29.17", [sequence(dnsName, email)]],
        ["A requested extension is malformed", "server", "2.5.29.17", [Buffer.of(0x30, 9)]],
        ["extensions in the CSR are malformed", "server", "2.5.29.17", [sequence(dnsName), sequence(email)]],
        [
            "name constraints other than permitted",
            "issuer",
            EXTENSION.nameConstraints,
            [sequence(explicit(1, sequence(dnsName)))],
        ],
    ] as const)("refuses a request's extension: %s", async (reason, tier, id, values) => {
        const { subject, publicKey } = parseCertificate(tiers.server.pem);
        const extensions = sequence(...values.map((value) => sequence(oid(id), octetString(value))));
        const extensionRequest = sequence(oid("1.2.840.113549.1.9.14"), element(0x31, extensions));
        const info = sequence(
            integer(0),
            subject,
            publicKey.export({ type: "spki", format: "der" }),
            explicit(0, extensionRequest),
        );
        fs.writeFileSync(
            at("server.csr"),
            encodePem("CERTIFICATE REQUEST", await addSignature(info, signerOf(tiers.server.key))),
        );
        await expectRefusal(() => sign({ tier }), reason);
    });

    it("takes no constraint that is malformed, or permits everything", () => {
        for (const domain of ["*.example.org", "a.org,b.org"])
            expect(() => collectDomain(domain)).toThrow("is not a DNS domain");
        for (const range of ["0.0.0.0/0", "office"])
            expect(() => collectRange(range)).toThrow("is not an IP range");
    });

    it("keeps a file that appears while it waits for consent", async () => {
        onSummary = () => {
            fs.writeFileSync(at("new.pem"), "another command's");
        };
        await expect(sign()).rejects.toThrow("is not overwritten");
        expect(read("new.pem")).toBe("another command's");
    });

    it("refuses a token's signature that is not made with the key that it shows", async () => {
        const signer = { ...signerOf(tiers.server.key), publicKey: createPublicKey(tiers.root.key) };
        await expect(addSignature(sequence(), signer)).rejects.toThrow("not made with the issuer's key");
    });
});

describe("sign root", () => {
    const sign = (change: Change<RootFlags> = {}) =>
        signRoot(
            buildFlags<RootFlags>(
                { commonName: "New root", keyAlgorithm: "EC-P256", key: "new.key", out: "new.pem" },
                change,
            ),
        );

    it("writes a new key encrypted, for its owner alone", async () => {
        await sign();
        expect(read("new.key")).toMatch(/^-----BEGIN ENCRYPTED PRIVATE KEY/);
        expect(fs.statSync(at("new.key")).mode & 0o777).toBe(0o600);
    });

    it("uses a key that exists", async () => {
        await sign({ key: "root.key" });
        expect(read("root.key")).toBe(files["root.key"]);
        expect(parseCertificate(read("new.pem")).x509.verify(createPublicKey(tiers.root.key))).toBe(true);
    });

    it("keeps a key that appears while it generates its own", async () => {
        const signed = sign();
        fs.writeFileSync(at("new.key"), "another command's");
        await expect(signed).rejects.toThrow("Another command has just written");
        expect([read("new.key"), fs.existsSync(at("new.pem"))]).toEqual(["another command's", false]);
    });

    it.each<[string, Change<RootFlags>]>([
        ["use --yes", { key: "root.key", yes: undefined }],
        ["is not overwritten", { out: "root.pem" }],
        ["--passphrase-variable: The new passphrase has fewer than 12", { passphraseVariable: "SHORT" }],
        ["Invalid --common-name", { commonName: "x".repeat(65) }],
        ["cannot be written", { key: "no/new.key" }],
        ["Invalid --country", { country: "France" }],
        ["no effect without DNS domains", { permittedIp: ["10.0.0.0/8"] }],
        ["the new certificate", { key: "root.key", validity: -1_000 }],
    ])("refuses: %s", (reason, change) => expectRefusal(() => sign(change), reason));
});

describe("sign crl", () => {
    const sign = (change: Change<ListFlags> = {}) =>
        signList(buildFlags<ListFlags>({ ca: "root.pem", key: "root.key", out: "root.crl" }, change));
    beforeEach(() => sign({ revokeSerial: ["F00D"] }));

    it("keeps the old list, and leaves no lock, if the new one cannot be written", async () => {
        jest.spyOn(fs.promises, "rename").mockRejectedValue(
            Object.assign(new Error("full"), { code: "ENOSPC" }),
        );
        await expectRefusal(() => sign({ revokeSerial: ["BEEF"] }), "cannot be written (ENOSPC)");
    });

    it("renews a list of 1.4 MB", async () => {
        const serialNumbers = Array.from({ length: 30_000 }, (_, index) => 2n ** 126n + BigInt(index));
        const der = Buffer.from(await buildList(tiers.root, serialNumbers), "base64");
        fs.writeFileSync(at("root.crl"), encodePem("X509 CRL", der));
        await sign({ revokeSerial: ["BEEF"] });
        expect(parseRevocationList(read("root.crl"), "list").entries.size).toBe(30_001);
    });

    it("continues the list, with its revocations", async () => {
        await sign({ revoke: ["intermediate.pem"] });
        const { number, entries } = parseRevocationList(read("root.crl"), "list");
        expect([number, ...entries.keys()].map(String)).toEqual(
            [2n, 0xf00dn, readSerialNumber(parseCertificate(tiers.intermediate.pem))].map(String),
        );
    });

    it.each<[string, Change<ListFlags>]>([
        ["use --yes", { yes: undefined }],
        ["issuer.pem was not signed with the key of --ca", { revoke: ["issuer.pem"] }],
        ["cannot revoke itself", { revoke: ["root.pem"] }],
        ["is not a serial number", { revokeSerial: ["next"] }],
        ["CN=Root, was not signed with the key of --ca", { ca: "issuer.pem", key: "issuer.key" }],
        ["cannot be read as a CRL", { out: "root.key" }],
        ["does not match the certificate of --ca", { key: "issuer.key" }],
        ["not a CA certificate", { ca: "server.pem", key: "server.key", out: "new.crl" }],
        ["lacks cRLSign", { ca: "no-lists.pem", out: "new.crl" }],
        ["give the CA's current certificate", { ca: "expired.pem", out: "new.crl" }],
        ["must be a file", { out: "-" }],
        ["Mount its disk", { out: "stick/root.crl" }],
    ])("refuses: %s", (reason, change) => expectRefusal(() => sign(change), reason));

    it.each([
        ["has a critical extension", "300f0603551d1c0101ff040530038101ff"],
        ["is a delta CRL", "300a0603551d1b0403020101"],
    ])("does not continue a list that %s", async (reason, extension) => {
        const [signed] = parseChildren(parseRevocationList(read("root.crl"), "list").der);
        const fields = parseChildren(requireElement(signed).raw)
            .slice(0, -1)
            .map(({ raw }) => raw);
        const changed = sequence(...fields, explicit(0, sequence(Buffer.from(extension, "hex"))));
        fs.writeFileSync(at("root.crl"), await addSignature(changed, signerOf(tiers.root.key)));
        await expectRefusal(sign, reason);
    });

    it("does not continue a list that is cut short", async () => {
        fs.writeFileSync(at("root.crl"), parseRevocationList(read("root.crl"), "list").der.subarray(0, 100));
        await expectRefusal(sign, "is cut short");
    });

    it("does not start over behind a broken link", async () => {
        fs.symlinkSync("stick/root.crl", at("link.crl"));
        await expectRefusal(() => sign({ out: "link.crl" }), "links to a file that does not exist");
    });

    it("continues a list that a wrong clock dated ahead, and its revocations count from now", async () => {
        mock.timers.setTime(daysFromNow(365).getTime());
        await sign({ revokeSerial: ["BEEF"] });
        const wrong = parseRevocationList(read("root.crl"), "list");
        mock.timers.setTime(daysFromNow(1).getTime());
        await sign();
        const { number, thisUpdate, entries } = parseRevocationList(read("root.crl"), "list");
        expect([String(number), thisUpdate < new Date()]).toEqual(["3", true]);
        expect(entries.get(0xf00dn)).toEqual(wrong.entries.get(0xf00dn));
        const [, date] = parseChildren(entries.get(0xbeefn) ?? Buffer.alloc(0));
        expect(decodeTime(requireElement(date))).toEqual(thisUpdate);
    });

    it("warns, and keeps a copy of the list, if this machine's clock may be behind", async () => {
        const right = read("root.crl");
        mock.timers.setTime(daysFromNow(-1).getTime());
        await expectRefusal(() => sign({ yes: undefined }), "use --yes");
        expect(readMessages()).toContain("Warning: the previous CRL is dated in the future");
        await sign();
        const [, copy = ""] = /^Kept the previous CRL as (.*)\.$/m.exec(readMessages()) ?? [];
        expect(fs.readFileSync(copy, "utf8")).toBe(right);
    });

    it("begins with the machine's date", () => {
        expect(readMessages()).toMatch(DATE_FIRST);
    });

    it("does not write while another command does", async () => {
        fs.writeFileSync(at("root.crl.portcullis.lock"), "");
        await expectRefusal(sign, "Another command is writing");
    });

    it("keeps a list that has changed while it waits for consent", async () => {
        onSummary = () => {
            fs.writeFileSync(at("root.crl"), "another command's");
        };
        await expect(sign()).rejects.toThrow("Another command has changed");
        expect([read("root.crl"), fs.existsSync(at("root.crl.portcullis.lock"))]).toEqual([
            "another command's",
            false,
        ]);
    });
});
