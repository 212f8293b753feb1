/** The build's check of licences, and its notices, for a program that imports one made-up library. */
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterAll, expect, test } from "@jest/globals";

const root = mkdtempSync(join(tmpdir(), "portcullis-licenses-"));
afterAll(() => {
    rmSync(root, { recursive: true });
});

const BUILD = `
import { bundleProgram } from ${JSON.stringify(resolve("tools/bundle-common.mjs"))};
import { writeNotices } from ${JSON.stringify(resolve("tools/bundle-licenses.mjs"))};
await bundleProgram("main.js", "dist/vendor/program.js");
writeNotices();`;
const CODE = "console.log(1);";
const LICENSE = "The terms.";
const MIT = { license: "MIT" };

function bundle(manifest: object, files: Readonly<Record<string, string>>, name = "@acme/pad") {
    const cwd = mkdtempSync(join(root, "project-"));
    const library = join(cwd, "node_modules", name);
    mkdirSync(library, { recursive: true });
    const all = {
        "package.json": JSON.stringify({ version: "1.2.3", ...manifest }),
        "index.js": CODE,
        ...files,
    };
    for (const [file, text] of Object.entries(all)) writeFileSync(join(library, file), text);
    writeFileSync(join(cwd, "main.js"), `require("${name}");`);
    const result = spawnSync(process.execPath, ["--input-type=module", "-e", BUILD], {
        cwd,
        encoding: "utf8",
    });
    return { ...result, read: (file: string) => readFileSync(join(cwd, "dist", file), "utf8") };
}

test("the notices have the version, licence, NOTICE file and copyright comments, and the bundle only the licence", () => {
    const { read } = bundle(MIT, {
        LICENSE,
        NOTICE: "Made at Acme.",
        "index.js": `// Copyright Ann\n${CODE}`,
    });
    expect(read("THIRD-PARTY-NOTICES.txt")).toContain(
        "@acme/pad@1.2.3 (MIT)\n\nThe terms.\n\n// Copyright Ann\n\nMade at Acme.\n",
    );
    expect(read("vendor/versions.txt")).toBe("@acme/pad@1.2.3\n");
    expect(JSON.parse(read("vendor/sbom.cdx.json"))).toMatchObject({
        bomFormat: "CycloneDX",
        components: [{ purl: "pkg:npm/%40acme/pad@1.2.3", licenses: [{ license: { id: "MIT" } }] }],
    });
    expect(read("vendor/program.js")).toContain("/*!\n@acme/pad:\n\nThe terms.\n*/\n");
});

test("a library under Apache's licence gets its full text, even without the file", () => {
    const notices = bundle({ license: "Apache-2.0" }, {}).read("THIRD-PARTY-NOTICES.txt");
    expect(notices).toMatch(/Apache License[^]*Redistribution[^]*END OF TERMS AND CONDITIONS\n$/);
});

test.each<[string, object, Record<string, string>]>([
    ["its licence (LGPL-3.0+)", { license: "LGPL-3.0+" }, { LICENSE }],
    ["its licence (MIT AND GPL-2.0)", { licenses: [{ type: "MIT" }, { type: "GPL-2.0" }] }, { LICENSE }],
    ["its licence (unknown)", {}, { LICENSE }],
    ["it has no licence file", MIT, {}],
    ["contains copies of inner.", MIT, { LICENSE, "index.js": `//#region node_modules/inner/a.js\n${CODE}` }],
    [
        "contains copies of @in/map.",
        MIT,
        { LICENSE, "index.js.map": '{"sources":["../node_modules/@in/map/a.js"]}' },
    ],
])("the build fails: %s", (reason, manifest, files) => {
    const { status, stderr } = bundle(manifest, files);
    expect(status).toBe(1);
    expect(stderr).toContain("@acme/pad@1.2.3 cannot be bundled");
    expect(stderr).toContain(reason);
});

test("the build fails for a licence that a library is known not to declare", () => {
    expect(bundle(MIT, { LICENSE }, "tldts").stderr).toContain("cannot be bundled: its licence (MPL-2.0");
});
