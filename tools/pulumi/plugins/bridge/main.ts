/** Serves a Terraform provider as a Pulumi plugin: `main.ts <package> <provider binary> <engine address>`. */
import { existsSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { z } from "zod";
import { servePlugin } from "../server";
import { isSameValue, type Properties } from "../values";
import { confineConfig, confineEnvironment } from "./aws-mock";
import { Catalog } from "./catalog";
import { toProviderConfig } from "./configure";
import { decodeResponse, encodeMessage, toDynamicValue, type Schemas } from "./protocol";
import { BridgedResources, requireSuccess } from "./resources";
import { startTerraformProvider, type ProviderCall } from "./terraform";
import { Typings } from "./typings";

const [packageName = "", binary = ""] = process.argv.slice(2);
const packageJson = require.resolve(`@pulumi/${packageName}/package.json`);
const { version } = z.object({ version: z.string() }).parse(JSON.parse(readFileSync(packageJson, "utf8")));
const isAws = packageName === "aws";

/** Loads the provider's schemas, and caches them on disk: the AWS provider takes seconds and 500 MB to list them. */
async function loadSchemas(callProvider: ProviderCall): Promise<Schemas> {
    const cacheFile = `${binary}.schemas`;
    if (existsSync(cacheFile)) return decodeResponse("GetSchema", readFileSync(cacheFile));
    const schemas = await callProvider("GetSchema", {});
    await requireSuccess(schemas.diagnostics);
    writeFileSync(`${cacheFile}.${process.pid}`, encodeMessage("GetSchema.Response", schemas));
    renameSync(`${cacheFile}.${process.pid}`, cacheFile);
    return schemas;
}

let catalog: Catalog | undefined;

async function startProvider(settings: Properties, signal?: AbortSignal): Promise<BridgedResources> {
    // The `confine…` functions restrict the AWS provider to a local mock, with fake credentials.
    const environment = isAws ? confineEnvironment(process.env) : process.env;
    const callProvider = await startTerraformProvider(binary, environment, signal);
    catalog ??= new Catalog(await loadSchemas(callProvider), new Typings(dirname(packageJson)));
    const userConfig = toProviderConfig(settings, catalog.getConfigShape());
    const config = toDynamicValue(isAws ? confineConfig(userConfig) : userConfig);
    await requireSuccess((await callProvider("PrepareProviderConfig", { config })).diagnostics);
    await requireSuccess(
        (await callProvider("Configure", { terraformVersion: "1.11.0", config })).diagnostics,
    );
    const archiveFolder = join(process.env.PULUMI_HOME ?? tmpdir(), "archives");
    return new BridgedResources(callProvider, catalog, archiveFolder, isAws ? settings.region : undefined);
}

const reusable: { readonly settings: Properties; readonly resources: BridgedResources }[] = [];

/**
 * Returns an earlier run's provider with these settings, or starts one. This is for the AWS provider, which is slow to
 * start. Vault's must start anew: it would keep its token, and so hide a run in which it can no longer sign in.
 */
async function reuseProvider(settings: Properties): Promise<BridgedResources> {
    const earlier = reusable.find((provider) => isSameValue(provider.settings, settings));
    if (earlier !== undefined) return earlier.resources;
    const resources = await startProvider(settings);
    reusable.push({ settings, resources });
    return resources;
}

servePlugin(() => {
    const closing = new AbortController();
    let configuredResources: BridgedResources | undefined;

    function requireResources(): BridgedResources {
        if (configuredResources === undefined)
            throw new Error(`The ${packageName} provider is not configured.`);
        return configuredResources;
    }

    return {
        version,
        acceptsSecrets: false,
        async configure(settings) {
            configuredResources = await (isAws
                ? reuseProvider(settings)
                : startProvider(settings, closing.signal));
        },
        close: () => {
            closing.abort();
        },
        check: (urn, news, context) => requireResources().check(urn, news, context),
        diff: (urn, olds, _oldInputs, news, context) => requireResources().diff(urn, olds, news, context),
        preview: (urn, news, olds, context) =>
            requireResources().preview(urn, news, olds && context && { olds, ...context }),
        create: (urn, inputs) => requireResources().apply(urn, inputs),
        read: (urn, id, state, inputs) => requireResources().read(urn, id, state, inputs),
        update: async (urn, _id, olds, news, context) =>
            (await requireResources().apply(urn, news, { olds, ...context })).outs,
        remove: (urn, id, state) => requireResources().remove(urn, id, state),
        invoke: (token, args) => requireResources().invoke(token, args),
    };
});
