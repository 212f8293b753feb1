/** Says when the server of a drill (a test restore) lacks memory, and how much it needs. */
import { SnapshotRefused } from "../../../../provider/vault/snapshot/errors";
import { formatSize } from "../../../shared/terminal/report";

const BASE_MIB = 256;
/** A server restores 50,000 entries in one transaction, which for large entries is the whole snapshot. */
const COPIES = 4;
const REMEDY = `Raise \`drill.memory\` of VaultBackup, or this machine's memory, to ${COPIES} times the snapshot's size plus ${BASE_MIB} MiB.`;

export function killedError(): Error {
    return new SnapshotRefused(
        "The drill's server was killed (SIGKILL), most likely because it ran out of memory. The snapshot is untested.",
        REMEDY,
    );
}

/** Warns beforehand, because Kubernetes may kill all processes of the container at once. */
export function findMemoryWarning(size: number): string | undefined {
    // Without a limit, this is 0 or huge.
    const limit = process.constrainedMemory();
    if (!limit || limit >= size * COPIES + BASE_MIB * 2 ** 20) return undefined;
    return `The drill may be killed for lack of memory (OOMKilled): it has ${formatSize(limit)} for a snapshot of ${formatSize(size)}. ${REMEDY}`;
}
