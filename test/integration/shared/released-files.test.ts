/** What releases wrote outside of stacks, opened by today's code. */
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, describe, it } from "mocha";
import { z } from "zod";
import { readLedger } from "../../../provider/cloudhsm/ledger/ledger";
import { parseRotatedKey } from "../../../workloads/ssh/login/rotated-key";
import { getInventorySpan, parseManifest } from "../../../provider/vault/snapshot/manifest";
import { readAcceptedPolicies } from "../../../cli/cloudhsm/approve/record";
import { runPortcullis } from "../../support/shared/portcullis";
import { releasesWith } from "../../support/shared/releases/releases";

const read = (...path: readonly string[]): unknown =>
    JSON.parse(readFileSync(join(...path), "utf8").replaceAll("TEST KEY-----", "PRIVATE KEY-----"));

/** A later release has only the entries whose format it changed. */
const filesForm = z.strictObject({
    session: z.object({ flags: z.array(z.string()), name: z.string(), text: z.string() }).optional(),
    snapshot: z.object({ id: z.string(), cluster: z.string(), text: z.string() }).optional(),
    secret: z.string().optional(),
});

describe("what a release wrote", () => {
    const directory = mkdtempSync(join(tmpdir(), "portcullis-released-"));
    after(() => {
        rmSync(directory, { recursive: true, force: true });
    });

    for (const { name: release, folder } of releasesWith("files.json")) {
        const { session, snapshot, secret } = filesForm.parse(read(folder, "files.json"));

        if (session !== undefined)
            it(`is a session that \`portcullis credentials\` prints without signing in: ${release}`, async () => {
                const kept = join(directory, ".aws", "portcullis");
                mkdirSync(kept, { recursive: true, mode: 0o700 });
                writeFileSync(join(kept, session.name), session.text, { mode: 0o600 });
                const { code, out, err } = await runPortcullis(["credentials", ...session.flags], {
                    directory,
                });
                assert.equal(code, 0, err);
                assert.deepEqual(JSON.parse(out), {
                    Version: 1,
                    AccessKeyId: "ACCESSKEYOFAFIXTURE0",
                    SecretAccessKey: "opens-nothing",
                    SessionToken: "opens-nothing-either",
                    Expiration: "2126-01-01T00:00:00Z",
                });
            });

        if (snapshot !== undefined)
            it(`is the manifest of a snapshot, whole: ${release}`, () => {
                const manifest = parseManifest(snapshot.text, snapshot.id, snapshot.cluster);
                assert.deepEqual(manifest, JSON.parse(snapshot.text));
                assert.equal(getInventorySpan(manifest)?.length, 2);
            });

        if (secret !== undefined)
            it(`is the SSH key in a rotated secret: ${release}`, () => {
                assert.deepEqual(parseRotatedKey(secret), JSON.parse(secret));
            });
    }

    for (const { name: release, folder } of releasesWith("fleet.yaml")) {
        it(`is a fleet: ${release}`, async () => {
            const file = join(folder, "fleet.yaml");
            const { code, out, err } = await runPortcullis(["fleet", "manifests", file], { directory });
            assert.equal(code, 0, err);
            assert.match(out, /shop-production/);
        });
    }

    for (const { name: release, folder } of releasesWith("stacks/quorum")) {
        it(`is a CloudHSM ledger, and what an approver agreed to: ${release}`, async () => {
            const { files } = z
                .object({ files: z.record(z.string(), z.string()) })
                .parse(read(folder, "stacks", "quorum", "stack.json"));
            const { entries } = readLedger(files["repository/cloudhsm-ledger.jsonl"] ?? "");
            assert.deepEqual(
                entries.map(({ event }) => event),
                ["begun", "done"],
            );
            const record = join(directory, "alice.json");
            writeFileSync(record, files["alice.json"] ?? "", { mode: 0o600 });
            assert.deepEqual([...(await readAcceptedPolicies(record)).keys()], ["cluster-likphkxygsn"]);
        });
    }
});
