/** `portcullis ssh exec` on a hundred real workers at once. */
import assert from "node:assert/strict";
import { SECRET, sshScene, type SshScene } from "../../../support/ssh/ssh-scene";

describe("a hundred workers", function () {
    this.timeout(180_000);
    let scene: SshScene;
    let end = () => Promise.resolve();

    before(async function () {
        scene = await sshScene(this, 100);
        end = scene.end;
    });
    after(() => end());

    it("answer at once, in little memory", async () => {
        const started = Date.now();
        const args = ["exec", "--jobs", "100", SECRET, "--", "echo in; sleep 2"];
        const preload = scene.peakMemory();
        const { code, out, err } = await scene.run(args, { preload });
        assert.equal(code, 0, err);
        assert.equal(new Set(out.trim().split("\n")).size, 100);
        const [, kilobytes = ""] = /^peak (\d+)$/m.exec(err) ?? [];
        console.log(`      ${Date.now() - started} ms, ${Math.round(Number(kilobytes) / 1_024)} MiB`);
        assert.ok(Number(kilobytes) > 0 && Number(kilobytes) < 200 * 1_024, `${kilobytes} kB`);
    });
});
