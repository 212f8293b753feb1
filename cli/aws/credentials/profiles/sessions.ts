/** Implements `portcullis credentials login`, `logout` and `list`, which take their options from AWS profiles. */
import { readProfiles, resolveProfileChain } from "../../../../provider/shared/aws-profiles";
import { formatColumns } from "../../../shared/terminal/columns";
import { createSessionCache, findSessionFolder } from "../../session/cache";
import { isUsable, type Credentials } from "../../session/credentials";
import { readEndpointOverride } from "../../session/endpoint-override";
import { toSessionKey } from "../../session/request";
import { SessionStore, type CacheMode } from "../../session/store";
import { SignInFailed } from "../../sign-in/failure";
import { getCliProfile, parseProfileCommand } from "../calling-profile";
import { buildRequest, readCacheMode, usageError, type ParsedArgs } from "../flags";
import { removeStoredData } from "../forget";
import { printSync } from "../output";
import { renewSession } from "../renew-session";

/** Any other option would make the session one that the profile does not find. */
const FLAGS_BESIDE_PROFILE = ["profile", "askpass", "authenticator", "factor", "flow", "port"];
/** What the AWS CLI prefers to a `credential_process`: in the same profile, and in the environment. */
const RIVAL_KEYS = [
    "login_session",
    "sso_session",
    "sso_start_url",
    "web_identity_token_file",
    "credential_source",
];
const RIVAL_VARIABLES = ["AWS_ACCESS_KEY_ID", "AWS_WEB_IDENTITY_TOKEN_FILE"];

export interface NamedProfile {
    readonly name: string;
    /** The arguments of its `credential_process`, or of its `source_profile`'s. */
    readonly args: ParsedArgs;
    /** Whether it assumes a further role with the session. */
    readonly isChained: boolean;
    /** Whether tools use access keys instead of the session. */
    readonly hasKeys: boolean;
    /** Another source of credentials beside the `credential_process`. */
    readonly rivalKey: string | undefined;
}

/** Finds the profile in `--profile`, or else the one that the environment selects. */
export function selectProfile({ flags, switches }: ParsedArgs): NamedProfile {
    const { profile: name = getCliProfile(), ...overrides } = flags;
    const refused = Object.keys(flags).find((flag) => !FLAGS_BESIDE_PROFILE.includes(flag));
    if (refused !== undefined)
        throw usageError(`--${refused} comes from the profile: change it with \`setup\`.`);
    const chain = resolveProfileChain(readProfiles(), name);
    const saved = parseProfileCommand(chain.at(-1)?.credential_process);
    if (saved === undefined) {
        throw new SignInFailed(
            "settings",
            `The profile ${JSON.stringify(name)} ${chain.length === 0 ? "does not exist" : "does not run `portcullis credentials`"}.`,
            "Set --profile or AWS_PROFILE to one that `portcullis credentials list` shows.",
        );
    }
    // The sign-in takes its region and CA bundle from the selected profile.
    process.env.AWS_PROFILE = name;
    return {
        name,
        args: {
            flags: { ...saved.flags, ...overrides },
            switches: new Set([...saved.switches, ...switches]),
            positionals: [],
        },
        isChained: chain.some((settings) => settings.role_arn !== undefined),
        hasKeys: chain.some((settings) => settings.aws_access_key_id !== undefined),
        rivalKey: RIVAL_KEYS.find((key) => chain.at(-1)?.[key] !== undefined),
    };
}

export function getProfileSession(
    { name, args, hasKeys }: NamedProfile,
    isForced: boolean,
): Promise<Credentials> {
    if (hasKeys) {
        const problem = `The profile ${name} also has access keys, which tools use instead of its sign-in.`;
        throw new SignInFailed("settings", problem, "Remove them from ~/.aws/credentials or ~/.aws/config.");
    }
    return renewSession(args, buildRequest(args, readEndpointOverride()), readCacheMode(args), { isForced });
}

export async function runLogin(args: ParsedArgs): Promise<string> {
    const profile = selectProfile(args);
    const session = await getProfileSession(profile, true);
    const variable = RIVAL_VARIABLES.find((name) => process.env[name]);
    if (variable !== undefined)
        printSync(
            2,
            `portcullis: ${variable} is set, so tools may use those credentials instead. Unset it, or give \`aws\` --profile.\n`,
        );
    if (profile.rivalKey !== undefined)
        printSync(
            2,
            `portcullis: The profile ${profile.name} also has ${profile.rivalKey}, which tools use instead of this sign-in. Remove that setting.\n`,
        );
    const row = toRow(profile.name, profile.args, session);
    if (args.switches.has("json")) return `${JSON.stringify(row)}\n`;
    return `Signed in as ${session.arn ?? profile.name} until ${session.expiration.toLocaleString()}.\n`;
}

export async function runLogout(args: ParsedArgs): Promise<string> {
    const profile = selectProfile(args);
    const { role: _role, ...flags } = profile.args.flags;
    if (!(await removeStoredData({ ...profile.args, flags })))
        return `Already signed out of ${profile.name}.\n`;
    return `Signed out of ${profile.name}, and of the profiles that share its sign-in.\n`;
}

/** Lists the profiles and their saved sessions. Asks no server. */
export async function describeSessions({ flags, switches }: ParsedArgs): Promise<string> {
    if (Object.keys(flags).length > 0) throw usageError("`list` takes no option but --json.");
    // One store for each mode, so that the keyring is not asked for each profile.
    const stores = new Map<CacheMode, SessionStore>();
    const rows = [];
    for (const [name, settings] of readProfiles()) {
        const args = parseProfileCommand(settings.credential_process);
        if (args === undefined) continue;
        try {
            const mode = readCacheMode(args);
            const store = stores.get(mode) ?? new SessionStore(findSessionFolder(), mode);
            stores.set(mode, store);
            const saved = await createSessionCache(
                store,
                toSessionKey(buildRequest(args, readEndpointOverride())),
            ).read();
            const hasKeys = settings.aws_access_key_id !== undefined;
            const session =
                saved !== undefined && !hasKeys && isUsable(saved, new Date()) ? saved : undefined;
            rows.push(toRow(name, args, session, hasKeys ? "overridden by access keys" : undefined));
        } catch (error) {
            if (!(error instanceof SignInFailed)) throw error;
            rows.push(toRow(name, args, undefined, error.problem));
        }
    }
    if (switches.has("json")) return `${JSON.stringify(rows)}\n`;
    if (rows.length === 0) return "No profile runs `portcullis credentials`. `setup` adds them.\n";
    const cells = rows.map(({ profile, role = "-", user = "-", expiration, problem }) => [
        profile,
        role,
        user,
        problem ?? expiration?.toLocaleString() ?? "no session",
    ]);
    return `${formatColumns([["PROFILE", "ROLE", "USER", "UNTIL"], ...cells], 0, Infinity).join("\n")}\n`;
}

function toRow(profile: string, { flags }: ParsedArgs, session?: Credentials, problem?: string) {
    const [role, user] = [flags.role ?? session?.arn, session?.arn?.split("/").at(-1)];
    return { profile, role, user, expiration: session?.expiration, problem };
}
