/** The process that serves dynamic resources, and an engine that goes: played by a server and a pipe of this test. */
import assert from "node:assert/strict";
import { spawn, type ChildProcessByStdio } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type AddressInfo, type Server } from "node:net";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { createInterface } from "node:readline";
import type { Readable, Writable } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import { after, afterEach, before, describe, it } from "mocha";

const SOURCE = resolve(__dirname, "..", "..", "..", "provider", "engine", "engine-watchdog.ts");
/** As Pulumi's own server keeps the process alive. */
const SERVES = `require("node:net").createServer().listen(0, "127.0.0.1");`;
/** Prints a line after each wait that ran to its end. */
const REPORTS_WAITS = `const timers = require("node:timers/promises"), { setTimeout: wait } = timers;
    timers.setTimeout = (...args) => wait(...args).then(() => console.log("waited"));`;
/** Longer than between two questions to the engine. */
const WHILE = 2_500;

describe("the process of dynamic resources", function () {
    let root: string;
    let script: string;
    let engine: Server;
    let child: ChildProcessByStdio<Writable, Readable, null>;
    let lines: AsyncIterator<string>;

    before(() => {
        root = mkdtempSync(join(tmpdir(), "portcullis-engine-end-"));
        const folder = join(root, "cmd", "dynamic-provider");
        mkdirSync(folder, { recursive: true });
        script = join(folder, "index.js");
    });
    afterEach(() => {
        child.kill("SIGKILL");
        engine.close();
    });
    after(() => {
        rmSync(root, { recursive: true, force: true });
    });

    /** Starts it as Pulumi's launcher does, through a shell that stays; `work` is what it does meanwhile. */
    async function start(work: string, redirect = ""): Promise<void> {
        const watch = `const { exitWithEngine, trackInFlight } = require(${JSON.stringify(SOURCE)}); exitWithEngine();`;
        writeFileSync(script, `${watch}\n${work}\nconsole.log("ready");`);
        engine = createServer((socket) => socket.resume().on("error", () => undefined));
        await once(engine.listen(0, "127.0.0.1"), "listening");
        const { port } = engine.address() as AddressInfo;
        const node = `"${process.execPath}" --require "${require.resolve("tsx/cjs")}" "${script}"`;
        const command = `${node} 127.0.0.1:${port.toString()} ${redirect}\necho ended`;
        child = spawn("sh", ["-c", command], { stdio: ["pipe", "pipe", "inherit"] });
        lines = createInterface(child.stdout)[Symbol.asyncIterator]();
        await saying("ready");
    }

    async function saying(word: string): Promise<void> {
        assert.equal((await lines.next()).value, word);
    }

    it("ends with the engine without a wait, through a shell in between", async () => {
        await start(`${SERVES}\n${REPORTS_WAITS}`);
        engine.close();
        child.stdin.destroy();
        await saying("ended");
    });

    it("lives while the engine does, though its input has ended, and ends with it then", async () => {
        await start(SERVES, "< /dev/null");
        await sleep(WHILE);
        assert.equal(child.exitCode, null);
        engine.close();
        await saying("ended");
    });

    it("lets a call that is under way come to its end", async () => {
        await start(`${SERVES}
            const { setTimeout: sleep } = require("node:timers/promises");
            void trackInFlight(sleep(1_000)).then(() => console.log("finished"));`);
        engine.close();
        child.stdin.destroy();
        await saying("finished");
        await saying("ended");
    });

    it("is not kept alive by the watch", async () => {
        await start("");
        await saying("ended");
    });
});
