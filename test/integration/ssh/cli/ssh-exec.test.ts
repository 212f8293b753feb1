/** `portcullis ssh exec` on real workers: what people and programs see, who is let in, and what it leaves behind. */
import assert from "node:assert/strict";
import { createHash, randomBytes } from "node:crypto";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { generateKeyPair } from "../../../../workloads/ssh/login/key-pair";
import { MAIN } from "../../../support/shared/portcullis";
import { SECRET, secretOf, sshScene, type SshScene } from "../../../support/ssh/ssh-scene";
import {
    configureSshd,
    isAlive,
    runInShell,
    startRootSshd,
    waitForFile,
} from "../../../support/ssh/ssh-user";
import { foundOrSkip } from "../../../support/shared/skip";
import { onTerminal } from "../../../support/shared/terminal";
import { Traces } from "../../../support/shared/traces";

describe("portcullis ssh exec", function () {
    let scene: SshScene;
    let traces: Traces;
    let end = () => Promise.resolve();

    before(async function () {
        scene = await sshScene(this, 3);
        traces = new Traces(scene.home);
        end = async () => {
            traces.end();
            await scene.end();
        };
    });
    after(() => end());

    const everywhere = ["i-0", "i-1", "i-2"];
    const exec = async (...args: readonly string[]) => {
        const ended = await scene.run(["exec", ...args]);
        traces.add(args.join(" "), `${ended.out}${ended.err}`);
        return ended;
    };

    it("runs a command on every worker, with each line under its worker's name", async () => {
        const { code, out, err } = await exec(SECRET, "--", "printf 'one\\ntwo'; echo odd >&2");
        assert.deepEqual(out.split("\n").sort(), [
            "",
            ...everywhere.flatMap((id) => [`${id} | one`, `${id} | two`]),
        ]);
        for (const id of everywhere) {
            assert.ok(err.includes(`${id} | odd\n`), err);
            assert.ok(err.includes(`${id}: done\n`), err);
        }
        assert.ok(err.endsWith("3 of 3 workers done\n"), err);
        assert.equal(code, 0);
    });

    it("hands several words over as they are", async () => {
        const words = ["printf", "<%s>", "a b", "$HOME", "it's", "*", ""];
        const { out } = await exec("--worker", "i-1", SECRET, "--", ...words);
        assert.equal(out, "i-1 | <a b><$HOME><it's><*><>\n");
    });

    it("says where it failed, by its status too, and gives programs a line for each worker", async () => {
        const script = 'case $PWD in */*) test -e marked && exit 3;; esac; echo "$PORTCULLIS$1"';
        await exec("--worker", "i-1", SECRET, "--", "touch", "marked");
        const { code, err } = await exec(SECRET, "--", script);
        assert.equal(code, 2);
        assert.match(err, /^i-1: exit status 3$/m);
        assert.match(err, /^3 of 3 workers done, 1 failed$/m);
        const json = await exec("--json", "--worker", "i-0,i-1", SECRET, "--", script);
        const lines = json.out.trim().split("\n").sort();
        const address = "127.0.0.1";
        assert.deepEqual(
            lines.map((line) => JSON.parse(line) as unknown),
            [
                ...[
                    {
                        worker: "i-0",
                        address,
                        succeeded: true,
                        code: 0,
                        signal: null,
                        stdout: "\n",
                        stderr: "",
                    },
                ],
                ...[
                    {
                        worker: "i-1",
                        address,
                        succeeded: false,
                        code: 3,
                        signal: null,
                        stdout: "",
                        stderr: "",
                    },
                ],
            ],
        );
    });

    it("goes on where the key changed after it was read", async () => {
        const next = await generateKeyPair("ed25519");
        // The first worker is busy until the key has changed; the second one is asked after it.
        const { child, printed } = scene.start(["exec", "--jobs", "1", SECRET, "--", "echo in; sleep 3"]);
        await new Promise<void>((resolve) =>
            child.stdout.once("data", () => {
                resolve();
            }),
        );
        scene.admit(next);
        await scene.change(next);
        const code = await new Promise((resolve) => child.once("close", resolve));
        assert.equal(code, 0, printed.err);
        assert.equal(printed.out, everywhere.map((id) => `${id} | in\n`).join(""));
    });

    it("refuses another host key, and tells a quarantined worker and why, which it tries", async () => {
        const { publicKey } = await generateKeyPair("ed25519");
        const { user, address, port } = scene.worker(0);
        await scene.recordWorker(0, { login: { user, address, port, hostKeys: [publicKey] } });
        const reason = "It was \u001b[2Jaway.";
        await scene.recordWorker(1, { status: "quarantined", reason });
        const { code, out, err } = await exec(SECRET, "--", "echo in");
        assert.equal(code, 2);
        assert.deepEqual(out.split("\n").sort(), ["", "i-1 | in", "i-2 | in"]);
        assert.match(
            err,
            /^i-0: ec2-user@127\.0\.0\.1:\d+ presents the key SHA256:\S+ instead of one of the worker's known host keys/m,
        );
        assert.match(err, /^i-1 has been quarantined since \S+, and is tried anyway: It was \[2Jaway\.$/m);
        await scene.recordWorker(0);
        await scene.recordWorker(1);
    });

    const sh = (script: string) => runInShell(scene, script);
    const onWorker = (index: number, name: string) => join(scene.worker(index).home, name);
    const sha256 = (bytes: Buffer) => createHash("sha256").update(bytes).digest("hex");

    it("gives every worker all of a pipe, also one that starts late or has closed its output", async () => {
        // More than is kept in memory.
        const bytes = randomBytes(20_000_003);
        writeFileSync(join(scene.home, "input"), bytes);
        // As after gigabytes, the connection's keys change on the way.
        await configureSshd(scene.worker(0), "RekeyLimit 4M");
        const { code, err } = await sh(
            `cat input | portcullis ssh exec $KEY --jobs 2 -- 'exec sha256sum >sum 2>&1'; code=$?; rm input; exit $code`,
        );
        assert.equal(code, 0, err);
        for (const index of [0, 1, 2])
            assert.equal(readFileSync(onWorker(index, "sum"), "utf8"), `${sha256(bytes)}  -\n`);
    });

    it("sends a file from where the script has got to, and nothing with -n", async () => {
        const { out, err } = await sh(
            `printf 'one\\ntwo' >lines; { read -r first; portcullis ssh exec $KEY --jobs 1 -- cat; } <lines
             echo left | { portcullis ssh exec $KEY -n --worker i-0 -- wc -c; cat; }`,
        );
        assert.equal(out, "i-0 | two\ni-1 | two\ni-2 | two\ni-0 | 0\nleft\n", err);
    });

    it("does not wait for the end of a silent pipe, or of an endless one", async () => {
        const { code, out, err } = await sh(
            `mkfifo silent; portcullis ssh exec $KEY --worker i-0 -- echo in 0<>silent; rm silent
             yes | portcullis ssh exec $KEY --jobs 1 -- head -1`,
        );
        assert.deepEqual([code, out], [0, "i-0 | in\ni-0 | y\ni-1 | y\ni-2 | y\n"], err);
    });

    it("shows a question without a line end, and passes on what is typed", async () => {
        const script = `exec "$@" --worker i-0 -- 'printf "Sure? "; read -r a; echo "got $a"' </dev/tty`;
        const { status, stdout } = await onTerminal(
            ["/bin/sh", "-c", script, "sh", process.execPath, MAIN, "ssh", "exec", SECRET],
            {
                cwd: scene.home,
                env: { PATH: process.env.PATH, ...scene.environment },
                answers: [["Sure?", "yes"]],
            },
        );
        assert.equal(status, 0, stdout);
        assert.match(stdout, /i-0 \| Sure\? .*i-0 \+ got yes/s);
    });

    it("marks output that was cut, gives binary output unchanged, and fails if it cannot be written", async () => {
        const script = "printf x; yes é | tr -d '\\n' | head -c 1200000; printf '\\377' >&2";
        const json = await exec("--json", "--worker", "i-0", SECRET, "--", script);
        assert.match(json.out, /é","stdoutOmittedBytes":151426,"stderr":"�","stderrBase64":"\/w=="}\n$/);
        assert.match(json.err, /^i-0: stdout was truncated at 1 MiB/m);
        const { code, out, err } = await sh(
            `printf '\\377\\0\\r' | portcullis ssh exec $KEY --worker i-0 --raw -- cat | od -An -tx1
             portcullis ssh exec $KEY --worker i-0 --json -- true >/dev/full`,
        );
        assert.deepEqual([code, out], [2, " ff 00 0d\n"]);
        assert.match(err, /^The output could not be written \(ENOSPC\)\.$/m);
    });

    /** Children that ignore TERM, one of them in a session of its own, under a shell that does not. */
    const STUBBORN =
        `stay='trap "" TERM; echo $$ >>pids; exec sleep 60'; ` +
        `(setsid sh -c "$stay" >/dev/null 2>&1 &); sh -c "$stay"; true`;
    const takeLines = (path: string) => {
        const lines = readFileSync(path, "utf8").trim().split("\n");
        rmSync(path);
        return lines;
    };

    it("ends all processes at the time limit, also for root, whose sshd delivers no signals", async function () {
        const root = foundOrSkip(this, await startRootSshd(scene, 2));
        try {
            // One after the other: they share a machine, where each would take the other's orphans for its own.
            for (const index of [1, 2]) {
                const { code, err } = await exec(
                    "--timeout",
                    "2s",
                    "--worker",
                    `i-${index}`,
                    SECRET,
                    "--",
                    STUBBORN,
                );
                assert.equal(code, 2);
                const stopped = `^i-${index}: \\S+ did not finish within 2 seconds\\. The command was stopped`;
                assert.match(err, new RegExp(stopped, "m"));
                assert.deepEqual(takeLines(onWorker(index, "pids")).map(isAlive), [false, false]);
            }
        } finally {
            await root.end();
        }
    });

    it("explains a time limit that only a background process has reached", async () => {
        const flags = ["--timeout", "3s", "--json", "--worker", "i-1"];
        const { code, out, err } = await exec(...flags, SECRET, "--", "sleep 60 & echo started");
        assert.equal(code, 2);
        assert.match(err, /The command itself had ended \(exit status 0\), but its output was still open/);
        assert.match(out, /"code":0,.*"reason":"unreachable".*"timedOut":true,"mayStillRun":false/);
    });

    it("says that a command may still run if it is forced or a process is hidden, and starts none twice", async () => {
        const forced = "echo run >>runs; sleep 60";
        const keys = onWorker(0, ".ssh/authorized_keys");
        writeFileSync(keys, `command="${forced}" ${scene.key().publicKey}\n`);
        await configureSshd(scene.worker(1), `ForceCommand ${forced}`);
        const hidden = `echo run >>runs; env -i sh -c 'trap "" TERM; echo $$ >pids; exec sleep 60' >/dev/null 2>&1; true`;
        const { out, err } = await exec("--timeout", "2s", "--json", SECRET, "--", hidden);
        scene.admit(scene.key());
        await configureSshd(scene.worker(1), "");
        const [pid = ""] = takeLines(onWorker(2, "pids"));
        process.kill(Number(pid), "SIGKILL");
        assert.match(err, new RegExp(`^i-2: .* may still be running: these processes .*\\b${pid}\\b`, "m"));
        assert.match(err, /^i-0: .* may still be running: sshd does not signal a forced command\.$/m);
        assert.match(err, /^i-1: .* may still be running: sshd refused to signal it/m);
        assert.equal(out.match(/"mayStillRun":true/g)?.length, 3);
        for (const index of [0, 1, 2]) assert.deepEqual(takeLines(onWorker(index, "runs")), ["run"]);
    });

    it("fails on a worker that is off", async () => {
        await scene.worker(2).stop();
        const off = await exec(SECRET, "--", "echo in");
        await scene.worker(2).start();
        assert.equal(off.code, 2);
        assert.match(off.err, /^i-2: \S+ cannot be reached \(ECONNREFUSED\)\.$/m);
    });

    it("shows on a terminal what workers print, and lets none of them steer it", async () => {
        const script = "printf '\\033[2J\\033]0;owned\\007a\\tb\\r\\n'; printf '\\033[31mred' >&2; exit 1";
        const { status, stdout } = await onTerminal(
            [process.execPath, MAIN, "ssh", "exec", "--worker", "i-1", SECRET, "--", script],
            { cwd: scene.home, env: { PATH: process.env.PATH, ...scene.environment }, answers: [] },
        );
        assert.equal(status, 2);
        const lines = stdout.split("\r\n").map((line) => line.replace(/^(\u001b\[\d+A\u001b\[J)+/, ""));
        assert.deepEqual(
            lines.filter((line) => line.startsWith("i-1 | ") || line.startsWith("i-1: ")).sort(),
            ["i-1 | a\tb", "i-1 | red", "i-1: exit status 1"],
        );
        assert.equal(lines.at(-2), "1 of 1 workers done, 1 failed");
        assert.equal(stdout.includes("\u001b[2J"), false);
        assert.equal(stdout.includes("owned"), false);
    });

    it("ends the commands on the workers where it is interrupted", async () => {
        const script = "trap 'touch ended; exit 5' TERM; touch begun; while :; do sleep 0.1; done";
        const [begun, ended] = ["begun", "ended"].map((name) => join(scene.worker(1).home, name)) as [
            string,
            string,
        ];
        for (const flags of [[], ["--json"]]) {
            const { child, printed } = scene.start([
                "exec",
                "--worker",
                "i-1",
                ...flags,
                SECRET,
                "--",
                script,
            ]);
            await waitForFile(begun);
            const closed = new Promise((resolve) => child.once("close", resolve));
            child.kill("SIGINT");
            assert.equal(await closed, 2);
            assert.match(
                printed.err,
                /^i-1: interrupted by SIGINT\. The command was stopped \(exit status 5\)\.$/m,
            );
            for (const file of [begun, ended]) rmSync(file);
        }
    });

    it("ends where nobody reads any more", async () => {
        const { child, printed } = scene.start(["exec", SECRET, "--", "while echo more; do :; done"]);
        await new Promise((resolve) => child.stdout.once("data", resolve));
        const closed = new Promise((resolve) => child.once("close", resolve));
        child.stdout.destroy();
        assert.equal(await closed, 2);
        assert.doesNotMatch(printed.err, /EPIPE|node:/);
        assert.match(printed.err, /^3 of 3 workers done, 3 failed$/m);
    });

    it("says what to do where it cannot begin", async () => {
        const cases: readonly (readonly [readonly string[], RegExp])[] = [
            [["--raw", SECRET], /--raw would mix the output of 3 workers/],
            [["--worker", "i-9", SECRET], /Unknown worker: i-9\. Use an ID/],
            [
                ["no-secret"],
                /The secret no-secret cannot be read \(ResourceNotFoundException\)\. Check the secret's name/,
            ],
        ];
        for (const [args, message] of cases) {
            const { code, out, err } = await exec(...args, "--", "true");
            assert.deepEqual([code, out], [1, ""]);
            assert.match(err, message);
        }
    });

    it("has left the private key nowhere", () => {
        for (const index of [0, 1, 2])
            traces.add(`log ${index}`, readFileSync(scene.worker(index).log, "utf8"));
        assert.match(traces.processes, /ssh exec /);
        assert.deepEqual(traces.holding(secretOf(scene.key())), []);
    });
});
