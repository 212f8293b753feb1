/** Finds the authority and address of each declared revocation list, and checks its dates. */
import type { CheckFailure } from "../../../../provider/engine/resource";
import {
    encodeListAddress,
    findListFolder,
    getListAddress,
    readListAddresses,
} from "../../../../provider/pki/offline/list-address";
import { CRL_RENEWAL, type AddressedList } from "../../../../provider/pki/trust-record";
import { getIssuerKeyIdentifier } from "../../../../provider/pki/x509/certificates";
import { formatTime } from "../../../../provider/pki/x509/chain";
import {
    formatCertificate,
    isIssuedBy,
    isSelfSigned,
    parseBundle,
} from "../../../../provider/pki/x509/issuance";
import { sequence } from "../../../../provider/pki/x509/der-writer";
import type { RegisteredTrust } from "../../stack-trust";
import { isSignedBy, type RevocationList } from "../../../../provider/pki/x509/revocation-list";
import { formatListProperty, type DeclaredTrust, type LabelledList } from "./declared-trust";
import type { DeployedTrust } from "./deployed-trust";
import { chooseWording, nameArgument } from "../../../../provider/shared/text/naming";
import { DAY_MS } from "../../../../provider/shared/duration";

const WARNING_MS = 30 * DAY_MS;

export function checkLists(declared: DeclaredTrust, deployed: DeployedTrust, now: Date) {
    const lists: AddressedList[] = [];
    const failures: CheckFailure[] = [];
    for (const list of declared.lists) {
        const url = findAddress(list, declared, deployed);
        const twin = lists.find((other) => other.url === url);
        // A deployed list that has run out only gets a warning: the next one may need a visit to the offline machine.
        const isNew = !deployed.lists.some(({ der }) => der.equals(list.der));
        const reasons = [
            url === undefined &&
                `No CA in ${nameArgument("signed")} or ${nameArgument("trustedRoots")} has signed this CRL. Add that CA, or leave the CRL out.`,
            url !== undefined &&
                !coversAddress(list, url) &&
                "A critical extension limits this CRL to other certificates or another address. Give a complete CRL, or leave it out.",
            twin?.issuer.equals(list.issuer) === false &&
                `This CRL's CA has the key of ${formatListProperty(twin)} under another name, so both CRLs would have the same URL. Give the new CA a key of its own.`,
            twin?.issuer.equals(list.issuer) === true &&
                `This CRL is from the same CA as ${formatListProperty(twin)}. Keep only the newer one.`,
            isNew &&
                list.thisUpdate > now &&
                `The CRL is not valid before ${formatTime(list.thisUpdate)}. Wait until then, or correct the clock of the machine that signed it.`,
            isNew &&
                list.nextUpdate <= now &&
                `The CRL expired on ${formatTime(list.nextUpdate)}. ${CRL_RENEWAL}`,
        ].filter((reason) => reason !== false);
        failures.push(...reasons.map((reason) => ({ property: formatListProperty(list), reason })));
        if (url !== undefined) lists.push({ ...list, url });
    }
    const expiryWarnings = lists
        .filter(({ nextUpdate }) => nextUpdate.getTime() - now.getTime() <= WARNING_MS)
        .map(
            (list) =>
                `${formatListProperty(list)}: The CRL ${list.nextUpdate > now ? "expires" : "expired"} on ${formatTime(list.nextUpdate)}. ${CRL_RENEWAL}`,
        );
    return {
        lists,
        failures,
        warnings: findCoverageWarnings(declared, lists),
        dateWarnings: [...expiryWarnings, ...findBackdatedLists(lists, deployed)],
    };
}

/** Reports the lists of which another component declares another version: serving that one could undo a revocation. */
export function findConflicts(
    lists: readonly LabelledList[],
    others: readonly RegisteredTrust[],
): readonly CheckFailure[] {
    return lists.flatMap((list) =>
        others
            .filter((other) =>
                other.lists.some((each) => isOfSameAuthority(each, list) && !each.der.equals(list.der)),
            )
            .map(({ name }) => ({
                property: formatListProperty(list),
                reason: `OfflineAuthority "${name}" has another CRL of the same CA. Give both components the newest CRL.`,
            })),
    );
}

/** The only critical extension that limits nothing is an issuingDistributionPoint with just the list's own address. */
function coversAddress({ extensions }: LabelledList, url: string): boolean {
    return [...extensions.values()].every(
        ({ critical, value }) => !critical || sequence(value).equals(encodeListAddress(url)),
    );
}

function findBackdatedLists(lists: readonly AddressedList[], deployed: DeployedTrust): readonly string[] {
    return lists
        .filter((list) =>
            deployed.lists.some(({ url, thisUpdate }) => url === list.url && thisUpdate > list.thisUpdate),
        )
        .map(
            (list) =>
                `${formatListProperty(list)}: The CRL is dated ${formatTime(list.thisUpdate)}, before the deployed CRL, so clients that have both may prefer the deployed one. Correct the clock of the machine that signed it, and sign the next CRL.`,
        );
}

function findAddress(
    list: LabelledList,
    { chain, roots, folder = "" }: DeclaredTrust,
    deployed: DeployedTrust,
): string | undefined {
    const former = (deployed.history?.replaced ?? []).flatMap((replaced) => parseBundle(replaced.chain));
    const known = [
        ...chain,
        ...roots,
        ...former,
        ...deployed.chains.flatMap(({ certificates }) => certificates),
    ];
    const authority = known.find((certificate) => isSignedBy(list, certificate));
    if (authority !== undefined) return getListAddress(folder, authority);
    if (known.some((certificate) => getIssuerKeyIdentifier(certificate) === list.keyId)) return undefined;
    // The stack no longer has the certificate of a former intermediate, but other stacks may still depend on its list.
    const predecessor = deployed.lists.find((other) => isOfSameAuthority(other, list));
    return predecessor && folder + getFileName(predecessor);
}

export function isOfSameAuthority(a: RevocationList, b: RevocationList): boolean {
    return a.issuer.equals(b.issuer) && a.keyId === b.keyId;
}

export function getFileName({ url }: Pick<AddressedList, "url">): string {
    return url.slice(url.lastIndexOf("/") + 1);
}

/** Warns of each certificate in `signed` that names no list, or names one in the folder that is not published. */
function findCoverageWarnings(
    { chain, folder }: DeclaredTrust,
    lists: readonly AddressedList[],
): readonly string[] {
    if (folder === undefined) {
        const named = chain[0] && findListFolder(chain[0]);
        return named === undefined
            ? []
            : [
                  `The certificates point to CRLs at ${named}. Set ${nameArgument("revocation")}, so that those are checked and published.`,
              ];
    }
    return chain.flatMap((certificate) => {
        const issuer = chain.find((candidate) => isIssuedBy(certificate, candidate));
        if (issuer === undefined || isSelfSigned(certificate)) return [];
        const [url, named] = [getListAddress(folder, issuer), readListAddresses(certificate)];
        const isPublished = lists.some((list) => list.url === url);
        if (named.includes(url) && !isPublished)
            return `${chooseWording("revocation.lists", "The folder")} has no CRL of ${formatCertificate(issuer)}, so clients that check revocation refuse every certificate that chains to that CA. Sign a CRL, and add it: portcullis sign crl --ca CA --key KEY --out CRL.`;
        // A company's authority names a list of its own, which the company publishes.
        if (
            named.includes(url) ||
            (named.length > 0 && findListFolder(certificate) === undefined && !isPublished)
        )
            return [];
        return `The certificate ${formatCertificate(certificate)} does not point to the CRL at ${url}, so clients cannot learn of its revocation there. Sign its CSR again, with --crl-url ${folder}`;
    });
}
