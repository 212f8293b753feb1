/** Defines and validates the inputs of CliProfile, an AWS profile that gets its credentials from `portcullis`. */
import { z } from "zod";
import { durationField, tryParseDuration } from "../../shared/duration";
import { filePathSchema } from "../../shared/files/path";
import { checkInputs, isKnown } from "../../engine/inputs";
import { isRegion } from "../../shared/region";
import type { CheckFailure, CheckResult, PlannedInputs } from "../../engine/resource";
import { isRoleArn, isSamlProviderArn } from "../../shared/iam/arn";
import { localFileSchema, signInSchema, commandWordSchema, type CredentialsRequest } from "./sign-in";
import { spellArgument } from "../../shared/text/naming";

/** AWS tools renew credentials once 15 minutes remain, so a session must last somewhat longer to be reused. */
const MIN_DURATION_MS = 20 * 60_000;
const MAX_DURATION_MS = 12 * 3_600_000;

function isAllowedDuration(text: string): boolean {
    const durationMs = tryParseDuration(text) ?? 0;
    return durationMs >= MIN_DURATION_MS && durationMs <= MAX_DURATION_MS;
}

/** Profile names that every AWS tool can read. The JavaScript SDK ignores names with a space. */
export const PROFILE_NAME = /^(?!__proto__$)[A-Za-z0-9_@+.:/-]{1,100}$/;

export const profileSchema = z.object({
    profile: z.string().regex(PROFILE_NAME, {
        error: "Not every tool can read this name. Use 1 to 100 letters, digits and _ @ + . : / -",
    }),
    path: filePathSchema.optional(),
    roleArn: z.string().refine(isRoleArn, {
        error: 'Not a role ARN. Use the form "arn:aws:iam::123456789012:role/deployer".',
    }),
    providerArn: z
        .string()
        .refine(isSamlProviderArn, {
            error: 'Not a SAML provider ARN. Use the form "arn:aws:iam::123456789012:saml-provider/keycloak".',
        })
        .optional(),
    signIn: signInSchema,
    duration: durationField()
        .refine(isAllowedDuration, {
            error: "Use 20m to 12h: tools renew credentials once 15 minutes remain.",
        })
        .optional(),
    region: z.string().refine(isRegion, { error: 'Invalid region. Use the form "eu-west-3".' }).optional(),
    askpass: localFileSchema.optional(),
    caFile: localFileSchema.optional(),
    cache: z.enum(["keyring", "file"], { error: 'Use one of: "keyring", "file".' }).optional(),
    command: z
        .array(commandWordSchema)
        .refine(([program = ""]) => /^(?:\/|\\\\|[A-Za-z]:[\\/]|[A-Za-z0-9._-]+$)/.test(program), {
            error: "The first item must be a program's full path, or the name of a program on PATH.",
        })
        .optional(),
    adopt: z.boolean().default(false),
});

export interface CliProfileInputs extends CredentialsRequest {
    readonly profile: string;
    /** The config file: an absolute path or `~/…`. Default: the file that AWS tools read. */
    readonly path?: string | undefined;
    /** The program and first arguments that run `portcullis`. */
    readonly command?: readonly string[] | undefined;
    /** Whether to take over an existing profile of this name. */
    readonly adopt: boolean;
}

export function checkProfile(inputs: unknown): CheckResult<CliProfileInputs> {
    return checkInputs(profileSchema, inputs, checkProviderArn);
}

/** Refuses `providerArn` with OpenID Connect, for which STS finds the provider from the ID token's issuer. */
function checkProviderArn({ signIn, providerArn }: PlannedInputs<CliProfileInputs>): readonly CheckFailure[] {
    if (providerArn === undefined || !isKnown<CliProfileInputs["signIn"]>(signIn)) return [];
    if (signIn.oidc === undefined) return [];
    const reason = `This argument only applies to SAML, not to ${spellArgument("signIn.oidc")}. Remove it.`;
    return [{ property: "providerArn", reason }];
}
