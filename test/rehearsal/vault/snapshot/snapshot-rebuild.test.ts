/** `portcullis snapshot rebuild` on a group of one real node. servers/rebuild.test.ts has clusters, and a second region. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, before, describe, it } from "mocha";
import { findMoto } from "../../../../tools/services/aws/moto";
import { callJson } from "../../../../tools/services/aws/moto-calls";
import { findOpenBao } from "../../../../tools/services/vault/programs";
import { foundOrSkip } from "../../../support/shared/skip";
import {
    readPageCommand,
    setRebuildScene,
    type RebuildScene,
} from "../../../support/vault/snapshot/rebuild-scene";
import { GROUP } from "../../../support/vault/snapshot/running-group";
import { objectKeys, s3Answer } from "../../../support/vault/snapshot/s3-calls";

describe("rebuilding a group of one node", function () {
    this.timeout(180_000);
    let scene: RebuildScene;
    let discard: readonly string[];
    let archive: Buffer;
    const fromBucket = readPageCommand("All of Vault's nodes", 0);
    const fromFile = readPageCommand("All of Vault's nodes", 2);

    before(async function () {
        scene = await setRebuildScene(
            foundOrSkip(this, await findOpenBao()),
            foundOrSkip(this, await findMoto()),
            1,
        );
        discard = ["--discard", scene.first.nodes()[0]?.id ?? ""];
        const key = (await objectKeys(scene.motoUrl, "example-vault-backup")).find(
            (each) => !each.endsWith(".json"),
        );
        archive = Buffer.from(
            await (await s3Answer(scene.motoUrl, "GET", `/example-vault-backup/${key ?? ""}`)).arrayBuffer(),
        );
    });
    // Undefined if the suite was skipped.
    after(() => (scene as RebuildScene | undefined)?.close());

    async function assertRefused(args: readonly string[], message: RegExp): Promise<void> {
        const from = scene.proxy.calls.length;
        const { code, err } = await scene.run(scene.first, args);
        assert.equal(code, 1, err);
        assert.match(err, message);
        assert.deepEqual(scene.listChanges(from), []);
    }

    it("changes nothing without --discard, a confirmation, the group, a whole snapshot or an enabled key", async () => {
        await assertRefused(fromBucket, /has data and a quorum/);
        await assertRefused([...fromBucket.slice(0, -2), ...discard], /terminate these nodes.*--confirm/s);
        await assertRefused([...fromBucket, ...discard, "--confirm", "another"], /not the name you gave/);
        await assertRefused([...fromBucket, "--group", `${GROUP}-2`], /no Auto Scaling group/);
        writeFileSync(join(scene.directory, "vault.snap"), archive.subarray(0, -9));
        await assertRefused([...fromFile, ...discard], /not a complete snapshot/);
        const setKey = (action: string) =>
            callJson(scene.motoUrl, "kms", `TrentService.${action}`, {
                KeyId: scene.keys.primary.split("/")[1],
            });
        await setKey("DisableKey");
        await assertRefused([...fromBucket, ...discard], /state Disabled/).finally(() => setKey("EnableKey"));
    });

    it("restores a file, and keeps what was written since when it is run again", async () => {
        writeFileSync(join(scene.directory, "vault.snap"), archive);
        const rebuilt = await scene.run(scene.first, [...fromFile, ...discard]);
        assert.equal(rebuilt.code, 0, rebuilt.err);
        await scene.call(scene.first, "PUT", "notes/since", { text: "new" });
        const from = scene.proxy.calls.length;
        const again = await scene.run(scene.first, [...fromFile, ...discard]);
        assert.match(again.out, /"changed":false/, again.err);
        assert.deepEqual(scene.listChanges(from), []);
        assert.deepEqual(await scene.listNotes(scene.first), ["before", "since"]);
    });
});
