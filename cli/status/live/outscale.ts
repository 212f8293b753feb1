/** Compares the access rules, CAs and access policy of a live OUTSCALE account with a stack's state. */
import { z } from "zod";
import { parseResourceName, type ExportedResource } from "../../../provider/engine/exported-state";
import { createOutscaleApi, type OutscaleApi } from "../../../provider/outscale/api/client";
import { isPermissionDenied } from "../../../provider/outscale/api/errors";
import { extractAccountEvidence } from "../../../provider/outscale/binding/evidence";
import { isRealAccountId } from "../../../provider/outscale/binding/verify-account";
import type { ApiRule } from "../../../provider/outscale/lockout/account-access";
import { hasSameRanges } from "../../../provider/outscale/rule/rule-equality";
import { resolveAccountSettings } from "../../outscale/access/account-settings";
import { readState } from "../../outscale/explain/read-state";
import { groupBy } from "../group-by";
import { filterByType, parseAll } from "./deployed";
import { describeSetChange, otherTargetError, REFRESH_REMEDY, toDriftVerdict } from "./probe";
import type { Probe, ProbeContext, Verdict } from "./probe";

const knownRulesSchema = z.object({ knownRules: z.array(z.string()).default([]) });

/** Returns a probe for each account in which the stack has rules. Each provider resource leads to one account. */
export function listOutscaleProbes(resources: readonly ExportedResource[]): readonly Probe[] {
    const outscaleResources = resources.filter(({ type }) => /[:/]outscale:/.test(type));
    return [...groupBy(outscaleResources, ({ provider = "" }) => provider).values()].flatMap((group) => {
        const [rule] = filterByType(group, "outscale:ApiAccessRule");
        if (rule === undefined) return [];
        const { parent = "", name } = rule;
        return {
            component: parent.includes("portcullis:") ? parseResourceName(parent) : name,
            topic: "drift",
            subject: "the access rules at OUTSCALE",
            run: (context) => checkAccount(group, context),
        };
    });
}

async function checkAccount(
    resources: readonly ExportedResource[],
    { outscale, timeoutMs }: ProbeContext,
): Promise<Verdict> {
    const { rules, cas, policy } = readState({ resources, interrupted: [] }, "the state").snapshot;
    const settings = await resolveAccountSettings(
        outscale,
        resources.map(({ outputs }) => outputs),
    );
    const api = createOutscaleApi(settings, { timeoutMs, retry: { retries: 1 } });
    const { ApiAccessRules: liveRules } = await api.call("ReadApiAccessRules", {});
    await assertStackAccount(api, resources, liveRules);
    const liveCas = cas.length === 0 ? [] : (await api.call("ReadCas", {})).Cas;
    const livePolicy = policy && (await api.call("ReadApiAccessPolicy", {})).ApiAccessPolicy;
    const knownIds = new Set([
        ...rules.map(({ ApiAccessRuleId }) => ApiAccessRuleId),
        ...resources.flatMap(({ outputs }) => knownRulesSchema.safeParse(outputs).data?.knownRules ?? []),
    ]);
    const otherRules = liveRules.filter(({ ApiAccessRuleId }) => !knownIds.has(ApiAccessRuleId));
    // Without a plan, the stack does not claim to have all rules of the account.
    const undeclared =
        parseAll(resources, "outscale:ApiAccessPlan", z.object({})).length > 0 ? otherRules : [];
    const differences = [
        ...rules.flatMap((rule) => compareRule(rule, liveRules)),
        ...undeclared.map(
            (rule) =>
                `The rule ${rule.ApiAccessRuleId} (${listCriteria(rule).join(", ")}) is not in the program.`,
        ),
        ...cas
            .filter(({ CaId }) => !liveCas.some((live) => live.CaId === CaId))
            .map(({ CaId }) => `The CA ${CaId} was deleted.`),
        ...(policy?.RequireTrustedEnv === livePolicy?.RequireTrustedEnv
            ? []
            : [`The trusted session was turned ${livePolicy?.RequireTrustedEnv === true ? "on" : "off"}.`]),
    ];
    const remedies = [
        ...(differences.length > undeclared.length ? [REFRESH_REMEDY] : []),
        ...(undeclared.length > 0 ? ["Delete a rule that you do not want, or add it to `knownRules`."] : []),
    ];
    const note = otherRules.length === 0 ? "" : ` The account has ${otherRules.length} more.`;
    return toDriftVerdict(differences, `The access rules are as deployed.${note}`, remedies.join(" "));
}

/** Recognises the account by its id, or else by a rule or CA of the stack: old states and some keys lack the id. */
async function assertStackAccount(
    api: OutscaleApi,
    resources: readonly ExportedResource[],
    liveRules: readonly ApiRule[],
): Promise<void> {
    const evidence = resources.map(({ outputs }) => extractAccountEvidence(outputs));
    const objectIds = new Set(evidence.flatMap((entry) => entry.objectIds));
    if (liveRules.some((rule) => [rule.ApiAccessRuleId, ...rule.CaIds].some((id) => objectIds.has(id))))
        return;
    const stackId = evidence.map(({ accountId }) => accountId).find(isRealAccountId);
    const response = await api.call("ReadAccounts", {}).catch((error: unknown) => {
        if (!isPermissionDenied(error)) throw error;
    });
    const liveId = response?.Accounts[0]?.AccountId;
    if (stackId !== undefined && stackId === liveId) return;
    throw otherTargetError(
        stackId === undefined || liveId === undefined
            ? `The account of the access key ${api.accessKeyId} has none of this stack's rules, and may be another account.`
            : `The stack belongs to the account ${stackId}, but the credentials are those of ${liveId}.`,
        "Use the credentials of the stack's account.",
    );
}

function compareRule(rule: ApiRule, liveRules: readonly ApiRule[]): readonly string[] {
    const id = rule.ApiAccessRuleId;
    const live = liveRules.find(({ ApiAccessRuleId }) => ApiAccessRuleId === id);
    if (live === undefined) return [`The rule ${id} (${listCriteria(rule).join(", ")}) was deleted.`];
    // The API may write the same range differently.
    const { IpRanges } = hasSameRanges(rule.IpRanges, live.IpRanges) ? rule : live;
    const change = describeSetChange(listCriteria(rule), listCriteria({ ...live, IpRanges }));
    return change === undefined ? [] : [`The rule ${id} ${change}.`];
}

function listCriteria({ IpRanges, CaIds, Cns }: ApiRule): readonly string[] {
    return [...IpRanges, ...CaIds, ...Cns.map((name) => `CN=${name}`)];
}
