/** On an older Node, the bundled programs start, and the package either loads or says which Node it needs. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { before, describe, it } from "mocha";
import { z } from "zod";
import { fetchNodeRelease, NODE_22, NODE_24 } from "../../../tools/services/shared/node-release";
import { foundOrSkip } from "../../support/shared/skip";

const COMMAND = "dist/sdk/cli/main.js";
const PROGRAMS = ["snapshot", "sign"].map((name) => `dist/sdk/cli/${name}/program.js`);
const { exports: subpaths } = z
    .object({ exports: z.record(z.string(), z.unknown()) })
    .parse(JSON.parse(readFileSync("package.json", "utf8")));
const ENTRY_POINTS = Object.keys(subpaths)
    .filter((path) => path !== "./package.json")
    .map((path) => path.replace(".", "pulumi-portcullis"));

/** Registers a hook that fetches the release. Returns a function that runs it. */
function useNode(version: string) {
    let node = "";
    before(async function () {
        this.timeout(240_000);
        node = foundOrSkip(this, await fetchNodeRelease(version)).node;
    });
    const run = (...args: string[]) => spawnSync(node, args, { encoding: "utf8", timeout: 60_000 });
    it("starts the programs for a job's image and for an offline machine", () => {
        assert.equal(run("--version").stdout.trim(), `v${version}`);
        for (const file of PROGRAMS) assert.match(run(file, "--help").stdout, /^Usage: /);
    });
    return run;
}

describe("Node 22", function () {
    this.timeout(240_000);
    const run = useNode(NODE_22);
    const NEEDS = String.raw`Portcullis needs Node\.js 26 or later, but .+ is v22\.\d+\.\d+\. Install .+`;

    it("is told by each entry point which Node it needs", () => {
        const scripts = ENTRY_POINTS.flatMap((name) => [`require("${name}")`, `import("${name}")`]);
        for (const script of [...scripts, 'require("./")'])
            assert.match(run("-e", script).stderr, new RegExp(`^Error: ${NEEDS}$`, "m"), script);
    });

    it("is told so by the command and the plugin, in one line", () => {
        for (const args of [[COMMAND, "--help"], [COMMAND, "credentials"], ["dist/sdk/plugin/main.js"]]) {
            const { status, stdout, stderr } = run(...args);
            assert.match(stderr, new RegExp(`^${NEEDS}\n$`));
            assert.deepEqual([status, stdout], [1, ""]);
        }
    });

    it("has every function that the compiler allows in the bundles that it runs", () => {
        const functions = ["rotation", "signer", "trust"].map(
            (name) => `dist/workloads/ssh/functions/${name}.js`,
        );
        for (const file of [...PROGRAMS, ...functions])
            assert.ok(!readFileSync(file, "utf8").includes("RegExp.escape("), file);
    });
});

describe("Node 24", function () {
    this.timeout(240_000);
    const run = useNode(NODE_24);

    it("loads each entry point, and starts the command", () => {
        const { status, stderr } = run("-e", ENTRY_POINTS.map((name) => `require("${name}");`).join(""));
        assert.equal(status, 0, stderr);
        assert.match(run(COMMAND, "--help").stdout, /^Usage: /m);
    });
});
