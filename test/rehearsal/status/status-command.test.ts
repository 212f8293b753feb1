/** The built `portcullis status`: its exit codes, its answers to wrong input, and its metrics as Prometheus reads them. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { tmpdir } from "node:os";
import { describe, it } from "mocha";
import { findDebianProgram } from "../../../tools/services/shared/debian-program";
import { runPortcullis } from "../../support/shared/portcullis";
import { foundOrSkip } from "../../support/shared/skip";
import { AFTER_RELEASES, findEntry, readReleasedState } from "../../support/status/released-states";

const runStatus = (input: string | Buffer, ...args: string[]) =>
    runPortcullis(["status", "--state", "-", "--at", AFTER_RELEASES, ...args], {
        directory: tmpdir(),
        input,
    });

describe("portcullis status", function () {
    this.timeout(120_000);
    const exported = JSON.stringify(readReleasedState("session"), undefined, 4);

    it("exits with 0, or with 20 if a key expires within the period, also for a file that PowerShell wrote", async () => {
        assert.equal((await runStatus(exported)).code, 0);
        const utf16 = Buffer.from(`\uFEFF${exported.replaceAll("\n", "\r\n")}`, "utf16le");
        const { code, out } = await runStatus(utf16, "--within", "60d");
        assert.equal(code, 20);
        assert.match(out, /^ {2}in 54 days +2027-02-24 account: the access key "pipeline"/m);
    });

    it("fails with 1, and prints no report, if the export failed or is something else", async () => {
        for (const input of ["", '{"outputs": {}}']) {
            const { code, out, err } = await runStatus(input, "--prometheus");
            assert.deepEqual([code, out], [1, ""]);
            assert.match(err, /pulumi stack export/);
        }
    });

    it("prints metrics that promtool accepts, and exits with 0 although something is due", async function () {
        this.timeout(600_000);
        const { program } = foundOrSkip(this, await findDebianProgram("promtool", "prometheus"));
        const state = readReleasedState("session");
        const client = findEntry(state, "account-client-operator");
        client.urn += '\\"\n';
        // A second certificate of the same name must not become a second series.
        state.deployment.resources.push({
            ...client,
            outputs: { ...client.outputs, notAfter: "2027-01-02T00:00:00Z" },
        });
        const { code, out } = await runStatus(JSON.stringify(state), "--prometheus");
        assert.equal(code, 0);
        const checked = spawnSync(program, ["check", "metrics"], { input: out, encoding: "utf8" });
        assert.deepEqual([checked.status, checked.stdout + checked.stderr], [0, ""]);
        assert.match(out, /^portcullis_status_state\{stack="gatehouse\/test",state="attention"\} 1$/m);
        // Only the resource was renamed, so the plan's client has series of its own.
        assert.deepEqual(out.match(/(?<=operator\\\\.*\} )\d+$/gm), [
            String(Date.parse("2027-01-02") / 1_000),
        ]);
    });
});
