/** Defines the state of an emulated OUTSCALE account, which is immutable plain JSON. */
import { z } from "zod";
import { ALLOW_ALL_POLICY, userPolicySchema, type UserPolicyRecord } from "../permissions";

const ruleSchema = z.strictObject({
    ApiAccessRuleId: z.string(),
    CaIds: z.array(z.string()),
    Cns: z.array(z.string()),
    IpRanges: z.array(z.string()),
    Description: z.string(),
});

const caSchema = z.strictObject({
    CaId: z.string(),
    /** SHA-1 of the DER: lower-case hex, no colons. */
    CaFingerprint: z.string(),
    Description: z.string(),
    /** The certificate as uploaded. The API never returns it. */
    CaPem: z.string(),
});

const keySchema = z.strictObject({
    AccessKeyId: z.string(),
    /** Returned to API clients only once, by CreateAccessKey. */
    SecretKey: z.string(),
    /** The EIM (IAM) user who owns the key, or null for the root user. */
    UserName: z.string().nullable(),
    State: z.enum(["ACTIVE", "INACTIVE"]),
    Tag: z.string().nullable(),
    /** Dates are milliseconds since the epoch. A null ExpirationDate means that the key never expires. */
    CreationDate: z.number(),
    LastModificationDate: z.number(),
    ExpirationDate: z.number().nullable(),
    /** Whether the key was made in Cockpit, after multi-factor sign-in. No call can make such a key. */
    IsFromCockpit: z.boolean().optional(),
});

const userSchema = z.strictObject({
    UserId: z.string(),
    UserName: z.string(),
    Path: z.string(),
    UserEmail: z.string().nullable(),
    CreationDate: z.number(),
    LastModificationDate: z.number(),
    /** Older state files lack this field. Their users had full permissions, so that is the default. */
    Policies: z.array(userPolicySchema).default([ALLOW_ALL_POLICY]),
});

const apiAccessPolicySchema = z.strictObject({
    MaxAccessKeyExpirationSeconds: z.number(),
    RequireTrustedEnv: z.boolean(),
    RequireTrustedEnvSecureMode: z.boolean().optional(),
});

export const accountStateSchema = z.strictObject({
    version: z.literal(1),
    region: z.string(),
    /** The root user's first access key, which the emulator reports at startup. */
    rootAccessKey: z.string(),
    rules: z.array(ruleSchema),
    cas: z.array(caSchema),
    policy: apiAccessPolicySchema,
    keys: z.array(keySchema),
    users: z.array(userSchema),
    vms: z.array(z.strictObject({ VmId: z.string(), State: z.string() })),
});

export type ApiAccessRuleRecord = Readonly<
    Record<"CaIds" | "Cns" | "IpRanges", readonly string[]> &
        Record<"ApiAccessRuleId" | "Description", string>
>;
export type CaRecord = Readonly<z.infer<typeof caSchema>>;
export type AccessKeyRecord = Readonly<z.infer<typeof keySchema>>;
export type UserRecord = Readonly<Omit<z.infer<typeof userSchema>, "Policies">> & {
    readonly Policies: readonly UserPolicyRecord[];
};
export type ApiAccessPolicyRecord = Readonly<z.infer<typeof apiAccessPolicySchema>>;
export type VmRecord = Readonly<{ VmId: string; State: string }>;

/** The complete state of an account. It contains secret keys, so only the owner may read a file that stores it. */
export interface AccountState {
    readonly version: 1;
    readonly region: string;
    readonly rootAccessKey: string;
    readonly rules: readonly ApiAccessRuleRecord[];
    readonly cas: readonly CaRecord[];
    readonly policy: ApiAccessPolicyRecord;
    readonly keys: readonly AccessKeyRecord[];
    readonly users: readonly UserRecord[];
    readonly vms: readonly VmRecord[];
}

export function isTrustedKey({ IsFromCockpit = false, ExpirationDate }: AccessKeyRecord): boolean {
    return IsFromCockpit && ExpirationDate !== null;
}
