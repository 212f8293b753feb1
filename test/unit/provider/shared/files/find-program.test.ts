/** No program is taken from the current folder. */
import { spawnSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { expect, test } from "@jest/globals";
import { runSigningProgram } from "../../../../../cli/pki/signing/signing-program";
import { findProgram, resolveProgram } from "../../../../../provider/shared/files/find-program";
import { useEnvironment, useTemporaryFolders } from "../../../cleanup";

const createFolder = useTemporaryFolders();
const setVariable = useEnvironment();

test.each([
    ["win32", ';.;bin;C:;"C:\\Git tools"', "ssh-keygen", "C:\\Git tools\\ssh-keygen.exe"],
    ["win32", "C:\\Windows", "rundll32.exe", "C:\\Windows\\rundll32.exe"],
    ["win32", ".", "ssh", undefined],
    ["win32", "", ".\\ask.exe", ".\\ask.exe"],
    ["linux", ":.:bin:/usr/bin", "ssh", "/usr/bin/ssh"],
    ["linux", "/usr/bin", "./bao", "./bao"],
] as const)("on %s with PATH %s, %s is %s", (platform, path, name, expected) => {
    expect(findProgram(name, { platform, path, exists: (file) => !file.endsWith(".com") })).toBe(expected);
});

test("a folder and a file that is not executable are skipped", () => {
    const [first, second] = [createFolder(), createFolder()];
    mkdirSync(join(first, "sh"));
    writeFileSync(join(second, "sh"), "");
    expect(spawnSync(resolveProgram("sh", `${first}:${second}:/bin`), ["-c", "exit 7"]).status).toBe(7);
});

test("a signing program that only the checkout has counts as missing", async () => {
    const folder = createFolder();
    writeFileSync(join(folder, "ssh-keygen"), "#!/bin/sh\n", { mode: 0o755 });
    setVariable("PATH", relative(".", folder));
    await expect(runSigningProgram("ssh-keygen", [], {})).rejects.toMatchObject({ code: "ENOENT" });
});

test("no source starts a program by a bare name", () => {
    const files = ["cli", "components", "provider", "sdk"].flatMap((folder) =>
        readdirSync(folder, { recursive: true, encoding: "utf8" }).map((name) => join(folder, name)),
    );
    const bareName = /\b(spawn|execFile)(Sync|\))?\(\s*"\w/;
    expect(files.filter((file) => file.endsWith(".ts") && bareName.test(readFileSync(file, "utf8")))).toEqual(
        [],
    );
});
