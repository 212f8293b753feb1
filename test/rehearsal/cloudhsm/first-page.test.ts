/** Follows docs/start/cloudhsm.md word for word, on the real engine, and holds the page's output samples. */
import assert from "node:assert/strict";
import { before, describe, it } from "mocha";
import { hsmGround } from "../../support/cloudhsm/hsm-cluster";
import { OPENING } from "../../support/shared/deployment";
import { assertShown, readBlock } from "../../support/shared/pages";
import { assertFails, useExampleProject } from "../../support/shared/sdk/example-project";
import type { Workstation } from "../../support/shared/sdk/workstation";
import { foundOrSkip } from "../../support/shared/skip";

const PAGE = "docs/start/cloudhsm.md";
const readCommands = (heading: string, index = 0) => readBlock(PAGE, heading, "sh", index);

describe("the first CloudHSM page", function () {
    this.timeout(OPENING);
    this.bail(true);
    const project = useExampleProject("cloudhsm");
    let workstation: Workstation;

    before(async function () {
        foundOrSkip(this, hsmGround);
        workstation = await project.open();
        await workstation.run(readCommands("1. Emulate a cluster"));
        workstation.write("Pulumi.yaml", "name: hsm-quorum\nruntime: nodejs\n");
        workstation.write("index.ts", readBlock(PAGE, "2. Declare the user", "ts"));
    });

    it("previews the command that proposes the operation", async () => {
        const printed = await workstation.run(readCommands("2. Declare the user"));
        assertShown(printed, "cloudhsm", "2. Declare the user");
        assert.doesNotMatch(printed, /warning: (?!using pulumi-)/);
        await workstation.run(readCommands("3. Propose it"));
    });

    it("refuses the operation with one approval", async () => {
        const printed = await assertFails(workstation, readCommands("4. Approve it"), /1 of 2 approvals/);
        assertShown(printed, "cloudhsm", "4. Approve it");
    });

    it("creates the user with two", async () => {
        await workstation.run(readCommands("4. Approve it", 1));
        // The approvers' commands would keep the test waiting for five minutes, and npx does not pass a signal on.
        const commands = `trap 'kill $(jobs -p)' EXIT\n${readCommands("5. Run it").replace("npx ", "")}`;
        assertShown(await workstation.run(commands), "cloudhsm", "5. Run it");
    });
});
