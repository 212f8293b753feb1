/** Tests what is never typed into the CloudHSM CLI, on a scripted terminal. */
import { readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, jest, test } from "@jest/globals";
import { CliProcess } from "../../../../../provider/cloudhsm/cli/cli-process";
import { createSession } from "../../../../../provider/cloudhsm/cli/session";
import { openTranscript } from "../../../../../provider/cloudhsm/cli/transcript";
import { connectHsm } from "../../../../../provider/cloudhsm/connect";
import { useTemporaryFolders } from "../../../cleanup";

const PASSWORD = "correct-horse-9";
const PROMPT = "\nEnter password: ";
const createFolder = useTemporaryFolders();
afterEach(() => {
    jest.restoreAllMocks();
});

function scriptCli(...outputs: readonly string[]) {
    const typed: string[] = [];
    const terminal = {
        type: (line: string) => Promise.resolve(outputs[typed.push(line) - 1] ?? ""),
        end: () => Promise.resolve(),
    };
    // The constructor is private, and `start` would need a real terminal.
    return { typed, cli: Reflect.construct(CliProcess, [terminal, [], createFolder()]) as CliProcess };
}

test.each([
    ["two words", PASSWORD, "two words"],
    ["bob", "two\nlines", "control characters"],
    ["bob", "", "password"],
])("types nothing for the user %j with the password %j", async (username, password, reason) => {
    const { cli, typed } = scriptCli();
    await expect(
        createSession(cli, "admin").run({ action: "createUser", username, role: "admin" }, { password }),
    ).rejects.toThrow(reason);
    expect(typed).toEqual([]);
});

test.each([
    ["", 0],
    [PASSWORD, 2],
])("types the password %j at most %i times", async (password, count) => {
    const { cli, typed } = scriptCli(PROMPT, PROMPT, PROMPT);
    await expect(cli.runCommand("log in", ["login"], password)).rejects.toThrow("password");
    expect(typed.slice(1)).toHaveLength(count);
});

test("does not take an unknown response for success", async () => {
    await expect(scriptCli("Segmentation fault").cli.runCommand("delete the user", ["user"])).rejects.toThrow(
        "delete the user",
    );
});

test("tries a wrong password once in a run, because the HSMs lock the user, and does not show it", async () => {
    const { cli, typed } = scriptCli(
        PROMPT,
        `\n${JSON.stringify({ error_code: 1, data: `Login failed: ${PASSWORD}` }, null, 2)}\naws-cloudhsm > `,
    );
    jest.spyOn(CliProcess, "start").mockResolvedValue(cli);
    const settings = join(createFolder(), "settings.json");
    writeFileSync(settings, JSON.stringify({ username: "admin", password: PASSWORD }), { mode: 0o600 });
    const client = connectHsm(() => undefined, { PORTCULLIS_CLOUDHSM: settings });
    await expect(client.open("cluster-likphkxygsn")).rejects.toThrow("Login failed: [password]");
    await expect(client.open("cluster-likphkxygsn")).rejects.toThrow("Login failed: [password]");
    expect(typed).toEqual(["login --username admin --role admin", PASSWORD]);
});

test("does not take an unknown list of users for an empty one", async () => {
    const { cli } = scriptCli('{ "error_code": 0, "data": {} }');
    await expect(createSession(cli, "admin").users()).rejects.toThrow("undocumented format");
});

test("keeps a transcript private, and without passwords", () => {
    const path = join(createFolder(), "transcript");
    openTranscript(path, [PASSWORD])(`echoed ${PASSWORD}`);
    expect(readFileSync(path, "utf8")).toContain("echoed [password]");
    expect(statSync(path).mode & 0o777).toBe(0o600);
});
