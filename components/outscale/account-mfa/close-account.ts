/**
 * Declares the resources that make an OUTSCALE account require client certificates. First come the new access rules. A
 * proof (a live check) then verifies that those rules admit every identity in `protect`. Next, the account's default
 * rules are retired: they are deleted, and restored on destroy. A final proof checks the result.
 */
import type * as pulumi from "@pulumi/pulumi";
import type { PlannedRuleArgs } from "../../../provider/outscale/classes/api-access-plan";
import { ApiAccessProof } from "../../../provider/outscale/classes/api-access-proof";
import { ApiAccessRule } from "../../../provider/outscale/classes/api-access-rule";
import { Ca } from "../../../provider/outscale/classes/ca";
import { RetiredApiAccessRule } from "../../../provider/outscale/classes/retired-api-access-rule";
import { HIDE_DIFFS, UNPROTECTED } from "./options";
import { withHints } from "./hints";
import { SAVED_PROPERTY_ARGS } from "./outputs/saved-outputs";
import type { Plan } from "./plan";
import { listDefaultRules, toPlannedRule } from "./rules";
import type { Setup } from "./setup";
import { nameInputs } from "../../../provider/engine/classes/dynamic";

type CreatedRule = PlannedRuleArgs & { readonly name: string; readonly ruleId: pulumi.Output<string> };

/**
 * Uploads the certificate authorities to the account, and creates the component's rules. The input `plan: name` links a
 * resource to the component's ApiAccessPlan. Hints are extra inputs for the provider that are never stored.
 */
export function createAccessRules(
    { name, authorities }: Setup,
    plan: Plan,
): { readonly caIds: pulumi.Output<string>[]; readonly rules: readonly CreatedRule[] } {
    const opts = { ...plan.childOpts, ...UNPROTECTED };
    const cas = new Map(
        authorities.accepted.map(({ label, certificatePem }) => [
            label,
            new Ca(
                `${name}-ca-${label}`,
                {
                    caPem: certificatePem,
                    plan: name,
                    ...nameInputs({ caPem: `authority.certificates["${label}"]` }),
                },
                opts,
            ),
        ]),
    );
    const rules = plan.managedRules.map((rule) => {
        const ca = rule.authority && cas.get(rule.authority.label);
        // Only a certificate that the user gives can lack a valid common name.
        const certificates = Object.keys(rule.holders ?? {}).map(
            (client, index) => [`cns[${index}]`, `clients["${client}"].certificatePem`] as const,
        );
        const inputs = {
            ...rule.criteria,
            // `holders` maps clients to common names. `cns` repeats the names, so that Pulumi also encrypts `cns` if a
            // name is secret.
            ...(rule.holders && { holders: rule.holders, cns: Object.values(rule.holders) }),
            ...(rule.cns === undefined ? {} : { cns: rule.cns }),
            // Unlike other outputs, `id` is known in a preview even if the resource will be updated.
            ...(ca === undefined ? {} : { caIds: [ca.id] }),
            replaceToNarrow: true,
            ...nameInputs(Object.fromEntries(certificates)),
            plan: name,
        };
        const hints = { component: name, part: rule.name };
        const resource = new ApiAccessRule(`${name}-${rule.suffix}`, withHints(inputs, hints), opts);
        return { ...toPlannedRule(rule), ruleId: resource.id };
    });
    return { caIds: [...cas.values()].map((ca) => ca.caId), rules };
}

/** Verifies on the live account that the new rules are enough, before the default rules are deleted. */
export function createFirstProof({ name }: Setup, plan: Plan, rules: readonly CreatedRule[]): ApiAccessProof {
    const allRules = [...rules.map((rule) => ({ name: rule.name, ruleId: rule.ruleId })), ...plan.keptRules];
    const inputs = { rules: allRules, protectPrevious: false, plan: name };
    return new ApiAccessProof(`${name}-proof`, inputs, { ...plan.childOpts, ...HIDE_DIFFS });
}

export function retireDefaultRules(
    { name, args, operator }: Setup,
    { childOpts }: Plan,
    firstProof: ApiAccessProof,
    accessKeys: ReadonlyMap<string, pulumi.Resource>,
): readonly RetiredApiAccessRule[] {
    const opts = {
        ...childOpts,
        ...UNPROTECTED,
        ...HIDE_DIFFS,
        // Depend on the keys, so that destroy restores the rules first and can delete the keys without a certificate.
        dependsOn: [...childOpts.dependsOn, ...accessKeys.values()],
    };
    const sharedInputs = {
        ...(args.knownRules === undefined ? {} : { knownRules: args.knownRules }),
        proof: firstProof.id,
        plan: name,
        // On destroy, the final proof restores the rules. These are needed if the first deployment failed before it.
        clientCertificates: operator.credentials,
    };
    const rulesToRetire = listDefaultRules(args).filter((rule) => !rule.isKept);
    return rulesToRetire.map(({ suffix, criteria }) => {
        const inputs = withHints({ ...criteria, ...sharedInputs }, { component: name, part: suffix });
        return new RetiredApiAccessRule(`${name}-${suffix}`, inputs, opts);
    });
}

/**
 * Declares the final proof, which also checks the certificates of the last finished deployment. Pulumi deletes the
 * resources of a removed authority only after this proof has passed (docs/adr/0004).
 */
export function createFinalProof(
    { name, args, parent }: Setup,
    plan: Plan,
    rules: readonly CreatedRule[],
    firstProof: ApiAccessProof,
    retired: readonly RetiredApiAccessRule[],
): ApiAccessProof {
    const inputs = {
        ...SAVED_PROPERTY_ARGS,
        rules: [...rules, ...plan.keptRules],
        protect: plan.protect,
        ...plan.certificateArgs,
        ...(args.knownRules === undefined ? {} : { knownRules: args.knownRules }),
        restores: retired.map(({ restores }) => restores),
    };
    const opts = { parent, dependsOn: [firstProof, ...retired], ...HIDE_DIFFS };
    return new ApiAccessProof(`${name}-settled`, withHints(inputs, { component: name }), opts);
}
