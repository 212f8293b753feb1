/**
 * Creates and parses manifests. A manifest describes one operation on one CloudHSM cluster. The HSMs' own approval
 * tokens are short-lived, so approvers sign the manifest ahead of time.
 */
import { createHash, randomBytes } from "node:crypto";
import { z } from "zod";
import { canonicalJson } from "../../shared/canonical-json";
import { PortcullisError } from "../../shared/errors";
import { parseJson } from "../../shared/input/json";
import { clusterIdSchema, digestSchema, usernameSchema } from "../names";
import { hsmOperationSchema } from "../operation/operation-schema";

const manifestSchema = z.strictObject({
    version: z.literal(1),
    cluster: clusterIdSchema,
    /** The administrator who logs in and runs the operation. */
    requester: usernameSchema,
    operation: hsmOperationSchema,
    /** The digest of the approval policy, which lists the approvers and the required approvals. */
    policy: digestSchema,
    /** Random, which makes the manifest unique. */
    nonce: z.string().regex(/^[0-9a-f]{32}$/),
    notAfter: z.iso.datetime({ precision: 0 }),
    /** The digest of the last entry in the ledger (the cluster's log of operations) when the manifest was written. */
    previous: digestSchema,
});

/** An operation to approve. It contains no secrets: passwords are supplied when the operation runs. */
export type Manifest = Readonly<z.output<typeof manifestSchema>>;

export function createManifest(
    fields: Omit<Manifest, "version" | "nonce" | "notAfter"> & { readonly notAfter: Date },
): Manifest {
    return {
        version: 1,
        ...fields,
        nonce: randomBytes(16).toString("hex"),
        notAfter: `${fields.notAfter.toISOString().slice(0, 19)}Z`,
    };
}

/** Parses a manifest in any JSON formatting. Throws `InvalidInput`, without quoting the text, if it is invalid. */
export function readManifest(text: string): Manifest {
    const remedy = "Use the manifest file, unchanged.";
    const parsed = manifestSchema.safeParse(parseJson(text, "Nothing was signed: the manifest", { remedy }));
    if (parsed.success) return parsed.data;
    const issuePath = parsed.error.issues[0]?.path.join(".") ?? "";
    throw new PortcullisError({
        code: "InvalidInput",
        problem: `This is not a valid manifest of an operation${issuePath === "" ? "" : ` (see ${issuePath})`}; nothing was signed.`,
        remedy,
    });
}

/** Checks whether a text is a JSON object with a manifest's `operation` and `nonce` keys, valid or not. */
export function looksLikeManifest(text: string): boolean {
    try {
        // "It" would start the parser's error message, which is discarded here.
        return z.looseObject({ operation: z.unknown(), nonce: z.unknown() }).safeParse(parseJson(text, "It"))
            .success;
    } catch {
        return false;
    }
}

/** Returns the text that is stored and signed: canonical JSON (RFC 8785) without a line ending. */
export function manifestText(manifest: Manifest): string {
    return canonicalJson(manifest);
}

/** Returns the SHA-256 of the manifest's text in hexadecimal, which identifies the manifest everywhere. */
export function manifestDigest(manifest: Manifest): string {
    return createHash("sha256").update(manifestText(manifest)).digest("hex");
}
