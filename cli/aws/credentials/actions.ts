/** Runs the subcommands of `portcullis credentials`, and loads each one only when it is used. */
import { PortcullisError } from "../../../provider/shared/errors";
import { toSignInFailure } from "../session/failure-record";
import { SignInFailed } from "../sign-in/failure";
import { usageError, type ParsedArgs } from "./flags";

/** Runs the subcommand, and returns the text to print. */
export function runAction(args: ParsedArgs): Promise<string> {
    return dispatchAction(args).catch((error: unknown) => {
        // The code that edits AWS's files is shared with CliProfile, and throws its errors.
        if (!(error instanceof PortcullisError)) throw error;
        throw toSignInFailure(error) ?? new SignInFailed("settings", error.problem, error.remedy);
    });
}

async function dispatchAction(args: ParsedArgs): Promise<string> {
    const { flags, switches } = args;
    const action = args.positionals.join(" ");
    if (action !== "roles" && switches.has("profiles"))
        throw usageError("--profiles only applies to `roles`.");
    if (["", "roles", "list"].includes(action) && flags.profile !== undefined)
        throw usageError("--profile only applies to `setup`, `login`, `console` and `logout`.");
    switch (action === "forget" && flags.profile !== undefined ? "logout" : action) {
        case "setup":
            return (await import("./profiles/setup.js")).runSetup(args);
        case "login":
            return (await import("./profiles/sessions.js")).runLogin(args);
        case "logout":
            return (await import("./profiles/sessions.js")).runLogout(args);
        case "list":
            return (await import("./profiles/sessions.js")).describeSessions(args);
        case "console":
            return (await import("./profiles/console.js")).openConsole(args);
        case "forget":
            await (await import("./forget.js")).runForget(args);
            return "";
        case "roles":
            if (flags.role !== undefined)
                throw usageError("--role does not apply to `roles`, which lists all roles.");
            if (!switches.has("profiles")) return (await import("./roles.js")).describeRoles(args);
            if (switches.has("json")) throw usageError("Use --profiles or --json, not both.");
            return (await import("./profiles/setup.js")).formatMissingProfiles(args);
        default:
            throw new SignInFailed(
                "settings",
                "Unexpected argument: the actions are setup, login, console, list, logout, roles and forget.",
                "Put each value after its option, in quotes if it contains spaces.",
            );
    }
}
