/** Finds and parses an OUTSCALE profile in `~/.osc/config.json` or the older `~/.osc_sdk/config.json`. */
import { join } from "node:path";
import { z } from "zod";
import { mapValues } from "../../shared/group-by";
import { parseJson } from "../../shared/input/json";
import { InputRefused, LIMITS } from "../../shared/input/limits";
import { joinNamesTruncated } from "../../shared/text/join-names";
import { resolveSettingPath, readOptionalFile, readSettingFile } from "../../shared/settings/files";
import { rejectSetting } from "../../shared/settings/reject";
import type { NamedSetting } from "../../shared/settings/sources";
import { readNonBlank, readProfileLayer, type Layer } from "./layers";
import type { SettingSources } from "./settings";

/** The result of looking for a profile, with the details that error messages need. */
export interface ProfileSearch {
    readonly profileName: string;
    /** The profile's settings, or undefined if no file has the profile. */
    readonly layer: Layer | undefined;
    /**
     * The path of the file that has the profile. If no file has it, the last searched file that exists. If no file
     * exists, the default path.
     */
    readonly file: string;
    /** The explanation to show if no source supplies an access key. Undefined if no profile file exists. */
    readonly missingKeysReason: string | undefined;
    /** The names of all profiles in the searched files. */
    readonly existingNames: readonly string[];
}

interface ProfileFile {
    readonly path: string;
    readonly exists: boolean;
    readonly profiles: ReadonlyMap<string, unknown>;
    /** Whether the file has `access_key` or `secret_key` at the top level, outside any profile. */
    readonly hasTopLevelKeys: boolean;
}

/** The profiles with `"default": true`, which `octl profile use` writes. */
export interface ProfileMarks {
    readonly path: string;
    readonly names: readonly [string, ...string[]];
}

const markSchema = z.object({ default: z.literal(true) });

/** Returns undefined if no profile is marked, or if one is named. Like octl, it ignores the older file. */
export function findProfileMarks(sources: SettingSources): ProfileMarks | undefined {
    if (readProfileSetting(sources) !== undefined) return undefined;
    const file = listProfileFiles(sources, "default")[0]?.();
    if (file === undefined) return undefined;
    const [first, ...others] = [...file.profiles]
        .filter(([, profile]) => markSchema.safeParse(profile).success)
        .map(([name]) => name);
    return first === undefined ? undefined : { path: file.path, names: [first, ...others] };
}

function readProfileSetting({ arguments: args, environment }: SettingSources): NamedSetting | undefined {
    return readNonBlank("profile", args.profile) ?? readNonBlank("OSC_PROFILE", environment.OSC_PROFILE);
}

/**
 * Finds the profile named by the argument `profile` or by OSC_PROFILE, else `defaultName`. Searches the file named by
 * `configFile` or OSC_CONFIG_FILE. If neither is set, searches the two default files. The first file that has the
 * profile wins; files are never merged.
 */
export function findProfile(sources: SettingSources, defaultName: string): ProfileSearch {
    const profileSetting = readProfileSetting(sources);
    const profileName = profileSetting?.value ?? defaultName;
    const searchedPaths: string[] = [];
    const existingNames: string[] = [];
    let lastExistingFile: ProfileFile | undefined;
    for (const loadFile of listProfileFiles(sources, profileName)) {
        const file = loadFile();
        searchedPaths.push(file.path);
        if (file.exists) lastExistingFile = file;
        for (const [name, value] of file.profiles) if (typeof value === "object") existingNames.push(name);
        const profile = file.profiles.get(profileName);
        if (profile === undefined) continue;
        const label = `profile "${profileName}" in ${file.path}`;
        return {
            profileName,
            layer: readProfileLayer(parseProfileValues(profile, label), label),
            file: file.path,
            missingKeysReason: `${label} has neither access_key nor secret_key${hasLogin(profile) ? ", and a login and password are not enough" : ""}`,
            existingNames,
        };
    }
    if (profileSetting !== undefined) {
        const quotedNames = [...new Set(existingNames)].map((name) => `"${name}"`);
        const names = joinNamesTruncated(quotedNames, 10);
        rejectSetting(
            profileSetting.name,
            `There is no profile "${profileName}" (from ${profileSetting.name}) in ${searchedPaths.join(" or ")}.`,
            names === ""
                ? `Add it there, or remove ${profileSetting.name}. No profile exists yet.`
                : `Use one that exists (${names}), or add it there.`,
        );
    }
    return {
        profileName,
        layer: undefined,
        file: lastExistingFile?.path ?? "~/.osc/config.json",
        missingKeysReason: lastExistingFile && explainMissingProfile(lastExistingFile, profileName),
        existingNames,
    };
}

function explainMissingProfile({ path, hasTopLevelKeys }: ProfileFile, profileName: string): string {
    return hasTopLevelKeys
        ? `${path} has its keys outside of any profile, where no client reads them`
        : `${path} has no profile "${profileName}"`;
}

function hasLogin(profile: unknown): boolean {
    return typeof profile === "object" && profile !== null && "login" in profile;
}

/** Returns a loader for each file to search, so that a later file is only read if it is needed. */
function listProfileFiles(sources: SettingSources, profileName: string): readonly (() => ProfileFile)[] {
    const fileSetting =
        readNonBlank("configFile", sources.arguments.configFile) ??
        readNonBlank("OSC_CONFIG_FILE", sources.environment.OSC_CONFIG_FILE);
    if (fileSetting !== undefined) return [() => loadConfiguredFile(fileSetting, sources, profileName)];
    return [".osc", ".osc_sdk"].map((folder) => () => {
        const path = join(sources.home, folder, "config.json");
        const text = readOptionalFile(path, sources, LIMITS.settings);
        return text === undefined
            ? { path, exists: false, profiles: new Map<string, unknown>(), hasTopLevelKeys: false }
            : parseFile(path, text, path, profileName);
    });
}

function loadConfiguredFile(
    fileSetting: NamedSetting,
    sources: SettingSources,
    profileName: string,
): ProfileFile {
    const text = readSettingFile(fileSetting, sources, LIMITS.settings);
    return parseFile(resolveSettingPath(fileSetting, sources.home), text, fileSetting.name, profileName);
}

const FORMAT_REMEDY =
    'Use the form {"default": {"access_key": "…", "secret_key": "…", "region": "eu-west-2"}}.';

function parseFile(path: string, text: string, settingName: string, profileName: string): ProfileFile {
    const json = parseProfilesJson(path, text, settingName, profileName);
    const parsed = z.record(z.string(), z.unknown()).safeParse(json);
    if (!parsed.success) {
        const problem = `The profile file ${path} is not a JSON object of profiles.`;
        return rejectSetting(settingName, problem, FORMAT_REMEDY);
    }
    const { data } = parsed;
    const hasTopLevelKeys = typeof data.access_key === "string" || typeof data.secret_key === "string";
    return { path, exists: true, profiles: new Map(Object.entries(data)), hasTopLevelKeys };
}

function parseProfilesJson(path: string, text: string, settingName: string, profileName: string): unknown {
    try {
        // Duplicate JSON keys are an error only in the selected profile, because the other profiles are not used.
        const mayHaveDuplicateKeys = ([profile]: readonly unknown[]): boolean => profile !== profileName;
        return parseJson(text, `The profile file ${path}`, {
            remedy: FORMAT_REMEDY,
            mayRepeat: mayHaveDuplicateKeys,
        });
    } catch (error) {
        if (!(error instanceof InputRefused)) throw error;
        return rejectSetting(settingName, error.problem, error.remedy);
    }
}

const optionalString = z.string().nullish();
/** The profile fields that this package reads, as OUTSCALE's SDKs and osc-cli define them. Others are ignored. */
const profileSchema = z.object({
    access_key: optionalString,
    secret_key: optionalString,
    region: optionalString,
    region_name: optionalString,
    endpoint: optionalString,
    host: optionalString,
    ca_file: optionalString,
    x509_client_cert: optionalString,
    x509_client_cert_b64: optionalString,
    x509_client_key: optionalString,
    x509_client_key_b64: optionalString,
    endpoints: z.object({ api: optionalString }).nullish(),
    client_certificate: z.union([z.string(), z.tuple([z.string(), z.string()])]).nullish(),
    https: z.boolean().nullish(),
    protocol: optionalString,
});
type ProfileValues = z.output<typeof profileSchema>;

function parseProfileValues(profile: unknown, label: string): Readonly<Record<string, string | undefined>> {
    const parsed = profileSchema.safeParse(profile);
    if (!parsed.success) {
        const path = parsed.error.issues[0]?.path.join(".") ?? "";
        const name = path === "" ? label : `${path} of ${label}`;
        const remedy =
            'Write a profile as in {"access_key": "…", "secret_key": "…", "region": "eu-west-2", "https": true, "endpoints": {"api": "…"}}.';
        return rejectSetting(name, `The value of ${name} has the wrong type.`, remedy);
    }
    const { endpoints, client_certificate: _files, https, protocol, host, ...otherValues } = parsed.data;
    if (https === false || protocol?.toLowerCase() === "http") {
        const name = `${https === false ? "https" : "protocol"} of ${label}`;
        rejectSetting(name, `${name} disables TLS.`, "Remove it: calls are only made over HTTPS.");
    }
    const values = {
        ...otherValues,
        "endpoints.api": endpoints?.api,
        // osc-cli's `host` is only the domain, to which the service and the region are prepended.
        host: typeof host === "string" && host.trim() !== "" ? `api.{region}.${host.trim()}` : undefined,
        ...convertCliCertificate(parsed.data),
    };
    return mapValues(values, (value) => value ?? undefined);
}

/**
 * Converts osc-cli's `client_certificate` to the `x509_*` fields, unless one of those fields is already set.
 * `client_certificate` is either one file with both certificate and key, or a pair of files.
 */
function convertCliCertificate(values: ProfileValues): Readonly<Record<string, string | undefined>> {
    const { x509_client_cert, x509_client_cert_b64, x509_client_key, x509_client_key_b64 } = values;
    const x509Values = [x509_client_cert, x509_client_cert_b64, x509_client_key, x509_client_key_b64];
    const [certificate, key = certificate] = [values.client_certificate ?? []].flat();
    if (certificate === undefined || x509Values.some((value) => typeof value === "string")) return {};
    return { x509_client_cert: certificate, x509_client_key: key };
}
