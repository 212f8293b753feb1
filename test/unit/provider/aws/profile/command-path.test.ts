/** Tests that a profile's command still runs after an upgrade of Node.js or of the package. */
import { execFileSync } from "node:child_process";
import { mkdirSync, realpathSync, renameSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { beforeEach, expect, test } from "@jest/globals";
import { findWordProblem, formatCommandLine } from "../../../../../provider/aws/profile/command-line";
import { findCliCommand } from "../../../../../provider/aws/profile/command-path";
import { useEnvironment, useTemporaryFolders } from "../../../cleanup";

const createFolder = useTemporaryFolders();
const setVariable = useEnvironment();
let home: string;
beforeEach(() => {
    home = join(realpathSync(createFolder()), "Ada's home");
});

/** Writes a program that prints its path and arguments. */
function install(path: string): string {
    mkdirSync(dirname(join(home, path)), { recursive: true });
    writeFileSync(join(home, path), '#!/bin/sh\necho "$0" "$@"\n', { mode: 0o755 });
    return join(home, path);
}

async function buildLine(packageFolder: string, path: readonly string[]): Promise<string> {
    setVariable("PATH", path.map((folder) => join(home, folder)).join(":"));
    const running = {
        node: install("v20.1.0/bin/node"),
        packageFolder: dirname(install(`${packageFolder}/file`)),
    };
    const words = await findCliCommand(join(home, "shop-1.2.3"), running);
    expect(words.flatMap((word) => findWordProblem(word) ?? [])).toEqual([]);
    return formatCommandLine([...words, "credentials"]);
}

function run(line: string, path: string): string {
    const output = execFileSync("/bin/sh", ["-c", line], {
        env: { PATH: join(home, path) },
        encoding: "utf8",
    });
    return output.trim().replaceAll(`${home}/`, "");
}

test.each([
    [
        "shop-1.2.3/node_modules/pulumi-portcullis",
        "node shop-1.2.3/node_modules/pulumi-portcullis/dist/sdk/cli/main.js",
    ],
    ["v20.1.0/lib/node_modules/pulumi-portcullis", "portcullis"],
])("%s runs without its PATH, and after an upgrade", async (packageFolder, started) => {
    install("v20.1.0/bin/portcullis");
    const line = await buildLine(packageFolder, ["v20.1.0/bin"]);
    expect(run(line, "ide")).toBe(`v20.1.0/bin/${started} credentials`);
    renameSync(join(home, "v20.1.0"), join(home, "v22.0.0"));
    expect(run(line, "v22.0.0/bin")).toBe(`v22.0.0/bin/${started} credentials`);
});

test("a copy in npx's cache is refused, unless a global one can run in its place", async () => {
    const modules = ".npm/_npx/1a2b/node_modules";
    install(`${modules}/.bin/portcullis`);
    const build = () => buildLine(`${modules}/pulumi-portcullis`, [`${modules}/.bin`, "global"]);
    await expect(build()).rejects.toThrow("temporary copy");
    install("global/portcullis");
    expect(run(await build(), "ide")).toBe("global/portcullis credentials");
});
