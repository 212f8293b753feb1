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
