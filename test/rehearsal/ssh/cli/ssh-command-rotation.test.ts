/** `portcullis ssh` where the rotation's own function keeps the key, the table and the workers. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { StatusReport } from "../../../../cli/ssh/status-report";
import { runPortcullis } from "../../../support/shared/portcullis";
import { startRotatedCluster, type RotatedCluster } from "../../../support/ssh/rotated-cluster";
import { foundOrSkip } from "../../../support/shared/skip";
import { findSshCluster } from "../../../support/ssh/ssh-cluster";

describe("portcullis ssh on a rotated cluster", function () {
    this.timeout(240_000);
    let rotated: RotatedCluster;
    let end: () => Promise<unknown> = () => Promise.resolve();
    const home = mkdtempSync(join(tmpdir(), "portcullis-master-"));

    before(async function () {
        rotated = await startRotatedCluster(foundOrSkip(this, await findSshCluster()), { count: 2 });
        end = rotated.end;
    });
    after(async () => {
        await end();
        rmSync(home, { recursive: true });
    });

    const ssh = (...args: readonly string[]) => {
        const AWS_ENDPOINT_URL_SECRETS_MANAGER = rotated.secrets.endpoint;
        const environment = { ...rotated.cluster.environment, AWS_ENDPOINT_URL_SECRETS_MANAGER };
        return runPortcullis(["ssh", ...args], { directory: home, environment });
    };

    it("says that there is no key yet, then reaches every worker after each rotation", async () => {
        const { secretArn, cluster } = rotated;
        const early = await ssh("status", secretArn);
        assert.equal(early.code, 1);
        assert.match(early.err, /has no key yet: its first rotation has not finished\. Wait a few minutes\./);
        for (const turn of ["first", "second"]) {
            await rotated.rotate();
            const { code, out, err } = await ssh("exec", secretArn, "--", "echo", turn);
            assert.equal(code, 0, err);
            assert.deepEqual(
                out.trim().split("\n").sort(),
                cluster.workers.map(({ id }) => `${id} | ${turn}`).sort(),
            );
        }
    });

    it("shows both keys, until when the old one opens, and what it may ask of the rotation", async () => {
        const { code, out, err } = await ssh("status", "--json", rotated.secretArn);
        const report = JSON.parse(out) as StatusReport;
        assert.deepEqual([code, report.problems], [0, []], err);
        assert.equal(report.rotation?.enabled, true);
        const [current, old] = report.keys;
        assert.deepEqual([current?.status, old?.status, report.keys.length], ["current", "superseded", 2]);
        assert.equal(Date.parse(old?.until ?? "") - Date.parse(old?.since ?? ""), 86_400_000);
        assert.ok(report.workers.every(({ lastSeen }) => lastSeen !== null));

        rotated.secrets.injectFault = ({ action }) =>
            action === "DescribeSecret" ? { errorCode: "AccessDeniedException" } : undefined;
        const denied = await ssh("status", "--json", rotated.secretArn);
        assert.deepEqual(
            [denied.code, (JSON.parse(denied.out) as StatusReport).rotation],
            [0, null],
            denied.err,
        );
    });
});
