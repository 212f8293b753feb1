/** Defines how an existing access rule is saved in the state, and the criteria for finding it on the account. */
import { z } from "zod";
import type { ApiAccessRule } from "../api/objects";
import { hasSameRanges, isSameSet } from "./rule-equality";
import { ipRangeSchema } from "../schemas";
import { toCriteria } from "./rule-criteria";

/** A rule as it was found on the account. */
export interface RecordedRule {
    /** `aar-` and 32 hexadecimal digits. A restored rule gets a new id. */
    readonly ruleId: string;
    /** May be empty. */
    readonly description: string;
    /** The ids of the accepted CAs; empty if the rule requires no client certificate. */
    readonly caIds: readonly string[];
    /** Subject common names; empty if any is accepted. */
    readonly cns: readonly string[];
    /** Addresses and CIDR ranges, as the API writes them; empty if any is accepted. */
    readonly ipRanges: readonly string[];
}

export const recordedRuleSchema = z.strictObject({
    ruleId: z.string(),
    description: z.string(),
    caIds: z.array(z.string()),
    cns: z.array(z.string()),
    ipRanges: z.array(z.string()),
});

/** Criteria for finding a rule. All that are set must match, and lists must match completely. */
export const searchCriteriaSchema = z.object({
    ruleId: z.string().optional(),
    description: z.string().optional(),
    caIds: z.array(z.string()).optional(),
    cns: z.array(z.string()).optional(),
    ipRanges: z.array(ipRangeSchema).optional(),
});
export type SearchCriteria = z.output<typeof searchCriteriaSchema>;

export function toRecordedRule(rule: ApiAccessRule): RecordedRule {
    return { ruleId: rule.ApiAccessRuleId, ...toCriteria(rule) };
}

export function matchesCriteria(rule: ApiAccessRule, criteria: SearchCriteria): boolean {
    return (
        (criteria.ruleId === undefined || rule.ApiAccessRuleId === criteria.ruleId) &&
        (criteria.description === undefined || rule.Description === criteria.description) &&
        (criteria.caIds === undefined || isSameSet(rule.CaIds, criteria.caIds)) &&
        (criteria.cns === undefined || isSameSet(rule.Cns, criteria.cns)) &&
        (criteria.ipRanges === undefined || hasSameRanges(rule.IpRanges, criteria.ipRanges))
    );
}

export function toApiRule({ ruleId, description, caIds, cns, ipRanges }: RecordedRule): ApiAccessRule {
    return { ApiAccessRuleId: ruleId, Description: description, CaIds: caIds, Cns: cns, IpRanges: ipRanges };
}
