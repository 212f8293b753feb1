/**
 * Opens a session with the recovery token, or explains why Vault rejects it. The recovery token is a root token that
 * the holders of the recovery shares generate. Vault returns it encoded with a one-time password.
 */
import { PortcullisError } from "../../shared/errors";
import type { VaultServer } from "../client/client";
import { GENERATE_ROOT_INSTRUCTIONS } from "../client/condition";
import { RECOVERY_TOKEN_VARIABLE } from "../client/connect";
import { openRootSession, type RootSession } from "./root-token";

/** A token decoded with the wrong one-time password contains bytes that are invalid in an HTTP header. */
const PRINTABLE = /^[\x21-\x7e]+$/;
const TOKEN_PREFIX = /^(hv)?[sbr]\./;

export const ADOPTION_NOTE = `The adoption revokes the root token in ${RECOVERY_TOKEN_VARIABLE}, if you set one. Tokens that were made under it keep working, except batch tokens. Those end, as do the leases of secrets that it read itself. To keep them too, give a new root token instead: \`bao token create -orphan -policy=root -ttl=8h\`.`;

/** Returns undefined if there is no token, or the cluster does not accept it as a root token. */
export async function openRecoverySession(
    server: VaultServer,
    token: string | undefined,
): Promise<RootSession | undefined> {
    return token !== undefined && PRINTABLE.test(token) ? openRootSession(server, token) : undefined;
}

/** Infers from the token's format why the cluster rejected it. The message never quotes the token. */
function describeRejection(token: string): string {
    if (PRINTABLE.test(token) && TOKEN_PREFIX.test(token))
        return `${RECOVERY_TOKEN_VARIABLE} is not a root token of this cluster: it is mistyped, belongs to another cluster, or was revoked by an earlier run.`;
    return `${RECOVERY_TOKEN_VARIABLE} is not a token: tokens start with "s." or "hvs.". The value may be a token that is still encoded, the one-time password or a recovery share. It may also have been decoded with another attempt's password.`;
}

/** Builds the error for a run in which Vault rejects both the administrator's certificate and the token. */
export function rejectedRecoveryTokenError(address: string, token: string): PortcullisError {
    return new PortcullisError({
        code: "Lockout",
        property: RECOVERY_TOKEN_VARIABLE,
        problem: `${describeRejection(token)} The administrator's certificate cannot sign in at ${address} either. Nothing was changed.`,
        remedy: `If you have \`encoded_token\` and the \`otp\` of the same attempt, decode the token, and run again with the result. Otherwise, ask the holders of the recovery shares to ${GENERATE_ROOT_INSTRUCTIONS}, and run again.`,
    });
}

/** Builds the warning for a run that succeeded despite a rejected token. The real root token may still be valid. */
export function unusedRecoveryTokenWarning(token: string): string {
    return `${describeRejection(token)} This run did not need the token, and could not revoke it. If the holders of the recovery shares generated a root token that no run has used, decode that token and run again with it, so that it is revoked. Then unset the variable.`;
}
