/** Lists the arguments of VaultPki that work, but are unwise. */
import type { VaultPkiSettings } from "./settings";

/** Top-level domains that are set aside for private use, or that Consul and Kubernetes use. */
const PRIVATE_TOP_LEVEL = ["internal", "local", "localhost", "test", "example", "consul", "svc"];

export function listUnwiseSettings(settings: VaultPkiSettings): readonly string[] {
    return settings.limits.domains
        .filter((domain) => !domain.includes(".") && !PRIVATE_TOP_LEVEL.includes(domain))
        .map(
            (domain) =>
                `domains: "${domain}" is a whole top-level domain, so its certificates could impersonate others' servers. Use a domain that you own.`,
        );
}
