/** Reads a stack's ClientCertificate and CertificateAuthority resources, and says how their certificates are renewed. */
import { z } from "zod";
import {
    parseResources,
    toUnreadPart,
    type AccessPart,
    type ParsedResource,
    type StoredResource,
} from "../../engine/state/stored-resources";
import { quoteArgument } from "../../shared/text/naming";

const keyFileSchema = z
    .object({ path: z.string(), passphraseVariable: z.string() })
    .optional()
    .catch(undefined);
const issuedSchema = z.object({
    notAfter: z.string(),
    renewBefore: z.string().optional().catch(undefined),
    certificatePem: z.string().catch(""),
    privateKeyFile: keyFileSchema,
    authorityKeyFile: keyFileSchema,
});
const clientSchema = issuedSchema.extend({
    serialNumber: z.string().optional().catch(undefined),
    commonName: z.string().optional().catch(undefined),
    earlierCertificatePems: z.array(z.string()).optional(),
    credentials: z
        .array(z.object({ certificatePem: z.string() }))
        .optional()
        .catch(undefined),
    inUse: z.array(z.string()).optional(),
});

export type StoredIssued = ParsedResource<z.output<typeof issuedSchema>>;
export type StoredClient = ParsedResource<z.output<typeof clientSchema>>;

export interface IssuedCertificates {
    readonly authorities: readonly StoredIssued[];
    readonly clients: readonly StoredClient[];
    readonly unread: readonly AccessPart[];
}

export function readIssuedCertificates(resources: readonly StoredResource[]): IssuedCertificates {
    const current = resources.filter(({ isPendingDelete }) => isPendingDelete !== true);
    const authorities = parseResources(current, "pki:CertificateAuthority", issuedSchema);
    const clients = parseResources(current, "pki:ClientCertificate", clientSchema);
    const outdated = clients.parsed
        .filter(({ resource: { id }, state }) => id !== undefined && hasUnlistedCertificates(id, state))
        .map(({ owner, resource: { name } }) => ({
            owner,
            unread: [{ name, isEncrypted: false, isOutdated: true }],
        }));
    const secret = clients.parsed
        .filter(({ state }) => state.commonName === undefined)
        .map(({ resource }) => toUnreadPart(resource, true));
    return {
        authorities: authorities.parsed,
        clients: clients.parsed,
        unread: [...authorities.unread, ...clients.unread, ...secret, ...outdated],
    };
}

/** Checks whether an older release has issued more than one certificate. The id is the first one's serial number. */
export function hasUnlistedCertificates(
    id: string,
    state: { readonly serialNumber?: string | undefined; readonly earlierCertificatePems?: unknown },
): boolean {
    return (
        state.earlierCertificatePems === undefined &&
        /^[\da-f]+$/.test(id) &&
        (state.serialNumber ?? id) !== id
    );
}

/** Returns a client's or an authority's name in its AccountMfa, or else the name of its resource. */
export function getCertificateLabel(
    { resource: { name }, owner }: ParsedResource<unknown>,
    kind: "authority" | "client",
): string {
    const prefix = `${owner.name}-${kind}-`;
    return name.startsWith(prefix) ? name.slice(prefix.length) : name;
}

/** @param recovery a sentence on what else the update needs once the certificate has expired */
export function describeRenewal(
    item: StoredIssued,
    kind: "authority" | "client",
    recovery: string | undefined,
): AccessPart {
    const { notAfter, renewBefore, privateKeyFile, authorityKeyFile: file = privateKeyFile } = item.state;
    const period =
        renewBefore === undefined ? `within ${quoteArgument("renewBefore")}` : `in the last ${renewBefore}`;
    const needs = file
        ? ` That update needs the CA's key in ${file.path}, and its passphrase in ${file.passphraseVariable}.`
        : "";
    const ending = `${kind === "client" ? ", and hand out the new certificate" : ""}.${needs}`;
    const expiry = {
        what: `the certificate of the ${kind === "client" ? kind : "CA"} "${getCertificateLabel(item, kind)}"`,
        at: notAfter,
        renewal: `Run \`pulumi up\` ${period} of its validity${ending}`,
        afterExpiry: `Run \`pulumi up\`${ending} ${recovery ?? ""}`.trimEnd(),
    };
    return { owner: item.owner, expiries: [expiry] };
}
