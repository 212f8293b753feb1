/** Defines the public ApiAccessProof class, which verifies that an OUTSCALE account admits the protected identities. */
import type * as pulumi from "@pulumi/pulumi";
import { DynamicResource } from "../../engine/classes/dynamic";
import type { PlannedRuleArgs } from "./api-access-plan";
import type { RecordedRule } from "../rule/recorded-rule";
import type { PresentedCertificateArgs, GuardedArgs } from "./shared";

/** An access rule that the program declares, and that remains after the deployment. */
export interface DeclaredRuleArgs extends PlannedRuleArgs {
    /**
     * The `ruleId` of its ApiAccessRule. If undefined, previews assume that the rule will exist; deployments do not.
     */
    ruleId: pulumi.Input<string | undefined>;
}

/** The rules to verify, the identities that they must admit, and the certificate for the test call. */
export interface ApiAccessProofArgs extends GuardedArgs {
    /** The rules that remain after the deployment. They must admit every identity in `protect` without other rules. */
    rules: pulumi.Input<pulumi.Input<DeclaredRuleArgs>[]>;
    /**
     * The client certificate for the test call. The declared rules must admit it from at least one address. Without
     * one, the rules are checked but no test call is made.
     */
    probe?: pulumi.Input<PresentedCertificateArgs>; // @omissible
    /**
     * Whether each identity in `protect` must also be admitted with its previous certificate, which the identity keeps
     * using until this deployment ends. Default: true. If the program has several ApiAccessProof resources, set this to
     * false on all but the one deployed last, because only that resource's state shows that a deployment completed.
     */
    protectPrevious?: pulumi.Input<boolean>; // @omissible
    /**
     * The `restores` output of each RetiredApiAccessRule. Set it only on the ApiAccessProof that is deployed last. On
     * destroy, that resource first restores the deleted rules, so that later deletions need no client certificate. With
     * this set, the proof is also repeated whenever the account has gained a rule or lost a declared rule. Default: the
     * proof restores no rules, and is not repeated for such changes.
     */
    restores?: pulumi.Input<pulumi.Input<RecordedRule[]>[]>; // @omissible
    /** Ids of rules that are managed elsewhere and may stay. Previews do not report them. Default: none. */
    knownRules?: pulumi.Input<pulumi.Input<string>[]>; // @omissible
}

/**
 * Proves that the declared rules admit every protected identity: in previews with the planned rules, in deployments
 * with the rules on the account and a test call with the certificate in `probe`. New rules may take a moment to apply,
 * so the call is tried up to five times within ten seconds. The proof is only repeated if an input changes.
 *
 * It fails with `Lockout` if somebody would lose access without the undeclared rules, and with `ProofFailed` if the
 * declared rules do not admit a protected identity or the probe, or if the test call is rejected. Resources that depend
 * on it are then not deployed. Give its `id` to resources that retire other rules.
 */
export class ApiAccessProof extends DynamicResource {
    /** When the proof was made, ISO 8601 in UTC. */
    declare readonly provenAt: pulumi.Output<string>;
    /**
     * Whether the test call proves that a declared rule accepted the `probe` certificate. False without `probe`, or if
     * the call could have been admitted otherwise: by an undeclared rule with a CA, or by any rule that requires no
     * certificate, such as the rule for a backup address.
     */
    declare readonly conclusive: pulumi.Output<boolean>;
    /** The undeclared rules that the account had at the time of the proof, each with its id and criteria. */
    declare readonly otherRules: pulumi.Output<string[]>;

    constructor(name: string, args: ApiAccessProofArgs, opts?: pulumi.CustomResourceOptions) {
        super("outscale:ApiAccessProof", name, { ...args }, opts);
    }
}
