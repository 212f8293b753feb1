/** `--json` of commands that people mostly read: one line on standard output, whatever is told beside it. */
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { after, before, describe, it } from "mocha";
import { manifestDigest, readManifest } from "../../../../provider/cloudhsm/manifest/manifest";
import { printPlan } from "../../../support/fleet/previews";
import { runPortcullis, type RunOptions } from "../../../support/shared/portcullis";

describe("--json", () => {
    let directory = "";
    before(() => {
        directory = mkdtempSync(join(tmpdir(), "json-output-"));
    });
    after(() => {
        rmSync(directory, { recursive: true, force: true });
    });

    const printed = async (line: string, options: Partial<RunOptions> = {}): Promise<unknown> => {
        const { code, out, err } = await runPortcullis([...line.split(" "), "--json"], {
            directory,
            ...options,
        });
        assert.equal(code, 0, err);
        assert.match(out, /^[^\n]+\n$/);
        return JSON.parse(out);
    };

    it("tells what was emulated, proposed and approved", async () => {
        const emulated = await printed("emulate cloudhsm-cli --directory hsm --approvers alice,bob");
        assert.deepEqual(emulated, {
            command: join(directory, "hsm", "cloudhsm-cli"),
            settings: join(directory, "hsm", "settings.json"),
        });
        const policy = "--policy hsm/quorum.json";
        const proposed = await printed(
            `propose a.json --create-user app ${policy} --cluster cluster-likphkxygsn --requester admin`,
        );
        const manifest = readManifest(readFileSync(join(directory, "a.json"), "utf8"));
        const digest = manifestDigest(manifest);
        const { operation, notAfter } = manifest;
        assert.deepEqual(proposed, { manifest: "a.json", digest, operation, notAfter });
        const approved = await printed(
            `approve a.json ${policy} --key hsm/alice.key --record own.json --yes`,
        );
        assert.deepEqual(approved, { approved: digest, approver: "alice", file: "a.json.alice.sig" });
    });

    it("tells which certificate was signed", async () => {
        const signed = await printed(
            "sign root --common-name Root --key root.key --out root.pem --passphrase-variable WORDS --yes",
            { environment: { WORDS: "purple-monkey-dishwasher-47" } },
        );
        const { certificate, sha256, notAfter } = signed as Readonly<Record<string, string>>;
        assert.equal(certificate, "root.pem");
        assert.match(sha256 ?? "", /^([0-9A-F]{2}:){31}[0-9A-F]{2}$/);
        assert.ok(Date.parse(notAfter ?? "") > Date.now());
    });

    it("makes a preview's comment the body of a request, and reads how the preview ended", async () => {
        const input = printPlan([]);
        const { body } = (await printed("comment --stack prod", { input })) as { readonly body: string };
        assert.match(body, /\n### Preview of `prod`: passed\n/);
    });

    it("makes a fleet's stacks one list", async () => {
        const file = resolve("examples/fleet/fleet.yaml");
        const list = (await printed(`fleet manifests ${file}`)) as Readonly<Record<string, unknown>>;
        assert.deepEqual([list.apiVersion, list.kind], ["v1", "List"]);
        assert.ok(Array.isArray(list.items) && list.items.length > 2);
    });
});
