/** Loads the CloudHSM settings and credentials from a private file, never from Pulumi inputs or configuration. */
import type { KeyObject } from "node:crypto";
import { statSync } from "node:fs";
import { homedir } from "node:os";
import { z } from "zod";
import { PortcullisError } from "../shared/errors";
import { readFileText } from "../shared/input/file-text";
import { parseJson } from "../shared/input/json";
import { readPrivateKey } from "../pki/x509/keys";
import type { ReadConfig } from "../engine/serve";
import { readAdoptedClusterId } from "../shared/settings/adopted-cluster";
import { resolveSettingPath, readSettingFile } from "../shared/settings/files";
import { rejectSetting } from "../shared/settings/reject";
import type { FileSources, NamedSetting } from "../shared/settings/sources";
import { shellQuote } from "../shared/text/shell-quote";
import { openAnonymousSession, openSession, type CliOptions } from "./cli/session";
import { isSameUser } from "./names";
import { openExchange, type Exchange } from "./exchange/exchange";
import { isBucket } from "./exchange/shared-bucket";
import type { AnonymousSession, HsmLogin, HsmSession } from "./session";

export const SETTINGS_FILE_VARIABLE = "PORTCULLIS_CLOUDHSM";
/** A stack config key that must not be set: Pulumi would expose its passwords in the program's environment. */
export const CONFIG_KEY = "portcullis:cloudhsm";

const settingsSchema = z.strictObject({
    /** The path of the CloudHSM CLI. */
    command: z.string().min(1).optional(),
    username: z.string().min(1).optional(),
    password: z.string().min(1).optional(),
    /** New passwords by user name. Their length is checked here, before approvers sign an operation that would fail. */
    newPasswords: z.record(z.string(), z.string().min(8).max(32)).optional(),
    /** A PEM file with the administrator's private quorum key. QuorumPolicy registers the key with the HSMs. */
    quorumKeyFile: z.string().min(1).optional(),
    /** The folder or `s3://bucket/prefix` (the "exchange") through which approvers receive and sign quorum tokens. */
    rendezvous: z.string().min(1).optional(),
    /** A file that receives the CLI's output, for bug reports. */
    transcript: z.string().min(1).optional(),
});
type Settings = z.output<typeof settingsSchema>;
const EXAMPLE = '{ "username": "admin", "password": "…" }';

/** The resources' access to a cluster. Each function throws `InvalidConfiguration` if its setting is missing. */
export interface HsmAccess {
    /** The CLI's path, if it is not the default. */
    readonly command?: string | undefined;
    /** Returns the name of the configured administrator. */
    readonly username: () => string;
    /** Logs in, by default as the administrator. Once that login is refused, later calls rethrow without retrying. */
    readonly open: (cluster: string, login?: HsmLogin) => Promise<HsmSession>;
    /** Starts a session without a login. The timeout applies to each response of the CLI. */
    readonly openAnonymous: (cluster: string, timeoutMs?: number) => Promise<AnonymousSession>;
    /** Set by the user to accept the cluster with this HSM serial number, even if the stack recorded another. */
    readonly adoptedSerial?: string | undefined;
    readonly getNewPassword: (username: string) => string;
    readonly openExchange: () => Exchange;
    /** Returns the administrator's private quorum key, if one is configured. */
    readonly quorumKey: () => KeyObject | undefined;
}

/**
 * Reads the settings file. A missing setting is only an error once it is used. Errors never quote a value.
 * @throws PortcullisError `InvalidConfiguration` if the file is unreadable or not private, or `CONFIG_KEY` is set
 */
export function connectHsm(
    config: ReadConfig,
    environment: Readonly<Record<string, string | undefined>> = process.env,
): HsmAccess {
    const sources: FileSources = { home: homedir(), readFile: readFileText };
    rejectStackConfig(config(CONFIG_KEY));
    const path = environment[SETTINGS_FILE_VARIABLE]?.trim() ?? "";
    const settings: Settings =
        path === ""
            ? {}
            : parseSettings(readSecretFile({ name: SETTINGS_FILE_VARIABLE, value: path }, sources), path);
    const throwMissing = (name: string, description: string): never =>
        rejectSetting(
            name,
            `Missing setting: ${description}. Nothing was changed.`,
            path === ""
                ? `Write the settings (${EXAMPLE}) to a file that only you can read, and set its path in the environment: export ${SETTINGS_FILE_VARIABLE}=FILE.`
                : `Set \`${name}\` in the file ${path} that ${SETTINGS_FILE_VARIABLE} names.`,
        );
    const requireSetting = (name: "username" | "password" | "rendezvous", description: string): string =>
        settings[name] ?? throwMissing(name, description);
    const username = (): string => requireSetting("username", "the administrator who logs in to the HSMs");
    const cliOptions = (clusterId: string): CliOptions => ({
        ...(settings.command !== undefined && { command: [settings.command] }),
        clusterId,
        ...(settings.transcript !== undefined && {
            transcript: resolveSettingPath({ name: "transcript", value: settings.transcript }, sources.home),
        }),
    });
    // Failed logins by cluster. Retrying for each operation could reach five failures, which locks the user out.
    const loginErrors = new Map<string, PortcullisError>();
    return {
        command: settings.command,
        username,
        open: async (cluster, login) => {
            const earlierError = login === undefined ? loginErrors.get(cluster) : undefined;
            if (earlierError !== undefined) throw earlierError;
            const adminLogin = (): HsmLogin => ({
                username: username(),
                role: "admin",
                password: requireSetting("password", `the password of ${username()}`),
            });
            try {
                return await openSession({ ...cliOptions(cluster), login: login ?? adminLogin() });
            } catch (error) {
                const isRefusal = error instanceof PortcullisError && error.code === "ServiceError";
                if (isRefusal && login === undefined) loginErrors.set(cluster, error);
                throw error;
            }
        },
        openAnonymous: (cluster, timeoutMs) => openAnonymousSession({ ...cliOptions(cluster), timeoutMs }),
        adoptedSerial: readAdoptedClusterId(environment),
        getNewPassword: (name) => {
            const passwords = Object.entries(settings.newPasswords ?? {});
            const entry = passwords.find(([user]) => isSameUser(user, name));
            if (entry?.[1].includes(":") === true)
                rejectSetting(
                    `newPasswords.${name}`,
                    `The new password of ${name} has a colon, which CloudHSM forbids. Nothing was changed.`,
                    `Choose another password in the file ${path} that ${SETTINGS_FILE_VARIABLE} names.`,
                );
            return entry?.[1] ?? throwMissing(`newPasswords.${name}`, `the new password of ${name}`);
        },
        openExchange: () => {
            const name = "rendezvous";
            const description = "the folder or bucket that approvers watch for tokens";
            const value = requireSetting(name, description);
            return openExchange(isBucket(value) ? value : resolveSettingPath({ name, value }, sources.home));
        },
        quorumKey: () => {
            const { quorumKeyFile: value } = settings;
            if (value === undefined) return undefined;
            return readPrivateKey(readSecretFile({ name: "quorumKeyFile", value }, sources), "quorumKeyFile");
        },
    };
}

/** Reads a file, and refuses it if other users of this machine can access it. */
function readSecretFile(setting: NamedSetting, sources: FileSources): string {
    const text = readSettingFile(setting, sources);
    const path = resolveSettingPath(setting, sources.home);
    const mode = statSync(path).mode & 0o777;
    // Windows has no file modes; there, a user's folder is private by default.
    if ((mode & 0o077) === 0 || process.geteuid === undefined) return text;
    return rejectSetting(
        setting.name,
        `The file ${path}, set by ${setting.name}, contains secrets, and other users of this machine can access it (mode ${mode.toString(8)}). Nothing was changed.`,
        `Restrict access (chmod 600 ${shellQuote(path)}), and replace the secrets if others may have read them.`,
    );
}

function rejectStackConfig(text: string | undefined): void {
    if (text === undefined) return;
    rejectSetting(
        CONFIG_KEY,
        `The stack's configuration contains ${CONFIG_KEY}, which Pulumi passes in the environment to the program and every process that it starts. Nothing was changed.`,
        `Move the settings to a file that only you can read, set ${SETTINGS_FILE_VARIABLE} to its path, run \`pulumi config rm ${CONFIG_KEY}\`, and change the passwords that were in it.`,
    );
}

function parseSettings(text: string, path: string): Settings {
    const remedy = `Use a JSON object with the keys ${Object.keys(settingsSchema.shape).join(", ")}. All values are strings, except newPasswords: an object of usernames and their passwords, 8 to 32 characters each.`;
    const settings = settingsSchema.safeParse(
        parseJson(text, `The file ${path} that ${SETTINGS_FILE_VARIABLE} names`, { hideKeys: true, remedy }),
    );
    if (settings.success) return settings.data;
    // Report only the path: most values are secret, and an unknown key could be a misplaced password.
    const issuePath = settings.error.issues[0]?.path.join(".") ?? "";
    return rejectSetting(
        SETTINGS_FILE_VARIABLE,
        `The file ${path} that ${SETTINGS_FILE_VARIABLE} names does not contain valid CloudHSM settings${issuePath === "" ? "" : ` (see ${issuePath})`}. Nothing was changed.`,
        remedy,
    );
}
