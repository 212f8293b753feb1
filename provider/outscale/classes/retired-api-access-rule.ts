/** Defines the public classes that record an existing OUTSCALE access rule, delete it, and restore it on destroy. */
import * as pulumi from "@pulumi/pulumi";
import { DynamicResource } from "../../engine/classes/dynamic";
import { HINTS_INPUT } from "../../engine/engine-names";
import type { RecordedRule } from "../rule/recorded-rule";
import type { PresentedCertificateArgs, GuardedArgs } from "./shared";

/**
 * Criteria that identify the rule. At least one is required, and all that are set must match. A list must have exactly
 * the rule's entries, in any order.
 */
export interface RuleCriteriaArgs {
    /** `aar-` and 32 hexadecimal digits. */
    ruleId?: pulumi.Input<string>; // @omissible
    /** The rule's complete description, compared exactly. */
    description?: pulumi.Input<string>; // @omissible
    /** Every CA (`ca-…`) that the rule names. An empty list matches a rule that requires no certificate. */
    caIds?: pulumi.Input<pulumi.Input<string>[]>; // @omissible
    /** Every subject common name that the rule lists, compared exactly. An empty list matches a rule with none. */
    cns?: pulumi.Input<pulumi.Input<string>[]>; // @omissible
    /** Every address and CIDR range of the rule, in any notation. An empty list matches a rule with none. */
    ipRanges?: pulumi.Input<pulumi.Input<string>[]>; // @omissible
}

/** The criteria of the rule to record. Changed criteria create a new record. @omissible */
export interface ApiAccessRuleRecordArgs extends RuleCriteriaArgs, Pick<GuardedArgs, "plan"> {
    /** Ids of rules to ignore, even if they match. Default: none. */
    knownRules?: pulumi.Input<pulumi.Input<string>[]>;
    /** Certificates to present if the rules reject the configured identity. Encrypted in state. Default: none. */
    clientCertificates?: pulumi.Input<pulumi.Input<PresentedCertificateArgs>[]>;
}

/**
 * Records an existing rule in state, as it is when this resource is created. If several rules match, creation is
 * refused (`AmbiguousMatch`); if none does, the record is empty. Nothing on the account is changed.
 */
export class ApiAccessRuleRecord extends DynamicResource {
    /** The recorded rule; absent if the account had no such rule. */
    declare readonly found: pulumi.Output<RecordedRule | undefined>;

    constructor(name: string, args: ApiAccessRuleRecordArgs, opts?: pulumi.CustomResourceOptions) {
        super("outscale:ApiAccessRuleRecord", name, { ...args }, opts);
    }
}

/** Returns `record.found`. A preview treats an absent `found` as unknown, so check for an empty record's id first. */
export function getRecordedRule(record: ApiAccessRuleRecord): pulumi.Output<RecordedRule | undefined> {
    return record.id.apply((id) => (id === "none" ? pulumi.output(undefined) : record.found));
}

/** The criteria of the rule to retire, and the conditions for deleting it. */
export interface RetiredApiAccessRuleArgs extends RuleCriteriaArgs, GuardedArgs {
    /** The `id` of the ApiAccessProof (lock-out check) that must pass before the rule is deleted. Default: none. */
    proof?: pulumi.Input<string>; // @omissible
    /** Ids of rules to keep, even if they match. Default: none. */
    knownRules?: pulumi.Input<pulumi.Input<string>[]>; // @omissible
}

/** The inputs that the provider receives, after the constructor has recorded the rule. */
interface ProviderInputs extends GuardedArgs, Pick<RetiredApiAccessRuleArgs, "proof" | "knownRules"> {
    /** The rule to retire: `found` of an ApiAccessRuleRecord. */
    record?: pulumi.Input<RecordedRule | undefined>; // @omissible
    /** The criteria that identified the recorded rule. */
    criteria?: RuleCriteriaArgs; // @omissible
}

/**
 * Retires an existing rule: records it in state (as `<name>-record`, with the same parent), then deletes it. Destroying
 * this resource restores the rule.
 *
 * Fails with `Lockout` if `protect` is empty, if an identity in it would no longer be admitted, or if every remaining
 * rule requires a certificate and the provider has none. After the deletion, a test call with the first of
 * `clientCertificates`, if any, is tried up to five times in ten seconds. If it fails, the rule is restored
 * (`ProofFailed`).
 */
export class RetiredApiAccessRule extends DynamicResource {
    /** The rules that destroying this resource restores; empty if there was none. */
    declare readonly restores: pulumi.Output<RecordedRule[]>;

    constructor(name: string, args: RetiredApiAccessRuleArgs, opts?: pulumi.CustomResourceOptions) {
        // The AccountMfa component passes extra data under the hidden key HINTS_INPUT.
        const allArgs: RetiredApiAccessRuleArgs & { readonly [HINTS_INPUT]?: unknown } = args;
        const {
            proof,
            protect,
            clientCertificates,
            plan,
            knownRules,
            [HINTS_INPUT]: hints,
            ...criteria
        } = allArgs;
        const knownRulesArg = knownRules === undefined ? {} : { knownRules };
        const { parent, dependsOn, provider, hideDiffs } = opts ?? {};
        const recordOptions = { parent, dependsOn, provider, hideDiffs };
        const certificatesArg = clientCertificates === undefined ? {} : { clientCertificates };
        // `plan` names an ApiAccessPlan, which supplies its own client certificates.
        const planOrCertificates = plan === undefined ? certificatesArg : { plan };
        const recordArgs = { ...criteria, ...planOrCertificates, ...knownRulesArg };
        const record = new ApiAccessRuleRecord(`${name}-record`, recordArgs, recordOptions);
        const inputs: ProviderInputs = {
            record: getRecordedRule(record),
            criteria,
            proof,
            protect,
            plan,
            ...knownRulesArg,
            ...certificatesArg,
            ...(hints !== undefined && { [HINTS_INPUT]: hints }),
        };
        // Always depend on the record: `pulumi up --plan` requires the same dependencies as in the preview.
        const options = pulumi.mergeOptions(opts, { dependsOn: record });
        super("outscale:RetiredApiAccessRule", name, inputs, options);
    }
}
