/** Decides how `portcullis credentials setup` changes AWS's config file: each role's profile, and its name. */
import { findWordProblem, formatCommandLine } from "../../../../provider/aws/profile/command-line";
import { listCredentialKeys, openSection } from "../../../../provider/aws/profile/editor";
import { findSection, readSection } from "../../../../provider/aws/profile/section";
import { parseSettings } from "../../../../provider/aws/profile/settings";
import { SignInFailed } from "../../sign-in/failure";
import { parseProfileCommand } from "../calling-profile";
import type { ParsedArgs } from "../flags";
import type { Role } from "../roles";

const GENERAL_FLAGS = ["region", "duration", "cache", "askpass", "ca"];

export interface Setup {
    /** The words that start `portcullis`. */
    readonly program: readonly string[];
    readonly args: ParsedArgs;
    readonly roles: readonly Role[];
    /** The region of a profile that has none, unless `--region` is given. */
    readonly defaultRegion?: string | undefined;
    /** Checks whether the credentials file has a profile of this name. */
    readonly isOverridden: (name: string) => Promise<boolean>;
}

export interface PlannedProfile {
    readonly name: string;
    readonly change: "added" | "updated" | "unchanged";
    /** Says why the profile lacks its usual name. */
    readonly notice: string | undefined;
    /** Says what became of a region that differs from `--region`. */
    readonly regionNotice: string | undefined;
}

/** Returns the file's new text. A name is taken if it leads to other credentials, and those are never touched. */
export async function planProfiles(before: string, path: string, setup: Setup) {
    const { args, program } = setup;
    let text = before;
    const profiles: PlannedProfile[] = [];
    for (const { role, idp } of setup.roles) {
        // Not every tool can read a name with `=` or a comma.
        const roleName = role.slice(role.lastIndexOf("/") + 1).replaceAll(/[=,]/g, "-");
        const usualName = args.flags.profile ?? `${role.split(":")[4] ?? ""}-${roleName}`;
        let obstacle: string | undefined;
        for (let count = 1; ; count += 1) {
            // Role names cannot contain a colon, so the suffix cannot collide with another role.
            const name = count === 1 ? usualName : `${usualName}:${count}`;
            const file = findSection(text, name, path);
            const current = parseSettings(readSection(file) ?? "");
            const old = parseProfileCommand(current.credential_process);
            const isSameRole = old?.flags.role === role && (old.flags.idp ?? idp) === (idp ?? old.flags.idp);
            const isOther =
                (current.credential_process !== undefined && !isSameRole) ||
                listCredentialKeys(file).length > 0;
            if (isOther || (await setup.isOverridden(name))) {
                obstacle ??= isOther
                    ? `The profile ${name} in ${path} has other credentials.`
                    : `AWS's credentials file has a profile ${name}, whose keys tools would use instead.`;
                if (args.flags.profile === undefined) continue;
                throw new SignInFailed(
                    "settings",
                    obstacle,
                    "Remove that profile, or choose another --profile.",
                );
            }
            // With `--role` there is no sign-in, which would tell whether the role still needs its `--idp`.
            const keepsIdp = args.flags.role !== undefined && isSameProvider(args, old);
            const provider = idp ?? (keepsIdp ? old?.flags.idp : undefined);
            const words = [
                ...program,
                "credentials",
                ...listOptions(args, old),
                ...(provider === undefined ? [] : ["--idp", provider]),
                "--role",
                role,
            ];
            // The `--region` of the last run is part of a repeated line, and no new choice.
            const given = args.flags.region;
            const isNew = given !== old?.flags.region;
            // A region that the person chose only changes for a profile that they name.
            const isNamed = args.flags.role !== undefined || args.flags.profile !== undefined;
            const newRegion = isNew && (isNamed || current.region === old?.flags.region) ? given : undefined;
            const region = current.region === undefined ? (given ?? setup.defaultRegion) : newRegion;
            const settings = {
                credential_process: formatProfileCommand(words),
                ...(region !== undefined && { region }),
            };
            const newText = openSection(file, settings).withProfile();
            const change = old === undefined ? "added" : newText === text ? "unchanged" : "updated";
            const notice =
                obstacle &&
                `${obstacle} So this role's profile is ${name}. To use the usual name, remove that profile, and run this again.`;
            const regionNotice =
                given && current.region && given !== current.region
                    ? `The profile ${name} ${region === undefined ? "keeps" : "no longer has"} the region ${current.region}. \`aws configure set region\` chooses another.`
                    : undefined;
            profiles.push({ name, change, notice, regionNotice });
            text = newText;
            break;
        }
    }
    return { text, profiles };
}

function isSameProvider({ flags }: ParsedArgs, old?: ParsedArgs): boolean {
    return old?.flags.provider === flags.provider && old?.flags.url === flags.url;
}

/** Lists a profile's options. Its earlier ones stay, except those that belong to a provider that it leaves. */
export function listOptions(args: ParsedArgs, old?: ParsedArgs): readonly string[] {
    const { flags, switches } = args;
    const kept = isSameProvider(args, old) ? old : undefined;
    const general = Object.entries(old?.flags ?? {}).filter(([name]) => GENERAL_FLAGS.includes(name));
    const secrets = ["client-secret-file", "client-secret-env"];
    const replaced = secrets.some((name) => name in flags) ? secrets : [];
    const options = Object.entries({ ...(kept?.flags ?? Object.fromEntries(general)), ...flags }).filter(
        ([name]) => !["profile", "role", "idp"].includes(name) && (name in flags || !replaced.includes(name)),
    );
    const storesPassword = switches.has("store-password") || kept?.switches.has("store-password") === true;
    return [
        ...options.flatMap(([name, value]) => [`--${name}`, value]),
        ...(storesPassword ? ["--store-password"] : []),
    ];
}

/** @throws SignInFailed if some tool would misread one of the words */
export function formatProfileCommand(words: readonly string[]): string {
    for (const word of words) {
        const problem = findWordProblem(word);
        if (problem === undefined) continue;
        throw new SignInFailed("settings", `${JSON.stringify(word)} cannot be used in a profile.`, problem);
    }
    return formatCommandLine(words);
}
