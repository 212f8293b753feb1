/** Defines the VaultCluster component: OpenBao or Vault nodes on spot instances, behind an internal load balancer. */
import * as pulumi from "@pulumi/pulumi";
import {
    createTunnelLookup,
    describeClusterAccess,
    listClusterSettings,
    readDeployedNetwork,
} from "./access";
import { registerClusterUrl } from "../cluster-contents";
import { createIdFinder } from "./adoption";
import type { VaultClusterArgs } from "./args";
import { planCluster } from "./plan";
import type { ClusterInitialization } from "./initialization";
import { createNetwork } from "./resources/network";
import { recordImages } from "./node/image-record";
import { listDownloadWarnings } from "./node/download-names";
import { listVersionWarnings } from "./upgrade/server-versions";
import type { AccessDeclaration } from "../../shared/access/declaration";
import { prepareImports } from "../../shared/aws/adoption";
import { isObject } from "../../shared/arguments/type-guards";
import { isPlain } from "../../shared/arguments/plain-values";
import { createClusterSchema, type ClusterSettings } from "./schema";
import { createInputGate } from "../../shared/pulumi/guard";
import { warn } from "../../shared/pulumi/warn";
import { lookUpInAws } from "../../aws/look-up-grants";
import { GateComponent } from "../../shared/gate-component";
import { createNodes, createNodeSupport, surveySite } from "./assemble";
import { warnAboutCertificates } from "../../pki/certificate-warnings";
import { listTlsWarnings } from "../../../provider/vault/nodes/tls-files";
import type { ClusterContext } from "./context";

/**
 * A Vault cluster on Raft storage that survives the loss of spot instances at any time. It uses several spot pools in
 * several zones, starts replacements before old instances terminate, and removes a node from the voters before its
 * instance terminates. It unseals itself with a KMS key that is protected from deletion. It has no public address.
 *
 * The cluster starts uninitialised: use `VaultInitialization` to initialise it.
 */
export class VaultCluster extends GateComponent {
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
    /** Name of the log group with the audit log; undefined if the nodes send none. */
    public readonly auditLogGroupName: pulumi.Output<string | undefined>;
    /** ARN of the secret with the nodes' TLS files. */
    public readonly tlsSecretArn: pulumi.Output<string>;
    /** ARN of the nodes' role. */
    public readonly nodeRoleArn: pulumi.Output<string>;
    /** Id of the nodes' security group. */
    public readonly nodeSecurityGroupId: pulumi.Output<string>;
    /**
     * An id of the declared image, binary and settings. Up-to-date nodes have it in their tag `portcullis:release`. If
     * `pulumi up` waits for an upgrade, this output resolves only after the last node is replaced.
     */
    public readonly nodeRelease: pulumi.Output<string>;
    /**
     * Arguments to spread into those of `VaultInitialization`: `{ ...cluster.initialization, address }`. They are the
     * product, the number of nodes, the server name, autopilot's settings and, for Vault, the audit devices.
     */
    public readonly initialization: ClusterInitialization;

    /**
     * @param defaultSnapshotFolder only for ProductionVault, whose deployer always has an administrator's certificate
     * @throws PortcullisError `InvalidInput` that lists every invalid argument with its remedy
     */
    constructor(
        name: string,
        args: VaultClusterArgs,
        opts?: pulumi.ComponentResourceOptions,
        defaultSnapshotFolder?: string,
    ) {
        const imports = prepareImports(
            opts,
            isObject(args) && (args.adopt === true || args.adoptKeyArn !== undefined),
        );
        super(
            { type: "portcullis:index:VaultCluster", services: { aws: lookUpInAws } },
            name,
            imports.options,
        );
        // TLS files that are outputs are left to `TlsFilesCheck`, so that users' tests with mocks need no real ones.
        const tlsDate = isObject(args) && isPlain(args.tls) ? new Date() : undefined;
        const parsed = this.parseArgs(args, createClusterSchema(name, tlsDate));
        const plan = planCluster(name, parsed);
        const context = { ...this.createChildContext(parsed), args: parsed, plan };
        warnAboutCluster(context);
        const site = surveySite(context);
        const passed = this.startAccessCheck(context, declareClients(name, parsed, imports.isAdopting));
        const network = createNetwork(context, site.vpcId, this.declareLater.bind(this));
        const support = createNodeSupport(context, site, createInputGate(passed));
        imports.findWith(createIdFinder(context, site.inspection, support.role));
        const nodes = createNodes(context, { ...site, ...support, network }, defaultSnapshotFolder);
        // The record also waits for the nodes, and so does everything that depends on the cluster.
        this.recordAccess({ after: nodes.pathToNodes });

        this.url = nodes.url;
        registerClusterUrl(this.url, this);
        this.loadBalancerDnsName = nodes.balancer.loadBalancer.dnsName;
        this.autoScalingGroupName = nodes.group.name;
        this.kmsKeyArn = support.sealKey.arn;
        this.kmsReplicaArns = support.sealKey.replicaArns;
        this.auditLogGroupName = support.evidence.logGroupName;
        this.tlsSecretArn = support.tlsSecretArn;
        this.nodeRoleArn = support.role.arn;
        this.nodeSecurityGroupId = network.node.id;
        this.nodeRelease = nodes.release;
        this.initialization = plan.initialization;
        const images = recordImages(this, parsed, plan.settings, { ...site, release: nodes.release });
        this.registerOutputs({ ...this.collectOutputs(), ...images });
    }
}

function warnAboutCluster({ parent, args: { tls }, plan }: ClusterContext): void {
    const { product, binary } = plan.settings;
    for (const warning of [...listVersionWarnings(product, binary), ...listDownloadWarnings(binary)])
        warn(`VaultCluster: ${warning}`, parent);
    pulumi.all([tls.certificate, tls.authorities]).apply(([certificate, authorities]) => {
        warnAboutCertificates(parent, "tls", listTlsWarnings(certificate, authorities, new Date()));
    });
}

type ClientInputs = Required<VaultClusterArgs["clients"]> &
    Record<"certificate" | "authorities", pulumi.Output<string>> & { enableSsm: boolean };

function declareClients(
    name: string,
    args: ClusterSettings,
    isPartial: boolean,
): AccessDeclaration<ClientInputs> {
    const { clients, tls, enableSsm } = args;
    return {
        args,
        isPartial,
        inputs: {
            cidrs: clients.cidrs,
            securityGroups: clients.securityGroups,
            enableSsm,
            // Certificates are public, and `portcullis status` must read their dates without the stack's secrets.
            certificate: pulumi.unsecret(pulumi.output(tls.certificate)),
            authorities: pulumi.unsecret(pulumi.output(tls.authorities)),
        },
        deployer: createTunnelLookup(args.upgrades.address),
        listSettings: (stored) => (_read, children) => listClusterSettings(args, { ...stored, children }),
        describe: (inputs) => describeClusterAccess(name, inputs),
        described: ["cidrIpv4", "referencedSecurityGroupId"],
        readDeployed: ({ recorded, children }) => recorded ?? readDeployedNetwork(name, children),
    };
}
