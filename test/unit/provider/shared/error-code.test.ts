/** Each reason why a file cannot be used gets its own remedy. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { symlinkSync, writeFileSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, jest, test } from "@jest/globals";
import { reportFatalError } from "../../../../cli/shared/command-line";
import { LOCAL_FILES } from "../../../../cli/ssh/files/local";
import { adviseIfFileError, adviseOnFile } from "../../../../provider/shared/error-code";
import { wrapFileError } from "../../../../provider/shared/files/errors";
import { useTemporaryFolders } from "../../cleanup";

const createFolder = useTemporaryFolders();
const systemError = (code: string, syscall = "write") =>
    Object.assign(new Error(`${code}: it failed, ${syscall}`), { code, errno: -1, syscall });

test.each([
    ["missing/file", "Correct the path, or create the file or folder that is missing."],
    ["file/below", "Correct the path, which has a file where a folder must be."],
    [".", "Give the path of a file, not of a folder."],
    ["loop", "Correct the symbolic links in the path, which form a loop."],
    ["x".repeat(300), "Use a shorter path."],
])("advises on writing to %.20s", async (name, remedy) => {
    const folder = createFolder();
    writeFileSync(join(folder, "file"), "");
    symlinkSync("loop", join(folder, "loop"));
    const error = await writeFile(join(folder, name), "").catch((cause: unknown) => cause);
    expect(adviseOnFile(error)).toBe(remedy);
    expect(adviseIfFileError(error)).toBe(` ${remedy}`);
});

test.each([
    ["EACCES", "Correct its permissions, or those of its folder."],
    ["ENOSPC", "Free some space on that disk."],
    ["EROFS", "Use a path outside that read-only file system, or mount it for writing."],
    ["EIO", "Check the path, and the disk that it is on."],
])("a profile's file that fails with %s gets its remedy, and no argument's name", (code, remedy) => {
    expect(wrapFileError("/home/ada/.aws/config", "written", systemError(code))).toMatchObject({
        message: `The file /home/ada/.aws/config cannot be written (${code}). ${remedy}`,
    });
});

test("a missing program, a refused port and a bug get no advice about files", async () => {
    const [notFound]: unknown[] = await once(spawn(join(createFolder(), "missing")), "error");
    const errors = [notFound, systemError("EACCES", "listen"), new TypeError("x"), "text", undefined];
    expect(errors.map(adviseIfFileError)).toEqual(["", "", "", "", ""]);
});

test("a command adds the remedy to a file's error that it has not explained", () => {
    const write = jest.spyOn(process.stderr, "write").mockReturnValue(true);
    reportFatalError(systemError("ENOSPC"));
    const [[line] = []] = write.mock.calls;
    write.mockRestore();
    process.exitCode = undefined;
    expect(line).toContain(" ENOSPC: it failed, write. Free some space on that disk.\n");
});

test("`portcullis ssh copy` advises on a file of this machine", async () => {
    await expect(LOCAL_FILES.list(__filename)).rejects.toThrow(
        "cannot be listed (ENOTDIR). Correct the path, which has a file where a folder must be.",
    );
});
