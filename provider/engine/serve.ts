/** Adapts a resource type's plain functions to the provider interface that Pulumi's engine calls. */
import type { z } from "zod";
import { cancellableSleep } from "./cancellation";
import { deletesFirstError, findAutonamingExemption } from "../shared/autonaming";
import { toWarnings } from "../shared/access/result";
import { canonicalJson } from "../shared/canonical-json";
import { Declarations, type DeployedAccounts } from "./declarations";
import {
    ACCOUNTS_INPUT,
    AUTONAMING_INPUT,
    DEPLOYING_INPUT,
    HINTS_INPUT,
    PROVIDER_NAME_SETTING,
    SECRET_INPUTS,
    MASKED_VALUES_INPUT,
    STACK_INPUT,
    STACK_NAME_SETTING,
    toEngineTypes,
    WARNINGS_INPUT,
} from "./engine-names";
import { trackInFlight } from "./engine-watchdog";
import { isRefusal, PortcullisError } from "../shared/errors";
import { locatePage } from "../shared/manual";
import { isUnchanged } from "./changes";
import { hasUnknown } from "./inputs";
import { createLog, markTransient, type WriteLog } from "./log";
import {
    PartialFailure,
    UNKNOWN,
    type CheckResult,
    type Context,
    type PlannedInputs,
    type ReadConfig,
    type ResourceType,
} from "./resource";
import { buildSecretFlags, listSecretStrings } from "./secret-inputs";
import { maskArguments, maskError } from "../shared/text/mask-arguments";
import { formatTruncatedList } from "../shared/text/shorten";
import { readStoredWarnings } from "./state/stored-warnings";
import { stabilizeInputs } from "./stable-inputs";
import { RESOURCE_TYPES, type TypeToken, type TypeDeclaration } from "../catalogue";
import { fromEngine, toEngine } from "./unknown-sentinels";
import { escapeMultiline } from "../shared/text/escape-controls";
import { nameProperty, quoteArgument } from "../shared/text/naming";
import { adviseIfFileError } from "../shared/error-code";
import { findCommonNamings, readNamings, withNamings, type Namings } from "./namings";

export type { ReadConfig } from "./resource";

/** Adds details from the stack's configuration to an error, or returns the error unchanged. */
export type ExplainError = (error: unknown, config: ReadConfig) => unknown;

/** Adds the settings that depend on what is deployed. `stored` is the resource's state or last inputs, if it has any. */
export type CompleteConfig = (
    config: ReadConfig,
    resource: { readonly token: string; readonly stored: object },
    context: Context<unknown>,
) => Promise<ReadConfig>;

/** The methods that Pulumi calls on a dynamic provider. Source: cmd/dynamic-provider of @pulumi/pulumi. */
export interface DynamicProvider {
    configure(request: { config: { get(key: string): string | undefined } }): Promise<void>;
    check(
        olds: unknown,
        news: unknown,
    ): Promise<{ inputs: Props; failures: { property: string; reason: string }[] }>;
    diff(id: string, olds: Props, news: Props): Promise<DiffResponse>;
    create(inputs: Props): Promise<{ id: string; outs: Props }>;
    read(id: string, props: Props): Promise<{ id: string; props: Props }>;
    update(id: string, olds: Props, news: Props): Promise<{ outs: Props }>;
    delete(id: string, props: Props): Promise<void>;
}

/**
 * Adds two features that only this package's plugin binary uses, because Pulumi's dynamic providers lack them: listing
 * changed properties, and importing.
 */
export interface ResourceProvider extends DynamicProvider {
    diff(id: string, olds: Props, news: Props): Promise<DiffResponse & { readonly changed: string[] }>;
    /**
     * Reads an object by its id. Also returns the inputs with which a program would declare the object. Returns
     * undefined if the object does not exist.
     * @throws PortcullisError if objects of this type cannot be imported
     */
    import(id: string): Promise<{ id: string; props: Props; inputs: Props } | undefined>;
}

interface DiffResponse {
    changes: boolean;
    replaces: string[];
    deleteBeforeReplace: boolean;
}

type Props = Record<string, unknown>;

/**
 * Creates the provider for a resource type.
 * @param connect creates the API client. It is called on first use, so that a preview needs no credentials.
 * @param declared records the resources of all types in this Pulumi run
 * @param explain can rewrite an error for the user
 * @param write prints a message. Default: nothing is printed
 */
export function createProvider<Inputs extends object, State extends Inputs, Client>(
    type: ResourceType<Inputs, State, Client>,
    connect: (config: ReadConfig) => Client,
    declared = new Declarations(),
    explain: ExplainError = (error) => error,
    write: WriteLog = () => undefined,
    sleep = cancellableSleep,
    completeConfig?: CompleteConfig,
): ResourceProvider {
    let givenConfig: ReadConfig = () => undefined;
    let config = givenConfig;
    let client: Client | undefined;
    const now = (): Date => new Date();
    // Only `check` is told a resource's naming. Other calls know what all resources of this type agree on.
    const namings: Namings[] = [];
    const { log, markRefusal, flush } = createLog(declared, write);
    const context = (): Context<Client> => ({
        get client() {
            return (client ??= connect(config));
        },
        config,
        now,
        declared,
        sleep,
        log,
    });
    const prepare = async (stored: object = {}): Promise<void> => {
        if (completeConfig)
            config = await completeConfig(givenConfig, { token: type.token, stored }, context());
    };
    const decode = (stored: unknown): unknown => {
        const props = fromEngine(stored) as Props;
        return type.storage?.unpack(props) ?? props;
    };
    const encode = (values: object): Props => toEngine(type.storage?.pack({ ...values }) ?? values) as Props;
    const wrapHandler =
        <Args extends unknown[], T>(
            handler: (...args: Args) => Promise<T>,
            findNamings: (...args: Args) => Namings = () => findCommonNamings(namings),
        ) =>
        (...args: Args) =>
            withNamings(findNamings(...args), () => trackInFlight(handler(...args)))
                .catch((error: unknown) => {
                    if (isRefusal(error)) markRefusal();
                    throw markTransient(
                        maskError(withoutStackTrace(explain(error, config)), declared.secrets),
                    );
                })
                .finally(flush);
    // The engine passes back what `check` and the other handlers returned, so these casts are safe.
    const decodeInputs = (props: Props): Inputs => decode(props) as Inputs;
    const decodeState = (props: Props): State => decode(props) as State;

    return {
        configure({ config: stackConfig }) {
            config = givenConfig = (key) => stackConfig.get(key);
            declared.provider = config(PROVIDER_NAME_SETTING);
            declared.isPlugin = config(STACK_NAME_SETTING) !== undefined;
            declared.stack ??= config(STACK_NAME_SETTING);
            return Promise.resolve();
        },
        check: wrapHandler(async (olds: unknown, news: unknown) => {
            namings.push(readNamings(olds, news));
            const lastInputs = decode(olds ?? {}) as Props;
            const { [SECRET_INPUTS]: secretNames, ...givenInputs } = readProgramInputs(news, declared);
            const listed = (news as Props)[MASKED_VALUES_INPUT];
            const secrets = Array.isArray(listed)
                ? listed
                : listSecretStrings(type.token, secretNames, givenInputs, lastInputs);
            for (const secret of secrets) declared.secrets.add(String(secret));
            const secretFlags = buildSecretFlags(type.token, givenInputs, secretNames);
            const programInputs = { ...givenInputs, ...secretFlags };
            await prepare(lastInputs);
            // A type that needs the run's other resources or the service defines `checkInRun` in place of `check`.
            const result = await (type.checkInRun?.(programInputs, lastInputs, context()) ??
                runChecks(type, programInputs, lastInputs, now(), config));
            const { failures, declaredInputs = result.inputs, note, warnings } = result;
            // Keep the known parts of partly unknown inputs the same in the preview and the deployment.
            const inputs = failures.length > 0 ? result.inputs : stabilizeInputs(type.schema, result.inputs);
            if (!hasUnknown(declaredInputs))
                declared.add(type.token, { inputs: declaredInputs, last: lastInputs });
            // A component's Refusal also reports other errors, so its hint says which this is.
            const isRefused = type.token !== "shared:Refusal" || givenInputs[HINTS_INPUT] === true;
            if (failures.length > 0 && isRefused) markRefusal();
            if (note !== undefined) log(note);
            const masked = warnings?.map((text) => maskArguments(text, declared.secrets));
            log(toWarnings(masked?.filter((text) => !readStoredWarnings(olds).includes(text)) ?? []));
            // An unknown value may add a warning, which a saved plan must allow.
            const stored = masked && (hasUnknown(inputs) ? UNKNOWN : JSON.stringify(masked));
            return {
                inputs: encode({ ...inputs, ...secretFlags, [WARNINGS_INPUT]: stored }),
                // `property` stays empty, because the engine would print the property's value, which may be a secret.
                failures: formatTruncatedList(failures, ({ property, reason }) => {
                    const text = maskArguments(reason, declared.secrets);
                    // Start a multi-line reason on a new line, below the engine's prefix.
                    return text.includes("\n") ? `\n${text}` : `${nameProperty(property)}: ${text}`;
                }).map((reason) => ({ property: "", reason: escapeMultiline(reason) })),
            };
        }, readNamings),
        diff: wrapHandler(async (id: string, olds: Props, news: Props) => {
            const state = decodeState(olds);
            const planned = decode(news) as PlannedInputs<Inputs>;
            await prepare(state);
            // Throws if the credentials belong to a different account or cluster than the one in the state.
            await type.verify?.(state, planned, context());
            const diff = type.diff(state, planned, now());
            if (diff.replaces.length > 0) assertCreatesFirst(type.token, id, declared);
            if (diff.note !== undefined && !declared.isDeployment) log(diff.note);
            // If the inputs are unchanged, look for changes made outside Pulumi. A refresh or destroy has no program.
            const shouldCheckDrift = diff.changed.length === 0 && declared.hasProgram && !hasUnknown(planned);
            const drift = shouldCheckDrift
                ? await type.drift?.(id, state, decodeInputs(news), context())
                : undefined;
            const { changed, replaces, deleteBeforeReplace } = drift ?? diff;
            return {
                changes: changed.length > 0,
                changed: [...changed],
                replaces: [...replaces],
                deleteBeforeReplace: deleteBeforeReplace ?? false,
            };
        }),
        create: wrapHandler(async (inputs: Props) => {
            await prepare();
            const { id, state } = await savePartialState(inputs, encode, () =>
                type.create(decodeInputs(inputs), context()),
            );
            return { id, outs: encode(state) };
        }),
        read: wrapHandler(async (id: string, props: Props) => {
            const state = decodeState(props);
            declared.recordState(type.token, state);
            await prepare(state);
            const live = await type.read(id, state, context());
            // An empty id tells Pulumi that the object no longer exists.
            return live === undefined ? { id: "", props: {} } : { id: live.id, props: encode(live.state) };
        }),
        update: wrapHandler(async (id: string, olds: Props, news: Props) => {
            const oldState = decodeState(olds);
            await prepare(oldState);
            const state = await savePartialState(news, encode, () =>
                type.update(id, oldState, decodeInputs(news), context()),
            );
            return { outs: encode(state) };
        }),
        delete: wrapHandler(async (id: string, props: Props) => {
            const state = decodeState(props);
            // `true` marks the resource as deleted.
            declared.recordState(type.token, state, true);
            await prepare(state);
            return type.delete(id, state, context());
        }),
        import: wrapHandler(async (id: string) => {
            if (type.prepareImport === undefined) throw notImportableError(type.token);
            await prepare();
            const initial = await type.prepareImport(id, now());
            const live = await type.read(initial.id, initial.state, context());
            if (live === undefined) return undefined;
            return { id: live.id, props: encode(live.state), inputs: findInputsToDeclare(type, live.state) };
        }),
    };
}

/** The types whose objects let somebody in. */
const GRANT_TOKENS = /^outscale:(ApiAccessRule|Ca|AccessKey)$/;

function assertCreatesFirst(token: string, id: string, { autonaming, isPlugin }: Declarations): void {
    const exemption = findAutonamingExemption(autonaming, toEngineTypes(token)[isPlugin ? 1 : 0] ?? "");
    if (exemption !== undefined && GRANT_TOKENS.test(token))
        throw deletesFirstError(`the ${token.replace(/.*:/, "")} ${id}`, [exemption]);
}

function notImportableError(token: string): PortcullisError {
    const page = {
        "aws:CliProfile": locatePage("docs/reference/resources/cli-profile.md"),
        "vault:VaultInitialization": locatePage("docs/reference/resources/vault-initialization.md"),
    }[token];
    return new PortcullisError({
        code: "InvalidInput",
        problem: `Resources of type portcullis:${token} cannot be imported.`,
        remedy: `Declare the resource and run \`pulumi up\`.${page === undefined ? "" : ` To take over an existing object, set ${quoteArgument("adopt")}: see ${page}.`}`,
    });
}

/** Returns the inputs that a program must specify for an imported object: those that differ from the defaults. */
function findInputsToDeclare(
    { schema, token }: { schema: z.ZodObject; token: string },
    state: object,
): Props {
    // The cast is safe, because `RESOURCE_TYPES` lists every type.
    const { labelInput }: TypeDeclaration = RESOURCE_TYPES[token as TypeToken];
    const entries = Object.entries(state).filter(([name, value]) => {
        const field = schema.shape[name] as z.ZodType | undefined;
        if (field === undefined || value === undefined) return false;
        // `labelInput` names an input whose default is built from the stack's and the resource's names. An imported
        // object has its own label, so the program must always specify that input.
        if (labelInput === name) return true;
        const defaultValue = field.safeParse(undefined);
        return !defaultValue.success || canonicalJson(defaultValue.data ?? null) !== canonicalJson(value);
    });
    return toEngine(Object.fromEntries(entries)) as Props;
}

/**
 * Runs `check`. If the inputs are valid and have changed, also checks them against this machine's files and settings.
 */
async function runChecks<Inputs extends object, State extends Inputs, Client>(
    type: ResourceType<Inputs, State, Client>,
    programInputs: Props,
    lastInputs: Props,
    now: Date,
    config: ReadConfig,
): Promise<CheckResult<Inputs>> {
    const { onMachine } = type;
    if (onMachine === undefined) return type.check(programInputs, now, lastInputs);
    const inputsWithDefaults = onMachine.applyDefaults?.(programInputs, lastInputs, config) ?? programInputs;
    const result = type.check(inputsWithDefaults, now, lastInputs);
    const { inputs, failures } = result;
    if (failures.length > 0 || isUnchanged(inputs, lastInputs)) return result;
    return { ...result, failures: await onMachine.findFailures(inputs) };
}

/**
 * Returns the program's inputs, including any hints (facts that the parent component passes to this resource's check).
 * The program also sends the stack's name and accounts, and a deployment flag, for `declared`.
 */
function readProgramInputs(news: unknown, declared: Declarations): Props {
    const { [DEPLOYING_INPUT]: isDeploying, [STACK_INPUT]: stack, [HINTS_INPUT]: hints } = news as Props;
    const { [ACCOUNTS_INPUT]: accounts, [AUTONAMING_INPUT]: autonaming } = news as Props;
    if (typeof autonaming === "string") declared.autonaming = autonaming;
    declared.hasProgram = true;
    if (isDeploying !== undefined) declared.markDeployment();
    if (typeof stack === "string") declared.stack = stack;
    // The cast is safe: only `describeAccounts` sets this input.
    if (typeof accounts === "string") declared.accounts = JSON.parse(accounts) as DeployedAccounts;
    const inputs = fromEngine(news) as Props;
    return hints === undefined ? inputs : { ...inputs, [HINTS_INPUT]: fromEngine(hints) };
}

/** Makes Pulumi store an object that was created before a later step failed. Pulumi defines the fields' names. */
export class InitializationError extends Error {
    constructor(
        public readonly id: string,
        public readonly properties: Props,
        public readonly reasons: readonly string[],
        cause?: unknown,
    ) {
        super(reasons.join("; "), { cause });
    }
}

async function savePartialState<T>(
    inputs: Props,
    encode: (state: object) => Props,
    handler: () => Promise<T>,
): Promise<T> {
    try {
        return await handler();
    } catch (error) {
        if (!(error instanceof PartialFailure)) throw error;
        // `__provider` holds a dynamic provider's serialized code. Without that property in the state, Pulumi could
        // never update or delete the resource.
        const properties = { ...encode(error.state as object), __provider: inputs.__provider };
        throw new InitializationError(error.id, properties, [error.message], error);
    }
}

/**
 * Removes the stack trace from an expected error, since Pulumi would print the trace to users. An error is expected if
 * it is a file's error, which also gets its remedy, or if it has a custom name and does not indicate a bug.
 */
function withoutStackTrace(error: unknown): unknown {
    const advice = adviseIfFileError(error);
    if (error instanceof Error && advice !== "")
        return Object.assign(error, { message: `${error.message}.${advice}`, stack: "" });
    if (error instanceof Error && error.name !== "Error" && !isBug(error)) error.stack = "";
    return error;
}

function isBug(error: Error): boolean {
    return error instanceof TypeError || error instanceof RangeError || error instanceof ReferenceError;
}
