/**
 * Finds who gains and who loses access to an OUTSCALE account. It lists the callers that the program's rules name before
 * and after a change, and asks the lock-out check's decision about each, over all the account's rules.
 */
import { groupByHolder, type CertificateList, type ListedCertificate } from "../../pki/clients/history";
import { BY_KEY_ALONE, type AccessEntry } from "../../shared/access/table";
import { ANY_IPV4 } from "../../shared/ranges";
import {
    admitsFrom,
    UNLISTED_NAME,
    type AuthorityKind,
    type CertificateRule,
} from "../certificates/admission";
import { describeAddress, listCertificateCallers } from "../stored-access/gate";
import type { Authorities, ComparedRule } from "./planned-rules";

/** The program's rules and the default rules, and the certificates that people hold. */
export interface AccountRules {
    readonly rules: readonly ComparedRule[];
    readonly list: CertificateList;
}

/** A rule that the update leaves alone. */
export interface OtherRule extends ComparedRule {
    readonly description: string;
    /** Whether the program acknowledges it. The table then names it only if it makes a difference. */
    readonly isKnown: boolean;
}

export interface Comparison {
    readonly before: AccountRules;
    readonly after: AccountRules;
    readonly others: readonly OtherRule[];
    readonly authorities: Authorities;
    readonly kind: AuthorityKind;
    /** What the comparison lacks, beside the rules' unknown values. */
    readonly unknown: readonly string[];
    /** The clients who may still use a certificate that the update ends. Default: none. */
    readonly unconfirmed?: readonly string[];
    readonly now: Date;
}

/** Somebody whom one rule admits, by one of its CAs, from one of its ranges. */
export interface Caller extends AccessEntry {
    readonly rule: ComparedRule;
    /** "" if it is not known. */
    readonly range: string;
    /** Absent for an access key alone. */
    readonly caId?: string;
    /** Absent for anyone with a certificate of the CA. */
    readonly commonName?: string | undefined;
    /** Set for a known holder. */
    readonly certificate?: ListedCertificate | undefined;
}

export function listCallers({ rules, list }: AccountRules, authorities: Authorities): readonly Caller[] {
    const held = [...groupByHolder(list).values()].flatMap((history) => history.slice(-1));
    return rules.flatMap((rule) =>
        (rule.ipRanges.length === 0 ? [undefined] : rule.ipRanges).flatMap((range): Caller[] => {
            const words = range === "" ? "addresses that are not known yet" : range;
            if (rule.caIds.length === 0) {
                // A rule without any criterion admits nobody.
                if (range === undefined && rule.who === undefined) return [];
                const how = rule.isDefault === true ? BY_KEY_ALONE : `${BY_KEY_ALONE} (${rule.name})`;
                return [{ who: rule.who ?? describeAddress(words ?? ""), how, rule, range: range ?? "" }];
            }
            return rule.caIds.flatMap((caId) =>
                listCertificateCallers({ ...rule, caIds: [caId] }, authorities, held).map((caller) => ({
                    ...caller,
                    how: `${caller.how}, from ${words ?? "anywhere"}${caller.commonName === "" ? ", under a name that is not known yet" : ""}`,
                    rule,
                    range: range ?? ANY_IPV4,
                    caId,
                })),
            );
        }),
    );
}

export function listCurrent({ list }: AccountRules): CertificateList {
    return list.filter(({ status }) => status === "current");
}

/** Lists the holders whom, after the change, a rule admits that the program does not manage, and none of its own. */
export function listAdmittedByOthers({ after, others, authorities }: Comparison): readonly Caller[] {
    const isOwn = createCheck(
        after.rules.filter(({ isDefault }) => isDefault !== true),
        authorities,
        "possibly",
    );
    const list = listCurrent(after).filter(({ issuer }) => issuer !== undefined);
    return listCallers({ rules: others, list }, authorities)
        .filter((caller) => caller.certificate !== undefined && !isOwn(caller))
        .map((caller) => ({ ...caller, how: `${caller.how}, by ${caller.rule.name}` }));
}

/** Only its clients have certificates of the component's own CA, so a client's row stands for every generation. */
export function mergeGenerations(callers: readonly Caller[], { kind }: Comparison): readonly Caller[] {
    if (kind !== "made") return callers;
    const held = new Set(callers.flatMap(({ certificate }) => certificate?.commonName ?? []));
    return callers.filter(
        ({ certificate, commonName }) => certificate ?? !held.has(commonName ?? UNLISTED_NAME),
    );
}

/** Returns the same text for a CA and its renewals, and undefined for a CA that is not known yet. */
export function identifyAuthority(caId: string, authorities: Authorities): string | undefined {
    const authority = authorities.get(caId);
    return authority && `${authority.key} ${authority.subject}`;
}

/**
 * Returns a function that says whether the rules admit a caller from all its addresses.
 * @param reading whether a value that is not known yet admits nobody, or everybody
 */
export function createCheck(
    rules: readonly ComparedRule[],
    authorities: Authorities,
    reading: "certainly" | "possibly" = "certainly",
): (caller: Caller) => boolean {
    const converted = rules.flatMap((rule): CertificateRule[] => {
        const issuers = rule.caIds.map((caId) => identifyAuthority(caId, authorities));
        if (reading === "possibly") {
            const ipRanges = rule.ipRanges.includes("") ? [ANY_IPV4, "::/0"] : rule.ipRanges;
            return [{ issuers, cns: rule.cns.includes("") ? [] : rule.cns, ipRanges }];
        }
        const ipRanges = rule.ipRanges.filter((range) => range !== "");
        if (ipRanges.length === 0 && rule.ipRanges.length > 0) return [];
        return [{ issuers: issuers.map((issuer) => issuer ?? "unknown"), cns: rule.cns, ipRanges }];
    });
    const described = new Set(rules.flatMap(({ who }) => who ?? []));
    return ({ rule, range, caId, commonName }) => {
        if (range === "" && rule.who !== undefined && described.has(rule.who)) return true;
        const certificate =
            caId === undefined
                ? undefined
                : {
                      issuer: identifyAuthority(caId, authorities) ?? "another",
                      commonName: commonName || UNLISTED_NAME,
                  };
        return admitsFrom(converted, certificate, range || ANY_IPV4);
    };
}

/** Returns the caller as it is with each of a holder's certificates in the list. */
export function listHeld(
    caller: Caller,
    history: CertificateList = [],
    authorities: Authorities,
): readonly Caller[] {
    return history.flatMap(({ issuer, commonName }) =>
        [...authorities]
            .filter(([, { id }]) => issuer === undefined || id === issuer)
            .map(([caId]) => ({ ...caller, caId, commonName })),
    );
}

export function createGainCheck({
    before,
    others,
    authorities,
    kind,
}: Comparison): (caller: Caller) => boolean {
    const rules = [...before.rules, ...others.filter(({ isDefault }) => isDefault !== true)];
    const wasOpen = createCheck(rules, authorities);
    // A default rule is there to be deleted, and those whom it admits meanwhile stay when it goes. So it hides no gain.
    const wasAdmitted = createCheck(
        rules.filter(({ isDefault }) => isDefault !== true),
        authorities,
    );
    const histories = groupByHolder(before.list);
    const accepted = [...new Set(before.rules.flatMap(({ caIds }) => caIds))];
    return (caller) => {
        const { rule, who, caId, certificate } = caller;
        if (rule.isDefault === true) return !wasOpen(caller);
        // A new generation of the component's own CA gives nobody else a certificate.
        const generations = kind === "made" && caId !== undefined && !accepted.includes(caId) ? accepted : [];
        if (![caller, ...generations.map((id) => ({ ...caller, caId: id }))].some(wasAdmitted)) return true;
        if (certificate === undefined) return false;
        // A holder gains even what a rule has admitted before, if that holder had no certificate for it.
        const { caId: _caId, ...withoutCertificate } = caller;
        return ![withoutCertificate, ...listHeld(caller, histories.get(who), authorities)].some(wasAdmitted);
    };
}

/** Returns the callers who lose an address, and for each whether that is certain. */
export function findLosses(former: readonly Caller[], { after, others, authorities }: Comparison) {
    const rules = [...after.rules, ...others];
    const [stays, mayStay] = [createCheck(rules, authorities), createCheck(rules, authorities, "possibly")];
    return new Map(former.filter((caller) => !stays(caller)).map((caller) => [caller, !mayStay(caller)]));
}
