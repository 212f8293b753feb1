/** Mocks AWS as an empty account: ids and ARNs for resources, and answers to the functions that components call. */
import { asList, asProperties, asText, type Properties } from "../values";
import { deriveHex, derivePublicKey, deriveUuid } from "./mocked-resource";
import type { ComputedOutputs, MockedResource } from "./mocked-resource";

export const ACCOUNT_ID = "123456789012";
export const DEFAULT_REGION = "eu-west-3";

/** Services whose name in ARNs is not that of Pulumi's module. */
const ARN_SERVICES: Readonly<Record<string, string>> = { lb: "elasticloadbalancing", vpc: "ec2" };

/** The prefixes of ids that AWS generates, by resource class. */
const ID_PREFIXES: Readonly<Record<string, string>> = {
    CustomKeyStore: "cks",
    Instance: "i",
    LaunchTemplate: "lt",
    SecurityGroup: "sg",
    SecurityGroupEgressRule: "sgr",
    SecurityGroupIngressRule: "sgr",
    Subnet: "subnet",
    Vpc: "vpc",
};

export function computeAwsOutputs(resource: MockedResource, providerRegion: string): ComputedOutputs {
    const { type, inputs } = resource;
    const [, module = "", kind = ""] = /^aws:([^/:]+).*:(.+)$/.exec(type) ?? [];
    const region = asText(inputs.region) ?? providerRegion;
    const name = asText(inputs.name) ?? resource.name;
    const seed = `${type} ${resource.name}`;
    const service = ARN_SERVICES[module] ?? module;
    const arnOf = (path: string, arnService = service): string => formatArn(arnService, region, path);
    const named = (path: string) => ({ id: name, name, region, arn: arnOf(path) });
    const identifiedByArn = (path: string) => ({ ...named(path), id: arnOf(path) });
    switch (`${module}:${kind}`) {
        case "iam:Role":
            return named(`role${asText(inputs.path) ?? "/"}${name}`);
        case "iam:OpenIdConnectProvider":
            return identifiedByArn(`oidc-provider/${asText(inputs.url)?.replace("https://", "") ?? name}`);
        case "iam:SamlProvider":
            return identifiedByArn(`saml-provider/${name}`);
        case "kms:Key": {
            const keyId = inputs.multiRegion === true ? `mrk-${deriveHex(seed, 32)}` : deriveUuid(seed);
            return { id: keyId, keyId, region, arn: arnOf(`key/${keyId}`) };
        }
        case "kms:ReplicaKey": {
            const keyId = asText(inputs.primaryKeyArn)?.split("/").at(-1) ?? "";
            return { id: keyId, keyId, region, arn: arnOf(`key/${keyId}`) };
        }
        case "s3:Bucket": {
            const bucket = asText(inputs.bucket) ?? name;
            return { id: bucket, bucket, region, arn: `arn:${getPartition(region)}:s3:::${bucket}` };
        }
        case "secretsmanager:Secret":
            return identifiedByArn(`secret:${name}-${deriveHex(seed, 6)}`);
        case "secretsmanager:SecretVersion":
            return { arn: inputs.secretId, versionId: deriveUuid(JSON.stringify(inputs)) };
        case "lambda:Function":
            return named(`function:${name}`);
        case "sqs:Queue": {
            const url = `https://sqs.${region}.${getDnsSuffix(region)}/${ACCOUNT_ID}/${name}`;
            return { ...named(name), id: url, url };
        }
        case "sns:Topic":
            return identifiedByArn(name);
        case "cloudwatch:LogGroup":
            return { ...named(name), arn: arnOf(`log-group:${name}`, "logs") };
        case "cloudwatch:EventRule":
            return { ...named(name), arn: arnOf(`rule/${name}`, "events") };
        case "lb:LoadBalancer": {
            const dnsName = `${name}-${deriveHex(seed, 16)}.elb.${region}.${getDnsSuffix(region)}`;
            const zoneId = `Z${deriveHex(region, 13).toUpperCase()}`;
            return { ...identifiedByArn(`loadbalancer/net/${name}/${deriveHex(seed, 16)}`), dnsName, zoneId };
        }
        case "lb:TargetGroup":
            return identifiedByArn(`targetgroup/${name}/${deriveHex(seed, 16)}`);
        case "route53:Zone": {
            const zoneId = `Z${deriveHex(seed, 20).toUpperCase()}`;
            return {
                id: zoneId,
                zoneId,
                name,
                arn: `arn:${getPartition(region)}:route53:::hostedzone/${zoneId}`,
            };
        }
        case "cloudhsmv2:Cluster": {
            const clusterId = `cluster-${deriveHsmId(seed)}`;
            const securityGroupId = `sg-${deriveHex(seed, 17)}`;
            return { ...describeHsmCluster(clusterId), region, securityGroupId };
        }
        case "cloudhsmv2:Hsm": {
            const hsmId = `hsm-${deriveHsmId(seed)}`;
            const ipAddress = `10.0.${Buffer.from(deriveHex(seed, 4), "hex").join(".")}`;
            return { id: hsmId, hsmId, hsmState: "ACTIVE", ipAddress };
        }
        default: {
            const prefix = module === "rds" ? undefined : ID_PREFIXES[kind];
            const id = prefix === undefined ? name : `${prefix}-${deriveHex(seed, 17)}`;
            const path = `${kind.replace(/(?<=.)(?=[A-Z])/g, "-").toLowerCase()}/${id}`;
            return {
                ...named(path),
                id,
                ...(kind === "LaunchTemplate" && { latestVersion: 1 }),
                ...(kind === "Vpc" && { defaultSecurityGroupId: `sg-${deriveHex(seed, 17)}` }),
                ...(kind === "Eip" && { publicIp: `203.0.113.${parseInt(deriveHex(seed, 2), 16)}` }),
            };
        }
    }
}

/** Returns undefined for a function that no component calls. */
export function callAws(token: string, inputs: Properties, region: string): Properties | undefined {
    switch (token) {
        case "aws:index/getCallerIdentity:getCallerIdentity":
            return { accountId: ACCOUNT_ID, arn: formatArn("iam", region, "user/deployer") };
        case "aws:index/getPartition:getPartition":
            return { partition: getPartition(region), dnsSuffix: getDnsSuffix(region) };
        case "aws:index/getRegion:getRegion":
            return { id: region, name: region, region };
        case "aws:index/getDefaultTags:getDefaultTags":
            return { tags: {} };
        case "aws:ec2/getAmi:getAmi":
            return describeImage(inputs);
        // Despite its name, this function lists Auto Scaling groups.
        case "aws:autoscaling/getAmiIds:getAmiIds":
            return { names: [] };
        case "aws:cloudhsmv2/getCluster:getCluster":
            return describeHsmCluster(asText(inputs.clusterId) ?? "");
        case "aws:s3/getBucketPolicy:getBucketPolicy":
            return {};
        case "aws:kms/getKey:getKey":
            return { arn: inputs.keyId };
        case "aws:kms/getPublicKey:getPublicKey":
            return { publicKey: derivePublicKey(asText(inputs.keyId) ?? "").toString("base64") };
        default:
            return undefined;
    }
}

/** Describes an image that matches the lookup's filters. */
function describeImage(inputs: Properties): Properties {
    const read = (name: string): string | undefined => asText(readFilter(inputs, name)[0]);
    return {
        id: read("image-id") ?? `ami-${deriveHex(JSON.stringify(inputs.filters ?? []), 17)}`,
        name: read("name")?.replace(/[*?]/g, "1") ?? "image",
        architecture: read("architecture") ?? "x86_64",
        rootDeviceName: "/dev/sda1",
        // Today, because an image with a fixed date would grow old.
        creationDate: `${new Date().toISOString().slice(0, 10)}T00:00:00.000Z`,
    };
}

export function readFilter({ filters }: Properties, name: string): readonly unknown[] {
    return asList(asProperties(asList(filters).find((item) => asProperties(item).name === name)).values);
}

/** The cluster is active, because programs at every stage of its setup accept that. */
function describeHsmCluster(clusterId: string): ComputedOutputs {
    return { id: clusterId, clusterId, clusterState: "ACTIVE", clusterCertificates: [] };
}

/** CloudHSM's ids are in base32, which has no 0, 1, 8 or 9. */
function deriveHsmId(seed: string): string {
    return deriveHex(seed, 11).replace(/[0189]/g, "x");
}

function formatArn(service: string, region: string, path: string): string {
    return `arn:${getPartition(region)}:${service}:${service === "iam" ? "" : region}:${ACCOUNT_ID}:${path}`;
}

function getPartition(region: string): string {
    if (region.startsWith("cn-")) return "aws-cn";
    return region.startsWith("us-gov-") ? "aws-us-gov" : "aws";
}

function getDnsSuffix(region: string): string {
    return region.startsWith("cn-") ? "amazonaws.com.cn" : "amazonaws.com";
}
