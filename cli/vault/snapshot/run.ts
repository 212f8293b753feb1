/** Runs a snapshot command: opens and closes the bucket, prints the result, and sets the exit code. */
import { openS3 } from "../../../provider/shared/bucket/s3";
import type { ObjectStore } from "../../../provider/shared/bucket/store";
import { closeAfter } from "../../../provider/vault/client/calls";
import { createReporter, type Reporter } from "../../shared/terminal/report";
import { RestoreUnknown, UNKNOWN_EXIT_CODE } from "./restore/unknown";
import type { BucketFlags } from "./settings";
import { escapeMultiline } from "../../../provider/shared/text/escape-controls";

/** A command's standard output: `json` for programs, `text` for a terminal. */
export interface ActionResult {
    readonly json: object;
    readonly text: string;
}

export async function runSnapshotAction(
    flags: Pick<BucketFlags, "json">,
    work: (report: Reporter) => Promise<ActionResult>,
): Promise<void> {
    const report = createReporter(process.stderr);
    const print = ({ json, text }: ActionResult): void => {
        const printsText = process.stdout.isTTY && flags.json !== true;
        process.stdout.write(printsText ? escapeMultiline(text) : `${JSON.stringify(json)}\n`);
    };
    try {
        print(await work(report));
    } catch (error) {
        process.exitCode = error instanceof RestoreUnknown ? UNKNOWN_EXIT_CODE : 1;
        if (error instanceof RestoreUnknown) print(describeUnknown(error));
        else report.logFailure(error);
    }
}

function describeUnknown({ problem, remedy, isSealed: sealed }: RestoreUnknown): ActionResult {
    return {
        json: { result: "unknown", replaced: null, sealed, problem, remedy },
        text: `${problem}\n${remedy}\n`,
    };
}

export function warnThrough(report: Reporter): (text: string) => void {
    return (text) => {
        report.log({ event: "warning", text }, text);
    };
}

export async function withStore<T>(
    flags: BucketFlags & { readonly kmsKeyId?: string },
    work: (store: ObjectStore) => Promise<T>,
): Promise<T> {
    const { bucket, region, kmsKeyId, s3Endpoint: endpoint } = flags;
    return closeAfter(await openS3({ bucket, region, kmsKeyId, endpoint }), work);
}
