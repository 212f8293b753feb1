/** Loads modules of @pulumi/aws on demand, because that package is an optional peer dependency. */
/* oxlint-disable typescript/consistent-type-imports -- Otherwise each module would be listed twice. */
import { loadOptionalPeer } from "./optional-peer";

/** The modules by path. They are listed singly, as the whole package's types take 30 seconds to compile. */
export interface AwsModules {
    readonly "autoscaling/getAmiIds": typeof import("@pulumi/aws/autoscaling/getAmiIds");
    readonly "autoscaling/getGroup": typeof import("@pulumi/aws/autoscaling/getGroup");
    readonly "autoscaling/group": typeof import("@pulumi/aws/autoscaling/group");
    readonly "autoscaling/lifecycleHook": typeof import("@pulumi/aws/autoscaling/lifecycleHook");
    readonly "cloudhsmv2/cluster": typeof import("@pulumi/aws/cloudhsmv2/cluster");
    readonly "cloudhsmv2/getCluster": typeof import("@pulumi/aws/cloudhsmv2/getCluster");
    readonly "cloudhsmv2/hsm": typeof import("@pulumi/aws/cloudhsmv2/hsm");
    readonly "cloudwatch/eventRule": typeof import("@pulumi/aws/cloudwatch/eventRule");
    readonly "cloudwatch/eventTarget": typeof import("@pulumi/aws/cloudwatch/eventTarget");
    readonly "cloudwatch/logGroup": typeof import("@pulumi/aws/cloudwatch/logGroup");
    readonly "cloudwatch/logMetricFilter": typeof import("@pulumi/aws/cloudwatch/logMetricFilter");
    readonly "cloudwatch/metricAlarm": typeof import("@pulumi/aws/cloudwatch/metricAlarm");
    readonly "dynamodb/table": typeof import("@pulumi/aws/dynamodb/table");
    readonly "ec2/getAmi": typeof import("@pulumi/aws/ec2/getAmi");
    readonly "ec2/getInstances": typeof import("@pulumi/aws/ec2/getInstances");
    readonly "ec2/getInstanceTypeOfferings": typeof import("@pulumi/aws/ec2/getInstanceTypeOfferings");
    readonly "ec2/getLaunchTemplate": typeof import("@pulumi/aws/ec2/getLaunchTemplate");
    readonly "ec2/getNatGateways": typeof import("@pulumi/aws/ec2/getNatGateways");
    readonly "ec2/getNetworkInterfaces": typeof import("@pulumi/aws/ec2/getNetworkInterfaces");
    readonly "ec2/getRouteTable": typeof import("@pulumi/aws/ec2/getRouteTable");
    readonly "ec2/getSubnet": typeof import("@pulumi/aws/ec2/getSubnet");
    readonly "ec2/getVpc": typeof import("@pulumi/aws/ec2/getVpc");
    readonly "ec2/getVpcEndpoint": typeof import("@pulumi/aws/ec2/getVpcEndpoint");
    readonly "ec2/launchTemplate": typeof import("@pulumi/aws/ec2/launchTemplate");
    readonly "ec2/securityGroup": typeof import("@pulumi/aws/ec2/securityGroup");
    readonly "ec2transitgateway/getVpcAttachments": typeof import("@pulumi/aws/ec2transitgateway/getVpcAttachments");
    readonly "eks/podIdentityAssociation": typeof import("@pulumi/aws/eks/podIdentityAssociation");
    readonly getCallerIdentity: typeof import("@pulumi/aws/getCallerIdentity");
    readonly getDefaultTags: typeof import("@pulumi/aws/getDefaultTags");
    readonly getPartition: typeof import("@pulumi/aws/getPartition");
    readonly getRegion: typeof import("@pulumi/aws/getRegion");
    readonly "iam/getInstanceProfile": typeof import("@pulumi/aws/iam/getInstanceProfile");
    readonly "iam/getOpenIdConnectProvider": typeof import("@pulumi/aws/iam/getOpenIdConnectProvider");
    readonly "iam/getPolicy": typeof import("@pulumi/aws/iam/getPolicy");
    readonly "iam/getRole": typeof import("@pulumi/aws/iam/getRole");
    readonly "iam/getRolePolicies": typeof import("@pulumi/aws/iam/getRolePolicies");
    readonly "iam/getRolePolicyAttachments": typeof import("@pulumi/aws/iam/getRolePolicyAttachments");
    readonly "iam/getSamlProvider": typeof import("@pulumi/aws/iam/getSamlProvider");
    readonly "iam/instanceProfile": typeof import("@pulumi/aws/iam/instanceProfile");
    readonly "iam/openIdConnectProvider": typeof import("@pulumi/aws/iam/openIdConnectProvider");
    readonly "iam/role": typeof import("@pulumi/aws/iam/role");
    readonly "iam/rolePolicy": typeof import("@pulumi/aws/iam/rolePolicy");
    readonly "iam/rolePolicyAttachment": typeof import("@pulumi/aws/iam/rolePolicyAttachment");
    readonly "iam/samlProvider": typeof import("@pulumi/aws/iam/samlProvider");
    readonly "kms/customKeyStore": typeof import("@pulumi/aws/kms/customKeyStore");
    readonly "kms/getKey": typeof import("@pulumi/aws/kms/getKey");
    readonly "kms/getPublicKey": typeof import("@pulumi/aws/kms/getPublicKey");
    readonly "kms/key": typeof import("@pulumi/aws/kms/key");
    readonly "kms/replicaKey": typeof import("@pulumi/aws/kms/replicaKey");
    readonly "lambda/eventSourceMapping": typeof import("@pulumi/aws/lambda/eventSourceMapping");
    readonly "lambda/function": typeof import("@pulumi/aws/lambda/function");
    readonly "lambda/invocation": typeof import("@pulumi/aws/lambda/invocation");
    readonly "lambda/permission": typeof import("@pulumi/aws/lambda/permission");
    readonly "lb/getListener": typeof import("@pulumi/aws/lb/getListener");
    readonly "lb/getLoadBalancer": typeof import("@pulumi/aws/lb/getLoadBalancer");
    readonly "lb/getTargetGroup": typeof import("@pulumi/aws/lb/getTargetGroup");
    readonly "lb/listener": typeof import("@pulumi/aws/lb/listener");
    readonly "lb/loadBalancer": typeof import("@pulumi/aws/lb/loadBalancer");
    readonly "lb/targetGroup": typeof import("@pulumi/aws/lb/targetGroup");
    readonly "organizations/policy": typeof import("@pulumi/aws/organizations/policy");
    readonly "organizations/policyAttachment": typeof import("@pulumi/aws/organizations/policyAttachment");
    readonly "route53/getRecords": typeof import("@pulumi/aws/route53/getRecords");
    readonly "route53/getZone": typeof import("@pulumi/aws/route53/getZone");
    readonly "route53/record": typeof import("@pulumi/aws/route53/record");
    readonly "s3/bucket": typeof import("@pulumi/aws/s3/bucket");
    readonly "s3/bucketLifecycleConfiguration": typeof import("@pulumi/aws/s3/bucketLifecycleConfiguration");
    readonly "s3/bucketObjectLockConfiguration": typeof import("@pulumi/aws/s3/bucketObjectLockConfiguration");
    readonly "s3/bucketObjectv2": typeof import("@pulumi/aws/s3/bucketObjectv2");
    readonly "s3/bucketOwnershipControls": typeof import("@pulumi/aws/s3/bucketOwnershipControls");
    readonly "s3/bucketPolicy": typeof import("@pulumi/aws/s3/bucketPolicy");
    readonly "s3/bucketPublicAccessBlock": typeof import("@pulumi/aws/s3/bucketPublicAccessBlock");
    readonly "s3/bucketServerSideEncryptionConfiguration": typeof import("@pulumi/aws/s3/bucketServerSideEncryptionConfiguration");
    readonly "s3/bucketVersioning": typeof import("@pulumi/aws/s3/bucketVersioning");
    readonly "s3/getBucketPolicy": typeof import("@pulumi/aws/s3/getBucketPolicy");
    readonly "secretsmanager/getSecret": typeof import("@pulumi/aws/secretsmanager/getSecret");
    readonly "secretsmanager/secret": typeof import("@pulumi/aws/secretsmanager/secret");
    readonly "secretsmanager/secretRotation": typeof import("@pulumi/aws/secretsmanager/secretRotation");
    readonly "secretsmanager/secretVersion": typeof import("@pulumi/aws/secretsmanager/secretVersion");
    readonly "sqs/queue": typeof import("@pulumi/aws/sqs/queue");
    readonly "sqs/queuePolicy": typeof import("@pulumi/aws/sqs/queuePolicy");
    readonly "ssm/document": typeof import("@pulumi/aws/ssm/document");
    readonly "vpc/getSecurityGroupRule": typeof import("@pulumi/aws/vpc/getSecurityGroupRule");
    readonly "vpc/getSecurityGroupRules": typeof import("@pulumi/aws/vpc/getSecurityGroupRules");
    readonly "vpc/securityGroupEgressRule": typeof import("@pulumi/aws/vpc/securityGroupEgressRule");
    readonly "vpc/securityGroupIngressRule": typeof import("@pulumi/aws/vpc/securityGroupIngressRule");
}

/** Returns whether the installed @pulumi/aws is version 7.`minMinor` or later. */
export function isAwsVersionAtLeast(minMinor: number, component: string): boolean {
    const { version } = loadOptionalPeer("@pulumi/aws", component, { path: "package.json" }) as {
        readonly version: string;
    };
    const [major = 0, minor = 0] = version.split(".").map(Number);
    return major > 7 || (major === 7 && minor >= minMinor);
}

/**
 * Returns a function that loads a module of @pulumi/aws. It throws `InvalidConfiguration` if the package is missing.
 * @param component the component's class name, such as "VaultCluster", which the error mentions
 * @param alternative a sentence for the error that says what to do instead of installing the package
 */
export function createAwsLoader(component: string, alternative?: string) {
    return <Path extends keyof AwsModules>(path: Path): AwsModules[Path] =>
        loadOptionalPeer("@pulumi/aws", component, { path, otherwise: alternative }) as AwsModules[Path];
}
