/** Reads an IAM policy, or a permissions boundary, as rights and limits. */
import { z } from "zod";
import { isAboutEverything, isStatement, normalizeRights, type Right } from "../access/rights";
import { digestValue } from "../canonical-json";
import { toList, toProperties, toText } from "../grants/stack";
import { tryParseJson } from "../json";

/** A right, or a limit if `isDenial`. */
export interface Permission {
    readonly right: Right;
    readonly isDenial: boolean;
}

const ADMINISTRATOR_POLICY = /^arn:[\w-]+:iam::aws:policy\/AdministratorAccess$/;
const DENYING_POLICY = /^arn:[\w-]+:iam::aws:policy\/(AWSDenyAll|AWSCompromisedKeyQuarantine)/;

const listSchema = z.union([z.string().transform((value) => [value]), z.array(z.string())]);
const statementSchema = z.looseObject({
    Effect: z.string(),
    Action: listSchema.optional(),
    Resource: listSchema.optional(),
});
const documentSchema = z.object({
    Statement: z.union([statementSchema.transform((one) => [one]), z.array(statementSchema)]),
});

type Parts = Readonly<Record<string, unknown>>;

/**
 * Returns undefined unless the policy has IAM's form.
 * @param policy an object, or JSON text
 * @param convert rewrites what a statement has beside its effect, actions and resources
 */
export function readDocument(policy: unknown, convert = (parts: Parts) => parts): Permission[] | undefined {
    const document = typeof policy === "string" ? tryParseJson(policy) : policy;
    return documentSchema
        .safeParse(document)
        .data?.Statement.map(({ Sid: _id, Effect, Action = ["*"], Resource = ["*"], ...rest }) => {
            const parts = convert(rest);
            const proviso = Object.keys(parts).length > 0 && {
                proviso: { digest: abbreviate(parts), parts },
            };
            return {
                right: { actions: Action, resources: Resource, ...proviso },
                isDenial: Effect === "Deny",
            };
        });
}

/** Lists the values of a `Principal`, whatever their kinds. */
export function listPrincipals(principal: unknown): readonly string[] {
    return typeof principal === "string"
        ? [principal]
        : Object.values(toProperties(principal)).flatMap(toList).map(toText);
}

/** A policy in another form is only known by its digest. */
export function describeDocument(policy: unknown): readonly Permission[] {
    const describeOther = (): Permission[] => {
        const document = typeof policy === "string" ? (tryParseJson(policy) ?? policy) : policy;
        return [{ right: { name: `the inline policy ${abbreviate(document)}` }, isDenial: false }];
    };
    return readDocument(policy) ?? describeOther();
}

/** Describes a managed policy whose document is not at hand. */
export function describeArn(arn: string): Permission {
    return { right: { name: arn }, isDenial: DENYING_POLICY.test(arn) };
}

export function nameBoundary(arn?: unknown): string {
    return typeof arn === "string" ? `the boundary ${arn}` : "the boundary";
}

/** A boundary's denials work like those of any policy. What it allows grants nothing, and only limits the rest. */
export function describeBoundary(arn: unknown, document: unknown): readonly Permission[] {
    if (document === undefined) return [{ right: { name: nameBoundary(arn) }, isDenial: true }];
    const permissions = describeDocument(document);
    const allows = selectRights(permissions, false).filter(isStatement);
    return [
        { right: { name: nameBoundary(), allows }, isDenial: true },
        ...permissions.filter(({ isDenial }) => isDenial),
    ];
}

export function selectRights(permissions: readonly Permission[], wantsDenials: boolean): Right[] {
    return normalizeRights(
        permissions.filter(({ isDenial }) => isDenial === wantsDenials).map(({ right }) => right),
    );
}

export function allowsEverything(right: Right): boolean {
    return "name" in right ? ADMINISTRATOR_POLICY.test(right.name) : isAboutEverything(right);
}

function abbreviate(value: unknown): string {
    return digestValue(value).slice(0, 8);
}
