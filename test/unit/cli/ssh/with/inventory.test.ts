/** Which inventory Ansible's programs are given. The rehearsal runs Ansible itself. */
import { spawnSync } from "node:child_process";
import { mkdirSync, writeFileSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, expect, test } from "@jest/globals";
import { offerInventory } from "../../../../../cli/ssh/with/with";
import { useEnvironment, useTemporaryFolders } from "../../../cleanup";

const createFolder = useTemporaryFolders();
const setVariable = useEnvironment();
const OWN = "[defaults]\r\nInventory: canary.ini\r\n";
let home: string;

beforeEach(() => {
    home = createFolder();
    for (const name of ["ANSIBLE_CONFIG", "ANSIBLE_INVENTORY"]) setVariable(name, undefined);
    setVariable("HOME", home);
    setVariable("PATH", `${home}:/usr/bin:/bin`);
    writeFileSync(join(home, "ansible-playbook"), '#!/bin/sh\nprintf %s "${ANSIBLE_INVENTORY##*/}"', {
        mode: 0o755,
    });
    mkdirSync(join(home, "project"));
    writeFileSync(join(home, "project/ansible.cfg"), OWN);
});

function run(script: string) {
    const folder = createFolder();
    mkdirSync(join(folder, "bin"));
    const env = { ...process.env, ...offerInventory(folder, "[workers]\ni-1\ni-2\n") };
    return spawnSync("sh", ["-c", `PATH=${folder}/bin:$PATH; ${script}`], {
        cwd: home,
        env,
        encoding: "utf8",
    });
}

test("ours, if the first configuration names none", () => {
    writeFileSync(
        join(home, "ansible.cfg"),
        "[defaults]\n#inventory = x\ninventory_plugins = y\n[inventory]\n",
    );
    writeFileSync(join(home, ".ansible.cfg"), OWN);
    expect(run("ansible-playbook").stdout).toBe("default-inventory");
});

test.each(["~/project", "~/project/ansible.cfg", "$HOME/project"])("none with ANSIBLE_CONFIG=%s", (path) => {
    setVariable("ANSIBLE_CONFIG", path);
    expect(run('./ansible-playbook; cat "$PORTCULLIS_INVENTORY"').stdout).toBe("[workers]\ni-1\ni-2\n");
});

test("none if Ansible skips a folder that everyone can write to", () => {
    const script = "cp project/ansible.cfg .ansible.cfg; mkdir -m 777 open; cd open; touch ansible.cfg";
    expect(run(`${script}; ansible-playbook`)).toMatchObject({ stdout: "", status: 0 });
});

test("the user's own variable", () => {
    setVariable("ANSIBLE_INVENTORY", "mine");
    expect(run("ansible-playbook").stdout).toBe("mine");
});

test("none after the command has changed to a project's folder", () => {
    expect(run("cd project && ansible-playbook")).toMatchObject({ stdout: "", status: 0 });
});

test("ours lists no host in a project that has its own", () => {
    expect(JSON.parse(run('"$ANSIBLE_INVENTORY" --list').stdout)).toHaveProperty("workers.hosts", [
        "i-1",
        "i-2",
    ]);
    const { stdout, stderr } = run('cd project && "$ANSIBLE_INVENTORY" --list');
    expect(JSON.parse(stdout)).toHaveProperty("workers.hosts", []);
    expect(stderr).toContain("unset ANSIBLE_INVENTORY");
});

test.each([
    ["is missing", ":", false],
    ["has only comments", "echo '# [web]' >hosts", false],
    ["lists a host", "echo web1 >hosts", true],
    ["is a folder", "mkdir hosts", true],
    // Root can read a file whatever its mode.
    ["cannot be read", "touch hosts; grep() { return 2; }", true],
])("the machine's inventory %s", (_title, prepare, isKept) => {
    const script = readFileSync("cli/ssh/with/ansible-inventory.sh", "utf8").replaceAll("/etc/ansible", ".");
    const { status } = spawnSync("sh", ["-c", `${prepare}\n${script}`, "sh", "check"], {
        cwd: home,
        env: process.env,
    });
    expect(status).toBe(isKept ? 0 : 1);
});
