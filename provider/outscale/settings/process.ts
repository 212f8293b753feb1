/** Resolves OUTSCALE settings with this process's environment, home directory and file system. */
import { homedir } from "node:os";
import { readFileText } from "../../shared/input/file-text";
import type { ReadConfig } from "../../engine/resource";
import { tryOrUndefined } from "../../shared/errors";
import { findProfileMarks } from "./profiles";
import { listProfileCandidates, resolveDefaultProfile, resolveLocation, resolveSettings } from "./resolve";
import {
    STACK_SETTING_NAMES,
    type AccountLocation,
    type ArgumentSettings,
    type OutscaleSettings,
    type SettingSources,
} from "./settings";
import { findSettingsWarnings } from "./warnings";

/** Not a setting of users: the provider adds it to the configuration. */
const DEFAULT_PROFILE_KEY = "outscale:__defaultProfile";

/** Reads the `outscale:*` settings from the stack's configuration. */
export function readStackSettings(config: ReadConfig): ArgumentSettings {
    const settings = Object.fromEntries(
        STACK_SETTING_NAMES.map((name) => [name, config(`outscale:${name}`)]),
    );
    return { ...settings, defaultProfile: config(DEFAULT_PROFILE_KEY) };
}

export function withDefaultProfile(config: ReadConfig, profile: string | undefined): ReadConfig {
    return (key) => (key === DEFAULT_PROFILE_KEY ? profile : config(key));
}

/** Checks whether octl's mark applies. An unreadable profile file is reported once its settings are needed. */
export function hasProfileMarks(args: ArgumentSettings): boolean {
    return tryOrUndefined(() => findProfileMarks(buildSources(args))) !== undefined;
}

export function loadDefaultProfile(args: ArgumentSettings): string {
    return resolveDefaultProfile(buildSources(args));
}

export function loadProfileCandidates(
    args: ArgumentSettings,
    recorded: readonly string[],
): readonly string[] {
    return listProfileCandidates(buildSources(args), recorded);
}

/** Resolves all settings: from `args` first, then from the environment and the profile files. */
export function loadSettings(args: ArgumentSettings = {}): OutscaleSettings {
    return resolveSettings(buildSources(args));
}

/** Resolves only the region and the endpoint, which needs no credentials. */
export function loadAccountLocation(
    args: ArgumentSettings = {},
    previous?: Parameters<typeof resolveLocation>[1],
): AccountLocation {
    return resolveLocation(buildSources(args), previous);
}

/** Returns a warning for each problem in the settings that a preview can detect without an API call. */
export function collectSettingsWarnings(config: ReadConfig): readonly string[] {
    return findSettingsWarnings(buildSources(readStackSettings(config)));
}

function buildSources(args: ArgumentSettings): SettingSources {
    return { arguments: args, environment: process.env, home: homedir(), readFile: readFileText };
}
