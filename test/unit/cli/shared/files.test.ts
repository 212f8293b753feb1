/** Tests that a stream, which can be read only once, is not taken for the content of two flags. */
import { execFileSync } from "node:child_process";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "@jest/globals";
import { readText } from "../../../../cli/shared/files";
import { useTemporaryFolders } from "../../cleanup";

const createFolder = useTemporaryFolders();

test("a pipe is read again for the same flag, and refused for another", async () => {
    const pipe = join(createFolder(), "pipe");
    execFileSync("mkfifo", [pipe]);
    await Promise.all([writeFile(pipe, "[]"), readText(pipe, "--identities")]);
    expect(await readText(pipe, "--identities")).toBe("[]");
    await expect(readText(pipe, "--state")).rejects.toThrow("already read for --identities");
});
