/** Calls AWS APIs on moto, the AWS mock. Signatures are fake: by default moto reads only their region and service. */

export const REGION = "eu-west-3";
/** Dummy credentials, for programs that refuse to run without credentials. */
export const CREDENTIALS = {
    AWS_ACCESS_KEY_ID: "test",
    AWS_SECRET_ACCESS_KEY: "test",
    AWS_REGION: REGION,
} as const;

type StringMap = Readonly<Record<string, string>>;

function buildHeaders(service: string, contentType: string, region = REGION): Record<string, string> {
    const scope = `test/20260101/${region}/${service}/aws4_request`;
    return {
        Authorization: `AWS4-HMAC-SHA256 Credential=${scope}, SignedHeaders=host, Signature=0`,
        "Content-Type": contentType,
    };
}

/** Calls a JSON API and returns the parsed response. `target` is, for example, `TrentService.CreateKey` for KMS. */
export async function callJson(url: string, service: string, target: string, body: object): Promise<unknown> {
    const response = await fetch(url, {
        method: "POST",
        headers: { ...buildHeaders(service, "application/x-amz-json-1.1"), "X-Amz-Target": target },
        body: JSON.stringify(body),
    });
    if (!response.ok) throw new Error(`${target}: HTTP ${response.status} ${await response.text()}`);
    // Some actions return an empty body.
    return JSON.parse((await response.text()) || "{}");
}

/** Calls a Query API and returns the XML response. */
export async function callQuery(
    url: string,
    service: string,
    parameters: StringMap,
    region = REGION,
): Promise<string> {
    const response = await fetch(url, {
        method: "POST",
        headers: buildHeaders(service, "application/x-www-form-urlencoded", region),
        body: new URLSearchParams(parameters).toString(),
    });
    const text = await response.text();
    if (!response.ok) throw new Error(`${parameters.Action ?? service}: HTTP ${response.status} ${text}`);
    return text;
}

export function callEc2(
    url: string,
    action: string,
    parameters: StringMap,
    region = REGION,
): Promise<string> {
    return callQuery(url, "ec2", { Action: action, Version: "2016-11-15", ...parameters }, region);
}

/** Sends a GET to a REST API, such as Lambda or S3, and returns the response body. */
export async function getPath(url: string, service: string, path: string): Promise<string> {
    const response = await fetch(url + path, { headers: buildHeaders(service, "application/json") });
    const text = await response.text();
    if (!response.ok) throw new Error(`${service} ${path}: HTTP ${response.status} ${text}`);
    return text;
}

/** Creates a symmetric KMS key and returns its ARN. */
export async function createKey(url: string): Promise<string> {
    const response = await callJson(url, "kms", "TrentService.CreateKey", {});
    const { KeyMetadata } = response as { KeyMetadata: { Arn: string } };
    return KeyMetadata.Arn;
}

/** Creates a multi-region key with one replica, and returns both ARNs. Requires moto's `checksResourceArns`. */
export async function createReplicatedKey(
    url: string,
    replicaRegion: string,
): Promise<{ readonly primary: string; readonly replica: string }> {
    const created = await callJson(url, "kms", "TrentService.CreateKey", { MultiRegion: true });
    const primary = (created as { KeyMetadata: { Arn: string } }).KeyMetadata.Arn;
    const request = { KeyId: primary, ReplicaRegion: replicaRegion };
    const replicated = await callJson(url, "kms", "TrentService.ReplicateKey", request);
    return {
        primary,
        replica: (replicated as { ReplicaKeyMetadata: { Arn: string } }).ReplicaKeyMetadata.Arn,
    };
}

/** Launches an EC2 instance with this private address and these tags, and returns its id. */
export async function createInstance(
    url: string,
    { address, tags }: { readonly address: string; readonly tags: StringMap },
): Promise<string> {
    const text = await callEc2(url, "RunInstances", {
        ImageId: "ami-12345678",
        InstanceType: "t3.small",
        MinCount: "1",
        MaxCount: "1",
        PrivateIpAddress: address,
        "TagSpecification.1.ResourceType": "instance",
        ...Object.fromEntries(
            Object.entries(tags).flatMap(([key, value], index) => [
                [`TagSpecification.1.Tag.${index + 1}.Key`, key],
                [`TagSpecification.1.Tag.${index + 1}.Value`, value],
            ]),
        ),
    });
    const id = /<instanceId>(i-[0-9a-f]+)<\/instanceId>/.exec(text)?.[1];
    if (id === undefined) throw new Error(`RunInstances returned no instance id: ${text}`);
    return id;
}

export async function tagInstance(url: string, id: string, key: string, value: string): Promise<void> {
    await callEc2(url, "CreateTags", { "ResourceId.1": id, "Tag.1.Key": key, "Tag.1.Value": value });
}

export async function terminateInstance(url: string, id: string): Promise<void> {
    await callEc2(url, "TerminateInstances", { "InstanceId.1": id });
}
