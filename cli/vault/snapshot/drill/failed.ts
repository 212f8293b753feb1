/** Defines the one error of a drill that is a verdict on its snapshot. Any other says nothing about the snapshot. */
import { SnapshotRefused } from "../../../../provider/vault/snapshot/errors";

export class DrillFailed extends SnapshotRefused {}

/** Rethrows the error of a step that only a bad snapshot makes throw `SnapshotRefused`. */
export function blameSnapshot(error: unknown): never {
    throw error instanceof SnapshotRefused ? new DrillFailed(error.problem, error.remedy, error) : error;
}
