/** Tests that `portcullis plugin` changes Pulumi.yaml only after a typed "yes", and only where the package is installed. */
import { mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, jest, test } from "@jest/globals";
import { pluginCommand } from "../../../../cli/plugin/command";
import { useTemporaryFolders } from "../../cleanup";
import { captureCommand } from "../shared/fake-processes";
import { mockTerminal } from "../shared/fake-terminal";

const PROJECT = "name: access\nruntime: nodejs\n";
const createFolder = useTemporaryFolders();
let folder: string;
const readProject = () => readFileSync(join(folder, "Pulumi.yaml"), "utf8");

function run(answer: string | undefined) {
    mockTerminal(createFolder(), () => answer);
    jest.spyOn(process, "cwd").mockReturnValue(folder);
    return captureCommand(() => pluginCommand().parseAsync([], { from: "user" }));
}

beforeEach(() => {
    folder = createFolder();
    writeFileSync(join(folder, "Pulumi.yaml"), PROJECT);
    mkdirSync(join(folder, "node_modules/pulumi-portcullis"), { recursive: true });
});
afterEach(() => void jest.restoreAllMocks());

test("yes enables the plugin", async () => {
    await run("yes");
    expect(readProject()).toContain("portcullis:plugin");
});

test.each(["no", "y", ""])("the answer %j changes nothing", async (answer) => {
    expect((await run(answer)).printed).toContain("Nothing was changed");
    expect(readProject()).toBe(PROJECT);
});

test("an interrupted question changes nothing", async () => {
    await expect(run(undefined)).rejects.toThrow("was not answered");
    expect(readProject()).toBe(PROJECT);
});

test("a project without the package is not changed", async () => {
    rmSync(join(folder, "node_modules"), { recursive: true });
    await expect(run("yes")).rejects.toThrow("is not installed");
    expect(readProject()).toBe(PROJECT);
});

test("a folder without a project is refused", async () => {
    folder = createFolder();
    await expect(run("yes")).rejects.toThrow("No Pulumi.yaml");
});

test("a library's copy under pnpm is named by a path without a version, or not at all", async () => {
    const modules = join(folder, "node_modules");
    rmSync(modules, { recursive: true });
    const store = join(modules, ".pnpm/platform@1.0.0/node_modules");
    for (const name of ["platform", "pulumi-portcullis", "../../node_modules"])
        mkdirSync(join(store, name), { recursive: true });
    symlinkSync(join(store, "platform"), join(modules, "platform"));
    writeFileSync(join(folder, "package.json"), '{"dependencies":{"platform":"1"}}');
    writeFileSync(join(store, "platform/package.json"), '{"dependencies":{"pulumi-portcullis":"*"}}');
    await expect(run("yes")).rejects.toThrow("Add it to the project's own dependencies");
    jest.restoreAllMocks();

    symlinkSync(join(store, "pulumi-portcullis"), join(modules, ".pnpm/node_modules/pulumi-portcullis"));
    await run("yes");
    expect(readProject()).toContain("path: node_modules/.pnpm/node_modules/pulumi-portcullis");
});
