/** What `portcullis ssh` says if it has nowhere to put its sockets. */
import fs from "node:fs";
import os from "node:os";
import { afterEach, expect, jest, test } from "@jest/globals";
import { createPrivateFolder } from "../../../../cli/ssh/private-folder";
import { useEnvironment } from "../../cleanup";

const setVariable = useEnvironment();
afterEach(() => void jest.restoreAllMocks());

test("names each folder that it has tried once, with its error", () => {
    setVariable("XDG_RUNTIME_DIR", undefined);
    jest.spyOn(os, "tmpdir").mockReturnValue("/tmp");
    jest.spyOn(fs, "mkdtempSync").mockImplementation(() => {
        throw Object.assign(new Error("read-only"), { code: "EROFS" });
    });
    expect(createPrivateFolder).toThrow("can be created in /tmp (EROFS). Set TMPDIR to a writable folder");
});
