/** Reconstructs who can sign in from the deployed provider and roles, for a stack that has no access record. */
import { z } from "zod";
import type { Gate } from "../../../provider/shared/access/gate";
import type { DeployedChild } from "../../shared/state/find-deployment";
import { describeGate, type TrustedProvider, type TrustingRole } from "./access";
import { TRUST_STATEMENT_ID } from "./policies";

const samlProviderSchema = z.object({ name: z.string(), samlMetadataDocument: z.string() });
const oidcProviderSchema = z.object({ url: z.string(), clientIdLists: z.array(z.string()) });

/** IAM returns a list of one value as that value. */
const valuesSchema = z.union([z.string().transform((value) => [value]), z.array(z.string())]);
const trustPolicySchema = z.object({
    Statement: z.tuple([
        z.object({
            Sid: z.literal(TRUST_STATEMENT_ID),
            Action: valuesSchema,
            Condition: z.object({ StringLike: z.record(z.string(), valuesSchema) }),
        }),
    ]),
});

/** @param adoptedRoleNames the roles that have `adopt` in the program */
export function readDeployedGates(
    name: string,
    children: readonly DeployedChild[],
    adoptedRoleNames: readonly string[],
): readonly Gate[] {
    const provider = readProvider(children);
    if (provider === undefined) return [];
    const roles = filterRoles(children).map((child) =>
        adoptedRoleNames.includes(child.suffix) ? { name: child.suffix, adopt: true } : readRole(child),
    );
    return [describeGate(name, provider, roles)];
}

/**
 * Returns the component's own roles. Children are named `<component>-<suffix>`, and a role's suffix is its IAM name, so
 * comparing the two excludes the roles of similarly named components.
 */
export function filterRoles(children: readonly DeployedChild[]): readonly DeployedChild[] {
    return children.filter(
        ({ type, suffix, outputs }) => type === "aws:iam/role:Role" && suffix === outputs.name,
    );
}

function readProvider(children: readonly DeployedChild[]): TrustedProvider | undefined {
    const outputs = children.find(
        ({ type, suffix }) => suffix === "provider" && type.endsWith("Provider"),
    )?.outputs;
    const saml = samlProviderSchema.safeParse(outputs).data;
    if (saml !== undefined)
        return { samlName: saml.name, documents: { "saml.metadata": saml.samlMetadataDocument } };
    const oidc = oidcProviderSchema.safeParse(outputs).data;
    if (oidc === undefined) return undefined;
    // IAM returns the URL without its scheme.
    const issuer = `https://${oidc.url.replace(/^https:\/\//, "")}`;
    return { oidc: { issuer, clientIds: oidc.clientIdLists } };
}

/** A role whose trust policy the component did not write counts as adopted. */
function readRole({ suffix: name, outputs: { path, assumeRolePolicy } }: DeployedChild): TrustingRole {
    const [statement] = trustPolicySchema.safeParse(parseJson(assumeRolePolicy)).data?.Statement ?? [];
    if (statement === undefined) return { name, adopt: true };
    const conditions = statement.Condition.StringLike;
    const subjects = Object.entries(conditions).find(([key]) => key.endsWith(":sub"))?.[1];
    const { "sts:RoleSessionName": sessionNames, "sts:SourceIdentity": sourceIdentities } = conditions;
    const pages = conditions["SAML:aud"] ?? [];
    const signInRegions = pages.flatMap((page) => /^https:\/\/([^.]+)\.signin\./.exec(page)?.[1] ?? []);
    return {
        name,
        ...(typeof path === "string" && { path }),
        ...(subjects !== undefined && { subjects }),
        ...(sessionNames !== undefined && { sessionNames }),
        ...(sourceIdentities !== undefined && { sourceIdentities }),
        ...(!signInRegions.includes("*") && { signInRegions }),
        allowSessionTags: statement.Action.includes("sts:TagSession"),
        encryptedAssertions: pages.some((page) => page.endsWith("/acs/*")),
    };
}

function parseJson(text: unknown): unknown {
    try {
        return JSON.parse(String(text));
    } catch {
        return undefined;
    }
}
