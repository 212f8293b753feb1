/** Connects to AWS with the settings of a Pulumi AWS provider, for a call that the provider has no function for. */
import { z } from "zod";
import { expandHome, getSelectedProfile } from "../../shared/aws-profiles";
import { invalidInput } from "../../shared/errors";
import { awsClientSettings } from "../../shared/https/aws-client";
import { tryParseJson } from "../../shared/json";
import { createAwsApi, CREDENTIAL_TIMEOUTS, type AwsApi, type Caller } from "./calls";
import { readXmlElement } from "./xml-element";

const textField = z.string().default("");
/** Pulumi passes a provider's structured settings as JSON text. */
const listField = <Item>(item: z.ZodType<Item>) =>
    z.preprocess(
        (value) => (typeof value === "string" ? tryParseJson(value) : value),
        z.array(item).default([]),
    );
const roleSchema = z.object({
    roleArn: textField,
    sessionName: textField,
    externalId: textField,
    sourceIdentity: textField,
    tags: z.record(z.string(), z.string()).default({}),
    transitiveTagKeys: z.array(z.string()).default([]),
});
const settingsSchema = z.object({
    accessKey: textField,
    secretKey: textField,
    token: textField,
    profile: textField,
    sharedConfigFiles: listField(z.string()),
    sharedCredentialsFiles: listField(z.string()),
    assumeRoles: listField(roleSchema),
    assumeRoleWithWebIdentity: z.unknown(),
    endpoints: listField(z.object({ autoscaling: textField, sts: textField })),
});

/** @param readSetting returns one of the provider's settings, by its name in Pulumi */
export async function connectAsProvider(
    readSetting: (name: string) => unknown,
    { partition, region }: { readonly partition: string; readonly region: string },
): Promise<AwsApi> {
    const names = settingsSchema.keyof().options;
    const settings = settingsSchema.parse(Object.fromEntries(names.map((name) => [name, readSetting(name)])));
    if (settings.assumeRoleWithWebIdentity !== undefined) {
        const problem = "Only the AWS provider itself can sign in with `assumeRoleWithWebIdentity`.";
        throw invalidInput(undefined, problem, "Set AWS_ROLE_ARN and AWS_WEB_IDENTITY_TOKEN_FILE instead.");
    }
    const endpoints = Object.fromEntries(
        settings.endpoints.flatMap((block) => Object.entries(block)).filter(([, url]) => url !== ""),
    );
    const profile = settings.profile || getSelectedProfile();
    const connect = (credentials: Caller["credentials"]) =>
        createAwsApi(partition, region, { timeoutMs: 20_000 }, { credentials, endpoints, profile });
    let aws = await connect(await findCredentials(settings));
    for (const role of settings.assumeRoles.filter(({ roleArn }) => roleArn !== ""))
        aws = await connect(await assumeRole(aws, role));
    return aws;
}

/** Returns undefined if the environment decides, for the provider as for the SDK. */
async function findCredentials(settings: z.output<typeof settingsSchema>): Promise<Caller["credentials"]> {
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
        clientConfig: awsClientSettings(CREDENTIAL_TIMEOUTS).clientConfig,
    });
}

async function assumeRole(aws: AwsApi, role: z.output<typeof roleSchema>): Promise<Caller["credentials"]> {
    const tags = Object.entries(role.tags).flatMap(([key, value], index): [string, string][] => [
        [`Tags.member.${index + 1}.Key`, key],
        [`Tags.member.${index + 1}.Value`, value],
    ]);
    const xml = await aws.query("sts", "AssumeRole", {
        RoleArn: role.roleArn,
        RoleSessionName: role.sessionName || "portcullis",
        ...(role.externalId && { ExternalId: role.externalId }),
        ...(role.sourceIdentity && { SourceIdentity: role.sourceIdentity }),
        ...Object.fromEntries(tags),
        ...Object.fromEntries(
            role.transitiveTagKeys.map((key, index) => [`TransitiveTagKeys.member.${index + 1}`, key]),
        ),
    });
    const read = (name: string): string => readXmlElement(xml ?? "", name) ?? "";
    return {
        accessKeyId: read("AccessKeyId"),
        secretAccessKey: read("SecretAccessKey"),
        sessionToken: read("SessionToken"),
    };
}
