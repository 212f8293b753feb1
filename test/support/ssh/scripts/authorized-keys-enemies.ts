/** What the program on a worker must not do: follow its user's traps with root's rights, or run what a caller says. */
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import {
    chmodSync,
    existsSync,
    linkSync,
    mkdtempSync,
    readdirSync,
    readFileSync,
    rmSync,
    symlinkSync,
    writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { SSM } from "@aws-sdk/client-ssm";
import { startSystemsManager } from "../../../../tools/services/aws/systems-manager";
import { buildAuthorizedKeysDocument } from "../../../../workloads/ssh/scripts/document";
import type { SshWorkers } from "../../../../tools/services/ssh/sshd";
import { runOn } from "../run-on-worker";
import { Home, needsRoot, ROOT } from "../worker-home";
import { changeKeys, keysAfter, managedLine, MARKER } from "../worker-program";
import { startSystem, type System } from "./systems";

const key = (letter: string) => `ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAI${letter.repeat(43)}`;
const [MINE, FIRST] = [key("M"), key("a")];
const OWN = `${MINE} me\n`;

export function describeEnemies(system: System): void {
    describe("the program on a worker, among enemies", function () {
        let fleet: SshWorkers | undefined;
        let home: Home;
        /** A folder of root's with files that the user must not get at. */
        let vault: string;

        before(async function () {
            fleet = await startSystem(this, system);
            home = new Home(fleet.workers[0] ?? assert.fail());
        });
        beforeEach(() => {
            home.empty();
            vault = mkdtempSync(join(tmpdir(), "portcullis-vault-"));
            chmodSync(vault, 0o755);
            for (const [name, mode] of [
                ["secret", 0o600],
                ["authorized_keys", 0o644],
            ] as const) {
                writeFileSync(join(vault, name), `root's ${name}\n`);
                chmodSync(join(vault, name), mode);
            }
        });
        afterEach(() => {
            rmSync(vault, { recursive: true });
        });
        after(() => fleet?.end());

        const isUntouched = () => {
            assert.deepEqual(readdirSync(vault).sort(), ["authorized_keys", "secret"]);
            for (const name of readdirSync(vault))
                assert.equal(readFileSync(join(vault, name), "utf8"), `root's ${name}\n`);
        };
        const layKeys = () => {
            home.folder(".ssh");
            home.file(home.keys, OWN);
        };
        const read = () => readFileSync(home.keys, "utf8");
        const fails = async (message: RegExp) => {
            const { code, stdout, stderr } = await changeKeys(home.worker, { add: [FIRST] });
            assert.deepEqual([code, stdout], [1, ""]);
            assert.match(stderr, message);
            assert.doesNotMatch(stderr, /root's secret/);
        };

        describe("as root, for a user who lays traps", () => {
            before(function () {
                needsRoot(this);
            });

            it("does not follow a link to a file that the user cannot write", async () => {
                home.folder(".ssh");
                for (const name of ["secret", "authorized_keys", "new"]) {
                    symlinkSync(join(vault, name), home.keys);
                    await fails(/^portcullis: .*nothing was changed$/m);
                    isUntouched();
                    rmSync(home.keys);
                }
            });

            it("does not follow a folder that is a link", async () => {
                symlinkSync(vault, join(home.worker.home, ".ssh"));
                await fails(/nothing was changed/);
                isUntouched();
                rmSync(join(vault, "authorized_keys"));
                await fails(/nothing was changed/);
                assert.deepEqual(readdirSync(vault), ["secret"]);
            });

            it("copies nothing of a file that only root reads, by whatever name the user has it", async () => {
                home.folder(".ssh");
                linkSync(join(vault, "secret"), home.keys);
                await fails(/cannot be read by/);
                assert.deepEqual(readdirSync(join(home.worker.home, ".ssh")), ["authorized_keys"]);
                isUntouched();
            });

            it("does not wait at a pipe", async () => {
                home.folder(".ssh");
                execFileSync("mkfifo", ["-m", "666", home.keys]);
                await fails(/is no ordinary file; nothing was changed/);
            });

            it("does not let another user's lines count by making the file anew", async () => {
                layKeys();
                home.own(home.keys, 0o644, { uid: 12_345, gid: 12_345 });
                await fails(
                    /belongs to the user of id 12345, so sshd lets nobody in by it; nothing was changed/,
                );
                assert.equal(read(), OWN);
            });

            it("does not wait for whoever locks a folder of root's that everybody may read", async () => {
                const folder = home.folder(".ssh");
                home.own(folder, 0o755, ROOT);
                const held = spawn("flock", [folder, "sh", "-c", "echo held; exec sleep 100"], {
                    uid: 12_345,
                    gid: 12_345,
                    detached: true,
                    stdio: ["ignore", "pipe", "ignore"],
                });
                try {
                    await once(held.stdout, "data");
                    assert.deepEqual(await keysAfter(home.worker, { add: [FIRST] }), [FIRST]);
                } finally {
                    if (held.pid !== undefined) process.kill(-held.pid, "SIGKILL");
                }
            });

            it("leaves root's files alone while the user swaps folders and links", async () => {
                const { uid, gid } = home.worker.owner;
                const swap = `cd "$1" && while :; do
                mkdir .ssh; echo x > .ssh/authorized_keys; rm -rf .ssh; ln -s "$2" .ssh; rm .ssh
                mkdir .ssh; ln -s "$2/authorized_keys" .ssh/; rm -rf .ssh
            done 2>/dev/null`;
                const user = spawn("sh", ["-c", swap, "sh", home.worker.home, vault], { uid, gid });
                try {
                    for (let run = 0; run < 15; run++) await changeKeys(home.worker, { add: [FIRST] });
                } finally {
                    user.kill("SIGKILL");
                }
                isUntouched();
            });
        });

        it("runs nothing that a command or a setting says", async () => {
            layKeys();
            const trap = join(vault, "ran");
            const keyOptions = `command="touch ${trap}; '\`touch ${trap}\`' $(touch ${trap})",no-pty`;
            const ssm = await startSystemsManager();
            try {
                const { worker } = home;
                const id = "i-0123456789abcdef0";
                ssm.manager.fleet.register({ id, tags: {}, address: worker.address, run: runOn(worker) });
                const client = new SSM({
                    endpoint: ssm.endpoint,
                    region: "eu-west-3",
                    credentials: { accessKeyId: "test", secretAccessKey: "test" },
                });
                const Content = buildAuthorizedKeysDocument({ user: "ec2-user", marker: MARKER, keyOptions });
                await client.createDocument({ Name: "keys", Content, DocumentType: "Command" });
                const order = { DocumentName: "keys", InstanceIds: [id] };
                const good = FIRST.replace(" ", ":");
                for (const word of [
                    `touch ${trap}`,
                    `'; touch ${trap}; '`,
                    `$(touch ${trap})`,
                    `${good}'$(touch ${trap})'`,
                    `${good}\ntouch ${trap}`,
                    `${good},`,
                    FIRST,
                    `{{ Remove }}`,
                ]) {
                    for (const name of ["Add", "Remove", "Release"])
                        await assert.rejects(
                            client.sendCommand({ ...order, Parameters: { [name]: [word] } }),
                            { name: "InvalidParameters" },
                            `${name}: ${word}`,
                        );
                }
                assert.equal(ssm.manager.sent.length, 0);
                await client.sendCommand({ ...order, Parameters: { Add: [good] } });
                await ssm.manager.settled();
                assert.equal(ssm.manager.sent[0]?.invocations[0]?.status, "Success");
                assert.equal(read(), managedLine(FIRST, `${keyOptions} `) + OWN);
                // A line's end after the last key may get past SSM's pattern, and not past the program.
                await client.sendCommand({ ...order, Parameters: { Add: [`${good}\n`] } });
                await ssm.manager.settled();
                assert.match(
                    ssm.manager.sent[1]?.invocations[0]?.result?.stderr ?? "",
                    /^portcullis: Add and Remove are lists/,
                );
                assert.deepEqual(await keysAfter(worker, {}, { keyOptions }), [FIRST]);
            } finally {
                await ssm.stop();
            }
            assert.equal(existsSync(trap), false);
        });
    });
}
