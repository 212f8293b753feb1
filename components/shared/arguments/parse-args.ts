/** Checks a component's arguments against its schema: plain values at once, and outputs as they resolve (docs/adr/0054). */
import { setImmediate, setTimeout } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import type { z } from "zod";
import { hasTestingMocks, canRunProviders } from "../../../provider/engine/classes/engine";
import { inspectOutput } from "../../../provider/engine/classes/internals";
import { formatIssue, isUnknownAt } from "../../../provider/engine/inputs";
import { NO_VALUE, UNKNOWN, type CheckFailure } from "../../../provider/engine/resource";
import { throwIfFailures } from "../../../provider/shared/invalid-args";
import { enterPosition, joinPath, mapParts, type Position } from "./positions";
import { isLimitList, type WithDefaults } from "./schema";
import { isDeferred, isObject } from "./type-guards";
import { describeArgs, inspectArgs, normalizeValue } from "./validate-args";

/**
 * A list's item, a map's entry or a key of an IAM condition. Within a larger output, one without a value is undefined.
 * An undefined property elsewhere is the usual way to omit it.
 */
const ITEM_PATH = /\]$|\.Condition\.[^.]+\./;

const MOCK_ADVICE = " If it comes from a mocked resource, return it from `mocks.newResource`.";
const NO_LIMIT =
    "The output is an empty list, which would remove the restriction. Give it an item, or leave the argument out.";

/**
 * Each validation reads all arguments. If hundreds of outputs resolve one by one, such as a policy for each role, all
 * but the first validations wait for a multiple of the shortest one's duration, and so cover more outputs.
 */
const [PROMPT_VALIDATIONS, PAUSE_FACTOR] = [3, 5];

interface Owner {
    /** The component's class, such as "VaultCluster". */
    readonly kind: string;
    readonly name: string;
    /** Reports a failure that is found after the constructor has returned. */
    readonly guard: <T>(work: () => T | Promise<T>) => Promise<T>;
}

/**
 * Returns the arguments with their defaults. Each output is replaced by one that only resolves if it passes the schema.
 * It does not wait for the other outputs, since a program may derive those from the component's own.
 * @throws PortcullisError `InvalidInput` that lists the faults of all plain values
 */
export function parseArgs<Args, Values>(
    { kind, name, guard }: Owner,
    args: Args,
    schema: z.ZodType<Values>,
): WithDefaults<Args, Values> {
    const resolved = new Map<unknown, unknown>();
    const durations: number[] = [];
    const validate = (): void => {
        const start = performance.now();
        throwIfFailures(kind, name, findArgFailures(kind, args, schema, resolved));
        durations.push(performance.now() - start);
    };
    const pause = (): Promise<void> =>
        durations.length < PROMPT_VALIDATIONS
            ? setImmediate()
            : setTimeout(PAUSE_FACTOR * Math.min(...durations));
    validate();
    let nextValidation: Promise<void> | undefined;
    // Outputs that resolve together, such as those of one stack, are checked together and named in one error.
    const validateSoon = (): Promise<void> =>
        (nextValidation ??= pause().then(() => {
            nextValidation = undefined;
            return guard(validate);
        }));
    const complete = (value: unknown, position: Position): unknown => {
        if (!isDeferred(value)) return mapParts(applyDefault(value, position), position, complete);
        const check = async (result: unknown): Promise<unknown> => {
            if (!(await isMocked(value))) resolved.set(value, result);
            await validateSoon();
            return complete(normalizeValue(result ?? undefined, position.spec), position);
        };
        return value instanceof Promise
            ? value.then(check)
            : pulumi.all([value]).apply(([result]) => check(result));
    };
    const root = { path: "", spec: describeArgs(kind), schema };
    // The cast is safe: `complete` keeps the shape of the arguments, and only adds the schema's defaults.
    return complete(normalizeValue(args, root.spec), root) as WithDefaults<Args, Values>;
}

/**
 * Lists the missing, misspelt and wrongly typed arguments, and what the schema refuses of the others.
 * @param resolved the values of the outputs and promises that have resolved so far
 */
export function findArgFailures(
    kind: string,
    args: unknown,
    schema: z.ZodType,
    resolved: ReadonlyMap<unknown, unknown> = new Map(),
): readonly CheckFailure[] {
    const root: Position = { path: "", spec: describeArgs(kind), schema };
    const failures: CheckFailure[] = [];
    const substitute = (value: unknown, position: Position, isInOutput = false): unknown => {
        const isResolved = resolved.has(value);
        const result = isResolved ? (resolved.get(value) ?? undefined) : value;
        const isItem = isInOutput && ITEM_PATH.test(position.path);
        if ((isResolved || isItem) && (result ?? undefined) === undefined && !acceptsNoValue(position)) {
            failures.push({
                property: position.path,
                reason: NO_VALUE + (hasTestingMocks() ? MOCK_ADVICE : ""),
            });
            return value;
        }
        if (isInOutput && isLimitList(position.schema) && Array.isArray(value) && value.length === 0)
            failures.push({ property: position.path, reason: NO_LIMIT });
        if (isResolved) return substitute(result, position, true);
        return mapParts(value, position, (part, below) => substitute(part, below, isInOutput));
    };
    const current = resolved.size === 0 ? args : substitute(normalizeValue(args, root.spec), root);
    const { normalized, failures: typeFailures } = inspectArgs(kind, current);
    failures.push(...typeFailures);
    if (isObject(normalized)) failures.push(...findSchemaFailures(schema, normalized, root, failures));
    return [
        ...new Map(failures.map((failure) => [`${failure.property}: ${failure.reason}`, failure])).values(),
    ];
}

/** Only the plugin can omit a plain argument, because it awaits outputs before the constructor runs. */
function acceptsNoValue({ spec, allowsNoValue }: Position): boolean {
    return allowsNoValue === true || (spec.omissible === true && spec.plain !== true);
}

/** Lists what a component's schema refuses of the arguments that its parent derives. They may contain `UNKNOWN`. */
export function findPartFailures(kind: string, args: object, schema: z.ZodType): readonly CheckFailure[] {
    return findSchemaFailures(schema, args, { path: "", spec: describeArgs(kind), schema }, []);
}

/** The schema sees an output, and a value that is already refused, as `UNKNOWN`. */
function findSchemaFailures(
    schema: z.ZodType,
    args: object,
    root: Position,
    earlier: readonly CheckFailure[],
): readonly CheckFailure[] {
    const refused = new Set(earlier.map(({ property }) => property));
    const hide = (value: unknown, position: Position): unknown =>
        isDeferred(value) || refused.has(position.path)
            ? UNKNOWN
            : mapParts(applyDefault(value, position), position, hide);
    const planned = hide(args, root);
    const issues = schema.safeParse(planned, { error: formatIssue, jitless: true }).error?.issues ?? [];
    return issues
        .filter(({ path }) => !isUnknownAt(planned, path))
        .map((issue) => {
            const { path } = issue.path.reduce(enterPosition, root);
            const rest = issue.code === "custom" ? String(issue.params?.property ?? "") : "";
            return { property: joinPath(path, rest) || "args", reason: issue.message };
        })
        .filter(({ property }) => !refused.has(property));
}

function applyDefault(value: unknown, { defaultValue }: Position): unknown {
    return value === undefined ? defaultValue : value;
}

/** Pulumi's usual mocks make up a resource's id and leave out its ARN. Checking those would fail users' unit tests. */
async function isMocked(value: unknown): Promise<boolean> {
    if (canRunProviders() || !pulumi.Output.isInstance(value)) return false;
    const sources = await inspectOutput(value).allResources();
    return [...sources].some((source) => !(source instanceof pulumi.StackReference));
}
