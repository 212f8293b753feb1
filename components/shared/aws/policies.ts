/** Defines the types of IAM policies, and builds the statements that several components share. */

export interface Statement {
    readonly Sid: string;
    readonly Effect: "Allow" | "Deny";
    readonly Principal?: "*" | Readonly<Record<string, string>>;
    readonly Action: readonly string[];
    /** Required, except in trust policies. */
    readonly Resource?: readonly string[];
    readonly Condition?: Readonly<Record<string, Readonly<Record<string, string | readonly string[]>>>>;
}

/** A statement that applies to all actions except the listed ones. */
export type NotActionStatement = Omit<Statement, "Action"> & { readonly NotAction: readonly string[] };

export interface PolicyDocument<Item = Statement> {
    readonly Version: "2012-10-17";
    readonly Statement: readonly Item[];
}

export function policyDocument<Item extends Statement | NotActionStatement = Statement>(
    statements: readonly NoInfer<Item>[],
): PolicyDocument<Item> {
    return { Version: "2012-10-17", Statement: statements };
}

export function allow(Sid: string, Action: readonly string[], Resource: readonly string[]): Statement {
    return { Sid, Effect: "Allow", Action, Resource };
}

/** The partition, account and region from which ARNs are built. */
export interface ArnScope {
    /** For example "aws", "aws-cn", "aws-us-gov" or "aws-eusc". */
    readonly partition: string;
    readonly account: string;
    readonly region: string;
}

/**
 * Builds the condition that a KMS key is used through the given service. The suffix amazonaws.com is correct in every
 * partition, because a partition's own DNS suffix only applies to endpoints.
 */
export function viaServiceCondition(
    service: "logs" | "s3" | "secretsmanager" | "sns",
    { region }: ArnScope,
): Readonly<Record<string, string>> {
    return { "kms:ViaService": `${service}.${region}.amazonaws.com` };
}

/** The actions that administer a KMS key. They exclude encrypting, decrypting and creating grants. */
const KEY_ADMIN_ACTIONS = [
    "kms:CancelKeyDeletion",
    "kms:CreateAlias",
    "kms:DeleteAlias",
    "kms:DescribeKey",
    "kms:DisableKey",
    "kms:DisableKeyRotation",
    "kms:EnableKey",
    "kms:EnableKeyRotation",
    "kms:GetKeyPolicy",
    "kms:GetKeyRotationStatus",
    "kms:ListGrants",
    "kms:ListKeyPolicies",
    "kms:ListKeyRotations",
    "kms:ListResourceTags",
    "kms:PutKeyPolicy",
    "kms:RevokeGrant",
    "kms:RotateKeyOnDemand",
    "kms:ScheduleKeyDeletion",
    "kms:TagResource",
    "kms:UntagResource",
    "kms:UpdateAlias",
    "kms:UpdateKeyDescription",
];

/** Builds the account's root principal, which delegates access decisions to the IAM policies in the account. */
export function accountPrincipal({ partition, account }: ArnScope): Readonly<Record<string, string>> {
    return { AWS: `arn:${partition}:iam::${account}:root` };
}

/** Builds the key policy statement that lets the account's administrators manage the key, to prevent a lock-out. */
export function keyAdminStatement(scope: ArnScope): Statement {
    return allowAccount("AdministrationByTheAccount", scope, KEY_ADMIN_ACTIONS);
}

/** Builds a key policy's statement for the account's principals, as far as IAM allows them the same. */
export function allowAccount(Sid: string, scope: ArnScope, Action: readonly string[]): Statement {
    return { Sid, Effect: "Allow", Principal: accountPrincipal(scope), Action, Resource: ["*"] };
}

/** The actions that Vault's KMS auto-unseal needs. */
export const SEAL_ACTIONS: readonly string[] = ["kms:Decrypt", "kms:DescribeKey", "kms:Encrypt"];

export interface ServiceAccountName {
    readonly namespace: string;
    readonly name: string;
}

/**
 * Builds a trust policy that lets exactly one Kubernetes service account assume the role, through IRSA (IAM roles for
 * service accounts).
 * @param oidcProviderArn `arn:aws:iam::<account>:oidc-provider/<issuer without scheme>`
 */
export function irsaTrustPolicy(oidcProviderArn: string, serviceAccount: ServiceAccountName): PolicyDocument {
    const issuer = oidcProviderArn.slice(oidcProviderArn.indexOf("/") + 1);
    return policyDocument([
        {
            Sid: "OneServiceAccount",
            Effect: "Allow",
            Principal: { Federated: oidcProviderArn },
            Action: ["sts:AssumeRoleWithWebIdentity"],
            Condition: {
                StringEquals: {
                    [`${issuer}:aud`]: "sts.amazonaws.com",
                    [`${issuer}:sub`]: `system:serviceaccount:${serviceAccount.namespace}:${serviceAccount.name}`,
                },
            },
        },
    ]);
}

/** Builds a trust policy that lets exactly one service account assume the role, through EKS Pod Identity. */
export function podIdentityTrustPolicy(
    clusterName: string,
    serviceAccount: ServiceAccountName,
): PolicyDocument {
    return policyDocument([
        {
            Sid: "OneServiceAccount",
            Effect: "Allow",
            Principal: { Service: "pods.eks.amazonaws.com" },
            Action: ["sts:AssumeRole", "sts:TagSession"],
            Condition: {
                StringEquals: {
                    "aws:RequestTag/eks-cluster-name": clusterName,
                    "aws:RequestTag/kubernetes-namespace": serviceAccount.namespace,
                    "aws:RequestTag/kubernetes-service-account": serviceAccount.name,
                },
            },
        },
    ]);
}
