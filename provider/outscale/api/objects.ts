/** Defines the schemas that validate the objects in OUTSCALE API responses. */
import { z } from "zod";

// The specification marks every property as optional. These schemas require the properties that this package needs, so
// an incomplete response is rejected early. Other missing strings and lists become empty or undefined.
export const withDefault = <T>(schema: z.ZodType<T>, fallback: T): z.ZodType<T> =>
    schema.nullish().transform((value) => value ?? fallback);
const stringOrEmpty = withDefault(z.string(), "");
const listOrEmpty = withDefault<readonly string[]>(z.array(z.string()), []);
export const optionalString = withDefault(z.string().optional(), undefined);

/** A certificate authority. The API never returns its certificate, only the SHA-1 of the DER encoding. */
export const caSchema = z.object({
    CaId: z.string(),
    /** 40 lower-case hexadecimal digits, without colons. */
    CaFingerprint: z.string().transform((value) => value.replaceAll(":", "").toLowerCase()),
    Description: stringOrEmpty,
});
export type Ca = Readonly<z.output<typeof caSchema>>;

/** A rule of the account's allow-list. An empty list means that the criterion is not set. */
export const apiAccessRuleSchema = z.object({
    ApiAccessRuleId: z.string(),
    CaIds: listOrEmpty,
    Cns: listOrEmpty,
    IpRanges: listOrEmpty,
    Description: stringOrEmpty,
});
export type ApiAccessRule = Readonly<z.output<typeof apiAccessRuleSchema>>;

/** The account's API access policy. A maximum of 0 seconds means that access keys need no expiration date. */
export const apiAccessPolicySchema = z.object({
    MaxAccessKeyExpirationSeconds: z.number(),
    RequireTrustedEnv: z.boolean(),
    RequireTrustedEnvSecureMode: z.boolean().optional(),
});
export type ApiAccessPolicy = Readonly<z.output<typeof apiAccessPolicySchema>>;

/** An access key without its secret. Dates look like `2063-04-05T00:00:00.000+0000`. Some keys never expire. */
export const accessKeySchema = z.object({
    AccessKeyId: z.string(),
    /** `ACTIVE` or `INACTIVE`. */
    State: z.string(),
    ExpirationDate: optionalString,
    CreationDate: optionalString,
    Tag: optionalString,
    /** Whether the key expires, and was made in Cockpit after multi-factor sign-in. */
    Trusted: z.boolean().optional(),
});
export type AccessKey = Readonly<z.output<typeof accessKeySchema>>;

/** An access key with its secret, which only CreateAccessKey returns. */
export const accessKeySecretKeySchema = accessKeySchema
    .omit({ Trusted: true })
    .extend({ SecretKey: z.string() });
export type AccessKeySecretKey = Readonly<z.output<typeof accessKeySecretKeySchema>>;

/** A user of EIM, OUTSCALE's identity and access management. */
export const userSchema = z.object({ UserId: z.string(), UserName: z.string() });
export type User = Readonly<z.output<typeof userSchema>>;

/** An entry of the API log, reduced to the fields that this package uses. It never shows a client certificate. */
export const apiLogSchema = z.object({
    QueryDate: z.string(),
    QueryCallName: stringOrEmpty,
    QueryIpAddress: stringOrEmpty,
    /** Empty if the call was not signed with an access key. */
    QueryAccessKey: stringOrEmpty,
    QueryUserAgent: stringOrEmpty,
});
export type ApiLog = Readonly<z.output<typeof apiLogSchema>>;
