/** Ensures that the Vault PKI role of VaultPki cannot issue certificates for reserved DNS names, such as Vault's. */
import { isInSubtree } from "../../../../provider/pki/offline/name-constraints";
import { invalidInput } from "../../../../provider/shared/errors";
import { quoteArgument } from "../../../../provider/shared/text/naming";

/** The names for which the PKI role may issue certificates. */
export interface IssuableNames {
    /** The allowed domains, in lower case. */
    readonly domains: readonly string[];
    /** Whether a certificate may be for a domain itself, rather than only for its subdomains. */
    readonly allowBareDomains: boolean;
}

/**
 * Throws if the role could issue a certificate for the reserved name. Any user of the role, such as cert-manager, could
 * then impersonate Vault to every client that trusts the same root, and collect the clients' tokens.
 * @param accepted the names for which the program accepts that risk
 * @throws PortcullisError `InvalidInput`
 */
export function assertNotIssuable(
    name: string,
    { domains, allowBareDomains }: IssuableNames,
    accepted: readonly string[] = [],
): void {
    // Ignore the trailing dot of an absolute name. IP addresses need no check: the role never signs for them.
    const hostname = name.toLowerCase().replace(/\.$/, "");
    if (accepted.some((each) => each.toLowerCase() === hostname)) return;
    const parentDomain = domains.find((domain) =>
        isInSubtree(hostname, allowBareDomains ? domain : `.${domain}`),
    );
    if (parentDomain === undefined) return;
    throw invalidInput(
        "domains",
        `The domain ${JSON.stringify(parentDomain)} covers ${JSON.stringify(hostname)}, a reserved name: anyone allowed to request certificates could impersonate its owner, such as Vault.`,
        `Use a name for Vault outside all of ${quoteArgument("domains")}, for example "vault.vault-platform.example.org" next to "apps.example.org", or use narrower domains. To keep these names and accept the risk, set ${quoteArgument("allowImpersonationOf", `[${JSON.stringify(hostname)}]`)}.`,
    );
}
