/** Records the receipts that drills leave in a bucket. */
import { z } from "zod";
import type { ObjectStore } from "../../../../provider/shared/bucket/store";
import { listSnapshots } from "../../../../workloads/vault/snapshot-jobs/catalogue";
import { buildManifest } from "../../vault/snapshot/manifests";
import { manifestKey, parseSnapshotId, snapshotKey } from "../../../../provider/vault/snapshot/names";
import { writeReceipt } from "../../../../workloads/vault/snapshot-jobs/receipt";
import { writeRecording, type Release } from "./releases";
import { inChunks } from "../../vault/snapshot/snapshot-archives";

const LOCATION = { prefix: "vault/", cluster: "main" };
export const PASSED_DRILL = { snapshot: "20260615T120000Z-4711", at: "2026-06-15T13:00:00.000Z" };
export const FAILED_DRILL = { snapshot: "20260622T120000Z-4812", at: "2026-06-22T13:00:00.000Z" };

const objectsSchema = z.record(z.string(), z.string());
/** The bucket's objects by key, after a drill that passed, and after the next one, which failed. */
export const receiptsSchema = z.object({ passed: objectsSchema, failed: objectsSchema });

/** Writes `receipts.json`. */
export async function recordReceipts(release: Release): Promise<void> {
    const passed = {};
    await writeReceipt(createTextStore(passed), LOCATION, { ...PASSED_DRILL, result: "passed" });
    const failed = { ...passed };
    await writeReceipt(createTextStore(failed), LOCATION, { ...FAILED_DRILL, result: "failed" });
    writeRecording(release, "receipts.json", { passed, failed });
}

/** Returns the drill of each of the two snapshots, in a bucket that has them and these receipts. */
export async function readDrills(receipts: Readonly<Record<string, string>>) {
    const objects = { ...receipts };
    for (const { snapshot } of [PASSED_DRILL, FAILED_DRILL]) {
        const { savedAt = new Date(0), index = 0 } = parseSnapshotId(snapshot) ?? {};
        objects[snapshotKey(LOCATION, snapshot)] = "x";
        objects[manifestKey(LOCATION, snapshot)] = JSON.stringify(
            buildManifest(LOCATION.cluster, savedAt, index),
        );
    }
    const { good } = await listSnapshots(createTextStore(objects), LOCATION);
    return good.flatMap(({ id, drill }) =>
        drill ? [{ snapshot: id, at: drill.at, result: drill.result }] : [],
    );
}

/** Returns a bucket that keeps its texts in `objects`. */
function createTextStore(objects: Record<string, string>): ObjectStore {
    const refuse = (): never => {
        throw new Error("This bucket only lists, reads and writes texts.");
    };
    return {
        put: (key, text) => {
            objects[key] = text;
            return Promise.resolve();
        },
        getText: (key) => Promise.resolve(objects[key]),
        list: (prefix) =>
            Promise.resolve(
                Object.entries(objects)
                    .filter(([key]) => key.startsWith(prefix))
                    .map(([key, text]) => ({ key, size: text.length, lastModified: new Date(0) })),
            ),
        upload: refuse,
        get: (key) => inChunks(Buffer.from(objects[key] ?? "")),
        delete: refuse,
        close: () => undefined,
    };
}
