/** Implements the OUTSCALE API calls that create, read, update and delete API access rules. */
import { parseRange } from "../addresses";
import { needsCaInEveryRule } from "../assumptions";
import { newId } from "../formats";
import { parameterErrors, resourceErrors } from "../refusals";
import type { RequestOf } from "../requests";
import type { AccountState, ApiAccessRuleRecord } from "../state/state";
import { descriptionField, matchesFilter, type Call, type CallContext } from "./call";

function formatRule({ Description, ...criteria }: ApiAccessRuleRecord): object {
    return { ...criteria, ...descriptionField(Description) };
}

type RuleFields = RequestOf<"CreateApiAccessRule">;

/** Validates a request and builds the complete rule. Omitted fields become empty, even in an update. */
function buildRule(
    id: string,
    fields: RuleFields,
    state: AccountState,
    { assumptions }: CallContext,
): ApiAccessRuleRecord {
    const { CaIds = [], Cns = [], IpRanges = [], Description = "" } = fields;
    // The API has no dedicated error codes for an unacceptable CA or IP range.
    if (Cns.length > 0 && CaIds.length === 0) throw parameterErrors.precondition("Cns need CaIds.");
    if (CaIds.length === 0 && IpRanges.length === 0) {
        throw parameterErrors.precondition("A rule needs CaIds or IpRanges.");
    }
    const unknownCaId = CaIds.find((caId) => !state.cas.some((ca) => ca.CaId === caId));
    if (unknownCaId !== undefined) throw resourceErrors.noSuchCa(unknownCaId);
    if (Cns.includes("")) throw parameterErrors.invalid("Cns", "a common name is empty.");
    const malformedRange = IpRanges.find((range) => parseRange(range) === undefined);
    if (malformedRange !== undefined) {
        throw parameterErrors.invalid(
            "IpRanges",
            `'${malformedRange}' is neither an IP address nor a CIDR block.`,
        );
    }
    // OUTSCALE documents this check only for enabling RequireTrustedEnv. The emulator also checks later rules.
    if (needsCaInEveryRule(state.policy, assumptions) && CaIds.length === 0) {
        throw parameterErrors.precondition("In a trusted session, every API access rule must name a CA.");
    }
    return { ApiAccessRuleId: id, CaIds, Cns, IpRanges, Description };
}

function findRule(state: AccountState, id: string): ApiAccessRuleRecord {
    const match = state.rules.find((rule) => rule.ApiAccessRuleId === id);
    if (match === undefined) throw resourceErrors.noSuchRule(id);
    return match;
}

export const createApiAccessRule: Call<"CreateApiAccessRule"> = (state, request, context) => {
    const rule = buildRule(newId("aar"), request, state, context);
    return { state: { ...state, rules: [...state.rules, rule] }, body: { ApiAccessRule: formatRule(rule) } };
};

export const readApiAccessRules: Call<"ReadApiAccessRules"> = (state, { Filters = {} }) => ({
    body: {
        ApiAccessRules: state.rules
            .filter(
                (rule) =>
                    matchesFilter(Filters.ApiAccessRuleIds, rule.ApiAccessRuleId) &&
                    matchesFilter(Filters.CaIds, ...rule.CaIds) &&
                    matchesFilter(Filters.Cns, ...rule.Cns) &&
                    matchesFilter(Filters.IpRanges, ...rule.IpRanges) &&
                    matchesFilter(Filters.Descriptions, rule.Description),
            )
            .map(formatRule),
    },
});

/** Replaces the entire rule, even if that locks the caller out. */
export const updateApiAccessRule: Call<"UpdateApiAccessRule"> = (state, request, context) => {
    const existing = findRule(state, request.ApiAccessRuleId);
    const rule = buildRule(existing.ApiAccessRuleId, request, state, context);
    const rules = state.rules.map((other) => (other === existing ? rule : other));
    return { state: { ...state, rules }, body: { ApiAccessRule: formatRule(rule) } };
};

export const deleteApiAccessRule: Call<"DeleteApiAccessRule"> = (state, { ApiAccessRuleId }) => {
    const rule = findRule(state, ApiAccessRuleId);
    if (state.rules.length === 1) throw resourceErrors.lastRule();
    return { state: { ...state, rules: state.rules.filter((other) => other !== rule) }, body: {} };
};
