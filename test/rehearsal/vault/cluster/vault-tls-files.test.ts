/** TLS files as people save them: what passes the preview is loaded by the real server, and by the node service. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { after, before, describe, it } from "mocha";
import { derivePublicKeyPem, validateTlsFiles } from "../../../../provider/vault/nodes/tls-files";
import {
    normaliseNodeChain,
    normaliseNodeCertificates,
    normaliseNodePrivateKey,
} from "../../../../provider/vault/nodes/tls-pem";
import { pollUntil } from "../../../../tools/services/shared/poll";
import { findOpenBao } from "../../../../tools/services/vault/programs";
import { startSingleNode, type RunningVault } from "../../../../tools/services/vault/single-node";
import { getHealthStatus } from "../../../../tools/services/vault/vault-calls";
import { foundOrSkip } from "../../../support/shared/skip";
import { AGENT } from "../../../support/vault/cluster/vault-agents";

interface Files {
    readonly certificate: string;
    readonly privateKey: string;
    readonly authorities: string;
}

const SAVED: Readonly<Record<string, (text: string) => string>> = {
    "joined without a line end": (text) => text.replaceAll("-----\n-----", "----------").trim(),
    "with a byte-order mark before each block, and CRLF": (text) =>
        text.replaceAll("-----BEGIN", "\uFEFF-----BEGIN").replaceAll("\n", "\r\n"),
    "with CR alone": (text) => text.replaceAll("\n", "\r"),
    "with text between the blocks": (text) =>
        text.replaceAll("-----BEGIN", "subject=O = Société\n-----BEGIN"),
    indented: (text) => text.replaceAll(/^/gm, "\t  "),
    "on one line": (text) => text.replaceAll("\n", " "),
    "with an empty line after each line": (text) => text.replaceAll("\n", "\n\n"),
    "in UTF-16": (text) => Buffer.from(`\uFEFF${text}`, "utf16le").toString(),
};

/** What the node service does with the secret: it installs the files only if two nodes would accept each other. */
const INSTALL = `
import json, sys
sys.path.insert(0, sys.argv[1])
from tls_files import FILE_NAMES, install_files
secret = json.load(sys.stdin)
install_files({file: secret[key] for key, file in FILE_NAMES.items()}, sys.argv[2])
`;

describe("the nodes' TLS files", function () {
    this.timeout(60_000);
    const directory = mkdtempSync(join(tmpdir(), "portcullis-tls-files-"));
    const installed = join(directory, "tls");
    let server: RunningVault;
    let count = 0;

    const read = (name: string): string => readFileSync(join(directory, name), "utf8");
    const openssl = (command: string, input = ""): string =>
        execFileSync("openssl", command.split(" "), {
            cwd: directory,
            input,
            encoding: "utf8",
            stdio: "pipe",
        });
    function issue(name: string, issuer: string | undefined, extensions: string, key?: string): string {
        writeFileSync(
            join(directory, `${name}.key`),
            key ?? openssl("genpkey -algorithm ec -pkeyopt group:P-256"),
        );
        const signer = issuer === undefined ? "" : ` -CA ${issuer}.pem -CAkey ${issuer}.key`;
        openssl(
            `req -x509 -key ${name}.key -subj /CN=${name} -days 9 -out ${name}.pem${signer} ${extensions}`,
        );
        return read(`${name}.pem`);
    }
    /** Each has a server name of its own, so that a server that still serves the last one is noticed. */
    function newFiles(key?: string): Files & { readonly serverName: string } {
        const serverName = `vault-${++count}.example.org`;
        const extensions = `-addext basicConstraints=CA:FALSE -addext extendedKeyUsage=serverAuth,clientAuth -addext subjectAltName=DNS:${serverName}`;
        return {
            serverName,
            certificate: issue("leaf", "intermediate", extensions, key) + read("intermediate.pem"),
            privateKey: read("leaf.key"),
            authorities: read("other.pem") + read("root.pem"),
        };
    }
    const reasonsOf = (files: Files & { serverName: string }): string =>
        validateTlsFiles({ ...files, publicKey: derivePublicKeyPem(files.privateKey) }, new Date())
            .map(({ property, reason }) => `${property}: ${reason}`)
            .join("\n");
    const secretOf = ({ certificate, privateKey, authorities }: Files): Files => ({
        certificate: normaliseNodeChain(certificate),
        privateKey: normaliseNodePrivateKey(privateKey),
        authorities: normaliseNodeCertificates(authorities),
    });
    function install(files: Files & { serverName: string }): void {
        execFileSync("python3", ["-Bc", INSTALL, dirname(AGENT), files.serverName], {
            input: JSON.stringify(secretOf(files)),
            env: { PATH: process.env.PATH, PORTCULLIS_TLS: installed },
            stdio: "pipe",
        });
    }
    async function assertServed(files: Files & { serverName: string }): Promise<void> {
        assert.equal(reasonsOf(files), "");
        install(files);
        process.kill(server.pid, "SIGHUP");
        const verified = {
            ca: readFileSync(join(installed, "authorities.pem")),
            servername: files.serverName,
        };
        await pollUntil(
            "the server serves them",
            20_000,
            async () => (await getHealthStatus(server.url, verified)) === 501,
        );
    }

    before(async function () {
        const program = foundOrSkip(this, await findOpenBao());
        const authority = "-addext keyUsage=critical,keyCertSign";
        issue("other", undefined, authority);
        issue("root", undefined, authority);
        issue("intermediate", "root", authority);
        mkdirSync(installed);
        install(newFiles());
        const tls = {
            certificate: join(installed, "certificate.pem"),
            privateKey: join(installed, "private-key.pem"),
        };
        server = await startSingleNode({ program, directory: join(directory, "server"), tls });
    });
    after(async () => {
        // Undefined if the suite was skipped.
        await (server as RunningVault | undefined)?.end("SIGKILL");
        rmSync(directory, { recursive: true, force: true });
    });

    for (const [title, save] of Object.entries(SAVED)) {
        it(`are served when saved ${title}`, async () => {
            const { serverName, ...clean } = newFiles();
            const saved = {
                certificate: save(clean.certificate),
                privateKey: save(clean.privateKey),
                authorities: save(clean.authorities),
            };
            await assertServed({ ...saved, serverName });
            assert.equal(secretOf(saved).authorities, clean.authorities);
        });
    }

    it("stay as they are if they are clean, in each format of a key", async () => {
        for (const command of [
            "ecparam -genkey -name secp384r1",
            "genrsa -traditional 2048",
            "genrsa 2048",
        ]) {
            const { serverName, certificate, privateKey, authorities } = newFiles(openssl(command));
            const clean = {
                certificate: certificate.replace("-----\n-----", "-----\n\n-----"),
                privateKey: privateKey.trim(),
                authorities: `\n${authorities}\n`,
            };
            assert.deepEqual(secretOf(clean), clean);
            await assertServed({ ...clean, serverName });
        }
    });

    it("are served with a key that spells out its curve, or shares a file with its certificates", async () => {
        for (const options of ["-param_enc explicit", "-conv_form compressed", "-text"]) {
            const files = newFiles();
            await assertServed({ ...files, privateKey: openssl(`ec ${options}`, files.privateKey) });
        }
        const files = newFiles();
        await assertServed({ ...files, privateKey: files.certificate + files.privateKey });
    });

    it("are served with the intermediate among the authorities", async () => {
        const files = newFiles();
        await assertServed({
            ...files,
            certificate: read("leaf.pem"),
            authorities: read("intermediate.pem") + read("root.pem"),
        });
    });

    it("are served from PKCS#7 files, in which the leaf comes last", async () => {
        await assertServed({
            ...newFiles(),
            certificate: openssl("crl2pkcs7 -nocrl -certfile intermediate.pem -certfile leaf.pem"),
            authorities: btoa(openssl("crl2pkcs7 -nocrl -certfile root.pem")),
        });
    });

    it("are refused without the root, which the node service needs", () => {
        const files = { ...newFiles(), certificate: read("leaf.pem"), authorities: read("intermediate.pem") };
        assert.match(reasonsOf(files), /^authorities: .* is not self-signed.* up to the root/);
        assert.throws(() => {
            install(files);
        }, /unable to get issuer certificate/);
    });

    it("are refused with the cause where they cannot be repaired", () => {
        const files = newFiles();
        const refusals: readonly (readonly [Partial<Files>, RegExp])[] = [
            [
                { authorities: read("root.pem") + read("other.pem").slice(0, 200) },
                /^authorities: .* is cut short/,
            ],
            [
                { certificate: files.certificate.replace("-----END", "—END") },
                /^certificate: .* END line is damaged/,
            ],
            [{ certificate: files.certificate.replaceAll("\n", "\\n") }, /Use real line breaks/],
            [
                { certificate: Buffer.from(files.certificate + files.privateKey, "utf16le").toString() },
                /contains a private key/,
            ],
        ];
        for (const [changes, cause] of refusals) assert.match(reasonsOf({ ...files, ...changes }), cause);
        const compressed = openssl("ec -conv_form compressed", files.privateKey);
        assert.match(
            reasonsOf(newFiles(compressed)),
            /^certificate: Its key has .* a compressed point[^\n]*$/,
        );
    });
});
