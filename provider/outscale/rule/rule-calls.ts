/** Reads, creates, updates and deletes OUTSCALE API access rules and CAs, without checking if that locks the caller out. */
import { ignoreIf, PortcullisError } from "../../shared/errors";
import type { ApiAccessRule, Ca } from "../api/calls";
import { createOnce, type CallOptions, type OutscaleApi } from "../api/client";
import { isRemovedCall, OutscaleError } from "../api/errors";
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
    }).catch((error: unknown) => explainRefusedRule(api, criteria, error));
}

/** Whether the secure mode allows a rule without a CA is not documented, so OUTSCALE is asked first. */
async function explainRefusedRule(
    api: OutscaleApi,
    { caIds }: DescribedCriteria,
    cause: unknown,
): Promise<never> {
    if (caIds.length > 0 || !(cause instanceof OutscaleError) || cause.apiCode !== "4118") throw cause;
    const answer = await api.call("ReadApiAccessPolicy", {}).catch(() => undefined);
    if (answer?.ApiAccessPolicy.RequireTrustedEnv !== true) throw cause;
    throw new PortcullisError({
        code: "ServiceError",
        problem: `The rule names no CA, and the account has a trusted session or the secure mode. ${cause.problem}`,
        remedy: "Turn that off in a deployment of its own, and add the rule in the next. This change was not made.",
        cause,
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

/** Returns undefined once OUTSCALE has removed the call. */
export async function readCasIfOffered(
    api: OutscaleApi,
    options?: CallOptions,
): Promise<readonly Ca[] | undefined> {
    return (await api.call("ReadCas", {}, options).catch(ignoreIf(isRemovedCall)))?.Cas;
}

/** Without the call, no CA can have changed. They are then those of the state, and whichever the rules name. */
export async function readCas(api: OutscaleApi, options?: CallOptions): Promise<readonly Ca[]> {
    const cas = await readCasIfOffered(api, options);
    if (cas !== undefined) return cas;
    const named = listNamedCas(await readRules(api, options));
    return [...api.storedCas.values(), ...named.filter(({ CaId }) => !api.storedCas.has(CaId))];
}

/** Lists the CAs of the rules without a call. Each has its id in place of its fingerprint. */
export function listNamedCas(rules: readonly ApiAccessRule[]): readonly Ca[] {
    const ids = new Set(rules.flatMap(({ CaIds }) => CaIds));
    return [...ids].map((CaId) => ({ CaId, CaFingerprint: CaId, Description: "" }));
}

export async function readCa(api: OutscaleApi, id: string, options?: CallOptions): Promise<Ca | undefined> {
    return (await readCas(api, options)).find(({ CaId }) => CaId === id);
}

export async function readCasByFingerprint(api: OutscaleApi, fingerprint: string): Promise<readonly Ca[]> {
    return (await api.call("ReadCas", { Filters: { CaFingerprints: [fingerprint] } })).Cas;
}

export function removeCa(api: OutscaleApi, id: string): Promise<void> {
    return deleteOnce({
        remove: () => api.call("DeleteCa", { CaId: id }).catch(ignoreIf(isRemovedCall)),
        exists: async () => (await readCa(api, id)) !== undefined,
    });
}
