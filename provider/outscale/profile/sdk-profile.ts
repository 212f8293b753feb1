/** Implements the SdkProfile resource: one profile in the local configuration file of OUTSCALE's clients. */
import { lstat } from "node:fs/promises";
import { homedir } from "node:os";
import { join } from "node:path";
import { findChangedProperties } from "../../engine/changes";
import { PortcullisError } from "../../shared/errors";
import { findDriftedKeys, type ProfileValue } from "../../shared/files/drift";
import { expandHome, locateFile, readProfileFile, type FileLocation } from "../../shared/files/location";
import { putProfile, removeProfile, rewriteProfile, type ProfileFile } from "../../shared/files/profile";
import { fileNotWrittenError } from "../../shared/files/errors";
import { readCompanion } from "../../shared/files/store";
import { findWriteProblem } from "../../shared/files/writable";
import { joinNames } from "../../shared/text/join-names";
import { checkInputs, isKnown } from "../../engine/inputs";
import type { Context, CreateResult, ResourceType } from "../../engine/resource";
import { withDefaultLocation } from "./default-location";
import { buildCertificateFile, findCertificateFileProblem, locateCertificateFile } from "./certificate-file";
import { openNewProfile, openWrittenProfile, pickWrittenKeys, type SdkProfileRecord } from "./editor";
import { isProfileValue } from "./owned-keys";
import {
    findOscCliKeys,
    listCertificateKeys,
    parseProfileContent,
    buildProfileValue,
    type ProfileContent,
} from "./formats";
import { sdkProfileSchema } from "./inputs";
import { EMPTY_PROFILE_FILE, locateProfile, getExistingProfile } from "./json-editing";
import { readStackSettings, loadAccountLocation } from "../settings";
import { toWarnings } from "../../shared/access/result";
import { nameArgument } from "../../shared/text/naming";
import { digestValue } from "../../shared/canonical-json";
import type { ClientCertificate } from "../api/identity";

export interface SdkProfileInputs extends ProfileContent {
    readonly profile: string;
    /** An absolute path, or `~/…` for the home directory of the user who runs the deployment. */
    readonly path: string;
    /** Written to a separate file next to the profile file. */
    readonly clientCertificate?: ClientCertificate | undefined;
    /** An existing file with the certificate and its key: an absolute path, or `~/…`. */
    readonly clientCertificateFile?: string | undefined;
    /** Whether to adopt an existing profile of this name: overwrite its keys, and restore them on destroy. */
    readonly adopt: boolean;
}

export interface SdkProfileState extends SdkProfileInputs, SdkProfileRecord {
    /** SHA-256 of the written keys as last seen in the file. Values that have changed since are not overwritten. */
    readonly digest: string;
    /** The profile's keys whose values in the file differ from what this resource wrote. */
    readonly driftedKeys: readonly string[];
}

const UPDATABLE_PROPERTIES = [
    "client",
    "accessKeyId",
    "secretKey",
    "region",
    "endpoint",
    "clientCertificate",
    "clientCertificateFile",
] as const;

/** Manages the keys that it writes in one profile, and leaves the rest of the file unchanged. */
export const sdkProfile: ResourceType<SdkProfileInputs, SdkProfileState, undefined> = {
    token: "outscale:SdkProfile",
    schema: sdkProfileSchema,

    check: (inputs) =>
        checkInputs(sdkProfileSchema, inputs, ({ clientCertificate, clientCertificateFile }) => {
            if (clientCertificate === undefined || clientCertificateFile === undefined) return [];
            const reason = `Cannot be combined with ${nameArgument("clientCertificate")}. Remove one of them.`;
            return [{ property: "clientCertificateFile", reason }];
        }),

    // These steps depend on the files of the machine that runs the deployment, unlike `check`.
    onMachine: {
        applyDefaults: (inputs, lastInputs, config) =>
            withDefaultLocation(inputs, lastInputs, (previous) =>
                loadAccountLocation(readStackSettings(config), previous),
            ),

        async findFailures({ path, profile, clientCertificateFile: file }) {
            const reasons = {
                path:
                    isKnown<string>(path) && isKnown<string>(profile)
                        ? await findProfileProblem(path, profile)
                        : undefined,
                clientCertificateFile:
                    typeof file === "string" ? await findCertificateFileProblem(file) : undefined,
            };
            return Object.entries(reasons).flatMap(([property, reason]) =>
                reason === undefined ? [] : { property, reason },
            );
        },
    },

    diff(state, inputs) {
        const replaces = findChangedProperties(state, inputs, ["path", "profile"]);
        const drifted = state.driftedKeys.length > 0 ? ["driftedKeys"] : [];
        return {
            changed: [...replaces, ...findChangedProperties(state, inputs, UPDATABLE_PROPERTIES), ...drifted],
            replaces,
            // The old and new paths may resolve to the same file, where the two profiles would conflict.
            deleteBeforeReplace: replaces.includes("path") && !replaces.includes("profile"),
        };
    },

    async create(inputs, context) {
        await refuseHidingLegacyFile(await locateFile(inputs.path));
        const saved = await putProfile(toProfileFile(inputs), inputs.adopt, context);
        await warnAboutMixedFormats(inputs, context);
        const adoption = saved.found !== undefined && { keepsOtherKeys: true as const };
        return {
            id: `${inputs.path}#${inputs.profile}`,
            state: { ...inputs, ...saved, ...adoption, driftedKeys: [] },
        };
    },

    prepareImport: importProfile,

    async read(id, state) {
        const location = await locateFile(state.path);
        const text = await readProfileFile(location);
        if (text === undefined) return undefined;
        const existing = getExistingProfile(locateProfile(text, state.profile, location.path));
        if (existing === undefined) return undefined;
        const { value, companions } = renderProfile(state, location);
        const areCertificateFilesIntact = await Promise.all(
            companions.map(async (companion) => (await readCompanion(companion)) === companion.content),
        );
        const owned = pickWrittenKeys(existing.value, value);
        const changedKeys = findDriftedKeys(value, owned);
        const certificateDrift = areCertificateFilesIntact.includes(false)
            ? listCertificateKeys(state.client)
            : [];
        const drifted = [...new Set([...changedKeys, ...certificateDrift])].sort();
        return { id, state: { ...state, digest: digestValue(owned), driftedKeys: drifted } };
    },

    async update(_id, state, inputs, context) {
        const saved = await rewriteProfile(toProfileFile(inputs, state), state, context);
        await warnAboutMixedFormats(inputs, context);
        return {
            ...inputs,
            ...saved,
            ...(state.keepsOtherKeys && { keepsOtherKeys: true }),
            driftedKeys: [],
        };
    },

    async delete(_id, state, context) {
        await removeProfile(toProfileFile(state, state), state, context);
        const remainder = await readProfile(state);
        if (remainder.default !== true || "access_key" in remainder) return;
        context.log?.(
            toWarnings([
                `The profile ${JSON.stringify(state.profile)} in ${state.path} has no access key now, and is still octl's default. Choose another with \`octl profile use <name>\`.`,
            ]),
        );
    },
};

async function readProfile({ path, profile }: SdkProfileInputs): Promise<ProfileValue> {
    const location = await locateFile(path);
    const text = (await readProfileFile(location)) ?? EMPTY_PROFILE_FILE;
    const value = getExistingProfile(locateProfile(text, profile, location.path))?.value;
    return isProfileValue(value) ? value : {};
}

async function warnAboutMixedFormats(inputs: SdkProfileInputs, { log }: Context<undefined>): Promise<void> {
    const keys = findOscCliKeys(await readProfile(inputs));
    if (keys.length === 0) return;
    log?.(
        toWarnings([
            `The profile ${JSON.stringify(inputs.profile)} in ${inputs.path} also has ${joinNames(keys.map((key) => `"${key}"`))}, on which osc-sdk-python fails. If you use osc-sdk-python, remove that from the file.`,
        ]),
    );
}

/** Imports a profile by `<file>#<profile>`, for example `~/.osc/config.json#default`. */
async function importProfile(id: string): Promise<CreateResult<SdkProfileState>> {
    const [, path, profile] = /^(.+)#([^#]+)$/s.exec(id) ?? [];
    if (path === undefined || profile === undefined) {
        throw importError(
            `The id ${JSON.stringify(id)} does not name a file and a profile.`,
            "Use the form ~/.osc/config.json#default.",
        );
    }
    const location = await locateFile(path);
    const text = await readProfileFile(location);
    if (text === undefined) throw importError(`There is no profile file at ${path}.`, "Correct the id.");
    const value = getExistingProfile(locateProfile(text, profile, location.path))?.value;
    const content = parseProfileContent(value);
    if (value === undefined || content === undefined) {
        throw importError(
            `${location.path} has no profile ${JSON.stringify(profile)} with an access key, its secret and a region.`,
            "Correct the name after # in the id, or complete the profile.",
        );
    }
    const digest = digestValue(value);
    return { id, state: { ...content, path, profile, adopt: false, digest, driftedKeys: [] } };
}

function importError(problem: string, remedy: string): PortcullisError {
    return new PortcullisError({ code: "InvalidInput", problem, remedy });
}

/** Returns the reason why the profile cannot be written on this machine, if any. Writes nothing. */
function findProfileProblem(path: string, profile: string): Promise<string | undefined> {
    return findWriteProblem(path, async (text, location) => {
        if (text === undefined) await refuseHidingLegacyFile(location);
        else locateProfile(text, profile, location.path);
    });
}

/** Adapts the profile to the shared code that edits profile files. A "companion" is a file next to the profile file. */
function toProfileFile(inputs: SdkProfileInputs, state?: SdkProfileState): ProfileFile {
    const { path, profile } = inputs;
    return {
        path,
        profile,
        empty: EMPTY_PROFILE_FILE,
        open(text, location) {
            const file = locateProfile(text, profile, location.path);
            const { value } = renderProfile(inputs, location);
            return state === undefined
                ? openNewProfile(file, value, inputs.adopt)
                : openWrittenProfile(file, value, renderProfile(state, location).value, state);
        },
        companions: (location) => renderProfile(inputs, location).companions,
        allCompanions: (location) => [locateCertificateFile(location, profile)],
    };
}

function renderProfile(inputs: SdkProfileInputs, location: FileLocation) {
    const { clientCertificate: pair, clientCertificateFile: file } = inputs;
    if (pair !== undefined) {
        const certificateFile = buildCertificateFile(location, inputs.profile, pair);
        return { value: buildProfileValue(inputs, certificateFile.path), companions: [certificateFile] };
    }
    // No client expands `~`, so write the absolute path.
    return { value: buildProfileValue(inputs, file && expandHome(file)), companions: [] };
}

/** Refuses to create `~/.osc/config.json` if osc-cli would then ignore an existing `~/.osc_sdk/config.json`. */
async function refuseHidingLegacyFile({ path, exists }: FileLocation): Promise<void> {
    const legacyPath = join(homedir(), ".osc_sdk", "config.json");
    if (exists || path !== join(homedir(), ".osc", "config.json")) return;
    const legacyFileExists = await lstat(legacyPath).then(
        () => true,
        () => false,
    );
    if (!legacyFileExists) return;
    throw fileNotWrittenError(
        `${path} does not exist yet, and creating it would hide ${legacyPath} from osc-cli, which only reads the first of the two that exists`,
        `Use the older file (${nameArgument("path")}: ~/.osc_sdk/config.json), or move it to the new location first.`,
    );
}
