/** Installs the package as `npm pack` ships it. */
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { before } from "mocha";
import { z } from "zod";

const pack = z.object({ filename: z.string(), files: z.array(z.object({ path: z.string() })) });
/** What `npm pack --json` prints: a list in npm 10 and 11, and an object by package names from 12 on. */
const packed = z.union([
    z.array(pack),
    z.record(z.string(), pack).transform((packs) => Object.values(packs)),
]);

/** Libraries that their licences, or what they contain, keep out of the bundles. */
export const UNBUNDLED = ["node-html-parser", "openpgp", "tough-cookie"];

/** Unpacks it into the folder's node_modules, and returns the paths of its files. */
export function installPackedPackage(folder: string): readonly string[] {
    // The declarations take longest, and a quickstart's build leaves them out.
    if (!existsSync("dist/sdk/index.d.ts")) execFileSync("node", ["tools/build.mjs"]);
    const args = ["pack", "--json", "--ignore-scripts", "--pack-destination", folder];
    const [found] = packed.parse(JSON.parse(execFileSync("npm", args, { encoding: "utf8" })));
    assert.ok(found);
    const installed = join(folder, "node_modules/pulumi-portcullis");
    mkdirSync(installed, { recursive: true });
    execFileSync("tar", ["-xzf", join(folder, found.filename), "-C", installed, "--strip-components=1"]);
    // What a package manager puts beside it of what is used here; other libraries are in its dist/vendor/.
    for (const name of ["@pulumi", "@types", ...UNBUNDLED]) {
        symlinkSync(resolve("node_modules", name), join(folder, "node_modules", name));
    }
    return found.files.map(({ path }) => path);
}

/** Registers a hook that writes the files of the pages on unit tests. Returns a function that runs a program there. */
export function useUnitTestExamples(project: string) {
    const run = (program: string, ...args: string[]): string => {
        const command = resolve("node_modules/.bin", program);
        const { status, stdout, stderr } = spawnSync(command, args, { cwd: project, encoding: "utf8" });
        assert.equal(status, 0, stdout + stderr);
        return stdout + stderr;
    };

    before(() => {
        mkdirSync(project);
        writeFileSync(join(project, "package.json"), "{}");
        const page = ["docs/start/unit-tests.md", "docs/reference/topics/unit-tests.md"]
            .map((path) => readFileSync(path, "utf8"))
            .join("");
        for (const [, text = "", name = ""] of page.matchAll(/^```[jt]s\n(\/\/ (\S+\.[jt]s)\n[^]*?)^```$/gm))
            writeFileSync(join(project, name), text);
    });

    return run;
}
