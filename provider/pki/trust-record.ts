/** Implements the TrustRecord resource, which stores the roots and revocation lists that an OfflineAuthority has deployed. */
import { z } from "zod";
import { storeInputs } from "../shared/stored-inputs";
import { checkInputs } from "../engine/inputs";
import type { ResourceType } from "../engine/resource";
import { nameArgument } from "../shared/text/naming";
import { includesAuthority, parseBundle } from "./x509/issuance";
import type { ParsedCertificate } from "./x509/parsed-certificate";
import { parseRevocationList, type RevocationList } from "./x509/revocation-list";

/** A CRL, and where clients fetch it. */
export interface PublishedList {
    /** Its key in `revocation.lists`. */
    readonly label: string;
    /** The address that certificates name. */
    readonly url: string;
    /** What that address must serve: the CRL in DER, as base64. */
    readonly der: string;
    /** When the CRL expires, ISO 8601 in UTC. */
    readonly nextUpdate: string;
}

export const trustRecordSchema = z.object({
    /** PEM. */
    roots: z.string(),
    lists: z.array(z.object({ label: z.string(), url: z.string(), der: z.string(), nextUpdate: z.string() })),
    bucketName: z.string().optional(),
    inUse: z.array(z.string()).optional(),
    /** Rises with each change of roots or lists. The first record has none. */
    revision: z.int().min(2).optional(),
});
export type RecordedTrust = z.output<typeof trustRecordSchema>;
const PROPERTIES = trustRecordSchema.keyof().options;

export const CRL_RENEWAL =
    "Sign the next CRL with `portcullis sign crl --ca CA --key KEY --out CRL`, and run `pulumi up`: clients that check revocation refuse every certificate once the CRL has expired.";
/** For VaultMonitoring's alert. Its text is deployed, so another wording would show as a diff. */
export const LIST_RENEWAL =
    "Sign the next list with `portcullis sign crl --ca CA --key KEY --out LIST`, and run `pulumi up`: clients that check revocation refuse every certificate once it has run out.";

/** A list with revocations cannot be withdrawn while its root is trusted. */

export function formatRootListRemoval(): string {
    return `To remove this CRL, remove its root from ${nameArgument("trustedRoots")} in the same run.`;
}

/** Creates nothing. Previews compare the program with this record, and `portcullis status` reads its dates. */
export const trustRecord: ResourceType<RecordedTrust, RecordedTrust, undefined> = {
    token: "pki:TrustRecord",
    schema: trustRecordSchema,
    check: (inputs) => checkInputs(trustRecordSchema, inputs),
    ...storeInputs<RecordedTrust>("trust", PROPERTIES),
};

export interface AddressedList extends RevocationList, Pick<PublishedList, "label" | "url"> {}

export function parsePublishedList({ label, url, der }: PublishedList): AddressedList {
    return { label, url, ...parseRevocationList(der, label) };
}

export interface TrustSummary {
    /** What the last deployment declared, finished or not. */
    readonly latest: RecordedTrust | undefined;
    readonly isFinished: boolean;
    /** The roots that all clients were given. */
    readonly roots: readonly ParsedCertificate[];
    /** The roots that some client may have. */
    readonly possibleRoots: readonly ParsedCertificate[];
    /** The roots that were `signed.root` before a move that has not finished. */
    readonly leftRoots: readonly ParsedCertificate[];
    /** The lists of the last finished deployment. */
    readonly lists: readonly AddressedList[];
}

/**
 * Sums up the records of one component. Each change has a new record, and Pulumi only deletes the earlier ones once
 * everything else is deployed. Until then, a client may have what any of them says (docs/adr/0056).
 */
export function summarizeTrust(records: readonly RecordedTrust[]): TrustSummary {
    const sorted = records.toSorted((a, b) => (a.revision ?? 0) - (b.revision ?? 0));
    const bundles = sorted.map(({ roots }) => parseBundle(roots));
    const latestRoots = bundles.at(-1) ?? [];
    return {
        latest: sorted.at(-1),
        isFinished: sorted.length <= 1,
        roots: latestRoots.filter((root) => bundles.every((bundle) => includesAuthority(bundle, root))),
        possibleRoots: bundles.flat(),
        leftRoots: bundles
            .flatMap((bundle) => bundle.slice(0, 1))
            .filter((root) => !includesAuthority(latestRoots.slice(0, 1), root)),
        lists: (sorted[0]?.lists ?? []).map(parsePublishedList),
    };
}
