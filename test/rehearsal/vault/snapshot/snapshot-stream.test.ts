/** `snapshot save` of large archives: what it holds in memory does not grow with them, and a thread that breaks off leaves nothing. */
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { promisify } from "node:util";
import { crc32 } from "node:zlib";
import { after, before, describe, it } from "mocha";
import { z } from "zod";
import {
    startBucket,
    startSnapshotStream,
    type SnapshotStream,
} from "../../../../tools/services/vault/snapshot-stream";
import { watchPeakMemory } from "../../../../tools/services/vault/snapshot-stream/peak-memory";
import { snapshotProgram, type SnapshotProgram } from "../../../support/vault/snapshot/snapshot-program";
import { foundOrSkip } from "../../../support/shared/skip";
import {
    createOpensslAuthority,
    type OpensslAuthority,
} from "../../../../tools/services/pki/openssl-authority";

const savedSchema = z.object({
    saved: z.string(),
    manifest: z.object({ size: z.number(), sha256: z.string() }),
});
/** Of the program's process, in MiB, whatever it saves: two thirds of what VaultBackup's job may use. */
const MOST_MEMORY = 256;
/** Breaks off the thread that checks the archive at its third block, and the program's own never. */
const BREAKING = (how: string): string => `
    const { isMainThread, parentPort } = require("node:worker_threads");
    let blocks = 0;
    if (!isMainThread) parentPort.on("message", () => { if ((blocks += 1) === 3) ${how}; });`;
/** What the peak may differ by chance, in MiB: of what is no longer in use, some is always not collected yet. */
const BY_CHANCE = 30;

describe("the stream of a snapshot's save", function () {
    this.timeout(120_000);
    let directory: string;
    let authority: OpensslAuthority;
    let program: SnapshotProgram;

    before(function () {
        foundOrSkip(
            this,
            process.platform === "linux" ? {} : { missing: "only Linux tells peaks of memory" },
        );
        directory = mkdtempSync(join(tmpdir(), "portcullis-stream-"));
        authority = createOpensslAuthority(join(directory, "tls"));
        writeFileSync(join(directory, "ca.pem"), authority.certificatePem);
        program = snapshotProgram(directory);
    });
    after(() => {
        rmSync(directory, { recursive: true, force: true });
    });

    /** Gives an archive of so many MiB, and a bucket that makes each checksum anew. */
    const streaming = async <T>(
        mebibytes: number,
        work: (stream: SnapshotStream) => Promise<T>,
    ): Promise<T> => {
        const stream = await startSnapshotStream({
            directory: mkdtempSync(join(directory, "stream-")),
            mebibytes,
            tls: authority.server(),
            caFile: join(directory, "ca.pem"),
        });
        return work(stream).finally(() => stream.close());
    };
    const assertSaved = async (out: string, { archive, objects }: SnapshotStream): Promise<void> => {
        const { saved, manifest } = savedSchema.parse(JSON.parse(out));
        const { size, sha256 } = archive;
        assert.deepEqual(manifest, { size, sha256 });
        assert.equal((await objects())[`/snapshots/${saved}`], size);
    };

    /** Saves so much; gives the peak in MiB. */
    const save = (mebibytes: number): Promise<number> =>
        streaming(mebibytes, async (stream) => {
            let peak = 0;
            const run = await program.run(["save"], stream.environment, undefined, (child) => {
                watchPeakMemory(child, (now) => (peak = now));
            });
            assert.equal(run.code, 0, run.err);
            await assertSaved(run.out, stream);
            return peak;
        });

    it("is bounded, and four times the archive take no more of it", async () => {
        // A save of much less ends before its garbage has reached the level at which V8 collects it.
        const small = await save(256);
        const large = await save(1024);
        assert.ok(small > 0 && large < MOST_MEMORY, `${large} MiB`);
        assert.ok(large < small + BY_CHANCE, `${small} MiB, then ${large} MiB`);
    });

    for (const how of ["process.exit(0)", 'throw new Error("broken")']) {
        it(`leaves nothing in the bucket where the archive's check breaks off by ${how}`, () =>
            streaming(32, async (stream) => {
                const breaking = join(directory, "breaking.cjs");
                writeFileSync(breaking, BREAKING(how));
                const NODE_OPTIONS = `--require ${breaking}`;
                const run = await program.run(["save"], { ...stream.environment, NODE_OPTIONS });
                assert.equal(run.code, 1, run.err);
                assert.match(String(run.events.at(-1)?.problem), /the thread that checks it stopped/);
                assert.deepEqual(await stream.objects(), {});
            }));
    }

    it("is the same by the package's command, whose files are apart", () =>
        streaming(32, async (stream) => {
            const { stdout } = await promisify(execFile)(
                process.execPath,
                [resolve("dist/sdk/cli/main.js"), "snapshot", "save"],
                { env: { HOME: directory, AWS_EC2_METADATA_DISABLED: "true", ...stream.environment } },
            );
            await assertSaved(stdout, stream);
        }));

    it("would be refused by that bucket where a checksum or a signature is of other bytes", async () => {
        const bucket = await startBucket();
        const [body, other] = [Buffer.from("body"), Buffer.from("bodY")];
        const crc = (bytes: Buffer): string => {
            const sum = Buffer.alloc(4);
            sum.writeUInt32BE(crc32(bytes));
            return sum.toString("base64");
        };
        const sha256 = (bytes: Buffer): string => createHash("sha256").update(bytes).digest("hex");
        const put = async (checksum: string, signed: string): Promise<number> => {
            const headers = { "x-amz-checksum-crc32": checksum, "x-amz-content-sha256": signed };
            return (await fetch(`${bucket.url}/snapshots/key`, { method: "PUT", body, headers })).status;
        };
        try {
            assert.equal(await put(crc(body), "UNSIGNED-PAYLOAD"), 200);
            assert.equal(await put(crc(body), sha256(body)), 200);
            assert.equal(await put(crc(other), "UNSIGNED-PAYLOAD"), 400);
            assert.equal(await put(crc(body), sha256(other)), 400);
            assert.equal(await put("", "UNSIGNED-PAYLOAD"), 400);
        } finally {
            await bucket.close();
        }
    });
});
