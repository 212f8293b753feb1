/** Asking whoever signs in: on a terminal of their own, by a program, and not at all where nobody is there. */
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Question } from "../../../cli/aws/sign-in/identity-provider";
import { SignInFailed } from "../../../cli/aws/sign-in/failure";
import { createPrompter } from "../../../cli/aws/credentials/prompter";
import { onTerminal } from "../../support/shared/terminal";

const PROGRAM = [
    process.execPath,
    "--require",
    "tsx/cjs",
    join(__dirname, "..", "..", "support", "aws", "sign-in", "asked-person.ts"),
];
const PASSWORD: Question = { kind: "password", text: "Password of ada" };

describe("asking whoever signs in", () => {
    const terminal = { cwd: process.cwd(), env: process.env };

    it("takes a password from the terminal, and does not show it", async () => {
        const answers = [["Password of ada: ", "correct horse"]] as const;
        const { stdout } = await onTerminal(PROGRAM, { ...terminal, answers });
        // What a provider writes into its code steers nothing.
        assert.match(stdout, /^Compare the code: \[8mAB \[0m-12\s*Password of ada: \s*It was answered\.\s*$/);
    });

    it("sends no empty answer anywhere", async () => {
        const { stdout } = await onTerminal(PROGRAM, { ...terminal, answers: [["Password of ada: ", ""]] });
        assert.match(stdout, /Refused: noTerminal/);
    });

    it("does not hang in the background, where the kernel stops whoever reads the terminal", async () => {
        // Job control puts what is started into a process group of its own, as Pulumi does with its plugins.
        const script = `set -m; ${PROGRAM.map((part) => `'${part}'`).join(" ")} & wait`;
        const { stdout } = await onTerminal(["/bin/sh", "-c", script], { ...terminal, answers: [] });
        assert.match(stdout, /Refused: noTerminal/);
    });

    it("does not hang where there is no terminal", async () => {
        const [command = "", ...args] = PROGRAM;
        const stdout = await new Promise<string>((resolve) => {
            // In a session of its own it has none, whatever this test was started on.
            execFile("setsid", ["--wait", command, ...args], { timeout: 30_000 }, (_error, text) => {
                resolve(text);
            });
        });
        assert.equal(stdout, "Refused: noTerminal\n");
    });

    describe("by a program", () => {
        let folder = "";
        before(() => {
            folder = mkdtempSync(join(tmpdir(), "askpass-"));
        });
        after(() => {
            rmSync(folder, { recursive: true, force: true });
        });
        const askBy = (script: string): Promise<string> => {
            const askpass = join(folder, "askpass");
            writeFileSync(askpass, `#!/bin/sh\n${script}\n`, { mode: 0o755 });
            return createPrompter({ askpass, environment: {} }).ask(PASSWORD);
        };
        const refusedAs = (reason: string, words: RegExp) => (error: unknown) =>
            error instanceof SignInFailed && error.reason === reason && words.test(error.message);

        it("hands it the question, and takes its answer without the line's end", async () => {
            assert.equal(
                await askBy(`[ "$1" = "Password of ada" ] && echo " correct  horse "`),
                " correct  horse ",
            );
        });

        it("takes no answer from one that fails, and does not repeat what it printed", async () => {
            await assert.rejects(
                askBy("echo horse; exit 1"),
                refusedAs("noTerminal", /^(?!.*horse)No password was given/),
            );
        });

        it("says that there is no such program", async () => {
            const person = createPrompter({ askpass: join(folder, "none"), environment: {} });
            await assert.rejects(person.ask(PASSWORD), refusedAs("settings", /cannot be run \(ENOENT\)/));
        });
    });
});
