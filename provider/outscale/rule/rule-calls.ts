/** Reads, creates, updates and deletes OUTSCALE API access rules and CAs, without checking if that locks the caller out. */
import type { ApiAccessRule, Ca } from "../api/calls";
import { createOnce, type CallOptions, type OutscaleApi } from "../api/client";
import { deleteOnce } from "../api/exactly-once";
import { isSameApiRule, type DescribedCriteria } from "./rule-criteria";

export async function readRules(api: OutscaleApi, options?: CallOptions): Promise<readonly ApiAccessRule[]> {
    return (await api.call("ReadApiAccessRules", {}, options)).ApiAccessRules;
}

/** Creates a rule exactly once. If the response is lost, looks for a matching rule that is not in `existingRules`. */
export function createRule(
    api: OutscaleApi,
    criteria: DescribedCriteria,
    existingRules: readonly ApiAccessRule[],
): Promise<ApiAccessRule> {
    const isNewRule = (rule: ApiAccessRule): boolean =>
        isSameApiRule(rule, criteria) &&
        // Skip rules that belong to another resource in this process.
        !api.claimedIds.has(rule.ApiAccessRuleId) &&
        !existingRules.some((existing) => existing.ApiAccessRuleId === rule.ApiAccessRuleId);
    return createOnce({
        create: async () => (await api.call("CreateApiAccessRule", toFields(criteria))).ApiAccessRule,
        find: async () => (await readRules(api)).find(isNewRule),
    });
}

/** Sends every field, because the API clears the lists that are left out. */
export async function overwriteRule(api: OutscaleApi, id: string, rule: DescribedCriteria): Promise<void> {
    await api.call("UpdateApiAccessRule", { ApiAccessRuleId: id, ...toFields(rule) });
}

function toFields({ caIds, cns, ipRanges, description }: DescribedCriteria) {
    return { CaIds: caIds, Cns: cns, IpRanges: ipRanges, Description: description };
}

export function removeRule(api: OutscaleApi, id: string): Promise<void> {
    return deleteOnce({
        remove: () => api.call("DeleteApiAccessRule", { ApiAccessRuleId: id }),
        exists: async () => (await readRules(api)).some((rule) => rule.ApiAccessRuleId === id),
    });
}

export async function readCas(api: OutscaleApi, options?: CallOptions): Promise<readonly Ca[]> {
    return (await api.call("ReadCas", {}, options)).Cas;
}

export async function readCa(api: OutscaleApi, id: string, options?: CallOptions): Promise<Ca | undefined> {
    return (await readCas(api, options)).find(({ CaId }) => CaId === id);
}

export async function readCasByFingerprint(api: OutscaleApi, fingerprint: string): Promise<readonly Ca[]> {
    return (await api.call("ReadCas", { Filters: { CaFingerprints: [fingerprint] } })).Cas;
}

export function removeCa(api: OutscaleApi, id: string): Promise<void> {
    return deleteOnce({
        remove: () => api.call("DeleteCa", { CaId: id }),
        exists: async () => (await readCa(api, id)) !== undefined,
    });
}
