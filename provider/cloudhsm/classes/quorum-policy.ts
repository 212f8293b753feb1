/** Defines the QuorumPolicy class that Pulumi programs instantiate. */
import * as pulumi from "@pulumi/pulumi";
import { DynamicResource } from "../../engine/classes/dynamic";
import type { ApprovalPolicy } from "../quorum/policy";
import { formatSteps } from "../message-format";
import { createResourceLog } from "./log";
import { quoteArgument } from "../../shared/text/naming";

/** An administrator of the HSMs who approves operations. */
export interface ApproverArgs {
    /** The approver's user name in the HSMs: at most 31 letters, digits and underscores. */
    username: pulumi.Input<string>;
    /** The public key that is registered with the HSMs: 2048-bit RSA, PEM. */
    quorumKey: pulumi.Input<string>;
    /** SSH public keys (as in .pub files) that can approve operations, but not sign HSM tokens. Default: none. */
    sshKeys?: pulumi.Input<readonly pulumi.Input<string>[]>;
}

/** The number of approvals that each kind of operation requires, from 2 to 8. */
export interface ApprovalCountsArgs {
    /** The number of approvals required to create, change or delete a user. */
    user: pulumi.Input<number>;
    /**
     * The number of approvals required to change `user`, `quorum` or `cluster`. It must be at least as high as `user`
     * and `cluster`. Otherwise a smaller group could lower a requirement, and so bypass it.
     */
    quorum: pulumi.Input<number>;
    /** The number of approvals required to change cluster settings. Not supported on hsm1. Default: unchanged. */
    cluster?: pulumi.Input<number>;
}

export interface QuorumPolicyArgs {
    /** The cluster's ID, such as "cluster-likphkxygsn". Changing it replaces the policy. */
    cluster: pulumi.Input<string>; // @lockout entry
    /**
     * The administrators who may approve operations: 2 to 1024 people. A preview fails if there are fewer approvers
     * than required approvals, and warns if there are fewer than two spare approvers.
     */
    approvers: pulumi.Input<readonly pulumi.Input<ApproverArgs>[]>; // @lockout entry
    /** The number of approvals that each kind of operation requires. */
    approvals: pulumi.Input<ApprovalCountsArgs>; // @lockout guarded
    /** Whether the requester of an operation may also approve it, as CloudHSM allows. Default: true. */
    requesterMayApprove?: pulumi.Input<boolean>; // @omissible @lockout guarded
    /**
     * The user names of approvers whom no change may lock out: a preview fails if one is removed from `approvers`.
     * Default: none. Another `quorumKey`, and replacing all approvers at once, are always refused.
     */
    protect?: pulumi.Input<readonly pulumi.Input<string>[]>; // @lockout none @noGain
    /**
     * Confirms a change that is refused as a lock-out. The refusal prints the value, which confirms only the losses that
     * it was printed for. Default: none.
     */
    allowLockout?: string; // @neutral
}

const SECRET_STEPS_WARNING = `some steps must be done by hand. They name approvers, who are secret: read them in the output ${quoteArgument("pending")}.`;

/**
 * Sets who approves operations on an AWS CloudHSM cluster, and how many approvals each operation needs. Tested against
 * an emulator of the CloudHSM CLI, not against a real cluster.
 *
 * The update fails (`Lockout`) until enough approvers have registered their keys, and shows the commands that they must
 * run. Once the quorum is set, changing it needs approvals too: `pending` shows the ApprovedOperation to declare.
 * Destroying this resource changes nothing in the HSMs.
 *
 * The HSMs do not reveal which key a user registered. So only the update that changes an approver's key lists the
 * registration commands in `pending`. The logged-in administrator's key is registered from the `quorumKeyFile` setting.
 */
export class QuorumPolicy extends DynamicResource {
    /** The cluster's ID. */
    declare readonly cluster: pulumi.Output<string>;
    /** The manual steps still needed to make the cluster match the policy, as of the last update or refresh. */
    declare readonly pending: pulumi.Output<string[]>;
    /** Whether everything that an update can apply has been applied. Manual steps may remain. */
    declare readonly isSettled: pulumi.Output<boolean>;
    /** The serial numbers of the cluster's HSMs. Later runs refuse a cluster that has none of these HSMs. */
    declare readonly hsmSerials: pulumi.Output<string[] | undefined>;
    /** The approvers and required approvals. Pass it to ApprovedOperation, which then depends on this resource. */
    readonly policy: pulumi.Output<ApprovalPolicy>;
    declare private readonly approvers: pulumi.Output<ApprovalPolicy["approvers"]>;
    declare private readonly approvals: pulumi.Output<ApprovalPolicy["approvals"]>;
    declare private readonly requesterMayApprove: pulumi.Output<boolean | undefined>;

    constructor(name: string, args: QuorumPolicyArgs, opts?: pulumi.CustomResourceOptions) {
        super("cloudhsm:QuorumPolicy", name, { ...args }, opts);
        this.policy = pulumi
            .all([this.approvers, this.approvals, this.requesterMayApprove])
            .apply(([approvers, approvals, requesterMayApprove]) => ({
                approvers,
                approvals,
                ...(requesterMayApprove !== undefined && { requesterMayApprove }),
            }));
        const log = createResourceLog(name, args);
        this.pending.apply(async (pending: string[] | undefined) => {
            if (pending === undefined || pending.length === 0) return;
            if (await pulumi.isSecret(pulumi.output(args.approvers))) {
                log("warn", SECRET_STEPS_WARNING);
                return;
            }
            // A preview shows `pending` from the stored state, which may be out of date.
            const prefix = pending.length > 1 ? "these steps must be done by hand, " : "";
            const staleNote = "(As last seen. Run `pulumi refresh` to check again.)";
            log("warn", `${prefix}${formatSteps(pending)}\n${staleNote}`);
        });
    }
}
