/** The script that stops a remote command, in a process namespace where the test chooses the process IDs. */
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buildStopScript, parseRemaining } from "../../../../cli/ssh/exec/stop-script";
import { runProgram } from "../../../../tools/pulumi/processes";
import { foundOrSkip } from "../../../support/shared/skip";

const setLastPid = (pid: number) => `echo ${pid} >/proc/sys/kernel/ns_last_pid`;
const waitFor = (file: string) => `until [ -e ${file} ]; do sleep 0.02; done`;

/** Two services predate the connection, and each starts a child during it. Neither has a session leader. */
const SCRIPTS = {
    service: `${waitFor("connected")}; sleep 60 & touch "$1"; wait`,
    machine: `
        sh service without-session &
        ${setLastPid(400)}; setsid sh -c 'sh service daemon &'
        sleep 0.1
        ${setLastPid(30_000)}; setsid sh connection; true`,
    connection: `
        touch connected; ${waitFor("without-session")}; ${waitFor("daemon")}
        ${setLastPid(1_000)}
        setsid sh -c 'sleep 60 & echo $! >orphan'
        SSH_CONNECTION=test setsid sh stop; true`,
    stop: buildStopScript(false),
};

describe("the script that stops a remote command", () => {
    let folder: string;
    const runInNamespace = (script: string) =>
        runProgram("unshare", ["--pid", "--kill-child", "--mount-proc", "sh", "-c", script], {
            cwd: folder,
            environment: { SSH_CONNECTION: undefined },
            timeoutMs: 60_000,
        });

    before(async function () {
        folder = mkdtempSync(join(tmpdir(), "portcullis-stop-"));
        const probe = await runInNamespace(setLastPid(400)).catch(() => undefined);
        if (probe?.code !== 0)
            foundOrSkip(this, { missing: "choosing process IDs needs root, and a process namespace" });
    });
    after(() => {
        rmSync(folder, { recursive: true });
    });

    it("reports the command's orphan, but no child of an older service, when process IDs wrap around", async () => {
        for (const [name, text] of Object.entries(SCRIPTS)) writeFileSync(join(folder, name), text);
        const { stdout, stderr } = await runInNamespace("sh machine");
        const orphan = readFileSync(join(folder, "orphan"), "utf8").trim();
        assert.deepEqual(parseRemaining(stdout), [orphan], stderr || undefined);
    });
});
