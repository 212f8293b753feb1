/** Validates Vault connection arguments: the address, CA bundle, server name, auth mount and role name. */
import { z } from "zod";
import { PortcullisError } from "../../provider/shared/errors";
import { parseCertificate } from "../../provider/pki/x509/parsed-certificate";
import { findCertificateBlocks } from "../../provider/pki/x509/pem";
import { looksLikePrivateKey } from "../../provider/pki/x509/private-key-text";
import { isMountPath } from "../../provider/vault/client/mount-path";
import { checkedText, textField } from "../shared/arguments/fields";
import { allowNoValue } from "../shared/arguments/schema";

export const addressField = checkedText(findAddressProblem);

export function createCaBundleField(now: Date): z.ZodString {
    return checkedText((text) => findCaBundleProblem(text, now));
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

/** Returns an error message if `text` is not a valid CA bundle. The message never quotes `text`: it may hold a key. */
export function findCaBundleProblem(text: string, now: Date): string | undefined {
    if (looksLikePrivateKey(text)) {
        return "Contains a private key. Use only the certificates, and treat that key as exposed.";
    }
    const blocks = findCertificateBlocks(text);
    if (blocks.length === 0) {
        return "Contains no certificate. Use the PEM text of CA certificates; it is encoded for Kubernetes automatically.";
    }
    if ((text.match(/-----BEGIN /g) ?? []).length !== blocks.length) {
        return "Contains something other than complete certificates. Use only the certificates.";
    }
    for (const [index, block] of blocks.entries()) {
        const subject =
            blocks.length === 1 ? "The certificate" : `Certificate ${index + 1} of ${blocks.length}`;
        try {
            const { x509, notAfter } = parseCertificate(block);
            if (!x509.ca)
                return `${subject} is not a CA certificate. Use the certificate of the CA that issued the server's certificate.`;
            if (notAfter <= now)
                return `${subject} expired on ${notAfter.toISOString().slice(0, 10)}. Use its replacement.`;
        } catch (error) {
            if (!(error instanceof PortcullisError)) throw error;
            return `${subject} cannot be read. Use it unchanged, as it was issued.`;
        }
    }
    return undefined;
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
