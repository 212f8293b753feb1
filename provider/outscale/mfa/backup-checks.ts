/**
 * Checks a change of `backupIpRanges`, the way back, and of `addresses`. Both admit an access key without a
 * certificate.
 */
import { z } from "zod";
import type { CheckFailure } from "../../engine/resource";
import { formatField } from "../../shared/access/table";
import { coversRange, formatCidr, getPrefixLength, isRange, parseRange } from "../../shared/ranges";
import { formatLockoutOverride } from "../lockout/refusal-text";
import { asArray } from "../plan/api-access-plan";
import { confirmRemoval } from "./holder-checks";
import type { DeclaredPlan } from "./plan-facts";
import { nameArgument } from "../../shared/text/naming";

/** No owner of addresses has a shorter prefix. */
const WIDEST_PREFIX = { 4: 8, 6: 16 };

interface AddressRule {
    readonly name: string;
    readonly argument: string;
    readonly ranges: unknown;
}

export function listAddressRules({ inputs, hints }: DeclaredPlan): readonly AddressRule[] {
    return hints.rules.flatMap(({ name, authority }, index) => {
        const ranges = z.object({ ipRanges: z.unknown() }).safeParse(asArray(inputs.rules)[index])
            .data?.ipRanges;
        const argument = name === "backup" ? "backupIpRanges" : `addresses["${name}"]`;
        return authority === undefined ? { name, argument, ranges } : [];
    });
}

export function checkAddresses(plan: DeclaredPlan): readonly CheckFailure[] {
    const { hints, savedOutputs } = plan;
    const rules = listAddressRules(plan);
    // A trusted session admits no rule without a certificate.
    const needsBackup = hints.hasSession !== true && hints.isWithoutCertificates !== true;
    if (rules.length === 0 && savedOutputs?.ruleIds.backup !== undefined && needsBackup)
        return refuse(
            plan,
            "backupIpRanges",
            `This change would remove ${nameArgument("backupIpRanges")}. If certificates then fail, only OUTSCALE Support can let you in.`,
            ["all"],
            `put ${nameArgument("backupIpRanges")} back`,
        );
    return rules.flatMap((rule) => checkRanges(rule, plan));
}

function checkRanges({ argument, ranges }: AddressRule, plan: DeclaredPlan): readonly CheckFailure[] {
    const texts = asArray(ranges)
        .filter((text) => typeof text === "string")
        .filter(isRange);
    const known = (plan.savedOutputs?.lastDeployment.rules ?? [])
        .flatMap(({ authorityPems, isKept, ipRanges }) =>
            authorityPems.length > 0 || isKept === true ? [] : ipRanges,
        )
        .map(parseRange);
    // The ranges may be secret, and the short digest in a confirmation could be reversed by trying them.
    const prefixes = texts
        .map(parseRange)
        .filter((range) => getPrefixLength(range) < WIDEST_PREFIX[range.family] && !coversRange(known, range))
        .map((range) => `/${getPrefixLength(range)}`);
    const misspelt = texts.flatMap((text) => findHostBits(text, argument));
    if (prefixes.length === 0 || misspelt.length > 0) return misspelt;
    return refuse(
        plan,
        argument,
        `This change would let an access key alone in from other people's addresses: ${nameArgument(argument)} has a ${prefixes.join(" and a ")}.`,
        prefixes,
        "list only addresses of your own",
    );
}

function refuse(
    plan: DeclaredPlan,
    property: string,
    problem: string,
    items: readonly string[],
    fix: string,
): readonly CheckFailure[] {
    const { isConfirmed, token } = confirmRemoval(nameArgument(property), items, plan);
    const lines = [
        problem,
        ...formatField("To fix it:", [fix]),
        ...formatField("If you mean it:", [formatLockoutOverride(token)]),
    ];
    return isConfirmed ? [] : [{ property, reason: lines.join("\n") }];
}

/** A range such as 192.0.2.7/24 looks like one address, and covers its neighbours. */
function findHostBits(text: string, property: string): readonly CheckFailure[] {
    const [address = ""] = text.split("/");
    const range = parseRange(text);
    if (parseRange(address).first === range.first) return [];
    const reason = `${text} looks like one address, but admits all of ${formatCidr(range)}. In ${nameArgument(property)}, write ${address}, or the range with its first address.`;
    return [{ property, reason }];
}
