/**
 * Validates a fleet description, which lists accounts that each get a stack of one Pulumi program, and applies its
 * defaults and placeholders. The stacks are run by `portcullis fleet` ("the driver") or Pulumi's Kubernetes operator.
 */
import { resolve } from "node:path";
import { z } from "zod";
import { PortcullisError } from "../../provider/shared/errors";
import { mapValues } from "../../provider/shared/group-by";
import { formatTruncatedList } from "../../provider/shared/text/shorten";
import {
    expandPlaceholders,
    type Fleet,
    type FleetAccount,
    type FleetLiteral,
    type FleetStructure,
    type FleetValue,
} from "./fleet";

/** The operator names a StatefulSet `<account>-workspace`. Kubernetes allows 52 characters, which leaves 42. */
const MAX_ACCOUNT_NAME_LENGTH = 42;

const NAME_PATTERNS = {
    account: /^[a-z0-9]([a-z0-9-]*[a-z0-9])?$/,
    stack: /^([A-Za-z0-9_.-]{1,100}\/){0,2}[A-Za-z0-9_.-]{1,100}$/,
    configKey: /^([A-Za-z0-9_.-]+:)?[A-Za-z0-9_.-]+$/,
    variable: /^[A-Za-z_][A-Za-z0-9_]*$/,
    /** The "Template" patterns and `secretKey` also allow the placeholder `${account}` or `${ACCOUNT}`. */
    variableTemplate: /^([A-Za-z0-9_]|\$\{ACCOUNT\})+$/,
    object: /^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$/,
    objectTemplate: /^([a-z0-9.-]|\$\{account\})+$/,
    secretKey: /^([A-Za-z0-9._-]|\$\{(account|ACCOUNT)\})+$/,
};

/** A key looks like a secret if it has a keyword but no location suffix: `token`, but not `tokenFile`. */
const SECRET_KEYWORD = /secret|password|passphrase|token|private.?key|credential/i;
const LOCATION_SUFFIX = /(file|path|provider|name|arn|url|uri)$/i;

const secretRefSchema = z.strictObject({
    name: z
        .string()
        .regex(
            NAME_PATTERNS.objectTemplate,
            "Invalid name of a Kubernetes Secret. Use a-z, 0-9, dots and hyphens.",
        ),
    key: z
        .string()
        .regex(NAME_PATTERNS.secretKey, "Invalid key of a Kubernetes Secret. Use letters, digits and . _ -"),
});

const scalarSchema = z.union([z.string(), z.number(), z.boolean()]).transform(String);
/** A value in object form: a reference to a secret, or `{ plain }` for a literal whose key looks like a secret. */
const objectValueSchema = z
    .strictObject({
        plain: scalarSchema.optional(),
        environment: z
            .string()
            .regex(NAME_PATTERNS.variableTemplate, "Invalid variable name. It may contain `${ACCOUNT}`.")
            .optional(),
        file: z.string().min(1).optional(),
        secretRef: secretRefSchema.optional(),
    })
    .refine(({ environment, file }) => environment === undefined || file === undefined, {
        error: "Give `environment` or `file`, not both.",
    })
    // Require either `plain` or a secret's source, but not both.
    .refine(({ plain, ...sources }) => (plain === undefined) === Object.keys(sources).length > 0, {
        error:
            "Say where to read the secret from: `environment` or `file` for `portcullis fleet`, `secretRef` for the Kubernetes operator. " +
            "Or give only `plain`.",
    });

const VALUE_KEYS = Object.keys(objectValueSchema.shape);

const valueSchema = z.union([scalarSchema, objectValueSchema], {
    error: "Give a string, or where to read a secret from: { environment }, { file } or { secretRef: { name, key } }.",
});

type ParsedValue = z.output<typeof valueSchema>;
type Path = readonly (string | number)[];

type ParsedStructure = FleetStructure<ParsedValue>;

/** Parses a literal or a reference. Rejects a literal below a secret-looking key, unless it is inside `{ plain }`. */
function parseValue(input: unknown, path: Path, context: z.RefinementCtx, isPlain = false): ParsedValue {
    const { data = "", error } = valueSchema.safeParse(input);
    for (const issue of error?.issues ?? []) context.addIssue({ ...issue, path: [...path, ...issue.path] });
    const looksSecret = path
        .map(String)
        .some((key) => SECRET_KEYWORD.test(key) && !LOCATION_SUFFIX.test(key));
    if (!error && !isPlain && typeof data === "string" && looksSecret) {
        context.addIssue({
            code: "custom",
            path: [...path],
            message:
                "This looks like a secret, and a fleet file must not contain secrets. Say where to read it from " +
                "({ environment }, { file }, { secretRef }), or give { plain: … } if it is not secret.",
        });
    }
    return data;
}

/** Parses a value of `config`. Inside a list or a map, numbers and booleans keep their types. */
function parseSetting(input: unknown, key: string, context: z.RefinementCtx): ParsedValue | ParsedStructure {
    const secrets: ParsedStructure["secrets"][number][] = [];
    const toLiteral = (value: unknown, path: Path, isPlain: boolean): FleetLiteral => {
        if (Array.isArray(value))
            return value.map((item, index) => toLiteral(item, [...path, index], isPlain));
        if (typeof value === "object" && value !== null) {
            const keys = Object.keys(value);
            if (isPlain || !keys.some((name) => VALUE_KEYS.includes(name)))
                return mapValues<unknown, FleetLiteral>({ ...value }, (item, name) =>
                    toLiteral(item, [...path, name], isPlain),
                );
            if ("plain" in value && keys.length === 1) return toLiteral(value.plain, path, true);
        }
        const source = parseValue(value, [key, ...path], context, isPlain);
        if (typeof source === "string")
            return typeof value === "number" || typeof value === "boolean" ? value : source;
        secrets.push({ path, source });
        return "";
    };
    const literal = toLiteral(input, [], false);
    return typeof literal === "object" ? { literal, secrets } : (secrets[0]?.source ?? String(literal));
}

/** Builds the schema of an integer, which may be a string of digits: a fleet file's scalars are read as strings. */
function integerSchema(minimum: number) {
    const digits = z
        .string()
        .regex(/^\d{1,6}$/)
        .transform(Number);
    return z
        .union([z.number(), digits], { error: "Give a whole number." })
        .refine((number) => Number.isInteger(number) && number >= minimum, {
            error: `Give a whole number of at least ${minimum}.`,
        });
}

// Backends and repositories may also be written in non-URL forms, which cannot contain a password.
const urlSchema = z.string().refine((text) => !URL.parse(text)?.password, {
    error: "It contains a password. Remove it, and pass it in `environment` as a reference to a secret.",
});

const settingsShape = {
    config: z
        .record(
            z
                .string()
                .regex(
                    NAME_PATTERNS.configKey,
                    "Invalid configuration key. Use the form name or namespace:name.",
                ),
            z.unknown(),
        )
        .transform((values, context) => mapValues(values, (value, key) => parseSetting(value, key, context)))
        .default({}),
    environment: z
        .record(
            z
                .string()
                .regex(
                    NAME_PATTERNS.variable,
                    "Invalid variable name. Use letters, digits and _, without a digit first.",
                ),
            z.unknown(),
        )
        .transform((values, context) => mapValues(values, (value, key) => parseValue(value, [key], context)))
        .default({}),
};

const gitSchema = z
    .strictObject({
        repo: urlSchema,
        directory: z.string().optional(),
        commit: z
            .string()
            .regex(/^[0-9a-f]{40}([0-9a-f]{24})?$/, "Give the full commit hash.")
            .optional(),
        branch: z.string().min(1).optional(),
        token: secretRefSchema.optional(),
    })
    .refine(({ commit, branch }) => (commit === undefined) !== (branch === undefined), {
        error: "Give either `commit` or `branch`.",
    });

const objectNameSchema = z
    .string()
    .regex(NAME_PATTERNS.object, "Invalid name of a Kubernetes object. Use a-z, 0-9, dots and hyphens.");

const accountSchema = z.strictObject({
    name: z
        .string()
        .regex(NAME_PATTERNS.account, "Use only a-z, 0-9 and hyphens, without a hyphen at either end.")
        .max(MAX_ACCOUNT_NAME_LENGTH, `Use at most ${MAX_ACCOUNT_NAME_LENGTH} characters.`),
    stack: z
        .string()
        .regex(NAME_PATTERNS.stack, "Invalid stack name. Use the form [[organisation/]project/]stack.")
        .optional(),
    ...settingsShape,
});

/** The schema of a fleet description. */
const fleetDescriptionSchema = z
    .strictObject({
        source: z.strictObject({
            workDir: z.string().optional(),
            program: z.string().optional(),
            git: gitSchema.optional(),
        }),
        backend: urlSchema.optional(),
        secretsProvider: z.string().optional(),
        rollout: z
            .strictObject({
                canary: integerSchema(0).default(1),
                stopAfter: integerSchema(1).default(1),
                retries: integerSchema(0).default(2),
                parallel: integerSchema(1).optional(),
            })
            .prefault({}),
        operator: z
            .strictObject({
                namespace: objectNameSchema.default("default"),
                serviceAccount: objectNameSchema.default("portcullis-fleet"),
                image: z.string().min(1).optional(),
            })
            .prefault({}),
        defaults: z.strictObject(settingsShape).prefault({}),
        accounts: z.array(accountSchema).min(1, "Give at least one account."),
    })
    .superRefine(({ accounts, source, rollout }, context) => {
        for (const property of ["name", "stack"] as const) {
            const firstIndexByName = new Map<string, number>();
            accounts.forEach((account, index) => {
                const name = property === "name" ? account.name : (account.stack ?? account.name);
                const firstIndex = firstIndexByName.get(name);
                firstIndexByName.set(name, firstIndex ?? index);
                if (firstIndex === undefined) return;
                const message = `accounts[${firstIndex}] already has the ${property} "${name}". Give each account its own.`;
                context.addIssue({ code: "custom", path: ["accounts", index, property], message });
            });
        }
        // Canaries are the first accounts, which must be updated successfully before the others start.
        if (source.git?.branch !== undefined && rollout.canary > 0) {
            context.addIssue({
                code: "custom",
                path: ["source", "git", "branch"],
                message:
                    "A new commit on a branch reaches all accounts at once, not the canaries first. " +
                    "Give a `commit`, or set `rollout.canary` to 0.",
            });
        }
    });

/** A fleet before validation, as its file has it. */
export type FleetDescription = z.input<typeof fleetDescriptionSchema>;

/**
 * Validates a fleet description and returns the fleet. Relative paths are resolved against `folder`.
 * @param descriptionName what error messages call the description, such as its file's path
 * @throws PortcullisError (InvalidInput) listing each invalid setting by its path.
 */
export function parseFleet(input: unknown, folder: string, descriptionName = "the fleet description"): Fleet {
    const parsed = fleetDescriptionSchema.safeParse(input);
    if (!parsed.success) throw invalidFleetError(descriptionName, parsed.error.issues);
    const { source, defaults, accounts, ...rest } = parsed.data;
    const { workDir, program } = source;
    return {
        ...rest,
        source: {
            ...source,
            ...(workDir !== undefined && { workDir: resolve(folder, workDir) }),
            ...(program !== undefined && { program: resolve(folder, program) }),
        },
        accounts: accounts.map(({ name, stack = name, ...own }): FleetAccount => {
            const expand = (value: ParsedValue): FleetValue => expandValue(value, name, folder);
            const [config, structuredConfig]: [Record<string, FleetValue>, Record<string, FleetStructure>] = [
                {},
                {},
            ];
            for (const [key, value] of Object.entries({ ...defaults.config, ...own.config })) {
                if (!isStructure(value)) config[key] = expand(value);
                else
                    structuredConfig[key] = {
                        // An account's name needs no escaping in JSON, so the text is still a literal's.
                        literal: JSON.parse(
                            expandPlaceholders(JSON.stringify(value.literal), name),
                        ) as FleetLiteral,
                        secrets: value.secrets.map(({ path, source }) => ({
                            path: path.map((part) =>
                                typeof part === "string" ? expandPlaceholders(part, name) : part,
                            ),
                            source: expand(source),
                        })),
                    };
            }
            const environment = mapValues({ ...defaults.environment, ...own.environment }, expand);
            return {
                name,
                stack,
                config,
                ...(Object.keys(structuredConfig).length > 0 && { structuredConfig }),
                environment,
            };
        }),
    };
}

function isStructure(value: ParsedValue | ParsedStructure): value is ParsedStructure {
    return typeof value === "object" && "literal" in value;
}

function expandValue(value: ParsedValue, account: string, folder: string): FleetValue {
    if (typeof value === "string") return expandPlaceholders(value, account);
    const { plain, environment, file, secretRef } = value;
    if (plain !== undefined) return expandPlaceholders(plain, account);
    return {
        ...(environment !== undefined && { environment: expandPlaceholders(environment, account) }),
        ...(file !== undefined && { file: resolve(folder, expandPlaceholders(file, account)) }),
        ...(secretRef !== undefined && {
            secretRef: {
                name: expandPlaceholders(secretRef.name, account),
                key: expandPlaceholders(secretRef.key, account),
            },
        }),
    };
}

function invalidFleetError(name: string, issues: readonly z.core.$ZodIssue[]): PortcullisError {
    const problems = issues.map(toProblem);
    const [firstProblem] = problems;
    return new PortcullisError({
        code: "InvalidInput",
        ...(firstProblem !== undefined && { property: firstProblem.path }),
        problem: `${name} is not valid. ${formatTruncatedList(problems, ({ path, reason }) => `${path || "Top level"}: ${reason}`).join("\n")}`,
        remedy: "Nothing has been done.",
    });
}

function toProblem(issue: z.core.$ZodIssue): { readonly path: string; readonly reason: string } {
    if (issue.code === "unrecognized_keys") {
        const path = formatPath([...issue.path, ...issue.keys.slice(0, 1)]);
        const hint = issue.path.includes("config")
            ? " If this is a map and not a secret, put it inside { plain: … }."
            : "";
        return { path, reason: `Unknown setting. Remove it.${hint}` };
    }
    // The object form is the union's last variant. Its issue is more specific than the union's, so report it.
    const [objectIssue] = issue.code === "invalid_union" ? (issue.errors.at(-1) ?? []) : [];
    if (objectIssue !== undefined && objectIssue.path.length > 0) {
        return toProblem({ ...objectIssue, path: [...issue.path, ...objectIssue.path] });
    }
    return { path: formatPath(issue.path), reason: describeIssue(issue) };
}

function describeIssue(issue: z.core.$ZodIssue): string {
    if (issue.code === "invalid_key") return issue.issues[0]?.message ?? issue.message;
    return issue.code === "invalid_type"
        ? `It is missing, or its type is not ${issue.expected}.`
        : issue.message;
}

/** Formats a path such as `accounts[3].config.outscale:region`. */
export function formatPath(path: readonly PropertyKey[]): string {
    return path
        .map((part) => (typeof part === "number" ? `[${part}]` : `.${String(part)}`))
        .join("")
        .replace(/^\./, "");
}
