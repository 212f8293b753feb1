/** Defines the size limit of each kind of input, and the error for input that is refused (docs/adr/0040). */
import { PortcullisError } from "../errors";

const MB = 1024 * 1024;

export interface Limit {
    /** The kind of input, which completes the phrase "the limit for …". */
    readonly kind: string;
    readonly bytes: number;
    /** Whether bytes that are not text are let through, because only its ASCII parts matter. */
    readonly isLenient?: boolean;
}

export const LIMITS = {
    pem: { kind: "keys, certificates and CRLs", bytes: 16 * MB, isLenient: true },
    settings: { kind: "settings, policies, manifests and secrets", bytes: 16 * MB },
    yaml: { kind: "YAML", bytes: 4 * MB },
    ledger: { kind: "a ledger", bytes: 64 * MB },
    // Node's longest string has 512 MB.
    state: { kind: "a stack's state, or the JSON of a preview", bytes: 500 * MB },
    response: { kind: "a service's response", bytes: 64 * MB },
    // This is three times the list of all users of a full cluster.
    hsmOutput: { kind: "a response of the CloudHSM CLI", bytes: MB },
    sharedFile: { kind: "a file in the approvers' shared folder", bytes: 64 * 1024 },
} as const satisfies Record<string, Limit>;

/** The levels of nesting in JSON and YAML. The code that walks their values is recursive. */
export const MAX_DEPTH = 500;
/** The values in YAML once its aliases are expanded. A few lines of aliases can stand for billions. */
export const MAX_YAML_VALUES = 1_000_000;
/** The tags in a sign-in page or a SAML response. Deeply nested tags block their parser, which cannot be aborted. */
export const MAX_TAGS = 10_000;

/** The error for input that is malformed or exceeds a limit. The message never quotes the input's values. */
export class InputRefused extends PortcullisError {
    /** What is wrong, without the input's name, such as "is a folder". */
    public readonly reason: string;

    /** @param subject the name of the input, such as "The file a.json" */
    constructor(subject: string, reason: string, remedy = "Check that it is the right file.") {
        super({ code: "InvalidInput", problem: `${subject} ${reason}.`, remedy });
        this.reason = reason;
    }
}

export function formatLimit({ bytes }: Limit): string {
    return bytes < MB ? `${bytes / 1024} KB` : `${bytes / MB} MB`;
}

export function tooLargeError(subject: string, limit: Limit): InputRefused {
    return new InputRefused(subject, `is larger than ${formatLimit(limit)}, the limit for ${limit.kind}`);
}

export function tooDeepError(subject: string): InputRefused {
    return new InputRefused(subject, `is nested deeper than the limit of ${MAX_DEPTH} levels`);
}

export function duplicateKeyError(subject: string, key: string | undefined, line: number): InputRefused {
    const name = key === undefined ? "" : ` ${JSON.stringify(key)}`;
    return new InputRefused(
        subject,
        `has a duplicate key${name} at line ${line}`,
        "Keep only one of the two.",
    );
}

/** Reads a stream to its end. Past the limit, it destroys the stream and throws the error that `tooLarge` gives. */
export async function readAtMost(
    stream: AsyncIterable<Buffer>,
    limit: Limit,
    tooLarge: () => Error,
): Promise<Buffer> {
    const chunks: Buffer[] = [];
    let size = 0;
    for await (const chunk of stream) {
        size += chunk.length;
        if (size > limit.bytes) throw tooLarge();
        chunks.push(chunk);
    }
    return Buffer.concat(chunks);
}
