/** Formats the sections of the access table on replaced certificates that still get in. */
import {
    groupByHolder,
    hasExpired,
    isSameCertificate,
    type CertificateList,
    type ListedCertificate,
} from "../../pki/clients/history";
import { formatParagraph, formatRows } from "../../shared/access/table";
import { acceptsCertificate, planEndings, type AuthorityKind, type CertificateRule } from "./admission";
import { isKeyInUse } from "./expiries";

const MAX_DATES = 4;

/** @param unmanaged the account's rules that the program does not manage */
export function describeEarlierAccess(
    {
        list,
        rules,
        departed,
    }: Record<"list" | "departed", CertificateList> & { readonly rules: readonly CertificateRule[] },
    unmanaged: readonly CertificateRule[],
    kind: AuthorityKind,
    now: Date,
): Record<"leavers" | "lines", readonly string[]> {
    const histories = groupByHolder(list);
    const isUnmanaged = (item: ListedCertificate): boolean =>
        unmanaged.some((rule) => acceptsCertificate(rule, item));
    const admitted = list.filter(
        (item) =>
            item.status !== "current" &&
            !hasExpired(item, now) &&
            (item.isRefused !== true || isUnmanaged(item)),
    );
    const describeEnding = planEndings(list, rules, kind);
    const describeStep = (item: ListedCertificate): string => {
        if (isKeyInUse(item, histories.get(item.holder) ?? []))
            return "The current certificate has the same key.";
        const steps = [
            ...(item.isRefused === true ? [] : [describeEnding(item)]),
            ...(isUnmanaged(item)
                ? ["delete the rule that admits it, which this program does not manage"]
                : []),
        ];
        return `To remove this access ${item.status === "removed" ? "now" : "sooner"}, ${steps.join(". Also ")}.`;
    };
    const formatGroups = (title: string, items: CertificateList): readonly string[] => {
        const steps = items.map(describeStep);
        const lines = [...new Set(steps)].flatMap((step) => [
            ...formatEnds(items.filter((_item, index) => steps[index] === step)),
            ...formatParagraph(step),
        ]);
        return lines.length === 0 ? [] : [title, ...lines];
    };
    const hasLeft = ({ holder }: ListedCertificate): boolean =>
        histories.get(holder)?.at(-1)?.status !== "current";
    const leavers = admitted.filter(hasLeft);
    // A renamed client's certificate is listed under the new name, and the former name has lost nothing.
    const renamed = departed.filter((old) =>
        admitted.some(
            (item) =>
                item.status === "earlier" &&
                item.commonName === old.commonName &&
                isSameCertificate(item, { ...old, holder: item.holder }),
        ),
    );
    return {
        leavers: [...leavers, ...renamed].map(({ holder }) => holder),
        lines: [
            ...formatGroups("Removed from the program, but still admitted:", leavers),
            ...formatGroups(
                "Still admitted with certificates from before their removal:",
                admitted.filter((item) => item.status === "removed" && !hasLeft(item)),
            ),
            ...formatGroups(
                "Still admitted with their earlier certificates:",
                admitted.filter(({ status }) => status === "earlier"),
            ),
        ],
    };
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
