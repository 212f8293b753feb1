/** The CloudHSM CLI's side of the terminal, as it could be besides the emulated one: what the driver reads of it. */
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, before, beforeEach, describe, it } from "mocha";
import { openSession } from "../../../provider/cloudhsm/cli/session";
import { PortcullisError } from "../../../provider/shared/errors";
import { hsmGround } from "../../support/cloudhsm/hsm-cluster";
import { foundOrSkip } from "../../support/shared/skip";

/** With what JSON writes in another way. */
const PASSWORD = 'quoted"horse\\9';
const login = { username: "admin", role: "admin", password: PASSWORD } as const;

describe("the terminal of the CloudHSM CLI", () => {
    let folder = "";
    before(function () {
        foundOrSkip(this, hsmGround);
    });
    beforeEach(() => {
        folder = mkdtempSync(join(tmpdir(), "cloudhsm-terminal-"));
    });
    afterEach(() => {
        rmSync(folder, { recursive: true, force: true });
    });

    /** A program that asks for a password once, and answers the login in these pieces, half a second apart. */
    function answering(answer: object, ...ends: readonly number[]): readonly string[] {
        const text = `\n${JSON.stringify(answer)}\naws-cloudhsm > `;
        const pieces = [0, ...ends].map((start, index) => text.slice(start, ends[index]));
        const path = join(folder, "program");
        const shown = pieces.map((piece, index) => {
            writeFileSync(join(folder, `piece-${index}`), piece);
            return `cat '${folder}/piece-${index}'`;
        });
        writeFileSync(
            path,
            `printf 'aws-cloudhsm > '; read -r line; printf 'Enter password:'; stty -echo; read -r line
            ${shown.join("; sleep 0.5; ")}
            read -r line; printf '%s' "$line" > '${folder}/next'`,
        );
        return ["/bin/sh", path];
    }

    it("shows people neither a password nor what steers terminals, whatever the CLI answers", async () => {
        const why = `\u001b[2J\u202e${PASSWORD}\n${"x".repeat(5_000)}`;
        const command = answering({ error_code: 1, data: { why } });
        await assert.rejects(openSession({ command, login }), (error: unknown) => {
            assert(error instanceof PortcullisError);
            assert.doesNotMatch(error.message, /[\p{Cc}\p{Cf}]|horse/u);
            assert.match(error.problem, /refused to log in as admin: .*\[password\]/);
            assert(error.message.length < 500, `${error.message.length} characters`);
            return true;
        });
    });

    it("shows no password of the login where a later command fails", async () => {
        const [welcome, refusal] = [
            { error_code: 0, data: "" },
            { error_code: 1, data: `no such session: admin:${PASSWORD}` },
        ].map((answer) => `\n${JSON.stringify(answer)}\naws-cloudhsm > `);
        writeFileSync(join(folder, "welcome"), welcome ?? "");
        writeFileSync(join(folder, "refusal"), refusal ?? "");
        const path = join(folder, "program");
        writeFileSync(
            path,
            `printf 'aws-cloudhsm > '; read -r line; printf 'Enter password:'; stty -echo; read -r line
            cat '${folder}/welcome'; read -r line; cat '${folder}/refusal'; read -r line`,
        );
        const session = await openSession({ command: ["/bin/sh", path], login });
        const error = await session.users().catch((thrown: unknown) => thrown);
        await session.close();
        assert(error instanceof PortcullisError);
        assert.match(error.problem, /no such session: admin:\[password\]/);
        assert.doesNotMatch(error.message, /horse/);
    });

    it("is kept in a transcript, without passwords and for its user alone, where one is asked for", async () => {
        const transcript = join(folder, "transcript");
        const command = answering({ status: "strange", why: PASSWORD });
        await assert.rejects(
            openSession({ command, login, transcript }),
            /set `transcript` to a path, in the file that PORTCULLIS_CLOUDHSM names/,
        );
        const text = readFileSync(transcript, "utf8");
        assert.match(text, /^--- .*Z\naws-cloudhsm > .*Enter password:\n.*"strange","why":"\[password\]"/s);
        assert.doesNotMatch(text, /horse/);
        assert.equal(statSync(transcript).mode & 0o777, 0o600);
        const elsewhere = join(folder, "none", "transcript");
        await assert.rejects(
            openSession({ command, login, transcript: elsewhere }),
            /cannot be written \(ENOENT\)\. Nothing was started/,
        );
    });

    it("takes half an answer that speaks of a password for no question", async () => {
        const answer = { error_code: 0, data: "It was the right password: welcome" };
        const half = `\n${JSON.stringify(answer)}`.indexOf("password:") + "password:".length;
        const session = await openSession({ command: answering(answer, half), login });
        await session.close();
        assert.equal(readFileSync(join(folder, "next"), "utf8"), "quit");
    });

    it("is read through a line editor that draws the prompt and each letter again and again", async () => {
        const path = join(folder, "editor.js");
        writeFileSync(path, EDITOR);
        const session = await openSession({ command: [process.execPath, path], login, timeoutMs: 10_000 });
        assert.deepEqual(await session.quorumValues(), { user: 2, quorum: 3 });
        await session.close();
    });
});

/** A program with a prompt that answers, by Node's line editor, with every letter drawn anew, colours and all. */
const EDITOR = `
process.env.TERM = "xterm";
const answers = { login: { username: "admin", role: "admin" }, quorum: { user: 2, quorum: 3 } };
const prompt = "\\x1b[1maws-cloudhsm > \\x1b[0m";
const editor = require("node:readline").createInterface({ input: process.stdin, output: process.stdout, terminal: true, prompt });
process.stdin.on("keypress", () => editor.prompt(true));
const answer = (line) => {
    console.log(JSON.stringify({ error_code: 0, data: answers[line.split(" ")[0]] }, null, 2));
    editor.setPrompt(prompt);
    editor.prompt();
};
let asked;
editor.on("line", (line) => {
    if (line === "quit") process.exit();
    if (line.startsWith("login")) {
        asked = line;
        editor.setPrompt("Enter password:");
        editor.prompt();
    } else {
        answer(asked ?? line);
        asked = undefined;
    }
}).prompt();
`;
