/** Sets up and runs the sign-in of `portcullis credentials`, in a separate bundle that is loaded on demand. */
import type { Credentials } from "../session/credentials";
import { listRoles, signInAndAssumeRole, type SignInContext } from "../session/sign-in";
import type { SessionStore } from "../session/store";
import type { Prompter } from "../sign-in/identity-provider";
import { withTerminal } from "../../shared/terminal/terminal";
import { isTerminalInUse } from "../../shared/terminal/terminal-lock";
import { withWaitIndicator, type WaitIndicator } from "../../shared/terminal/waiting";
import { withAskpassLimit } from "./askpass-limit";
import type { ParsedArgs, ParsedRequest } from "./flags";
import { resolveNetwork } from "./network";
import { refuseIgnoredOptions } from "./ignored-options";
import { setUpSignIn } from "./provider-settings";
import { accountPathPrefix, signInOnce, type Occasion } from "./shared-sign-in";
import { withStoredPassword } from "./stored-password";

export { addCallingProfile } from "./calling-profile";
export { encryptSavedSignIn } from "./shared-sign-in";

export interface SignInOptions {
    readonly args: ParsedArgs;
    readonly request: ParsedRequest;
    readonly store: SessionStore;
    readonly signal: AbortSignal;
    readonly occasion?: Occasion;
}

export function signInForCredentials(options: SignInOptions): Promise<Credentials> {
    return withSignInContext(options, signInAndAssumeRole);
}

export function signInForRoles(options: SignInOptions): Promise<ReturnType<typeof listRoles>> {
    return withSignInContext(options, async ({ getProof }) => listRoles(await getProof(false)));
}

/** Writes to standard error, unless a prompt is using the terminal. */
function printNotice(text: string): void {
    if (!isTerminalInUse()) process.stderr.write(text);
}

async function withSignInContext<Result>(
    { args, request, store, signal, occasion = "command" }: SignInOptions,
    work: (context: SignInContext) => Promise<Result>,
): Promise<Result> {
    const identity = request.provider;
    refuseIgnoredOptions(args, identity.kind);
    const network = resolveNetwork(args, request);
    const {
        prompter: basePrompter,
        provider: baseProvider,
        isInteractive,
    } = setUpSignIn(args, request, network);
    const shouldSave = args.switches.has("store-password");
    // Stop using an askpass (password helper) program after repeated wrong passwords. The file records each rejection.
    const provider = withAskpassLimit(
        withStoredPassword(baseProvider, { identity, store, shouldSave }),
        `${accountPathPrefix(store.folder, identity)}.refused`,
        isInteractive,
    );
    return withWaitIndicator(
        `Signing in at ${new URL(identity.url).host}`,
        (indicator) => {
            const prompter = withPausedProgress(basePrompter, indicator);
            // The proof is a SAML response or ID token. If AWS rejected the last proof, a new one is fetched.
            const getProof = (isRejected: boolean) =>
                withTerminal(() =>
                    signInOnce(provider, { store, identity, occasion }, prompter, signal, isRejected),
                );
            return work({ getProof, request, network, signal, prompter });
        },
        { isTTY: process.stderr.isTTY, write: printNotice },
    );
}

/** Wraps the prompter so that the progress indicator pauses during each question or message. */
function withPausedProgress({ profile, ask, show }: Prompter, { pause, resume }: WaitIndicator): Prompter {
    return {
        profile,
        ask: (question) => {
            pause();
            return ask(question).finally(resume);
        },
        show: (line) => {
            pause();
            const isShown = show(line);
            resume();
            return isShown;
        },
    };
}
