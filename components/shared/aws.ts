/** Loads modules of @pulumi/aws on demand, because that package is an optional peer dependency. */
import type * as getAmiIds from "@pulumi/aws/autoscaling/getAmiIds";
import type * as getGroup from "@pulumi/aws/autoscaling/getGroup";
import type * as group from "@pulumi/aws/autoscaling/group";
import type * as lifecycleHook from "@pulumi/aws/autoscaling/lifecycleHook";
import type * as hsmCluster from "@pulumi/aws/cloudhsmv2/cluster";
import type * as getHsmCluster from "@pulumi/aws/cloudhsmv2/getCluster";
import type * as hsm from "@pulumi/aws/cloudhsmv2/hsm";
import type * as eventRule from "@pulumi/aws/cloudwatch/eventRule";
import type * as eventTarget from "@pulumi/aws/cloudwatch/eventTarget";
import type * as logGroup from "@pulumi/aws/cloudwatch/logGroup";
import type * as logMetricFilter from "@pulumi/aws/cloudwatch/logMetricFilter";
import type * as metricAlarm from "@pulumi/aws/cloudwatch/metricAlarm";
import type * as table from "@pulumi/aws/dynamodb/table";
import type * as getAmi from "@pulumi/aws/ec2/getAmi";
import type * as getInstances from "@pulumi/aws/ec2/getInstances";
import type * as getInstanceTypeOfferings from "@pulumi/aws/ec2/getInstanceTypeOfferings";
import type * as getLaunchTemplate from "@pulumi/aws/ec2/getLaunchTemplate";
import type * as getSubnet from "@pulumi/aws/ec2/getSubnet";
import type * as launchTemplate from "@pulumi/aws/ec2/launchTemplate";
import type * as securityGroup from "@pulumi/aws/ec2/securityGroup";
import type * as podIdentityAssociation from "@pulumi/aws/eks/podIdentityAssociation";
import type * as getCallerIdentity from "@pulumi/aws/getCallerIdentity";
import type * as getDefaultTags from "@pulumi/aws/getDefaultTags";
import type * as getPartition from "@pulumi/aws/getPartition";
import type * as getRegion from "@pulumi/aws/getRegion";
import type * as getInstanceProfile from "@pulumi/aws/iam/getInstanceProfile";
import type * as getRole from "@pulumi/aws/iam/getRole";
import type * as instanceProfile from "@pulumi/aws/iam/instanceProfile";
import type * as openIdConnectProvider from "@pulumi/aws/iam/openIdConnectProvider";
import type * as role from "@pulumi/aws/iam/role";
import type * as rolePolicy from "@pulumi/aws/iam/rolePolicy";
import type * as rolePolicyAttachment from "@pulumi/aws/iam/rolePolicyAttachment";
import type * as samlProvider from "@pulumi/aws/iam/samlProvider";
import type * as customKeyStore from "@pulumi/aws/kms/customKeyStore";
import type * as getKey from "@pulumi/aws/kms/getKey";
import type * as getPublicKey from "@pulumi/aws/kms/getPublicKey";
import type * as key from "@pulumi/aws/kms/key";
import type * as replicaKey from "@pulumi/aws/kms/replicaKey";
import type * as eventSourceMapping from "@pulumi/aws/lambda/eventSourceMapping";
import type * as lambdaFunction from "@pulumi/aws/lambda/function";
import type * as invocation from "@pulumi/aws/lambda/invocation";
import type * as permission from "@pulumi/aws/lambda/permission";
import type * as getListener from "@pulumi/aws/lb/getListener";
import type * as getLoadBalancer from "@pulumi/aws/lb/getLoadBalancer";
import type * as getTargetGroup from "@pulumi/aws/lb/getTargetGroup";
import type * as listener from "@pulumi/aws/lb/listener";
import type * as loadBalancer from "@pulumi/aws/lb/loadBalancer";
import type * as targetGroup from "@pulumi/aws/lb/targetGroup";
import type * as organizationPolicy from "@pulumi/aws/organizations/policy";
import type * as policyAttachment from "@pulumi/aws/organizations/policyAttachment";
import type * as getRecords from "@pulumi/aws/route53/getRecords";
import type * as getZone from "@pulumi/aws/route53/getZone";
import type * as record from "@pulumi/aws/route53/record";
import type * as bucket from "@pulumi/aws/s3/bucket";
import type * as lifecycle from "@pulumi/aws/s3/bucketLifecycleConfiguration";
import type * as objectLock from "@pulumi/aws/s3/bucketObjectLockConfiguration";
import type * as bucketObject from "@pulumi/aws/s3/bucketObjectv2";
import type * as ownership from "@pulumi/aws/s3/bucketOwnershipControls";
import type * as bucketPolicy from "@pulumi/aws/s3/bucketPolicy";
import type * as publicAccess from "@pulumi/aws/s3/bucketPublicAccessBlock";
import type * as encryption from "@pulumi/aws/s3/bucketServerSideEncryptionConfiguration";
import type * as versioning from "@pulumi/aws/s3/bucketVersioning";
import type * as getBucketPolicy from "@pulumi/aws/s3/getBucketPolicy";
import type * as getSecret from "@pulumi/aws/secretsmanager/getSecret";
import type * as secret from "@pulumi/aws/secretsmanager/secret";
import type * as secretRotation from "@pulumi/aws/secretsmanager/secretRotation";
import type * as secretVersion from "@pulumi/aws/secretsmanager/secretVersion";
import type * as queue from "@pulumi/aws/sqs/queue";
import type * as queuePolicy from "@pulumi/aws/sqs/queuePolicy";
import type * as document from "@pulumi/aws/ssm/document";
import type * as getSecurityGroupRule from "@pulumi/aws/vpc/getSecurityGroupRule";
import type * as getSecurityGroupRules from "@pulumi/aws/vpc/getSecurityGroupRules";
import type * as egressRule from "@pulumi/aws/vpc/securityGroupEgressRule";
import type * as ingressRule from "@pulumi/aws/vpc/securityGroupIngressRule";
import { loadOptionalPeer } from "./optional-peer";

/** The modules by path. They are listed singly, as the whole package's types take 30 seconds to compile. */
export interface AwsModules {
    readonly "autoscaling/getAmiIds": typeof getAmiIds;
    readonly "autoscaling/getGroup": typeof getGroup;
    readonly "autoscaling/group": typeof group;
    readonly "autoscaling/lifecycleHook": typeof lifecycleHook;
    readonly "cloudhsmv2/cluster": typeof hsmCluster;
    readonly "cloudhsmv2/getCluster": typeof getHsmCluster;
    readonly "cloudhsmv2/hsm": typeof hsm;
    readonly "cloudwatch/eventRule": typeof eventRule;
    readonly "cloudwatch/eventTarget": typeof eventTarget;
    readonly "cloudwatch/logGroup": typeof logGroup;
    readonly "cloudwatch/logMetricFilter": typeof logMetricFilter;
    readonly "cloudwatch/metricAlarm": typeof metricAlarm;
    readonly "dynamodb/table": typeof table;
    readonly "ec2/getAmi": typeof getAmi;
    readonly "ec2/getInstances": typeof getInstances;
    readonly "ec2/getInstanceTypeOfferings": typeof getInstanceTypeOfferings;
    readonly "ec2/getLaunchTemplate": typeof getLaunchTemplate;
    readonly "ec2/getSubnet": typeof getSubnet;
    readonly "ec2/launchTemplate": typeof launchTemplate;
    readonly "ec2/securityGroup": typeof securityGroup;
    readonly "eks/podIdentityAssociation": typeof podIdentityAssociation;
    readonly getCallerIdentity: typeof getCallerIdentity;
    readonly getDefaultTags: typeof getDefaultTags;
    readonly getPartition: typeof getPartition;
    readonly getRegion: typeof getRegion;
    readonly "iam/getInstanceProfile": typeof getInstanceProfile;
    readonly "iam/getRole": typeof getRole;
    readonly "iam/instanceProfile": typeof instanceProfile;
    readonly "iam/openIdConnectProvider": typeof openIdConnectProvider;
    readonly "iam/role": typeof role;
    readonly "iam/rolePolicy": typeof rolePolicy;
    readonly "iam/rolePolicyAttachment": typeof rolePolicyAttachment;
    readonly "iam/samlProvider": typeof samlProvider;
    readonly "kms/customKeyStore": typeof customKeyStore;
    readonly "kms/getKey": typeof getKey;
    readonly "kms/getPublicKey": typeof getPublicKey;
    readonly "kms/key": typeof key;
    readonly "kms/replicaKey": typeof replicaKey;
    readonly "lambda/eventSourceMapping": typeof eventSourceMapping;
    readonly "lambda/function": typeof lambdaFunction;
    readonly "lambda/invocation": typeof invocation;
    readonly "lambda/permission": typeof permission;
    readonly "lb/getListener": typeof getListener;
    readonly "lb/getLoadBalancer": typeof getLoadBalancer;
    readonly "lb/getTargetGroup": typeof getTargetGroup;
    readonly "lb/listener": typeof listener;
    readonly "lb/loadBalancer": typeof loadBalancer;
    readonly "lb/targetGroup": typeof targetGroup;
    readonly "organizations/policy": typeof organizationPolicy;
    readonly "organizations/policyAttachment": typeof policyAttachment;
    readonly "route53/getRecords": typeof getRecords;
    readonly "route53/getZone": typeof getZone;
    readonly "route53/record": typeof record;
    readonly "s3/bucket": typeof bucket;
    readonly "s3/bucketLifecycleConfiguration": typeof lifecycle;
    readonly "s3/bucketObjectLockConfiguration": typeof objectLock;
    readonly "s3/bucketObjectv2": typeof bucketObject;
    readonly "s3/bucketOwnershipControls": typeof ownership;
    readonly "s3/bucketPolicy": typeof bucketPolicy;
    readonly "s3/bucketPublicAccessBlock": typeof publicAccess;
    readonly "s3/bucketServerSideEncryptionConfiguration": typeof encryption;
    readonly "s3/bucketVersioning": typeof versioning;
    readonly "s3/getBucketPolicy": typeof getBucketPolicy;
    readonly "secretsmanager/getSecret": typeof getSecret;
    readonly "secretsmanager/secret": typeof secret;
    readonly "secretsmanager/secretRotation": typeof secretRotation;
    readonly "secretsmanager/secretVersion": typeof secretVersion;
    readonly "sqs/queue": typeof queue;
    readonly "sqs/queuePolicy": typeof queuePolicy;
    readonly "ssm/document": typeof document;
    readonly "vpc/getSecurityGroupRule": typeof getSecurityGroupRule;
    readonly "vpc/getSecurityGroupRules": typeof getSecurityGroupRules;
    readonly "vpc/securityGroupEgressRule": typeof egressRule;
    readonly "vpc/securityGroupIngressRule": typeof ingressRule;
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
