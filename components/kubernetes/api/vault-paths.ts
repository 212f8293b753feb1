/** Decides which addresses and paths of a Vault cert-manager can sign with. */
import { classifyTransport } from "../../../provider/vault/client/plain-http";
import { spellArgument } from "../../../provider/shared/text/naming";

const ROLE_ENDPOINT = /.\/sign\/\w([\w.-]*\w)?$/;
const VERBATIM_ENDPOINT = /.\/sign-verbatim(\/[\w.-]+)?$/;
const INTERMEDIATE_ENDPOINT = /.\/(root|issuer\/[^/]+)\/sign-intermediate$/;

/** cert-manager appends "/v1/…" to the address, so a proxy may serve Vault below a path. */
export function findServerProblem(address: string): string | undefined {
    const url = classifyTransport(address) === undefined ? undefined : new URL(address);
    if (
        url === undefined ||
        url.href !== url.origin + url.pathname ||
        /\/v1\/*$|^\/(ui|v1)(\/|$)/.test(url.pathname)
    )
        return 'Invalid server address. Use the URL that comes before "/v1", for example "https://vault.example.org:8200".';
    return undefined;
}

/** cert-manager also puts this text into the audiences of its tokens. */
export function formatServer(address: string): string {
    const { origin, pathname } = new URL(address);
    return origin + pathname.replace(/\/$/, "");
}

/** Vault takes nearly any name for a mount, and cert-manager escapes it. */
export function isVaultPath(path: string): boolean {
    return path.split("/").every((part) => /^(?!\.\.?$)[^\p{C}]+$/u.test(part) && part === part.trim());
}

export function findSignPathProblem(given: string): string | undefined {
    const path = trimSlashes(given);
    const isSigning = ROLE_ENDPOINT.test(path) || findSignPathRisk(path) !== undefined;
    if (isSigning && isVaultPath(path) && !path.startsWith("v1/")) return undefined;
    if (/\/issue\/[^/]+$/.test(path))
        return `With issue/, Vault would generate its own key, and cert-manager would retry forever. Use sign/ instead: VaultPki's ${spellArgument("signPath")}.`;
    return `Invalid signing path. Use "<mount>/sign/<role>" or "<mount>/issuer/<issuer>/sign/<role>", without "v1/": VaultPki's ${spellArgument("signPath")}.`;
}

/** Describes the risk of an endpoint that signs without a role's limits on names. */
export function findSignPathRisk(given: string): string | undefined {
    const path = trimSlashes(given);
    if (ROLE_ENDPOINT.test(path)) return undefined;
    if (VERBATIM_ENDPOINT.test(path))
        return "With sign-verbatim, anyone who can use this issuer gets a certificate for any name.";
    if (INTERMEDIATE_ENDPOINT.test(path))
        return "With sign-intermediate, anyone who can use this issuer gets a CA certificate.";
    return undefined;
}

/** cert-manager ignores them. */
function trimSlashes(path: string): string {
    return path.replaceAll(/^\/|\/$/g, "");
}
