/** A profile's command on Windows and macOS, with those systems' paths. */
import { expect, test } from "@jest/globals";
import { checkCommandOnMachine } from "../../../../../provider/aws/profile/machine";
import { chooseWindowsCommand, shortenPath } from "../../../../../provider/aws/profile/command-path";
import { findQuotingProblem, formatCommandLine } from "../../../../../provider/aws/profile/command-line";
import type { Machine } from "../../../../../provider/shared/files/find-program";

const NODE = "C:\\Program Files\\nodejs\\node.exe";
const NPM = "C:\\Users\\ada\\AppData\\Roaming\\npm";
const MAIN = `${NPM}\\node_modules\\pulumi-portcullis\\dist\\sdk\\cli\\main.js`;
const windows: Machine = {
    platform: "win32",
    path: `C:\\Windows;;"C:\\Program Files\\nodejs\\";${NPM}`,
    exists: (file) => [NODE, MAIN, `${NPM}\\portcullis.cmd`].includes(file),
};
const mac: Machine = { platform: "darwin", path: "/opt/homebrew/bin", exists: () => true };

const SHORT_NAMES: Record<string, string> = {
    "Program Files": "PROGRA~1",
    "Ada Lovelace": "ADALOV~1",
    José: "JOS~1",
    node_modules: "NODE_M~1",
};
const shorten = (path: string) =>
    shortenPath(path, "win32", (long) => long.replaceAll(/[^\\]+/g, (part) => SHORT_NAMES[part] ?? part));

test.each(["Ada Lovelace", "José"])("the home of %s needs no quotes, with or without short names", (user) => {
    const script = MAIN.replace("ada", user);
    const machine = {
        ...windows,
        path: windows.path.replace("ada", user),
        exists: (file: string) => windows.exists(file.replace(user, "ada")),
    };
    expect(chooseWindowsCommand(NODE, script, machine, shorten)).toEqual([
        "C:\\PROGRA~1\\nodejs\\node.exe",
        MAIN.replace("ada", SHORT_NAMES[user] ?? ""),
    ]);
    expect(chooseWindowsCommand(NODE, script, machine, String)).toEqual(["portcullis.cmd"]);
});

test("a name on PATH stands only for the same installation, and quotes get a warning", () => {
    expect(chooseWindowsCommand(NODE, MAIN, windows, String)).toEqual(["node.exe", MAIN]);
    const other = ["D:\\my tools\\node.exe", "D:\\my project\\main.js"] as const;
    expect(chooseWindowsCommand(...other, windows, shorten)).toEqual(other);
    expect(findQuotingProblem(formatCommandLine(other, "win32"), "win32")).toContain("Pulumi");
    expect(findQuotingProblem('"/my tools/node"', "darwin")).toBeUndefined();
});

test("npm's script is refused on Windows, with a command that is accepted", () => {
    const [failure] = checkCommandOnMachine({ program: ["portcullis"], files: {} }, windows);
    expect(failure?.reason).toContain(`set it to ${JSON.stringify(["node.exe", MAIN])}`);
    expect(checkCommandOnMachine({ program: ["node.exe", MAIN], files: {} }, windows)).toEqual([]);
    expect(checkCommandOnMachine({ program: ["portcullis"], files: {} }, mac)).toEqual([]);
});

test.each([
    [[NODE, "C:\\Users\\José\\main.js"], {}, "command"],
    [[NODE], { askpass: "C:\\bin\\ask.CMD" }, "askpass"],
    [[NODE], { caFile: "C:\\a^b\\ca.pem" }, "caFile"],
])("%j with %j is refused on Windows", (program, files, property) => {
    expect(checkCommandOnMachine({ program, files }, windows)).toMatchObject([{ property }]);
});
