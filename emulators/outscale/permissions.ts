/** Evaluates the inline policies of an OUTSCALE EIM (IAM) user to decide which calls the user may make. */
import { z } from "zod";

/** An inline policy: its name, and its document as submitted. */
export const userPolicySchema = z.strictObject({ PolicyName: z.string(), PolicyDocument: z.string() });
export type UserPolicyRecord = Readonly<z.infer<typeof userPolicySchema>>;

/** A policy that allows every call, copied from OUTSCALE's API specification. */
export const ALLOW_ALL_POLICY: UserPolicyRecord = {
    PolicyName: "everything",
    PolicyDocument: '{"Statement": [{"Effect": "Allow", "Action": ["*"], "Resource": ["*"]}]}',
};

const stringsSchema = z.array(z.string()).min(1);

/**
 * A policy statement, which has either `Action` or `NotAction` (OUTSCALE user guide, EIM Policy Elements). The emulator
 * ignores `Resource`, and applies every statement to all resources.
 */
const statementSchema = z
    .strictObject({
        Sid: z.string().optional(),
        Effect: z.enum(["Allow", "Deny"]),
        Action: stringsSchema.optional(),
        NotAction: stringsSchema.optional(),
        Resource: stringsSchema,
    })
    .refine(({ Action, NotAction }) => (Action === undefined) !== (NotAction === undefined));
const documentSchema = z.strictObject({ Statement: z.array(statementSchema).min(1) });
type Statement = z.infer<typeof statementSchema>;

/** Returns a policy document's statements, or undefined if the document is invalid. */
function parseStatements(document: string): readonly Statement[] | undefined {
    try {
        return documentSchema.safeParse(JSON.parse(document)).data?.Statement;
    } catch {
        return undefined;
    }
}

export function isPolicyDocument(document: string): boolean {
    return parseStatements(document) !== undefined;
}

/** Matches an action against a pattern such as `api:Read*`, case-sensitively. */
function matchesAction(pattern: string, action: string): boolean {
    return new RegExp(`^${RegExp.escape(pattern).replaceAll("\\*", ".*")}$`).test(action);
}

function appliesToAction({ Action, NotAction = [] }: Statement, action: string): boolean {
    const isListed = (Action ?? NotAction).some((pattern) => matchesAction(pattern, action));
    return Action === undefined ? !isListed : isListed;
}

/** Checks whether a user's policies allow an API call. A Deny overrides any Allow. */
export function isCallAllowed(policies: readonly UserPolicyRecord[], call: string): boolean {
    const applicable = policies
        .flatMap(({ PolicyDocument }) => parseStatements(PolicyDocument) ?? [])
        .filter((statement) => appliesToAction(statement, `api:${call}`));
    return applicable.length > 0 && applicable.every(({ Effect }) => Effect === "Allow");
}
