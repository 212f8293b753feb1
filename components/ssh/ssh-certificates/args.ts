/** Declares the arguments of SshCertificates. */
import type * as pulumi from "@pulumi/pulumi";
import type { LockoutArgs } from "../../shared/access/args";

/** The location of the CAs in Vault or OpenBao. */
export interface SshVaultArgs {
    /**
     * The parent path of the CAs' SSH engines. Default: "ssh-<name>", so the CA `2026` of the component
     * `cluster` is mounted at `ssh-cluster/2026`. Nothing else may be mounted at the parent path itself. The path
     * cannot change once it is deployed.
     */
    mounts?: string; // @omissible @lockout guarded @noGain
}

export interface SshCertificatesArgs extends LockoutArgs {
    /**
     * Names that you choose for the CAs, oldest first: `["2026"]`. To replace a CA, deploy
     * both, `["2026", "2027"]`, and then only the new one.
     *
     * @remedy Add a CA name, for example ["2026"].
     */
    authorities: string[]; // @lockout entry
    /**
     * Signs with Vault or OpenBao instead of KMS. Pass `{}` for the defaults. Each CA is then a mount of the SSH
     * engine, and its key never leaves the server. Requires the package `@pulumi/vault`; `vpc` is not needed. This
     * argument cannot be added to a deployed component, or removed from one.
     */
    vault?: SshVaultArgs; // @omissible
    /**
     * The users that certificates may log in as, for example `["ec2-user"]`. The first user must exist on every worker
     * (see `workerTag`).
     *
     * @remedy List the users on the workers, for example ["ec2-user"].
     */
    principals: pulumi.Input<pulumi.Input<string>[]>; // @lockout entry
    /**
     * The tag that selects the workers, the machines that trust the CAs. Anyone who can tag a machine can make
     * it a worker, and stacks with the same tag share their workers. Default: the deployed tag, and for a new component
     * `{ key: "TrustSSHCertificates", value: "<project>/<stack>" }`.
     *
     * @remedy Set it to { key: "TrustSSHCertificates", value: "shop/prod" }, or remove it.
     */
    workerTag?: { key: string; value: string }; // @lockout entry
    /** A certificate's maximum lifetime, from "1m" to "12h". Default: "5m". Open sessions outlive their certificate. */
    validity?: string; // @lockout unchecked @sample "10m"
    /** OpenSSH's certificate extensions, which permit more than running commands. Default: `["permit-pty"]`. */
    extensions?: string[]; // @lockout unchecked @sample "permit-port-forwarding"
    /**
     * A shell command that every session runs instead of the one it requests, for example "/usr/local/bin/backup": one
     * line of at most 1,000 characters. The requested command is passed in `SSH_ORIGINAL_COMMAND`. "internal-sftp" only
     * allows copying files. Default: sessions may run any command.
     */
    command?: pulumi.Input<string>; // @lockout entry @sample "/usr/bin/true"
    /** Networks from which certificates are accepted, for example `["10.0.0.0/8"]`. Default: any network. */
    sourceAddresses?: pulumi.Input<pulumi.Input<string>[]>; // @lockout entry @sample "10.1.0.0/16"
    /**
     * The names of IAM roles that may get certificates, each under a label that you choose: `{ client: role.name }`.
     * Default: none; in that case, attach the component's `callPolicy` output to the callers' roles yourself. With
     * `vault`, these roles may only list the workers, and Vault decides who gets certificates.
     */
    callers?: Record<string, pulumi.Input<string>>; // @labels @omissible @lockout entry
    /**
     * Who must never be locked out: labels, role names or role ARNs of `callers`, users of `principals`, and
     * addresses or networks that clients connect from. Default: none; a change is then refused only if it locks out
     * everybody.
     */
    protect?: pulumi.Input<pulumi.Input<string>[]>; // @lockout none @noGain @sample "master"
    /**
     * How many workers may be unreachable when a CA is removed: a number such as 2, or a percentage such as
     * "10%", rounded up. These workers get the new CA once they are reachable again. Default: "10%".
     */
    maxAbsent?: number | string; // @lockout guarded @noGain
    /** How often workers that missed a change are updated, from "5m" to "12h". Default: "15m". */
    reconcileEvery?: string; // @neutral
    /** The worker's IP address at which the component tests logging in. Default: "private", which requires `vpc`. */
    address?: "private" | "public"; // @omissible @lockout guarded @noGain
    /**
     * The network of the Lambda function that tests logins. Workers must allow its security groups on sshd's port.
     *
     * @remedy In a VPC, the function needs both subnets and security groups. Set { subnetIds, securityGroupIds }, or remove `vpc`.
     * @omissible
     */
    vpc?: {
        subnetIds: pulumi.Input<pulumi.Input<string>[]>; // @lockout guarded @noGain
        securityGroupIds: pulumi.Input<pulumi.Input<string>[]>; // @lockout guarded @noGain
    };
    /**
     * AWS services, such as "ssm", that the function can reach although the egress check of `vpc`'s subnets finds no
     * route to them. The check's warning gives the names. Default: none.
     */
    assumeReachable?: string[]; // @neutral
    /** Days to keep the Lambda functions' logs: a number that CloudWatch allows. 0 keeps them forever. Default: 365. */
    logRetentionDays?: number; // @neutral
    /** Whether the CAs, and the resources that keep them trusted, are protected against `destroy`. Default: true. */
    deletionProtection?: boolean; // @neutral
    /**
     * The ARN of a managed policy that limits the permissions of the functions' IAM roles. It must allow all that their
     * own policies allow. Default: none.
     */
    permissionsBoundary?: pulumi.Input<string>; // @lockout unchecked
    /** Tags for every resource that supports them. Default: none. */
    tags?: pulumi.Input<Record<string, pulumi.Input<string>>>; // @neutral
}
