/** Connects to AWS with the settings of a Pulumi AWS provider, for a call that the provider has no function for. */
import type { Credentials as Session } from "@aws-sdk/client-sts";
import { z } from "zod";
import { getSelectedProfile, readProfiles } from "../../shared/aws-profiles";
import { expandHome } from "../../shared/files/location";
import { awsClientSettings } from "../../shared/https/aws-client";
import { readFileText } from "../../shared/input/file-text";
import { tryParseJson } from "../../shared/json";
import { AWS_TIMEOUTS, createAwsApi, foreignAnswerError, type AwsApi, type AwsOptions } from "./calls";

type Credentials = NonNullable<AwsOptions["credentials"]>;

const textField = z.string().default("");
/** Pulumi passes a provider's structured settings as JSON text. */
const jsonField = <Value>(schema: z.ZodType<Value>) =>
    z.preprocess((value) => (typeof value === "string" ? tryParseJson(value) : value), schema);
const listField = <Item>(item: z.ZodType<Item>) => jsonField(z.array(item).default([]));
const roleSchema = z.object({
    roleArn: textField,
    sessionName: textField,
    externalId: textField,
    sourceIdentity: textField,
    tags: z.record(z.string(), z.string()).default({}),
    transitiveTagKeys: z.array(z.string()).default([]),
});
const webIdentitySchema = roleSchema.extend({ webIdentityToken: textField, webIdentityTokenFile: textField });
const settingsSchema = z.object({
    accessKey: textField,
    secretKey: textField,
    token: textField,
    profile: textField,
    sharedConfigFiles: listField(z.string()),
    sharedCredentialsFiles: listField(z.string()),
    assumeRoles: listField(roleSchema),
    assumeRoleWithWebIdentity: jsonField(webIdentitySchema.optional()),
    endpoints: listField(
        z.object({ autoscaling: textField, sts: textField, cloudhsm: textField, cloudhsmv2: textField }),
    ),
});

/** @param readSetting returns one of the provider's settings, by its name in Pulumi */
export async function connectAsProvider(
    readSetting: (name: string) => unknown,
    region: string,
): Promise<AwsApi> {
    const names = settingsSchema.keyof().options;
    const settings = settingsSchema.parse(Object.fromEntries(names.map((name) => [name, readSetting(name)])));
    const { profile } = settings;
    // The SDK reads `endpoint_url` only from the profile in AWS_PROFILE. The variables take precedence over it.
    const hasVariable = Object.keys(process.env).some((name) => /^AWS_\w*ENDPOINT_URL/.test(name));
    const profileUrl = hasVariable ? undefined : readProfiles().get(profile)?.endpoint_url;
    const ownUrls = settings.endpoints
        .flatMap((block) => Object.entries(block))
        .filter(([, url]) => url !== "")
        .map(([name, url]) => [name === "cloudhsmv2" ? "cloudhsm" : name, url] as const);
    const endpoints = {
        autoscaling: profileUrl,
        sts: profileUrl,
        cloudhsm: profileUrl,
        ...Object.fromEntries(ownUrls),
    };
    const connect = (credentials: Credentials | undefined) =>
        createAwsApi(region, {
            endpoints,
            maxAttempts: 3,
            ...(credentials && { credentials }),
            ...(profile && { profile }),
        });
    let aws = connect(await findCredentials(settings));
    const webIdentity = settings.assumeRoleWithWebIdentity;
    if (webIdentity?.roleArn) aws = connect(await assumeWithWebIdentity(aws, webIdentity));
    for (const role of settings.assumeRoles.filter(({ roleArn }) => roleArn !== ""))
        aws = connect(await assumeRole(aws, role));
    return aws;
}

/** Returns undefined if the environment decides, for the provider as for the SDK. */
async function findCredentials(settings: z.output<typeof settingsSchema>): Promise<Credentials | undefined> {
    const { accessKey, secretKey, token, profile } = settings;
    if (accessKey !== "")
        return { accessKeyId: accessKey, secretAccessKey: secretKey, ...(token && { sessionToken: token }) };
    const [config, credentials] = [settings.sharedConfigFiles.at(-1), settings.sharedCredentialsFiles.at(-1)];
    const usesFiles = (config ?? credentials) !== undefined && !process.env.AWS_ACCESS_KEY_ID;
    if (profile === "" && !usesFiles) return undefined;
    const { fromIni } = await import("@aws-sdk/credential-provider-ini");
    return fromIni({
        profile: profile || getSelectedProfile(),
        ...(config !== undefined && { configFilepath: expandHome(config) }),
        ...(credentials !== undefined && { filepath: expandHome(credentials) }),
        clientConfig: awsClientSettings(AWS_TIMEOUTS).clientConfig,
    });
}

async function assumeRole(aws: AwsApi, role: z.output<typeof roleSchema>): Promise<Credentials> {
    const tags = Object.entries(role.tags).map(([Key, Value]) => ({ Key, Value }));
    const answer = await aws.call("sts", "AssumeRole", {
        RoleArn: role.roleArn,
        RoleSessionName: role.sessionName || "portcullis",
        ExternalId: role.externalId || undefined,
        SourceIdentity: role.sourceIdentity || undefined,
        ...(tags.length > 0 && { Tags: tags }),
        ...(role.transitiveTagKeys.length > 0 && { TransitiveTagKeys: role.transitiveTagKeys }),
    });
    return toCredentials("sts:AssumeRole", answer?.Credentials);
}

async function assumeWithWebIdentity(
    aws: AwsApi,
    role: z.output<typeof webIdentitySchema>,
): Promise<Credentials> {
    const file = role.webIdentityTokenFile || (process.env.AWS_WEB_IDENTITY_TOKEN_FILE ?? "");
    const answer = await aws.call("sts", "AssumeRoleWithWebIdentity", {
        RoleArn: role.roleArn,
        RoleSessionName: role.sessionName || "portcullis",
        WebIdentityToken: role.webIdentityToken || readFileText(expandHome(file)).trim(),
    });
    return toCredentials("sts:AssumeRoleWithWebIdentity", answer?.Credentials);
}

function toCredentials(call: string, session: Partial<Session> = {}): Credentials {
    const { AccessKeyId, SecretAccessKey, SessionToken } = session;
    if (!AccessKeyId || !SecretAccessKey || !SessionToken) throw foreignAnswerError(call);
    return { accessKeyId: AccessKeyId, secretAccessKey: SecretAccessKey, sessionToken: SessionToken };
}
