/** Lists when the certificates and revocation lists in a stack's state expire, and how each is renewed. */
import { z } from "zod";
import {
    parseResources,
    type AccessPart,
    type ParsedResource,
    type StoredResource,
} from "../engine/stored-resources";
import { readSignedExpiries } from "./history/expiries";

const issuedSchema = z.object({
    notAfter: z.string(),
    renewBefore: z.string().optional().catch(undefined),
});

/** @param records what components have recorded themselves, whose certificates are not read again */
export function readCertificateExpiries(
    resources: readonly StoredResource[],
    records: readonly AccessPart[],
): readonly AccessPart[] {
    const current = resources.filter(({ isPendingDelete }) => isPendingDelete !== true);
    const authorities = parseResources(current, "pki:CertificateAuthority", issuedSchema);
    const clients = parseResources(current, "pki:ClientCertificate", issuedSchema);
    return [
        ...authorities.parsed.map((item) => describeIssued(item, "authority", ".")),
        ...clients.parsed.map((item) =>
            describeIssued(item, "client", ", and hand out the new certificate."),
        ),
        ...readSignedExpiries(current, records),
        ...authorities.unread,
        ...clients.unread,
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
