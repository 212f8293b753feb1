/** Defines the arguments of the VaultCluster component. */
import type * as pulumi from "@pulumi/pulumi";
import type { AutopilotChoice } from "../../../provider/vault/initialization/autopilot";
import type { LockoutArgs } from "../../shared/access/args";
import type { VaultAlarmsArgs } from "../alarm-args";
import type { AuditLogArgs } from "./audit/args";
import type { NodeSettings } from "./node/settings";
import type { SealArgs } from "./seal/args";

/** A subnet with its zone, which then needs no lookup. */
export interface SubnetArgs {
    /** @remedy Give the subnet's id. */
    id: pulumi.Input<string>;
    /**
     * The subnet's availability zone, for example "eu-west-3a": a plain string, so that a preview can count the zones.
     *
     * @remedy Give the zone as a plain string, for example "eu-west-3a".
     */
    availabilityZone: string;
}

/** The networks and security groups that may reach a port. */
export interface SourcesArgs {
    /** IPv4 networks, for example "10.0.0.0/16", each within private space (RFC 1918, RFC 6598). Default: none. */
    cidrs?: pulumi.Input<pulumi.Input<string>[]>; // @omissible @sample "10.1.0.0/16"
    /** Ids of security groups. Each key is a label of your choice that names the group's rule. Default: none. */
    securityGroups?: Record<string, pulumi.Input<string>>; // @labels @omissible @sample "sg-0123456789abcdef5"
}

/** A search for the newest machine image that has this owner and a matching name. */
export interface ImageSearchArgs {
    /** The owner's account id of 12 digits, "self", or "amazon". */
    owner: pulumi.Input<string>;
    /** The image's name; `*` stands for any text. */
    name: pulumi.Input<string>;
    /** The image's architecture, which must match the instance types. Default: "x86_64". */
    architecture?: "x86_64" | "arm64"; // @omissible
}

/** A machine image by its id. */
export interface ImageIdArgs {
    /** The image's id, for example "ami-0123456789abcdef0". */
    id: pulumi.Input<string>;
}

/** One of Canonical's Ubuntu LTS server images, for the architecture of the instance types. */
export interface UbuntuImageArgs {
    /** An LTS release from 24.04 on, for example "26.04". */
    ubuntu: string; // @omissible @sample "24.04"
    /**
     * The date at the end of the image's name, for example "20250804". A preview names the newest. Default: the image
     * that the cluster runs, if it is of this release; otherwise the newest.
     */
    serial?: string; // @omissible @sample "20250804"
}

/** The nodes' TLS files. They are stored in Secrets Manager, fetched at boot, and renewed while the nodes run. */
export interface TlsArgs {
    /**
     * The server certificate, PEM, followed by its intermediates. It must be valid for `serverName`, and for both
     * servers and clients (serverAuth and clientAuth), since nodes sign in to one another's API with it.
     *
     * @remedy Give the server certificate, PEM.
     */
    certificate: pulumi.Input<string>; // @lockout swap @noGain
    /**
     * The certificate's private key, unencrypted PEM: RSA, P-256 or P-384. It is stored encrypted in the state and in
     * Secrets Manager.
     *
     * @remedy Give the certificate's private key, PEM.
     * @secret
     */
    privateKey: pulumi.Input<string>; // @lockout guarded @noGain
    /**
     * The root CA certificates that the server certificate chains to, PEM.
     *
     * @remedy Give the root CA certificates, PEM.
     */
    authorities: pulumi.Input<string>; // @lockout swap
}

/** How running nodes are upgraded to a new image, a new server version, or a new release of this package. */
export interface UpgradesArgs {
    /**
     * Whether `pulumi up` replaces the running nodes one by one, the active node last. Nodes must then be able to sign
     * in to Vault: set VaultInitialization's `node` argument. With false, two versions run side by side until each node
     * is replaced for another reason. Default: true, but never in mode "development", whose node has the only copy of
     * the data.
     */
    rolling?: boolean; // @neutral
    /**
     * A local folder in which a snapshot is saved before nodes are replaced. The save signs in with the administrator's
     * certificate in VAULT_CLIENT_CERT and VAULT_CLIENT_KEY. If it fails, no node is replaced. Default: none, but a
     * ProductionVault uses "snapshots" in its `folder`, except in a pipeline, which must name one that it keeps.
     */
    snapshotFolder?: string; // @neutral @sample "snapshots"
    /**
     * The cluster's URL for `snapshotFolder`, reachable from this machine. If it is a tunnel, such as
     * `https://127.0.0.1:8200`, turning off `enableSsm` counts as a lock-out. Default: `https://<serverName>:8200`.
     */
    address?: pulumi.Input<string>; // @neutral @sample "https://other.example.org"
    /**
     * Whether `pulumi up` waits until the last node is replaced, and fails if the upgrade stalls. With false, only the
     * next preview shows an upgrade that did not finish. Default: true.
     */
    wait?: boolean; // @neutral
    /** How long `pulumi up` waits for the replacement of each node, including three minutes of draining. Default: "45m". */
    nodeTimeout?: string; // @neutral @sample "30m"
}

export interface VaultClusterArgs extends LockoutArgs {
    /**
     * "ha": several nodes in at least three zones, any of which can be replaced at any time. "development": one node,
     * to try things out.
     *
     * @remedy Give "ha", for several nodes in at least three zones, or "development", for one node to try things out.
     */
    mode: "ha" | "development"; // @lockout guarded @noGain
    /** The number of nodes. In mode "ha": 3, 5 or 7. Default: 5. In mode "development" it is 1. */
    nodes?: number; // @omissible @lockout guarded @noGain
    /** "openbao" or "vault". It cannot be changed later. Default: "openbao". */
    product?: NodeSettings["product"]; // @omissible @lockout guarded @noGain
    /**
     * The server binary: either { path, version } on the image, or { url, sha256 } for a download at boot, from an
     * https:// address or from s3://bucket/key, which the nodes' role may then read. `version` is optional but
     * recommended: previews and nodes check it. OpenBao must be 2.6 or later, and Vault 1.19 or later. From 2.7 on,
     * OpenBao also needs its AWS KMS plugin in `sealPlugin`, as { path, sha256 } on the image or { url, sha256 }.
     * Example: { url: "s3://programs/openbao_2.7.2_linux_amd64.tar.gz", sha256, sealPlugin }.
     *
     * @remedy Give the location of the server binary: { path: "/usr/bin/bao" } on the image, or { url, sha256 }.
     */
    binary: NodeSettings["binary"]; // @lockout guarded @noGain
    /**
     * The Auto Scaling group's name, and the value of the tag `portcullis:vault-cluster` with which nodes find one
     * another: letters, digits and hyphens. It must be unique in the account's region. A new name makes a new cluster,
     * without the data of this one. Default: the component's name.
     */
    clusterName?: string; // @omissible @lockout guarded @noGain
    /**
     * The DNS name that clients connect to, for example "vault.priv.example.org". `tls.certificate` must include it.
     *
     * @remedy Give the DNS name that clients connect to, for example "vault.priv.example.org".
     */
    serverName: string; // @lockout swap @noGain
    /**
     * The id of a private hosted zone of Route 53, in which the component points `serverName` at the load balancer.
     * `deletionProtection` covers the record. Default: no record.
     */
    privateZoneId?: pulumi.Input<string>; // @lockout guarded @noGain @sample "Z0123456789ABCDEFGHIJ"
    /** The id of the VPC with the subnets. Default: it is looked up from the subnets. */
    vpcId?: pulumi.Input<string>; // @lockout guarded @noGain
    /**
     * Ids of private subnets, one for each zone: in mode "ha" at least three. All must be in one VPC, in the AWS
     * provider's region. Their zones are looked up. Give either this or `subnets`. Default: the ids in `subnets`.
     *
     * @remedy Give a list of subnet ids, one for each zone.
     */
    subnetIds?: pulumi.Input<pulumi.Input<string>[]>; // @lockout guarded @noGain
    /**
     * The subnets with their zones, in place of `subnetIds`. Default: those of
     * `subnetIds`.
     *
     * @remedy Give a list of { id, availabilityZone }, one for each zone, or give only the ids in `subnetIds`.
     */
    subnets?: SubnetArgs[]; // @omissible @lockout guarded @noGain
    /**
     * Who may call the API, through the load balancer. At least one network or security group. A change that keeps none
     * of today's fails the preview.
     *
     * @remedy Give the networks or security groups that may call the API: { cidrs: ["10.0.0.0/16"] } or {
     * securityGroups }.
     */
    clients: SourcesArgs; // @lockout entry
    /**
     * Who must keep reaching the API through every change: addresses, ranges, ids of security groups, keys of
     * `clients.securityGroups`, or "tunnels" for `enableSsm`. Default: none.
     */
    protect?: pulumi.Input<pulumi.Input<string>[]>; // @lockout none @noGain
    /**
     * Who may scrape metrics, directly from each node, on port 8203 and without a token. OpenBao serves nothing else
     * there. Vault also serves its API there, with the usual authentication, so list only what you would allow in
     * `clients`. Default: no metrics.
     */
    telemetry?: SourcesArgs; // @omissible @lockout unchecked
    /** Whether `clients` can open the web UI at `<url>/ui/`. Changing it replaces the nodes. Default: false. */
    ui?: boolean; // @omissible @lockout unchecked @noGain
    /**
     * IPv4 networks to which nodes may send HTTPS. They must include the AWS endpoints (EC2, KMS, Secrets Manager, Auto
     * Scaling, and CloudWatch Logs for `audit`) and the hosts of `binary`'s downloads: a change that cuts one off is
     * refused. The VPC's range is enough only with an interface endpoint for each service, and no download from the
     * internet. `alarms` also needs CloudWatch. Amazon's DNS and time servers need no rule, but your own do: see
     * "A company's account" in docs/reference/vault-cluster.md. Default: every address, because AWS's public endpoints
     * have no fixed addresses.
     */
    egressCidrs?: pulumi.Input<pulumi.Input<string>[]>; // @lockout swap
    /**
     * What the network check treats as reachable, where it cannot see the route: AWS services such as "kms", hosts
     * of downloads, and ranges of `clients` or `telemetry`. Its messages name the values. It adds no rule. Default: none.
     */
    assumeReachable?: string[]; // @neutral
    /**
     * Instance types for the nodes: in mode "ha" at least three, preferably ten, since each type is a separate spot
     * pool in each zone. Default: those that the cluster has. A new cluster gets up to ten small types that all of its
     * zones offer, for x86_64 unless an `image` of your own is for arm64.
     *
     * @remedy Give a list of instance types, for example ["m6i.large", "m6a.large", "m5.large"].
     */
    instanceTypes?: string[]; // @neutral
    /**
     * How many nodes are on-demand instances: from 0 to the quorum, for example 3 of 5. All others are spot instances.
     * One keeps the data if AWS takes all spot instances back. A quorum also keeps serving if they go without notice.
     * Default: 1 in mode "ha", otherwise 0.
     */
    onDemandBase?: number; // @neutral @sample 2
    /**
     * The machine image: { ubuntu, serial } for one of Canonical's, or one of your own with cloud-init and Python 3.8
     * or later, as { id } or as the newest match of { owner, name }. `upgrades` controls how running nodes change to
     * it. Default: the image that the cluster runs. A new cluster gets Canonical's newest image of Ubuntu LTS.
     *
     * @remedy Give the machine image: { ubuntu, serial } for Canonical's, { owner, name } to search for it, or { id }.
     */
    image?: ImageSearchArgs | ImageIdArgs | UbuntuImageArgs; // @omissible @lockout guarded @noGain
    /** How running nodes get a new image or server version. Default: `pulumi up` replaces them one by one. */
    upgrades?: UpgradesArgs; // @omissible
    /**
     * Size of each node's root volume in GiB, for the system and the data: 8 to 16384. An image with a larger root
     * volume keeps its size, and so do an image's other volumes. Default: 20.
     */
    volumeSize?: number; // @neutral @sample 60
    /**
     * ARN of a KMS key for the nodes' volumes, in the cluster's region. Changing it replaces the nodes. Auto Scaling's
     * service-linked role needs access to this key. It also needs access to any customer managed key that encrypts the
     * image or is the account's EBS default. Default: the key of an encrypted image, otherwise the account's default.
     */
    volumeKeyArn?: pulumi.Input<string>; // @lockout guarded @noGain
    /**
     * @eventual
     * @remedy Give the nodes' TLS files: { certificate, privateKey, authorities }, for example from OfflineAuthority's
     * whenSigned.
     */
    tls: TlsArgs;
    /**
     * Raft autopilot's settings for removing dead nodes. VaultCluster only validates them. To apply them, pass this
     * component's `initialization` output to `VaultInitialization`.
     */
    autopilot?: AutopilotChoice; // @omissible
    /**
     * A seal key of your own, or replicas of the component's. A cluster keeps its key for good. Default: a new
     * multi-region key, without replicas.
     */
    seal?: SealArgs;
    /**
     * ARNs of additional roles that may encrypt and decrypt with the seal's KMS key. An example is the role that tests
     * restores, `VaultBackup.drillRoleArnOf({ account, bucketName })`. The roles must be in the cluster's account, but
     * need not exist yet. Their own policies must also allow the key's use. Anyone who has a snapshot and can assume
     * one of these roles can read everything in Vault. Default: none.
     */
    sealUsers?: pulumi.Input<pulumi.Input<string>[]>; // @omissible @lockout unchecked
    /**
     * How the audit log is kept in CloudWatch Logs, which the nodes must reach. `{ enabled: false }` declines that.
     * Default: in mode "ha", it is kept for 400 days. In mode "development", it stays on the node.
     *
     * @remedy Give an object, such as { retention: "731d" }, or { enabled: false } to send no log.
     */
    audit?: AuditLogArgs; // @omissible
    /**
     * Reports that the cluster serves no request, that a disk is filling, that fewer nodes are healthy than declared,
     * and that an upgrade failed or stalls. The nodes must reach CloudWatch for the first two. With a CloudTrail
     * trail, it reports that the seal key is disabled, to be deleted, or has a new policy, grant or replica. From
     * the log of `audit`, it also reports the use of a root token, and audit entries that do not arrive. Default: no alarms.
     */
    alarms?: VaultAlarmsArgs; // @omissible
    /**
     * The ARN of a managed policy that limits the permissions of the component's IAM roles. It must allow all that their
     * own policies allow. Default: none.
     */
    permissionsBoundary?: pulumi.Input<string>; // @lockout unchecked
    /** Whether nodes accept Session Manager sessions, and can tunnel them to the load balancer. Default: false. */
    enableSsm?: boolean; // @omissible @lockout entry
    /**
     * Whether to refuse a deployment that would delete or replace the KMS key, the Auto Scaling group or its hooks, the
     * load balancer or its listener, or the DNS record. The group's nodes hold the data, and without the key no node
     * can unseal and no backup can be restored. To delete the cluster, set this to false, run `pulumi up`, and then
     * destroy. The key and its replicas stay in KMS, except in a development cluster without `seal.replicaRegions`.
     * Default: true.
     */
    deletionProtection?: boolean; // @neutral
    /**
     * Whether to import the running cluster named `clusterName` after the stack's state was lost: its keys, secret,
     * role, network, load balancer and group. Remove this argument after that deployment. Default: false.
     */
    adopt?: boolean; // @omissible @lockout guarded @noGain
    /**
     * ARN of the seal key of a former cluster whose Auto Scaling group is gone. The key is imported instead of creating
     * a new one, so that the new nodes can restore that cluster's snapshots. With the cluster's own key, it
     * imports the replica of a region that returns to `seal.replicaRegions`. Default: none.
     */
    adoptKeyArn?: string; // @lockout guarded @noGain
    /**
     * Tags for every resource that supports them. Instances, their volumes and network interfaces
     * get these tags and the provider's `defaultTags`
     * only at launch, so changing tags replaces no node. Default: none.
     */
    tags?: Record<string, pulumi.Input<string>>; // @neutral
}
