/** Keys on cards: what reaches the card as its PIN, and what the user learns when the real openssl or ssh-keygen fails. */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { verify } from "node:crypto";
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { after, before, beforeEach, describe, it } from "mocha";
import { encodeStrings, encodeUint32 } from "../../../provider/ssh/wire";
import { openPkcs11Signer } from "../../../cli/pki/signing/pkcs11";
import { findSoftHsm } from "../../../tools/services/pki/softhsm";
import { makeToken, PIN } from "../../support/pki/token";
import { foundOrSkip } from "../../support/shared/skip";

describe("keys on cards", function () {
    let folder: string;
    before(() => (folder = mkdtempSync(join(tmpdir(), "portcullis-cards-"))));
    after(() => {
        rmSync(folder, { recursive: true, force: true });
    });
    const write = (name: string, content: string | Buffer, mode = 0o600): string => {
        writeFileSync(join(folder, name), content, { mode });
        return join(folder, name);
    };

    describe("behind PKCS#11", () => {
        const KEY = "pkcs11:token=gate;object=key;type=private";
        let environment: Record<string, string> = {};
        const log = () => join(folder, "calls.log");
        const countLogins = () =>
            existsSync(log()) ? readFileSync(log(), "utf8").split(": C_Login").length - 1 : 0;
        const open = (pin: string | Buffer, uri = KEY) =>
            openPkcs11Signer({ uri: `${uri};pin-source=file:${write("pin file", pin).replace(" ", "%20")}` });

        before(async function () {
            const softHsm = foundOrSkip(this, await findSoftHsm());
            const token = makeToken(softHsm, folder);
            token.makeKey("key", "EC:prime256v1");
            const settings = readFileSync(token.environment.OPENSSL_CONF ?? "", "utf8");
            environment = {
                ...token.environment,
                OPENSSL_CONF: write("spy.cnf", settings.replace(softHsm.module, softHsm.spy)),
                PKCS11SPY: softHsm.module,
                PKCS11SPY_OUTPUT: log(),
            };
            Object.assign(process.env, environment);
        });
        beforeEach(() => {
            rmSync(log(), { force: true });
        });
        after(() => {
            for (const name of Object.keys(environment)) Reflect.deleteProperty(process.env, name);
        });

        it("sign with a PIN as echo, Notepad and PowerShell save it", async () => {
            const data = Buffer.from("text");
            for (const pin of [`${PIN}\n`, `\uFEFF${PIN}\r\n`, Buffer.from(`\uFEFF${PIN}\r\n`, "utf16le")]) {
                const signer = await open(pin);
                assert.ok(verify("sha256", data, signer.publicKey, await signer.sign(data, "sha256")));
            }
            await openPkcs11Signer({ uri: `${KEY}?pin-source=file://${write("query", `${PIN}\n`)}` });
        });

        it("spend no try on a file that holds more, or less, than a PIN", async () => {
            for (const pin of ["", "\n", `${PIN} \r\n`, `${PIN}\n${PIN}\n`])
                await assert.rejects(open(pin), /no PIN was tried/);
            await assert.rejects(
                openPkcs11Signer({ uri: `${KEY};pin-source=${folder}/none` }),
                /does not exist/,
            );
            assert.equal(countLogins(), 0);
        });

        it("spend one try on a wrong PIN, and say so", async () => {
            await assert.rejects(open("000000"), /the PIN is wrong \(PIN incorrect\)\. Check the PIN/);
            assert.equal(countLogins(), 1);
        });

        it("tell a missing card, key and module apart", async () => {
            await assert.rejects(open(PIN, KEY.replace("gate", "other")), /card or token was not found/);
            await assert.rejects(open(PIN, KEY.replace("=key", "=other")), /has no such key/);
            process.env.PKCS11SPY = join(folder, "none.so");
            await assert.rejects(open(PIN), /module cannot be loaded/);
        });
    });

    it("show ssh-keygen's request to touch a security key while it waits", async () => {
        const type = "sk-ssh-ed25519@openssh.com";
        const publicKey = encodeStrings(type, Buffer.alloc(32, 1), "ssh:");
        // The flag asks for a touch. Then come the key's handle, a reserved field and the comment.
        const secret = Buffer.concat([
            encodeUint32(7),
            encodeUint32(7),
            publicKey,
            Buffer.of(1),
            encodeStrings("handle", "", ""),
        ]);
        const padding = Buffer.of(1, 2, 3, 4, 5, 6, 7).subarray(0, -secret.length & 7);
        const key = Buffer.concat([
            Buffer.from("openssh-key-v1\0"),
            encodeStrings("none", "none", ""),
            encodeUint32(1),
            encodeStrings(publicKey, Buffer.concat([secret, padding])),
        ]);
        const label = "OPENSSH PRIVATE KEY-----\n";
        const file = write("id_sk", `-----BEGIN ${label}${key.toString("base64")}\n-----END ${label}`);
        // In the place of the program that talks to USB devices: it waits for the touch, and then fails.
        const device = `#!/bin/sh\nfor i in $(seq 300); do [ -e touched ] && touch waited && break; sleep 0.1; done\n`;
        const program = `require(process.argv[1]).signWithSshKeygen(process.argv[2], "text").catch((e) => console.error(e.message))`;
        const child = spawn(
            process.execPath,
            ["-e", program, resolve("dist/cli/cloudhsm/approve/ssh-key.js"), file],
            { cwd: folder, env: { PATH: process.env.PATH, SSH_SK_HELPER: write("device", device, 0o700) } },
        );
        let shown = "";
        child.stderr.on("data", (part: Buffer) => {
            shown += part.toString();
            if (shown.includes("ssh-keygen: Confirm user presence for key")) write("touched", "");
        });
        await once(child, "close");
        assert.ok(existsSync(join(folder, "waited")), shown);
        assert.match(
            shown,
            /cannot sign with the key .+ \(Signing manifest failed: .*plugged in and touched/,
        );
    });
});
