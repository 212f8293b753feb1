/** Finds the AWS profile that ran `portcullis credentials`. AWS tools do not tell a credential process its profile. */
import { isDeepStrictEqual } from "node:util";
import {
    readProfiles,
    resolveProfileChain,
    type Profiles,
    type ProfileSettings,
} from "../../../provider/shared/aws-profiles";
import { mapValues } from "../../../provider/shared/group-by";
import { toSignInFailure } from "../session/failure-record";
import { SignInFailed } from "../sign-in/failure";
import { splitWords } from "../sign-in/oidc/open-browser";
import { parseFlags, type ParsedArgs } from "./flags";

/** Returns the profile that version 2 of the AWS CLI selects. Version 1 prefers the second variable. */
export function getCliProfile(): string {
    return [process.env.AWS_PROFILE, process.env.AWS_DEFAULT_PROFILE].find(Boolean) ?? "default";
}

/**
 * Returns the settings of the calling profile: the profile whose `credential_process` has these flags.
 * The selected profile and its `source_profile` chain are searched first. If the caller is among them, the result is
 * the chain's merged settings. The result is the same if no profile matches, as happens with a wrapper script.
 */
export function findCallingProfile(
    profiles: Profiles,
    selectedName: string,
    flags: ParsedArgs["flags"],
): ProfileSettings {
    const isCaller = ({ credential_process: commandLine }: ProfileSettings): boolean =>
        commandLine !== undefined && hasFlags(commandLine, flags);
    const chain = resolveProfileChain(profiles, selectedName);
    const otherCaller = chain.some(isCaller) ? undefined : [...profiles.values()].find(isCaller);
    // Reverse the chain, so that the selected profile's settings override those of its source profiles.
    const chainEntries = chain.toReversed().flatMap((settings) => Object.entries(settings));
    return otherCaller ?? Object.fromEntries(chainEntries);
}

/** Returns the name of a profile whose `credential_process` has these flags, preferring the selected profile. */
export function findCallingProfileName(flags: ParsedArgs["flags"]): string | undefined {
    const profiles = readProfiles();
    const names = [getCliProfile(), ...profiles.keys()];
    return names.find((name) => hasFlags(profiles.get(name)?.credential_process ?? "", flags));
}

/** Names the calling profile in a failure, because the tool that prints it does not. */
export function addCallingProfile(error: unknown, flags: ParsedArgs["flags"]): unknown {
    const [failure, name] = [toSignInFailure(error), findCallingProfileName(flags)];
    if (failure === undefined || name === undefined) return error;
    return new SignInFailed(failure.reason, `Profile "${name}": ${failure.problem}`, failure.remedy);
}

/** Returns the arguments of a `credential_process`, or undefined unless it runs `portcullis credentials`. */
export function parseProfileCommand(commandLine = ""): ParsedArgs | undefined {
    const words = splitWords(commandLine, process.platform);
    try {
        const args = parseFlags(words.slice(words.indexOf("credentials") + 1));
        return args.flags.url === undefined ? undefined : args;
    } catch {
        // The command line belongs to another program.
        return undefined;
    }
}

function hasFlags(commandLine: string, flags: ParsedArgs["flags"]): boolean {
    const args = parseProfileCommand(commandLine);
    return args !== undefined && isDeepStrictEqual(withoutBackslashes(args.flags), withoutBackslashes(flags));
}

/** Strips backslashes from the flags' values, because tools and platforms differ in which backslashes they remove. */
function withoutBackslashes(flags: ParsedArgs["flags"]): object {
    return mapValues(flags, (value) => value.replaceAll("\\", ""));
}
