/**
 * Implements the ApiAccessRuleRecord resource. It saves a copy of an existing OUTSCALE API access rule in the state, so
 * that the rule can be restored after a RetiredApiAccessRule resource has deleted it.
 */
import { z } from "zod";
import { findChangedProperties } from "../../engine/changes";
import { parseValidItems, type Declarations } from "../../engine/declarations";
import { PortcullisError } from "../../shared/errors";
import { checkInputs } from "../../engine/inputs";
import type { ResourceType } from "../../engine/resource";
import { isSameApiRule } from "./rule-criteria";
import {
    matchesCriteria,
    recordedRuleSchema,
    searchCriteriaSchema,
    toApiRule,
    toRecordedRule,
    type RecordedRule,
} from "./recorded-rule";
import { criteriaComparators } from "./rule-equality";
import { getResourceApi } from "../lockout/fallback-certificates";
import { findRetiredRules, listRunCertificates } from "../run-state";
import { certificateFields } from "../schemas";
import type { ApiRule } from "../lockout/account-access";
import type { OutscaleApi } from "../api/client";
import { nameArgument, spellArgument } from "../../shared/text/naming";

const schema = searchCriteriaSchema.extend({
    ...certificateFields,
    /** Ids of rules to ignore, even if they match. */
    knownRules: z.array(z.string()).optional(),
});

export type RecordInputs = Readonly<z.output<typeof schema>>;

export interface RecordState extends RecordInputs {
    /** The matching rule; absent if the account had none. */
    readonly found?: RecordedRule | undefined;
}

const CRITERIA = ["ruleId", "description", "caIds", "cns", "ipRanges"] as const;

/** Reads the rule once, at creation, and changes nothing on the account (docs/adr/0003). */
export const apiAccessRuleRecord: ResourceType<RecordInputs, RecordState, OutscaleApi> = {
    token: "outscale:ApiAccessRuleRecord",
    schema,

    check: (inputs) =>
        checkInputs(schema, inputs, (values) => {
            if (CRITERIA.some((criterion) => values[criterion] !== undefined)) return [];
            const reason = `Say which rule you mean: set at least one of ${CRITERIA.join(", ")}.`;
            return [{ property: "ruleId", reason }];
        }),

    diff(state, inputs) {
        const replaces = findChangedProperties(state, inputs, CRITERIA, criteriaComparators);
        const changed = [...replaces, ...findChangedProperties(state, inputs, ["clientCertificates"])];
        return { changed, replaces };
    },

    async create(inputs, context) {
        // AccountMfa records a kept rule before the account admits a new certificate, so try its last one too.
        const api = getResourceApi(context, inputs, { clientCertificates: listRunCertificates(context) });
        const { ApiAccessRules } = await api.call("ReadApiAccessRules", {});
        const { knownRules = [] } = inputs;
        const undeclared = filterUndeclaredRules(ApiAccessRules, context.declared);
        const candidates = undeclared.filter(({ ApiAccessRuleId }) => !knownRules.includes(ApiAccessRuleId));
        // If this record is being re-created, the AccountMfa component may already have deleted ("retired") the rule.
        // In that case, use the copy that the component saved.
        const findRetired = () =>
            findRetiredRules(inputs.plan, context).find((rule) => matchesCriteria(toApiRule(rule), inputs));
        const found = findMatchingRule(candidates, inputs) ?? findRetired();
        return { id: found?.ruleId ?? "none", state: { ...inputs, ...(found && { found }) } };
    },

    read: (id, state) => Promise.resolve({ id, state }),

    update: (_id, { found }, inputs) => Promise.resolve({ ...inputs, ...(found && { found }) }),

    delete: () => Promise.resolve(),
};

/** Returns the first rule that matches, if any. Throws if several rules match and `inputs.plan` is not set. */
function findMatchingRule(rules: readonly ApiRule[], inputs: RecordInputs): RecordedRule | undefined {
    const matches = rules.filter((rule) => matchesCriteria(rule, inputs));
    const [first, ...others] = matches;
    // Several matches are an error only without an ApiAccessPlan. With one, RetiredApiAccessRule deletes every match.
    if (others.length > 0 && inputs.plan === undefined) {
        throw new PortcullisError({
            code: "AmbiguousMatch",
            problem: `The criteria match several access rules: ${matches.map((rule) => `${rule.ApiAccessRuleId} "${rule.Description}"`).join(", ")}.`,
            remedy: `Set ${nameArgument("ruleId")} to the one you mean, or with AccountMfa ${nameArgument("defaultRule", `{ ${spellArgument("ruleId")} }`)}.`,
        });
    }
    return first && toRecordedRule(first);
}

/** Returns the rules that the Pulumi program does not declare as ApiAccessRule resources. */
export function filterUndeclaredRules(rules: readonly ApiRule[], declared: Declarations): readonly ApiRule[] {
    const declaredRules = parseValidItems(ruleInputsSchema, declared.listInputs("outscale:ApiAccessRule"));
    return rules.filter((rule) => !declaredRules.some((inputs) => isSameApiRule(rule, inputs)));
}

const ruleInputsSchema = recordedRuleSchema.omit({ ruleId: true }).strip();
