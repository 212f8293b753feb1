/** The programs that run in a job's image or on an offline machine start on the older Node of those places. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { describe, it } from "mocha";
import { fetchNodeRelease, NODE_22, NODE_24 } from "../../../tools/services/shared/node-release";
import { foundOrSkip } from "../../support/shared/skip";

describe("the bundled programs", function () {
    this.timeout(240_000);

    for (const version of [NODE_22, NODE_24]) {
        it(`start on Node ${version}`, async function () {
            const release = foundOrSkip(this, await fetchNodeRelease(version));
            const run = (...args: string[]): string =>
                execFileSync(release.node, args, { encoding: "utf8" }).trim();
            assert.equal(run("--version"), `v${version}`);
            for (const name of ["snapshot", "sign"])
                assert.match(run(`dist/sdk/cli/${name}/program.js`, "--help"), /^Usage: /);
        });
    }
});
