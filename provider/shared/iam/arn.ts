/** Recognises the ARNs of IAM roles, policies and identity providers. */

const IAM_ARN_PREFIX = "arn:aws[a-z-]*:iam::[0-9]{12}";

/** Matches the start of the ARN of a policy that AWS manages. */
export const AWS_POLICY = /arn:[\w-]+:iam::aws:policy\//;

/** Checks for an OIDC provider's ARN. It ends in the issuer: a host name with an optional path. */
export function isOidcProviderArn(text: string): boolean {
    return new RegExp(`^${IAM_ARN_PREFIX}:oidc-provider/[A-Za-z0-9.-]+(/[A-Za-z0-9._/-]*)?$`).test(text);
}

export function isSamlProviderArn(text: string): boolean {
    return new RegExp(`^${IAM_ARN_PREFIX}:saml-provider/[\\w._-]{1,128}$`).test(text);
}

export function isRoleArn(text: string): boolean {
    return new RegExp(`^${IAM_ARN_PREFIX}:role/[\\w+=,.@/-]+$`).test(text);
}
