/** The help of every command, and what the command line refuses. */
import { describe, expect, jest, test } from "@jest/globals";
import { FLAGS, SWITCHES, parseFlags, buildRequest } from "../../../cli/aws/credentials/flags";
import { formatCredentialsHelp } from "../../../cli/aws/credentials/help";
import { createProgram, runProgram } from "../../../cli/commands";
import {
    flattenCommands,
    renderHelp,
    getCommandPath,
    runCommandLine,
} from "../../../cli/shared/command-line";
import { withAdvice } from "../../support/shared/advice";

const helps = flattenCommands(createProgram()).map((command) => ({
    path: getCommandPath(command),
    command,
    text: renderHelp(command),
}));

/** The commands of a help's examples, as a shell would call this program. */
function examplesIn(text: string): readonly string[][] {
    const [, lines = ""] = /\nExamples?:\n((?: .*\n)+)/.exec(text) ?? [];
    return lines
        .replaceAll(/\\\n */g, "")
        .trim()
        .split(/\n| \| /)
        .map((line) => line.trim().replace(/ [<>].*/, ""))
        .filter((line) => line.startsWith("portcullis "))
        .map((line) => (line.match(/(?:"[^"]*"|'[^']*'|[^\s"'])+/g) ?? []).slice(1))
        .map((words) => words.map((word) => word.replaceAll(/["']/g, "")));
}

/** What is called, with nothing done. */
async function called(words: readonly string[]): Promise<string> {
    const program = createProgram();
    let path = "";
    for (const command of flattenCommands(program).filter(({ commands }) => commands.length === 0)) {
        command.action(() => {
            path = getCommandPath(command);
        });
    }
    await runCommandLine(program, [...words]);
    return path;
}

describe.each(helps)("the help of $path", ({ command, text }) => {
    test("fits a terminal of 80 columns", () => {
        expect(text.split("\n").filter((line) => line.length > 80)).toEqual([]);
    });

    test("marks what is required", () => {
        for (const { long, mandatory } of command.options) {
            const [, about = ""] = new RegExp(`\\n  ${long ?? ""} ([^]*?)\\n(?=  -|\\n)`).exec(text) ?? [];
            expect([long, /\(required/.test(about)]).toEqual([long, mandatory]);
        }
    });

    test("has examples that can be typed", async () => {
        const examples = examplesIn(text);
        withAdvice(`Add an example to the help of "${getCommandPath(command)}", in its command.ts.`, () => {
            expect(examples).not.toEqual([]);
        });
        for (const words of examples) {
            if (words[0] === "credentials") {
                const asked = parseFlags(words.slice(1));
                if (asked.positionals.length === 0) buildRequest(asked, undefined);
            } else {
                expect(`portcullis ${words.join(" ")}`).toContain(await called(words));
            }
        }
    });
});

test("the help of credentials has every option, and is the same by either way", () => {
    const text = formatCredentialsHelp();
    for (const name of Object.keys({ ...FLAGS, ...SWITCHES })) expect(text).toContain(`--${name}`);
    expect(text).toBe(helps.find(({ path }) => path === "portcullis credentials")?.text);
});

test("all commands print JSON, but those that print for shells and people", () => {
    const without = helps.filter(
        ({ command: { commands, options } }) =>
            commands.length === 0 && !options.some(({ long }) => long === "--json"),
    );
    withAdvice(
        `Give the command a --json flag. If it prints only for shells or people, list it in ${__filename}.`,
        () => {
            expect(without.map(({ path }) => path.replace("portcullis ", ""))).toEqual([
                "ssh with",
                "completion",
                "help",
            ]);
        },
    );
});

test("the variables of options have their names", () => {
    const named = helps.flatMap(({ command }) =>
        command.options.filter(({ envVar }) => envVar !== undefined),
    );
    expect(named.length).toBeGreaterThan(20);
    for (const { long, envVar } of named) {
        const name = long?.slice(2).replaceAll("-", "_").toUpperCase() ?? "";
        expect(envVar).toBe(`PORTCULLIS_SNAPSHOT_${name}`);
    }
});

test.each<[string, string]>([
    ["comment", "Missing: --stack <name>."],
    ["comment --stak prod", "Unknown: --stak. Missing: --stack <name>."],
    ["propose", "Missing: <file>, --policy <file>, --cluster <id> and --requester <name>."],
    ["propose a.json --policy -", "Missing: --cluster <id> and --requester <name>."],
    ["fleet up", "Missing: <file>."],
    ["fleet up a.yaml --retires 3", "Unknown option '--retires' (Did you mean --retries?)"],
    ["acces", "Unknown command 'acces' (Did you mean access?)"],
    ["emulate sts --config a --port x", "argument 'x' is invalid. It must be a whole number."],
    ["comment --stack a --outcome good", "is invalid. Allowed choices are success, failure."],
])("`portcullis %s` is refused", async (line, message) => {
    const refused = called(line.split(" "));
    await expect(refused).rejects.toThrow(message);
    await expect(refused).rejects.toThrow(/\nSee `portcullis[a-z ]* --help`\.$/);
});

test.each([
    ["approve a.json --tokens 10", "from 1 to 9"],
    ["approve a.json --trust-policy abc", "64 hexadecimal digits"],
    ["emulate cloudhsm-cli --approvers alice,alice", "two or more names"],
    ["emulate cloudhsm-cli --approvers alice,admin", "other than admin"],
    ["emulate cloudhsm-cli --hsms three", "Use a number"],
    ["emulate outscale --throttle 2", "from 0 to 1"],
    ["fleet up a.yaml --retries many", "a whole number of at least 0"],
    ["ssh exec --jobs 0 secret true", "from 1 to 9999"],
    ["ssh exec --connect-timeout soon secret true", "Invalid duration"],
    ["snapshot prune --keep-last 0", "at least 1"],
])("`portcullis %s` has an invalid value", async (line, reason) => {
    await expect(called(line.split(" "))).rejects.toThrow(reason);
});

test("`help` finds commands at any depth", async () => {
    const exit = jest.spyOn(process, "exit").mockImplementation((code) => {
        throw new Error(`exit ${code}`);
    });
    const shown = async (...words: readonly string[]): Promise<string> => {
        const program = createProgram();
        const texts: string[] = [];
        for (const command of flattenCommands(program)) {
            command.configureOutput({ writeOut: (text) => texts.push(text) });
        }
        await expect(runCommandLine(program, ["help", ...words])).rejects.toThrow("exit 0");
        return texts.join("");
    };
    try {
        expect(await shown("access", "explain")).toMatch(/^Usage: portcullis access explain /);
        expect(await shown()).toMatch(/^Usage: portcullis \[options\] \[command\]/);
        await expect(runCommandLine(createProgram(), ["help", "explain"])).rejects.toThrow(
            "Unknown command 'explain'",
        );
    } finally {
        exit.mockRestore();
    }
});

test("`login` points to `credentials`", async () => {
    const { argv } = process;
    process.argv = ["node", "portcullis", "login"];
    const running = runProgram();
    process.argv = argv;
    await expect(running).rejects.toThrow("`portcullis credentials` signs in");
});
