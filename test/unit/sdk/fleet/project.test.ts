/** Tests that a fleet whose project lacks Pulumi's SDK is refused before any account starts. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "@jest/globals";
import { openProject } from "../../../../sdk/fleet/project";
import { useTemporaryFolders } from "../../cleanup";

const createFolder = useTemporaryFolders();

test("a program needs the SDK in the project, whether it is a function or a module", async () => {
    const workDir = createFolder();
    writeFileSync(join(workDir, "Pulumi.yaml"), "name: accounts\n");
    await expect(openProject({ workDir }, () => Promise.resolve())).rejects.toThrow("@pulumi/pulumi");
    await expect(openProject({ workDir, program: join(workDir, "index.js") })).rejects.toThrow(
        "@pulumi/pulumi",
    );
});

test.each([
    ["Pulumi.yaml", "name: a\nconfig: { size: { type: string } }", "Pulumi.<stack>.yaml"],
    ["Pulumi.yml", "name: a\nstackConfigDir: stacks", join("stacks", "Pulumi.<stack>.yml")],
    ["Pulumi.json", '{ "name": "a", "config": "old" }', join("old", "Pulumi.<stack>.json")],
])("finds the stacks' files where Pulumi does: %s", async (name, text, stackFile) => {
    const workDir = createFolder();
    writeFileSync(join(workDir, name), text);
    expect(await openProject({ workDir })).toEqual({ workDir, name: "a", stackFile });
});
