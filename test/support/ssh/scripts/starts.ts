/** The script for CAs with each way to start sshd: as a daemon, by a socket, or once for each connection. */
import assert from "node:assert/strict";
import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { copyFileSync, readFileSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { createServer, type Server } from "node:net";
import { CA, useScene } from "./scene";
import type { System } from "./systems";
import { changeAuthorities } from "./trusted-authorities";

export function describeStarts(system: System): void {
    describe("certificates work", () => {
        const { worker, file, configure, assertCertificateWorks, tryCertificate } = useScene(system);
        const countReloads = () => readFileSync(worker().log, "utf8").split("Received SIGHUP").length - 1;
        let server: Server | undefined;
        let child: ChildProcess | undefined;
        afterEach(() => {
            server?.close();
            child?.kill("SIGKILL");
        });

        /** Holds the port as systemd does, and starts `sshd -i` for each connection. */
        async function listenInstead() {
            await worker().stop();
            rmSync(file("sshd.pid"));
            server = createServer({ pauseOnConnect: true }, (socket) => {
                spawn("sshd", ["-i"], { env: worker().environment, stdio: [socket, socket, "ignore"] });
                socket.destroy();
            }).listen(worker().port, "127.0.0.1");
            await once(server, "listening");
        }

        function startWithPidFile(program: string) {
            child = spawn(program, ["100"]);
            writeFileSync(file("sshd.pid"), `${String(child.pid)}\n`);
            return child;
        }

        it("if no sshd runs between connections", async () => {
            await listenInstead();
            await assertCertificateWorks();
            assert.equal((await changeAuthorities(worker(), { release: true })).code, 0);
            assert.match((await tryCertificate()) ?? "", /rejected the certificate/);
        });

        it("if a stale pid file names another process, which gets no signal", async () => {
            await listenInstead();
            const other = startWithPidFile("sleep");
            await assertCertificateWorks();
            assert.equal(other.signalCode, null);
        });

        // Only Debian's and Ubuntu's newer builds take a listening socket, so `sleep` stands in for one.
        it("if a socket-activated sshd exits at the signal", async () => {
            await listenInstead();
            copyFileSync("/bin/sleep", file("sshd"));
            const daemon = startWithPidFile(file("sshd"));
            await assertCertificateWorks();
            assert.equal(daemon.signalCode, "SIGHUP");
        });

        it("with a daemon that has no pid file, which is reloaded once", async () => {
            await configure((text) => `PidFile none\n${text}`, false);
            await assertCertificateWorks();
            await assertCertificateWorks();
            assert.equal(countReloads(), 1);
        });

        it("without a reload on a worker that release 0.4.0 has set up", async () => {
            const settings = file("sshd_config.d/10-portcullis.conf");
            writeFileSync(file("portcullis_user_authorities"), `${CA.publicKey} managed-by=x\n`);
            writeFileSync(
                settings,
                `# Made by Portcullis, managed-by=x.\nTrustedUserCAKeys ${file("portcullis_user_authorities")}\n`,
            );
            utimesSync(settings, 1e9, 1e9);
            await configure((text) => text);
            await assertCertificateWorks();
            assert.equal(countReloads(), 0);
        });
    });
}
