/** Packs the Python programs of a Vault node, which reach it through Secrets Manager (docs/adr/0044). */
import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "fflate";

const SOURCE_FOLDER = join(__dirname, "../../../../workloads/vault/node");
/** The files that fetch the others, and so travel in the user data. */
const BOOTSTRAP_FILES = ["aws.py", "bootstrap.py"];

/** Python sources by file name. */
export type Sources = Readonly<Record<string, string>>;

export interface PackedService {
    /** The secret's value: the sources as JSON, gzipped, in base64. */
    readonly value: string;
    /** The SHA-256 of the JSON. */
    readonly sha256: string;
}

export function readBootstrapSources(): Sources {
    return readSources(BOOTSTRAP_FILES);
}

export function readServiceSources(): Sources {
    const names = readdirSync(SOURCE_FOLDER).filter((name) => /^\w+\.py$/.test(name));
    return readSources(names.filter((name) => !BOOTSTRAP_FILES.includes(name)).sort());
}

/** Undoes the line endings of a checkout on Windows, which would otherwise replace the nodes. */
function readSources(names: readonly string[]): Sources {
    const read = (name: string) => readFileSync(join(SOURCE_FOLDER, name), "utf8").replaceAll("\r\n", "\n");
    return Object.fromEntries(names.map((name) => [name, read(name)]));
}

let installedService: PackedService | undefined;

/** Returns the same bytes on every machine. They depend on no setting, so no program can exceed a secret's 64 KB. */
export function packService(sources?: Sources): PackedService {
    // Compressing is slow, and the package's own files do not change.
    if (sources === undefined) return (installedService ??= packService(readServiceSources()));
    const json = Buffer.from(JSON.stringify(sources));
    return { value: compressToBase64(json), sha256: createHash("sha256").update(json).digest("hex") };
}

/** Gzips with fflate, because the output of Node's zlib varies between versions and platforms. */
export function compressToBase64(content: Buffer): string {
    return Buffer.from(gzipSync(content, { level: 9, mtime: 0 })).toString("base64");
}

/**
 * Returns the name of the service's secret, and the pattern of its ARN. Both follow from the TLS secret's ARN, so the
 * name is just as unique, and a preview knows the user data before the secret exists.
 */
export function locateServiceSecret(tlsSecretArn: string): {
    readonly name: string;
    readonly arnPattern: string;
} {
    // Secrets Manager ends each ARN with a hyphen and six random characters.
    const partialArn = `${tlsSecretArn.replace(/-[A-Za-z0-9]{6}$/, "")}-service`;
    return { name: partialArn.slice(partialArn.lastIndexOf(":") + 1), arnPattern: `${partialArn}-??????` };
}
