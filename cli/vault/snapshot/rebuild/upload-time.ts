/** Decides whether the new nodes of a rebuild would take the snapshot's upload before their time limit. */
import { SnapshotRefused } from "../../../../provider/vault/snapshot/errors";
import { getSlowTransferMs } from "../../../../provider/vault/snapshot/limits";
import { formatSize } from "../../../shared/terminal/report";
import { describeTimeoutRemedy } from "../restore/send";

export interface UploadTimes {
    /** The snapshot's size in bytes. */
    readonly size: number;
    /** The new nodes' `http_read_timeout`. */
    readonly limitMs: number;
    /** How long it took to read the snapshot. The upload reads it again, so it is no faster. */
    readonly readMs: number;
    /** How long the link to Vault needs for so many bytes. Undefined if no node answered. */
    readonly sendMs: number | undefined;
}

/** A link's speed varies, so an upload that needs nearly all of the limit does not count as fitting. */
const USABLE_SHARE = 0.9;

/**
 * @returns a warning if the link's speed is unknown, and a tunnel would be too slow
 * @throws SnapshotRefused if the upload would take too long
 */
export function checkUploadTime({ size, limitMs, readMs, sendMs }: UploadTimes): string | undefined {
    const limit = `The new nodes end an upload after ${limitMs / 1_000} s (\`http_read_timeout\`)`;
    const remedy = describeTimeoutRemedy(limitMs);
    const neededMs = Math.max(readMs, sendMs ?? 0);
    if (neededMs > limitMs * USABLE_SHARE) {
        throw new SnapshotRefused(
            `${limit}, and ${formatSize(size)} would take about ${Math.ceil(neededMs / 1_000)} s from here. Nothing was changed.`,
            remedy,
        );
    }
    if (sendMs !== undefined || getSlowTransferMs(size) <= limitMs * USABLE_SHARE) return undefined;
    return `The restore may fail after the old nodes are gone. ${limit}, so it needs ${formatSize((size / limitMs) * 1_000)} a second. No node answered a test of this link's speed. If the link is slower, stop here. ${remedy}`;
}
