/** Refuses AccountMfa's plan, before anything is changed, if it has no certificates and leaves out Pulumi's address. */
import type { CheckFailure } from "../../engine/resource";
import { formatField } from "../../shared/access/table";
import { ignoreIf, isRefusal } from "../../shared/errors";
import { ANY_IPV4, coversAllRanges, isRange, parseRange } from "../../shared/ranges";
import { nameArgument } from "../../shared/text/naming";
import type { ApiContext, ApiRule } from "../lockout/account-access";
import { findOwnAddress } from "../lockout/own-address";
import { parsePlannedRule } from "../lockout/planned-access";
import { asArray } from "../plan/api-access-plan";

/** A preview does not wait long for the log. The update asks again. */
const PREVIEW_ATTEMPTS = 3;

/**
 * Passes what it cannot decide, because each change of a rule is guarded in its turn.
 * @param otherRules the live rules that the component leaves alone
 */
export async function checkOwnAddress(
    plannedRules: unknown,
    live: { readonly rules: readonly ApiRule[] } | undefined,
    otherRules: readonly ApiRule[] | undefined,
    context: ApiContext | undefined,
): Promise<readonly CheckFailure[]> {
    if (!live || !otherRules || !context) return [];
    const planned = asArray(plannedRules).map(parsePlannedRule);
    const mayAdmitCertificate =
        context.client.hasCertificate && otherRules.some(({ CaIds }) => CaIds.length > 0);
    if (mayAdmitCertificate || planned.some(({ pending }) => pending)) return [];
    const siblings = context.declared.listInputs("outscale:ApiAccessRule");
    const open = [
        ...planned.flatMap(({ ipRanges }) => ipRanges),
        ...otherRules.flatMap(({ CaIds, IpRanges }) => (CaIds.length === 0 ? IpRanges : [])),
        ...siblings.flatMap((rule) => asArray(Reflect.get(rule, "ipRanges")).map(String)),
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
            `add that address to ${nameArgument("addresses")}, or run Pulumi from one that the new rules admit`,
        ]),
    ].join("\n");
    return [{ property: "addresses", reason }];
}
