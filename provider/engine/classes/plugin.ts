/** Chooses which provider serves a resource: the dynamic provider, or the plugin `pulumi-resource-portcullis`. */
import * as pulumi from "@pulumi/pulumi";
import { toDynamicType, PACKAGE } from "../engine-names";
import { PortcullisError } from "../../shared/errors";
import { PLUGIN_SETTINGS } from "../plugin-settings";
import { getProviderPackage } from "./internals";

/** The setting that enables the plugin. `portcullis plugin` writes it into Pulumi.yaml. */
export const PLUGIN_SETTING = `${PACKAGE}:plugin`;

let isInsidePlugin = false;

/** Marks this process as the plugin, so that the children of its components use the plugin too. */
export function markPluginProcess(): void {
    isInsidePlugin = true;
}

/** Returns whether this process is the plugin, which constructs components for programs in other languages. */
export function isPluginProcess(): boolean {
    return isInsidePlugin;
}

/**
 * Returns whether the program uses the plugin.
 * @throws PortcullisError `InvalidInput` for a malformed setting, since a guess could switch every resource's provider
 */
export function usesPlugin(): boolean {
    return isInsidePlugin || cachePerRun(pluginSettingCache, readPluginSetting);
}

function readPluginSetting(): boolean {
    const value = pulumi.runtime.getConfig(PLUGIN_SETTING) ?? "false";
    if (value === "true" || value === "false") return value === "true";
    throw new PortcullisError({
        code: "InvalidInput",
        property: PLUGIN_SETTING,
        problem: `Invalid value ${JSON.stringify(value)} for ${PLUGIN_SETTING} in the configuration.`,
        remedy: "Use true or false.",
    });
}

/** Reads a stack setting such as `outscale:region`. Its plugin equivalent (`portcullis:region`) has priority. */
export function readStackSetting(key: string): string | undefined {
    const [pluginSettingName] =
        Object.entries(PLUGIN_SETTINGS).find(([, setting]) => setting.key === key) ?? [];
    const pluginValue =
        pluginSettingName === undefined
            ? undefined
            : pulumi.runtime.getConfig(`${PACKAGE}:${pluginSettingName}`);
    return pluginValue ?? pulumi.runtime.getConfig(key);
}

/** The property in which this package's `Provider` class stores its dynamic provider. Unset if the plugin is used. */
export const DYNAMIC_PROVIDER = Symbol.for("pulumi-portcullis.dynamicProvider");

/**
 * Chooses a resource's provider. An explicit or inherited `Provider` overrides the project's plugin setting. A resource
 * has one type under the plugin and another under the dynamic provider. The returned options alias the unused type, so
 * that switching between the two replaces nothing.
 */
export function chooseProvider(
    token: string,
    { provider, parent }: pulumi.CustomResourceOptions,
): { readonly isPlugin: boolean; readonly options: pulumi.CustomResourceOptions } {
    const type = `${PACKAGE}:${token}`;
    const explicitProvider =
        provider && getProviderPackage(provider) === PACKAGE ? provider : parent?.getProvider(type);
    const dynamicProvider =
        explicitProvider &&
        (Reflect.get(explicitProvider, DYNAMIC_PROVIDER) as pulumi.ProviderResource | undefined);
    if (dynamicProvider !== undefined)
        return { isPlugin: false, options: { aliases: [{ type }], provider: dynamicProvider } };
    if (explicitProvider === undefined && !usesPlugin())
        return { isPlugin: false, options: { aliases: [{ type }] } };
    const selected = explicitProvider ?? cachePerRun(providerCache, createSettingsProvider);
    const aliases = [{ type: toDynamicType(token) }];
    return { isPlugin: true, options: { aliases, ...(selected !== undefined && { provider: selected }) } };
}

class PluginProvider extends pulumi.ProviderResource {}

/** A cache per program run, keyed by the root stack resource. One Automation API process can have many runs. */
type RunCache<T> = WeakMap<pulumi.Resource, { readonly value: T }>;
const pluginSettingCache: RunCache<boolean> = new WeakMap();
const providerCache: RunCache<pulumi.ProviderResource | undefined> = new WeakMap();

/** Computes a value once per run. Pulumi parses the entire configuration on each read, which slows large programs. */
function cachePerRun<T>(cache: RunCache<T>, compute: () => T): T {
    const stack = pulumi.runtime.getStackResource();
    if (stack === undefined) return compute();
    const entry = cache.get(stack) ?? { value: compute() };
    cache.set(stack, entry);
    return entry.value;
}

/**
 * Creates a provider that forwards `outscale:…` settings, since Pulumi only passes `portcullis:…` settings to the
 * plugin. Returns undefined if there is nothing to forward: Pulumi's default provider is then enough.
 */
function createSettingsProvider(): pulumi.ProviderResource | undefined {
    const settings = Object.entries(PLUGIN_SETTINGS);
    const hasSettingsToForward = settings.some(
        ([name, { key }]) => key !== `${PACKAGE}:${name}` && (pulumi.runtime.getConfig(key) ?? "") !== "",
    );
    if (!hasSettingsToForward || pulumi.runtime.getStackResource() === undefined) return undefined;
    const inputs = settings.flatMap(([name, { key }]): [string, pulumi.Output<string>][] => {
        const value = readStackSetting(key);
        return value === undefined ? [] : [[name, pulumi.secret(value)]];
    });
    return new PluginProvider(PACKAGE, PACKAGE, Object.fromEntries(inputs));
}
