/** Chooses which provider serves a resource: the dynamic provider, or the plugin `pulumi-resource-portcullis`. */
import * as pulumi from "@pulumi/pulumi";
import {
    DYNAMIC_PACKAGE,
    toDynamicType,
    PACKAGE,
    PROVIDER_NAME_SETTING,
    STACK_PROVIDER_NAME,
} from "../engine-names";
import { PortcullisError } from "../../shared/errors";
import { PLUGIN_SETTINGS } from "../plugin-settings";
import { tryParseJson } from "../../shared/json";
import {
    assertDynamicHost,
    chooseLookup,
    inspectInstallation,
    refuseOlderCopy,
    type Installation,
} from "../installation/lookup";
import { providerSource } from "../installation/provider-source";
import { oncePerRun } from "./engine";
import { findOutermost, getMocks, getProviderPackage, isProgramProcess } from "./internals";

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
    return isInsidePlugin || getPluginSetting();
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
 * that switching between the two replaces nothing. `source` is the dynamic provider's code, and absent under the plugin.
 * @throws PortcullisError `InvalidConfiguration` if the project has no copy of this package that can serve the resource
 */
export function chooseProvider(
    token: string,
    name: string,
    { provider, parent }: pulumi.CustomResourceOptions,
): { readonly source?: string; readonly options: pulumi.CustomResourceOptions } {
    const type = `${PACKAGE}:${token}`;
    const explicitProvider =
        provider && getProviderPackage(provider) === PACKAGE ? provider : parent?.getProvider(type);
    const dynamicProvider =
        explicitProvider &&
        (Reflect.get(explicitProvider, DYNAMIC_PROVIDER) as pulumi.ProviderResource | undefined);
    const installation = getInstallation();
    if (dynamicProvider === undefined && (explicitProvider !== undefined || usesPlugin())) {
        if (installation !== undefined) refuseOlderCopy(installation, true);
        const selected = explicitProvider ?? getStackProvider(PACKAGE, name, parent);
        return {
            options: { aliases: [{ type: toDynamicType(token) }], ...(selected && { provider: selected }) },
        };
    }
    // Only a component package has no stack resource. The project that uses it may be in any language.
    if (installation !== undefined && pulumi.runtime.getStackResource() === undefined)
        assertDynamicHost(process.cwd(), installation);
    const source = providerSource(
        token,
        installation && chooseLookup(token, installation, isProgramProcess()),
    );
    const selected =
        dynamicProvider ??
        (provider && getProviderPackage(provider) === DYNAMIC_PACKAGE ? provider : undefined) ??
        parent?.getProvider(toDynamicType(token)) ??
        getStackProvider(DYNAMIC_PACKAGE, name, parent);
    return { source, options: { aliases: [{ type }], ...(selected && { provider: selected }) } };
}

/** Returns undefined where this copy serves its own resources: in the plugin, and in tests. */
function inspectProject(): Installation | undefined {
    const hasEngine = pulumi.runtime.getMonitor() !== undefined && getMocks() === undefined;
    return hasEngine && !isInsidePlugin ? inspectInstallation(process.cwd()) : undefined;
}

class StackProvider extends pulumi.ProviderResource {}

// Pulumi parses the entire configuration on each read, which slows large programs.
const getPluginSetting = oncePerRun(readPluginSetting);
const getInstallation = oncePerRun(inspectProject);

/**
 * Returns the provider with the stack's own settings, or undefined if Pulumi's default provider will do. A program has
 * one. A process that constructs components for other languages cannot see the stack, so each component has its own.
 */
function getStackProvider(
    packageName: string,
    resourceName: string,
    parent: pulumi.Resource | undefined,
): pulumi.ProviderResource | undefined {
    const stack = pulumi.runtime.getStackResource();
    const outermost = stack ? undefined : findOutermost(parent);
    const owner = stack ?? outermost?.resource ?? {};
    // Every copy of this package in the program finds the provider under this key, and so declares no second one.
    const key = Symbol.for(`pulumi-portcullis.stackProvider.${packageName}`);
    const declare = (): pulumi.ProviderResource | undefined => {
        if (stack && packageName === PACKAGE && hasSettingsToForward())
            return createStackProvider(PACKAGE, PACKAGE);
        if (!isDefaultProviderDisabled(packageName)) return undefined;
        if (stack) return createStackProvider(packageName, STACK_PROVIDER_NAME);
        const name = `${outermost?.name ?? resourceName}-${STACK_PROVIDER_NAME}`;
        return createStackProvider(packageName, name, outermost?.resource);
    };
    if (!(key in owner)) Object.defineProperty(owner, key, { value: declare() });
    // The cast is safe: only the line above sets this key.
    return Reflect.get(owner, key) as pulumi.ProviderResource | undefined;
}

/** Pulumi passes only `portcullis:…` settings to the plugin's default provider, and no `outscale:…` settings. */
function hasSettingsToForward(): boolean {
    return Object.entries(PLUGIN_SETTINGS).some(
        ([name, { key }]) => key !== `${PACKAGE}:${name}` && (pulumi.runtime.getConfig(key) ?? "") !== "",
    );
}

/** Reads the setting as the engine's `shouldDenyRequest` does. The engine itself reports a malformed one. */
function isDefaultProviderDisabled(packageName: string): boolean {
    const names = tryParseJson(pulumi.runtime.getConfig("pulumi:disable-default-providers") ?? "[]");
    return Array.isArray(names) && names.some((name) => ["*", packageName].includes(String(name).trim()));
}

function createStackProvider(
    packageName: string,
    name: string,
    parent?: pulumi.Resource,
): pulumi.ProviderResource {
    const isPlugin = packageName === PACKAGE;
    const settings = isPlugin
        ? Object.entries(PLUGIN_SETTINGS).map(
              ([setting, { key }]) => [setting, readStackSetting(key)] as const,
          )
        : Object.entries(pulumi.runtime.allConfig()).filter(([key]) => /^(outscale|portcullis):/.test(key));
    const secrets = settings.flatMap(([key, value]) =>
        value === undefined ? [] : [[key, pulumi.secret(value)] as const],
    );
    const inputs = { ...Object.fromEntries(secrets), ...(!isPlugin && { [PROVIDER_NAME_SETTING]: name }) };
    return new StackProvider(packageName, name, inputs, parent && { parent, protect: false });
}
