/** Parses the output of `pulumi stack export`, or a local backend's state file, without decrypting its secrets. */
import { z } from "zod";
import { PortcullisError } from "../../shared/errors";
import { mapValues } from "../../shared/group-by";
import { parseJson } from "../../shared/input/json";
import type { Naming } from "../../shared/text/naming";
import { parseUrn, ATTEMPT_TYPE, DECLARED_OUTPUT, IDENTITY_OUTPUT, mapNamings } from "../engine-names";

const EXPORT_STATE_REMEDY = "Write it with `pulumi stack export --file state.json`.";

/** The placeholder for a value that is encrypted in the state. */
export const ENCRYPTED_VALUE: unique symbol = Symbol("encrypted in the state");

/** A check needs an output that only an export with its secrets has. */
export class EncryptedOutput extends PortcullisError {}

/** A custom resource in a stack's state. Encrypted values, at any depth, are replaced by `ENCRYPTED_VALUE`. */
export interface ExportedResource {
    readonly urn: string;
    /** The full Pulumi type, such as `portcullis:outscale:Ca` or `pulumi-nodejs:dynamic/outscale:Ca`. */
    readonly type: string;
    readonly name: string;
    /** The URN of its parent. */
    readonly parent?: string;
    /** Set if its parent is a ProductionVault, or a part of one. */
    readonly naming?: Naming | undefined;
    /** The name of its provider resource. */
    readonly provider?: string;
    readonly id?: string;
    readonly outputs: Readonly<Record<string, unknown>>;
    readonly inputs?: Readonly<Record<string, unknown>>;
    /** Whether the resource was replaced and is waiting for the next deployment to delete it. */
    readonly isPendingDelete: boolean;
    /** Set if the stack only reads the object. */
    readonly isExternal?: true;
    /** Set if removing the resource leaves its object. */
    readonly isRetained?: true;
}

export interface ExportedState {
    /** `<project>/<stack>`; absent in a state without resources. */
    readonly stack?: string;
    readonly resources: readonly ExportedResource[];
    /** The operations that were pending when a run was interrupted, such as `creating <name>`. */
    readonly interrupted: readonly string[];
}

/** Everything that `portcullis status` reads from a state. */
export interface StateDetails {
    /** The state with `ENCRYPTED_VALUE` for every secret, even if it was exported with `--show-secrets`. */
    readonly state: ExportedState;
    /** The same with its secrets. Absent unless it was exported with `--show-secrets`. */
    readonly revealed?: ExportedState & Pick<StateDetails, "outputs">;
    /** The URNs of the components. */
    readonly components: readonly string[];
    /** The URNs of the components that have no outputs. Pulumi stores those once the resources they come from exist. */
    readonly componentsWithoutOutputs: readonly string[];
    /** The URNs of the resources, of any package, that were created but failed to initialize. */
    readonly uninitialized: readonly string[];
    /** The outputs of each AccessAttempt, with `ENCRYPTED_VALUE` for a secret that is not readable. */
    readonly attempts: readonly Pick<ExportedResource, "parent" | "outputs">[];
    /** Each component's outputs by its URN, with `ENCRYPTED_VALUE` for every secret. */
    readonly outputs: ReadonlyMap<string, ExportedResource["outputs"]>;
}

const resourceSchema = z.object({
    urn: z.string(),
    type: z.string(),
    id: z.string().optional(),
    parent: z.string().optional(),
    provider: z.string().optional(),
    custom: z.boolean().default(false),
    outputs: z.record(z.string(), z.unknown()).default({}),
    inputs: z.record(z.string(), z.unknown()).nullish(),
    delete: z.boolean().default(false),
    external: z.boolean().default(false),
    retainOnDelete: z.boolean().default(false),
    pendingReplacement: z.boolean().default(false),
    initErrors: z.array(z.unknown()).nullish(),
});

const operationSchema = z.object({ type: z.string(), resource: resourceSchema.pick({ urn: true }) });

/** A list whose items are validated singly later. Given an item schema, zod would collect every item's errors. */
const listSchema = z
    .array(z.unknown())
    .nullish()
    .transform((items) => items ?? []);
const deploymentSchema = z.object({ resources: listSchema, pending_operations: listSchema });

/** The three layouts of a state: the output of `pulumi stack export`, a local backend's file, and a bare deployment. */
const stateSchema = z.union([
    z.object({ deployment: deploymentSchema }).transform((state) => state.deployment),
    z
        .object({ checkpoint: z.object({ latest: deploymentSchema.nullish() }) })
        .transform((state) => state.checkpoint.latest ?? { resources: [], pending_operations: [] }),
    deploymentSchema.extend({ manifest: z.unknown() }),
]);

/**
 * Parses the custom resources from a state. Secrets are readable only if it was exported with `--show-secrets`.
 * @param file the name to use in errors
 * @throws PortcullisError `InvalidInput`, which quotes none of the content
 */
export function parseExportedState(text: string, file: string): ExportedState {
    return toExportedState(parseStateJson(text, file), file);
}

/** Does the same as `parseExportedState` for JSON that is already parsed. */
export function toExportedState(json: unknown, file: string): ExportedState {
    return buildState(parseDeployment(json, file), revealSecret);
}

/** Parses a state like `parseExportedState`, and keeps its secrets apart from the rest. */
export function parseStateDetails(text: string, file: string): StateDetails {
    const deployment = parseDeployment(parseStateJson(text, file), file);
    const current = deployment.resources.filter((resource) => !resource.delete);
    const secrets = { areReadable: false };
    const state = buildState(deployment, ({ plaintext }) => {
        secrets.areReadable ||= plaintext !== undefined;
        return ENCRYPTED_VALUE;
    });
    const mapOutputs = (readSecret: ReadSecret) =>
        new Map(
            current
                .filter(({ custom }) => !custom)
                .map(({ urn, outputs }) => [urn, unwrapProperties(outputs, readSecret)]),
        );
    return {
        state,
        ...(secrets.areReadable && {
            revealed: { ...buildState(deployment, revealSecret), outputs: mapOutputs(revealSecret) },
        }),
        components: current.filter(({ custom }) => !custom).map(({ urn }) => urn),
        componentsWithoutOutputs: current
            .filter(
                ({ custom, outputs }) =>
                    !custom &&
                    Object.keys(outputs).every((name) =>
                        [IDENTITY_OUTPUT, DECLARED_OUTPUT, "policyDigests"].includes(name),
                    ),
            )
            .map(({ urn }) => urn),
        attempts: current
            .filter(({ type }) => type === ATTEMPT_TYPE)
            .map(({ parent = "", outputs: { secretGates, ...outputs } }) => ({
                parent,
                // Only `secretGates` marks its secret entries, so nothing else is revealed.
                outputs: {
                    ...unwrapProperties(outputs, () => ENCRYPTED_VALUE),
                    secretGates: unwrapSecrets(secretGates, revealSecret),
                },
            })),
        outputs: mapOutputs(() => ENCRYPTED_VALUE),
        uninitialized: current
            .filter(({ initErrors }) => (initErrors ?? []).length > 0)
            .map(({ urn }) => urn),
    };
}

function parseStateJson(text: string, file: string): unknown {
    return parseJson(text, `The state in ${file}`, { hideKeys: true, remedy: EXPORT_STATE_REMEDY });
}

interface Deployment {
    readonly resources: readonly z.output<typeof resourceSchema>[];
    readonly operations: readonly z.output<typeof operationSchema>[];
}

function parseDeployment(json: unknown, file: string): Deployment {
    const parsed = stateSchema.safeParse(json);
    if (!parsed.success) throw notAStateError(file);
    const validate = <T>(schema: z.ZodType<T>, item: unknown): T => {
        const result = schema.safeParse(item);
        if (result.success) return result.data;
        throw notAStateError(file);
    };
    return {
        resources: parsed.data.resources.map((item) => validate(resourceSchema, item)),
        operations: parsed.data.pending_operations.map((item) => validate(operationSchema, item)),
    };
}

function buildState({ resources, operations }: Deployment, readSecret: ReadSecret): ExportedState {
    const [firstResource] = resources;
    const namings = mapNamings(resources.filter(({ custom }) => !custom).map(({ urn }) => urn));
    return {
        ...(firstResource && { stack: parseStackName(firstResource.urn) }),
        // `pendingReplacement` means that Pulumi has deleted the resource, and has not yet created its replacement.
        resources: resources
            .filter(({ custom, pendingReplacement }) => custom && !pendingReplacement)
            .map((entry) => ({
                urn: entry.urn,
                type: entry.type,
                name: parseResourceName(entry.urn),
                ...(entry.parent !== undefined && { parent: entry.parent }),
                ...(namings.has(entry.parent) && { naming: namings.get(entry.parent) }),
                // A provider reference is `<URN>::<id>`.
                ...(entry.provider !== undefined && {
                    provider: parseResourceName(entry.provider.replace(/::[^:]*$/, "")),
                }),
                ...(entry.id !== undefined && { id: entry.id }),
                outputs: unwrapProperties(entry.outputs, readSecret),
                ...(entry.inputs && { inputs: unwrapProperties(entry.inputs, readSecret) }),
                isPendingDelete: entry.delete,
                ...(entry.external && { isExternal: true as const }),
                ...(entry.retainOnDelete && { isRetained: true as const }),
            })),
        interrupted: operations.map((entry) => `${entry.type} ${parseResourceName(entry.resource.urn)}`),
    };
}

export function hasEncrypted(value: unknown): boolean {
    if (value === ENCRYPTED_VALUE) return true;
    return typeof value === "object" && value !== null && Object.values(value).some(hasEncrypted);
}

/** Pulumi marks special values, such as secrets, with this property. */
export const SIGNATURE_KEY = "4dabf18193072939515e22adb298388d";
export const SECRET_SIGNATURE = "1b47061264138c4ac30d75fd1eb44270";

/** Returns the value that takes the place of a secret. */
type ReadSecret = (secret: Readonly<Record<string, unknown>>) => unknown;

function unwrapSecrets(value: unknown, readSecret: ReadSecret): unknown {
    if (typeof value !== "object" || value === null) return value;
    if (Array.isArray(value)) return value.map((item) => unwrapSecrets(item, readSecret));
    const entries: Record<string, unknown> = { ...value };
    return entries[SIGNATURE_KEY] === SECRET_SIGNATURE
        ? readSecret(entries)
        : unwrapProperties(entries, readSecret);
}

function unwrapProperties(object: Record<string, unknown>, readSecret: ReadSecret): Record<string, unknown> {
    return mapValues(object, (value) => unwrapSecrets(value, readSecret));
}

function revealSecret({ plaintext }: Readonly<Record<string, unknown>>): unknown {
    if (typeof plaintext !== "string") return ENCRYPTED_VALUE;
    try {
        return unwrapSecrets(parseJson(plaintext, "A secret"), revealSecret);
    } catch {
        return ENCRYPTED_VALUE;
    }
}

function notAStateError(file: string): PortcullisError {
    const problem = `${file} is not the state of a Pulumi stack.`;
    return new PortcullisError({
        code: "InvalidInput",
        property: file,
        problem,
        remedy: EXPORT_STATE_REMEDY,
    });
}

/** Returns `<project>/<stack>` from `urn:pulumi:<stack>::<project>::<types>::<name>`. */
function parseStackName(urn: string): string {
    const [prefixedStack = "", project = ""] = urn.split("::");
    return `${project}/${prefixedStack.replace(/^urn:pulumi:/, "")}`;
}

/** Returns the resource's name, which is the last part of its URN. */
export function parseResourceName(urn: string): string {
    return parseUrn(urn).name;
}
