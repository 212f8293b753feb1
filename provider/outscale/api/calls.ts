/** Defines the request and response of each OUTSCALE API call that this package makes. */
import { z } from "zod";
import { canonicalJson } from "../../shared/canonical-json";
import {
    accessKeySchema,
    accessKeySecretKeySchema,
    apiAccessPolicySchema,
    apiAccessRuleSchema,
    apiLogSchema,
    caSchema,
    optionalString,
    userSchema,
    withDefault,
} from "./objects";

export type { AccessKey, AccessKeySecretKey, ApiAccessPolicy, ApiAccessRule, Ca, User } from "./objects";

type Strings = readonly string[];
type EmptyObject = Readonly<Record<string, never>>;
type RuleFields = { CaIds: Strings; Cns: Strings; IpRanges: Strings; Description: string };

/** The requests, as in API specification 1.43.3. `DryRun` is omitted: a dry run proves nothing about access rules. */
interface Requests {
    ReadAccounts: EmptyObject;
    /** Without both dates, the API returns 48 hours. A page has at most 1000 entries. `With` selects their fields. */
    ReadApiLogs: {
        Filters: { QueryDateAfter: string; QueryDateBefore: string } | { RequestIds: Strings };
        With?: Readonly<Record<string, boolean>>;
        NextPageToken?: string;
        ResultsPerPage?: number;
    };
    /** The four calls for CAs are deprecated, and will be removed. */
    CreateCa: { CaPem: string; Description?: string };
    ReadCas: { Filters?: { CaFingerprints?: Strings; CaIds?: Strings; Descriptions?: Strings } };
    UpdateCa: { CaId: string; Description?: string };
    DeleteCa: { CaId: string };
    /** Requires `CaIds` or `IpRanges`. `Cns` requires `CaIds`. */
    CreateApiAccessRule: Partial<RuleFields>;
    ReadApiAccessRules: { Filters?: { ApiAccessRuleIds?: Strings; CaIds?: Strings } };
    /** Replaces the entire rule. The API clears every omitted parameter, so this type requires all of them. */
    UpdateApiAccessRule: RuleFields & { ApiAccessRuleId: string };
    /** The API refuses to delete the last rule. */
    DeleteApiAccessRule: { ApiAccessRuleId: string };
    ReadApiAccessPolicy: EmptyObject;
    /** `MaxAccessKeyExpirationSeconds` ranges from 0 to 3,153,600,000. */
    UpdateApiAccessPolicy: {
        MaxAccessKeyExpirationSeconds: number;
        RequireTrustedEnv: boolean;
        RequireTrustedEnvSecureMode: boolean;
    };
    CreateAccessKey: { ExpirationDate?: string; Tag?: string; UserName?: string };
    ReadAccessKeys: { UserName?: string; Tag?: string };
    /** Always send `ExpirationDate` with `State`: without the date, the API makes the key never expire. */
    UpdateAccessKey: Requests["CreateAccessKey"] & {
        AccessKeyId: string;
        State?: "ACTIVE" | "INACTIVE";
        ClearExpirationDate?: boolean;
        ClearTag?: boolean;
    };
    /** A key of an EIM (OUTSCALE's IAM) user must be deactivated before it can be deleted. */
    DeleteAccessKey: { AccessKeyId: string; UserName?: string };
    /** A page has at most 100 users. */
    ReadUsers: { FirstItem?: number };
}
export type CallName = keyof Requests;

const emptySchema = z.object({});

/** The schema of each call's response. Unlisted properties, such as an account's personal data, are dropped. */
const schemas = {
    ReadAccounts: z.object({ Accounts: z.array(z.object({ AccountId: z.string() })) }),
    ReadApiLogs: z.object({ Logs: withDefault(z.array(apiLogSchema), []), NextPageToken: optionalString }),
    CreateCa: z.object({ Ca: caSchema }),
    ReadCas: z.object({ Cas: z.array(caSchema) }),
    UpdateCa: z.object({ Ca: caSchema }),
    DeleteCa: emptySchema,
    CreateApiAccessRule: z.object({ ApiAccessRule: apiAccessRuleSchema }),
    ReadApiAccessRules: z.object({
        ApiAccessRules: z.array(apiAccessRuleSchema),
        ResponseContext: z.object({ RequestId: optionalString }).optional(),
    }),
    UpdateApiAccessRule: z.object({ ApiAccessRule: apiAccessRuleSchema }),
    DeleteApiAccessRule: emptySchema,
    ReadApiAccessPolicy: z.object({ ApiAccessPolicy: apiAccessPolicySchema }),
    UpdateApiAccessPolicy: z.object({ ApiAccessPolicy: apiAccessPolicySchema }),
    CreateAccessKey: z.object({ AccessKey: accessKeySecretKeySchema }),
    ReadAccessKeys: z.object({ AccessKeys: z.array(accessKeySchema) }),
    UpdateAccessKey: z.object({ AccessKey: accessKeySchema }),
    DeleteAccessKey: emptySchema,
    ReadUsers: z.object({ Users: z.array(userSchema), HasMoreItems: withDefault(z.boolean(), false) }),
};

type Response<Name extends CallName> = Readonly<z.output<(typeof schemas)[Name]>>;
export type Calls = { [Name in CallName]: { request: Readonly<Requests[Name]>; response: Response<Name> } };
export const responseSchemas: { readonly [Name in CallName]: z.ZodType<Calls[Name]["response"]> } = schemas;

/** Tells whether a call is safe to repeat: `read` and `change` are, but `create` would make a duplicate object. */
export type CallKind = "read" | "change" | "create";

export function classifyCall(call: CallName): CallKind {
    if (call.startsWith("Read")) return "read";
    return call.startsWith("Create") ? "create" : "change";
}

/** Returns canonical JSON. In access rules, empty values are omitted: the API expects that for an unset criterion. */
export function serializeRequest<Name extends CallName>(call: Name, request: Calls[Name]["request"]): string {
    if (call !== "CreateApiAccessRule" && call !== "UpdateApiAccessRule") return canonicalJson(request);
    const nonEmptyEntries = Object.entries(request).filter(([, value]) => !isEmpty(value));
    return canonicalJson(Object.fromEntries(nonEmptyEntries));
}

function isEmpty(value: unknown): boolean {
    return value === "" || (Array.isArray(value) && value.length === 0);
}
