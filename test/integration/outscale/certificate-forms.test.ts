/** Certificates and keys in other forms than PEM: read as they are, or refused with an `openssl` command that helps. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, it } from "mocha";
import { resolveSettings, type OutscaleSettings } from "../../../provider/outscale/settings";
import { PortcullisError } from "../../../provider/shared/errors";
import { readFileText } from "../../../provider/shared/input/file-text";

const PASSWORD = "pass:drawbridge";

describe("a client certificate in another form", () => {
    let folder: string;
    const at = (name: string): string => join(folder, name);
    const openssl = (...args: string[]): void => {
        execFileSync("openssl", args, { cwd: folder, stdio: "ignore" });
    };

    before(() => {
        // The path has to reach the shell as one word.
        folder = mkdtempSync(join(tmpdir(), "portcullis forms-"));
        const key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", "own.key"];
        openssl("req", "-x509", ...key, "-subj", "/CN=alice", "-out", "own.pem");
        openssl("x509", "-in", "own.pem", "-outform", "DER", "-out", "der");
        openssl("x509", "-in", "own.pem", "-trustout", "-out", "trusted");
        openssl("crl2pkcs7", "-nocrl", "-certfile", "own.pem", "-out", "pkcs7");
        openssl("crl2pkcs7", "-nocrl", "-certfile", "own.pem", "-outform", "DER", "-out", "pkcs7-der");
        const bundle = ["-export", "-in", "own.pem", "-inkey", "own.key", "-passout", PASSWORD];
        openssl("pkcs12", ...bundle, "-out", "pkcs12");
        openssl("pkey", "-in", "own.key", "-outform", "DER", "-out", "key-der");
        for (const name of ["own.pem", "own.key"]) {
            const text = readFileSync(at(name), "utf8");
            writeFileSync(at(`${name}.one-line`), text.replaceAll("\n", "\\n"));
            writeFileSync(
                at(`${name}.utf16`),
                Buffer.from(`\uFEFF${text.replaceAll("\n", "\r\n")}`, "utf16le"),
            );
        }
    });
    after(() => {
        rmSync(folder, { recursive: true, force: true });
    });

    function resolve(certificate: string, key: string): OutscaleSettings {
        return resolveSettings({
            arguments: { x509CertPath: at(certificate), x509KeyPath: at(key) },
            environment: { OSC_ACCESS_KEY: "AK", OSC_SECRET_KEY: "SK" },
            home: folder,
            readFile: readFileText,
        });
    }

    function remedyOf(work: () => unknown): string {
        try {
            work();
        } catch (error) {
            assert.ok(error instanceof PortcullisError);
            assert.equal(error.code, "InvalidConfiguration");
            return error.remedy;
        }
        return assert.fail("it was not refused");
    }

    /** Runs one of the remedy's commands on a file. It would ask for a password on the terminal. */
    function run(remedy: string, tool: string, file: string): void {
        const command = new RegExp(`\`(openssl ${tool} [^\`]+)\``).exec(remedy)?.[1]?.replace("FILE", file);
        assert.ok(command, remedy);
        const whole = tool === "pkcs12" ? `${command} -passin ${PASSWORD}` : command;
        execFileSync("sh", ["-c", whole], { cwd: folder, stdio: "ignore" });
    }

    for (const form of ["der", "pkcs7", "pkcs7-der"]) {
        it(`${form}: the certificate is read as it is`, () => {
            assert.deepEqual(resolve(form, "own.key").certificate, resolve("own.pem", "own.key").certificate);
        });
    }

    for (const [form, tool] of Object.entries({ trusted: "x509", pkcs12: "pkcs12" })) {
        it(`${form}: the certificate is converted`, () => {
            run(
                remedyOf(() => resolve(form, "own.key")),
                tool,
                form,
            );
            const { certificate } = resolve("certificate.pem", "own.key");
            assert.deepEqual(certificate, resolve("own.pem", "own.key").certificate);
            rmSync(at("certificate.pem"));
        });
    }

    for (const [form, tool] of Object.entries({ "key-der": "pkey", pkcs12: "pkcs12" })) {
        it(`${form}: the key is converted`, () => {
            run(
                remedyOf(() => resolve("own.pem", form)),
                tool,
                form,
            );
            assert.ok(resolve("own.pem", "key.pem").certificate);
            rmSync(at("key.pem"));
        });
    }

    it("line breaks that are written as two characters are refused", () => {
        assert.match(
            remedyOf(() => resolve("own.pem.one-line", "own.key")),
            /real line breaks/,
        );
        assert.match(
            remedyOf(() => resolve("own.pem", "own.key.one-line")),
            /real line breaks/,
        );
    });

    it("UTF-16 is read as it is", () => {
        assert.deepEqual(resolve("own.pem.utf16", "own.key.utf16"), resolve("own.pem", "own.key"));
    });
});
