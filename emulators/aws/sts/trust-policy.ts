/** Evaluates an IAM role's trust policy for a federated caller. Unsupported conditions fail closed. */
import { z } from "zod";
import { parseJson } from "../../../provider/shared/input/json";

const stringsSchema = z.union([z.string(), z.array(z.string()).min(1)]).transform((value) => [value].flat());

const statementSchema = z.strictObject({
    Sid: z.string().optional(),
    Effect: z.enum(["Allow", "Deny"]),
    Principal: z.union([z.literal("*"), z.record(z.string(), stringsSchema)]),
    Action: stringsSchema,
    Condition: z.record(z.string(), z.record(z.string(), stringsSchema)).default({}),
});

const policySchema = z.strictObject({
    Version: z.enum(["2012-10-17", "2008-10-17"]).optional(),
    Id: z.string().optional(),
    Statement: z
        .union([statementSchema, z.array(statementSchema).min(1)])
        .transform((value) => [value].flat()),
});

export type TrustPolicy = z.output<typeof policySchema>;
type Statement = TrustPolicy["Statement"][number];

/** A federated caller and the action that it requests. */
export interface Caller {
    /** The ARN of the provider that authenticated the caller. */
    readonly provider: string;
    /** For example, `sts:AssumeRoleWithSAML`. */
    readonly action: string;
    /** The values that the policy's conditions test, by lower-case key, such as `saml:aud`. */
    readonly context: ReadonlyMap<string, readonly string[]>;
}

export interface Verdict {
    readonly allowed: boolean;
    /** The conditions and principals that the emulator cannot evaluate. They never help to allow the caller. */
    readonly unsupported: readonly string[];
}

/** Parses a trust policy from an object or a JSON string. Throws if the policy is malformed. */
export function parseTrustPolicy(policy: unknown): TrustPolicy {
    const parsed = policySchema.safeParse(
        typeof policy === "string" ? parseJson(policy, "The trust policy") : policy,
    );
    if (parsed.success) return parsed.data;
    throw new Error(`The trust policy is malformed: ${z.prettifyError(parsed.error)}`);
}

/** Compiles an IAM pattern, in which `*` matches any text and `?` matches one character. */
function wildcardToRegExp(pattern: string, flags?: "i"): RegExp {
    const source = RegExp.escape(pattern).replaceAll("\\*", ".*").replaceAll("\\?", ".");
    return new RegExp(`^${source}$`, `s${flags ?? ""}`);
}

const OPERATORS: Readonly<Record<string, (value: string, expected: string) => boolean>> = {
    StringEquals: (value, expected) => value === expected,
    StringLike: (value, expected) => wildcardToRegExp(expected).test(value),
};

/** The SAML, STS and `<OIDC issuer>:` condition keys that the emulator knows. AWS may have values for others. */
const SUPPORTED_KEYS =
    /^(?:saml:(?:aud|iss|sub|sub_type|namequalifier|doc)|sts:(?:rolesessionname|sourceidentity)|[^:]+(?::\d+)?(?:\/.*)?:(?:aud|sub|amr))$/;

const FOR_ANY_VALUE = "ForAnyValue:";

/** Returns whether one condition is met, or undefined if the emulator does not support the condition. */
function evaluateCondition(
    operator: string,
    key: string,
    expected: readonly string[],
    context: Caller["context"],
): boolean | undefined {
    const isForAnyValue = operator.startsWith(FOR_ANY_VALUE);
    const baseOperator = isForAnyValue ? operator.slice(FOR_ANY_VALUE.length) : operator;
    const isNegated = baseOperator.startsWith("StringNot");
    const compare = OPERATORS[baseOperator.replace("StringNot", "String")];
    const hasPolicyVariable = expected.some((value) => value.includes("${"));
    if (compare === undefined || hasPolicyVariable || !SUPPORTED_KEYS.test(key.toLowerCase()))
        return undefined;
    const values = context.get(key.toLowerCase()) ?? [];
    const isExpected = (value: string) => expected.some((pattern) => compare(value, pattern));
    if (!isNegated) return values.some(isExpected);
    // With ForAnyValue, StringNot… needs at least one value that does not match.
    // Without ForAnyValue, no value may match, so a key with no values passes.
    return isForAnyValue ? values.some((value) => !isExpected(value)) : !values.some(isExpected);
}

function matchStatement(statement: Statement, { provider, action, context }: Caller) {
    const isWildcard = statement.Principal === "*";
    const appliesToCaller =
        (statement.Principal === "*" || statement.Principal["Federated"]?.includes(provider) === true) &&
        statement.Action.some((pattern) => wildcardToRegExp(pattern, "i").test(action));
    if (!appliesToCaller) return { effect: statement.Effect, matches: false, unsupported: [] };
    const checks = Object.entries(statement.Condition).flatMap(([operator, keys]) =>
        Object.entries(keys).map(([key, expected]) => ({
            name: `${operator} on ${key}`,
            isMet: evaluateCondition(operator, key, expected, context),
        })),
    );
    // AWS does not document whether `Principal: "*"` includes federated callers.
    if (isWildcard) checks.push({ name: "Principal *", isMet: undefined });
    const unsupported = checks.filter((check) => check.isMet === undefined).map((check) => check.name);
    // Fail closed: an unsupported condition counts as met in a Deny, and as unmet in an Allow.
    const matches = checks.every((check) => check.isMet ?? statement.Effect === "Deny");
    return { effect: statement.Effect, matches, unsupported };
}

/** Allows the caller only if an Allow statement matches and no Deny statement does. */
export function evaluateTrustPolicy(policy: TrustPolicy, caller: Caller): Verdict {
    const results = policy.Statement.map((statement) => matchStatement(statement, caller));
    const hasMatch = (effect: Statement["Effect"]) =>
        results.some((result) => result.effect === effect && result.matches);
    const unsupported = results.flatMap((result) => result.unsupported);
    return { allowed: hasMatch("Allow") && !hasMatch("Deny"), unsupported };
}
