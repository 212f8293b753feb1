/** Defines the settings that the OUTSCALE client needs for an account, and the sources that they come from. */
import { homedir } from "node:os";
import { sep } from "node:path";
import type { FileSources, NamedSetting } from "../../shared/settings/sources";
import type { ClientCertificate } from "../api/identity";

/** The location and credentials of an account. */
export interface OutscaleSettings {
    readonly accessKey: string;
    readonly secretKey: string;
    /**
     * The name of the setting that supplied `accessKey`, for messages: `OSC_ACCESS_KEY`, or
     * `access_key of profile "ops" in …`.
     */
    readonly accessKeyName?: string;
    /** For example `eu-west-2`. */
    readonly region: string;
    /** Base URL, ending in `/api/v1`. */
    readonly endpoint: string;
    /** CA certificates to trust for the endpoint, instead of the system's. */
    readonly caPem?: string;
    /** The client certificate to present with every call. */
    readonly certificate?: ClientCertificate;
    /** The name of the profile that was read from OUTSCALE's configuration file, if any. */
    readonly profile?: string;
}

/** An account's region and endpoint, which can be resolved without credentials. */
export interface AccountLocation {
    /** The region, with the name of the setting that supplied it ("the default" if none did). */
    readonly region: NamedSetting;
    /** Base URL, ending in `/api/v1`. */
    readonly endpoint: string;
}

/** The names of the settings in the stack's configuration. */
export const STACK_SETTING_NAMES = [
    "accessKeyId",
    "secretKeyId",
    "region",
    "profile",
    "configFile",
    "endpoint",
    "caFile",
    "x509CertPath",
    "x509KeyPath",
] as const;

/** Settings from the stack's configuration, or from a command's flags. An empty string counts as unset. */
export type ArgumentSettings = {
    readonly [Name in (typeof STACK_SETTING_NAMES)[number]]?: string | undefined;
} & {
    /** The profile to use if none is named, whatever octl has marked. Unlike `profile`, it comes after the environment. */
    readonly defaultProfile?: string | undefined;
};

/** Everything that settings are resolved from. */
export interface SettingSources extends FileSources {
    readonly arguments: ArgumentSettings;
    readonly environment: Readonly<Record<string, string | undefined>>;
}

/** Completes "key from …". The home directory is left out, because previews are posted to pull requests. */
export function describeKeySource({ accessKeyName }: OutscaleSettings): string | undefined {
    if (accessKeyName === "accessKeyId") return "the setting accessKeyId";
    return accessKeyName?.replace(/^access_key of /, "").replace(` in ${homedir()}${sep}`, ` in ~${sep}`);
}
