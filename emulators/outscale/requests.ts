/** Defines the strict request schema of each emulated OUTSCALE call, following API specification 1.43.3. */
import { z } from "zod";
import { parameterErrors, type Refusal } from "./refusals";

const string = z.string();
const strings = z.array(z.string());
const boolean = z.boolean();
const integer = z.number().int();

function requestSchema<Shape extends z.ZodRawShape>(shape: Shape) {
    return z.strictObject({ ...shape, DryRun: boolean.optional() });
}

function filtersSchema<Names extends string>(...names: Names[]) {
    // Object.fromEntries loses the key types, which are exactly `Names`.
    const shape = Object.fromEntries(names.map((name) => [name, strings.optional()])) as Record<
        Names,
        z.ZodOptional<typeof strings>
    >;
    return z.strictObject(shape).optional();
}

const VM_STRING_FILTERS = (
    "Architectures BlockDeviceMappingDeviceNames BlockDeviceMappingLinkDates BlockDeviceMappingStates " +
    "BlockDeviceMappingVolumeIds BootModes ClientTokens CreationDates ImageIds KeypairNames Lifecycles NetIds " +
    "NicAccountIds NicDescriptions NicLinkNicLinkNicDates NicLinkNicLinkNicIds NicLinkNicStates " +
    "NicLinkNicVmAccountIds NicLinkNicVmIds NicLinkPublicIpAccountIds NicLinkPublicIpLinkPublicIpIds " +
    "NicLinkPublicIpPublicIpIds NicLinkPublicIpPublicIps NicMacAddresses NicNetIds NicNicIds " +
    "NicPrivateIpsLinkPublicIpAccountIds NicPrivateIpsLinkPublicIpIds NicPrivateIpsPrivateIps " +
    "NicSecurityGroupIds NicSecurityGroupNames NicStates NicSubnetIds NicSubregionNames Platforms PrivateIps " +
    "ProductCodes PublicIps ReservationIds RootDeviceNames RootDeviceTypes SecurityGroupIds SecurityGroupNames " +
    "StateReasonMessages StateReasons SubnetIds SubregionNames TagKeys TagValues Tags Tenancies " +
    "VmSecurityGroupIds VmSecurityGroupNames VmStateNames VmTypes"
).split(" ");
const VM_NUMBER_FILTERS = ["LaunchNumbers", "NicLinkNicDeviceNumbers", "StateReasonCodes", "VmStateCodes"];
const VM_BOOLEAN_FILTERS = [
    "BlockDeviceMappingDeleteOnVmDeletion",
    "IsSourceDestChecked",
    "NicIsSourceDestChecked",
    "NicLinkNicDeleteOnVmDeletion",
    "NicPrivateIpsPrimaryIp",
    "TpmEnabled",
];

function optionalFields<Schema extends z.ZodType>(names: readonly string[], schema: Schema) {
    return Object.fromEntries(names.map((name) => [name, schema.optional()]));
}

const vmFiltersSchema = z
    .strictObject({
        ...optionalFields(VM_STRING_FILTERS, strings),
        ...optionalFields(VM_NUMBER_FILTERS, z.array(integer)),
        ...optionalFields(VM_BOOLEAN_FILTERS, boolean),
        VmIds: strings.optional(),
    })
    .optional();

const logFiltersSchema = z.strictObject({
    QueryAccessKeys: strings.optional(),
    QueryApiNames: strings.optional(),
    QueryCallNames: strings.optional(),
    QueryDateAfter: string.optional(),
    QueryDateBefore: string.optional(),
    QueryIpAddresses: strings.optional(),
    QueryUserAgents: strings.optional(),
    RequestIds: strings.optional(),
    ResponseStatusCodes: z.array(integer).optional(),
});
const LOG_FIELDS = (
    "AccountId CallDuration QueryAccessKey QueryApiName QueryApiVersion QueryCallName QueryDate QueryHeaderRaw " +
    "QueryHeaderSize QueryIpAddress QueryPayloadRaw QueryPayloadSize QueryUserAgent RequestId ResponseSize " +
    "ResponseStatusCode"
).split(" ");

const pageFields = { FirstItem: integer.optional(), ResultsPerPage: integer.optional() };
const ruleFields = {
    CaIds: strings.optional(),
    Cns: strings.optional(),
    IpRanges: strings.optional(),
    Description: string.optional(),
};

export const requestSchemas = {
    CreateCa: requestSchema({ CaPem: string, Description: string.optional() }),
    ReadCas: requestSchema({ Filters: filtersSchema("CaFingerprints", "CaIds", "Descriptions") }),
    UpdateCa: requestSchema({ CaId: string, Description: string.optional() }),
    DeleteCa: requestSchema({ CaId: string }),
    CreateApiAccessRule: requestSchema(ruleFields),
    ReadApiAccessRules: requestSchema({
        Filters: filtersSchema("ApiAccessRuleIds", "CaIds", "Cns", "Descriptions", "IpRanges"),
    }),
    UpdateApiAccessRule: requestSchema({ ApiAccessRuleId: string, ...ruleFields }),
    DeleteApiAccessRule: requestSchema({ ApiAccessRuleId: string }),
    ReadApiAccessPolicy: requestSchema({}),
    UpdateApiAccessPolicy: requestSchema({
        MaxAccessKeyExpirationSeconds: integer,
        RequireTrustedEnv: boolean,
        RequireTrustedEnvSecureMode: boolean,
    }),
    CreateAccessKey: requestSchema({
        ExpirationDate: string.optional(),
        Tag: string.optional(),
        UserName: string.optional(),
    }),
    ReadAccessKeys: requestSchema({
        UserName: string.optional(),
        Tag: string.optional(),
        Filters: filtersSchema("AccessKeyIds", "States"),
    }),
    UpdateAccessKey: requestSchema({
        AccessKeyId: string,
        State: string.optional(),
        ExpirationDate: string.optional(),
        ClearExpirationDate: boolean.optional(),
        Tag: string.optional(),
        ClearTag: boolean.optional(),
        UserName: string.optional(),
    }),
    DeleteAccessKey: requestSchema({ AccessKeyId: string, UserName: string.optional() }),
    ReadUsers: requestSchema({ Filters: filtersSchema("UserIds"), ...pageFields }),
    CreateUser: requestSchema({ UserName: string, Path: string.optional(), UserEmail: string.optional() }),
    UpdateUser: requestSchema({
        UserName: string,
        NewUserName: string.optional(),
        NewPath: string.optional(),
        NewUserEmail: string.optional(),
    }),
    DeleteUser: requestSchema({ UserName: string }),
    PutUserPolicy: requestSchema({ PolicyDocument: string, PolicyName: string, UserName: string }),
    ReadUserPolicies: requestSchema({ UserName: string }),
    ReadLinkedPolicies: requestSchema({
        UserName: string,
        Filters: z.strictObject({ PathPrefix: string.optional() }).optional(),
        ...pageFields,
    }),
    DeleteUserPolicy: requestSchema({ PolicyName: string, UserName: string }),
    ReadAccounts: requestSchema({}),
    ReadApiLogs: requestSchema({
        Filters: logFiltersSchema.optional(),
        With: z.strictObject(optionalFields(LOG_FIELDS, boolean)).optional(),
        NextPageToken: string.optional(),
        ResultsPerPage: integer.optional(),
    }),
    ReadVms: requestSchema({
        Filters: vmFiltersSchema,
        NextPageToken: string.optional(),
        ResultsPerPage: integer.optional(),
    }),
} as const;

export type CallName = keyof typeof requestSchemas;
export type RequestOf<Call extends CallName> = z.infer<(typeof requestSchemas)[Call]>;

export function isCall(name: string): name is CallName {
    return Object.hasOwn(requestSchemas, name);
}

/** Converts a request's first validation issue into the API's error. */
export function toValidationRefusal(error: z.ZodError, body: unknown): Refusal {
    const issue = error.issues[0];
    if (issue === undefined) return parameterErrors.malformedBody("The request is malformed.");
    const path = issue.path.map(String).join(".");
    if (issue.code === "unrecognized_keys") {
        return parameterErrors.unknown([path, issue.keys[0] ?? ""].filter((part) => part !== "").join("."));
    }
    if (issue.code !== "invalid_type") return parameterErrors.invalid(path, "it is out of range.");
    if (path === "") return parameterErrors.malformedBody("The body must be a JSON object.");
    const isMissing =
        issue.path.length === 1 && typeof body === "object" && body !== null && !Object.hasOwn(body, path);
    return isMissing ? parameterErrors.missing(path) : parameterErrors.wrongType(path, issue.expected);
}
