/** `portcullis ssh status`, for people and for monitoring, with and without the right to ask about the rotation. */
import assert from "node:assert/strict";
import { generateKeyPair } from "../../../../workloads/ssh/login/key-pair";
import { computeSshFingerprint } from "../../../../provider/ssh/public-key";
import type { StatusReport } from "../../../../cli/ssh/status-report";
import { SECRET, sshScene, type SshScene } from "../../../support/ssh/ssh-scene";

describe("portcullis ssh status", function () {
    this.timeout(120_000);
    let scene: SshScene;
    let end = () => Promise.resolve();

    before(async function () {
        scene = await sshScene(this, 2);
        end = scene.end;
    });
    after(() => end());

    it("tells of workers and keys, and by its status whether somebody is needed", async () => {
        const { publicKey } = scene.key();
        const since = "2026-12-01T00:00:00.000Z";
        const id = computeSshFingerprint(publicKey);
        await scene.record({ id, publicKey, versionId: "v2", since, currentSince: since });
        const old = (await generateKeyPair("ed25519")).publicKey;
        const opensUntil = "2026-12-02T00:00:00.000Z";
        const [oldId, before] = [computeSshFingerprint(old), "2026-11-01T00:00:00.000Z"];
        await scene.record({
            id: oldId,
            publicKey: old,
            versionId: "v1",
            since: before,
            supersededAt: since,
            opensUntil,
        });

        const well = await scene.run(["status", SECRET]);
        assert.match(
            well.out,
            /^ {2}i-0 {2}127\.0\.0\.1 {2}ready since 2026-12-01 00:00 {2}seen [0-9-]+ [0-9:]+$/m,
        );
        assert.match(well.out, / {2}superseded since 2026-12-01 00:00 {2}removed after 2026-12-02 00:00$/m);
        // moto's secret has no rotation.
        assert.match(well.out, /NEEDS ATTENTION\n {2}- {2}The rotation of the secret is turned off\.\n$/);
        assert.equal(well.code, 2);

        for (const index of [0, 1]) await scene.recordWorker(index, { seen: { [id]: since } });
        const stale = await scene.run(["status", SECRET]);
        assert.match(
            stale.out,
            / {2}No login to any worker has succeeded since 2026-12-01T00:00:00\.000Z\. Check /,
        );
        await scene.recordWorker(0);

        await scene.recordWorker(1, { status: "quarantined", reason: "It was stopped." });
        const { code, out } = await scene.run(["status", "--json", SECRET]);
        assert.equal(code, 2);
        const report = JSON.parse(out) as StatusReport;
        assert.deepEqual(report.keys, [
            { fingerprint: id, status: "current", since, until: null },
            { fingerprint: oldId, status: "superseded", since, until: opensUntil },
        ]);
        assert.deepEqual(report.problems, [
            "i-1 is quarantined: It was stopped.",
            "The rotation of the secret is turned off.",
        ]);
    });
});
