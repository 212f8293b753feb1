/** Decides what the next revocation list of an authority contains, and encodes it (RFC 5280, section 5). */
import { BACKDATE_MS, floorToSecond, getIssuerKeyIdentifier } from "../../../provider/pki/x509/certificates";
import { decodeTime, parseChildren, requireElement } from "../../../provider/pki/x509/der";
import {
    explicit,
    implicit,
    integer,
    octetString,
    oid,
    sequence,
    time,
} from "../../../provider/pki/x509/der-writer";
import { isSelfSigned } from "../../../provider/pki/x509/issuance";
import {
    EXTENSION,
    type ParsedCertificate,
    KEY_USAGE_BIT,
} from "../../../provider/pki/x509/parsed-certificate";
import { isSignedBy, type RevocationList } from "../../../provider/pki/x509/revocation-list";
import { invalidInput } from "../../../provider/shared/errors";
import { assertValidNow } from "./clock";
import { addSignature, selectSignatureScheme, type Signer } from "./create-certificate";
import { formatSubject } from "./subject";
import { DAY_MS } from "../../../provider/shared/duration";

export interface ListOptions {
    readonly authority: ParsedCertificate;
    /** The list to continue. */
    readonly previous?: RevocationList | undefined;
    /** The serial numbers to add. */
    readonly revoke: readonly bigint[];
    /** Default: 365 days for a root, and 180 days for any other authority. */
    readonly validityMs?: number | undefined;
    readonly now: Date;
}

export interface ListTemplate extends Pick<
    RevocationList,
    "number" | "thisUpdate" | "nextUpdate" | "entries"
> {
    readonly authority: ParsedCertificate;
}

/**
 * Every entry of the previous list stays, with its reason, and with its date unless that is in the future.
 * @throws PortcullisError `InvalidInput` if the authority may not sign lists, or the previous list is not its own
 */
export function buildListTemplate({
    authority,
    previous,
    revoke,
    validityMs,
    now,
}: ListOptions): ListTemplate {
    assertCanSignLists(authority);
    assertValidNow(authority, now);
    if (previous !== undefined) assertCanContinue(previous, authority);
    // Of two lists, clients prefer the one that begins later.
    const previousStart =
        previous === undefined || previous.thisUpdate > now ? 0 : previous.thisUpdate.getTime();
    const earliest = Math.min(previousStart + 1_000, now.getTime());
    const thisUpdate = floorToSecond(new Date(Math.max(now.getTime() - BACKDATE_MS, earliest)));
    const entries = new Map(
        [...(previous?.entries ?? [])].map(([serialNumber, entry]) => [
            serialNumber,
            capDate(entry, thisUpdate),
        ]),
    );
    for (const serialNumber of revoke.filter((candidate) => !entries.has(candidate)))
        entries.set(serialNumber, sequence(integer(serialNumber), time(thisUpdate)));
    const lifetimeMs = validityMs ?? (isSelfSigned(authority) ? 365 : 180) * DAY_MS;
    const nextUpdate = floorToSecond(new Date(now.getTime() + lifetimeMs));
    return { authority, number: (previous?.number ?? 0n) + 1n, thisUpdate, nextUpdate, entries };
}

/** Java ignores a revocation until its date, so one that a wrong clock has dated ahead must be moved back. */
function capDate(entry: Buffer, latest: Date): Buffer {
    const fields = parseChildren(entry);
    if (decodeTime(requireElement(fields[1])) <= latest) return entry;
    return sequence(...fields.map(({ raw }) => raw).with(1, time(latest)));
}

function assertCanSignLists({ basicConstraints, keyUsage }: ParsedCertificate): void {
    if (basicConstraints?.ca !== true)
        throw invalidInput(
            "--ca",
            "The certificate is not a CA certificate.",
            "Give the certificate of the CA that issued it.",
        );
    if (keyUsage?.has(KEY_USAGE_BIT.cRLSign) === false)
        throw invalidInput(
            "--ca",
            "The CA's keyUsage lacks cRLSign, so clients would refuse the CRL.",
            "Have the CA's certificate signed again, with cRLSign.",
        );
}

function assertCanContinue(previous: RevocationList, authority: ParsedCertificate): void {
    if (!isSignedBy(previous, authority)) {
        const problem = `The CRL in this file, of ${formatSubject(previous.issuer)}, was not signed with the key of --ca.`;
        throw invalidInput(
            "--out",
            problem,
            "Give the certificate, key and CRL of one CA. A new key starts its CRL in a new file.",
        );
    }
    if ([...previous.extensions.values()].some(({ critical }) => critical)) {
        const problem = "The CRL in this file has a critical extension, which the next CRL would lose.";
        throw invalidInput("--out", problem, "Update the CRL with the tool that made it.");
    }
}

/** Returns the signed list as DER. */
export function createList(
    { authority, number, thisUpdate, nextUpdate, entries }: ListTemplate,
    signer: Signer,
): Promise<Buffer> {
    const encodeExtension = (id: string, value: Buffer) => sequence(oid(id), octetString(value));
    const keyId = Buffer.from(getIssuerKeyIdentifier(authority), "hex");
    const extensions = sequence(
        encodeExtension(EXTENSION.authorityKeyIdentifier, sequence(implicit(0, keyId))),
        encodeExtension(EXTENSION.crlNumber, integer(number)),
    );
    const version2 = integer(1);
    const toBeSigned = sequence(
        version2,
        selectSignatureScheme(signer.publicKey).identifier,
        authority.subject,
        time(thisUpdate),
        time(nextUpdate),
        // Without entries, the field must be absent.
        ...(entries.size === 0 ? [] : [sequence(Buffer.concat([...entries.values()]))]),
        explicit(0, extensions),
    );
    return addSignature(toBeSigned, signer);
}
