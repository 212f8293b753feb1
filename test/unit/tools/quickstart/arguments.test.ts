/** What the quickstart is asked to do, and what it answers at once. */
import { describe, expect, test } from "@jest/globals";
import { HELP, OUTSCALE_COMMANDS, parseArguments } from "../../../../tools/quickstart/arguments";

const parse = (...words: string[]) => parseArguments(words, {});

test("shows, and keeps what it made where that is said", () => {
    expect(parse()).toEqual({ kind: "quickstart", keep: false });
    expect(parse("--keep")).toEqual({ kind: "quickstart", keep: true });
});

test("notices --keep where npm took it for itself", () => {
    expect(parseArguments([], { npm_config_keep: "true" })).toEqual({ kind: "quickstart", keep: true });
    expect(parseArguments([], { npm_config_keep: "" })).toEqual({ kind: "quickstart", keep: false });
});

test("a command on what was kept is no new show, whatever else is said", () => {
    for (const command of OUTSCALE_COMMANDS) {
        expect(parse(command)).toEqual({ kind: "command", command });
        expect(parseArguments([command], { npm_config_keep: "true" })).toEqual({ kind: "command", command });
    }
});

describe("refuses", () => {
    test.each([
        ["--bogus", "Unknown option: --bogus. See: npm run quickstart -- --help"],
        ["previev", "Unknown command: previev. See: npm run quickstart -- --help"],
    ])("%s", (word, message) => {
        expect(() => parse(word)).toThrow(message);
        expect(() => parse("--keep", word)).toThrow(message);
        expect(() => parse("--help", word)).toThrow(message);
    });

    test("two commands at once", () => {
        expect(() => parse("preview", "up")).toThrow("One command at a time: preview or up.");
    });

    test.each([
        ["ssh vault", "One quickstart at a time: ssh or vault."],
        ["vault recover", "`recover` is only for the OUTSCALE quickstart."],
        ["vualt", "Quickstarts: outscale, ssh, credentials, vault, gateway, cloudhsm."],
    ])("%s", (words, message) => {
        expect(() => parse(...words.split(" "))).toThrow(message);
    });
});

test("the help names every command, and fits a terminal of 80 columns", () => {
    expect(parse("--help")).toEqual({ kind: "help" });
    expect(parse("-h")).toEqual({ kind: "help" });
    for (const command of OUTSCALE_COMMANDS) expect(HELP).toContain(`npm run quickstart ${command} `);
    for (const name of ["ssh", "credentials", "vault", "gateway", "cloudhsm"])
        expect(HELP).toContain(`npm run quickstart ${name} `);
    for (const line of HELP.split("\n")) expect(line.length).toBeLessThanOrEqual(80);
});
