/** The quickstart that is kept, played with by the very commands that it prints. */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { setTimeout as wait } from "node:timers/promises";
import { after, before, describe, it } from "mocha";
import { findPulumi } from "../../../tools/pulumi/cli";
import { runProgram, type ProgramResult } from "../../../tools/pulumi/processes";
import { OPENING } from "../../support/shared/deployment";
import { assertSays, assertShown, readBlock, readReadmeRefusal } from "../../support/shared/pages";

const ROOT = resolve(__dirname, "..", "..", "..");
const LIMIT = 240_000;

/** The clone: what the quickstart builds and runs is copied, for other tests use this one's build. */
const COPIED = [
    "provider",
    "workloads",
    "components",
    "policy",
    "sdk",
    "cli",
    "emulators",
    "generated",
    "tools",
    "examples",
    "package.json",
    "LICENSE",
];

describe("the quickstart, kept", function () {
    this.timeout(LIMIT);

    let clone: string;
    let printed: string;
    /** What is printed to be typed stands further to the right than the rest. */
    let typed: readonly string[];

    const run = (command: string): Promise<ProgramResult> =>
        runProgram("sh", ["-c", command], { cwd: clone, timeoutMs: LIMIT });
    const command = (text: string): string => {
        const found = typed.find((line) => line.includes(text));
        assert.ok(found, `nothing printed holds ${text}: ${printed}`);
        return found;
    };
    /** The processes of a group, and those that name the clone's folder. */
    const running = async (group?: number): Promise<string> => {
        const { stdout } = await runProgram("ps", ["-A", "-o", "pgid=,stat=,args="], { timeoutMs: 10_000 });
        const lines = stdout.split("\n").filter((line) => !/^ *\d+ Z/.test(line));
        return lines.filter((line) => line.includes(clone) || Number.parseInt(line, 10) === group).join("\n");
    };

    /** Passes once none of them runs; plugins take half a second to notice that their engine is gone. */
    const ended = async (group?: number): Promise<void> => {
        const until = Date.now() + 20_000;
        while ((await running(group)) !== "" && Date.now() < until) await wait(100);
        assert.equal(await running(group), "");
    };

    before(async function () {
        this.timeout(OPENING);
        await findPulumi();
        clone = mkdtempSync(join(tmpdir(), "portcullis-clone-"));
        for (const part of COPIED) cpSync(join(ROOT, part), join(clone, part), { recursive: true });
        symlinkSync(join(ROOT, "node_modules"), join(clone, "node_modules"));
        // One `--` forgotten, as everybody does.
        const { code, stdout, stderr } = await run("npm run quickstart --keep");
        assert.equal(code, 0, stdout + stderr);
        printed = stdout;
        typed = stdout.split("\n").flatMap((line) => (/^ {5}\S/.test(line) ? [line.trim()] : []));
    });

    after(() => {
        if (clone) rmSync(clone, { recursive: true, force: true });
    });

    it("prints lines that fit a terminal of 80 columns, and leaves nothing running", async () => {
        const long = printed.split("\n").filter((line) => line.length > 80 && !/lock[- ]out/i.test(line));
        assert.deepEqual(long, []);
        await ended();
    });

    it("prints its program, and the table and the refusal that README shows", () => {
        const readme = readFileSync(join(ROOT, "README.md"), "utf8");
        const { 1: line } = /`(rules: [^`]+)`/.exec(readme) ?? [];
        assert.ok(line !== undefined, "README shows the line");
        assert.ok(printed.includes(line), printed);
        assertSays(printed, readFileSync("examples/outscale/index.ts", "utf8"));
        assertSays(printed, readBlock("README.md", "What a preview shows", "diff"));
        assertSays(printed, readBlock("README.md", "What a preview shows", "console"));
        assert.ok(printed.includes(readReadmeRefusal()), printed);
    });

    it("refuses to lock the operator out", async () => {
        const { 1: file = "" } = /Open (\S+\.ts)/.exec(printed) ?? [];
        const program = join(clone, file);
        const before = readFileSync(program, "utf8");
        writeFileSync(
            program,
            before.replace(/^.*clients:.*$/m, (line) => `${line}\n${command("rules:")}`),
        );
        const { code, stdout } = await run(command("quickstart preview"));
        assert.notEqual(code, 0);
        assert.match(stdout, /lock(ed)?[- ]out/i);
        assert.match(stdout, /operator/);
    });

    it("explains who gets in", async () => {
        const { code, stdout, stderr } = await run(command("access explain"));
        assert.equal(code, 0, stderr);
        assertShown(stdout, "outscale", "5. See who has access");
    });

    it("gets back in from the backup address, even after an `up` that the line made fail", async () => {
        assert.notEqual((await run("npm run quickstart up")).code, 0);
        const { code, stdout, stderr } = await run(command("recover"));
        assert.equal(code, 0, stdout + stderr);
        assert.match(stdout, /refused[^]*accepted[^]*accepted/);
    });

    it("leaves nothing running when it is interrupted, and goes on afterwards", async () => {
        const child = spawn("sh", ["-c", "npm run quickstart up"], {
            cwd: clone,
            detached: true,
            stdio: "ignore",
        });
        const { pid } = child;
        assert.ok(pid !== undefined);
        const until = Date.now() + 120_000;
        const isUpdating = async (): Promise<boolean> => /pulumi up .*--client/.test(await running(pid));
        while (!(await isUpdating()) && Date.now() < until) await wait(100);
        assert.ok(await isUpdating());
        // As a terminal does at Ctrl-C: to the whole group.
        process.kill(-pid, "SIGINT");
        await ended(pid);
        assert.equal((await run("npm run quickstart destroy")).code, 0);
    });

    it("is gone without a trace by its last command", async () => {
        assert.equal((await run(command("rm -r"))).code, 0);
        assert.ok(!existsSync(join(clone, ".portcullis", "quickstart")));
        const { code, stderr } = await run("npm run quickstart preview");
        assert.notEqual(code, 0);
        assert.match(stderr, /No quickstart was kept here/);
    });
});
