/** The versions of the Pulumi CLI that tests install or build, each with the Go module that pins it. */
import { join } from "node:path";

export interface PulumiRelease {
    readonly version: string;
    /** The folder of a `go.mod` that requires this version. */
    readonly module: string;
}

/** Runs the tests and the quickstart, unless a CLI is on PATH. Raise it with each release of this package. */
export const NEWEST_PULUMI: PulumiRelease = { version: "3.281.0", module: join(__dirname, "../cli") };

/** The rehearsal repeats each gate's life and refusal on this one. */
export const OLDER_PULUMI: PulumiRelease = { version: "3.256.0", module: join(__dirname, "../older-cli") };
