/** Refuses planned rules that leave out Pulumi's address, before anything is changed, unless a certificate may get in. */
import { getProperty } from "../../engine/inputs";
import type { CheckFailure } from "../../engine/resource";
import { formatField } from "../../shared/access/table";
import { ignoreIf, isRefusal } from "../../shared/errors";
import { toList } from "../../shared/grants/stack";
import { ANY_IPV4, coversAllRanges, isRange, parseRange } from "../../shared/ranges";
import { nameArgument } from "../../shared/text/naming";
import type { AccessRule } from "./access-decision";
import type { ApiContext, ApiRule } from "./account-access";
import { findOwnAddress } from "./own-address";

/** A preview does not wait long for the log. The update asks again. */
const PREVIEW_ATTEMPTS = 3;

/**
 * Passes what it cannot decide, because each change of a rule is guarded in its turn.
 * @param otherRules the live rules that the plan leaves alone
 */
export async function checkOwnAddress(
    property: "addresses" | "ipRanges",
    planned: readonly Pick<AccessRule, "ipRanges" | "pending">[],
    live: { readonly rules: readonly ApiRule[] } | undefined,
    otherRules: readonly ApiRule[] | undefined,
    context: ApiContext | undefined,
): Promise<readonly CheckFailure[]> {
    if (!live || !otherRules || !context) return [];
    const mayAdmitCertificate =
        context.client.hasCertificate && otherRules.some(({ CaIds }) => CaIds.length > 0);
    if (mayAdmitCertificate || planned.some(({ pending }) => pending)) return [];
    const open = [
        ...planned.flatMap(({ ipRanges }) => ipRanges),
        ...otherRules.flatMap(({ CaIds, IpRanges }) => (CaIds.length === 0 ? IpRanges : [])),
        ...context.declared
            .listInputs("outscale:ApiAccessRule")
            .flatMap((rule) => toList(getProperty(rule, "ipRanges")).map(String)),
    ];
    const admits = (ranges: readonly string[]): boolean =>
        coversAllRanges(open.filter(isRange).map(parseRange), ranges.map(parseRange));
    const going = live.rules.filter((rule) => !otherRules.includes(rule));
    if (going.every(({ IpRanges }) => admits(IpRanges.length === 0 ? [ANY_IPV4] : IpRanges))) return [];
    const attempts = context.declared.isDeployment ? undefined : PREVIEW_ATTEMPTS;
    const address = await findOwnAddress(context, attempts).catch(ignoreIf(isRefusal));
    if (address === undefined || admits([address])) return [];
    const reason = [
        `This change would lock out Pulumi itself: no rule admits its address, ${address}. Nothing was changed.`,
        ...formatField("To fix it:", [
            `add that address to ${nameArgument(property)}, or first deploy another rule for it, or run Pulumi from one that the new rules admit`,
        ]),
    ].join("\n");
    return [{ property, reason }];
}
