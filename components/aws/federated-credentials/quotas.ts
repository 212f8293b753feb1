/** Warns of roles that AWS accepts only if the account's default quotas were raised. */
import type { FederationSettings } from "./schema";
import { estimateTrustLengths, type PartlyKnownTrust } from "./trust";

export function listQuotaWarnings(
    name: string,
    { roles }: FederationSettings,
    trust: PartlyKnownTrust,
): string[] {
    const check = (amount: number, quota: number, before: string, unit: string): string[] =>
        amount > quota ? [`${before} ${amount} ${unit}, more than ${quota}.`] : [];
    const ofRoles = estimateTrustLengths(name, trust).flatMap(([role, length]) => {
        const count = Object.keys(roles[role]?.managedPolicies ?? {}).length;
        return [
            ...check(count, 10, `The role "${role}" has`, "managed policies"),
            ...check(length, 2_048, `The role "${role}" has a trust policy of`, "characters"),
        ];
    });
    return [...ofRoles, ...check(Object.keys(roles).length, 1_000, "There are", "roles")].map(
        (warning) =>
            `${warning} AWS will refuse this during the update unless the account's quota was raised.`,
    );
}
