/** Finds the authority and address of each declared revocation list, and checks its dates. */
import type { CheckFailure } from "../../../../provider/engine/resource";
import { getListAddress, readListAddresses } from "../../../../provider/pki/offline/list-address";
import { LIST_RENEWAL } from "../../../../provider/pki/trust-record";
import { getIssuerKeyIdentifier } from "../../../../provider/pki/x509/certificates";
import { formatTime } from "../../../../provider/pki/x509/chain";
import { formatCertificate, isIssuedBy, isSelfSigned } from "../../../../provider/pki/x509/issuance";
import { isSignedBy } from "../../../../provider/pki/x509/revocation-list";
import { formatListProperty, type DeclaredTrust, type LabelledList } from "./declared-trust";
import type { AddressedList, DeployedTrust } from "./deployed-trust";

const WARNING_MS = 30 * 86_400_000;

export interface CheckedLists {
    readonly lists: readonly AddressedList[];
    readonly failures: readonly CheckFailure[];
    readonly warnings: readonly string[];
}

export function checkLists(declared: DeclaredTrust, deployed: DeployedTrust, now: Date): CheckedLists {
    const lists: AddressedList[] = [];
    const failures: CheckFailure[] = [];
    for (const list of declared.lists) {
        const url = findAddress(list, declared, deployed);
        const twin = lists.find((other) => other.url === url);
        // A deployed list that has run out only gets a warning: the next one may need a visit to the offline machine.
        const isNew = !deployed.lists.some(({ der }) => der.equals(list.der));
        const reasons = [
            url === undefined &&
                "No authority in `signed` or `trustedRoots` has signed it. Add that authority, or leave the list out.",
            twin !== undefined &&
                `It is a list of the same authority as ${formatListProperty(twin)}. Keep only the newer one.`,
            isNew &&
                list.thisUpdate > now &&
                `It is not valid before ${formatTime(list.thisUpdate)}. Wait until then, or correct the clock of the machine that signed it.`,
            isNew &&
                list.nextUpdate <= now &&
                `It ran out on ${formatTime(list.nextUpdate)}. ${LIST_RENEWAL}`,
        ].filter((reason) => reason !== false);
        failures.push(...reasons.map((reason) => ({ property: formatListProperty(list), reason })));
        if (url !== undefined) lists.push({ ...list, url });
    }
    const expiryWarnings = lists
        .filter(({ nextUpdate }) => nextUpdate.getTime() - now.getTime() <= WARNING_MS)
        .map(
            (list) =>
                `${formatListProperty(list)}: It ${list.nextUpdate > now ? "runs" : "ran"} out on ${formatTime(list.nextUpdate)}. ${LIST_RENEWAL}`,
        );
    return { lists, failures, warnings: [...expiryWarnings, ...findCoverageWarnings(declared, lists)] };
}

function findAddress(
    list: LabelledList,
    { chain, roots, folder = "" }: DeclaredTrust,
    deployed: DeployedTrust,
): string | undefined {
    const known = [...chain, ...roots, ...deployed.chains.flatMap(({ certificates }) => certificates)];
    const authority = known.find((certificate) => isSignedBy(list, certificate));
    if (authority !== undefined) return getListAddress(folder, authority);
    if (known.some((certificate) => getIssuerKeyIdentifier(certificate) === list.keyId)) return undefined;
    // The stack no longer has the certificate of a former intermediate, but other stacks may still depend on its list.
    const predecessor = deployed.lists.find(
        ({ issuer, keyId }) => issuer.equals(list.issuer) && keyId === list.keyId,
    );
    return predecessor && folder + getFileName(predecessor);
}

export function getFileName({ url }: Pick<AddressedList, "url">): string {
    return url.slice(url.lastIndexOf("/") + 1);
}

/** Warns of each certificate in `signed` that names no list, or names one in the folder that is not published. */
function findCoverageWarnings(
    { chain, folder }: DeclaredTrust,
    lists: readonly AddressedList[],
): readonly string[] {
    if (folder === undefined) return [];
    return chain.flatMap((certificate) => {
        const issuer = chain.find((candidate) => isIssuedBy(certificate, candidate));
        if (issuer === undefined || isSelfSigned(certificate)) return [];
        const [url, named] = [getListAddress(folder, issuer), readListAddresses(certificate)];
        const isPublished = lists.some((list) => list.url === url);
        if (named.includes(url) && !isPublished)
            return `revocation.lists has no list of ${formatCertificate(issuer)}, so clients that check revocation refuse every certificate below it. Sign one, and add it: portcullis sign crl --ca CA --key KEY --out LIST.`;
        // A company's authority names a list of its own, which the company publishes.
        if (named.includes(url) || (named.length > 0 && !isPublished)) return [];
        return `The certificate ${formatCertificate(certificate)} does not name the list at ${url}, so clients cannot learn of its revocation there. Sign its request again, with --crl-url ${folder}`;
    });
}
