/** Defines the public ApiAccessPolicy class, which declares the API access policy of an OUTSCALE account. */
import type * as pulumi from "@pulumi/pulumi";
import { DynamicResource } from "../../engine/classes/dynamic";
import type { AccountRecord } from "../policy/account-record";
import type { BlockingKey, Policy } from "../policy/trusted-session";
import type { PresentedCertificateArgs } from "./shared";

export interface ApiAccessPolicyArgs {
    /** Maximum lifetime of every access key, for example "90d", or "none". Default: as the account has it. */
    maxAccessKeyExpiration?: pulumi.Input<string>;
    /**
     * Whether to require a trusted session, in which only calls that manage keys, rules, CAs and the policy need a
     * client certificate. Requires `maxAccessKeyExpiration`. Default: true with `secureMode`, otherwise as the account
     * has it.
     */
    requireTrustedEnv?: pulumi.Input<boolean>;
    /**
     * Whether only trusted access keys work: those that expire, and were made in Cockpit after multi-factor sign-in.
     * Cockpit then requires that sign-in from every user. Requires `maxAccessKeyExpiration`. Default: as the account
     * has it.
     */
    secureMode?: pulumi.Input<boolean>;
    /**
     * Confirms that `secureMode` ends Pulumi's own key, or one of the stack. The refusal prints the value. Default:
     * none.
     */
    allowLockout?: pulumi.Input<string>; // @omissible
    /**
     * Whether to only loosen the account's policy, and never tighten it. Destroy then changes nothing. Use this before
     * you add keys and rules that the old policy would not allow. Default: false.
     */
    onlyRelax?: pulumi.Input<boolean>; // @omissible
    /** A KeyAudit's `blocking` output, so that previews list the keys that block this policy. Default: none. */
    blocking?: pulumi.Input<BlockingKey[]>; // @omissible
    /** Like `blocking`, for access rules: the `blockingRules` output of a KeyAudit. Default: none. */
    blockingRules?: pulumi.Input<string[]>; // @omissible
    /**
     * The original policy, as the `found` output of an earlier KeyAudit. Destroy restores that policy, even if the
     * first deployment was interrupted. Default: the account's policy when this resource is created.
     */
    record?: pulumi.Input<AccountRecord>; // @omissible
    /** A client certificate for test calls, which must succeed before and after the trusted session is enabled. */
    probe?: pulumi.Input<PresentedCertificateArgs>; // @omissible
    /** Client certificates to present if the access rules reject the configured identity. Default: none. */
    clientCertificates?: pulumi.Input<pulumi.Input<PresentedCertificateArgs>[]>; // @omissible
    /** The `name` of an ApiAccessPlan that supplies the client certificates. List that plan in `dependsOn`. */
    plan?: pulumi.Input<string>; // @omissible
}

/**
 * The API access policy of an OUTSCALE account; each account has one. A setting that the program never mentions stays
 * as it is. One that you take out of the program gets its original value, unless that is stricter.
 *
 * A stricter policy has preconditions. Every key of root and of every EIM user must expire within the maximum lifetime.
 * The provider's own key must stay valid for at least 7 more days. For a trusted session without the secure mode, every
 * access rule must also name a CA, and a call with the client certificate must succeed. If a precondition fails,
 * nothing is changed, and a `Lockout` error lists every blocking key and rule. Destroying the resource restores the
 * original value of each setting, unless somebody else has changed that setting since.
 */
export class ApiAccessPolicy extends DynamicResource {
    /** The account's maximum key lifetime, if any. If `onlyRelax` left a looser one, the declared value. */
    declare readonly maxAccessKeyExpiration: pulumi.Output<string | undefined>;
    /** Whether a trusted session is required. If `onlyRelax` left it disabled, the declared value. */
    declare readonly requireTrustedEnv: pulumi.Output<boolean>;
    /** The original policy. */
    declare readonly found: pulumi.Output<Policy>;

    constructor(name: string, args: ApiAccessPolicyArgs, opts?: pulumi.CustomResourceOptions) {
        super("outscale:ApiAccessPolicy", name, { ...args }, opts);
    }
}
