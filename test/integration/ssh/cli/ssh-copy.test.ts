/** `portcullis ssh copy` to and from real workers: what arrives where, and what an interruption leaves. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { createHash, randomBytes } from "node:crypto";
import {
    chmodSync,
    chownSync,
    existsSync,
    linkSync,
    lstatSync,
    mkdirSync,
    readdirSync,
    readFileSync,
    statSync,
    symlinkSync,
    writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { SECRET, sshScene, type SshScene } from "../../../support/ssh/ssh-scene";
import { configureSshd, runInShell } from "../../../support/ssh/ssh-user";

describe("portcullis ssh copy", function () {
    let scene: SshScene;
    let end = () => Promise.resolve();

    before(async function () {
        scene = await sshScene(this, 3);
        end = scene.end;
    });
    after(() => end());

    const here = (...names: readonly string[]) => join(scene.home, ...names);
    const there = (index: number, ...names: readonly string[]) => join(scene.worker(index).home, ...names);
    const succeeds = async (...args: readonly string[]) => {
        const ended = await scene.run(["copy", ...args]);
        assert.equal(ended.code, 0, ended.err);
        return ended;
    };

    it("puts a file on every worker, whole, with its mode, and names with spaces and dollars as they are", async () => {
        const bytes = randomBytes(3_000_001);
        const name = "a $(touch owned) 'b'";
        writeFileSync(here(name), bytes, { mode: 0o750 });
        const { err } = await succeeds(SECRET, name, ":");
        for (const index of [0, 1, 2]) {
            assert.ok(readFileSync(there(index, name)).equals(bytes));
            assert.equal(statSync(there(index, name)).mode & 0o777, 0o750);
            assert.deepEqual(
                readdirSync(there(index)).filter((each) => each !== ".ssh"),
                [name],
            );
            assert.ok(err.includes(`i-${index}: copied 3.0 MB\n`), err);
        }
    });

    it("copies a folder into one that is there, and as a new one where none is", async () => {
        mkdirSync(here("app", "inner"), { recursive: true });
        writeFileSync(here("app", "inner", "empty"), "");
        writeFileSync(here("app", "notes"), "text");
        symlinkSync("notes", here("app", "link"));
        await succeeds(SECRET, "app", ":new");
        await succeeds(SECRET, "app", ":new/");
        for (const folder of [there(1, "new"), there(1, "new", "app")]) {
            assert.equal(readFileSync(join(folder, "notes"), "utf8"), "text");
            assert.equal(readFileSync(join(folder, "link"), "utf8"), "text");
            assert.equal(readFileSync(join(folder, "inner", "empty"), "utf8"), "");
        }
    });

    /** Each file of a folder, with all that a copy may change. */
    const describeFiles = (folder: string) =>
        readdirSync(folder, { recursive: true, encoding: "utf8" })
            .sort()
            .map((name) => {
                const stats = lstatSync(join(folder, name));
                const content = stats.isFile()
                    ? createHash("sha256")
                          .update(readFileSync(join(folder, name)))
                          .digest("hex")
                    : "";
                return [name, stats.uid, stats.gid, stats.mode.toString(8), stats.nlink, content].join(" ");
            });
    /** The sizes before and after: files grow and shrink, in memory and through a draft. */
    const SIZES = {
        grows: [40_000, 90_001],
        shrinks: [90_000, 3],
        emptied: [9, 0],
        large: [900_000, 600_000],
    };
    const makeSources = (folder: string) => {
        for (const inner of ["locked", "new"]) mkdirSync(join(folder, inner), { recursive: true });
        for (const [name, [, size = 0]] of Object.entries(SIZES))
            for (const inner of [".", "locked"]) writeFileSync(join(folder, inner, name), randomBytes(size));
        for (const name of ["link", "dangling"]) writeFileSync(join(folder, name), name);
        writeFileSync(join(folder, "new", "read-only"), "text", { mode: 0o444 });
        for (const inner of ["locked", "new"]) chmodSync(join(folder, inner), 0o555);
    };
    const makeTargets = (folder: string) => {
        const { uid, gid } = scene.worker(0).owner;
        const isRoot = process.getuid?.() === 0;
        mkdirSync(join(folder, "locked"), { recursive: true });
        for (const [name, [size = 0]] of Object.entries({ ...SIZES, real: [5] })) {
            for (const path of [join(folder, name), join(folder, "locked", name)]) {
                writeFileSync(path, Buffer.alloc(size, "old"), { mode: 0o640 });
                chownSync(path, uid, isRoot ? 33 : gid);
                linkSync(path, `${path}-hard`);
            }
        }
        symlinkSync("real", join(folder, "link"));
        symlinkSync("absent", join(folder, "dangling"));
        for (const path of [folder, join(folder, "locked")]) chownSync(path, uid, gid);
        chmodSync(join(folder, "locked"), 0o555);
    };

    it("leaves owners, groups, modes and links as scp does, in both directions and without a shell", async () => {
        makeSources(here("tree"));
        makeSources(there(0, "source", "tree"));
        const ours = [there(0, "ours"), there(1, "ours"), here("ours")];
        const theirs = [there(0, "scp"), there(0, "scp"), here("scp")];
        for (const folder of new Set([...ours, ...theirs])) makeTargets(join(folder, "tree"));
        await configureSshd(scene.worker(1), "ForceCommand internal-sftp");
        const { code, err } = await runInShell(
            scene,
            `portcullis ssh with $KEY -- sh -c 'scp -qr tree i-0:scp && scp -qr i-0:source/tree scp' &&
             portcullis ssh copy $KEY --worker i-0,i-1 tree :ours && portcullis ssh copy $KEY i-0:source/tree ours`,
        );
        await configureSshd(scene.worker(1), "");
        const [actual, expected] = [ours.map(describeFiles), theirs.map(describeFiles)];
        execFileSync("chmod", ["-R", "u+w", scene.home, there(0), there(1)]);
        assert.equal(code, 0, err);
        assert.deepEqual(actual, expected);
    });

    it("refuses a read-only file, although its folder would allow replacing it", async () => {
        writeFileSync(here("fixed"), "new");
        writeFileSync(there(0, "fixed"), "old", { mode: 0o444 });
        const { code, err } = await scene.run(["copy", SECRET, "fixed", "i-0:"]);
        assert.deepEqual([code, readFileSync(there(0, "fixed"), "utf8")], [2, "old"]);
        assert.match(err, /^i-0: fixed cannot be written \(Permission denied\)\.$/m);
    });

    it("copies the rest after files that fail, in both directions, and lists those", async () => {
        const names = Array.from({ length: 30 }, (_, index) => `file-${index}`);
        for (const folder of [here("mixed"), there(0, "source", "mixed")]) {
            mkdirSync(folder, { recursive: true });
            for (const name of [...names, "a-fixed"]) writeFileSync(join(folder, name), "new");
            symlinkSync("ada@host.1", join(folder, ".#lock"));
            execFileSync("mkfifo", [join(folder, "fifo")]);
            writeFileSync(Buffer.concat([Buffer.from(join(folder, "caf")), Buffer.of(0o351)]), "new");
        }
        mkdirSync(there(0, "mixed"));
        chmodSync(there(0, "mixed"), 0o777);
        writeFileSync(there(0, "mixed", "a-fixed"), "old", { mode: 0o444 });
        mkdirSync(here("back", "mixed", "a-fixed"), { recursive: true });
        const up = await scene.run(["copy", SECRET, "absent", "mixed", "i-0:"]);
        const down = await scene.run(["copy", "--json", SECRET, "i-0:absent", "i-0:source/mixed", "back"]);
        for (const { code, err } of [up, down]) {
            assert.equal(code, 2);
            assert.match(
                err,
                /^i-0: 5 paths were not copied, but the rest was \(30 files\): absent does not exist\./m,
            );
            assert.match(err, /mixed\/\.#lock is a broken link/);
            assert.match(err, /mixed\/fifo is neither a file nor a folder/);
            assert.match(err, /mixed\/caf\uFFFD has a name that is not UTF-8/);
            assert.match(err, /mixed\/a-fixed (cannot be written|exists, and is not a file)/);
        }
        assert.match(down.out, /"notCopied":\[\{"path":"absent","problem":"absent does not exist\."\},/);
        for (const folder of [there(0, "mixed"), here("back", "mixed")])
            for (const name of names) assert.equal(readFileSync(join(folder, name), "utf8"), "new");
    });

    it("writes through a link to a name that is not UTF-8", async () => {
        const real = Buffer.concat([Buffer.from(there(0, "caf")), Buffer.of(0o351)]);
        writeFileSync(real, "old");
        chmodSync(real, 0o666);
        symlinkSync(real, there(0, "menu"));
        writeFileSync(here("menu"), Buffer.alloc(300_000));
        await succeeds(SECRET, "menu", "i-0:");
        assert.equal(statSync(real).size, 300_000);
    });

    it("expands wildcards on a worker, unless a file has that very name", async () => {
        for (const folder of [there(2, "var"), here("matched")]) mkdirSync(folder);
        for (const name of ["a.log", "b c.log", ".hidden.log", "axlog", "1.txt", "12.txt", "x*", "xy"])
            writeFileSync(there(2, "var", name), name);
        writeFileSync(there(2, "~"), "a file");
        const patterns = ["~/var/*.log", "var/?.txt", "var/x*", "?", "var/*.gz", "v*/a.log"];
        const { code, err } = await scene.run([
            "copy",
            SECRET,
            ...patterns.map((each) => `i-2:${each}`),
            "matched",
        ]);
        assert.deepEqual(readdirSync(here("matched")).sort(), ["1.txt", "a.log", "b c.log", "x*", "~"]);
        assert.equal(readFileSync(here("matched", "~"), "utf8"), "a file");
        assert.equal(code, 2);
        assert.match(err, /Nothing matches var\/\*\.gz\. Nothing matches v\*\/a\.log\. Only \* and \? are/);
    });

    it("brings a file back from one worker, and from several into a folder each", async () => {
        for (const index of [0, 1, 2]) writeFileSync(there(index, "log"), `of ${index}`, { mode: 0o644 });
        await succeeds(SECRET, "i-2:log", "mine");
        assert.equal(readFileSync(here("mine"), "utf8"), "of 2");
        await succeeds("--worker", "i-0,i-1", SECRET, ":~/log", "logs");
        assert.deepEqual(readdirSync(here("logs")).sort(), ["i-0", "i-1"]);
        assert.equal(readFileSync(here("logs", "i-1", "log"), "utf8"), "of 1");
        // Of no size, and yet not empty.
        await succeeds(SECRET, "i-0:/proc/self/status", "status");
        assert.match(readFileSync(here("status"), "utf8"), /^Name:\tsftp-server|^Name:\tsshd/);
    });

    it("says on which worker it failed, and goes on elsewhere", async () => {
        chmodSync(there(1), 0o555);
        try {
            writeFileSync(here("late"), "late");
            const { code, err } = await scene.run(["copy", "--json", SECRET, "late", ":"]);
            assert.equal(code, 2);
            assert.match(err, /^i-1: late cannot be written \(Permission denied\)\.$/m);
            assert.match(err, /^3 of 3 workers done, 1 failed$/m);
            assert.deepEqual(
                [0, 1, 2].map((index) => existsSync(there(index, "late"))),
                [true, false, true],
            );
        } finally {
            chmodSync(there(1), 0o755);
        }
        const odd = await scene.run(["copy", SECRET, "nothing", ":"]);
        assert.match(odd.err, /^i-0: nothing does not exist\.$/m);
    });

    it("leaves no half file where it is interrupted, and none of its own", async () => {
        // So long that nobody has it at once.
        writeFileSync(here("long"), Buffer.alloc(400_000_000));
        writeFileSync(there(0, "long"), "old");
        chmodSync(there(0, "long"), 0o666);
        const { child, printed } = scene.start(["copy", SECRET, "long", ":"]);
        const drafts = () => readdirSync(there(0)).filter((name) => name.startsWith(".portcullis-"));
        for (let tries = 0; drafts().length === 0 && tries < 400; tries += 1) await sleep(25);
        assert.equal(drafts().length, 1);
        const ended = new Promise((resolve) => child.once("close", resolve));
        child.kill("SIGINT");
        assert.equal(await ended, 2);
        assert.match(printed.err, /^i-0: interrupted by SIGINT$/m);
        for (const index of [0, 1, 2]) {
            assert.deepEqual(
                readdirSync(there(index)).filter((name) => /long|portcullis/.test(name)),
                index === 0 ? ["long"] : [],
            );
        }
        assert.equal(readFileSync(there(0, "long"), "utf8"), "old");
    });

    it("fails if the connection is lost, and the old content stays", async () => {
        const { child, printed } = scene.start(["copy", SECRET, "long", "absent", "i-0:"]);
        const hasDraft = () => readdirSync(there(0)).some((name) => name.startsWith(".portcullis-"));
        for (let tries = 0; !hasDraft() && tries < 800; tries += 1) await sleep(25);
        const ended = new Promise((resolve) => child.once("close", resolve));
        await scene.worker(0).stop();
        assert.equal(await ended, 2);
        assert.match(printed.err, /^1 of 1 workers done, 1 failed$/m);
        assert.doesNotMatch(printed.err, /absent|the rest was/);
        assert.equal(readFileSync(there(0, "long"), "utf8"), "old");
    });
});
