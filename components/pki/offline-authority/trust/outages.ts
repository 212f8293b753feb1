/** Finds the changes of roots and revocation lists that would make clients refuse a certificate in use. */
import { hash } from "node:crypto";
import { findListFolder, readListAddresses } from "../../../../provider/pki/offline/list-address";
import { formatRootListRemoval, type AddressedList } from "../../../../provider/pki/trust-record";
import {
    formatCertificate,
    getShortFingerprint,
    includesAuthority,
    includesCertificate,
    isIssuedBy,
    parseBundle,
} from "../../../../provider/pki/x509/issuance";
import type { ParsedCertificate } from "../../../../provider/pki/x509/parsed-certificate";
import { formatSerialNumber, isRevoked, isSignedBy } from "../../../../provider/pki/x509/revocation-list";
import { groupBy } from "../../../../provider/shared/group-by";
import { joinNames } from "../../../../provider/shared/text/join-names";
import { locatePage } from "../../../../provider/shared/manual";
import { nameArgument, quoteArgument } from "../../../../provider/shared/text/naming";
import { formatListProperty, type DeclaredTrust } from "./declared-trust";
import type { ChainInUse, DeployedTrust } from "./deployed-trust";
import { getFileName } from "./lists";

const FINISH = "run `pulumi up` without `--target` or `--exclude`, until it succeeds";

export interface Outage {
    readonly property: string;
    readonly problem: string;
    readonly remedy: string;
    /** The value of `allowOutage` that confirms it. */
    readonly token: string;
    /** Whether an earlier deployment has made this change. */
    readonly isDeployed?: boolean;
}

export interface TrustChange {
    readonly declared: DeclaredTrust;
    /** The declared lists. */
    readonly lists: readonly AddressedList[];
    readonly deployed: DeployedTrust;
}

export function findOutages(change: TrustChange): readonly Outage[] {
    const outages = [
        ...findUntrustedRoot(change),
        ...findDroppedRoots(change),
        ...findRevocationsInUse(change),
        ...findLostRevocations(change),
        ...findMissingLists(change),
        ...findWithdrawnLists(change),
    ];
    // Of several findings about one change, the last one stays.
    return [...new Map(outages.map((outage) => [outage.token, outage])).values()];
}

function findUntrustedRoot({ declared: { root }, deployed }: TrustChange): readonly Outage[] {
    const isServing = deployed.chains.some(({ isOwn }) => isOwn);
    const settled = [...parseBundle(deployed.history?.certificates.root ?? ""), ...deployed.settled.roots];
    if (root === undefined || !isServing || includesAuthority(settled, root)) return [];
    const isStarted = includesAuthority(deployed.roots, root);
    return [
        {
            property: "signed.root",
            problem: `Clients do not trust the new root ${formatCertificate(root)} yet.`,
            remedy: isStarted
                ? `The deployment that added it has not finished. Keep ${nameArgument("signed")} as it was, and ${FINISH}.`
                : `Keep ${nameArgument("signed")} as it was, add the new root to ${nameArgument("trustedRoots")}, and deploy that first ("A new root" in ${locatePage("docs/operate/pki.md")}).`,
            token: `switch-${getShortFingerprint(root)}`,
        },
    ];
}

function findDroppedRoots({ declared, deployed }: TrustChange): readonly Outage[] {
    // Without any root, the program takes the authority down, which is for `keepSigned` to refuse.
    if (declared.root === undefined) return [];
    return deployed.roots.flatMap((root) => {
        const chains = deployed.chains.filter((chain) => dependsOn(chain, root));
        if (chains.length === 0 || includesAuthority(declared.roots, root)) return [];
        return {
            property: "trustedRoots",
            problem: `The root ${formatCertificate(root)} would no longer be trusted, but is still used by ${formatUsers(chains)}.`,
            remedy:
                deployed.settled.leftRoots.length > 0
                    ? `The move to the new root has not finished. Keep the old one in ${nameArgument("trustedRoots")}, and ${FINISH}.`
                    : `Keep it in ${nameArgument("trustedRoots")} until they have moved to the new root.`,
            token: `drop-${getShortFingerprint(root)}`,
        };
    });
}

function findRevocationsInUse({ declared, lists, deployed }: TrustChange): readonly Outage[] {
    // `signed` stands for the component's own chain, so that one deployment can replace a certificate and revoke it.
    const planned: ChainInUse = { certificates: declared.chain, user: nameArgument("signed"), isOwn: true };
    const chains = [planned, ...deployed.chains.filter(({ isOwn }) => !isOwn)];
    return chains
        .flatMap(({ certificates }) => certificates)
        .flatMap((certificate) => {
            const list = lists.find((candidate) => isRevoked(certificate, candidate));
            if (list === undefined) return [];
            const hasIt = ({ certificates }: ChainInUse) => includesCertificate(certificates, certificate);
            const isCurrentIn = (chain: ChainInUse) => chain.until === undefined && hasIt(chain);
            const wasRevoked = deployed.lists.some((candidate) => isRevoked(certificate, candidate));
            if (wasRevoked && !chains.some(isCurrentIn)) return [];
            return {
                property: formatListProperty(list),
                problem: `The CRL revokes ${formatCertificate(certificate)}, which is still used by ${formatUsers(chains.filter(hasIt))}.`,
                remedy: "Clients that check revocation refuse that certificate. Deploy a replacement, and renew every leaf certificate that chains to the revoked one.",
                token: `revoke-${getShortFingerprint(certificate)}`,
                isDeployed: wasRevoked && deployed.chains.some(isCurrentIn),
            };
        });
}

function findLostRevocations({ declared, lists, deployed }: TrustChange): readonly Outage[] {
    return deployed.lists.flatMap((before) => {
        const list = lists.find((candidate) => getFileName(candidate) === getFileName(before));
        const isCurrent = declared.chain.some((authority) => isSignedBy(before, authority));
        const isTrusted = isCurrent || declared.roots.some((root) => isSignedBy(before, root));
        const problem = list !== undefined || isTrusted ? compareLists(before, list) : undefined;
        if (problem === undefined) return [];
        const rootNote = list === undefined && !isCurrent ? ` ${formatRootListRemoval()}` : "";
        return {
            property: formatListProperty(list ?? before),
            problem,
            remedy: `Use the deployed CRL, from ${before.url}, or update it: give it to \`portcullis sign crl\` as --out.${rootNote}`,
            token: list === undefined ? `withdraw-${digest(before.url)}` : `replace-${digest(list.der)}`,
        };
    });
}

/** Returns why a list, or none, cannot take the place of the deployed one. */
function compareLists(before: AddressedList, list: AddressedList | undefined): string | undefined {
    if (list === undefined)
        return before.entries.size > 0
            ? "The CRL is missing, so its revocations would be forgotten."
            : undefined;
    if (!list.issuer.equals(before.issuer))
        return "This CRL names another CA than the deployed CRL, so it does not cover the certificates issued so far. A new name needs a new key.";
    const lost = [...before.entries.keys()].filter((serialNumber) => !list.entries.has(serialNumber));
    if (lost[0] !== undefined)
        return `The CRL lacks ${lost.length} of the deployed CRL's revocations, such as ${formatSerialNumber(lost[0])}.`;
    return list.number < before.number
        ? `The CRL is number ${list.number}, but number ${before.number} is deployed.`
        : undefined;
}

/** Finds the unpublished lists that `signed` names, once clients have had a list for each certificate. */
function findMissingLists({ declared: { chain, folder }, lists, deployed }: TrustChange): readonly Outage[] {
    const listAddresses = (certificates: readonly ParsedCertificate[]) =>
        certificates
            .filter((certificate) => folder !== undefined && findListFolder(certificate) === folder)
            .flatMap(readListAddresses);
    const before = listAddresses(
        deployed.chains.find(({ isOwn, until }) => isOwn && until === undefined)?.certificates ?? [],
    );
    if (before.length === 0 || !before.every((url) => deployed.lists.some((list) => list.url === url)))
        return [];
    return chain.flatMap((certificate) =>
        listAddresses([certificate])
            .filter((url) => !lists.some((list) => list.url === url))
            .map((url) => ({
                property: "revocation.lists",
                problem: `The certificate ${formatCertificate(certificate)} in ${nameArgument("signed")} points to the CRL at ${url}, which would not be published. Clients that check revocation may refuse it.`,
                remedy: "Add the CRL of its issuer, from `portcullis sign crl`.",
                token: `withdraw-${digest(url)}`,
            })),
    );
}

function findWithdrawnLists({ declared, lists, deployed }: TrustChange): readonly Outage[] {
    const losesBucket = deployed.bucketName !== undefined && deployed.bucketName !== declared.bucketName;
    const isValid = (chain: ChainInUse): boolean =>
        declared.roots.some((root) => dependsOn(chain, root)) &&
        !chain.certificates.some((certificate) => lists.some((list) => isRevoked(certificate, list)));
    const validChains = deployed.chains.filter(isValid);
    return deployed.lists.flatMap(({ label, url }) => {
        if (!losesBucket && lists.some((list) => list.url === url)) return [];
        const chains = validChains.filter(({ certificates }) =>
            certificates.some((certificate) => readListAddresses(certificate).includes(url)),
        );
        if (chains.length === 0) return [];
        return {
            property: "revocation",
            problem: `The CRL ${JSON.stringify(label)} would no longer be published at ${url}, but that address is still used by ${formatUsers(chains)}.`,
            remedy: `Keep the CRL, ${quoteArgument("url")} and ${quoteArgument("bucketName")} as they were.`,
            token: `withdraw-${digest(url)}`,
        };
    });
}

function dependsOn({ certificates }: ChainInUse, root: ParsedCertificate): boolean {
    return certificates.some((certificate) => isIssuedBy(certificate, root));
}

/** Names each user once, with the time at which its last chain goes out of use, if that is known. */
function formatUsers(chains: readonly ChainInUse[]): string {
    const users = [...groupBy(chains, ({ user }) => user)].map(([user, own]) => {
        const ends = own.map(({ until = "" }) => until).sort();
        return ends.includes("")
            ? user
            : `${user} (until ${String(ends.at(-1)).slice(0, 16)}Z at the latest)`;
    });
    return joinNames(users);
}

function digest(data: Buffer | string): string {
    return hash("sha256", data).slice(0, 8);
}
