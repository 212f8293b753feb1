/** `portcullis credentials` as a hundred processes at once. */
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { assertOneSession } from "../../support/aws/sign-in/one-session";
import { PASSWORD, signInScene, type SignInScene } from "../../support/aws/sign-in/sign-in-scene";

describe("portcullis credentials in a crowd", () => {
    let scene: SignInScene;
    before(async () => {
        scene = await signInScene();
    });
    after(() => scene.end());

    it("signs in once for 100 callers at once, and keeps nothing but the session", async () => {
        assertOneSession(await Promise.all(Array.from({ length: 100 }, () => scene.run())));
        assert.deepEqual([scene.idp.countPasswordAttempts(), scene.sts.count("AssumeRoleWithSAML")], [1, 1]);
        const folder = join(scene.home, ".aws", "portcullis");
        for (const file of readdirSync(folder)) {
            const text = readFileSync(join(folder, file), "utf8");
            assert.ok(!text.includes(PASSWORD) && !text.includes("PHNhbWxw"), `${file} holds more`);
        }
    }).timeout(180_000);
});
