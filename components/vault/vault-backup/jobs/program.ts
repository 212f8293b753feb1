/** Loads the single-file bundle of `portcullis snapshot`, which VaultBackup's jobs run from a ConfigMap. */
import { hash } from "node:crypto";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { PortcullisError } from "../../../../provider/shared/errors";

/** Kubernetes' limit for the data of a ConfigMap, in bytes. */
export const CONFIG_MAP_LIMIT = 1_048_576;
/** The program's file name in the ConfigMap. With .cjs, Node loads the file as CommonJS in any folder. */
export const PROGRAM_FILE = "portcullis-snapshot.cjs";

export interface SnapshotProgram {
    readonly text: string;
    /** The first ten hexadecimal digits of the text's SHA-256. */
    readonly digest: string;
}

/** @throws PortcullisError InvalidConfiguration if the bundle is missing from the package */
export function loadSnapshotProgram(): SnapshotProgram {
    // Resolving the package by name works both from dist/ and from the sources.
    const root = dirname(createRequire(__filename).resolve("pulumi-portcullis/package.json"));
    const path = join(root, "dist", "sdk", "cli", "snapshot", "program.js");
    try {
        return toSnapshotProgram(readFileSync(path, "utf8"));
    } catch (cause) {
        if (cause instanceof PortcullisError) throw cause;
        throw new PortcullisError({
            code: "InvalidConfiguration",
            problem: `The script for VaultBackup's jobs cannot be read at ${path}: the package is incomplete.`,
            remedy: "Install pulumi-portcullis again. In a checkout of its sources, build it first: npm run build.",
            cause,
        });
    }
}

/** @throws PortcullisError InvalidConfiguration if the text is empty or too large for a ConfigMap */
export function toSnapshotProgram(text: string): SnapshotProgram {
    const size = Buffer.byteLength(text) + PROGRAM_FILE.length;
    if (text === "" || size > CONFIG_MAP_LIMIT) {
        throw new PortcullisError({
            code: "InvalidConfiguration",
            problem: `The script for VaultBackup's jobs has ${Buffer.byteLength(text)} bytes, but a ConfigMap allows at most ${CONFIG_MAP_LIMIT}.`,
            remedy: "Build pulumi-portcullis from unchanged sources with `npm pack`, and install that.",
        });
    }
    return { text, digest: hash("sha256", text).slice(0, 10) };
}
