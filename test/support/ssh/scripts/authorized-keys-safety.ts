/** What the program on a worker keeps whole: files that others change too, on full disks, by any shell, cut off anywhere. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import {
    chmodSync,
    readdirSync,
    readFileSync,
    renameSync,
    statSync,
    symlinkSync,
    utimesSync,
    writeFileSync,
} from "node:fs";
import { join } from "node:path";
import type { SshWorkers } from "../../../../tools/services/ssh/sshd";
import { runOn } from "../run-on-worker";
import { foundOrSkip } from "../../shared/skip";
import { Home, modeOf, needsRoot, ROOT } from "../worker-home";
import { changeKeys, keysAfter, managedLine, MARKER, scriptFor } from "../worker-program";
import { interpose, startSystem, type System } from "./systems";

const key = (letter: string) => `ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAI${letter.repeat(43)}`;
const [MINE, FIRST, SECOND] = [key("M"), key("a"), key("b")];
const OWN = `${MINE} me\n`;

/** Before which of its commands the program is killed: with those that it would use if it wrote in another way. */
const COMMANDS =
    "sed stat runuser sh mktemp sha256sum readlink rm chown chmod dd mv cat cp tee id mkdir grep touch ln".split(
        " ",
    );

export function describeSafety(system: System): void {
    describe("the program on a worker", function () {
        let fleet: SshWorkers | undefined;
        let home: Home;

        before(async function () {
            fleet = await startSystem(this, system);
            home = new Home(fleet.workers[0] ?? assert.fail());
        });
        beforeEach(() => {
            home.empty();
        });
        after(() => fleet?.end());

        const layKeys = (content = OWN) => {
            home.folder(".ssh");
            home.file(home.keys, content);
        };
        const read = () => readFileSync(home.keys, "utf8");
        describe("where the home lacks something", () => {
            it("makes folder and file, as the user's own", async () => {
                assert.deepEqual(await keysAfter(home.worker, { remove: [FIRST] }), []);
                assert.deepEqual(readdirSync(home.worker.home), []);
                assert.deepEqual(await keysAfter(home.worker, { add: [FIRST] }), [FIRST]);
                assert.equal(read(), managedLine(FIRST));
                const folder = join(home.worker.home, ".ssh");
                assert.deepEqual([modeOf(folder), modeOf(home.keys)], ["700", "600"]);
                for (const path of [folder, home.keys])
                    assert.equal(statSync(path).uid, home.worker.owner.uid);
                assert.deepEqual(readdirSync(folder), ["authorized_keys"]);
            });

            it("makes what a link without an end leads to", async () => {
                home.folder(".ssh");
                home.folder("dotfiles");
                symlinkSync("../dotfiles/keys", home.keys);
                await keysAfter(home.worker, { add: [FIRST] });
                assert.equal(
                    readFileSync(join(home.worker.home, "dotfiles", "keys"), "utf8"),
                    managedLine(FIRST),
                );
            });

            it("gives the user a folder in a home that is root's", async function () {
                needsRoot(this);
                home.own(home.worker.home, 0o755, ROOT);
                await keysAfter(home.worker, { add: [FIRST] });
                assert.equal(read(), managedLine(FIRST));
                const folder = join(home.worker.home, ".ssh");
                assert.deepEqual([modeOf(folder), modeOf(home.keys)], ["700", "600"]);
                for (const path of [folder, home.keys])
                    assert.equal(statSync(path).uid, home.worker.owner.uid);
            });
        });

        it("takes a key that the owner has put there for the owner's", async () => {
            layKeys(`${FIRST} mine\n`);
            assert.deepEqual(await keysAfter(home.worker, { remove: [FIRST] }), []);
            assert.deepEqual(await keysAfter(home.worker, { add: [FIRST] }), [FIRST]);
            assert.deepEqual(await keysAfter(home.worker, { remove: [FIRST] }), []);
            assert.equal(read(), `${FIRST} mine\n`);
        });

        it("knows its lines wherever the owner has moved them, and gives them new options", async () => {
            layKeys(`# one\n${managedLine(FIRST, "").trimEnd()}\r\n${OWN}restrict ${SECOND} ${MARKER}`);
            assert.deepEqual(await keysAfter(home.worker, {}), [FIRST, SECOND]);
            assert.equal(read(), `${managedLine(FIRST)}${managedLine(SECOND)}# one\n${OWN}`);
            const { ino } = statSync(home.keys);
            await keysAfter(home.worker, { add: [SECOND] });
            assert.equal(statSync(home.keys).ino, ino, "a file that is right already is not written");
        });

        it("releases a user who has another key to get in by, and no other", async () => {
            const lines = [FIRST, SECOND].map((each) => managedLine(each)).join("");
            for (const rest of [
                "",
                `# ${MINE}\n`,
                `command="echo no" ${MINE}\n`,
                `cert-authority ${MINE}\n`,
                `expiry-time="20300101" ${MINE}\n`,
            ]) {
                home.empty();
                layKeys(lines + rest);
                assert.deepEqual(await keysAfter(home.worker, { release: true }), [FIRST, SECOND]);
                assert.equal(read(), lines + rest);
            }
            for (const rest of [OWN, `no-pty ${MINE}`]) {
                home.empty();
                layKeys(lines + rest);
                assert.deepEqual(await keysAfter(home.worker, { release: true }), []);
                assert.equal(read(), rest);
            }
        });

        it("loses nothing where several change the file at once", async () => {
            layKeys();
            const keys = ["c", "d", "e", "f", "g", "h"].map(key);
            await Promise.all(keys.map((each) => keysAfter(home.worker, { add: [each] })));
            assert.deepEqual([...(await keysAfter(home.worker, {}))].sort(), keys);
            await Promise.all(keys.map((each) => keysAfter(home.worker, { remove: [each] })));
            assert.equal(read(), OWN);
        });

        it("loses no line of an owner who edits without the lock", async () => {
            layKeys();
            let written = OWN;
            const program = { isDone: false };
            const all = Promise.all(
                [FIRST, SECOND].map((each) => keysAfter(home.worker, { add: [each] })),
            ).finally(() => (program.isDone = true));
            for (let index = 0; !program.isDone && index < 1_000; index++) {
                const line = `# ${index}\n`;
                execFileSync("sh", ["-c", `printf '%s' "$2" >> "$1"; sleep 0.05`, "sh", home.keys, line]);
                written += line;
                // On a busy machine the program needs longer than that between two of the owner's lines.
                await new Promise((resolve) => setTimeout(resolve, 30 * 1.2 ** index));
            }
            await all;
            assert.deepEqual(read().split("\n").slice(2).sort(), written.split("\n").sort());
        });

        it("keeps a line that the owner writes between its last look and its own change", async () => {
            layKeys();
            const path = interpose(home.worker, { mv: `! once || echo '# late' >>${home.keys}` });
            assert.deepEqual(await keysAfter(home.worker, { add: [FIRST] }, { path }), [FIRST]);
            assert.equal(read(), `${managedLine(FIRST)}${OWN}# late\n`);
            assert.deepEqual(readdirSync(join(home.keys, "..")), ["authorized_keys"]);
        });

        it("takes nothing over from a change that was killed, where the owner has removed the file since", async () => {
            layKeys();
            const copy = join(home.keys, "..", ".authorized_keys.portcullis.AbCdEf");
            renameSync(home.keys, `${copy}.last`);
            for (const path of [copy, `${copy}.new`]) home.file(path, OWN);
            utimesSync(copy, 1e9, 1e9);
            assert.deepEqual(await keysAfter(home.worker, { add: [FIRST] }), [FIRST]);
            assert.equal(read(), managedLine(FIRST));
            assert.deepEqual(readdirSync(join(home.keys, "..")), ["authorized_keys"]);
        });

        it("leaves the old file or the new one, killed before each of its commands", async () => {
            layKeys();
            const kill =
                'echo >>$here/count; read -r last <$here/count.last; [ "$(wc -l <$here/count)" -lt "$last" ] || kill -KILL 0';
            const bin = interpose(home.worker, Object.fromEntries(COMMANDS.map((tool) => [tool, kill])));
            const count = join(bin, "count");
            const { environment } = home.worker;
            const worker = {
                ...home.worker,
                environment: { ...environment, PATH: `${bin}:${environment.PATH ?? ""}` },
            };
            const states = new Set<string>();
            let kills = 0;
            for (let code: number | null = null; code !== 0; kills++) {
                assert.ok(kills < 100);
                home.empty();
                layKeys();
                writeFileSync(`${count}.last`, (kills + 1).toString());
                writeFileSync(count, "");
                chmodSync(count, 0o666);
                const script = { name: "", timeoutSeconds: 60, text: scriptFor({ add: [FIRST] }) };
                ({ code } = await runOn(worker)(script, new AbortController().signal));
                assert.ok(
                    [OWN, managedLine(FIRST) + OWN].includes(read()),
                    `killed before command ${kills + 1}: ${read()}`,
                );
                states.add(read());
            }
            assert.equal(states.size, 2);
            assert.ok(kills > 20, `${kills}`);
        });

        it("tells why a full disk took nothing, and leaves the file", async function () {
            needsRoot(this);
            const disk = home.folder(".ssh");
            try {
                execFileSync("mount", ["-t", "tmpfs", "-o", "size=64k", "tmpfs", disk], { stdio: "pipe" });
            } catch {
                foundOrSkip(this, { missing: "this machine mounts no tmpfs" });
            }
            try {
                home.own(disk, 0o700);
                const content = `${OWN}# ${"x".repeat(40_000)}\n`;
                home.file(home.keys, content);
                const { code, stdout, stderr } = await changeKeys(home.worker, { add: [FIRST] });
                assert.deepEqual([code, stdout], [1, ""]);
                assert.match(stderr, /cannot be written.*nothing was changed/);
                assert.equal(read(), content);
                assert.deepEqual(readdirSync(disk), ["authorized_keys"]);
            } finally {
                execFileSync("umount", [disk]);
            }
        });
    });
}
