/** Declares the parts of a VaultCluster, in the three steps that its constructor takes. */
import * as pulumi from "@pulumi/pulumi";
import { getArnScope } from "../../shared/aws/arn-scope";
import { buildNodePolicy, buildNodeTrustPolicy, buildSessionManagerPolicy } from "./resources/policies";
import { aws } from "./aws";
import { createRole, createRolePolicy } from "../../shared/aws/role";
import { createEvidence } from "./audit/evidence";
import { createLoadBalancer } from "./resources/balancer";
import { inspectCluster, verifySealKey } from "./existing-cluster";
import { createGroup, createLifecycleHooks } from "./resources/group";
import type { ClusterContext } from "./context";
import { assertSafeRename } from "../../shared/children/labels";
import { createSealKey, verifyVolumeKey } from "./resources/keys";
import { collectNodeTags, createLaunchTemplate } from "./resources/launch-template";
import { createDnsRecords } from "./resources/dns-record";
import { resolveImage } from "./defaults/image";
import { resolveInstanceTypes } from "./defaults/instance-types";
import type { createNetwork } from "./resources/network";
import { allowDownloads, storeService } from "./resources/node-files";
import { buildUserData } from "./node/user-data";
import { listVolumes } from "./node/volumes";
import { inspectSeal } from "./seal/deployed";
import { buildGivenKeyTag } from "./seal/given-key";
import { createTlsSecret, MOCK_SECRET_ARN } from "./resources/secret";
import { ClusterRecord } from "./upgrade/record";
import { digestNodeInputs, shortDigest, createNodeRelease } from "./upgrade/node-release";
import { verifySubnets } from "./subnet-change";
import { resolvePlacement } from "./subnets";
import { checkReachability } from "./reachability";
import { createInputGate, type InputGate } from "../../shared/pulumi/guard";
import { findRegion } from "./region";
import { awaitNodes } from "./launch/await-nodes";
import { planUpgrade } from "./upgrade/upgrade";
import { withMockFallback } from "../../shared/pulumi/mock-fallback";
import { PORTS } from "./node/settings";

/** What exists already, and where the nodes will run. */
export type Site = ReturnType<typeof surveySite>;
/** The nodes' role, and the keys, secrets and logs that it may use. */
export type NodeSupport = ReturnType<typeof createNodeSupport>;

/** Inspects the running cluster, if there is one, and looks up what the arguments leave open. */
export function surveySite(context: ClusterContext) {
    const { args, parent, guard } = context;
    // Keeps `rollout` in the state: how the nodes are configured, and whether to replace them.
    const upgradeRecord = new ClusterRecord(context);
    const inspection = guard(async () => {
        if (args.clusterName === undefined) await assertRenameKeepsGroup(context);
        const existing = await inspectCluster(context, upgradeRecord);
        return { ...existing, sealKeyArn: (await inspectSeal(context, existing))?.arn };
    });
    const placement = resolvePlacement(context, pulumi.output(inspection));
    const afterChecks = createInputGate(checkReachability(context, placement));
    // Every AWS resource depends on one of these outputs, so nothing is created or changed if a check fails.
    const existingCluster = afterChecks(inspection);
    const region = findRegion(context);
    const arnScope = existingCluster.apply(() => getArnScope(aws, parent, region));
    const [subnets, vpcId] = [afterChecks(placement.subnets), afterChecks(placement.vpcId)];
    const subnetIds = verifySubnets(context, existingCluster, subnets);
    const image = resolveImage(context, existingCluster, arnScope);
    const instanceTypes = resolveInstanceTypes(context, existingCluster, image, subnets);

    const nodes = { region, arnScope, vpcId, subnetIds, image, instanceTypes };
    return { upgradeRecord, inspection, existingCluster, ...nodes };
}

export function createNodeSupport(context: ClusterContext, site: Site, afterCheck: InputGate) {
    const { args, plan } = context;
    const { existingCluster, arnScope } = site;
    // The role's permissions come later: they need the KMS key's ARN, and the key's policy needs the role's ARN.
    const role = createRole(aws, context, "role", {
        description: "The nodes of the Vault cluster",
        trustPolicy: arnScope.apply(buildNodeTrustPolicy),
        permissionsBoundary: args.permissionsBoundary,
        extraTag: buildGivenKeyTag(args),
    });
    const deployedKeyArn = existingCluster.apply(({ sealKeyArn }) => sealKeyArn);
    const sealKey = createSealKey(context, arnScope, role.arn, deployedKeyArn);
    const kmsKeyArn = verifySealKey(context, existingCluster, sealKey);
    const tlsSecret = createTlsSecret(context, kmsKeyArn, afterCheck);
    const tlsSecretArn = withMockFallback(tlsSecret.secret.arn, MOCK_SECRET_ARN);
    const policy = pulumi
        .output({ arnScope, kmsKeyArn, tlsSecretArn })
        .apply(({ arnScope: scope, ...arns }) =>
            buildNodePolicy(scope, { ...arns, autoScalingGroupName: plan.settings.clusterName }),
        );
    const rolePolicies = [createRolePolicy(aws, context, "role-policy", role, policy)];
    if (args.enableSsm)
        rolePolicies.push(createRolePolicy(aws, context, "role-session", role, buildSessionManagerPolicy()));
    const nodeFiles = [
        storeService(context, tlsSecret.secret),
        ...allowDownloads(context, plan.settings.binary, role, arnScope),
    ];
    const evidence = createEvidence(context, arnScope, role, kmsKeyArn);
    const prerequisites = [...evidence.resources, ...rolePolicies, ...nodeFiles, tlsSecret.version];
    return { role, sealKey, kmsKeyArn, tlsSecret, tlsSecretArn, evidence, prerequisites };
}

/** Declares the load balancer, its DNS record and the group of nodes, and decides whether the nodes are replaced. */
export function createNodes(
    context: ClusterContext,
    parts: Site & NodeSupport & { readonly network: ReturnType<typeof createNetwork> },
    defaultSnapshotFolder: string | undefined,
) {
    const { upgradeRecord, inspection, existingCluster, region, vpcId, subnetIds, image, instanceTypes } =
        parts;
    const { role, kmsKeyArn, tlsSecretArn, evidence, prerequisites, network, arnScope } = parts;
    const { args, plan } = context;
    const { settings } = plan;
    const nodeInputs = {
        plan,
        image,
        volumes: image.apply((ami) => listVolumes(ami, plan.volumeSize)),
        volumeKeyArn: verifyVolumeKey(context, region),
        userData: pulumi
            .all([pulumi.output({ region, kmsKeyArn, tlsSecretArn }), evidence.nodeSettings])
            .apply(([arns, audit]) => buildUserData({ ...settings, ...arns, ...audit })),
    };
    const nodeTags = collectNodeTags(context);
    const desiredNodes = pulumi.output({
        digest: pulumi.all([image.id, digestNodeInputs(nodeInputs)]).apply(shortDigest),
        tagsDigest: nodeTags.apply(shortDigest),
        subnetIds,
        instanceTypes,
    });
    const upgrade = desiredNodes.apply((desired) =>
        context.guard(async () => planUpgrade(context.parent, plan, await inspection, desired)),
    );
    const { rollout } = upgrade;
    upgradeRecord.store(settings.clusterName, rollout);
    const balancer = createLoadBalancer(context, subnetIds, vpcId, network.balancer.id);
    const dnsRecords = createDnsRecords(context, existingCluster, vpcId, balancer);
    const releaseArgs = { ...args, defaultSnapshotFolder };
    const nodeRelease = createNodeRelease(context, releaseArgs, nodeInputs, parts, rollout, dnsRecords);
    const template = createLaunchTemplate(context, {
        ...nodeInputs,
        nodeTags,
        rollout,
        release: nodeRelease,
        role,
        securityGroupId: network.node.id,
    });
    const group = createGroup(context, {
        subnetIds,
        instanceTypes,
        nodeTags,
        rollout,
        template,
        targetGroupArn: balancer.targetGroup.arn,
        metrics: evidence.groupMetrics,
        dependsOn: [...prerequisites, ...evidence.watchHealth(balancer), ...network.rules],
    });
    const hooks = createLifecycleHooks(context, group);
    const { launched, release } = awaitNodes(context, { group, hooks, upgrade, arnScope });
    const pathToNodes = [
        ...network.rules,
        balancer.listener,
        ...dnsRecords,
        parts.tlsSecret.version,
        launched.then(() => []),
    ];
    // A URN resolves once its resource is deployed, and unlike other outputs is known in a preview.
    const url = pulumi
        .all(dnsRecords.map(({ urn }) => urn))
        .apply(() => launched.then(() => `https://${settings.serverName}:${PORTS.api}`));
    return { balancer, group, pathToNodes, url, release };
}

/** Refuses to rename the component while `clusterName` defaults to its name, which would replace the group. */
function assertRenameKeepsGroup(context: ClusterContext): Promise<void> {
    return assertSafeRename(context, {
        property: "clusterName",
        planned: context.name,
        child: "group",
        read: (outputs) => outputs.name,
        effect: "All nodes would be replaced by empty ones.",
    });
}
