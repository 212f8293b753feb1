/** Checks a change of `backupIpRanges`: they are the way back, and admit an access key without a certificate. */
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

/** Returns undefined if the program has none. */
export function readBackupRanges({ inputs, hints }: DeclaredPlan): unknown {
    const rule = asArray(inputs.rules)[hints.rules.findIndex(({ authority }) => authority === undefined)];
    return z.object({ ipRanges: z.unknown() }).safeParse(rule).data?.ipRanges;
}

export function checkBackupRanges(plan: DeclaredPlan): readonly CheckFailure[] {
    const { hints, savedOutputs } = plan;
    const last = savedOutputs?.lastDeployment.rules.find(
        ({ ruleId }) => ruleId === savedOutputs.ruleIds.backup,
    );
    const deployed = savedOutputs?.ruleIds.backup === undefined ? undefined : (last?.ipRanges ?? []);
    const planned = readBackupRanges(plan);
    const refuse = (problem: string, items: readonly string[], fix: string): readonly CheckFailure[] => {
        const { isConfirmed, token } = confirmRemoval(nameArgument("backupIpRanges"), items, plan);
        const lines = [
            problem,
            ...formatField("To fix it:", [fix]),
            ...formatField("If you mean it:", [formatLockoutOverride(token)]),
        ];
        return isConfirmed ? [] : [{ property: "backupIpRanges", reason: lines.join("\n") }];
    };
    // A trusted session admits no rule without a certificate.
    if (planned === undefined && deployed !== undefined && hints.hasSession !== true)
        return refuse(
            `This change would remove ${nameArgument("backupIpRanges")}. If certificates then fail, only OUTSCALE Support can let you in.`,
            ["all"],
            `put ${nameArgument("backupIpRanges")} back`,
        );
    const texts = asArray(planned)
        .filter((text) => typeof text === "string")
        .filter(isRange);
    const known = (deployed ?? []).filter(isRange).map(parseRange);
    // The ranges may be secret, and the short digest in a confirmation could be reversed by trying them.
    const prefixes = texts
        .map(parseRange)
        .filter((range) => getPrefixLength(range) < WIDEST_PREFIX[range.family] && !coversRange(known, range))
        .map((range) => `/${getPrefixLength(range)}`);
    const misspelt = texts.flatMap(findHostBits);
    if (prefixes.length === 0 || misspelt.length > 0) return misspelt;
    return refuse(
        `This change would let an access key alone in from other people's addresses: ${nameArgument("backupIpRanges")} has a ${prefixes.join(" and a ")}.`,
        prefixes,
        "list only addresses of your own",
    );
}

/** A range such as 192.0.2.7/24 looks like one address, and covers its neighbours. */
function findHostBits(text: string): readonly CheckFailure[] {
    const [address = ""] = text.split("/");
    const range = parseRange(text);
    if (parseRange(address).first === range.first) return [];
    const reason = `${text} looks like one address, but admits all of ${formatCidr(range)}. In ${nameArgument("backupIpRanges")}, write ${address}, or the range with its first address.`;
    return [{ property: "backupIpRanges", reason }];
}
