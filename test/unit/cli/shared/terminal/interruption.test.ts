/** Ctrl-C at a prompt, on a real terminal. */
import { expect, test } from "@jest/globals";
import { onTerminal } from "../../../../support/shared/terminal";

test.each([true, false])(
    "ends the command and signals its caller, with echo on again (hidden: %s)",
    async (isHidden) => {
        const program = `process.on("SIGINT", () => {});
        require("./cli/shared/terminal/questions.ts").ask("Answer: ", ${String(isHidden)}, "Advice.").catch(console.log)`;
        const caller =
            'trap "echo signalled" INT; "$0" -r tsx/cjs -e "$1"; echo "code $?"; stty -a </dev/tty';
        const { stdout } = await onTerminal(["/bin/sh", "-c", caller, process.execPath, program], {
            cwd: ".",
            env: process.env,
            answers: [["Answer: ", "\x03"]],
        });
        expect(stdout).toMatch(/^Answer: \s+signalled\s+code 130\s[^]*\sicanon\s[^]*\becho\s/);
        expect(stdout).not.toMatch(/-echo\s/);
    },
    60_000,
);
