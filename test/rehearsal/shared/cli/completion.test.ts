/** `portcullis completion`: what real shells make of a tab, typed on a terminal. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, it } from "mocha";
import { runPortcullis } from "../../../support/shared/portcullis";
import { foundOrSkip } from "../../../support/shared/skip";
import { findShell, SHELLS, type ShellName } from "../../../support/shared/shells";
import { onTerminal } from "../../../support/shared/terminal";

interface Session {
    /** Loads the script as `completion` in its folder, and shows the words that the command is called with. */
    readonly settings: readonly [file: string, text: string];
    /** What follows the shell's name. */
    readonly options: string;
}

const ECHO = `portcullis() { printf '<%s>' "$@"; echo; }`;
const SESSIONS: Readonly<Record<ShellName, Session>> = {
    bash: {
        settings: ["bashrc", `source completion\n${ECHO}\nPS1='ready '\n`],
        options: "--noprofile --rcfile bashrc -i",
    },
    zsh: {
        settings: [
            ".zshrc",
            `autoload -Uz compinit && compinit -u -D\nsource completion\n${ECHO}\nPS1='ready '\n`,
        ],
        options: "-i",
    },
    fish: {
        settings: [
            "config.fish",
            "source completion\nfunction portcullis; printf '<%s>' $argv; echo; end\nfunction fish_prompt; echo -n 'ready '; end\n",
        ],
        options: "--no-config -C 'source config.fish' -i",
    },
};

describe("portcullis completion", () => {
    let folder = "";
    before(() => {
        folder = mkdtempSync(join(tmpdir(), "completion-"));
        writeFileSync(join(folder, "state.json"), "{}");
    });
    after(() => {
        rmSync(folder, { recursive: true, force: true });
    });

    for (const name of SHELLS) {
        const { settings, options } = SESSIONS[name];
        it(`completes commands, options, their values and files in ${name}`, async function () {
            this.timeout(5 * 60_000);
            const shell = foundOrSkip(this, await findShell(name));
            const { code, out, err } = await runPortcullis(["completion", name], { directory: folder });
            assert.equal(code, 0, err);
            writeFileSync(join(folder, "completion"), out);
            writeFileSync(join(folder, settings[0]), shell.settings + settings[1]);
            const typed = [
                ["portcullis acc\texp\t--sta\tsta\t", "<access><explain><--state><state.json>"],
                [
                    "portcullis emu\tout\t--default-r\tworld\t",
                    "<emulate><outscale><--default-rules><world-only>",
                ],
                ["portcullis help fl\tman\t", "<help><fleet><manifests>"],
            ] as const;
            const { stdout } = await onTerminal(
                ["/bin/sh", "-c", `exec ${shell.command} ${options} </dev/tty`],
                {
                    cwd: folder,
                    env: { PATH: process.env.PATH, HOME: folder, TERM: "xterm" },
                    answers: [...typed.map(([words]) => words), "exit"].map((words, index) => [
                        typed[index - 1]?.[1] ?? "ready ",
                        words,
                    ]),
                },
            );
            for (const [, words] of typed) assert.ok(stdout.includes(words), `${words} is not in ${stdout}`);
        });
    }
});
