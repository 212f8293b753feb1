/** The reader of users' files: encodings, line ends, and files that are no text. */
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "@jest/globals";
import { readFileTextAsync, readFileText } from "../../../../../provider/shared/input/file-text";
import { anyEncodingFormat, changeFile } from "../../../../../provider/shared/files/store";
import { LIMITS, type Limit } from "../../../../../provider/shared/input/limits";
import { SAVED_FORMS } from "../../../../support/shared/releases/saved-forms";

const folder = mkdtempSync(join(tmpdir(), "portcullis-text-"));
const file = join(folder, "file");
afterAll(() => {
    rmSync(folder, { recursive: true });
});

const TEXT = "name: Zoë\nsign: € 🔑\n";
const NOT_UTF8 = {
    "Latin-1": Buffer.from("name: Zoë\n", "latin1"),
    "UTF-16 without a mark": Buffer.from("name: Zoe\n", "utf16le"),
    "UTF-16 that is appended to UTF-8": Buffer.concat([Buffer.from(TEXT), Buffer.from("a: b", "utf16le")]),
};

describe.each([
    [
        "readFileText",
        (path: string, limit?: Limit) => Promise.resolve().then(() => readFileText(path, limit)),
    ],
    ["readFileTextAsync", readFileTextAsync],
])("%s", (_name, read) => {
    test.each(Object.entries(SAVED_FORMS))("decodes %s", async (_form, save) => {
        writeFileSync(file, save(TEXT));
        expect(await read(file)).toBe(TEXT);
    });

    test("takes CR for a line end", async () => {
        writeFileSync(file, "a\rb\r");
        expect(await read(file)).toBe("a\nb\n");
    });

    test.each(Object.entries(NOT_UTF8))("refuses %s, and names the cause", async (_form, bytes) => {
        writeFileSync(file, bytes);
        await expect(read(file)).rejects.toThrow(/is not UTF-8.*Latin-1.*PowerShell\. Save it as UTF-8/);
    });

    test("leaves DER as it is, and reads PEM beside a comment in Latin-1", async () => {
        writeFileSync(file, "0\x82\x02\r\n\xff", "latin1");
        expect(await read(file, LIMITS.pem)).toBe("0\x82\x02\r\n\xff");
        writeFileSync(file, "# caf\xe9\r\n-----BEGIN", "latin1");
        expect(await read(file, LIMITS.pem)).toBe("# caf\uFFFD\n-----BEGIN");
    });

    test("reads up to the limit, and no further", async () => {
        writeFileSync(file, "\n".repeat(LIMITS.yaml.bytes));
        expect((await read(file, LIMITS.yaml)).length).toBe(LIMITS.yaml.bytes);
        writeFileSync(file, "\n".repeat(LIMITS.yaml.bytes + 1));
        await expect(read(file, LIMITS.yaml)).rejects.toThrow("is larger than 4 MB, the limit for YAML");
    });

    const testWithDevice = existsSync("/dev/zero") ? test : test.skip;
    testWithDevice("stops on a device without an end (needs /dev/zero)", async () => {
        await expect(read("/dev/zero")).rejects.toThrow("is larger than 16 MB");
    });
});

const clock = { now: () => new Date(), sleep: () => Promise.resolve() };
const append = (text = "") => ({ text: `${text}more\n`, write: [], remove: [], result: text });

test.each(Object.entries(SAVED_FORMS))("a changed file stays in %s", async (_form, save) => {
    writeFileSync(file, save(TEXT));
    expect(await changeFile(file, clock, append, anyEncodingFormat(LIMITS.settings))).toBe(TEXT);
    expect(readFileSync(file)).toEqual(save(`${TEXT}more\n`));
});

test.each(Object.entries(NOT_UTF8))("a file in %s is not changed", async (_form, bytes) => {
    writeFileSync(file, bytes);
    for (const format of [undefined, anyEncodingFormat(LIMITS.settings)])
        await expect(changeFile(file, clock, append, format)).rejects.toThrow("is not UTF-8");
    expect(readFileSync(file)).toEqual(bytes);
});
