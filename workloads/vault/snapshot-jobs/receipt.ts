/** Writes and parses the receipts of drills (test restores): a small JSON object beside each snapshot that had one. */
import { z } from "zod";
import type { ObjectStore } from "../../../provider/shared/bucket/store";
import { tryParseJson } from "../../../provider/shared/json";
import { receiptKey, type SnapshotLocation } from "../../../provider/vault/snapshot/names";

const drillSchema = z.object({
    /** The snapshot's name, as `portcullis snapshot list` shows it. */
    snapshot: z.string(),
    /** When the drill ended. */
    at: z.iso.datetime(),
});

/** While `version` is 1, properties may be added, but existing ones keep their meaning. */
const receiptSchema = drillSchema.extend({
    version: z.literal(1),
    result: z.enum(["passed", "failed"]),
    /** Only in the folder's single receipt, which releases up to 0.6.0 wrote: the last drill that passed. */
    lastPassed: drillSchema.optional(),
});
export type Receipt = Pick<z.output<typeof receiptSchema>, "snapshot" | "at" | "result">;

/** Returns the drills that a receipt records, the last one first. A damaged receipt records none. */
export function parseReceipts(text: string): readonly Receipt[] {
    const { data } = receiptSchema.safeParse(tryParseJson(text));
    if (data === undefined) return [];
    const { version: _version, lastPassed, ...last } = data;
    return lastPassed === undefined ? [last] : [last, { ...lastPassed, result: "passed" }];
}

/** Replaces the receipt of one snapshot. @throws StoreFailed */
export async function writeReceipt(
    store: ObjectStore,
    location: SnapshotLocation,
    { snapshot, at, result }: Receipt,
): Promise<void> {
    const text = `${JSON.stringify({ version: 1, snapshot, at, result })}\n`;
    await store.put(receiptKey(location, snapshot), text, { overwrite: true });
}
