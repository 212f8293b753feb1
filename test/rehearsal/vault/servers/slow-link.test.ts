/** Save, drill, restore and rebuild over a slow link, on a node with VaultCluster's configuration. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { after, before, describe, it } from "mocha";
import { z } from "zod";
import { readText } from "../../../support/aws/xml";
import { findMoto } from "../../../../tools/services/aws/moto";
import { pollUntil } from "../../../../tools/services/shared/poll";
import { findOpenBao, findVault } from "../../../../tools/services/vault/programs";
import { renderKmsSeal } from "../../../../tools/services/vault/seals";
import { foundOrSkip } from "../../../support/shared/skip";
import { success } from "../../../support/vault/rehearsal/cloud/xml";
import { openSlowLink } from "../../../support/vault/slow-link";
import {
    readPageCommand,
    setRebuildScene,
    type RebuildScene,
} from "../../../support/vault/snapshot/rebuild-scene";
import { GROUP } from "../../../support/vault/snapshot/running-group";
import { fill } from "../../../support/vault/snapshot/snapshot-ground";

/** Above the servers' `max_request_size`. */
const SIZE = 41e6;
/** A transfer outlasts their `max_request_duration` of 90 s, and the S3 client's 120 s for a request. */
const RATE = SIZE / 125;
const BUCKET = ["--bucket", "example-vault-backup", "--cluster", "vault-backup"];
/** A save at another address counts as another job's, which would make `latest` ambiguous. */
const OTHER_FOLDER = BUCKET.with(-1, "slow-link");
const RESTORE = ["snapshot", "restore", "latest", ...BUCKET, "--confirm", "vault-backup"];
const savedSchema = z.object({ manifest: z.object({ size: z.number() }) });
const tokenSchema = z.object({ auth: z.object({ client_token: z.string() }) });
const removeLimits = (text: string): string => text.replace(/^ *http_read_.*\n/gm, "");

for (const [product, findProgram] of [
    ["OpenBao", findOpenBao],
    ["Vault", findVault],
] as const)
    describe(`snapshots of ${product} over a slow link`, function () {
        this.timeout(400_000);
        let scene: RebuildScene;
        let server: string;
        let login: readonly string[];
        let slow: { VAULT_ADDR: string };

        async function save(environment = {}, folder = BUCKET): Promise<void> {
            const { code, out, err } = await scene.run(
                scene.first,
                ["snapshot", "save", ...folder, ...login],
                environment,
            );
            assert.equal(code, 0, err);
            assert.ok(savedSchema.parse(JSON.parse(out)).manifest.size > SIZE);
        }

        async function drill(): Promise<void> {
            const store = await openSlowLink(scene.motoUrl, Infinity);
            writeFileSync(
                join(scene.directory, "seal.hcl"),
                renderKmsSeal({ url: scene.motoUrl }, scene.keys.primary),
            );
            const flags = ["--server", server, "--seal-file", "seal.hcl", "--s3-endpoint", store.url];
            const { child, printed } = scene.start(scene.first, [
                "snapshot",
                "drill",
                ...BUCKET,
                ...login,
                ...flags,
            ]);
            // Only the second reading goes to the server.
            child.stderr.on("data", () => {
                if (printed.err.includes('"whole"')) store.bytesPerSecond = RATE;
            });
            await once(child, "close");
            assert.deepEqual([child.exitCode, store.bytesPerSecond], [0, RATE], printed.err);
        }

        before(async function () {
            const program = foundOrSkip(this, await findProgram());
            scene = await setRebuildScene(program, foundOrSkip(this, await findMoto()), 1);
            server = program.command;
            login = ["--role-id-file", scene.role.roleIdFile, "--secret-id-file", scene.role.secretIdFile];
            slow = { VAULT_ADDR: (await openSlowLink(scene.first.address, RATE)).url };
            await fill(scene.first.address, await scene.signIn(scene.first), 30);
            await save();
        });
        // Undefined if the suite was skipped.
        after(() => (scene as RebuildScene | undefined)?.close());

        it("are saved and drilled", () => Promise.all([save(slow, OTHER_FOLDER), drill()]));

        it("are restored, with a token that expires meanwhile", async () => {
            await scene.call(scene.first, "PUT", "notes/later", { text: "lost" });
            const { auth } = tokenSchema.parse(
                await scene.call(scene.first, "POST", "auth/token/create", { ttl: "60s" }),
            );
            const { code, err } = await scene.run(scene.first, RESTORE, {
                ...slow,
                VAULT_TOKEN: auth.client_token,
            });
            assert.equal(code, 0, err);
            assert.deepEqual(await scene.listNotes(scene.first), ["after", "before"]);
        });

        it("name the setting that a server with the default limits lacks", async () => {
            const [node] = scene.first.nodes();
            assert.ok(node);
            const file = join(node.directory, "server.hcl");
            writeFileSync(file, removeLimits(readFileSync(file, "utf8")));
            // The group starts it again.
            await node.stop();
            await pollUntil("the node is active", 60_000, async () => (await node.health()) === 200);
            const { code, err } = await scene.run(scene.first, RESTORE, {
                ...slow,
                VAULT_TOKEN: await scene.signIn(scene.first),
            });
            assert.equal(code, 1, err);
            assert.match(err, /http_read_timeout = /);
        });

        it("rebuild a sealed cluster whose launch template has the default limits only over a fast link", async () => {
            const { first } = scene;
            const xml = await first.query("ec2", "DescribeLaunchTemplateVersions", {
                LaunchTemplateName: GROUP,
            });
            const text = gunzipSync(Buffer.from(readText(xml, "userData"), "base64")).toString();
            const userData = Buffer.from(removeLimits(text)).toString("base64");
            const answer = { launchTemplateVersionSet: [{ launchTemplateData: { userData } }] };
            scene.proxy.use({ "ec2:DescribeLaunchTemplateVersions": (call) => success(call, answer) });
            await scene.call(first, "POST", "sys/seal");
            const command = [
                ...readPageCommand("All of Vault's nodes", 0),
                "--discard",
                first.nodes()[0]?.id ?? "",
            ];
            const from = scene.proxy.calls.length;
            assert.match((await scene.run(first, command, slow)).err, /after 30 s.*Nothing was changed/);
            assert.deepEqual(scene.listChanges(from), []);

            const { code, err } = await scene.run(first, command, {
                VAULT_ADDR: (await openSlowLink(first.address, SIZE / 8)).url,
            });
            assert.equal(code, 0, err);
            assert.doesNotMatch(err, /may fail/);
            assert.deepEqual(await scene.listNotes(first), ["after", "before"]);
        });
    });
