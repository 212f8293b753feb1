/** Implements ApiAccessPlan ("the plan"), which checks an account's planned API access rules before any change. */
import { z } from "zod";
import { findChangedProperties } from "../../engine/changes";
import { readValidityPeriod } from "../../pki/x509/chain";
import { parseValidItems } from "../../engine/declarations";
import { readCondition } from "../../shared/access/gate";
import { checkInputs, hasUnknown } from "../../engine/inputs";
import { UNKNOWN, type CheckResult, type PlannedInputs, type ResourceType } from "../../engine/resource";
import { declaredRuleSchema, type DeclaredRule } from "./declared-rule";
import { PLAN_TOKEN } from "./plan-inputs";
import {
    toCheckFailures,
    formatAddressOnlyNote,
    findPlannedLockout,
    findProbeFailures,
    type RulesAndProbe,
} from "../lockout/planned-access";
import { clientCertificateSchema, protectionFields, type ProtectionInputs } from "../schemas";
import { markRefused } from "../certificates/admission";
import { describeEarlierAccess } from "../certificates/earlier-access";
import { storedPlanSchema, type StoredPlan } from "../upgrade-state";
import { toCertificateRule } from "../stored-access/certificates";
import { holderSchema, listHolders, listLeavers, type AccessSummary } from "./access-summary";
import { formatAccessTable } from "./access-table";
import { describeAccess, describeAuthorities, readPlannedRules, readStoredAccess } from "./planned-entries";

const schema = z.object({
    name: z.string().min(1).optional(),
    rules: z.array(declaredRuleSchema.omit({ ruleId: true })),
    protect: protectionFields.protect,
    clientCertificates: z.array(clientCertificateSchema).optional(),
    /** The people and machines that hold a client certificate. */
    holders: z.array(holderSchema).optional(),
    /** Descriptions of the callers who lose (`closes`) or keep (`stays`) access through the default rules. */
    closes: z.array(z.string()).optional(),
    stays: z.array(z.string()).optional(),
});
export type CheckedPlan = PlannedInputs<z.output<typeof schema>>;

/** The stored inputs. A plan with `clientCertificates` stores only those and the summary of who has access. */
export interface ApiAccessPlanInputs extends Partial<AccessSummary> {
    /** The name by which other resources refer to this plan. */
    readonly name?: string | undefined;
    readonly rules?: DeclaredRule[] | undefined;
    readonly protect?: ProtectionInputs["protect"] | undefined;
    /** The certificates that resources which refer to this plan may present. */
    readonly clientCertificates?: ProtectionInputs["clientCertificates"] | undefined;
}

export interface ApiAccessPlanState extends ApiAccessPlanInputs {
    /** Certificates of earlier deployments: after a failed update, the account may admit only these. */
    readonly formerCertificates?: ProtectionInputs["clientCertificates"] | undefined;
}

/** Enough for two failed deployments that each replace Pulumi's client certificate. */
const MAX_FORMER_CERTIFICATES = 4;

/**
 * The plan creates nothing, but if its check fails, no dependent resource starts. The plan's state may come from a
 * failed deployment, so checking the last deployment's certificates is left to the ApiAccessProof resource.
 *
 * A plan with `clientCertificates` supplies those certificates and `protect` to all resources that refer to it
 * (docs/adr/0022). Its state then holds only the certificates and the access summary. A refresh needs the certificates,
 * and the next preview compares with the summary.
 */
export const apiAccessPlan: ResourceType<ApiAccessPlanInputs, ApiAccessPlanState, unknown> = {
    token: PLAN_TOKEN,
    schema,

    check(inputs, now, oldInputs) {
        const { inputs: planned, failures } = validatePlan(inputs, now);
        const { clientCertificates, closes: _closes, stays: _stays, ...rest } = planned;
        if (clientCertificates === undefined) return { inputs: rest, failures };
        // Invalid inputs may contain unreadable certificates, so do not summarize them.
        if (failures.length > 0) return { inputs: rest, failures, declaredInputs: planned };
        // A plan without certificates stores its `holders`, but no rows to compare with.
        const before = "opens" in Object(oldInputs) ? storedPlanSchema.parse(oldInputs) : null;
        const { table, opens } = describeChange(planned, before, now);
        const operatorNote = table && formatOperatorNote(planned, now);
        const note = joinNotes(table, operatorNote, formatEmptyProtectNote(planned, oldInputs));
        const summary = buildStoredSummary(planned, before, inputs, opens);
        return { inputs: { clientCertificates, ...summary }, failures, declaredInputs: planned, note };
    },

    diff: (state, inputs) => ({
        changed: findChangedProperties(state, inputs, ["rules", "protect", "clientCertificates"]),
        replaces: [],
    }),

    create: (inputs) => Promise.resolve({ id: "plan", state: inputs }),
    read: (id, state) => Promise.resolve({ id, state }),
    update(_id, { clientCertificates: previous = [], formerCertificates = [] }, inputs) {
        const currentPems = new Set(inputs.clientCertificates?.map(({ certificatePem }) => certificatePem));
        const former = [...previous, ...formerCertificates]
            .filter(({ certificatePem }) => !currentPems.has(certificatePem))
            .slice(0, MAX_FORMER_CERTIFICATES);
        const keepsFormer = inputs.clientCertificates !== undefined && former.length > 0;
        return Promise.resolve(keepsFormer ? { ...inputs, formerCertificates: former } : inputs);
    },
    delete: () => Promise.resolve(),
};

/**
 * Checks that the rules admit every caller in `protect`, and the first certificate that Pulumi presents.
 * @param protectedByDefault AccountMfa's clients, if its program has no `protect`
 */
export function validatePlan(
    inputs: unknown,
    now: Date,
    protectedByDefault?: readonly string[],
): CheckResult<z.output<typeof schema>> {
    return checkInputs(schema, inputs, (planned) => {
        const wording = { assurance: "Nothing was changed.", protectedByDefault };
        const failures = toCheckFailures(findPlannedLockout(planned, {}, now, wording));
        return failures.length > 0 ? failures : findProbeFailures(getRulesAndProbe(planned), now);
    });
}

/** Returns the table of who gains and loses access, and the rows to store for the next one. */
function describeChange(
    planned: CheckedPlan,
    stored: StoredPlan | null,
    now: Date,
): { readonly table: string | undefined; readonly opens: AccessSummary["opens"] } {
    const { rules, pems } = readPlannedRules(planned.rules);
    const authorities = describeAuthorities(pems);
    const accepting = rules.map((rule) => toCertificateRule(rule, authorities));
    const list = markRefused(listHolders(summarizeHolders(planned, stored, now), pems), accepting);
    const [closes, stays] = [asArray(planned.closes).map(String), asArray(planned.stays).map(String)];
    const after = describeAccess(
        rules,
        authorities,
        list.filter(({ status }) => status === "current"),
        stays,
    );
    const before = stored
        ? readStoredAccess(stored, authorities, after)
        : describeAccess([], authorities, [], [...closes, ...stays]);
    const earlier = describeEarlierAccess({ list, rules: accepting, departed: [] }, [], "plain", now);
    const opens = after.entries.map(({ who, how, conditions: { authority } }) => ({
        who,
        how,
        ...(authority && { authority: readCondition(authority) }),
    }));
    return { table: formatAccessTable({ before, after, earlier }), opens };
}

function summarizeHolders(
    planned: CheckedPlan,
    before: AccessSummary | null,
    now: Date,
): Omit<AccessSummary, "opens"> {
    const names = [...describeAuthorities(readPlannedRules(planned.rules).pems)].map(
        ([id, { name }]) => [id, name] as const,
    );
    const current = {
        authorities: Object.fromEntries(names),
        holders: [...parseValidItems(holderSchema, planned.holders)],
    };
    return { ...current, left: listLeavers(before, current, now) };
}

/**
 * Builds the access summary to store. It must not differ from a saved preview (`--save-plan`), so it is unknown if any
 * source is unknown, and it ignores the clock. `rawInputs` is needed because validation drops unknown holder fields.
 */
export function buildStoredSummary(
    planned: CheckedPlan,
    before: AccessSummary | null,
    rawInputs: unknown,
    opens: AccessSummary["opens"] = [],
): PlannedInputs<AccessSummary> {
    const { holders } = z.object({ holders: z.unknown().optional() }).parse(rawInputs);
    const managedRules = asArray(planned.rules).filter((rule) => !isKeptDefaultRule(rule));
    if (planned.rules === UNKNOWN || hasUnknown([managedRules, holders, planned.stays]))
        // `opens` lists who is admitted. `left` lists removed holders whose certificates have not expired.
        return { opens: UNKNOWN, holders: UNKNOWN, left: UNKNOWN, authorities: UNKNOWN };
    // In place of the clock, use the start of the newest authority's validity, which is certainly in the past.
    const pems = readPlannedRules(managedRules).pems;
    const startTimes = pems.map((pem) => readValidityPeriod(pem).notBefore.getTime());
    return { opens, ...summarizeHolders(planned, before, new Date(Math.max(0, ...startTimes))) };
}

export function joinNotes(...notes: readonly (string | undefined)[]): string | undefined {
    const definedNotes = notes.filter((note) => note !== undefined);
    return definedNotes.length === 0 ? undefined : definedNotes.join("\n");
}

export function formatOperatorNote(planned: CheckedPlan, now: Date): string | undefined {
    return formatAddressOnlyNote(getRulesAndProbe(planned), now);
}

/** Returns the rules and the probe: the first client certificate, with which Pulumi tests its access. */
function getRulesAndProbe({ rules, clientCertificates }: CheckedPlan): RulesAndProbe {
    const [probe] = asArray(clientCertificates);
    return { rules, probe: typeof probe === "object" && probe !== null ? probe : undefined };
}

/** Warns, before the first deployment, that deleting a default rule will be refused because `protect` is empty. */
export function formatEmptyProtectNote(plan: CheckedPlan, oldInputs: unknown): string | undefined {
    const isNew = Object.keys(oldInputs ?? {}).length === 0;
    const isProtectEmpty = Array.isArray(plan.protect) && plan.protect.length === 0;
    if (!isNew || !isProtectEmpty || asArray(plan.closes).length === 0) return undefined;
    return "`protect` is empty: `pulumi up` will refuse to restrict an account that is open to everybody.";
}

export function asArray(value: unknown): readonly unknown[] {
    return Array.isArray(value) ? (value as readonly unknown[]) : [];
}

type PlannedRule = Partial<PlannedInputs<DeclaredRule>>;

/** A kept default rule has unknown criteria in a first preview, so the summary describes it with `stays` instead. */
function isKeptDefaultRule(rule: unknown): boolean {
    return (rule as PlannedRule).isKept === true;
}
