/** Defines the base class of this package's custom resources. A provider plugin or a dynamic provider serves them. */
import type { Client } from "@grpc/grpc-js";
import * as pulumi from "@pulumi/pulumi";
import { AUTONAMING_SETTING } from "../../shared/autonaming";
import { getNaming, quoteArgument } from "../../shared/text/naming";
import {
    ARGUMENTS_INPUT,
    ACCOUNTS_INPUT,
    AUTONAMING_INPUT,
    DEPLOYING_INPUT,
    HINTS_INPUT,
    toDynamicType,
    PACKAGE,
    SECRET_INPUTS,
    STACK_INPUT,
    NAMING_INPUT,
} from "../engine-names";
import { markUncaughtRefusals } from "./uncaught";
import { describeAccounts } from "./deployed-accounts";
import { canRunProviders, getFullStackName, oncePerRun } from "./engine";
import { findForeignProvider, TIMEOUT_OPTIONS, validateOptions, type UnsupportedOptions } from "./options";
import { chooseProvider } from "./plugin";
import { setRootResource } from "./root-resource";
import { RESOURCE_LIMITS } from "../../../generated/resource-limits";
import { RESOURCE_TYPES, type TypeToken, type TypeDeclaration, withDefaultLabel } from "../../catalogue";
import { offerDynamicHost } from "../installation/inline-host";
import { isProgramProcess, getMocks } from "./internals";
import { listSecretInputs, markMissingOutputs } from "./nested-outputs";

export { toDynamicType } from "../engine-names";
export { providerSource, RUNTIME } from "../installation/provider-source";

if (isProgramProcess()) markUncaughtRefusals();
else offerDynamicHost(process.env);

const NEEDS_PLUGIN = `This option needs the plugin (\`npx portcullis plugin\`). Without the plugin, import the object with ${quoteArgument("adopt")}.`;
const IMPORT_OPTIONS: UnsupportedOptions = { import: NEEDS_PLUGIN, id: NEEDS_PLUGIN };

/** Returns the stack's full name, once the engine knows that a program runs. Deletions are only checked if it does. */
const announceStack = oncePerRun((): pulumi.Input<string> => {
    // The cast is safe: the SDK's client of the engine is a gRPC client.
    const engine = pulumi.runtime.getEngine() as Client | undefined;
    if (engine === undefined || getMocks() !== undefined) return getFullStackName();
    const urn = `urn:pulumi:${pulumi.getStack()}::${pulumi.getProject()}::`;
    return setRootResource(engine.getChannel().getTarget(), urn).then(getFullStackName);
});

/** Returns the input with which a child's messages name its component's arguments, in place of its own inputs. */
export function nameInputs(names: Readonly<Record<string, pulumi.Input<string>>>): object {
    return canRunProviders() ? { [ARGUMENTS_INPUT]: names } : {};
}

export abstract class DynamicResource extends pulumi.CustomResource {
    protected constructor(
        token: TypeToken,
        name: string,
        inputs: object,
        opts: pulumi.CustomResourceOptions = {},
    ) {
        const declaration: TypeDeclaration = RESOURCE_TYPES[token];
        const { outputs, secrets } = declaration;
        const defaultLabel = `${pulumi.getProject()}/${pulumi.getStack()} ${name}`;
        const args = withDefaultLabel(declaration, inputs as Readonly<Record<string, unknown>>, defaultLabel);
        const { source, options } = chooseProvider(token, name, opts);
        const isPlugin = source === undefined;
        const { aliases = [], ...providerOption } = options;
        const isOutscale = token.startsWith("outscale:");
        // The `import` and `id` options need the plugin. Only components set an `id` without it, to read these two.
        const isRead = token === "shared:Refusal" || token === "shared:StateLookup";
        const allowsImport = isPlugin || isRead;
        const unsupportedOptions = {
            ...(isOutscale && TIMEOUT_OPTIONS),
            ...(!allowsImport && IMPORT_OPTIONS),
        };
        const providerFailures = isOutscale ? findForeignProvider(opts, opts.parent) : [];
        validateOptions(token, name, opts, unsupportedOptions, providerFailures);
        const outputPlaceholders = Object.fromEntries(outputs.map((output) => [output, undefined]));
        const secretInputs = Object.entries(args)
            .filter(([key, value]) => secrets.includes(key) && value !== undefined)
            .map(([key, value]): [string, unknown] => [key, pulumi.secret(value)]);
        const limitInputs = Object.entries(args)
            .filter(([key]) => RESOURCE_LIMITS[token]?.includes(key) === true && canRunProviders())
            .map(([key, value]): [string, unknown] => [key, markMissingOutputs(value)]);
        const usesAccount = isOutscale || (declaration.uses === "outscale" && HINTS_INPUT in args);
        const naming = canRunProviders() && !isRead ? getNaming() : undefined;
        const autonaming = canRunProviders() ? pulumi.runtime.getConfig(AUTONAMING_SETTING) : undefined;
        const props = {
            ...outputPlaceholders,
            ...args,
            ...Object.fromEntries([...limitInputs, ...secretInputs]),
            ...(!isPlugin && { __provider: source }),
            ...(!pulumi.runtime.isDryRun() && { [DEPLOYING_INPUT]: true }),
            ...(canRunProviders() && { [STACK_INPUT]: announceStack() }),
            ...(autonaming !== undefined && { [AUTONAMING_INPUT]: autonaming }),
            ...(naming && { [NAMING_INPUT]: JSON.stringify(naming) }),
            ...(usesAccount &&
                canRunProviders() && {
                    [ACCOUNTS_INPUT]: describeAccounts(token === "outscale:ApiAccessRule" ? name : undefined),
                }),
            ...(canRunProviders() && { [SECRET_INPUTS]: listSecretInputs(args) }),
        };
        const type = isPlugin ? `${PACKAGE}:${token}` : toDynamicType(token);
        const mergedOptions = pulumi.mergeOptions(opts, { additionalSecretOutputs: [...secrets], aliases });
        const { stackTraceLimit } = Error;
        const prepareStackTrace: unknown = Reflect.get(Error, "prepareStackTrace");
        // The SDK captures four stack traces per property to find leaked promises. With source maps, that is half the
        // run time of a large program. It takes one more without a limit, which the engine would print below a refusal.
        if (!process.env.PULUMI_DEBUG_PROMISE_LEAKS)
            Object.assign(Error, { stackTraceLimit: 0, prepareStackTrace: String });
        try {
            super(type, name, props, { ...mergedOptions, ...providerOption });
        } catch (error) {
            Object.assign(Error, { stackTraceLimit, prepareStackTrace });
            // The error was created without a stack trace, so capture one now.
            if (error instanceof Error) Error.captureStackTrace(error);
            throw error;
        }
        Object.assign(Error, { stackTraceLimit, prepareStackTrace });
    }
}
