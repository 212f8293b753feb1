/** The program that changes whose certificates a worker takes: on real sshd processes, judged by logins and by its files. */
import assert from "node:assert/strict";
import { appendFileSync, existsSync, readFileSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, beforeEach, describe, it } from "mocha";
import { renderScript, parseDocument } from "../../../../tools/services/aws/systems-manager/document";
import { buildTrustedAuthoritiesDocument } from "../../../../workloads/ssh/scripts/document";
import { parseWorkerReport } from "../../../../workloads/ssh/workers/worker-report";
import type { SshWorker, SshWorkers } from "../../../../tools/services/ssh/sshd";
import { runOn } from "../run-on-worker";
import { certified, localAuthority, tryLogin } from "../ssh-authority";
import { parametersOf, type KeyChange } from "../worker-program";
import { interpose, waitForPause, startSystem, type System } from "./systems";

const MARKER = "managed-by=arn:aws:dynamodb:eu-west-3:123456789012:table/ssh-workers";
const DOCUMENT = parseDocument(buildTrustedAuthoritiesDocument({ user: "ec2-user", marker: MARKER }));

export async function changeAuthorities(worker: SshWorker, order: KeyChange) {
    const signal = AbortSignal.timeout(30_000);
    const { code, stdout, stderr } = await runOn(worker)(renderScript(DOCUMENT, parametersOf(order)), signal);
    return { code, keys: parseWorkerReport(stdout)?.keys, stderr };
}

export function describeAuthorities(system: System): void {
    describe("the program that changes trusted authorities on a worker", function () {
        let workers: SshWorkers | undefined;
        let worker: SshWorker;
        let folder: string;
        const [one, other] = [localAuthority(), localAuthority()];

        before(async function () {
            this.timeout(300_000);
            workers = await startSystem(this, system, { count: 0 });
        });
        after(() => workers?.end());
        beforeEach(async () => {
            assert(workers !== undefined);
            worker = await workers.add();
            folder = join(worker.home, "..");
        });
        const file = (name: string) => join(folder, name);
        const lets = async (authority = one) => {
            const { privateKey, certificate } = await certified(authority);
            return tryLogin(worker, privateKey, [certificate]);
        };

        it("has sshd trust an authority, without a restart, then two, then the other", async () => {
            assert.equal(await lets(), "keyRefused");
            const first = await changeAuthorities(worker, { add: [one.publicKey] });
            assert.deepEqual(first, { code: 0, keys: [one.publicKey], stderr: "" });
            assert.equal(await lets(), "in");
            assert.equal(await lets(other), "keyRefused");

            const { keys } = await changeAuthorities(worker, { add: [one.publicKey, other.publicKey] });
            assert.deepEqual(keys, [one.publicKey, other.publicKey]);
            assert.deepEqual([await lets(), await lets(other)], ["in", "in"]);

            await changeAuthorities(worker, { add: [other.publicKey], remove: [one.publicKey] });
            assert.deepEqual([await lets(), await lets(other)], ["keyRefused", "in"]);
            assert.equal(
                readFileSync(file("portcullis_user_authorities"), "utf8"),
                `${other.publicKey} ${MARKER}\n`,
            );
        });

        it("leaves nothing behind when it releases the worker", async () => {
            await changeAuthorities(worker, { add: [one.publicKey] });
            assert.deepEqual(await changeAuthorities(worker, { release: true }), {
                code: 0,
                keys: [],
                stderr: "",
            });
            assert.equal(existsSync(file("portcullis_user_authorities")), false);
            assert.equal(existsSync(file("sshd_config.d/10-portcullis.conf")), false);
            assert.equal(await lets(), "keyRefused");
            assert(worker.isRunning());
            assert.deepEqual(await changeAuthorities(worker, { release: true }), {
                code: 0,
                keys: [],
                stderr: "",
            });
        });

        it("edits the file that sshd reads already, and keeps its owner's lines", async () => {
            const own = `# Ours\n${other.publicKey} the team's own`;
            writeFileSync(file("authorities.pub"), own);
            writeFileSync(
                file("sshd_config.d/50-own.conf"),
                `TrustedUserCAKeys ${file("authorities.pub")}\n`,
            );
            await worker.stop();
            await worker.start();
            await changeAuthorities(worker, { add: [one.publicKey] });
            assert.equal(readFileSync(file("authorities.pub"), "utf8"), `${one.publicKey} ${MARKER}\n${own}`);
            assert.deepEqual([await lets(), await lets(other)], ["in", "in"]);
            assert.equal(existsSync(file("sshd_config.d/10-portcullis.conf")), false);
            await changeAuthorities(worker, { release: true });
            assert.equal(readFileSync(file("authorities.pub"), "utf8"), own);
        });

        it("moves to the file that others name later, by which nobody would get in else", async () => {
            await changeAuthorities(worker, { add: [one.publicKey] });
            const second = `${one.publicKey} managed-by=another\n`;
            appendFileSync(file("portcullis_user_authorities"), second);
            writeFileSync(file("authorities.pub"), `${other.publicKey} the team's own\n`);
            appendFileSync(file("sshd_config"), `TrustedUserCAKeys ${file("authorities.pub")}\n`);
            await worker.stop();
            await worker.start();
            assert.deepEqual([await lets(), await lets(other)], ["in", "keyRefused"]);

            const moved = await changeAuthorities(worker, { add: [one.publicKey] });
            assert.deepEqual(moved, { code: 0, keys: [one.publicKey], stderr: "" });
            assert.deepEqual([await lets(), await lets(other)], ["in", "in"]);
            assert.equal(
                readFileSync(file("authorities.pub"), "utf8"),
                `${second}${one.publicKey} ${MARKER}\n${other.publicKey} the team's own\n`,
            );
            for (const name of ["portcullis_user_authorities", "sshd_config.d/10-portcullis.conf"])
                assert.equal(existsSync(file(name)), false);
            await changeAuthorities(worker, { release: true });
            assert.deepEqual([await lets(), await lets(other)], ["in", "in"]);
        });

        it("stays where others name a file for some users alone", async () => {
            await changeAuthorities(worker, { add: [one.publicKey] });
            writeFileSync(file("authorities.pub"), `${other.publicKey}\n`);
            const some = `Match User deploy\n  TrustedUserCAKeys ${file("authorities.pub")}\n`;
            appendFileSync(file("sshd_config"), some);
            const { code, keys } = await changeAuthorities(worker, { add: [one.publicKey] });
            assert.deepEqual([code, keys], [0, [one.publicKey]]);
            assert.equal(readFileSync(file("authorities.pub"), "utf8"), `${other.publicKey}\n`);
            assert.equal(await lets(), "in");
        });

        it("keeps its file while sshd names it for other users", async () => {
            const own = file("portcullis_user_authorities");
            writeFileSync(own, `${other.publicKey} managed-by=another\n`);
            appendFileSync(
                file("sshd_config"),
                `TrustedUserCAKeys ${own}\nMatch User ec2-user\nTrustedUserCAKeys ${file("team")}\n`,
            );
            assert.equal((await changeAuthorities(worker, { add: [one.publicKey] })).code, 0);
            assert.ok(existsSync(own));
        });

        it("keeps a CA that is added while the last one is being released", async () => {
            await changeAuthorities(worker, { add: [one.publicKey] });
            const path = interpose(worker, {
                rm: "case $2 in *_authorities) : >$here/paused; sleep 2 ;; esac",
            });
            const environment = { ...worker.environment, PATH: `${path}:${worker.environment.PATH ?? ""}` };
            const released = changeAuthorities({ ...worker, environment }, { release: true });
            await waitForPause(path);
            await changeAuthorities(worker, { add: [other.publicKey] });
            await released;
            assert.deepEqual([await lets(), await lets(other)], ["keyRefused", "in"]);
        });

        it("changes no settings where sshd would not start with them", async () => {
            const config = readFileSync(file("sshd_config"), "utf8");
            writeFileSync(file("sshd_config"), `${config}NoSuchSetting yes\n`);
            const broken = await changeAuthorities(worker, { add: [one.publicKey] });
            assert.equal(broken.code, 1);
            assert.match(broken.stderr, /Bad configuration option: NoSuchSetting/);
            assert.equal(existsSync(file("portcullis_user_authorities")), false);
            assert(worker.isRunning());
        });

        it("takes its settings back where sshd does not read them, and says what to do", async () => {
            const config = readFileSync(file("sshd_config"), "utf8");
            writeFileSync(file("sshd_config"), `TrustedUserCAKeys none\n${config}`);
            const { code, stderr } = await changeAuthorities(worker, { add: [one.publicKey] });
            assert.equal(code, 1);
            assert.match(stderr, /sshd ignores .*: add 'TrustedUserCAKeys /);
            assert.equal(existsSync(file("sshd_config.d/10-portcullis.conf")), false);
        });

        it("counts nothing as trusted that sshd does not take from the file, as where somebody has changed its settings since", async () => {
            await changeAuthorities(worker, { add: [one.publicKey] });
            const config = readFileSync(file("sshd_config"), "utf8");
            writeFileSync(file("sshd_config"), config.replace(/^Include .*\n/, ""));
            const { code, stderr } = await changeAuthorities(worker, {
                add: [one.publicKey, other.publicKey],
            });
            assert.equal(code, 1);
            assert.match(
                stderr,
                /sshd takes its authorities from none, and not from .*: see TrustedUserCAKeys/,
            );
        });

        it("has sshd read settings that it was not told of, since the program was cut off", async () => {
            writeFileSync(file("portcullis_user_authorities"), `${one.publicKey} ${MARKER}\n`);
            writeFileSync(
                file("sshd_config.d/10-portcullis.conf"),
                `TrustedUserCAKeys ${file("portcullis_user_authorities")}\n`,
            );
            assert.equal(await lets(), "keyRefused");
            await changeAuthorities(worker, { add: [one.publicKey] });
            assert.equal(await lets(), "in");
        });

        it("reloads sshd if the settings have the same timestamp as its start", async () => {
            const settings = file("sshd_config.d/10-portcullis.conf");
            writeFileSync(settings, `TrustedUserCAKeys ${file("portcullis_user_authorities")}\n`);
            const time = new Date(Date.now() - 60_000);
            for (const path of [settings, file("sshd.pid")]) utimesSync(path, time, time);
            assert.equal((await changeAuthorities(worker, { add: [one.publicKey] })).code, 0);
            assert.equal(await lets(), "in");
        });

        it("reloads sshd once if the clock was set back after its start", async () => {
            const time = new Date(Date.now() + 3_600_000);
            utimesSync(file("sshd.pid"), time, time);
            assert.equal((await changeAuthorities(worker, { add: [one.publicKey] })).code, 0);
            assert.equal(await lets(), "in");
            await changeAuthorities(worker, { add: [other.publicKey] });
            assert.equal(readFileSync(worker.log, "utf8").match(/Received SIGHUP/g)?.length, 1);
        });

        /** Adds an authority while sshd is suspended, and so cannot reload. */
        async function addWhileSuspended() {
            process.kill(Number(readFileSync(file("sshd.pid"), "utf8")), "SIGSTOP");
            return changeAuthorities(worker, { add: [one.publicKey] });
        }

        it("fails until sshd has reloaded, also on a retry with a clock that was set back", async () => {
            const time = new Date(Date.now() + 3_600_000);
            utimesSync(file("sshd.pid"), time, time);
            assert.equal((await addWhileSuspended()).code, 1);
            assert.match((await addWhileSuspended()).stderr, /sshd did not reload .*: restart sshd/);
            await worker.stop();
            await worker.start();
            assert.equal((await changeAuthorities(worker, { add: [one.publicKey] })).code, 0);
            assert.equal(await lets(), "in");
        });

        it("keeps the previous file of authorities until sshd has reloaded", async () => {
            await changeAuthorities(worker, { add: [one.publicKey] });
            writeFileSync(file("company_authorities"), "");
            writeFileSync(
                file("sshd_config.d/50-company.conf"),
                `TrustedUserCAKeys ${file("company_authorities")}\n`,
            );
            assert.equal((await addWhileSuspended()).code, 1);
            assert.equal(existsSync(file("portcullis_user_authorities")), true);
        });
    });
}
