/** How the emulated CLI takes a line apart. */
import { describe, expect, it } from "@jest/globals";
import * as fc from "fast-check";
import { parseFlags, splitWords } from "../../../../emulators/cloudhsm/command-line";

describe("words of a line", () => {
    it.each([
        ["user list", ["user", "list"]],
        ["  login   --username 'a b' ", ["login", "--username", "a b"]],
        [`x "a \\"b\\"" c\\ d ''`, ["x", `a "b"`, "c d", ""]],
        ["", []],
        ["user 'open", undefined],
    ])("%j", (line, words) => {
        expect(splitWords(line)).toEqual(words);
    });

    it("are those that were quoted", async () => {
        const quoted = (word: string): string => `'${word.replaceAll("'", `'"'"'`)}'`;
        await fc.assert(
            fc.property(fc.array(fc.string()), (words) => {
                expect(splitWords(words.map(quoted).join(" "))).toEqual(words);
            }),
        );
    });
});

describe("flags", () => {
    const shape = { role: { isRequired: true, values: ["admin"] }, token: { isRequired: false } };
    it.each([
        [["--role", "admin"], { role: "admin" }],
        [["--token=a=b", "--role=admin"], { role: "admin", token: "a=b" }],
        [["--token", "t"], "error: the following required arguments were not provided: --role"],
        [["--role", "other"], "error: invalid value 'other' for '--role'"],
        [["--role"], "error: a value is required for '--role' but none was supplied"],
        [["--role", "admin", "--role", "admin"], "error: unexpected argument '--role' found"],
        [["admin"], "error: unexpected argument 'admin' found"],
        [["--toString", "x"], "error: unexpected argument '--toString' found"],
    ])("%j", (words, flags) => {
        expect(parseFlags(shape, words)).toEqual(flags);
    });
});
