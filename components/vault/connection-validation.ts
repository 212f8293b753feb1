/** Validates Vault connection arguments: the address, CA bundle, server name, auth mount and role name. */
import { z } from "zod";
import { isMountPath } from "../../provider/vault/client/mount-path";
import { checkedText, parsedText, textField } from "../shared/arguments/fields";
import { allowNoValue } from "../shared/arguments/schema";
import { checkTrustedRoots } from "../../provider/pki/chains/trusted-roots";

export const addressField = checkedText(findAddressProblem);

export function createCaBundleField(now: Date): z.ZodString {
    return parsedText((text) => checkTrustedRoots(text, now));
}

export const serverNameField = textField(
    isServerName,
    'Invalid server name. Use a name such as "vault.example.org".',
);

export const vaultRoleField = textField(
    isRoleName,
    "Invalid Vault role. Use letters, digits, hyphens, dots and underscores.",
);

/** The mount only says where a client signs in, so an output without a value gets the default. */
export function authMountField(defaultMount: string): z.ZodDefault<z.ZodType<string>> {
    const reason = `Invalid path of an auth method. Leave out "v1/", "auth/" and slashes at either end, for example "${defaultMount}".`;
    return allowNoValue(z.coerce.string().refine(isAuthMount, reason)).default(defaultMount);
}

/** Returns an error message if `text` is not an https:// address with only a host and an optional port. */
function findAddressProblem(text: string): string | undefined {
    const url = URL.canParse(text) ? new URL(text) : undefined;
    if (url?.protocol === "http:") {
        return "Over http://, anyone on the network path could read the token or impersonate Vault. Use an https:// address.";
    }
    if (url?.protocol === "https:" && url.href === `${url.origin}/`) return undefined;
    return 'Invalid server address. Use only scheme, host and port, for example "https://vault.example.org:8200".';
}

/** Checks for a DNS name as used in a server certificate: at most 253 letters, digits, hyphens and dots. */
function isServerName(text: string): boolean {
    return /^[A-Za-z0-9]([A-Za-z0-9.-]{0,251}[A-Za-z0-9])?$/.test(text);
}

/** Checks for the mount path of an auth method, without the "auth/" prefix or surrounding slashes. */
function isAuthMount(text: string): boolean {
    return isMountPath(text) && !/^(auth|v1)(\/|$)/.test(text);
}

function isRoleName(text: string): boolean {
    return /^[A-Za-z0-9][A-Za-z0-9_.-]{0,127}$/.test(text);
}
