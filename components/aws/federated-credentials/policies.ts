/** Builds the roles' trust policies for FederatedCredentials, and its guard policy against long-lived keys. */
import type * as pulumi from "@pulumi/pulumi";
import {
    policyDocument,
    type NotActionStatement,
    type PolicyDocument,
    type Statement,
} from "../../shared/aws/policies";
import { parseClauses, toIamCondition } from "../../../provider/shared/access/statements/conditions";
import { PortcullisError } from "../../../provider/shared/errors";
import type { FederatedRoleArgs, SamlTrustArgs } from "./args";
import { nameArgument } from "../../../provider/shared/text/naming";
import { REGIONAL_ONLY_PARTITIONS, SIGN_IN_HOSTS } from "../../../provider/aws/api/partitions";

export const TRUST_STATEMENT_ID = "PeopleWhoSignedIn";

/** The arguments of a role that affect its trust policy. */
export type TrustConditions = Pick<
    pulumi.Unwrap<FederatedRoleArgs>,
    | "sessionNames"
    | "sourceIdentities"
    | "allowSessionTags"
    | "subjects"
    | "claims"
    | "excludedClaims"
    | "trust"
>;
export type SamlConditions = Pick<pulumi.Unwrap<SamlTrustArgs>, "signInRegions" | "encryptedAssertions">;

type ConditionValues = Readonly<Record<string, readonly string[]>>;

/**
 * Builds a trust policy that accepts SAML assertions addressed to AWS's global or regional sign-in pages.
 *
 * @throws PortcullisError `InvalidInput` if the partition's sign-in host is unknown
 */
export function buildSamlTrust(
    providerArn: string,
    conditions: TrustConditions,
    saml: SamlConditions,
): PolicyDocument {
    const { signInRegions = ["*"], encryptedAssertions = false } = saml;
    const [, partition = ""] = providerArn.split(":");
    const host = SIGN_IN_HOSTS[partition];
    if (host === undefined) {
        throw new PortcullisError({
            code: "InvalidInput",
            problem: `Portcullis does not know the SAML sign-in URLs of the partition ${partition}.`,
            remedy: `Use ${nameArgument("oidc")} instead of SAML in this partition.`,
        });
    }
    const pages = [
        ...(REGIONAL_ONLY_PARTITIONS.includes(partition) ? [] : [host]),
        ...signInRegions.map((region) => `${region}.${host}`),
    ].map((page) => `https://${page}/saml`);
    // AWS receives encrypted assertions at separate URLs, under `/saml/acs/`.
    return buildTrustPolicy(providerArn, "sts:AssumeRoleWithSAML", conditions, {
        StringLike: {
            "SAML:aud": encryptedAssertions ? [...pages, ...pages.map((page) => `${page}/acs/*`)] : pages,
        },
    });
}

/** Builds a trust policy that accepts ID tokens of the listed subjects, issued for one of the clients. */
export function buildOidcTrust(
    providerArn: string,
    conditions: TrustConditions,
    clientIds: readonly string[],
): PolicyDocument {
    if (conditions.subjects === undefined) return policyDocument(listFurther(conditions));
    // The ARN ends with `oidc-provider/<issuer>`.
    const issuer = providerArn.slice(providerArn.indexOf("/") + 1);
    const { subjects, claims, excludedClaims = {} } = conditions;
    const tests: Record<string, ConditionValues> = { StringEquals: { [`${issuer}:aud`]: clientIds } };
    const add = (patternsByClaim: ConditionValues, operator: string, quantifier: string): void => {
        for (const [claim, patterns] of Object.entries(patternsByClaim)) {
            // Only `amr` is a list.
            const test = claim === "amr" ? `${quantifier}:${operator}` : operator;
            tests[test] = { ...tests[test], [`${issuer}:${claim}`]: patterns };
        }
    };
    add({ sub: subjects, ...claims }, "StringLike", "ForAnyValue");
    add(excludedClaims, "StringNotLike", "ForAllValues");
    return buildTrustPolicy(providerArn, "sts:AssumeRoleWithWebIdentity", conditions, tests);
}

function buildTrustPolicy(
    providerArn: string,
    action: string,
    conditions: TrustConditions,
    tests: Readonly<Record<string, ConditionValues>>,
): PolicyDocument {
    const { sessionNames, sourceIdentities, allowSessionTags = false } = conditions;
    const statement: Statement = {
        Sid: TRUST_STATEMENT_ID,
        Effect: "Allow",
        Principal: { Federated: providerArn },
        Action: [
            action,
            ...(sourceIdentities === undefined ? [] : ["sts:SetSourceIdentity"]),
            ...(allowSessionTags ? ["sts:TagSession"] : []),
        ],
        Condition: {
            ...tests,
            StringLike: {
                ...tests.StringLike,
                ...(sessionNames !== undefined && { "sts:RoleSessionName": sessionNames }),
                ...(sourceIdentities !== undefined && { "sts:SourceIdentity": sourceIdentities }),
            },
        },
    };
    const added = parseClauses(conditions.trust?.conditions) ?? [];
    // The cast is safe: both parts are conditions.
    const Condition = toIamCondition([...added, ...(parseClauses(statement.Condition) ?? [])]) as NonNullable<
        Statement["Condition"]
    >;
    return policyDocument([
        added.length > 0 ? { ...statement, Condition } : statement,
        ...listFurther(conditions),
    ]);
}

function listFurther({ trust }: TrustConditions): Statement[] {
    // The cast is safe: they are only turned into JSON, or read by `listClauses`, which takes anything.
    return (trust?.statements ?? []) as Statement[];
}

/** The actions that create a credential that never expires. */
const KEY_ACTIONS = [
    "iam:CreateAccessKey",
    "iam:CreateLoginProfile",
    "iam:CreateServiceSpecificCredential",
    "iam:CreateUser",
    "iam:ResetServiceSpecificCredential",
    "iam:UpdateLoginProfile",
    "iam:UploadSSHPublicKey",
    "iam:UploadSigningCertificate",
];

/** The only actions that other identities may perform on a break-glass (emergency access) role or user. */
const READ_AND_ASSUME = ["iam:Generate*", "iam:Get*", "iam:List*", "iam:Simulate*", "sts:*"];

/**
 * Builds the policy that lets only break-glass identities create long-lived credentials or change a break-glass
 * identity. Without the second limit, an administrator could create and assume a role with a break-glass name, or
 * remove that role's permissions. The policy does not require MFA: AWS cannot see a federated user's second factor.
 */
export function buildGuardPolicy(
    breakGlassArns: readonly string[],
): PolicyDocument<Statement | NotActionStatement> {
    const denyOthers = {
        Effect: "Deny",
        Condition: { ArnNotLike: { "aws:PrincipalArn": breakGlassArns } },
    } as const;
    // An account's root user cannot be created or changed, so it needs no protection.
    const guardedArns = breakGlassArns.filter((arn) => !arn.endsWith(":root"));
    const denyKeys = { Sid: "NoLongLivedKeys", ...denyOthers, Action: KEY_ACTIONS, Resource: ["*"] };
    const denyChanges = {
        Sid: "BreakGlassStays",
        ...denyOthers,
        NotAction: READ_AND_ASSUME,
        Resource: guardedArns,
    };
    return policyDocument(guardedArns.length === 0 ? [denyKeys] : [denyKeys, denyChanges]);
}
