/**
 * Declares the arguments of SshKeyRotation, whose Lambda function rotates an SSH key on EC2 instances (the workers).
 */
import type * as pulumi from "@pulumi/pulumi";
import type { LockoutArgs } from "../../shared/access/args";

/** The Lambda function's network. It must reach the workers, and the AWS endpoints listed in `docs/reference/topics/ssh-requirements.md`. */
export interface RotationVpcArgs {
    /** @remedy In a VPC, the function needs both subnets and security groups. Set it to a list of subnets. */
    subnetIds: pulumi.Input<pulumi.Input<string>[]>; // @lockout guarded @noGain
    /**
     * The function's security groups. The workers must allow them on sshd's port.
     *
     * @remedy In a VPC, the function needs both subnets and security groups. Set it to a list of security groups.
     */
    securityGroupIds: pulumi.Input<pulumi.Input<string>[]>; // @lockout guarded @noGain
}

/** Sends alarms to an SNS topic. Its default policy is enough, unless it is encrypted or in another account. */
export interface RotationAlarmsArgs {
    /** @remedy Nobody would be notified. Set it to the ARN of an SNS topic. */
    topicArn: pulumi.Input<string>; // @neutral
    /**
     * The log group that a CloudTrail trail writes to. If set, an alarm is raised when anyone except the rotation
     * function and `readers` reads the secret. Default: none, and reads are not watched.
     */
    trailLogGroup?: pulumi.Input<string>; // @lockout none @noGain
}

export interface SshKeyRotationArgs extends LockoutArgs {
    /**
     * The user whose `authorized_keys` gets the key, for example "ec2-user". Changing it moves the key to the new user,
     * and must be confirmed with `allowLockout`.
     *
     * @remedy Set it to the user on the workers, for example "ec2-user".
     */
    user: string; // @lockout entry
    /**
     * The tag that selects the workers, the machines that get the key. Anyone who can tag a machine can make it a
     * worker, and stacks with the same tag share their workers. Default: the deployed tag, and for a new component
     * `{ key: "RotateSSHKeys", value: "<project>/<stack>" }`.
     *
     * @remedy Set it to { key: "RotateSSHKeys", value: "shop/prod" }, or remove it.
     */
    workerTag?: { key: string; value: string }; // @lockout entry
    /**
     * When the key is rotated, in UTC: `rate(…)` in hours or days, at least four hours, or Secrets Manager's `cron(…)`,
     * for example "cron(0 3 1 * ? *)". Default: "rate(30 days)".
     */
    schedule?: string; // @lockout none @sample "rate(10 days)"
    /** How many hours after its scheduled time a rotation may start, for example "3h". Default: the rest of the day. */
    window?: string; // @neutral No key is in use for longer than the schedule allows. @sample "2h"
    /** Whether to create the first key on deployment, and a new key whenever the schedule changes. Default: true. */
    rotateImmediately?: boolean; // @neutral
    /**
     * How long a key keeps working on every worker after it has been replaced. It should cover the time for which
     * clients cache the key, and must not exceed the time between two rotations. Raising it does not affect keys that
     * are already replaced. Default: "1d", or the time between two rotations if that is shorter.
     */
    overlap?: string; // @lockout unchecked
    /**
     * How many workers may be unreachable during a rotation: a number such as 2, or a percentage such as "10%", rounded
     * up. These workers keep their old keys, and get the new key once they are reachable again. Default: "10%".
     */
    maxAbsent?: number | string; // @lockout guarded @noGain
    /** How often workers that missed a rotation are updated, from "5m" to "12h". Default: "15m". */
    reconcileEvery?: string; // @neutral
    /** Default: "ed25519". Use "rsa-4096" for servers that refuse Ed25519, as under FIPS rules. */
    keyType?: "ed25519" | "rsa-4096"; // @omissible @lockout unchecked @noGain
    /** Options for `authorized_keys`. A `from=` must also allow the Lambda function. Default: "restrict,pty". */
    keyOptions?: pulumi.Input<string>; // @lockout entry @sample "restrict"
    /**
     * Which IP address the Lambda function uses when it logs in to a worker to verify a key. Default: "private", which
     * requires `vpc`.
     */
    address?: "private" | "public"; // @omissible @lockout guarded @noGain
    vpc?: RotationVpcArgs; // @omissible
    /**
     * AWS services, such as "ssm", that the function can reach although the egress check of `vpc`'s subnets finds no
     * route to them. The check's warning gives the names. Default: none.
     */
    assumeReachable?: string[]; // @neutral
    /**
     * The names of IAM roles that may read the key and the list of workers, each under a label that you choose:
     * `{ client: role.name }`. Default: none. In that case, attach the output `readPolicy` to the roles that need the
     * key.
     */
    readers?: Record<string, pulumi.Input<string>>; // @labels @omissible @lockout entry
    /**
     * Who must never be locked out: labels, role names or role ARNs of `readers`, the `user`, and addresses or
     * networks that clients connect from. Default: none; a change is then refused only if it locks out everybody.
     */
    protect?: pulumi.Input<pulumi.Input<string>[]>; // @lockout none @noGain @sample "master"
    /**
     * The ARN of the KMS key that encrypts the secret. Its policy must allow the account to use it through Secrets
     * Manager. If you change this ARN, the IAM policies still allow the earlier KMS keys, so that older versions can be
     * decrypted. Default: a new KMS key.
     */
    kmsKeyArn?: pulumi.Input<string>; // @lockout unchecked @noGain
    /** Default: no alarms. */
    alarms?: RotationAlarmsArgs; // @omissible
    /** How many days the function's log is kept, one of the numbers that CloudWatch allows. 0 keeps it forever. Default: 365. */
    logRetentionDays?: number; // @neutral
    /** Whether the key, and the resources that keep it working, are protected against `destroy`. Default: true. */
    deletionProtection?: boolean; // @neutral
    /**
     * The ARN of a managed policy that limits the permissions of the component's IAM roles. It must allow all that their
     * own policies allow. Default: none.
     */
    permissionsBoundary?: pulumi.Input<string>; // @lockout unchecked
    /** Tags for every resource that supports them. Default: none. */
    tags?: pulumi.Input<Record<string, pulumi.Input<string>>>; // @neutral
}
