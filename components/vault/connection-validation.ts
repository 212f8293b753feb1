/** Validates Vault connection arguments: the address, CA bundle, server name, auth mount and role name. */
import { z } from "zod";
import { isMountPath } from "../../provider/vault/client/mount-path";
import { parsedText, textField } from "../shared/arguments/fields";
import { classifyTransport, PLAIN_HTTP_RISK } from "../../provider/vault/client/plain-http";
import { refuseIf } from "../shared/arguments/rules";
import { checkBundleSize } from "../kubernetes/bundle-size";
import { toReadablePem } from "../../provider/pki/x509/file-formats";
import { checkTrustedRoots } from "../../provider/pki/chains/trusted-roots";
import { quoteArgument } from "../../provider/shared/text/naming";

/** Vault's URL. An object that has it also needs `plainHttpRule`. */
export { originField as addressField } from "./fields";

/** Refuses an `address` whose plain HTTP leaves the machine, unless `allowPlainHttp` is set beside it. */
export const plainHttpRule = refuseIf<{ readonly address?: string; readonly allowPlainHttp?: boolean }>(
    ({ address = "", allowPlainHttp }) => classifyTransport(address) === "exposed" && allowPlainHttp !== true,
    "address",
    `${PLAIN_HTTP_RISK} Use an https:// address, or accept the risk with ${quoteArgument("allowPlainHttp", "true")}.`,
);

export function createCaBundleField(now: Date, options?: { allowsLeaves: boolean }): z.ZodString {
    return parsedText((text) => {
        checkTrustedRoots(text, now, options);
        checkBundleSize(toReadablePem(text));
    });
}

export const serverNameField = textField(
    isServerName,
    'Invalid server name. Use a name such as "vault.example.org".',
);

export const vaultRoleField = textField(
    isRoleName,
    "Invalid Vault role. Use letters, digits, hyphens, dots and underscores.",
);

/**
 * The mount only says where a client signs in, so an output without a value gets the default.
 * @param isPath whether the client can use a path
 */
export function authMountField(defaultMount: string, isPath = isMountPath): z.ZodDefault<z.ZodType<string>> {
    const reason = `Invalid path of an auth method. Leave out "v1/", "auth/" and slashes at either end, for example "${defaultMount}".`;
    const isAuthMount = (text: string): boolean => isPath(text) && !/^(auth|v1)(\/|$)/.test(text);
    return z.coerce.string().refine(isAuthMount, reason).default(defaultMount);
}

/** Checks for a DNS name as used in a server certificate: at most 253 letters, digits, hyphens, underscores and dots. */
function isServerName(text: string): boolean {
    return /^[A-Za-z0-9]([\w.-]{0,251}[A-Za-z0-9])?$/.test(text);
}

function isRoleName(text: string): boolean {
    return /^\w[\w.-]*$/.test(text);
}
