/** Checks with actionlint that GitHub would take the examples' workflows, and this repository's own. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { before, describe, it } from "mocha";
import { findActionlint } from "../../../tools/services/shared/actionlint";
import { STATUS_WORKFLOW, WORKFLOW } from "../../support/fleet/workflow";
import { foundOrSkip } from "../../support/shared/skip";

describe("the workflow for pull requests, by actionlint", function () {
    let actionlint: string;

    before(async function () {
        this.timeout(20 * 60_000);
        actionlint = foundOrSkip(this, await findActionlint()).path;
    });

    it("has no fault, and neither have the scheduled workflow and this repository's own", () => {
        const others = [STATUS_WORKFLOW, ".github/workflows/check.yml", ".github/workflows/rehearsal.yml"];
        const { stdout, stderr, status } = spawnSync(actionlint, ["-no-color", WORKFLOW, ...others], {
            encoding: "utf8",
        });
        assert.deepEqual([stdout, stderr, status], ["", "", 0]);
    });
});
