/** Decides which rules accept a listed certificate, and how to end one that was replaced: OUTSCALE has no revocation. */
import type { CertificateList, ListedCertificate } from "../../pki/clients/history";
import { joinNamesTruncated } from "../../shared/text/join-names";
import { decideAccess } from "../lockout/access-decision";
import { nameArgument, quoteArgument } from "../../shared/text/naming";
import type { RuleCriteria } from "../rule/rule-criteria";

export interface CertificateRule {
    /** The key identifiers of its authorities; undefined for one that is not known. Empty for an address rule. */
    readonly issuers: readonly (string | undefined)[];
    readonly cns: readonly string[];
    readonly ipRanges: readonly string[];
}

/** A rule as the account or a state has it. */
export interface NamedRule extends RuleCriteria {
    readonly name: string;
}

export interface NamedAuthority {
    /** Its common name. */
    readonly name: string;
    /** Its key identifier. */
    readonly id: string | undefined;
}

/** @param otherIssuers those whom a CA that is not among the `authorities` may stand for. Default: any. */
export function toCertificateRule(
    { caIds, cns, ipRanges }: NamedRule,
    authorities: ReadonlyMap<string, NamedAuthority>,
    otherIssuers?: readonly string[],
): CertificateRule {
    const listIssuers = (id: string) =>
        authorities.has(id) || otherIssuers === undefined ? [authorities.get(id)?.id] : [id, ...otherIssuers];
    return { issuers: caIds.flatMap(listIssuers), cns, ipRanges };
}

/** A common name that no rule lists, because no certificate may have a control character in it. */
export const UNLISTED_NAME = "\0";

type NamedCertificate = Pick<ListedCertificate, "issuer" | "commonName">;

/**
 * Asks `decideAccess` about a certificate of which only the names are known. What is not known counts as a match.
 * @param certificate undefined for an access key alone
 */
export function admitsFrom(
    rules: readonly CertificateRule[],
    certificate: NamedCertificate | undefined,
    sourceIp?: string,
): boolean {
    const named = rules.map((rule) => ({
        ...rule,
        id: "",
        authorities: rule.issuers.map((id = "") => ({ id })),
    }));
    const identity = {
        name: "",
        sourceIp,
        plannedName: certificate?.commonName,
        plannedIssuer: certificate?.issuer,
    };
    return decideAccess(named, identity, new Date(0)).verdict === "admitted";
}

/** The same for one rule that requires a certificate, from any of its addresses. */
export function acceptsCertificate(rule: CertificateRule, certificate: NamedCertificate): boolean {
    return admitsFrom([{ ...rule, ipRanges: [] }], certificate);
}

export function markRefused(list: CertificateList, rules: readonly CertificateRule[]): CertificateList {
    return list.map(({ isRefused: _before, ...item }) =>
        item.status === "current" || rules.some((rule) => acceptsCertificate(rule, item))
            ? item
            : { ...item, isRefused: true },
    );
}

/** Who manages the authority: AccountMfa ("made"), its user ("given"), or a program of plain resources. */
export type AuthorityKind = "made" | "given" | "plain";

const DROP_AUTHORITY: Readonly<Record<AuthorityKind, string>> = {
    made: `set ${quoteArgument("authority.keepPrevious", "false")}`,
    given: `remove its CA from ${quoteArgument("authority.certificates")}`,
    plain: "remove its CA from the access rules",
};

/** Returns a function that gives the change of the program after which no rule accepts a certificate of the list. */
export function planEndings(
    list: CertificateList,
    rules: readonly CertificateRule[],
    kind: AuthorityKind,
): (certificate: ListedCertificate) => string {
    const current = list.filter(({ status }) => status === "current");
    const issuers = new Set(current.map(({ issuer }) => issuer));
    const names = new Set(current.map(({ commonName }) => commonName));
    return (certificate) => {
        const { issuer, commonName, status } = certificate;
        const isNameInUse = names.has(commonName);
        const isIssuerIdle =
            issuer !== undefined && issuers.size > 0 && !issuers.has(issuer) && !issuers.has(undefined);
        // A leaver need not wait for the others' hand-over.
        if (isIssuerIdle && (isNameInUse || status !== "removed"))
            return `${DROP_AUTHORITY[kind]} once the new certificates are in use`;
        if (kind === "plain")
            return `${isNameInUse ? `change ${nameArgument("commonName")}, hand out that certificate, and then ` : ""}list only current common names in the rules' ${nameArgument("cns")}`;
        const accepting = rules.filter((rule) => acceptsCertificate(rule, certificate));
        const limit = accepting.some(({ cns }) => cns.length === 0)
            ? [`set ${nameArgument("onlyClients", "true")}`]
            : [];
        if (!isNameInUse) {
            const unlist = accepting.some(({ cns }) => cns.length > 0)
                ? [`take its common name out of ${nameArgument("cns")} in ${nameArgument("rules")}`]
                : [];
            return [...limit, ...unlist].join(" and ");
        }
        const rename = [
            ...limit,
            "rename the client and its common name throughout the program, which invalidates its current certificate too",
        ].join(", and ");
        return kind === "given"
            ? rename
            : `raise ${nameArgument("authority.generation")} with ${nameArgument("authority.keepPrevious", "true")}, and set ${nameArgument("authority.keepPrevious", "false")} once the new certificates are in use. Or ${rename}`;
    };
}

const MAX_ADDRESSES = 3;

/** Says how an update reaches an account whose authority has expired, and which so accepts no certificate. */
export function describeWayBack(rules: readonly CertificateRule[] | undefined): string {
    if (rules === undefined) return "run it from a backup address, or ask OUTSCALE Support for access";
    const addresses = rules.filter(({ issuers }) => issuers.length === 0).flatMap(({ ipRanges }) => ipRanges);
    return addresses.length > 0
        ? `run it from a backup address: ${joinNamesTruncated(addresses, MAX_ADDRESSES)}`
        : "first ask OUTSCALE Support to admit your address, as the program has no backup address";
}
