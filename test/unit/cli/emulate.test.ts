/** Tests that an emulator says why it cannot start, and overwrites no existing cluster. */
import { readdirSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { expect, test } from "@jest/globals";
import { createProgram } from "../../../cli/commands";
import { runCommandLine } from "../../../cli/shared/command-line";
import { listen } from "../../../emulators/shared/listening";
import { useTemporaryFolders } from "../cleanup";

const createFolder = useTemporaryFolders();
const emulate = (...words: string[]) => runCommandLine(createProgram(), ["emulate", ...words]);

test("an existing cluster gets no new approvers", async () => {
    const folder = createFolder();
    writeFileSync(join(folder, "cluster.json"), "{}");
    await expect(emulate("cloudhsm-cli", "--directory", folder, "--approvers", "alice,bob")).rejects.toThrow(
        "already exists",
    );
    expect(readdirSync(folder)).toEqual(["cluster.json"]);
});

test("a port that is in use is named", async () => {
    const { port, close } = await listen(createServer());
    await expect(emulate("outscale", "--port", String(port)).finally(close)).rejects.toThrow(
        `Port ${port} is in use`,
    );
});
