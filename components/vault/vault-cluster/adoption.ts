/** Finds the AWS ids of a running Vault cluster's resources, so that a stack that lost its state can import them. */
import type * as pulumi from "@pulumi/pulumi";
import type { Role } from "@pulumi/aws/iam/role";
import type { GetSecurityGroupRuleResult } from "@pulumi/aws/vpc/getSecurityGroupRule";
import { parseKmsKeyId, ignoreNotFound, type FindId } from "../../shared/aws/adoption";
import { resolvePlanned } from "../../shared/arguments/planned-values";
import { isObject } from "../../shared/arguments/type-guards";
import { valueIfKnown } from "../../shared/arguments/plain-values";
import { withPolicyCheck } from "../../shared/aws/adopted-policies";
import { aws } from "./aws";
import { readBalancer, type DeployedGroup } from "./aws-lookups";
import type { ExistingCluster } from "./existing-cluster";
import type { ClusterContext } from "./context";
import { verifyAdoptedKey } from "./resources/keys";
import { locateServiceSecret } from "./node/service";
import { findReplicaId } from "./seal/replicas";
import { PORTS } from "./node/settings";

interface DeployedResources {
    /** AWS ids by child name without the component's prefix: "key" for `<name>-key`. */
    readonly ids: Readonly<Record<string, string | undefined>>;
    readonly rules: readonly GetSecurityGroupRuleResult[];
}

/**
 * Returns a function that finds the id under which to import a child resource. `adopt` imports all resources of the
 * running cluster; `adoptKeyArn` imports only a KMS key and its replicas. Lifecycle hooks and the secrets' values need no import:
 * creating them overwrites the existing ones.
 */
export function createIdFinder(
    context: ClusterContext,
    existing: Promise<ExistingCluster>,
    role: Role,
): FindId {
    const { adopt, adoptKeyArn, allowLockout } = context.args;
    const { name, parent, guard, readChildren } = context;
    let lookup: Promise<DeployedResources | undefined> | undefined;
    const findId: FindId = async (child) => {
        if (!child.name.startsWith(`${name}-`)) return undefined;
        const suffix = child.name.slice(name.length + 1);
        if (suffix === "key" && adoptKeyArn !== undefined) {
            await guard(() => verifyAdoptedKey(context, adoptKeyArn));
            return parseKmsKeyId(adoptKeyArn);
        }
        const runningKeyArn = async () => (adopt ? (await existing).group?.settings?.kmsKeyArn : undefined);
        if (child.type === "aws:kms/replicaKey:ReplicaKey") {
            const arn = adoptKeyArn ?? (await runningKeyArn());
            return arn && guard(() => findReplicaId(context, arn, suffix.replace(/^key-/, "")));
        }
        if (suffix === "key" && !(await readChildren()).some((deployed) => deployed.suffix === "key")) {
            // The nodes may be sealed by the user's own key, whose policy an import would replace.
            const arn = await runningKeyArn();
            if (arn !== undefined) await guard(() => verifyAdoptedKey(context, arn, "adopt"));
        }
        lookup ??= existing.then(({ group }) =>
            adopt && group ? guard(() => findResources(parent, group)) : undefined,
        );
        const resources = await lookup;
        if (resources === undefined) return undefined;
        if (child.type.startsWith("aws:vpc/")) {
            // A secret range or id arrives as an output.
            const props = (await resolvePlanned<object>(child.props)).all;
            return resources.rules.find((rule) => isObject(props) && isSameRule(rule, { ...child, props }))
                ?.id;
        }
        if (child.type === "aws:iam/rolePolicy:RolePolicy" && resources.ids.role !== undefined)
            return findRolePolicy(role, suffix);
        return resources.ids[suffix];
    };
    // The nodes of a rebuilt cluster have a new role.
    return withPolicyCheck(context, findId, allowLockout, "SealOfTheNodes");
}

async function findResources(parent: pulumi.Resource, nodeGroup: DeployedGroup): Promise<DeployedResources> {
    const { template: launchTemplate, settings: nodeSettings } = nodeGroup;
    const profileName = launchTemplate?.iamInstanceProfiles[0]?.arn.split("/").at(-1);
    const [balancer, instanceProfile] = await Promise.all([
        readBalancer(parent, nodeGroup),
        profileName === undefined
            ? undefined
            : aws("iam/getInstanceProfile").getInstanceProfile({ name: profileName }, { parent }),
    ]);
    const listener =
        balancer &&
        (await ignoreNotFound(
            aws("lb/getListener").getListener({ loadBalancerArn: balancer.arn, port: PORTS.api }, { parent }),
        ));
    const securityGroups = {
        "node-access": launchTemplate?.networkInterfaces[0]?.securityGroups[0],
        "balancer-access": balancer?.securityGroups[0],
    };
    const securityGroupIds = Object.values(securityGroups).filter((id) => id !== undefined);
    const { ids: ruleIds } = await aws("vpc/getSecurityGroupRules").getSecurityGroupRules(
        { filters: [{ name: "group-id", values: securityGroupIds }] },
        { parent },
    );
    const { getSecurityGroupRule } = aws("vpc/getSecurityGroupRule");
    return {
        ids: {
            ...securityGroups,
            key: nodeSettings && parseKmsKeyId(nodeSettings.kmsKeyArn),
            tls: nodeSettings?.tlsSecretArn,
            service: nodeSettings && (await findServiceSecret(parent, nodeSettings.tlsSecretArn)),
            audit: nodeSettings?.audit?.logGroup,
            role: instanceProfile?.roleName,
            profile: profileName,
            template: launchTemplate?.id,
            lb: balancer?.arn,
            api: nodeGroup.targetGroupArn,
            listener: listener?.arn,
            group: nodeGroup.name,
        },
        rules: await Promise.all(
            ruleIds.map((securityGroupRuleId) => getSecurityGroupRule({ securityGroupRuleId }, { parent })),
        ),
    };
}

/** A cluster that an earlier version of this package deployed has no such secret. */
async function findServiceSecret(parent: pulumi.Resource, tlsSecretArn: string): Promise<string | undefined> {
    const { name } = locateServiceSecret(tlsSecretArn);
    return (await ignoreNotFound(aws("secretsmanager/getSecret").getSecret({ name }, { parent })))?.arn;
}

function isSameRule(
    rule: GetSecurityGroupRuleResult,
    { type, props }: pulumi.ResourceTransformArgs,
): boolean {
    const peerKey = "cidrIpv4" in props ? "cidrIpv4" : "referencedSecurityGroupId";
    const keys = ["securityGroupId", "ipProtocol", "fromPort", "toPort", peerKey] as const;
    return rule.isEgress === type.endsWith("EgressRule") && keys.every((key) => rule[key] === props[key]);
}

/** Finds an inline policy's import id. Policy names have a random suffix, and only the imported role lists them. */
async function findRolePolicy(role: Role, suffix: string): Promise<string | undefined> {
    const [roleName, policies] = await Promise.all([
        valueIfKnown(role.name),
        valueIfKnown(role.inlinePolicies),
    ]);
    const policy = policies?.find(({ name }) => name.includes(`-${suffix}`));
    return policy && roleName && `${roleName}:${policy.name}`;
}
