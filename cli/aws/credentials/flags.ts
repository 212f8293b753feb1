/** Parses the arguments of `portcullis credentials`, with Node's own parser because start-up must be fast. */
import { parseArgs } from "node:util";
import { tryParseDuration } from "../../../provider/shared/duration";
import type { SessionRequest } from "../session/request";
import { SignInFailed } from "../sign-in/failure";
import type { CacheMode } from "../session/store";

/** The options that take a value, each with the placeholder that `--help` shows. command.ts has the descriptions. */
export const FLAGS = {
    profile: "name",
    provider: "kind",
    url: "url",
    user: "name",
    role: "arn",
    idp: "arn",
    duration: "duration",
    region: "region",
    "session-name": "name",
    "relying-party": "id",
    factor: "factor",
    authenticator: "name",
    "client-id": "id",
    "client-secret-file": "file",
    "client-secret-env": "variable",
    flow: "flow",
    port: "port",
    scopes: "scopes",
    askpass: "file",
    ca: "file",
    cache: "place",
} as const;

export const SWITCHES = { "store-password": true, profiles: true, json: true, help: true } as const;

export type Flag = keyof typeof FLAGS;
export type Switch = keyof typeof SWITCHES;

export interface ParsedArgs {
    readonly flags: Readonly<Partial<Record<Flag, string>>>;
    readonly switches: ReadonlySet<Switch>;
    /** The positional arguments, which name a subcommand. */
    readonly positionals: readonly string[];
}

const SECRET_ARGUMENT_MESSAGE =
    "Other users can see arguments: use --client-secret-file or --client-secret-env.";

/** @throws SignInFailed if an option is invalid. The error never quotes a value, which may be a misplaced password. */
export function parseFlags(args: readonly string[]): ParsedArgs {
    const options = {
        ...Object.fromEntries(Object.keys(FLAGS).map((name) => [name, { type: "string" as const }])),
        ...Object.fromEntries(Object.keys(SWITCHES).map((name) => [name, { type: "boolean" as const }])),
        help: { type: "boolean" as const, short: "h" },
    };
    const { tokens } = parseArgs({ args: [...args], options, strict: false, tokens: true });
    const flags: Partial<Record<Flag, string>> = {};
    const switches = new Set<Switch>();
    const positionals: string[] = [];
    for (const token of tokens) {
        if (token.kind === "positional") positionals.push(token.value);
        if (token.kind !== "option") continue;
        const { name, value } = token;
        if (isSwitch(name) && value === undefined) switches.add(name);
        else if (name === "client-secret") throw usageError(SECRET_ARGUMENT_MESSAGE);
        else if (!isFlag(name)) throw usageError(`Unknown option --${name.replace(/[^a-z-].*/s, "…")}.`);
        else if (value === undefined || value === "") throw usageError(`--${name} needs a value.`);
        else if (flags[name] !== undefined) throw usageError(`--${name} is given twice.`);
        else flags[name] = value;
    }
    return { flags, switches, positionals };
}

export const PROVIDERS = ["keycloak", "adfs", "okta", "oidc"] as const;
export type ProviderKind = (typeof PROVIDERS)[number];

/** AWS tools renew a session once 15 minutes remain, so they would renew a shorter session on almost every request. */
const MIN_DURATION_SECONDS = 20 * 60;
const MAX_DURATION_SECONDS = 12 * 3_600;

export interface ParsedRequest extends SessionRequest {
    readonly provider: SessionRequest["provider"] & { readonly kind: ProviderKind; readonly url: string };
}

/** Validates the flags, and builds the request for credentials. `endpoint` is a custom STS endpoint. */
export function buildRequest(
    { flags }: Pick<ParsedArgs, "flags">,
    endpoint: string | undefined,
): ParsedRequest {
    const { role, idp, region, user, scopes, "session-name": sessionName } = flags;
    const missing = (["provider", "url"] as const).filter((name) => flags[name] === undefined);
    if (missing.length > 0) throw usageError(`Missing: ${missing.map((name) => `--${name}`).join(" and ")}.`);
    const kind = PROVIDERS.find((name) => name === flags.provider);
    if (kind === undefined) throw usageError(`--provider must be one of ${PROVIDERS.join(", ")}.`);
    if (flags.url === undefined || !URL.canParse(flags.url)) throw usageError("--url must be a URL.");
    const seconds =
        flags.duration === undefined ? undefined : (tryParseDuration(flags.duration) ?? 0) / 1_000;
    if (seconds !== undefined && (seconds < MIN_DURATION_SECONDS || seconds > MAX_DURATION_SECONDS)) {
        throw usageError("--duration must be 20m to 12h: tools renew sessions once 15 minutes remain.");
    }
    // Called only to validate `--cache`, which is not part of the request.
    readCacheMode({ flags });
    const provider = {
        kind,
        url: new URL(flags.url).href,
        user,
        scopes,
        relyingParty: flags["relying-party"],
        clientId: flags["client-id"],
    };
    return {
        provider,
        role,
        idp,
        seconds,
        region,
        sessionName,
        endpoint: endpoint === "" ? undefined : endpoint,
    };
}

export function readCacheMode({ flags }: Pick<ParsedArgs, "flags">): CacheMode {
    return parseChoice("cache", flags.cache, ["keyring", "file"]);
}

function isFlag(name: string): name is Flag {
    return Object.hasOwn(FLAGS, name);
}

function isSwitch(name: string): name is Switch {
    return Object.hasOwn(SWITCHES, name);
}

/** Returns an optional flag's value. @throws SignInFailed if it is not one of the choices */
export function parseChoice<Name extends string>(
    flag: string,
    value: string | undefined,
    choices: readonly Name[],
): Name | undefined {
    const choice = choices.find((name) => name === value);
    if (value !== undefined && choice === undefined)
        throw usageError(`--${flag} must be ${choices.join(" or ")}.`);
    return choice;
}

export function usageError(problem: string): SignInFailed {
    return new SignInFailed("settings", problem, "See `portcullis credentials --help`.");
}
