/** Reviews AccountMfa's change of the secure mode before the update has changed anything, although that comes last. */
import type { CheckFailure } from "../../engine/resource";
import { formatField } from "../../shared/access/table";
import { coversRange, isRange, parseRange } from "../../shared/ranges";
import { joinNames } from "../../shared/text/join-names";
import { nameArgument } from "../../shared/text/naming";
import type { ApiContext } from "../lockout/account-access";
import { readPlannedRules } from "../plan/planned-rules";
import { assertWithoutSecureMode } from "../policy/limits";
import { listStackKeys, reviewSecureMode, UNREAD_KEYS, type ModeReview } from "../policy/secure-mode";
import type { LiveAccount } from "./access-change";
import type { PlanHints } from "./hints";

interface DeclaredPlan {
    readonly component: string;
    readonly hints: PlanHints;
    readonly checked: { readonly rules: unknown };
}

/** Both `live` and `context` are undefined in a preview that cannot read the account. */
export async function reviewPlannedMode(
    plan: DeclaredPlan,
    live: LiveAccount | undefined,
    context: ApiContext | undefined,
): Promise<ModeReview> {
    const { component, hints } = plan;
    const { secureMode: isOn, session, allowLockout } = hints;
    const keys = (session?.keys ?? []).filter(({ state }) => state === "ACTIVE");
    const newKey = keys.find(({ adoptId }) => adoptId === undefined);
    if (newKey)
        assertWithoutSecureMode(`create the access key of ${nameArgument(newKey.tag)}`, { secureMode: isOn });
    if (isOn === undefined || (live?.policy && (live.policy.secureMode === true) === isOn))
        return { failures: [] };
    if (context === undefined || live?.policy === undefined || (isOn && session === undefined))
        return { failures: [], ...(isOn !== (hints.hadSecureMode === true) && { note: UNREAD_KEYS }) };
    if (!isOn) return reviewSecureMode({ isOn, declaredIds: [], allowLockout }, context);
    const declaredIds = [
        ...keys.flatMap(({ adoptId }) => adoptId ?? []),
        ...Object.keys(session?.expire ?? {}),
        ...(await listStackKeys(context, (name) => name.startsWith(`${component}-key-`))),
    ];
    const review = await reviewSecureMode({ isOn, declaredIds, allowLockout }, context);
    return { ...review, failures: [...review.failures, ...findEarlyAddresses(plan, live)] };
}

/** The rules are written before the mode, so a new address would admit untrusted keys, which no program has asked for. */
function findEarlyAddresses({ checked }: DeclaredPlan, live: LiveAccount): readonly CheckFailure[] {
    const open = live.rules
        .flatMap(({ CaIds, IpRanges }) => (CaIds.length === 0 ? IpRanges : []))
        .map(parseRange);
    const names = readPlannedRules(checked.rules)
        .rules.filter(
            ({ caIds, ipRanges }) =>
                caIds.length === 0 &&
                ipRanges.some((range) => isRange(range) && !coversRange(open, parseRange(range))),
        )
        .map(({ name }) => `"${name}"`);
    if (names.length === 0) return [];
    const reason = [
        `This change would admit untrusted keys from the new addresses of ${joinNames(names)} until the secure mode is on, and for good if OUTSCALE refuses it. Nothing was changed.`,
        ...formatField("To fix it:", [
            `deploy the addresses and ${nameArgument("secureMode")} one after the other`,
        ]),
    ].join("\n");
    return [{ property: "secureMode", reason }];
}
