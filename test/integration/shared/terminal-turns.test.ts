/** Several processes that ask on one real terminal: each gets a whole answer, and no password is shown. */
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { after, before, describe, it } from "mocha";
import { lockTerminal } from "../../../cli/shared/terminal/terminal-lock";
import { onTerminal } from "../../support/shared/terminal";

/** Asks for a name and a password, and saves the answers. The count keeps the questions of all processes apart. */
const ASKING = `
const fs = require("node:fs");
const { askOnTerminal, withTerminalLock, withTerminal } = require(${JSON.stringify(resolve("dist/cli/shared/terminal/terminal.js"))});
const ask = (what, hidden) => withTerminalLock(() => {
    fs.appendFileSync("count", ".");
    return askOnTerminal(what + " " + fs.statSync("count").size + ": ", hidden);
});
withTerminal(async () => [await ask("Name", false), await ask("Password", true)])
    .then((answers) => fs.appendFileSync("answers", answers.join(" ") + "\\n"));
`;

describe("processes on one terminal", function () {
    let root: string;
    before(() => (root = mkdtempSync(join(tmpdir(), "portcullis-turns-"))));
    after(() => {
        rmSync(root, { recursive: true, force: true });
    });

    async function runScript(script: string, answers: readonly (readonly [string, string])[]) {
        const cwd = mkdtempSync(join(root, "run-"));
        writeFileSync(join(cwd, "ask.js"), ASKING);
        const env = { PATH: process.env.PATH, CLI: resolve("dist/sdk/cli/main.js") };
        const { status, stdout } = await onTerminal(["/bin/sh", "-c", script], { cwd, env, answers });
        assert.equal(status, 0, stdout);
        return { screen: stdout, saved: readFileSync(join(cwd, "answers"), "utf8") };
    }

    const answersOf = (names: readonly string[]) =>
        names.flatMap((name, index) => [
            [`Name ${2 * index + 1}: `, name] as const,
            [`Password ${2 * index + 2}: `, `secret-of-${name}`] as const,
        ]);

    it("ask one after the other, each all its questions, whatever their temporary folders", async () => {
        const { screen, saved } = await runScript(
            "node ask.js & TMPDIR=$PWD node ask.js & node ask.js; wait",
            answersOf(["ada", "bob", "eve"]),
        );
        assert.equal(saved, "ada secret-of-ada\nbob secret-of-bob\neve secret-of-eve\n");
        assert.doesNotMatch(screen, /secret/);
    });

    it("go on when the one that is asking is killed", async () => {
        const script = `node ask.js & first=$!; until [ -s count ]; do sleep 0.1; done
            (sleep 1; printf . >> count; kill -9 $first) & node ask.js`;
        const { saved } = await runScript(script, answersOf(["ada", "bob"]).slice(2));
        assert.equal(saved, "bob secret-of-bob\n");
    });

    it("do not show a password after another Node.js program has ended", async () => {
        const other = `fs.writeFileSync("started", ""); setInterval(() => fs.existsSync("asked") && process.exit(), 50)`;
        const script = `(node -e '${other}'; echo Ended) & until [ -e started ]; do sleep 0.1; done
            (until [ "$(cat count)" = .. ]; do sleep 0.1; done 2> /dev/null; sleep 0.5; touch asked) & node ask.js`;
        const { screen, saved } = await runScript(script, [
            ["Name 1: ", "ada"],
            ["Ended", "secret-of-ada"],
        ]);
        assert.equal(saved, "ada secret-of-ada\n");
        assert.doesNotMatch(screen, /secret/);
    });

    it("find the terminal's settings left alone by `credentials` as it ends", async () => {
        // It starts while another process has the echo off, and ends after that one has turned it on again.
        const script = `stty -echo < /dev/tty; echo 'require("child_process").execSync("stty echo < /dev/tty")' > on.js
            node -r ./on.js $CLI credentials --help > /dev/null; stty -a < /dev/tty > answers`;
        const { saved } = await runScript(script, []);
        assert.match(saved, /\secho\s/);
    });

    it("take turns by a file where the device cannot be locked", async () => {
        const unlock = await lockTerminal("win32");
        const second = lockTerminal("win32");
        const pause = new Promise((done) => setTimeout(done, 200, "waiting"));
        assert.equal(await Promise.race([second, pause]), "waiting");
        unlock();
        (await second)();
    });
});
