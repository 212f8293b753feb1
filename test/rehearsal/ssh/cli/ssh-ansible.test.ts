/** Ansible on real workers, through `portcullis ssh with`. */
import assert from "node:assert/strict";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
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

    for (const [how, script, played] of [
        ["by its name", "ansible-playbook site.yml", [true, false, false]],
        ["by its path", '"$0" -m ansible playbook site.yml', [false, false, false]],
    ] as const) {
        it(`stays within a project's inventory, if the command goes there and starts Ansible ${how}`, async function () {
            const { python } = foundOrSkip(this, await findPythonTool("ansible-core"));
            const name = how.replaceAll(" ", "-");
            const project = join(scene.home, name);
            mkdirSync(project);
            writeFileSync(
                join(project, "ansible-playbook"),
                `#!/bin/sh\nexec ${python} -m ansible playbook "$@"`,
                { mode: 0o755 },
            );
            writeFileSync(join(project, "ansible.cfg"), "[defaults]\ninventory = canary.ini\n");
            writeFileSync(join(project, "canary.ini"), "i-0\n");
            writeFileSync(
                join(project, "site.yml"),
                `- {hosts: all, gather_facts: false, tasks: [{raw: touch ${name}}]}\n`,
            );
            const environment = { LC_ALL: "C.UTF-8", PATH: `${project}:${process.env.PATH ?? ""}` };
            const command = ["sh", "-c", `cd ${name} && ${script}`, python];
            const { err } = await scene.run(["with", SECRET, "--", ...command], { environment });
            assert.deepEqual(
                [0, 1, 2].map((index) => existsSync(join(scene.worker(index).home, name))),
                played,
                err,
            );
            assert.equal(err.includes("no host is listed"), !played[0], err);
        });
    }
});
