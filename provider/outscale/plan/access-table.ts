/** Describes a change of an OUTSCALE account's rules as the table of who gains and who loses access. */
import { groupByHolder, type ListedCertificate } from "../../pki/clients/history";
import { formatDiff, type AccessResult, type Row } from "../../shared/access/result";
import { formatParagraph, MAX_NAMES, type AccessEntry } from "../../shared/access/table";
import { groupBy } from "../../shared/group-by";
import { ANY_IPV4, parseRange, rangesOverlap } from "../../shared/ranges";
import { acceptsCertificate, toCertificateRule, UNLISTED_NAME } from "../certificates/admission";
import { describeEarlierAccess } from "../certificates/earlier-access";
import {
    createCheck,
    createGainCheck,
    findLosses,
    identifyAuthority,
    listAdmittedByOthers,
    listCallers,
    listCurrent,
    listHeld,
    mergeGenerations,
    type Caller,
    type Comparison,
} from "./callers";

export const TITLE = "the account";
export const OTHER_RULES_TITLE = "These rules, which this program does not manage, also grant access:";

/** Returns undefined if no answer changes, nothing is unknown, and no replaced certificate still gets in. */
export function compareAccess(comparison: Comparison): AccessResult | undefined {
    const { before, after, others, authorities, unconfirmed = [] } = comparison;
    const former = listCallers(before, authorities);
    const listed = mergeGenerations(
        listCallers({ ...after, list: listCurrent(after) }, authorities),
        comparison,
    );
    const joining = listAdmittedByOthers(comparison).filter(createGainCheck(comparison));
    const findChanges = (each: Comparison) => ({
        gained: new Set(listed.filter(createGainCheck(each))),
        lost: findLosses(former, each),
    });
    const { gained, lost } = findChanges(comparison);
    // Where another rule makes up for one that comes or goes, no answer changes, but the table says by which.
    const alone = others.length === 0 ? { gained, lost } : findChanges({ ...comparison, others: [] });
    const isCovered = alone.gained.size > gained.size || alone.lost.size > lost.size;
    const earlier = describeEarlier(comparison);
    const unknown = [...comparison.unknown, ...listUnknownCriteria(comparison)];
    const how = "with earlier certificates, which they may still use";
    const rows: Row[] = [
        ...[...describeLosses(lost, comparison), ...unconfirmed.map((who) => ({ who, how }))].map(
            (row) => ({ ...row, sign: "-" }) as const,
        ),
        ...[...gained, ...joining].map(
            (gain) => ({ ...explainGain(gain, former, comparison), sign: "+" }) as const,
        ),
    ];
    if (rows.length + earlier.length + unknown.length === 0 && !isCovered) return undefined;
    const staying = listed.filter((caller) => !gained.has(caller));
    const changed = new Set(rows.map(({ who }) => who));
    const shown = others.filter(({ isKnown }) => !isKnown || isCovered);
    return {
        title: TITLE,
        rows,
        unchanged: new Set(staying.map(({ who }) => who).filter((who) => !changed.has(who))).size,
        unknown,
        notes: [
            // This table also reflects the live account, which may have been changed by hand, so it names everybody.
            ...formatStaying(staying),
            ...(shown.length === 0
                ? []
                : [OTHER_RULES_TITLE, ...shown.map((rule) => `  ${rule.description}`)]),
            ...earlier,
            ...describeUncheckedAuthorities([...lost.keys()], comparison),
        ],
    };
}

/** A CA that no rule names any more has one row for all its certificates. */
function describeLosses(lost: ReadonlyMap<Caller, boolean>, comparison: Comparison): readonly AccessEntry[] {
    const { before, after, others, authorities } = comparison;
    const rules = [...after.rules, ...others];
    const named = new Set(
        rules.flatMap(({ caIds }) => caIds.map((id) => identifyAuthority(id, authorities))),
    );
    const isDropped = ({ caId }: Caller): boolean =>
        caId !== undefined && !named.has(undefined) && !named.has(identifyAuthority(caId, authorities));
    const [stays, histories] = [createCheck(rules, authorities), groupByHolder(listCurrent(after))];
    const isLeftOut = (caller: Caller): boolean =>
        caller.certificate !== undefined &&
        !listHeld(caller, histories.get(caller.who), authorities).some(stays);
    const dropped = [...lost.keys()].filter(isDropped).map(({ caId = "" }) => authorities.get(caId)?.name);
    // Before a first deployment, the account has only its default rules, which need no explanation.
    const isFirst = before.rules.every(({ isDefault }) => isDefault);
    return [
        ...mergeGenerations([...lost.keys()], comparison)
            .filter((caller) => !isDropped(caller) || isLeftOut(caller))
            .map((caller) => ({
                who: caller.who,
                how: [
                    ...(isFirst ? [] : [caller.how]),
                    ...(lost.get(caller) === true ? [] : ["perhaps"]),
                ].join(", "),
            })),
        ...[...new Set(dropped)].map((name = "") => ({
            who: `holders of certificates that "${name}" issued`,
            how: "",
        })),
    ];
}

/** Adds a holder's new CA, and the conditions that some of these callers had to meet so far, and that the rule lacks. */
function explainGain(
    gain: Caller,
    all: readonly Caller[],
    { before, authorities, kind }: Comparison,
): AccessEntry {
    const { who, how, range, caId, commonName, certificate } = gain;
    const former = all.filter(
        (other) =>
            other.caId !== undefined &&
            (commonName === undefined || (other.commonName ?? commonName) === commonName) &&
            rangesOverlap(parseRange(other.range || ANY_IPV4), parseRange(range || ANY_IPV4)),
    );
    const limits = [
        caId === undefined && "certificate",
        caId !== undefined &&
            commonName === undefined &&
            former.every((other) => other.commonName) &&
            "common name",
        range === ANY_IPV4 && former.every((other) => other.range !== ANY_IPV4) && "address",
    ].filter((limit) => limit !== false);
    const accepted = before.rules.flatMap(({ caIds }) =>
        caIds.map((id) => identifyAuthority(id, authorities)),
    );
    const hasNewCa =
        kind !== "made" &&
        certificate !== undefined &&
        accepted.length > 0 &&
        !accepted.includes(identifyAuthority(caId ?? "", authorities));
    const name = authorities.get(caId ?? "")?.name;
    const notes = [
        ...(hasNewCa
            ? [name === undefined ? "by a CA that is not known yet" : `by the new CA "${name}"`]
            : []),
        ...(limits.length === 0 || former.length === 0
            ? []
            : [`no longer limited by ${limits.join(" or ")}`]),
    ];
    return { who, how: [how, ...notes].join(", ") };
}

function listUnknownCriteria({ after, others, authorities }: Comparison): readonly string[] {
    const unknown = [...after.rules, ...others].flatMap(({ name, caIds, cns, ipRanges }) =>
        [
            caIds.some((id) => !authorities.has(id)) && "CA",
            cns.includes("") && "common names",
            ipRanges.includes("") && "addresses",
        ].flatMap((criterion) => (criterion === false ? [] : `the ${criterion} of "${name}"`)),
    );
    return [...new Set(unknown)];
}

function describeEarlier({ after, others, authorities, kind, now }: Comparison): readonly string[] {
    const rules = after.rules.map((rule) => toCertificateRule(rule, authorities));
    const converted = others.map((rule) => ({ ...toCertificateRule(rule, authorities), name: rule.name }));
    // Advice to delete somebody else's rule needs evidence, so what is not known matches nothing here.
    const findOtherRules = ({ issuer = "unknown", commonName }: ListedCertificate): readonly string[] =>
        converted
            .filter((rule) => !rule.issuers.includes(undefined))
            .filter((rule) => acceptsCertificate(rule, { issuer, commonName: commonName || UNLISTED_NAME }))
            .map(({ name }) => name);
    return describeEarlierAccess(after.list, rules, findOtherRules, kind, now);
}

/** The API returns only a CA's fingerprint, which differs for each renewal of one CA. */
function describeUncheckedAuthorities(
    lost: readonly Caller[],
    { others, authorities }: Comparison,
): readonly string[] {
    const callers = lost.filter(({ caId }) => caId !== undefined);
    const names = others
        .filter(({ cns }) =>
            callers.some(({ commonName }) => cns.length === 0 || cns.includes(commonName ?? "")),
        )
        .flatMap(({ caIds }) => caIds.flatMap((id) => authorities.get(id) ?? []))
        .flatMap(({ name, subject }) => (subject === "" ? name : []));
    if (names.length === 0) return [];
    return [
        "Not checked, because OUTSCALE does not return a CA's certificate:",
        ...formatParagraph(
            `whether those who lose access have the same CA as ${[...new Set(names)].join(" or ")}`,
        ),
    ];
}

/** Lists the first names of each row, and counts the rest. */
function formatStaying(callers: readonly Caller[]): readonly string[] {
    return formatDiff(
        [...groupBy(callers, ({ how }) => how)].flatMap(([how, group]) => {
            const names = [...new Set(group.map(({ who }) => who))];
            const more = names.length > MAX_NAMES ? [`and ${names.length - MAX_NAMES} more`] : [];
            return [...names.slice(0, MAX_NAMES), ...more].map((who) => ({ sign: " ", who, how }));
        }),
    );
}
