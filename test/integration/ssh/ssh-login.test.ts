/** Sessions on a real sshd: who gets in, what a command leaves, and how each way of failing is told. */
import assert from "node:assert/strict";
import { chownSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type AddressInfo, type Server, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { generateKeyPair, type KeyPair } from "../../../workloads/ssh/login/key-pair";
import { openSession, type SessionOptions } from "../../../workloads/ssh/login/login";
import { HostKeyRefused, LoginFailed } from "../../../workloads/ssh/login/login-failed";
import { computeSshFingerprint } from "../../../provider/ssh/public-key";
import type { WorkerLogin } from "../../../workloads/ssh/workers/records";
import { runProgram } from "../../../tools/pulumi/processes";
import {
    findOpenSsh,
    startSshWorkers,
    type SshWorker,
    type SshWorkers,
} from "../../../tools/services/ssh/sshd";
import { foundOrSkip } from "../../support/shared/skip";

function admit({ home, owner }: SshWorker, ...keys: readonly KeyPair[]): void {
    const folder = join(home, ".ssh");
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    const file = join(folder, "authorized_keys");
    writeFileSync(file, keys.map(({ publicKey }) => `${publicKey}\n`).join(""), { mode: 0o600 });
    for (const path of [folder, file]) chownSync(path, owner.uid, owner.gid);
}

describe("a session on a worker", function () {
    let fleet: SshWorkers;
    let worker: SshWorker;
    let key: KeyPair;
    let stranger: KeyPair;
    let end = () => Promise.resolve();

    before(async function () {
        const found = foundOrSkip(this, await findOpenSsh());
        fleet = await startSshWorkers(found, { hostKeyTypes: ["ed25519", "ecdsa", "rsa"] });
        end = fleet.end;
        [worker] = fleet.workers as [SshWorker];
        [key, stranger] = await Promise.all([generateKeyPair("ed25519"), generateKeyPair("ed25519")]);
        admit(worker, key);
    });
    after(() => end());

    const log = () => readFileSync(worker.log, "utf8");
    const failure = async (login: WorkerLogin, privateKey = key.privateKey, options: SessionOptions = {}) => {
        const error: unknown = await openSession(login, privateKey, options).then(
            () => assert.fail("it logged in"),
            (reason: unknown) => reason,
        );
        assert.ok(error instanceof LoginFailed, String(error));
        return error;
    };

    it("runs commands, and tells how each ended", async () => {
        const session = await openSession(worker, key.privateKey);
        const ran = await session.run("printf out; printf err >&2; exit 7");
        assert.deepEqual(ran, { code: 7, stdout: "out", stderr: "err" });
        assert.deepEqual(await session.run("kill -TERM $$"), {
            code: null,
            signal: "SIGTERM",
            stdout: "",
            stderr: "",
        });
        assert.deepEqual(await session.run("cat", { input: "é\n" }), { code: 0, stdout: "é\n", stderr: "" });
        const long = await session.run("head -c 9000000 /dev/zero | tr '\\0' x");
        assert.deepEqual([long.code, long.stdout.length], [0, 65_536]);
        session.close();
    });

    it("waits for a command that closes its output long before it ends", async () => {
        const session = await openSession(worker, key.privateKey);
        const ran = await session.run("printf out; exec >&- 2>&-; sleep 0.5; exit 3");
        assert.deepEqual(ran, { code: 3, stdout: "out", stderr: "" });
        session.close();
    });

    it("checks each type of host key by itself, and refuses another key before it has shown the user's", async () => {
        assert.equal(worker.hostKeys.length, 3);
        for (const hostKey of worker.hostKeys) {
            const session = await openSession({ ...worker, hostKeys: [hostKey] }, key.privateKey);
            assert.equal((await session.run("echo in")).stdout, "in\n");
            session.close();
        }
        const before = log().length;
        const refused = await failure({ ...worker, hostKeys: [stranger.publicKey] });
        assert.ok(refused instanceof HostKeyRefused);
        assert.equal(refused.reason, "hostKeyRefused");
        assert.equal(refused.offered, computeSshFingerprint(worker.hostKeys[0] ?? ""));
        assert.doesNotMatch(log().slice(before), /publickey|Accepted|Failed/);
        for (const hostKeys of [[], ["ssh-dss AAAA"]]) {
            assert.equal((await failure({ ...worker, hostKeys })).reason, "hostKeyRefused");
        }
    });

    it("tells a key that is refused from a host that is away, with nothing of the key", async () => {
        const refused = await failure(worker, stranger.privateKey);
        assert.equal(refused.reason, "keyRefused");
        assert.match(refused.message, /^ec2-user@127\.0\.0\.1:\d+ rejected the key\. Check /);
        const other = await fleet.add();
        await other.stop();
        const away = await failure(other);
        assert.equal(away.reason, "unreachable");
        assert.match(away.message, /cannot be reached \(ECONNREFUSED\)/);
        const noKey = "-----BEGIN OPENSSH PRIVATE KEY-----\nc2VjcmV0\n-----END OPENSSH PRIVATE KEY-----\n";
        await assert.rejects(openSession(worker, noKey), (error: Error) => {
            assert.match(error.message, /secret is damaged or has a passphrase/);
            assert.equal(`${error.message} ${String(error.cause)}`.includes("c2VjcmV0"), false);
            return true;
        });
    });

    it("takes a key of RSA too", async () => {
        const rsa = await generateKeyPair("rsa-4096");
        const other = await fleet.add();
        admit(other, rsa);
        const session = await openSession(other, rsa.privateKey);
        assert.equal((await session.run("true")).code, 0);
        session.close();
    });

    it("ends a command whose worker loses its power", async () => {
        const other = await fleet.add();
        admit(other, key);
        const session = await openSession(other, key.privateKey);
        const running = await session.start("echo begun; sleep 60");
        await new Promise((resolve) => running.stdout.once("data", resolve));
        const ended = assert.rejects(running.ended, { reason: "unreachable" });
        await other.stop();
        await ended;
        await assert.rejects(session.run("true"), { reason: "unreachable" });
    });

    it("ends with its limit, and with the caller's signal", async () => {
        const session = await openSession(worker, key.privateKey, { limitMs: 500 });
        await assert.rejects(session.run("sleep 60"), /did not finish within 0\.5 seconds/);
        const caller = new AbortController();
        const other = await openSession(worker, key.privateKey, { signal: caller.signal });
        const ran = assert.rejects(other.run("sleep 60"), /enough/);
        setTimeout(() => {
            caller.abort(new Error("enough"));
        }, 50);
        await ran;
        await assert.rejects(openSession(worker, key.privateKey, { signal: caller.signal }), /enough/);
    });

    describe("with what is no sshd", () => {
        let server: Server;
        let answer: (socket: Socket) => void;
        const sockets = new Set<Socket>();
        const place = () => ({ ...worker, port: (server.address() as AddressInfo).port });

        before(async () => {
            server = createServer((socket) => {
                sockets.add(socket.on("error", () => undefined));
                answer(socket);
            });
            await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
        });
        after(() => {
            for (const socket of sockets) socket.destroy();
            server.close();
        });

        it("waits no longer than it is told for a host that is silent", async () => {
            answer = () => undefined;
            const silent = await failure(place(), key.privateKey, { connectMs: 300 });
            assert.match(silent.message, /did not complete the login within 0\.3 seconds/);
        });

        it("says so where it hangs up midway, or speaks of something else", async () => {
            answer = (socket) => socket.end();
            assert.equal((await failure(place())).reason, "unreachable");
            answer = (socket) => socket.end("SSH-2.0-x\r\n");
            assert.equal((await failure(place())).reason, "unreachable");
            answer = (socket) => socket.end("HTTP/1.1 400 \u001b[2JBad\r\n\r\n".repeat(100));
            const odd = await failure(place());
            assert.equal(odd.reason, "unreachable");
            assert.doesNotMatch(odd.message, /[\p{Cc}]/u);
        });
    });
});

describe("a new key pair", function () {
    it("is one that OpenSSH reads, whatever its bytes are", async function () {
        const { keygen } = foundOrSkip(this, await findOpenSsh());
        const folder = mkdtempSync(join(tmpdir(), "portcullis-keys-"));
        try {
            for (const type of ["ed25519", "rsa-4096"] as const) {
                const { privateKey, publicKey } = await generateKeyPair(type);
                const path = join(folder, type);
                writeFileSync(path, privateKey, { mode: 0o600 });
                const { stdout } = await runProgram(keygen, ["-y", "-P", "", "-f", path], {
                    timeoutMs: 10_000,
                });
                assert.equal(stdout.trim(), publicKey);
            }
        } finally {
            rmSync(folder, { recursive: true });
        }
    });
});
