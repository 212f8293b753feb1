/** Certificates of SSH users: read by ssh-keygen, signed by KMS and OpenBao, taken or refused by real sshd processes. */
import assert from "node:assert/strict";
import { generateKeyPairSync, randomBytes, randomUUID } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { after, before, describe, it } from "mocha";
import { parseDocument, renderScript } from "../../../tools/services/aws/systems-manager/document";
import { PortcullisError } from "../../../provider/shared/errors";
import { signCertificate } from "../../../workloads/ssh/certificates/certificate";
import type { SignerSettings } from "../../../workloads/ssh/certificates/settings";
import { issueCertificates } from "../../../workloads/ssh/certificates/signer";
import { signWithVault } from "../../../workloads/ssh/certificates/vault-signer";
import { generateKeyPair } from "../../../workloads/ssh/login/key-pair";
import { encodeStrings } from "../../../provider/ssh/wire";
import { buildTrustedAuthoritiesDocument } from "../../../workloads/ssh/scripts/document";
import { createVaultClient } from "../../../provider/vault/client/client";
import { findMoto, startMoto, type RunningMoto } from "../../../tools/services/aws/moto";
import { CREDENTIALS } from "../../../tools/services/aws/moto-calls";
import { findOpenBao } from "../../../tools/services/vault/programs";
import { startSingleNode, type RunningVault } from "../../../tools/services/vault/single-node";
import { callVaultApi, initialiseVault } from "../../../tools/services/vault/vault-calls";
import { createClusterTls, type ClusterTls } from "../../../tools/services/vault/vault-tls";
import {
    findOpenSsh,
    startSshWorkers,
    type OpenSsh,
    type SshWorker,
    type SshWorkers,
} from "../../../tools/services/ssh/sshd";
import { runOn } from "../../support/ssh/run-on-worker";
import { foundOrSkip } from "../../support/shared/skip";
import {
    certified,
    createAuthority,
    listCertificate,
    localAuthority,
    tryLogin,
} from "../../support/ssh/ssh-authority";
import { takeEnvironment } from "../../support/aws/credentials";
import { parametersOf } from "../../support/ssh/worker-program";

const MARKER = "managed-by=arn:aws:dynamodb:eu-west-3:123456789012:table/ssh-workers";
const RULES = {
    principals: ["ec2-user", "deploy"],
    validitySeconds: 300,
    extensions: ["permit-pty"],
    sourceAddresses: [],
};

/** Words that ssh-keygen prints as they are. */
const word = fc.stringMatching(/^[A-Za-z0-9_.@-]{1,20}$/);
const second = fc.integer({ min: 1, max: 4_000_000_000 }).map((seconds) => new Date(seconds * 1_000));

describe("certificates of SSH users", function () {
    this.timeout(60_000);
    let openSsh: OpenSsh;
    let workers: SshWorkers | undefined;
    let worker: SshWorker;
    const directory = mkdtempSync(join(tmpdir(), "portcullis-authorities-"));

    const trust = async (publicKey: string) => {
        const document = parseDocument(buildTrustedAuthoritiesDocument({ user: "ec2-user", marker: MARKER }));
        const script = renderScript(document, parametersOf({ add: [publicKey] }));
        assert.equal((await runOn(worker)(script, AbortSignal.timeout(30_000))).code, 0);
    };

    before(async function () {
        this.timeout(300_000);
        openSsh = foundOrSkip(this, await findOpenSsh());
        workers = await startSshWorkers(openSsh);
        [worker] = workers.workers as [SshWorker]; // One, unless told otherwise.
    });
    after(async () => {
        await workers?.end();
        rmSync(directory, { recursive: true, force: true });
    });

    it("say to ssh-keygen what they were made to say", async () => {
        const authority = localAuthority();
        const { publicKey } = await generateKeyPair("ed25519");
        const content = fc.record({
            keyId: word,
            serial: fc.bigInt({ min: 0n, max: 2n ** 64n - 1n }),
            principals: fc.uniqueArray(word, { minLength: 1, maxLength: 5 }),
            validAfter: second,
            validBefore: second,
            extensions: fc.uniqueArray(
                fc.constantFrom("permit-pty", "permit-port-forwarding", "permit-user-rc"),
            ),
        });
        await fc.assert(
            fc.property(content, async (said) => {
                const criticalOptions = { "source-address": "10.0.0.0/8", "force-command": "exit 0" };
                const certificate = await signCertificate({ ...said, publicKey, criticalOptions }, authority);
                const text = await listCertificate(openSsh.keygen, certificate);
                const lines = text.split("\n").map((line) => line.trim());
                const time = (date: Date) => date.toISOString().slice(0, 19);
                const extensions = lines
                    .slice(lines.indexOf("Extensions:") + 1)
                    .filter((line) => line !== "");
                assert.equal(lines[0], "Type: ssh-ed25519-cert-v01@openssh.com user certificate");
                assert(lines.includes(`Key ID: "${said.keyId}"`), text);
                assert(lines.includes(`Serial: ${said.serial}`), text);
                assert(
                    lines.includes(`Valid: from ${time(said.validAfter)} to ${time(said.validBefore)}`),
                    text,
                );
                assert.deepEqual(
                    lines.slice(lines.indexOf("Principals:") + 1, lines.indexOf("Critical Options:")),
                    said.principals,
                );
                assert(
                    lines.includes("force-command exit 0") && lines.includes("source-address 10.0.0.0/8"),
                    text,
                );
                if (said.extensions.length > 0) assert.deepEqual(extensions, [...said.extensions].sort());
                else assert(lines.includes("Extensions: (none)"), text);
            }),
            { numRuns: 60 },
        );
    });

    it("are for keys of any type, security keys too", async () => {
        const point = randomBytes(32);
        const { x = "", y = "" } = generateKeyPairSync("ec", { namedCurve: "P-256" }).publicKey.export({
            format: "jwk",
        });
        const p256 = Buffer.concat([Buffer.of(4), Buffer.from(x, "base64url"), Buffer.from(y, "base64url")]);
        const keys = {
            "ssh-ed25519": [point],
            "ssh-rsa": [Buffer.of(1, 0, 1), Buffer.concat([Buffer.of(0, 0x81), randomBytes(255)])],
            "ecdsa-sha2-nistp256": ["nistp256", p256],
            "sk-ssh-ed25519@openssh.com": [point, "ssh:"],
            "sk-ecdsa-sha2-nistp256@openssh.com": ["nistp256", p256, "ssh:work"],
        };
        for (const [type, values] of Object.entries(keys)) {
            const key = encodeStrings(type, ...values).toString("base64");
            const { certificate } = await certified(localAuthority(), {
                publicKey: `${type} ${key} alice@laptop`,
            });
            const text = await listCertificate(openSsh.keygen, certificate);
            const [name] = type.split("@");
            assert.match(text, new RegExp(`^\\s*Type: ${name}-cert-v01@openssh.com user certificate`), type);
        }
    });

    it("let in whom they name, while they are valid, by a trusted authority alone", async () => {
        const authority = localAuthority();
        await trust(authority.publicKey);
        const ended = {
            validAfter: new Date(Date.now() - 120_000),
            validBefore: new Date(Date.now() - 60_000),
        };
        const cases = {
            in: await certified(authority),
            expired: await certified(authority, ended),
            early: await certified(authority, { validAfter: new Date(Date.now() + 60_000) }),
            wrongPrincipal: await certified(authority, { principals: ["root"] }),
            wrongAddress: await certified(authority, { criticalOptions: { "source-address": "10.0.0.0/8" } }),
            unknownOption: await certified(authority, { criticalOptions: { "no-such-option": "" } }),
            foreignAuthority: await certified(localAuthority()),
        };
        const results: Record<string, string> = {};
        for (const [name, { privateKey, certificate }] of Object.entries(cases))
            results[name] = await tryLogin(worker, privateKey, [certificate]);
        const refused = Object.keys(cases).filter((name) => name !== "in");
        assert.deepEqual(results, {
            in: "in",
            ...Object.fromEntries(refused.map((name) => [name, "keyRefused"])),
        });

        // Of somebody else's key it is of no use, and a second one counts where the first is refused.
        const [{ privateKey }, mine] = [await generateKeyPair("ed25519"), cases.in];
        assert.equal(await tryLogin(worker, privateKey, [mine.certificate]), "keyRefused");
        const both = await signCertificate(
            {
                publicKey: mine.publicKey,
                keyId: "both",
                serial: 2n,
                principals: ["ec2-user"],
                validAfter: new Date(0),
                validBefore: new Date(Date.now() + 60_000),
            },
            localAuthority(),
        );
        assert.equal(await tryLogin(worker, mine.privateKey, [both, mine.certificate]), "in");
    });

    it("name no certificate for everybody, nor for what is no key", async () => {
        const authority = localAuthority();
        await assert.rejects(certified(authority, { principals: [] }), /has no principals/);
        await assert.rejects(certified(authority, { publicKey: "ssh-dss AAAA" }), /not an SSH public key/);
    });

    describe("by KMS", () => {
        let moto: RunningMoto | undefined;
        let restore: () => void;
        let settings: SignerSettings;

        before(async function () {
            this.timeout(300_000);
            moto = await startMoto(foundOrSkip(this, await findMoto()));
            restore = takeEnvironment({ ...CREDENTIALS, AWS_ENDPOINT_URL_KMS: moto.url });
            settings = { ...RULES, authorities: [await createAuthority(moto.url, "2026")], table: "workers" };
        });
        after(async () => {
            restore();
            await moto?.end();
        });

        it("open a worker that trusts the key in KMS, and tell its log who asked", async () => {
            const [authority] = settings.authorities;
            await trust(authority?.publicKey ?? "");
            const { publicKey, privateKey } = await generateKeyPair("ed25519");
            const { certificates } = await issueCertificates(
                settings,
                { publicKey, principals: ["ec2-user"] },
                "request-1",
            );
            assert.equal(await tryLogin(worker, privateKey, certificates), "in");
            const text = await listCertificate(openSsh.keygen, certificates[0] ?? "");
            assert.match(text, /Key ID: "portcullis request-1"/);
            assert.match(text, /Signing CA: ECDSA SHA256:\S+ \(using ecdsa-sha2-nistp256\)/);
        });

        it("have sessions run the one command of the rules, whatever they ask for", async () => {
            const { publicKey, privateKey } = await generateKeyPair("ed25519");
            const command = 'echo "not $SSH_ORIGINAL_COMMAND"';
            const rules = { ...settings, command, sourceAddresses: ["127.0.0.0/8"] };
            const { certificates } = await issueCertificates(rules, { publicKey }, "r");
            assert.equal(await tryLogin(worker, privateKey, certificates), "not echo in");
        });

        it("are given by the other authority where one cannot sign, as while it comes or goes", async () => {
            const { publicKey } = await generateKeyPair("ed25519");
            const [authority] = settings.authorities;
            assert.ok(authority !== undefined);
            const gone = { ...authority, keyArn: authority.keyArn.replace(/[^/]*$/, randomUUID()) };
            const ask = (authorities: SignerSettings["authorities"]) =>
                issueCertificates({ ...settings, authorities }, { publicKey }, "r");
            assert.equal((await ask([gone, authority])).certificates.length, 1);
            assert.equal((await ask([authority, gone])).certificates.length, 1);
            await assert.rejects(ask([gone]), { name: "NotFoundException" });
        });

        it("are for no longer, and for nobody else, than the rules say", async () => {
            const { publicKey } = await generateKeyPair("ed25519");
            const now = new Date("2026-03-01T12:00:00Z");
            const { certificates } = await issueCertificates(
                settings,
                { publicKey, validitySeconds: 86_400 },
                "r",
                now,
            );
            const text = await listCertificate(openSsh.keygen, certificates[0] ?? "");
            assert.match(text, /Valid: from 2026-03-01T11:59:00 to 2026-03-01T12:05:00/);
            for (const event of [
                { publicKey, principals: ["ec2-user", "root"] },
                { publicKey, extensions: ["permit-port-forwarding"] },
                { publicKey: "-----BEGIN" },
                {},
            ])
                await assert.rejects(
                    issueCertificates(settings, event, "r"),
                    (error) => error instanceof PortcullisError && error.code === "InvalidInput",
                );
        });
    });

    describe("by the SSH engine of OpenBao", () => {
        let server: RunningVault | undefined;
        let tls: ClusterTls;

        before(async function () {
            this.timeout(300_000);
            const program = foundOrSkip(this, await findOpenBao());
            tls = createClusterTls(join(directory, "tls"), "vault.internal");
            const { certificate, privateKey } = tls.paths;
            server = await startSingleNode({
                program,
                directory: join(directory, "bao"),
                tls: { certificate, privateKey },
            });
        });
        after(() => server?.end());

        it("open a worker that trusts the mount's key, for whom its role names", async () => {
            assert(server !== undefined);
            const { token } = await initialiseVault(server.url);
            const write = (path: string, body: unknown) =>
                callVaultApi(server?.url ?? "", "POST", path, { token, body });
            await write("sys/mounts/ssh-2026", { type: "ssh" });
            const ca = (await write("ssh-2026/config/ca", {
                generate_signing_key: true,
                key_type: "ed25519",
            })) as {
                data: { public_key: string };
            };
            await write("ssh-2026/roles/operators", {
                key_type: "ca",
                allow_user_certificates: true,
                allowed_users: "ec2-user",
                default_extensions: { "permit-pty": "" },
                max_ttl: "5m",
            });
            await trust(ca.data.public_key.trim());

            const signer = {
                server: createVaultClient(
                    {
                        address: server.url,
                        serverName: "vault.internal",
                        caCertificatePem: tls.authorities,
                    },
                    undefined,
                ),
                token,
            };
            const { publicKey, privateKey } = await generateKeyPair("ed25519");
            const sign = (principal: string) =>
                signWithVault(signer, "ssh-2026/sign/operators", { publicKey, principals: [principal] });
            assert.equal(await tryLogin(worker, privateKey, [await sign("ec2-user")]), "in");
            await assert.rejects(sign("root"), /HTTP 400/);
        });
    });
});
