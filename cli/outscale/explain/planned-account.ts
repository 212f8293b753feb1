/** Applies the steps of a Pulumi preview to an OUTSCALE account's rules, to get the rules after the deployment. */
import { z } from "zod";
import { UNKNOWN_SENTINELS } from "../../../provider/engine/unknown-sentinels";
import type { ApiAccessPolicy } from "../../../provider/outscale/api/objects";
import type { ApiRule } from "../../../provider/outscale/lockout/account-access";
import { limitSchema, toMaxExpirationSeconds } from "../../../provider/outscale/policy/inputs";
import {
    matchesCriteria,
    recordedRuleSchema,
    searchCriteriaSchema,
    toApiRule,
} from "../../../provider/outscale/rule/recorded-rule";
import { ipRangeSchema } from "../../../provider/outscale/schemas";
import { PortcullisError } from "../../../provider/shared/errors";
import { joinNamesTruncated } from "../../../provider/shared/text/join-names";
import type { AccountSnapshot } from "./explain";
import type { PreviewStep } from "./read-preview";

/** Stands in for the id of an authority that is not created yet, or is secret. */
const UNKNOWN_CA_ID = "(not known yet)";

/**
 * Returns the account as the deployment would leave it. A preview omits what does not change, so the steps are applied
 * to the live account, which also has the rules that the program does not manage. Access keys stay as they are.
 * @param file names the preview in the report
 */
export function applyPreview(
    live: AccountSnapshot,
    steps: readonly PreviewStep[],
    file: string,
): AccountSnapshot {
    const ruleSteps = steps.filter(({ kind }) => kind === "rule");
    const retirementSteps = steps.filter(({ kind }) => kind === "retiredRule");
    const changes = ruleSteps.filter(({ isUnchanged }) => !isUnchanged);
    const changedIds = new Set(changes.flatMap(({ old, inputs }) => [old?.id, inputs?.adoptId]));
    const declaredIds = new Set(ruleSteps.map(({ old }) => old?.id));
    const retirements = retirementSteps.flatMap(parseRetirement);
    const remaining = [
        ...live.rules.filter((rule) => !changedIds.has(rule.ApiAccessRuleId)),
        ...steps.flatMap(listRestoredRules),
    ].filter(
        (rule) => declaredIds.has(rule.ApiAccessRuleId) || !retirements.some((isRetired) => isRetired(rule)),
    );
    // With `--show-replacement-steps`, one resource has several steps with the same inputs.
    const planned = new Map(
        changes.flatMap(({ name, inputs }) => (inputs ? [[name, toRule(name, inputs)]] : [])),
    );
    const rules = [...remaining, ...[...planned.values()].filter((rule) => rule !== undefined)];
    const unknownRules = [...planned].flatMap(([name, rule]) => (rule === undefined ? [name] : []));
    const hasUnknownCa = rules.some(({ CaIds }) => CaIds.includes(UNKNOWN_CA_ID));
    return {
        ...live,
        source: { kind: "preview", file },
        rules,
        unknownRules,
        cas: hasUnknownCa
            ? [...live.cas, { CaId: UNKNOWN_CA_ID, CaFingerprint: "", Description: "" }]
            : live.cas,
        policy: steps.filter(({ kind }) => kind === "policy").reduce(applyPolicyStep, live.policy),
        notes: [...live.notes, ...describeSteps(steps, unknownRules)],
    };
}

function describeSteps(steps: readonly PreviewStep[], unknownRules: readonly string[]): readonly string[] {
    if (steps.every(({ isUnchanged }) => isUnchanged)) return ["The preview changes no access rule."];
    if (unknownRules.length === 0) return [];
    return [
        `The preview does not show whom these rules admit, because a value is secret or not known yet: ${joinNamesTruncated(unknownRules, 10)}. They are left out of this report.`,
    ];
}

/** Checks for the placeholder of an unknown value or a secret. */
function isHidden(value: unknown): boolean {
    return value === "[secret]" || UNKNOWN_SENTINELS.has(value);
}

const knownStringSchema = z.string().refine((text) => !isHidden(text));
const ruleSchema = z.object({
    caIds: z.array(knownStringSchema.catch(UNKNOWN_CA_ID)).default([]),
    cns: z.array(knownStringSchema).default([]).nullable().catch(null),
    ipRanges: z.array(ipRangeSchema).default([]),
    description: knownStringSchema.catch(""),
});

/** Returns undefined if the preview hides the rule's addresses, or whether it requires a certificate. */
function toRule(name: string, inputs: object): ApiRule | undefined {
    const rule = ruleSchema.safeParse(inputs).data;
    if (rule === undefined) return undefined;
    // With hidden common names, it is as unknown which certificates the rule accepts as with a hidden authority.
    const caIds = rule.cns === null && rule.caIds.length > 0 ? [UNKNOWN_CA_ID] : rule.caIds;
    return toApiRule({ ...rule, ruleId: name, caIds, cns: rule.cns ?? [] });
}

const restoredSchema = z.object({
    /** The criteria that an adopted rule had before. */
    found: recordedRuleSchema.omit({ ruleId: true }).strip().optional().catch(undefined),
    /** The rules that a RetiredApiAccessRule has deleted. */
    restores: z.array(recordedRuleSchema).catch([]),
});

/** Returns the rules that deleting the resource puts back. */
function listRestoredRules({ name, old, inputs }: PreviewStep): readonly ApiRule[] {
    if (inputs !== undefined || old === undefined) return [];
    const { found, restores } = restoredSchema.parse(old.outputs);
    return [...(found === undefined ? [] : [{ ...found, ruleId: old.id ?? name }]), ...restores].map(
        toApiRule,
    );
}

const retirementSchema = z.object({
    criteria: searchCriteriaSchema
        .refine((criteria) => !Object.values(criteria).flat().some(isHidden))
        .optional(),
    record: recordedRuleSchema.optional().catch(undefined),
    knownRules: z.array(z.string()).catch([]),
});

/** Returns a test for the rules that a RetiredApiAccessRule deletes. */
function parseRetirement({ name, inputs }: PreviewStep): readonly ((rule: ApiRule) => boolean)[] {
    if (inputs === undefined) return [];
    const retirement = retirementSchema.safeParse(inputs).data;
    if (retirement === undefined) {
        throw new PortcullisError({
            code: "InvalidInput",
            property: name,
            problem: `The preview does not show which rule ${name} deletes, because a criterion is secret or not known yet.`,
            remedy: "Give the criteria as plain values in the program.",
        });
    }
    const { criteria = {}, record, knownRules } = retirement;
    const isMatch = (rule: ApiRule): boolean =>
        Object.keys(criteria).length > 0 &&
        matchesCriteria(rule, criteria) &&
        !knownRules.includes(rule.ApiAccessRuleId);
    return [(rule) => rule.ApiAccessRuleId === record?.ruleId || isMatch(rule)];
}

const policySchema = z.object({
    maxAccessKeyExpiration: limitSchema.catch(undefined),
    requireTrustedEnv: z.boolean().optional().catch(false),
    secureMode: z.boolean().optional().catch(undefined),
    onlyRelax: z.boolean().catch(false),
});

/** A trusted session waives certificates, so it is assumed to be off unless the step certainly leaves it on. */
function applyPolicyStep(
    policy: ApiAccessPolicy | undefined,
    step: PreviewStep,
): ApiAccessPolicy | undefined {
    if (step.isUnchanged) return policy;
    const { maxAccessKeyExpiration, requireTrustedEnv, secureMode, onlyRelax } = policySchema.parse(
        step.inputs ?? {},
    );
    if (onlyRelax)
        return (
            policy && {
                ...policy,
                RequireTrustedEnv: policy.RequireTrustedEnv && requireTrustedEnv !== false,
            }
        );
    // A new resource leaves alone what it does not mention. A secure mode may stay in an update too.
    const kept = step.old === undefined && step.inputs !== undefined ? policy : undefined;
    const isSecure = secureMode ?? policy?.RequireTrustedEnvSecureMode === true;
    return {
        MaxAccessKeyExpirationSeconds:
            maxAccessKeyExpiration === undefined
                ? (kept?.MaxAccessKeyExpirationSeconds ?? 0)
                : toMaxExpirationSeconds(maxAccessKeyExpiration),
        RequireTrustedEnv: requireTrustedEnv ?? kept?.RequireTrustedEnv === true,
        ...(isSecure && { RequireTrustedEnvSecureMode: true }),
    };
}
