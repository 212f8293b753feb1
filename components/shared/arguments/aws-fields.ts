/** Defines the fields for AWS's names, ids and ARNs that several components take. */
import { z } from "zod";
import { isOidcProviderArn, isRoleArn } from "../../../provider/shared/arn";
import { isRegion } from "../../../provider/shared/region";
import { textField } from "./fields";
import { allowNoValue } from "./schema";

export const regionField = textField(isRegion, 'Invalid region. Use the form "eu-west-3".');

export const roleNameField = textField(/^[\w+=,.@-]{1,64}$/, "Not a role name. Use role.name, not the ARN.");

export const roleArnField = textField(
    isRoleArn,
    'Not the ARN of a role. Use the form "arn:aws:iam::123456789012:role/name".',
);

export const policyArnField = textField(
    /^arn:aws[a-z-]*:iam::(?:\d{12}|aws):policy\/\S+$/,
    'Not the ARN of a managed policy. Use the form "arn:aws:iam::123456789012:policy/name".',
);

export const oidcProviderArnField = textField(
    isOidcProviderArn,
    'Not the ARN of an OpenID Connect provider. Use the form "arn:aws:iam::123456789012:oidc-provider/…".',
);

/** Pulumi leaves out a tag without a value. */
export const tagsField = allowNoValue(z.record(z.string(), z.unknown()));
