/** Runs `portcullis credentials`: prints a cached AWS session, and loads the sign-in code only to renew it. */
import { createSessionCache, findSessionFolder } from "../session/cache";
import { isFresh, formatSignedInNotice, formatCredentials, type Credentials } from "../session/credentials";
import { toSessionKey } from "../session/request";
import { SessionStore } from "../session/store";
import { readEndpointOverride } from "../session/endpoint-override";
import { buildRequest, parseFlags, readCacheMode, type ParsedArgs } from "./flags";
import { formatFailure, isTerminal, printSync } from "./output";

/** Runs the command, and exits the process. */
export async function runCredentials(argv: readonly string[]): Promise<never> {
    // Default to failure, in case the event loop empties before any credentials are printed.
    process.exitCode = 1;
    // AWS tools parse stdout as JSON, so send dependencies' output to stderr. `printSync(1, …)` bypasses this.
    Object.defineProperty(process, "stdout", { get: () => process.stderr });
    try {
        printSync(1, await produceOutput(parseFlags(argv)));
        process.exit(0);
    } catch (error) {
        const { line, exitCode } = formatFailure(error);
        try {
            printSync(2, line);
        } catch {
            // The calling tool has exited and closed standard error.
        }
        process.exit(exitCode);
    }
}

async function produceOutput(args: ParsedArgs): Promise<string> {
    const { positionals, switches } = args;
    if (switches.has("help")) return (await import("./help.js")).formatCredentialsHelp();
    if (positionals.length > 0 || switches.has("profiles") || args.flags.profile !== undefined)
        return (await import("./actions.js")).runAction(args);
    const credentials = await getCredentials(args).catch(async (error: unknown) => {
        throw (await import("./sign-in.js")).addCallingProfile(error, args.flags);
    });
    const shouldPrintJson = switches.has("json") || !(await isTerminal(1));
    return (shouldPrintJson ? formatCredentials : formatSignedInNotice)(credentials);
}

async function getCredentials(args: ParsedArgs): Promise<Credentials> {
    const request = buildRequest(args, readEndpointOverride());
    const store = new SessionStore(findSessionFolder(), readCacheMode(args));
    const cached = await createSessionCache(store, toSessionKey(request)).read();
    if (cached !== undefined && isFresh(cached, new Date())) return cached;
    const { renewSession } = await import("./renew-session.js");
    return renewSession(args, request, store.mode);
}
