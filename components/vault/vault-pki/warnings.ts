/** Lists the arguments of VaultPki that work, but are unwise. */
import { APP_ROLE_PROPERTIES } from "./schema";
import { toSeconds, type VaultPkiSettings } from "./settings";
import { nameProperty } from "../../../provider/shared/text/naming";

/** Top-level domains that are set aside for private use, or that Consul and Kubernetes use. */
const PRIVATE_TOP_LEVEL = ["internal", "local", "localhost", "test", "example", "consul", "svc"];

export function listUnwiseSettings(settings: VaultPkiSettings): readonly string[] {
    const warnAbove = (property: string, seconds: number | undefined, limit: string, risk: string) =>
        (seconds ?? 0) > toSeconds(limit)
            ? [`${nameProperty(property)}: ${risk} Use at most "${limit}".`]
            : [];
    return [
        ...settings.limits.domains
            .filter((domain) => !domain.includes(".") && !PRIVATE_TOP_LEVEL.includes(domain))
            .map(
                (domain) =>
                    `domains: "${domain}" is a whole top-level domain, so its certificates could impersonate others' servers. Use a domain that you own.`,
            ),
        ...warnAbove(
            "leafLifetime",
            settings.leafLifetime,
            "397d",
            "A stolen key works for that long, and some clients refuse long-lived certificates.",
        ),
        ...APP_ROLE_PROPERTIES.flatMap((role) => [
            ...warnAbove(
                `${role}.tokenTtl`,
                settings[role]?.tokenTtl,
                "1h",
                "A stolen batch token works for that long, and cannot be revoked.",
            ),
            ...warnAbove(
                `${role}.wrappingTtl`,
                settings[role]?.wrappingTtl,
                "7d",
                "For that long, anyone who can read the unused wrapping token in the state can get the secret id.",
            ),
        ]),
    ];
}
