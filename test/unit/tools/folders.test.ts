/** Checks that each folder of sources stays small enough to read at a glance. */
import { readdirSync } from "node:fs";
import { expect, test } from "@jest/globals";

test.each(["provider", "components", "workloads", "sdk", "cli", "policy", "emulators", "tools", "bench"])(
    "no folder of %s has more than 20 files",
    (top) => {
        const folders = readdirSync(top, { recursive: true, withFileTypes: true })
            .filter((entry) => entry.isFile())
            .map(({ parentPath }) => parentPath);
        const isCrowded = (folder: string) => folders.filter((each) => each === folder).length > 20;
        expect([...new Set(folders)].filter(isCrowded)).toEqual([]);
    },
);
