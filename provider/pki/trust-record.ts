/** Implements the TrustRecord resource, which stores the roots and revocation lists that an OfflineAuthority has deployed. */
import { z } from "zod";
import { storeInputs } from "../shared/stored-inputs";
import { checkInputs } from "../engine/inputs";
import type { ResourceType } from "../engine/resource";

/** A revocation list, and where clients fetch it. */
export interface PublishedList {
    /** Its key in `revocation.lists`. */
    readonly label: string;
    /** The address that certificates name. */
    readonly url: string;
    /** What that address must serve: the list in DER, as base64. */
    readonly der: string;
    /** When the list runs out, ISO 8601 in UTC. */
    readonly nextUpdate: string;
}

export const trustRecordSchema = z.object({
    /** PEM. */
    roots: z.string(),
    lists: z.array(z.object({ label: z.string(), url: z.string(), der: z.string(), nextUpdate: z.string() })),
    bucketName: z.string().optional(),
});
export type RecordedTrust = z.output<typeof trustRecordSchema>;
const PROPERTIES = trustRecordSchema.keyof().options;

export const LIST_RENEWAL =
    "Sign the next list with `portcullis sign crl --ca CA --key KEY --out LIST`, and run `pulumi up`: clients that check revocation refuse every certificate once it has run out.";

/** Creates nothing. Previews compare the program with this record, and `portcullis status` reads its dates. */
export const trustRecord: ResourceType<RecordedTrust, RecordedTrust, undefined> = {
    token: "pki:TrustRecord",
    schema: trustRecordSchema,
    check: (inputs) => checkInputs(trustRecordSchema, inputs),
    ...storeInputs<RecordedTrust>("trust", PROPERTIES),
};
