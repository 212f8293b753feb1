/** Prints the progress of a save, a restore and a drill. */
import type { SaveEvent } from "../../../provider/vault/snapshot/save";
import { formatSize, type Reporter } from "../../shared/terminal/report";
import type { DrillEvent } from "./drill/drill";
import type { RestoreEvent } from "./restore/restore";

type SnapshotEvent = SaveEvent | RestoreEvent | DrillEvent;

export function printThrough(report: Reporter): (event: SnapshotEvent) => void {
    return (event) => {
        if ("bytes" in event) report.progress(event, describeEvent(event));
        else report.log(event, describeEvent(event));
    };
}

function describeEvent(event: SnapshotEvent): string {
    switch (event.event) {
        case "warning":
            return event.text;
        case "active-node":
            return `The active node is at ${event.address}.`;
        case "canary":
            return `Wrote the canary (a test value) at Raft index ${event.index}.`;
        case "streaming":
            return `saved ${formatSize(event.bytes)}`;
        case "checked":
            return `The archive is complete: ${formatSize(event.size)}, index ${event.index}.`;
        case "reading":
            return `read ${formatSize(event.bytes)} of ${formatSize(event.of)}`;
        case "whole":
            return "The snapshot is complete and matches its manifest. Sending it.";
        case "keys-not-compared":
            return "The seal key was not compared, as the token lacks permission to read a snapshot of the server. Check that the server and the snapshot use the same seal key. Otherwise the restored data still depends on the snapshot's key.";
        case "restoring":
            return `sent ${formatSize(event.bytes)} of ${formatSize(event.of)}`;
        case "forcing":
            return "The server's unseal keys differ from the snapshot's. Sending the snapshot again, by force.";
        case "taken":
            return "The server accepted the snapshot. Waiting for it to be applied.";
        case "starting":
            return `Starting a temporary server: ${event.program}.`;
        case "started":
            return `The server is running at ${event.address}. Restoring the snapshot.`;
        case "answering":
            return "The server has the snapshot's data. Comparing the data with the manifest.";
    }
}
