/** Implements CliProfile: a profile in `~/.aws/config` that gets credentials from `portcullis credentials`. */
import { findChangedProperties } from "../../engine/changes";
import { isSameDuration } from "../../shared/duration";
import { PortcullisError } from "../../shared/errors";
import { findDriftedKeys } from "../../shared/files/drift";
import { fileNotWrittenError } from "../../shared/files/errors";
import { expandHome, locateFile, readProfileFile } from "../../shared/files/location";
import {
    putProfile,
    removeProfile,
    rewriteProfile,
    type ProfileRecord,
    type ProfileFile,
} from "../../shared/files/profile";
import { findWriteProblem } from "../../shared/files/writable";
import { isKnown } from "../../engine/inputs";
import type { CheckFailure, Context, PlannedInputs, ResourceType } from "../../engine/resource";
import { findQuotingProblem, formatCommandLine } from "./command-line";
import { checkProfile, profileSchema, type CliProfileInputs } from "./inputs";
import { checkCommandOnMachine } from "./machine";
import { findConfigFile, listOverridingKeys, refuseIfOverridden } from "./config-file";
import { findCliCommand, shortenPath } from "./command-path";
import { hashSettings, listCredentialKeys, openSection, pickOwned } from "./editor";
import { EMPTY_CONFIG, findSection, type LocatedSection } from "./section";
import { buildCredentialsFlags } from "./sign-in";
import { currentMachine } from "../../shared/files/find-program";

export interface CliProfileState extends CliProfileInputs {
    /** The file that contains the profile: `path`, or the default file at the time of creation. */
    readonly configFile: string;
    /** The command line that was written. */
    readonly credentialProcess: string;
    /** The SHA-256 of the written settings as last seen. Update and delete refuse if they have changed since. */
    readonly digest: string;
    /** The written keys that were edited by hand, and the keys that override them. */
    readonly driftedKeys: readonly string[];
    /** The text of an adopted profile, or a section with the user's replaced values. Destroy restores them. */
    readonly found?: string | undefined;
}

const UPDATABLE_INPUTS = [
    "roleArn",
    "providerArn",
    "signIn",
    "duration",
    "region",
    "askpass",
    "caFile",
    "cache",
    "command",
] as const satisfies readonly (keyof CliProfileInputs)[];

/** Manages the profile on the machine that runs the deployment. */
export const cliProfile: ResourceType<CliProfileInputs, CliProfileState, undefined> = {
    token: "aws:CliProfile",
    schema: profileSchema,

    check: checkProfile,

    onMachine: {
        findFailures: async (inputs) => [...(await checkFiles(inputs)), ...(await checkCommand(inputs))],
    },

    diff(state, inputs) {
        const replaces = findChangedProperties(state, inputs, ["path", "profile"]);
        const drifted = state.driftedKeys.length > 0 ? ["driftedKeys"] : [];
        const updated = findChangedProperties(state, inputs, UPDATABLE_INPUTS, { duration: isSameDuration });
        return {
            changed: [...replaces, ...updated, ...drifted],
            replaces,
            // Both paths may resolve to the same file, in which case the old profile would block the new one.
            deleteBeforeReplace: replaces.includes("path") && !replaces.includes("profile"),
        };
    },

    async create(inputs, context) {
        const file = inputs.path ?? findConfigFile(process.env);
        await refuseIfOverridden(inputs.profile, process.env);
        const settings = await checkAndBuildSettings(inputs, context);
        const target = toProfileFile(file, inputs.profile, settings);
        const record = await putProfile(target, inputs.adopt, context);
        const written = { ...target.replaced, ...record };
        return { id: `${file}#${inputs.profile}`, state: buildState(inputs, file, settings, written) };
    },

    async read(id, state) {
        const { profile } = state;
        const location = await locateFile(state.configFile);
        const text = await readProfileFile(location);
        const file = findSection(text ?? "", profile, location.path);
        if (file.section === undefined) return undefined;
        const settings = await buildSettings(state);
        const owned = pickOwned(file, settings);
        const drifted = [
            ...findDriftedKeys(settings, owned),
            ...listCredentialKeys(file),
            ...(await listOverridingKeys(profile, process.env)),
        ];
        const sortedKeys = [...new Set(drifted)].sort();
        return { id, state: { ...state, digest: hashSettings(file, owned), driftedKeys: sortedKeys } };
    },

    async update(_id, state, inputs, context) {
        await refuseIfOverridden(inputs.profile, process.env);
        const settings = await checkAndBuildSettings(inputs, context);
        const file = toProfileFile(state.configFile, inputs.profile, settings, state);
        const record = await rewriteProfile(file, state, context);
        return buildState(inputs, state.configFile, settings, { ...record, ...file.replaced });
    },

    delete: (_id, state, context) =>
        removeProfile(toProfileFile(state.configFile, state.profile, undefined, state), state, context),
};

/** The keys and values of the profile's section in the config file. */
type Settings = Readonly<Record<"credential_process", string> & Partial<Record<"region", string>>>;

async function checkFiles(inputs: PlannedInputs<CliProfileInputs>): Promise<readonly CheckFailure[]> {
    const { path, profile } = inputs;
    const file = path ?? findConfigFile(process.env);
    if (!isKnown<string>(file) || !isKnown<string>(profile)) return [];
    const reason = await findWriteProblem(file, (text = EMPTY_CONFIG, location) => {
        // Called only for its validation: it throws if the profile's section is duplicated or indented.
        findSection(text, profile, location.path);
        return refuseIfOverridden(profile, process.env);
    });
    return reason === undefined ? [] : [{ property: "path", reason }];
}

async function checkCommand(inputs: PlannedInputs<CliProfileInputs>): Promise<readonly CheckFailure[]> {
    const { askpass, caFile, signIn, command = await findCliCommand(process.cwd()) } = inputs;
    const secretFile = isKnown<CliProfileInputs["signIn"]>(signIn)
        ? signIn.oidc?.clientSecretFile
        : undefined;
    const expand = (path: unknown) =>
        typeof path === "string" && isKnown<string>(path) ? shortenPath(expandHome(path)) : undefined;
    const files = {
        askpass: expand(askpass),
        caFile: expand(caFile),
        "signIn.oidc.clientSecretFile": expand(secretFile),
    };
    const program = isKnown<readonly string[]>(command) ? command : [];
    return checkCommandOnMachine({ program, files }, currentMachine());
}

/** Builds the settings after checking the command again, since the project may have moved since the preview. */
async function checkAndBuildSettings(
    inputs: CliProfileInputs,
    { log }: Context<undefined>,
): Promise<Settings> {
    const [failure] = await checkCommand(inputs);
    if (failure !== undefined) {
        const { property, reason: problem } = failure;
        const remedy = "Then deploy again: nothing has been written.";
        throw new PortcullisError({ code: "InvalidInput", property, problem, remedy });
    }
    const settings = await buildSettings(inputs);
    const problem = findQuotingProblem(settings.credential_process);
    if (problem !== undefined) log?.(`The profile ${inputs.profile} ${problem}`);
    return settings;
}

async function buildSettings(inputs: CliProfileInputs): Promise<Settings> {
    const program = inputs.command ?? (await findCliCommand(process.cwd()));
    const credentialProcess = formatCommandLine([
        ...program,
        "credentials",
        ...buildCredentialsFlags(inputs),
    ]);
    return toSettings({ ...inputs, credentialProcess });
}

function toSettings({
    credentialProcess,
    region,
}: Pick<CliProfileState, "credentialProcess" | "region">): Settings {
    return { credential_process: credentialProcess, ...(region !== undefined && { region }) };
}

function buildState(
    inputs: CliProfileInputs,
    file: string,
    settings: Settings,
    written: ProfileRecord,
): CliProfileState {
    const { credential_process: credentialProcess } = settings;
    return { ...inputs, configFile: file, credentialProcess, ...written, driftedKeys: [] };
}

/**
 * @param settings undefined to remove the profile
 * @returns the file. Once it was opened, `replaced` has the user's values that the settings replace.
 */
function toProfileFile(
    path: string,
    profile: string,
    settings: Settings | undefined,
    state?: CliProfileState,
): ProfileFile & { readonly replaced: Pick<ProfileRecord, "found"> } {
    const replaced: { found?: string } = {};
    return {
        path,
        profile,
        replaced,
        empty: EMPTY_CONFIG,
        open(text, location) {
            const file = findSection(text, profile, location.path);
            if (settings !== undefined && state !== undefined) refuseOtherCredentials(file, path);
            const editor = openSection(
                file,
                settings ?? {},
                state && { ...state, settings: toSettings(state) },
            );
            if (editor.found !== undefined) replaced.found = editor.found;
            return editor;
        },
    };
}

function refuseOtherCredentials(file: LocatedSection, path: string): void {
    const keys = listCredentialKeys(file);
    if (keys.length === 0) return;
    throw fileNotWrittenError(
        `The profile ${JSON.stringify(file.profile)} in ${path} also has ${keys.join(", ")}, which tools would use instead of its sign-in`,
        "Move those settings to another profile.",
    );
}
