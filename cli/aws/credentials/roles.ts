/** Signs in, and lists the user's AWS roles, for `portcullis credentials roles` and `setup`. */
import { createSessionFolder } from "../session/cache";
import { SessionStore } from "../session/store";
import { SignInFailed } from "../sign-in/failure";
import { isRoleArn, isSamlProviderArn } from "../../../provider/shared/iam/arn";
import { buildRequest, readCacheMode, type ParsedArgs } from "./flags";
import { signInForRoles } from "./sign-in";
import { watchCallerExit, withSignInTimeout } from "./renew-session";

/** The ARNs of a role and, with SAML, of the IAM identity provider (`idp`) that the role trusts. */
export interface Role {
    readonly role: string;
    readonly idp?: string | undefined;
}

export async function describeRoles(args: ParsedArgs): Promise<string> {
    const { roles } = await fetchRoles(args);
    if (args.switches.has("json")) return `${JSON.stringify(roles)}\n`;
    return [...new Set(roles.map(({ role }) => `${role}\n`))].join("");
}

/** Returns the roles that match `--idp`, and all roles. */
export async function fetchRoles(args: ParsedArgs): Promise<Record<"roles" | "allRoles", readonly Role[]>> {
    const { flags } = args;
    const request = buildRequest(args, undefined);
    const store = new SessionStore(createSessionFolder(), readCacheMode(args));
    if (store.mode === "keyring") await store.requireKeyring("--cache keyring");
    const listedRoles = await withSignInTimeout(watchCallerExit(), (signal) =>
        signInForRoles({ args, request, store, signal }),
    );
    // Accept only well-formed ARNs: text from the identity provider ends up in a command line in `~/.aws/config`.
    const allRoles = listedRoles
        .filter(({ role, idp }) => isRoleArn(role) && (idp === undefined || isSamlProviderArn(idp)))
        .sort((a, b) => a.role.localeCompare(b.role, "en"));
    const roles = allRoles.filter(({ idp }) => flags.idp === undefined || idp === flags.idp);
    if (roles.length === 0 && flags.idp !== undefined) {
        throw new SignInFailed(
            "role",
            `The identity provider lists no role with the SAML provider in --idp, ${flags.idp}.`,
            "Use the provider's full ARN, which `roles --json` shows without --idp.",
        );
    }
    return { roles, allRoles };
}
