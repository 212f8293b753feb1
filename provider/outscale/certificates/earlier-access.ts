/** Formats the sections of the access table on replaced certificates that still get in. */
import {
    groupByHolder,
    hasExpired,
    type CertificateList,
    type ListedCertificate,
} from "../../pki/clients/history";
import { formatParagraph, formatRows } from "../../shared/access/table";
import { groupBy } from "../../shared/group-by";
import { joinNames } from "../../shared/text/join-names";
import { planEndings, type AuthorityKind, type CertificateRule } from "./admission";
import { isKeyInUse } from "./expiries";

const MAX_DATES = 4;

/** @param findOtherRules names the rules that admit a certificate, and that the program does not manage */
export function describeEarlierAccess(
    list: CertificateList,
    rules: readonly CertificateRule[],
    findOtherRules: (certificate: ListedCertificate) => readonly string[],
    kind: AuthorityKind,
    now: Date,
): readonly string[] {
    const histories = groupByHolder(list);
    const admitted = list.filter(
        (item) =>
            item.status !== "current" &&
            !hasExpired(item, now) &&
            (item.isRefused !== true || findOtherRules(item).length > 0),
    );
    const describeEnding = planEndings(list, rules, kind);
    const describeStep = (item: ListedCertificate): string => {
        if (isKeyInUse(item, histories.get(item.holder) ?? []))
            return "The current certificate has the same key.";
        const others = findOtherRules(item);
        const steps = [
            ...(item.isRefused === true ? [] : [describeEnding(item)]),
            ...(others.length === 0
                ? []
                : [`narrow or delete ${joinNames(others)}, which this program does not manage`]),
        ];
        return `To remove this access ${item.status === "removed" ? "now" : "sooner"}, ${steps.join(". Also ")}.`;
    };
    const formatGroups = (title: string, items: CertificateList): readonly string[] => {
        const groups = [...groupBy(items, describeStep)];
        const lines = groups.flatMap(([step, group]) => [...formatEnds(group), ...formatParagraph(step)]);
        return lines.length === 0 ? [] : [title, ...lines];
    };
    const hasLeft = ({ holder }: ListedCertificate): boolean =>
        histories.get(holder)?.at(-1)?.status !== "current";
    return [
        ...formatGroups("Removed from the program, but still admitted:", admitted.filter(hasLeft)),
        ...formatGroups(
            "Still admitted with certificates from before their removal:",
            admitted.filter((item) => item.status === "removed" && !hasLeft(item)),
        ),
        ...formatGroups(
            "Still admitted with their earlier certificates:",
            admitted.filter(({ status }) => status === "earlier"),
        ),
    ];
}

function formatEnds(items: CertificateList): readonly string[] {
    const days = [...new Set(items.map(({ notAfter }) => notAfter.slice(0, 10)))].sort();
    const shared = days.length > MAX_DATES ? `until ${String(days.at(-1))} at the latest` : undefined;
    return formatRows(
        items.map(({ holder, notAfter }) => ({
            who: holder,
            how: shared ?? `until ${notAfter.slice(0, 10)}, when the certificate expires`,
        })),
    );
}
