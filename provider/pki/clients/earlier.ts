/** Tracks the certificates that one ClientCertificate has replaced, and announces the hand-over of a new one. */
import { LINE_WIDTH } from "../../shared/access/table";
import { wrapText } from "../../shared/text/wrap";
import { nameArgument, quoteArgument } from "../../shared/text/naming";
import { shortenSerial } from "../valid-certificates";
import {
    applyConfirmations,
    describeHistory,
    dropExpired,
    findDeadline,
    hasExpired,
    isSameCertificate,
    mergeHistories,
    type CertificateList,
} from "./history";

export interface StoredHistory {
    readonly certificatePem: string;
    /** Oldest first. Absent before the second certificate, and in the state of an older release. */
    readonly earlierCertificatePems?: readonly string[] | undefined;
    /** Newest first. */
    readonly credentials?: readonly { readonly certificatePem: string }[] | undefined;
    readonly inUse?: readonly string[] | undefined;
}

/** Lists the certificates, ending with the current one. An older release has the earlier ones only with their keys. */
export function listHistoryPems({
    certificatePem,
    earlierCertificatePems,
    credentials = [],
}: StoredHistory): string[] {
    const earlier = earlierCertificatePems ?? credentials.map((item) => item.certificatePem).reverse();
    return [...earlier.filter((pem) => pem !== certificatePem), certificatePem];
}

export function readHistory(holder: string, state: StoredHistory): CertificateList {
    const history = describeHistory(holder, listHistoryPems(state));
    return applyConfirmations(mergeHistories([], new Map([[holder, history]])), state.inUse ?? []);
}

export function updateEarlierPems(before: StoredHistory, after: StoredHistory, now: Date): string[] {
    const pems = listHistoryPems(before).filter((pem) => pem !== after.certificatePem);
    const inUse = [...(before.inUse ?? []), ...(after.inUse ?? [])];
    const kept = dropExpired(readHistory("", { ...after, earlierCertificatePems: pems, inUse }), now);
    return pickListedPems(pems, kept);
}

export function pickListedPems(pems: readonly string[], list: CertificateList): string[] {
    return pems.filter((pem) =>
        describeHistory("", [pem]).some((item) => list.some((other) => isSameCertificate(item, other))),
    );
}

/** @param serialNumber "" in a preview */
export function formatConfirmation(serialNumber: string): string {
    return `add ${serialNumber === "" ? "its serial number" : `"${shortenSerial(serialNumber)}"`} to ${nameArgument("inUse")}`;
}

/** Stands for the certificate that a previewed update will issue. */
export function describePending(holder: string, commonName = ""): CertificateList {
    return [{ holder, commonName, serialNumber: "", keyFingerprint: "", notAfter: "", status: "current" }];
}

/** Announces the last certificate of a history. */
export function formatIssueNotice(who: string, history: CertificateList, hasKey: boolean, now: Date): string {
    const outputs = hasKey
        ? `outputs ${quoteArgument("certificatePem")} and ${quoteArgument("privateKeyPem")}`
        : `output ${quoteArgument("certificatePem")}`;
    const start = `This update issues a certificate for ${who}. Give its holder the ${outputs}`;
    const earlier = findDeadline(history, now);
    if (earlier === undefined) return wrapText(`${start}.`, LINE_WIDTH).join("\n");
    const day = earlier.notAfter.slice(0, 10);
    const deadline = hasExpired(earlier, now)
        ? `now: the earlier one expired on ${day}`
        : `before ${day}: the earlier one is still valid until then`;
    const confirmation = formatConfirmation(history.at(-1)?.serialNumber ?? "");
    return wrapText(`${start} ${deadline}. Once it is in use, ${confirmation}.`, LINE_WIDTH).join("\n");
}
