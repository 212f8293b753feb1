/** `npm run quickstart cloudhsm -- --keep`: its story, the change that it says to try, and its end by Ctrl-C. */
import assert from "node:assert/strict";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { describe, it } from "mocha";
import { findPulumi } from "../../../tools/pulumi/cli";
import { hsmGround } from "../../support/cloudhsm/hsm-cluster";
import { OPENING } from "../../support/shared/deployment";
import { assertTidy, runQuickstart } from "../../support/shared/quickstart";
import { foundOrSkip } from "../../support/shared/skip";

describe("the quickstart of CloudHSM, kept", function () {
    this.timeout(OPENING);

    it("shows that two have to approve, lets people try a change, and leaves nothing", async function () {
        foundOrSkip(this, hsmGround);
        await findPulumi();
        let program = "";
        const meanwhile = async (printed: string): Promise<void> => {
            const said = /the program is\n(\S+)\. In place of\n\n +(.+)\n\nwrite\n\n +(.+)\n/.exec(printed);
            const [, file = "", instead = "", line = ""] = said ?? [];
            program = file;
            const source = readFileSync(program, "utf8");
            assert.ok(source.includes(instead), printed);
            writeFileSync(program, source.replace(instead, line));
            const preview = await runQuickstart(["cloudhsm", "preview"]);
            assert.equal(preview.code, 1, preview.printed);
            assert.match(preview.printed, /not the one in the manifest/);
            writeFileSync(program, source);
        };
        const run = await runQuickstart(["cloudhsm", "--keep"], { meanwhile });
        assertTidy(run, 130);
        assert.match(run.printed, /has\s+1\s+of\s+2\s+approvals\s+\(alice\)/);
        assert.match(run.printed, /now:\n {2}admin, alice, bob, carol, dave, payments$/m);
        assert.ok(program !== "" && !existsSync(program));
    });
});
