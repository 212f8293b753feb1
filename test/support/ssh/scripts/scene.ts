/** Gives each test a new worker, on which it can run both scripts and try the logins that they allow. */
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { SshWorker, SshWorkers } from "../../../../tools/services/ssh/sshd";
import { createCertifiedKey } from "../../../../workloads/ssh/certificates/certified-key";
import { generateKeyPair, type KeyPair } from "../../../../workloads/ssh/login/key-pair";
import { tryLogin } from "../../../../workloads/ssh/rotation/aws/dependencies";
import { certified, localAuthority } from "../ssh-authority";
import { keysAfter } from "../worker-program";
import { startSystem, type System } from "./systems";
import { changeAuthorities } from "./trusted-authorities";

export const CA = localAuthority("ecdsa");
let rsaKey: Promise<KeyPair> | undefined;

export function useScene(system: System) {
    let workers: SshWorkers | undefined;
    let worker: SshWorker;
    before(async function () {
        workers = await startSystem(this, system, { count: 0, hostKeyTypes: ["ecdsa", "ed25519"] });
    });
    beforeEach(async () => {
        worker = await (workers ?? assert.fail()).add();
    });
    after(() => workers?.end());
    const file = (name: string) => join(worker.home, "..", name);
    const tryCertificate = async () => {
        const key = await createCertifiedKey(async (publicKey) => ({
            certificates: [(await certified(CA, { publicKey })).certificate],
        }));
        return tryLogin(worker, key.privateKey, key);
    };
    return {
        worker: () => worker,
        file,
        tryCertificate,
        /** Changes sshd_config, and restarts sshd. `$ETC` stands for its folder, and `$PORT` for its port. */
        configure: async (change: (text: string) => string, restarts = true) => {
            const text = change(readFileSync(file("sshd_config"), "utf8"));
            writeFileSync(
                file("sshd_config"),
                text.replaceAll("$ETC", file(".")).replaceAll("$PORT", String(worker.port)),
            );
            if (!restarts) return;
            await worker.stop();
            await worker.start();
        },
        assertKeyWorks: async () => {
            const { publicKey, privateKey } = await (rsaKey ??= generateKeyPair("rsa-4096"));
            assert.deepEqual(await keysAfter(worker, { add: [publicKey] }), [publicKey]);
            assert.equal(await tryLogin(worker, privateKey), undefined);
        },
        assertCertificateWorks: async () => {
            const result = await changeAuthorities(worker, { add: [CA.publicKey] });
            assert.deepEqual(result, { code: 0, keys: [CA.publicKey], stderr: "" });
            assert.equal(await tryCertificate(), undefined);
        },
    };
}
