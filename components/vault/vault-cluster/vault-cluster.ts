/** Defines the VaultCluster component: OpenBao or Vault nodes on spot instances, behind an internal load balancer. */
import * as pulumi from "@pulumi/pulumi";
import { describeClusterAccess, readDeployedNetwork } from "./access";
import { createIdFinder } from "./adoption";
import type { VaultClusterArgs } from "./args";
import { createEvidence } from "./audit/evidence";
import { createLoadBalancer } from "./resources/balancer";
import { planCluster } from "./validate-args";
import { inspectCluster, verifySealKey } from "./existing-cluster";
import { createGroup, createLifecycleHooks } from "./resources/group";
import type { ClusterContext } from "./context";
import { createDeployedContext, assertSafeRename } from "../../shared/labels";
import { createNodeRole, createInstanceProfile, createRolePolicies } from "./resources/node-role";
import type { ClusterInitialization } from "./initialization";
import { createSealKey, verifyVolumeKey } from "./resources/keys";
import { collectNodeTags, createLaunchTemplate } from "./resources/launch-template";
import { createDnsRecords } from "./resources/dns-record";
import { resolveImage } from "./defaults/image";
import { resolveInstanceTypes } from "./defaults/instance-types";
import { createNetwork } from "./resources/network";
import { provideNodeFiles } from "./resources/node-files";
import { PORTS } from "./node/settings";
import { buildUserData } from "./node/user-data";
import { listDownloadWarnings } from "./node/download-names";
import { listVersionWarnings } from "./upgrade/server-versions";
import { inspectSeal } from "./seal/deployed";
import { withSealKeyTag } from "./seal/given-key";
import { createTlsSecret, MOCK_SECRET_ARN } from "./resources/secret";
import { ClusterRecord } from "./upgrade/record";
import { digestNodeInputs, shortDigest, createNodeRelease } from "./upgrade/node-release";
import { verifySubnets } from "./subnet-change";
import { getSubnetProperty, resolvePlacement } from "./subnets";
import { findRegion, lookUpArnScope } from "./region";
import { awaitRelease, planUpgrade } from "./upgrade/upgrade";
import { checkAccess, type AccessCheck } from "../../shared/access/check-access";
import { createInputGate } from "../../shared/guard";
import { withImports, type FindId } from "../../shared/adoption";
import { isObject } from "../../shared/arguments/type-guards";
import { normalizeArgs } from "../../shared/arguments/validate-args";
import { withMockFallback } from "../../shared/mock-fallback";
import { warn } from "../../shared/warn";
import { buildComponentOptions } from "../../shared/component-options";

/**
 * A Vault cluster on Raft storage that survives the loss of spot instances at any time. It uses several spot pools in
 * several zones, starts replacements before old instances terminate, and removes a node from the voters before its
 * instance terminates. It unseals itself with a KMS key that is protected from deletion. It has no public address.
 *
 * The cluster starts uninitialised: use `VaultInitialization` to initialise it.
 */
export class VaultCluster extends pulumi.ComponentResource {
    /**
     * `https://<serverName>:8200`. With `privateZoneId`, it waits for the DNS record. Otherwise, point the name at
     * `loadBalancerDnsName` yourself.
     */
    public readonly url: pulumi.Output<string>;
    /** The load balancer's DNS name, for an alias or CNAME record of `serverName`. It has private addresses. */
    public readonly loadBalancerDnsName: pulumi.Output<string>;
    public readonly autoScalingGroupName: pulumi.Output<string>;
    /** ARN of the KMS key that unseals the nodes. Restoring a backup needs it too. */
    public readonly kmsKeyArn: pulumi.Output<string>;
    /** ARNs of the seal key's replicas, by each region of `seal.replicaRegions`. */
    public readonly kmsReplicaArns: pulumi.Output<Record<string, string>>;
    /** Name of the log group with the audit log; undefined without `audit`. */
    public readonly auditLogGroupName: pulumi.Output<string | undefined>;
    /** ARN of the secret with the nodes' TLS files. */
    public readonly tlsSecretArn: pulumi.Output<string>;
    /** ARN of the nodes' role. */
    public readonly nodeRoleArn: pulumi.Output<string>;
    /** Id of the nodes' security group. */
    public readonly nodeSecurityGroupId: pulumi.Output<string>;
    /**
     * An id of the declared image, program and settings. Up-to-date nodes have it in their tag `portcullis:release`. If
     * `pulumi up` waits for an upgrade, this output resolves only after the last node is replaced.
     */
    public readonly nodeRelease: pulumi.Output<string>;
    /**
     * Arguments to spread into those of `VaultInitialization`: `{ ...cluster.initialization, address }`. They are the
     * product, the number of nodes, the server name, autopilot's settings and, for Vault, the audit devices.
     */
    public readonly initialization: ClusterInitialization;

    /** @throws PortcullisError `InvalidInput` that lists every invalid argument with its remedy */
    constructor(name: string, args: VaultClusterArgs, opts?: pulumi.ComponentResourceOptions) {
        // The import option must be passed to `super`, but `findId` needs the nodes' role, so it is assigned later.
        let findId: FindId | undefined = undefined;
        const isAdopting = isObject(args) && (args.adopt === true || args.adoptKeyArn !== undefined);
        const options = isAdopting ? withImports(opts, async (child) => findId?.(child)) : opts;
        super("portcullis:index:VaultCluster", name, {}, buildComponentOptions(name, options));
        args = normalizeArgs(this, "VaultCluster", args);
        const clusterConfig = planCluster(name, args, new Date());
        if (args.mode === "dev")
            warn('VaultCluster: the mode "dev" is called "development" now. The old name still works.', this);
        const { settings } = clusterConfig;
        for (const warning of [
            ...listVersionWarnings(settings.product, settings.binary),
            ...listDownloadWarnings(settings.binary),
        ])
            warn(`VaultCluster: ${warning}`, this);
        const { tags = {}, deletionProtection = true } = args;
        const protection = deletionProtection ? ({ protect: true } as const) : {};
        const deployedContext = createDeployedContext(this, "VaultCluster", name, opts);
        const context: ClusterContext = { ...deployedContext, parent: this, tags, protection };
        // `guard` runs a check, and reports its error through a resource that fails the deployment.
        const { guard } = context;
        // Keeps `rollout` in the state: how the nodes are configured, and whether to replace them.
        const upgradeRecord = new ClusterRecord(context);
        const inspection = guard(async () => {
            if (args.clusterName === undefined) await assertRenameKeepsGroup(context);
            const existing = await inspectCluster(
                { name, cluster: this, record: upgradeRecord },
                settings,
                args.adopt ?? false,
            );
            return { ...existing, sealKeyArn: (await inspectSeal(context, args, existing))?.arn };
        });
        // Every AWS resource depends on one of these outputs, so nothing is created or changed if the inspection fails.
        const existingCluster = pulumi.output(inspection);
        const region = findRegion(context, args);
        const arnScope = existingCluster.apply(() => lookUpArnScope(region, this));
        const { subnets, vpcId } = resolvePlacement(context, args, existingCluster);
        const subnetIds = verifySubnets(context, getSubnetProperty(args), existingCluster, subnets);
        const image = resolveImage(context, args, existingCluster, arnScope);
        const instanceTypes = resolveInstanceTypes(context, args, {
            existing: existingCluster,
            image,
            subnets,
        });

        const access = checkClients(context, args);
        const afterCheck = createInputGate(access.passed);
        const securityGroups = createNetwork(context, { ...args, vpcId }, clusterConfig, afterCheck);
        const role = createNodeRole(withSealKeyTag(context, args), arnScope, args.permissionsBoundary);
        findId = createIdFinder(context, args, inspection, role);
        const sealKey = createSealKey(context, args, {
            arnScope,
            roleArn: role.arn,
            deployedArn: existingCluster.apply(({ sealKeyArn }) => sealKeyArn),
        });
        const kmsKeyArn = verifySealKey(context, existingCluster, sealKey.arn);
        const tlsSecret = createTlsSecret(context, args, kmsKeyArn);
        const tlsSecretArn = withMockFallback(tlsSecret.secret.arn, MOCK_SECRET_ARN);
        const rolePolicies = createRolePolicies(context, {
            role,
            arnScope,
            kmsKeyArn,
            tlsSecretArn,
            autoScalingGroupName: settings.clusterName,
            enableSsm: args.enableSsm ?? false,
        });
        const nodeFiles = provideNodeFiles(context, {
            tlsSecret: tlsSecret.secret,
            binary: settings.binary,
            role,
            arnScope,
        });
        const evidence = createEvidence(context, args, { settings, arnScope, role, kmsKeyArn });
        const nodeInputs = {
            plan: clusterConfig,
            image,
            volumeKeyArn: verifyVolumeKey(context, args.volumeKeyArn, region),
            userData: pulumi
                .all([pulumi.output({ region, kmsKeyArn, tlsSecretArn }), evidence.nodeSettings])
                .apply(([arns, audit]) => buildUserData({ ...settings, ...arns, ...audit })),
        };
        const nodeTags = collectNodeTags(context, settings.clusterName);
        const desiredNodes = pulumi.output({
            digest: pulumi.all([image.id, digestNodeInputs(nodeInputs)]).apply(shortDigest),
            tagsDigest: nodeTags.apply(shortDigest),
            subnetIds,
            instanceTypes,
        });
        const upgrade = desiredNodes.apply((desired) =>
            guard(async () => planUpgrade(this, clusterConfig, await inspection, desired)),
        );
        const { rollout } = upgrade;
        upgradeRecord.store(settings.clusterName, rollout);
        const balancer = createLoadBalancer(context, subnetIds, vpcId, securityGroups.balancer.id);
        const dnsRecords = createDnsRecords(context, args, { existing: existingCluster, vpcId, balancer });
        const template = createLaunchTemplate(context, {
            ...nodeInputs,
            nodeTags,
            rollout,
            release: createNodeRelease(
                context,
                args,
                nodeInputs,
                { region, subnetIds, instanceTypes },
                rollout,
                dnsRecords,
            ),
            profileArn: createInstanceProfile(context, role).arn,
            securityGroupId: securityGroups.node.id,
        });
        const group = createGroup(context, {
            subnetIds,
            instanceTypes,
            nodeTags,
            rollout,
            plan: clusterConfig,
            template,
            targetGroupArn: balancer.targetGroup.arn,
            metrics: evidence.groupMetrics,
            dependsOn: [
                ...evidence.resources,
                ...securityGroups.rules,
                ...rolePolicies,
                ...nodeFiles,
                tlsSecret.version,
            ],
        });
        createLifecycleHooks(context, group, settings);
        access.record([...securityGroups.rules, balancer.listener, ...dnsRecords, tlsSecret.version]);

        // A URN resolves once its resource is deployed, and unlike other outputs is known in a preview.
        this.url = pulumi
            .all(dnsRecords.map(({ urn }) => urn))
            .apply(() => `https://${settings.serverName}:${PORTS.api}`);
        this.loadBalancerDnsName = balancer.loadBalancer.dnsName;
        this.autoScalingGroupName = group.name;
        this.kmsKeyArn = sealKey.arn;
        this.kmsReplicaArns = sealKey.replicaArns;
        this.auditLogGroupName = evidence.logGroupName;
        this.tlsSecretArn = tlsSecretArn;
        this.nodeRoleArn = role.arn;
        this.nodeSecurityGroupId = securityGroups.node.id;
        this.nodeRelease = awaitRelease(context, clusterConfig, region, upgrade, group);
        this.initialization = clusterConfig.initialization;
        this.registerOutputs({
            url: this.url,
            loadBalancerDnsName: this.loadBalancerDnsName,
            autoScalingGroupName: this.autoScalingGroupName,
            kmsKeyArn: this.kmsKeyArn,
            kmsReplicaArns: this.kmsReplicaArns,
            auditLogGroupName: this.auditLogGroupName,
            tlsSecretArn: this.tlsSecretArn,
            nodeRoleArn: this.nodeRoleArn,
            nodeSecurityGroupId: this.nodeSecurityGroupId,
            nodeRelease: this.nodeRelease,
            initialization: this.initialization,
        });
    }
}

/** Shows who gains and loses access to the API, and refuses a lock-out. */
function checkClients(context: ClusterContext, args: VaultClusterArgs): AccessCheck {
    const { clients, tls, enableSsm = false } = args;
    return checkAccess(context, {
        args,
        inputs: {
            cidrs: clients.cidrs ?? [],
            securityGroups: clients.securityGroups ?? {},
            enableSsm,
            // Certificates are public, and `portcullis status` must read their dates without the stack's secrets.
            certificate: pulumi.unsecret(pulumi.output(tls.certificate)),
            authorities: pulumi.unsecret(pulumi.output(tls.authorities)),
        },
        describe: (inputs) => describeClusterAccess(context.name, inputs),
        readDeployed: (children) => readDeployedNetwork(context.name, children),
    });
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
