/** Finds AWS's config file, and credentials that override a profile in it. */
import { isAbsolute } from "node:path";
import { expandHome, readProfileFile } from "../../shared/files/location";
import { fileNotWrittenError } from "../../shared/files/errors";
import { findSection, readSection } from "./section";
import { parseSettings } from "./settings";

/** Returns the config file that AWS tools read: `AWS_CONFIG_FILE`, or else `~/.aws/config`. */
export function findConfigFile(environment: NodeJS.ProcessEnv): string {
    return readPathVariable("AWS_CONFIG_FILE", "~/.aws/config", environment);
}

/**
 * Lists the setting names that a profile has in the credentials file (`AWS_SHARED_CREDENTIALS_FILE`, or else
 * `~/.aws/credentials`). Those settings override the config file, even the profile's `credential_process`.
 */
export async function listOverridingKeys(
    profile: string,
    environment: NodeJS.ProcessEnv,
): Promise<readonly string[]> {
    const path = expandHome(findCredentialsFile(environment));
    // The path is not resolved or checked for its owner, because Portcullis never writes this file.
    const text = await readProfileFile({ path, realPath: path });
    if (text === undefined) return [];
    // Unlike in the config file, a section's header is just the profile's name, without "profile ".
    const section = readSection(findSection(text, profile, path, (header) => header.trim()));
    return section === undefined ? [] : Object.keys(parseSettings(section));
}

/** @throws PortcullisError `InvalidConfiguration` if the credentials file would override the profile */
export async function refuseIfOverridden(profile: string, environment: NodeJS.ProcessEnv): Promise<void> {
    if ((await listOverridingKeys(profile, environment)).length === 0) return;
    const path = findCredentialsFile(environment);
    throw fileNotWrittenError(
        `${path} also has a profile ${JSON.stringify(profile)}, which tools would use instead of this one`,
        "Remove the profile from that file, or give this one another name.",
    );
}

function findCredentialsFile(environment: NodeJS.ProcessEnv): string {
    return readPathVariable("AWS_SHARED_CREDENTIALS_FILE", "~/.aws/credentials", environment);
}

function readPathVariable(variable: string, defaultPath: string, environment: NodeJS.ProcessEnv): string {
    const path = environment[variable];
    if (path === undefined || path === "") return defaultPath;
    if (isAbsolute(path) || path.startsWith("~/")) return path;
    throw fileNotWrittenError(
        `${variable} is a relative path, which depends on the current folder`,
        "Use an absolute path, or unset it.",
    );
}
