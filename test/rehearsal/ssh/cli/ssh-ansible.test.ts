/** Ansible on real workers, through `portcullis ssh with`. */
import assert from "node:assert/strict";
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { findPythonTool } from "../../../../tools/services/shared/python";
import { foundOrSkip } from "../../../support/shared/skip";
import { SECRET, sshScene, type SshScene } from "../../../support/ssh/ssh-scene";

describe("portcullis ssh with Ansible", () => {
    let scene: SshScene;
    let end = () => Promise.resolve();
    before(async function () {
        scene = await sshScene(this, 3);
        end = scene.end;
    });
    after(() => end());

    it("lets Ansible run a playbook on all workers, with no inventory of one's own", async function () {
        // The first time, it is installed.
        this.timeout(400_000);
        const { python } = foundOrSkip(this, await findPythonTool("ansible-core"));
        writeFileSync(
            join(scene.home, "site.yml"),
            "- {hosts: workers, gather_facts: false, tasks: [{raw: touch played}]}\n",
        );
        const environment = { LC_ALL: "C.UTF-8" };
        const playbook = [python, "-m", "ansible", "playbook", "site.yml"];
        const { code, out, err } = await scene.run(["with", SECRET, "--", ...playbook], { environment });
        assert.equal(code, 0, out + err);
        for (const index of [0, 1, 2]) assert.ok(existsSync(join(scene.worker(index).home, "played")));
    });
});
