/** Creates the identity provider and the prompter, which asks the user for input, for `portcullis credentials`. */
import type { IdentityProvider, Prompter } from "../sign-in/identity-provider";
import { readClientSecret } from "../sign-in/oidc/client-secret";
import { createIdentityProvider, type ProviderSettings } from "../sign-in/providers";
import type { NetworkOptions } from "../../../provider/shared/https/agent";
import { findCallingProfileName } from "./calling-profile";
import { parseChoice, usageError, type ParsedArgs, type ProviderKind, type ParsedRequest } from "./flags";
import { createPrompter } from "./prompter";
import { listPromptMethods } from "./prompt-methods";

/** Creates the provider and the prompter. In the result, `isInteractive` means that prompts go to the terminal. */
export function setUpSignIn(
    args: ParsedArgs,
    { provider: { kind, url } }: ParsedRequest,
    network: NetworkOptions,
): { readonly provider: IdentityProvider; readonly prompter: Prompter; readonly isInteractive: boolean } {
    const promptOptions = { environment: process.env, askpass: args.flags.askpass };
    const prompter = createPrompter(promptOptions, findCallingProfileName(args.flags));
    const provider = createIdentityProvider(parseProviderSettings(args, kind, url), network);
    return { prompter, provider, isInteractive: listPromptMethods(promptOptions)[0]?.kind === "terminal" };
}

function parseProviderSettings({ flags }: ParsedArgs, kind: ProviderKind, url: string): ProviderSettings {
    if (kind !== "oidc") {
        const factor = parseChoice("factor", flags.factor, ["totp", "push", "sms"]);
        const { authenticator, user: username, "relying-party": relyingParty } = flags;
        return { kind, url, authenticator, username, relyingParty, factor };
    }
    const clientId = flags["client-id"];
    if (clientId === undefined) throw usageError("--provider oidc requires --client-id.");
    const flow = parseChoice("flow", flags.flow, ["browser", "device"]);
    const port = flags.port === undefined ? undefined : parsePort(flags.port);
    const scopes = flags.scopes?.split(",");
    const secretSource = { file: flags["client-secret-file"], variable: flags["client-secret-env"] };
    const clientSecret = readClientSecret(secretSource, clientId, process.env);
    return { kind, url, clientId, flow, clientSecret, username: flags.user, port, scopes };
}

function parsePort(text: string): number {
    if (/^\d{1,5}$/.test(text) && Number(text) > 0 && Number(text) < 65_536) return Number(text);
    throw usageError("--port must be a number from 1 to 65535.");
}
