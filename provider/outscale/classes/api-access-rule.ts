/** Defines the public ApiAccessRule class, which declares an access rule of an OUTSCALE account. */
import type * as pulumi from "@pulumi/pulumi";
import { DynamicResource } from "../../engine/classes/dynamic";
import type { GuardedArgs } from "./shared";

export interface ApiAccessRuleArgs extends GuardedArgs {
    /**
     * Ids of CAs (`caId`), one of which must have issued the caller's certificate. Default: no certificate is required.
     */
    caIds?: pulumi.Input<pulumi.Input<string>[]>;
    /** The certificate's subject common name must equal one of these. Requires `caIds`. Default: any. */
    cns?: pulumi.Input<pulumi.Input<string>[]>;
    /**
     * Alternative to `cns`: a map from each certificate holder's name to its common name. Removing a holder changes the
     * rule in place, even with `replaceToNarrow`.
     */
    holders?: pulumi.Input<Record<string, pulumi.Input<string>>>;
    /** Addresses or CIDR ranges, one of which the call must come from. Default: any. */
    ipRanges?: pulumi.Input<pulumi.Input<string>[]>;
    /** The rule's description. Default: `<project>/<stack> <name>`. */
    description?: pulumi.Input<string>; // @omissible
    /**
     * Whether to adopt (take over) an existing rule with the same criteria, whatever its description. Default: false.
     * Only used at creation. If no rule matches, a new one is created. If several match and none has this description,
     * creation fails (`AmbiguousMatch`). An adopted rule is never deleted. Destroy restores its original settings,
     * unless somebody has changed its criteria since. So does removing it from the program, unless the rule would then
     * admit more callers.
     */
    adopt?: pulumi.Input<boolean>; // @omissible
    /**
     * The id (`aar-…`) of an existing rule to take over, as with `adopt`. The rule gets the criteria declared here.
     * Only used at creation. Creation fails (`AmbiguousMatch`) if the account has no such rule, or if the new criteria
     * would admit more callers and `widen` is not true.
     */
    adoptId?: pulumi.Input<string>; // @omissible
    /**
     * Whether adopting a rule may make it admit more callers. Default: false. Only used at creation, because previews
     * show the effect of later changes. If someone narrows an adopted rule outside Pulumi, an update that would widen
     * it again fails (`AmbiguousMatch`). Refresh first, so that the preview shows the widening.
     */
    widen?: pulumi.Input<boolean>; // @omissible
    /**
     * Whether to narrow the rule by creating a new one, and deleting the old one at the end of the deployment. An
     * ApiAccessProof can then test the new rule first. Adopted rules are always changed in place. Default: false.
     */
    replaceToNarrow?: pulumi.Input<boolean>; // @omissible
}

/**
 * An access rule of an OUTSCALE account. Requires `caIds`, `ipRanges` or both. A call matches the rule if it matches
 * one entry of every criterion, and any matching rule admits the call. A change or deletion that would lock out Pulumi
 * itself or an identity in `protect` is refused (`Lockout`), and so is the deletion of the account's last rule.
 */
export class ApiAccessRule extends DynamicResource {
    /** Empty if no certificate is required. */
    declare readonly caIds: pulumi.Output<string[]>;
    /** Empty if any common name is accepted. */
    declare readonly cns: pulumi.Output<string[]>;
    /** Empty if any address is accepted. */
    declare readonly ipRanges: pulumi.Output<string[]>;
    /** The rule's description on the account. */
    declare readonly description: pulumi.Output<string>;
    /** `aar-` and 32 hexadecimal digits. */
    declare readonly ruleId: pulumi.Output<string>;

    constructor(name: string, args: ApiAccessRuleArgs, opts?: pulumi.CustomResourceOptions) {
        super("outscale:ApiAccessRule", name, args, opts);
    }
}
