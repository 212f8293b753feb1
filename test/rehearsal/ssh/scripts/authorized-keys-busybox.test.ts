/** The program that changes keys, on a worker whose shell and tools are BusyBox. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { fetchDebianPackages, findPackagedFile } from "../../../../tools/services/shared/debian";
import { findOpenSsh, startSshWorkers } from "../../../../tools/services/ssh/sshd";
import { foundOrSkip } from "../../../support/shared/skip";
import { Home } from "../../../support/ssh/worker-home";
import { assertWorksWithShell } from "../../../support/ssh/worker-program";

describe("the program on a worker with BusyBox", () => {
    it("adds, removes and releases keys", async function () {
        const { folders } = foundOrSkip(this, await fetchDebianPackages(["busybox"]));
        const busybox = findPackagedFile(folders, "bin/busybox") ?? join(folders[0] ?? "", "bin/busybox");
        const fleet = await startSshWorkers(foundOrSkip(this, await findOpenSsh()));
        try {
            const home = new Home(fleet.workers[0] ?? assert.fail());
            home.empty();
            // Those of its tools by which files are read and written.
            await assertWorksWithShell(home, busybox, ["sed", "stat", "readlink", "tr", "grep", "dd", "mv"]);
        } finally {
            await fleet.end();
        }
    });
});
