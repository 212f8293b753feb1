/** Lists when the certificates and revocation lists in a stack's state expire, and how each is renewed. */
import { z } from "zod";
import {
    parseResources,
    toUnreadPart,
    type AccessPart,
    type ParsedResource,
    type StoredResource,
} from "../engine/stored-resources";
import { TIERS, type Tier } from "./offline/tiers";
import { LIST_RENEWAL, trustRecordSchema } from "./trust-record";
import { formatCertificate } from "./x509/issuance";
import { findCertificateBlocks } from "./x509/pem";
import { tryParseCertificate } from "./x509/parsed-certificate";

const issuedSchema = z.object({
    notAfter: z.string(),
    renewBefore: z.string().optional().catch(undefined),
});
const signedSchema = z.object({ certificates: z.partialRecord(z.enum(TIERS), z.string()) });

const TIER_RENEWALS: Readonly<Record<Tier, string>> = {
    root: 'Create a new root while this one is valid, add it to `trustedRoots`, and follow "A new root" in docs/authority.md.',
    intermediate:
        "Sign the intermediate's request again with the root, replace `signed.intermediate`, and run `pulumi up`.",
    issuer: "Raise `generation` of VaultPki, run `pulumi up`, sign the new request, replace `signed.issuer`, and run it again.",
    server: "Sign the server's request again, replace `signed.server`, and run `pulumi up`.",
};
/** In DevelopmentVault and OfflineAuthority's development mode, @pulumi/tls issues the certificates. */
const DEVELOPMENT_RENEWAL = "Run `pulumi up --refresh` in its last 30 days.";

/** @param records what components have recorded themselves, whose certificates are not read again */
export function readCertificateExpiries(
    resources: readonly StoredResource[],
    records: readonly AccessPart[],
): readonly AccessPart[] {
    const current = resources.filter(({ isPendingDelete }) => isPendingDelete !== true);
    const authorities = parseResources(current, "pki:CertificateAuthority", issuedSchema);
    const clients = parseResources(current, "pki:ClientCertificate", issuedSchema);
    const signed = parseResources(current, "pki:SignedCertificates", signedSchema);
    const trust = parseResources(current, "pki:TrustRecord", trustRecordSchema);
    return [
        ...authorities.parsed.map((item) => describeIssued(item, "authority", ".")),
        ...clients.parsed.map((item) =>
            describeIssued(item, "client", ", and hand out the new certificate."),
        ),
        ...describeSigned(signed.parsed, current, records),
        ...trust.parsed.map(({ owner, state }) => ({
            owner,
            expiries: state.lists.map(({ label, nextUpdate }) => ({
                what: `the revocation list "${label}"`,
                at: nextUpdate,
                renewal: LIST_RENEWAL,
            })),
        })),
        ...trust.unread,
        ...authorities.unread,
        ...clients.unread,
        ...signed.unread,
    ];
}

/** Returns a client's or an authority's name in its AccountMfa, or else the name of its resource. */
export function getCertificateLabel(
    { resource: { name }, owner }: ParsedResource<unknown>,
    kind: "authority" | "client",
): string {
    const prefix = `${owner.name}-${kind}-`;
    return name.startsWith(prefix) ? name.slice(prefix.length) : name;
}

function describeIssued(
    item: ParsedResource<z.output<typeof issuedSchema>>,
    kind: "authority" | "client",
    ending: string,
): AccessPart {
    const { notAfter, renewBefore } = item.state;
    const period = renewBefore === undefined ? "within `renewBefore`" : `in the last ${renewBefore}`;
    const what = `the certificate of the ${kind} "${getCertificateLabel(item, kind)}"`;
    return {
        owner: item.owner,
        expiries: [{ what, at: notAfter, renewal: `Run \`pulumi up\` ${period} of its validity${ending}` }],
    };
}

function describeSigned(
    items: readonly ParsedResource<z.output<typeof signedSchema>>[],
    resources: readonly StoredResource[],
    records: readonly AccessPart[],
): readonly AccessPart[] {
    // VaultPki records the day when its issuer stops signing, which comes before the day when it expires.
    const unrecorded = items.filter(({ owner }) => !records.some((record) => record.owner.id === owner.id));
    const withRequests = new Set(
        resources.filter(({ type }) => type.endsWith("pki:CertificateRequest")).map(({ parent }) => parent),
    );
    return unrecorded.flatMap(({ resource, owner, state }) =>
        TIERS.flatMap((tier) => {
            const pem = state.certificates[tier];
            if (pem === undefined) return [];
            const [certificate, ...above] = findCertificateBlocks(pem).map(tryParseCertificate);
            if (certificate === undefined) return toUnreadPart(resource, false);
            const isDevelopment =
                owner.type === "DevelopmentVault" ||
                (owner.type === "OfflineAuthority" && !withRequests.has(owner.id));
            const expiry = {
                what: `the ${tier}'s certificate`,
                at: certificate.notAfter.toISOString(),
                renewal: isDevelopment ? DEVELOPMENT_RENEWAL : TIER_RENEWALS[tier],
                fingerprint: certificate.x509.fingerprint256,
            };
            const expiriesAbove = above
                .filter((authority) => authority !== undefined)
                .map((authority) => ({
                    what: `the authority ${formatCertificate(authority)} above the ${tier}`,
                    at: authority.notAfter.toISOString(),
                    renewal: `Have its owner renew it for the same key, replace it in \`signed.${tier}\`, and run \`pulumi up\`.`,
                    fingerprint: authority.x509.fingerprint256,
                }));
            return { owner, expiries: [expiry, ...expiriesAbove] };
        }),
    );
}
