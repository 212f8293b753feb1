/** Declares the VaultInitialization resource class and its arguments for Pulumi programs. */
import type * as pulumi from "@pulumi/pulumi";
import { DynamicResource } from "../../engine/classes/dynamic";
import type { ClusterSize } from "../initialization/autopilot";
import type { Condition } from "../client/condition";
import type { VaultShareChange, VaultShareStep } from "../shares/model";

export type VaultCondition = Condition;
export type { VaultShareChange, VaultShareStep };

/** Recovery shares that were replaced. They work again if a snapshot of their time is restored. */
export interface VaultFormerShares {
    /** When the stack learnt that they were replaced, ISO 8601. */
    retiredAt: string;
    /** How many of them a recovery needs. */
    threshold: number;
    /** With `pgpKeys`: each share encrypted to its holder, in base64. */
    encryptedShares?: string[];
    /** With `pgpKeys`: the keys' fingerprints in the same order. */
    pgpFingerprints?: string[];
    /** With `secretsManager`: the names of the secrets. */
    shareSecrets?: string[];
}

/** An administrator of the cluster. Set exactly one of `certificatePem` and `authorityPem`. */
export interface VaultAdministratorArgs {
    /**
     * The administrator's name: letters, digits, - and _. It appears in the audit log, and in the name of the
     * administrator's role in the `cert` auth method, `administrator-<name>` in lower case.
     */
    name: pulumi.Input<string>;
    /** The administrator's client certificate, PEM. Only this certificate can sign in. */
    certificatePem?: pulumi.Input<string>;
    /** A CA certificate, PEM. Any certificate that this CA issues for one of `commonNames` can sign in. */
    authorityPem?: pulumi.Input<string>;
    /** The exact common names that can sign in. Required with `authorityPem`, at least one. */
    commonNames?: pulumi.Input<pulumi.Input<string>[]>;
}

/** The location of the recovery shares in AWS Secrets Manager. Each share is stored in a separate secret. */
export interface VaultShareSecretsArgs {
    /** The start of the secrets' names: `<prefix>-1`, `<prefix>-2` and so on. These secrets must not exist yet. */
    prefix: pulumi.Input<string>;
    /** The AWS region, for example "eu-west-3". Credentials come from the AWS SDK's environment variables and files. */
    region: pulumi.Input<string>;
    /** The KMS key that encrypts the secrets. Default: the account's default key for Secrets Manager. */
    kmsKeyId?: pulumi.Input<string>;
}

/** The settings with which Raft autopilot removes dead nodes. Values that endanger the quorum fail the preview. */
export interface VaultAutopilotArgs {
    /** How long a node may be unreachable before it is removed, 2m to 15m. Default: "5m". */
    deadServerLastContactThreshold?: pulumi.Input<string>;
    /** The number of voters below which autopilot removes no node: 3 to `nodes`. Default: 3. */
    minQuorum?: pulumi.Input<number>;
}

/** The role `node` (policy `portcullis-node`), under which nodes sign in with their server certificate. */
export interface VaultNodeArgs {
    /** The CA certificate, PEM, that the nodes' certificate chains to. Give both roots during a change of root. */
    authorityPem: pulumi.Input<string>;
    /** The DNS names that can sign in. A node's certificate must contain at least one of them. */
    dnsNames: pulumi.Input<pulumi.Input<string>[]>;
}

/** An audit device of Vault. */
export interface VaultAuditDeviceArgs {
    /** The device's path: letters, digits, - and _. */
    path: pulumi.Input<string>;
    /** What Vault writes the audit log to. */
    type: pulumi.Input<"file" | "syslog" | "socket">;
    /** Options as in Vault's documentation, for example `{ file_path: "/var/log/vault/audit.log" }`. Default: none. */
    options?: pulumi.Input<Record<string, pulumi.Input<string>>>;
}

/** The administrator as whom Pulumi signs in to a development server. */
export interface VaultDevelopmentArgs {
    /** The certificate of one of `administrators`, PEM. */
    certificatePem: pulumi.Input<string>;
    /** Its private key, unencrypted PEM. It is stored in the state, encrypted. */
    privateKeyPem: pulumi.Input<string>;
}

export interface VaultInitializationArgs {
    /** The cluster's address: `https://<host>:8200`, reachable from where the program runs. Never plain HTTP. */
    address: pulumi.Input<string>; // @lockout guarded @noGain
    /** The name in the servers' certificate, if it differs from the host in `address`, as with a tunnel. */
    serverName?: pulumi.Input<string>; // @omissible @lockout guarded @noGain
    /** The CAs, PEM, that issued the servers' certificate. Default: those in VAULT_CACERT, else the system's. */
    caCertificatePem?: pulumi.Input<string>; // @omissible @lockout guarded @noGain
    /** "openbao" or "vault". Default: "openbao". */
    product?: pulumi.Input<"openbao" | "vault">; // @neutral
    /** How many nodes the cluster has: 1, 3, 5 or 7. Default: 5. */
    nodes?: pulumi.Input<ClusterSize>; // @neutral
    /**
     * A label that is stored in the cluster, by which later runs recognise that this resource initialised it. At most
     * 256 characters. Default: `<project>/<stack> <name>`.
     */
    owner?: pulumi.Input<string>; // @neutral
    /** How many recovery shares are created, 3 to 255. Default: one for each of `pgpKeys`, otherwise 5. */
    recoveryShares?: pulumi.Input<number>; // @omissible @lockout guarded
    /** How many shares a recovery needs: 2 to 254, and fewer than `recoveryShares`. Default: more than half. */
    recoveryThreshold?: pulumi.Input<number>; // @lockout guarded
    /**
     * PGP public keys, armored or binary in base64: one per share, each from a different holder. Set exactly one of
     * this and `secretsManager`. Each key is tested by encrypting to it before any share is created. Adding,
     * removing or replacing a key replaces all shares, with the consent of today's holders.
     */
    pgpKeys?: pulumi.Input<pulumi.Input<string>[]>; // @lockout guarded
    /** Raise it to replace the shares without changing their holders, 1 to 1000. It needs `pgpKeys`. Default: 1. */
    shareGeneration?: pulumi.Input<number>; // @omissible @lockout guarded @noGain The same holders get new shares.
    /**
     * Stores the shares in AWS Secrets Manager, instead of encrypting them to `pgpKeys`. No single identity should be
     * able to read `recoveryThreshold` or more of the secrets.
     */
    secretsManager?: pulumi.Input<VaultShareSecretsArgs>; // @omissible @lockout guarded @noGain
    /**
     * The cluster's administrators, at least one. The deployment needs the certificate and key of one of them. A change
     * after which none of today's administrators can sign in fails the preview.
     */
    administrators: pulumi.Input<pulumi.Input<VaultAdministratorArgs>[]>; // @needsValue @lockout entry
    /** How autopilot removes dead nodes. Default: each setting's default. */
    autopilot?: pulumi.Input<VaultAutopilotArgs>; // @neutral
    /**
     * How nodes sign in, which rolling upgrades need. If omitted, no role for nodes is written. Removing it later, or
     * replacing its CA or all its names, fails the preview as a lock-out.
     */
    node?: pulumi.Input<VaultNodeArgs>; // @omissible @lockout entry
    /**
     * The audit devices to enable. With Vault, set at least one. With OpenBao, set none: OpenBao accepts audit devices
     * only in its server configuration. This resource never disables a device.
     */
    auditDevices?: pulumi.Input<pulumi.Input<VaultAuditDeviceArgs>[]>; // @neutral
    /**
     * For a server to try things out, as in DevelopmentVault: Pulumi signs in with this certificate and key instead of
     * files, and discards the recovery shares. It requires `nodes: 1`, and excludes `pgpKeys`, `secretsManager` and
     * `adopt`. It cannot be added or removed later. Default: none.
     */
    development?: pulumi.Input<VaultDevelopmentArgs>; // @omissible @lockout guarded @noGain
    /**
     * Whether to take over a cluster that this stack did not initialise. The recovery shares are unchanged. The
     * policies `portcullis-…`, the declared roles and the autopilot settings are overwritten, but the update stops at a
     * role, policy or mount that others made under one of these names. What a role would lose needs `allowLockout`.
     * While `adopt` is set, undeclared administrators keep their access. A cluster that this stack initialised does not
     * need `adopt`, even if the Pulumi state was lost. Default: false.
     */
    adopt?: pulumi.Input<boolean>; // @omissible @lockout guarded @noGain
    /**
     * Who must keep access through every change: names of `administrators`, common names of their certificates, or
     * "nodes". The administrator `<name>-next` counts as `<name>`, so that a certificate can be renewed. The
     * administrator who deploys is always protected, and so is each who stays in the program. Default: no others.
     */
    protect?: pulumi.Input<pulumi.Input<string>[]>; // @lockout none @noGain
    /**
     * Confirms a change that is refused as a lock-out. The refusal prints the value, which confirms only the losses that
     * it was printed for. Default: none.
     */
    allowLockout?: pulumi.Input<string>; // @neutral
}

/**
 * Initialises a cluster that uses auto-unseal. It delivers the recovery shares to their holders. It sets up autopilot,
 * the role for nodes, and administrators who sign in with a client certificate. Then it revokes the root token.
 *
 * The root token is revoked, and checked to be gone, once an administrator has signed in and that administrator's
 * permissions are verified. So the certificate and key of one of `administrators` must be available: set their files in
 * VAULT_CLIENT_CERT and VAULT_CLIENT_KEY, or in `portcullis:vaultClientCert` and `portcullis:vaultClientKey` of the
 * stack's configuration. Without these files, nothing is initialised. Tokens that were made under a root token outlive it.
 *
 * After an interruption, the next run continues, or says what to do. If the response of `sys/init` was lost, nobody has
 * the shares, so the still empty cluster must be created again. Until the initialisation is finished, the state holds
 * the root token, encrypted. The state never holds unencrypted shares.
 *
 * A change of `pgpKeys`, `recoveryThreshold` or `shareGeneration` replaces the shares in three updates. Today's holders
 * consent after the first, and the new holders verify their shares after the second. Each preview names the next step.
 *
 * Destroying the resource only removes it from the state, and changes nothing on the cluster.
 */
export class VaultInitialization extends DynamicResource {
    /** The name that the cluster reports. */
    declare readonly clusterName: pulumi.Output<string>;
    /** The id that the cluster reports. */
    declare readonly clusterId: pulumi.Output<string>;
    /** With `pgpKeys`: each share encrypted to its holder, in base64, in key order. Stored as a Pulumi secret. */
    declare readonly encryptedShares: pulumi.Output<string[] | undefined>;
    /** With `pgpKeys`: the keys' fingerprints in the same order, lower-case hexadecimal. */
    declare readonly pgpFingerprints: pulumi.Output<string[] | undefined>;
    /** With `secretsManager`: the names of the secrets. */
    declare readonly shareSecrets: pulumi.Output<string[] | undefined>;
    /**
     * What a change of shares waits for: "consent" of today's holders, "verification" by the new holders, or an
     * "update". Undefined if no change is in progress.
     */
    declare readonly shareStep: pulumi.Output<VaultShareStep | undefined>;
    /** What the holders need for consent or verification. Stored as a Pulumi secret. */
    declare readonly shareChange: pulumi.Output<VaultShareChange | undefined>;
    /** The shares that were replaced, oldest first, for use with older snapshots. Stored as a Pulumi secret. */
    declare readonly formerShares: pulumi.Output<VaultFormerShares[] | undefined>;
    /**
     * The node's condition at the last refresh. Healthy: "ready", or "unseen" (a standby whose membership could not be
     * checked without a client certificate). Unhealthy: "uninitialised" (the node has no data), "sealed", "leaderless"
     * (it finds no active node), "removed" (it is no longer a member, whatever its health check reports) or "shut" (the
     * administrator cannot sign in). If the condition is unhealthy, the next `pulumi up` says what to do.
     */
    declare readonly condition: pulumi.Output<VaultCondition>;
    /**
     * The settings that differed from the program at the last refresh, for example "autopilot" or "administrators". The
     * next `pulumi up` rewrites them. Two entries are special: "undeclaredAdministrators" (their roles will be removed)
     * and "rootToken" (an interrupted run left a root token, which will be revoked).
     */
    declare readonly drifted: pulumi.Output<string[]>;

    constructor(name: string, args: VaultInitializationArgs, opts?: pulumi.CustomResourceOptions) {
        super("vault:VaultInitialization", name, args, opts);
    }
}
