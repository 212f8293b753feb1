/** Creates the IAM role that cert-manager uses for Route 53 DNS challenges, and lets cert-manager assume it. */
import * as pulumi from "@pulumi/pulumi";
import { createAwsLoader } from "../../shared/pulumi/aws";
import {
    irsaTrustPolicy,
    podIdentityTrustPolicy,
    type PolicyDocument,
    type ServiceAccountName,
} from "../../shared/aws/policies";
import { readObjectName, assertSafeRename } from "../../shared/children/labels";
import type { DeployedContext } from "../../shared/children/context";
import { getDnsServiceAccount } from "./issuers/acme";
import type { LetsEncryptArgs } from "./args";
import type { BaseContext } from "./context";
import { buildDnsPolicy } from "./policies";
import { createRole, createRolePolicy } from "../../shared/aws/role";
import { spellArgument } from "../../../provider/shared/text/naming";

/**
 * Loads modules of the optional package @pulumi/aws. The arguments go into the error that reports a missing package.
 */
const aws = createAwsLoader("CertIssuers", "Or set the ARN of an existing role.");

/** The AWS identity of the Let's Encrypt issuers. */
export interface DnsIdentity {
    /**
     * For `irsa` (IAM roles for service accounts) only: the service account whose token cert-manager exchanges for AWS
     * credentials, and the IAM role that it assumes.
     */
    readonly token?: { readonly serviceAccount: string; readonly roleArn: pulumi.Output<string> };
    /** Resolves to undefined for `ambient`, where cert-manager uses the AWS credentials that its pod already has. */
    readonly roleArn: pulumi.Output<string | undefined>;
    /** For `irsa` only: the Kubernetes service account that the caller must create. */
    readonly account?: ServiceAccountName;
    readonly dependencies: readonly pulumi.Resource[];
    /** For `irsa` only: the subject of that account's tokens. */
    readonly subject?: string;
    /** The role's trust policy, if the component creates the role. */
    readonly trustPolicy?: pulumi.Output<PolicyDocument>;
}

/**
 * The suffix of the service account's default name, and of the Pulumi names of the resources created for that account.
 */
export const DNS_ACCOUNT_SUFFIX = "route53";

export function createDnsIdentity(context: BaseContext, args: LetsEncryptArgs): DnsIdentity {
    const { identity } = args;
    // `manager` holds cert-manager's settings. `gate` delays an input until the component's arguments are validated.
    const { manager, gate } = context;
    switch (identity.type) {
        case "ambient":
            return { roleArn: pulumi.output(undefined), dependencies: [] };
        case "podIdentity": {
            const account = { namespace: manager.namespace, name: manager.serviceAccount };
            const trustPolicy = gate(identity.clusterName).apply((clusterName) =>
                podIdentityTrustPolicy(clusterName, account),
            );
            const { roleArn, dependencies } = createDnsRole(context, args, trustPolicy);
            const association = new (aws("eks/podIdentityAssociation").PodIdentityAssociation)(
                `${context.name}-dns-association`,
                {
                    clusterName: identity.clusterName,
                    namespace: account.namespace,
                    serviceAccount: account.name,
                    roleArn,
                    tags: context.tags,
                },
                // EKS refuses a second association for a service account.
                { parent: context.parent, deleteBeforeReplace: true },
            );
            return { roleArn, dependencies: [...dependencies, association], trustPolicy };
        }
        case "irsa": {
            const account = getDnsServiceAccount(context.name, args, manager);
            const buildTrustPolicy = (arn: string) => irsaTrustPolicy(arn, account);
            const role =
                "roleArn" in identity
                    ? { roleArn: gate(identity.roleArn), dependencies: [] }
                    : createDnsRole(context, args, gate(identity.oidcProviderArn).apply(buildTrustPolicy));
            const subject = `system:serviceaccount:${account.namespace}:${account.name}`;
            return {
                ...role,
                token: { serviceAccount: account.name, roleArn: role.roleArn },
                account,
                subject,
            };
        }
    }
}

/**
 * The user's own role (`identity.roleArn`) trusts the service account by name, and the default name is derived from the
 * component's name. Rejects a rename of the component if it would change that default name.
 */
export async function rejectServiceAccountRename(
    context: DeployedContext,
    args: LetsEncryptArgs | undefined,
): Promise<void> {
    if (args === undefined || !("roleArn" in args.identity) || args.serviceAccount !== undefined) return;
    await assertSafeRename(context, {
        property: "letsEncrypt.serviceAccount",
        planned: `${context.name}-${DNS_ACCOUNT_SUFFIX}`,
        child: DNS_ACCOUNT_SUFFIX,
        read: readObjectName,
        effect: `The role in ${spellArgument("identity.roleArn")} would no longer trust the issuers, and renewals would fail.`,
    });
}

/** Creates the role that may write challenge records to the hosted zone. */
function createDnsRole(
    context: BaseContext,
    args: LetsEncryptArgs,
    trustPolicy: pulumi.Output<PolicyDocument>,
) {
    const { parent, permissionsBoundary } = context;
    const role = createRole(aws, context, "dns-role", {
        description: "cert-manager: proofs by DNS in one hosted zone",
        trustPolicy,
        permissionsBoundary,
    });
    const { getPartitionOutput } = aws("getPartition");
    const policy = pulumi
        .all([getPartitionOutput({}, { parent }), args.hostedZoneId])
        .apply(([{ partition }, hostedZoneId]) => buildDnsPolicy(partition, { ...args, hostedZoneId }));
    const rolePolicy = createRolePolicy(aws, context, "dns-policy", role, policy);
    return { roleArn: role.arn, dependencies: [rolePolicy], trustPolicy };
}
