/** Compares the access rules, CAs, policy and keys of a live OUTSCALE account with what a program has declared. */
import { z } from "zod";
import { parseResourceName, type ExportedResource } from "../../../provider/engine/state/exported-state";
import { listVisibleKeys } from "../../../provider/outscale/access-key/account-keys";
import { createOutscaleApi, type OutscaleApi } from "../../../provider/outscale/api/client";
import { isPermissionDenied } from "../../../provider/outscale/api/errors";
import { extractAccountEvidence } from "../../../provider/outscale/binding/evidence";
import { isRealAccountId } from "../../../provider/outscale/binding/verify-account";
import type { ApiRule } from "../../../provider/outscale/lockout/account-access";
import { readPolicy } from "../../../provider/outscale/policy/account-record";
import { toMaxExpirationSeconds } from "../../../provider/outscale/policy/inputs";
import {
    formatSessionEnding,
    SECURE_MODE_EFFECT,
    SESSION_EFFECT,
    type Policy,
} from "../../../provider/outscale/policy/trusted-session";
import { WITHOUT_CA_CALLS } from "../../../provider/outscale/api/remedies";
import { readCasIfOffered } from "../../../provider/outscale/rule/rule-calls";
import { hasSameRanges } from "../../../provider/outscale/rule/rule-equality";
import { resolveAccountSettings } from "../../outscale/access/account-settings";
import { readState } from "../../outscale/explain/read-state";
import { ignoreIf } from "../../../provider/shared/errors";
import { groupBy } from "../../../provider/shared/group-by";
import { filterByType, parseAll } from "./deployed";
import { compareKeys, listDeclaredKeys } from "./outscale-keys";
import { changed, describeSetChange, judgeObservations, type Observation } from "./drift";
import { otherTargetError, type Probe, type ProbeContext, type Verdict } from "./probe";

const knownRulesSchema = z.object({ knownRules: z.array(z.string()).default([]) });
const proofSchema = z.object({
    rules: z.array(
        z.object({ name: z.string(), ruleId: z.string().optional(), isKept: z.boolean().optional() }),
    ),
});
const policySchema = z.object({
    maxAccessKeyExpiration: z.string().optional(),
    requireTrustedEnv: z.boolean().default(false),
    secureMode: z.boolean().optional(),
    onlyRelax: z.boolean().default(false),
});

/** The outputs that a refresh overwrites with the account's values, by type, with the defaults of their inputs. */
const REFRESHED_OUTPUTS: Readonly<Record<string, object>> = {
    ApiAccessRule: { caIds: [], cns: [], ipRanges: [] },
    ApiAccessPolicy: { requireTrustedEnv: false, maxAccessKeyExpiration: undefined, secureMode: undefined },
    AccessKey: { state: "ACTIVE", expirationDate: undefined },
};

/** Returns the probes of each account. Each provider resource leads to one account. */
export function listOutscaleProbes(resources: readonly ExportedResource[]): readonly Probe[] {
    const outscaleResources = resources.filter(({ type }) => /[:/]outscale:/.test(type)).map(undoRefresh);
    return [...groupBy(outscaleResources, ({ provider = "" }) => provider).values()].flatMap((group) => {
        const find = (...types: string[]) =>
            types.flatMap((type) => filterByType(group, `outscale:${type}`))[0];
        // A refresh drops a rule that was deleted, but the proof still names it.
        const rule = find("ApiAccessRule", "ApiAccessProof");
        const access = rule ?? find("ApiAccessPolicy", "Ca");
        // Only a KeyAudit has `dates`.
        const key =
            find("AccessKey") ?? group.find(({ outputs }) => Object.keys(outputs.dates ?? {}).length > 0);
        const { parent = "", name = "" } = access ?? key ?? {};
        const component = parent.includes("portcullis:") ? parseResourceName(parent) : name;
        const toProbe = (subject: string, check: typeof checkKeys, mayBeDenied: boolean): Probe => ({
            component,
            topic: "drift",
            subject,
            run: (context) =>
                check(group, context, access !== undefined).catch((error: unknown) => {
                    if (!mayBeDenied || !isPermissionDenied(error)) throw error;
                    return {
                        state: "ok",
                        text: `Not compared: ${subject}.`,
                        unchecked: [`${subject}: ${error.call} is denied`],
                    };
                }),
        });
        return [
            ...(access === undefined
                ? []
                : [toProbe("the access rules at OUTSCALE", checkAccount, rule === undefined)]),
            ...(key === undefined ? [] : [toProbe("the access keys at OUTSCALE", checkKeys, true)]),
        ];
    });
}

function undoRefresh(resource: ExportedResource): ExportedResource {
    const { type, inputs = {}, outputs } = resource;
    if (Object.keys(inputs).length === 0) return resource;
    const defaults = Object.entries(REFRESHED_OUTPUTS[type.replace(/.*:/, "")] ?? {});
    const declared = defaults.map(
        ([name, value]: [string, unknown]) => [name, inputs[name] ?? value] as const,
    );
    return { ...resource, outputs: { ...outputs, ...Object.fromEntries(declared) } };
}

async function connect(
    resources: readonly ExportedResource[],
    { outscale, timeoutMs }: ProbeContext,
): Promise<OutscaleApi> {
    const states = resources.map(({ outputs }) => outputs);
    return createOutscaleApi(await resolveAccountSettings(outscale, states), {
        timeoutMs,
        retry: { retries: 1 },
    });
}

async function checkKeys(
    resources: readonly ExportedResource[],
    context: ProbeContext,
    hasAccountProbe: boolean,
): Promise<Verdict> {
    const declared = listDeclaredKeys(resources);
    const api = await connect(resources, context);
    const verdict = await compareKeys(api, declared, async () => {
        await assertStackAccount(api, resources, (await api.call("ReadApiAccessRules", {})).ApiAccessRules);
    });
    if (hasAccountProbe) return verdict;
    const policy = await readPolicy(api).catch(ignoreIf(isPermissionDenied));
    if (policy) return { ...verdict, modes: await readModes(api, resources, policy) };
    const unchecked = [...(verdict.unchecked ?? []), "the secure mode: ReadApiAccessPolicy is denied"];
    return { ...verdict, unchecked };
}

async function readModes(
    api: OutscaleApi,
    resources: readonly ExportedResource[],
    { requireTrustedEnv, secureMode = false }: Policy,
): Promise<Verdict["modes"]> {
    const visible = secureMode ? await listVisibleKeys(api).catch(ignoreIf(isPermissionDenied)) : undefined;
    const trust = (visible?.keys ?? []).map((key) => [key.accessKeyId, key.isTrusted === true] as const);
    const urns = resources.map(({ urn }) => urn);
    return [{ urns, requireTrustedEnv, secureMode, isTrusted: Object.fromEntries(trust) }];
}

async function checkAccount(resources: readonly ExportedResource[], context: ProbeContext): Promise<Verdict> {
    const { rules, cas } = readState({ resources, interrupted: [] }, "the state").snapshot;
    const policy = parseAll(resources, "outscale:ApiAccessPolicy", policySchema).find(
        ({ onlyRelax }) => !onlyRelax,
    );
    const proven = filterByType(resources, "outscale:ApiAccessProof")
        .filter(({ outputs }) => outputs.protectPrevious !== false)
        .map(({ outputs }) => proofSchema.safeParse(outputs).data?.rules);
    const api = await connect(resources, context);
    const { ApiAccessRules: liveRules } = await api.call("ReadApiAccessRules", {});
    await assertStackAccount(api, resources, liveRules);
    const liveCas = cas.length === 0 ? [] : await readCasIfOffered(api);
    // A trusted session waives the certificates that the stack's rules and CAs stand for, whoever has turned it on.
    const livePolicy = await readPolicy(api);
    const knownIds = new Set([
        ...rules.map(({ ApiAccessRuleId }) => ApiAccessRuleId),
        ...resources.flatMap(({ outputs }) => knownRulesSchema.safeParse(outputs).data?.knownRules ?? []),
    ]);
    const otherRules = liveRules.filter(({ ApiAccessRuleId }) => !knownIds.has(ApiAccessRuleId));
    // Without a plan, the stack does not claim to have all rules of the account.
    const hasPlan = filterByType(resources, "outscale:ApiAccessPlan").length > 0;
    const describeOther = (rule: ApiRule): Observation => {
        const subject = `The rule ${rule.ApiAccessRuleId} (${listCriteria(rule).join(", ")})`;
        // The update may have stopped because Pulumi needs it.
        if (context.replaced?.some(({ outputs }) => outputs.ruleId === rule.ApiAccessRuleId) === true)
            return changed(
                `${subject} was replaced, and is not deleted yet.`,
                "Run `pulumi up`, which deletes it if that is safe.",
            );
        const text = `${subject} is not in the program.`;
        const undo = `Run \`octl iaas api DeleteApiAccessRule --ApiAccessRuleId ${rule.ApiAccessRuleId}\`, or add the rule to \`knownRules\`.`;
        const usesOwnCa = cas.some(({ CaId }) => rule.CaIds.includes(CaId));
        return hasPlan || usesOwnCa ? { kind: "added", text, undo } : { kind: "beside", text };
    };
    const differences = [
        ...rules.flatMap((rule) => compareRule(rule, liveRules)),
        ...proven
            .flatMap((list) => list ?? [])
            .filter(({ ruleId, isKept }) => ruleId !== undefined && isKept !== true && !knownIds.has(ruleId))
            .filter(({ ruleId }) => !liveRules.some(({ ApiAccessRuleId }) => ApiAccessRuleId === ruleId))
            .map(({ name, ruleId = "" }) => `The rule ${ruleId} ("${name}") was deleted.`),
        ...cas
            .filter(({ CaId }) => liveCas?.some((live) => live.CaId === CaId) === false)
            .map(({ CaId }) => `The CA ${CaId} was deleted.`),
    ];
    const seen = [
        ...differences.map((text) => changed(text)),
        ...otherRules.map(describeOther),
        ...comparePolicy(
            policy,
            livePolicy,
            liveRules.some(({ CaIds }) => CaIds.length > 0),
        ),
    ];
    if (liveCas === undefined) seen.push(changed("The CAs cannot be compared.", WITHOUT_CA_CALLS));
    if (proven.includes(undefined))
        seen.push({ kind: "unchecked", text: "rules that a refresh found deleted: their list is encrypted" });
    const modes = await readModes(api, resources, livePolicy);
    return { ...judgeObservations(seen, "The access rules are as deployed."), modes };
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

function comparePolicy(
    declared: z.output<typeof policySchema> | undefined,
    live: Policy,
    hasCa: boolean,
): Observation[] {
    const seen: Observation[] = [];
    if (live.secureMode === true && declared?.secureMode !== true)
        seen.push(
            changed(
                `The secure mode was turned on: ${SECURE_MODE_EFFECT}.`,
                "Declare `secureMode: true` to keep it, or `secureMode: false` to turn it off.",
            ),
        );
    if (live.secureMode !== true && declared?.secureMode === true)
        seen.push(changed("The secure mode was turned off: untrusted access keys work again."));
    if (
        live.requireTrustedEnv &&
        declared?.requireTrustedEnv !== true &&
        (hasCa || live.secureMode !== true)
    ) {
        const text = `The trusted session was turned on: ${SESSION_EFFECT}.`;
        seen.push({ kind: "added", text, undo: `To turn it off, ${formatSessionEnding(live)}.` });
    }
    if (declared === undefined) return seen;
    if (declared.requireTrustedEnv && declared.secureMode !== true && !live.requireTrustedEnv)
        seen.push(changed("The trusted session was turned off."));
    const { maxAccessKeyExpiration: limit } = declared;
    if (limit !== undefined && live.maxAccessKeyExpirationSeconds !== toMaxExpirationSeconds(limit))
        seen.push(changed("The maximum lifetime of access keys was changed."));
    return seen;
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
