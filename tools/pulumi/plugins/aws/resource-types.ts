/** Lists the resource types of the fake `aws` plugin that tests use: inputs, outputs and replacement rules. */
import { BUCKET_TYPES } from "./buckets";
import { LAMBDA_TYPES } from "./functions";
import { HSM_TYPES } from "./hsms";
import { IDENTITY_TYPES } from "./identity";
import { DNS_TYPES } from "./network";
import type { ResourceType } from "./resource-type";
import { UNKNOWN } from "../values";
import {
    formatArn,
    deriveHex,
    DNS_SUFFIX,
    deriveSecretSuffix,
    resolveName,
    rejectReservedPrefix,
    resolveRegion,
    deriveUuid,
} from "./names";

function isAddedOrRemoved(old: unknown, next: unknown): boolean {
    return (old === undefined) !== (next === undefined);
}

/** Returns a list's length, or NaN if the list or an item is unknown, so that every comparison with it is false. */
function lengthOrNaN(list: unknown = []): number {
    return Array.isArray(list) && !list.includes(UNKNOWN) ? list.length : Number.NaN;
}

const SECURITY_GROUP_RULE: ResourceType = {
    inputs: [
        ...["securityGroupId", "ipProtocol", "fromPort", "toPort", "cidrIpv4", "referencedSecurityGroupId"],
        ...["description", "tags"],
    ],
    replaceOnChanges: ["securityGroupId"],
    // A rule cannot switch its source between a CIDR block and a security group.
    replaceIf: { cidrIpv4: isAddedOrRemoved, referencedSecurityGroupId: isAddedOrRemoved },
    create({ urn, region }) {
        const id = `sgr-${deriveHex(urn, 17)}`;
        return {
            id,
            outputs: { securityGroupRuleId: id, arn: formatArn("ec2", region, `security-group-rule/${id}`) },
        };
    },
};

/** All supported resource types, by their token: `aws:<module>/<file>:<Type>`. */
export const RESOURCE_TYPES: Readonly<Record<string, ResourceType>> = {
    ...BUCKET_TYPES,
    ...LAMBDA_TYPES,
    ...HSM_TYPES,
    ...IDENTITY_TYPES,
    ...DNS_TYPES,
    "aws:autoscaling/group:Group": {
        inputs: [
            "name",
            "minSize",
            "maxSize",
            "desiredCapacity",
            "vpcZoneIdentifiers",
            "mixedInstancesPolicy",
            ...["availabilityZoneDistribution", "capacityRebalance", "instanceMaintenancePolicy"],
            ...["instanceRefresh", "waitForCapacityTimeout", "enabledMetrics"],
            ...["healthCheckType", "healthCheckGracePeriod", "targetGroupArns", "tags"],
        ],
        replaceOnChanges: ["name"],
        unorderedInputs: ["vpcZoneIdentifiers", "targetGroupArns", "tags"],
        create(request) {
            const name = resolveName(request, 255);
            const path = `autoScalingGroup:${deriveUuid(request.urn)}:autoScalingGroupName/${name}`;
            return { id: name, outputs: { name, arn: formatArn("autoscaling", request.region, path) } };
        },
    },
    "aws:autoscaling/lifecycleHook:LifecycleHook": {
        inputs: ["name", "autoscalingGroupName", "lifecycleTransition", "heartbeatTimeout", "defaultResult"],
        replaceOnChanges: ["name", "autoscalingGroupName"],
        create(request) {
            const name = resolveName(request, 255);
            return { id: name, outputs: { name } };
        },
    },
    "aws:ec2/launchTemplate:LaunchTemplate": {
        inputs: [
            ...["name", "description", "imageId", "iamInstanceProfile", "metadataOptions"],
            ...["networkInterfaces", "blockDeviceMappings", "userData", "tagSpecifications"],
            ...["updateDefaultVersion", "tags"],
        ],
        replaceOnChanges: ["name"],
        create(request) {
            const id = `lt-${deriveHex(request.urn, 17)}`;
            return {
                id,
                outputs: {
                    name: resolveName(request),
                    arn: formatArn("ec2", request.region, `launch-template/${id}`),
                    latestVersion: 1,
                    defaultVersion: 1,
                },
            };
        },
        getUpdatedOutputs(state) {
            const latestVersion = Number(state.latestVersion) + 1;
            return { latestVersion, defaultVersion: latestVersion };
        },
    },
    "aws:ec2/securityGroup:SecurityGroup": {
        inputs: ["name", "description", "vpcId", "tags"],
        replaceOnChanges: ["name", "description", "vpcId"],
        create(request) {
            const id = `sg-${deriveHex(request.urn, 17)}`;
            const name = rejectReservedPrefix("sg-", resolveName(request, 255));
            return { id, outputs: { name, arn: formatArn("ec2", request.region, `security-group/${id}`) } };
        },
    },
    "aws:iam/instanceProfile:InstanceProfile": {
        inputs: ["name", "role", "tags"],
        replaceOnChanges: ["name"],
        create(request) {
            const name = resolveName(request);
            return { id: name, outputs: { name, arn: formatArn("iam", "", `instance-profile/${name}`) } };
        },
    },
    "aws:kms/key:Key": {
        inputs: [
            ...["description", "region", "keyUsage", "customerMasterKeySpec", "enableKeyRotation"],
            ...["deletionWindowInDays", "multiRegion", "policy", "tags"],
        ],
        replaceOnChanges: ["region", "keyUsage", "customerMasterKeySpec", "multiRegion"],
        create({ urn, region: providerRegion, inputs }) {
            const region = resolveRegion(inputs, providerRegion);
            const keyId = inputs.multiRegion === true ? `mrk-${deriveHex(urn, 32)}` : deriveUuid(urn);
            return { id: keyId, outputs: { keyId, arn: formatArn("kms", region, `key/${keyId}`) } };
        },
    },
    "aws:kms/replicaKey:ReplicaKey": {
        inputs: ["description", "region", "primaryKeyArn", "deletionWindowInDays", "policy", "tags"],
        replaceOnChanges: ["region", "primaryKeyArn"],
        create({ region, inputs }) {
            const keyId = String(inputs.primaryKeyArn).replace(/.*\//, "");
            const arn = formatArn("kms", resolveRegion(inputs, region), `key/${keyId}`);
            return { id: keyId, outputs: { keyId, arn } };
        },
    },
    "aws:lb/listener:Listener": {
        inputs: ["loadBalancerArn", "port", "protocol", "defaultActions", "tags"],
        replaceOnChanges: ["loadBalancerArn"],
        create({ urn, inputs }) {
            const arnPrefix = String(inputs.loadBalancerArn).replace(":loadbalancer/", ":listener/");
            const id = `${arnPrefix}/${deriveHex(urn, 16)}`;
            return { id, outputs: { arn: id } };
        },
    },
    "aws:lb/loadBalancer:LoadBalancer": {
        inputs: [
            ...["name", "loadBalancerType", "internal", "ipAddressType", "subnets", "securityGroups"],
            "enforceSecurityGroupInboundRulesOnPrivateLinkTraffic",
            "enableCrossZoneLoadBalancing",
            "tags",
        ],
        replaceOnChanges: ["name", "loadBalancerType", "internal"],
        replaceIf: {
            // Subnets can only be added in place, so a changed list that has not grown forces a replacement.
            subnets: (old, next) => lengthOrNaN(next) <= lengthOrNaN(old),
            // A load balancer cannot switch between having security groups and having none.
            securityGroups: (old, next) =>
                [lengthOrNaN(old), lengthOrNaN(next)].includes(0) && lengthOrNaN(old) + lengthOrNaN(next) > 0,
        },
        unorderedInputs: ["subnets", "securityGroups"],
        create(request) {
            const name = rejectReservedPrefix("internal-", resolveName(request, 32));
            const suffix = deriveHex(request.urn, 16);
            const path = `loadbalancer/net/${name}/${suffix}`;
            const id = formatArn("elasticloadbalancing", request.region, path);
            const dnsName = `${name}-${suffix}.elb.${request.region}.${DNS_SUFFIX}`;
            return {
                id,
                outputs: {
                    name,
                    arn: id,
                    dnsName,
                    zoneId: `Z${deriveHex(request.region, 13).toUpperCase()}`,
                },
            };
        },
    },
    "aws:lb/targetGroup:TargetGroup": {
        inputs: [
            ...["name", "port", "protocol", "targetType", "vpcId", "preserveClientIp", "deregistrationDelay"],
            ...["connectionTermination", "healthCheck", "tags"],
        ],
        replaceOnChanges: ["name", "port", "protocol", "targetType", "vpcId"],
        create(request) {
            const name = resolveName(request, 32);
            const path = `targetgroup/${name}/${deriveHex(request.urn, 16)}`;
            const id = formatArn("elasticloadbalancing", request.region, path);
            return { id, outputs: { name, arn: id } };
        },
    },
    "aws:secretsmanager/secret:Secret": {
        inputs: ["name", "description", "kmsKeyId", "recoveryWindowInDays", "tags"],
        replaceOnChanges: ["name"],
        create(request) {
            const name = resolveName(request, 512);
            const path = `secret:${name}-${deriveSecretSuffix(request.urn)}`;
            const id = formatArn("secretsmanager", request.region, path);
            return { id, outputs: { name, arn: id } };
        },
    },
    "aws:secretsmanager/secretVersion:SecretVersion": {
        inputs: ["secretId", "secretString"],
        replaceOnChanges: ["secretId", "secretString"],
        create({ urn, inputs }) {
            const versionId = deriveUuid(urn + JSON.stringify(inputs.secretString));
            const secretArn = String(inputs.secretId);
            return { id: `${secretArn}|${versionId}`, outputs: { arn: secretArn, versionId } };
        },
    },
    "aws:vpc/securityGroupEgressRule:SecurityGroupEgressRule": SECURITY_GROUP_RULE,
    "aws:vpc/securityGroupIngressRule:SecurityGroupIngressRule": SECURITY_GROUP_RULE,
};
