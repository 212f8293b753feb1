/** Reads the user's AWS profiles from the AWS CLI's files, synchronously, which the SDK's loader cannot. */
import { homedir } from "node:os";
import { join } from "node:path";
import { expandHome } from "./files/location";
import { readFileBytes, readFileText } from "./input/file-text";
import { LIMITS } from "./input/limits";

/** A profile's settings by lower-case name. Nested settings, such as those below `s3 =`, are omitted. */
export type ProfileSettings = Readonly<Partial<Record<string, string>>>;
export type Profiles = ReadonlyMap<string, ProfileSettings>;

/** Reads all profiles. An unreadable file counts as empty: the AWS tool that needs the file reports the error. */
export function readProfiles(environment: NodeJS.ProcessEnv = process.env): Profiles {
    const [config = "", credentials = ""] = locateAwsFiles(environment).map((path) => {
        try {
            return readFileText(path, { ...LIMITS.settings, isLenient: true });
        } catch {
            return "";
        }
    });
    return parseProfiles(config, credentials);
}

/** Finds a profile file in UTF-16, as Windows PowerShell writes it. AWS's SDK sees no profile in such a file. */
export function findUtf16File(environment: NodeJS.ProcessEnv = process.env): string | undefined {
    return locateAwsFiles(environment).find((path) => {
        try {
            return readFileBytes(path, LIMITS.settings).includes(0);
        } catch {
            return false;
        }
    });
}

function locateAwsFiles(environment: NodeJS.ProcessEnv): readonly string[] {
    const locate = (variable: string, defaultFileName: string): string => {
        const override = environment[variable] ?? "";
        return override === "" ? join(homedir(), ".aws", defaultFileName) : expandHome(override);
    };
    return [locate("AWS_CONFIG_FILE", "config"), locate("AWS_SHARED_CREDENTIALS_FILE", "credentials")];
}

/** Merges the profiles of both files. The credentials file wins if both contain a setting. */
export function parseProfiles(config: string, credentials: string): Profiles {
    const profiles = new Map<string, ProfileSettings>();
    for (const [header, settings] of parseSections(config)) {
        const name = header === "default" ? header : /^profile\s+(["']?)(.+)\1$/.exec(header)?.[2];
        if (name !== undefined) profiles.set(name, { ...profiles.get(name), ...settings });
    }
    for (const [name, settings] of parseSections(credentials))
        profiles.set(name, { ...profiles.get(name), ...settings });
    return profiles;
}

function parseSections(text: string): readonly (readonly [header: string, ProfileSettings])[] {
    const sections: [string, Record<string, string>][] = [];
    let previousSettingIndent = Infinity;
    for (const line of text.split(/\r?\n/)) {
        const indent = line.search(/\S/);
        // A line that is indented further than the previous setting is nested in it, and is skipped.
        if (indent < 0 || indent > previousSettingIndent || /^\s*[#;]/.test(line)) continue;
        const header = /^\s*\[([^\]]*)\]/.exec(line)?.[1];
        previousSettingIndent = header === undefined ? indent : Infinity;
        if (header !== undefined) sections.push([header.trim(), {}]);
        const [, name, value = ""] = /^\s*(\w+)\s*[=:](.*)/.exec(line) ?? [];
        const settings = sections.at(-1)?.[1];
        if (settings !== undefined && name !== undefined && value.trim() !== "")
            settings[name.toLowerCase()] = value.trim();
    }
    return sections;
}

export function getSelectedProfile({ AWS_PROFILE = "" }: NodeJS.ProcessEnv = process.env): string {
    return AWS_PROFILE === "" ? "default" : AWS_PROFILE;
}

/** Returns the named profile, its `source_profile`, that profile's source, and so on. Empty for an unknown name. */
export function resolveProfileChain(profiles: Profiles, name: string): readonly ProfileSettings[] {
    const chain: ProfileSettings[] = [];
    let next = profiles.get(name);
    while (next !== undefined && !chain.includes(next)) {
        chain.push(next);
        next = next.source_profile === undefined ? undefined : profiles.get(next.source_profile);
    }
    return chain;
}
