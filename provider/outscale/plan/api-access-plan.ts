/** Implements ApiAccessPlan ("the plan"), which checks an account's planned API access rules before any change. */
import { z } from "zod";
import { findChangedProperties } from "../../engine/changes";
import { hasExpired, type CertificateList } from "../../pki/clients/history";
import { readValidityPeriod } from "../../pki/x509/chain";
import { parseValidItems } from "../../engine/declarations";
import type { AccessResult, Message } from "../../shared/access/result";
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
import { markRefused, toCertificateRule } from "../certificates/admission";
import { readPlanRules, storedPlanSchema, type StoredPlan } from "../upgrade-state";
import { holderSchema, listHolders, listLeavers, type AccessSummary } from "./access-summary";
import { compareAccess } from "./access-table";
import {
    describeAuthorities,
    listUnknownHolders,
    readPlannedRules,
    toDefaultRule,
    type Authorities,
    type ComparedRule,
} from "./planned-rules";
import { nameArgument } from "../../shared/text/naming";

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

/** The stored inputs. A plan with `clientCertificates` stores only those, and what the next table compares with. */
export interface ApiAccessPlanInputs extends Partial<AccessSummary> {
    /** The name by which other resources refer to this plan. */
    readonly name?: string | undefined;
    readonly rules?: DeclaredRule[] | undefined;
    readonly stays?: string[] | undefined;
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
 * (docs/adr/0022). Its state then holds only the certificates, which a refresh needs, and the rules and holders, with
 * which the next preview compares.
 */
export const apiAccessPlan: ResourceType<ApiAccessPlanInputs, ApiAccessPlanState, unknown> = {
    token: PLAN_TOKEN,
    schema,

    check: checkDeclaredPlan,

    diff: (state, inputs) => ({
        // With certificates, the rules are only stored for the next table, which reads the last inputs.
        changed: findChangedProperties(state, inputs, [
            ...(inputs.clientCertificates === undefined ? (["rules"] as const) : []),
            "protect",
            "clientCertificates",
        ]),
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

export function checkDeclaredPlan(
    inputs: unknown,
    now: Date,
    oldInputs: unknown,
): CheckResult<ApiAccessPlanInputs> & { readonly note?: readonly Message[] } {
    const { inputs: planned, failures } = validatePlan(inputs, now);
    const { clientCertificates, closes: _closes, stays, ...rest } = planned;
    if (clientCertificates === undefined) return { inputs: rest, failures };
    // Invalid inputs may contain unreadable certificates, so do not summarize them.
    if (failures.length > 0) return { inputs: rest, failures, declaredInputs: planned };
    // A plan without certificates stores its `holders`, but has printed no table to compare with.
    const stored = "left" in Object(oldInputs) ? storedPlanSchema.parse(oldInputs) : null;
    const last = stored && {
        ...stored,
        deployed: readPlanRules(oldInputs, stored, readPlannedRules(planned.rules)),
    };
    const table = describeChange(planned, last, inputs, now);
    const notes = [
        table,
        table && formatOperatorNote(planned, now),
        formatEmptyProtectNote(planned, oldInputs),
    ];
    return {
        inputs: {
            clientCertificates,
            rules: planned.rules,
            stays,
            ...buildStoredSummary(planned, last, inputs),
        },
        failures,
        declaredInputs: planned,
        note: notes.filter((note) => note !== undefined),
    };
}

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

/** What the last deployment stored. */
type LastPlan = StoredPlan & { readonly deployed: ReturnType<typeof readPlanRules> };

function describeChange(
    planned: CheckedPlan,
    last: LastPlan | null,
    rawInputs: unknown,
    now: Date,
): AccessResult | undefined {
    const { rules, kept, pems } = readPlannedRules(planned.rules);
    const authorities: Authorities = new Map([
        ...(last?.deployed.authorities ?? []),
        ...describeAuthorities(pems),
    ]);
    const toDefaultRules = (callers: unknown): readonly ComparedRule[] =>
        parseValidItems(z.string(), callers).map(toDefaultRule);
    const list = (summary: AccessSummary | null): CertificateList =>
        (summary ? listHolders(summary, []) : [])
            .filter((item) => item.status === "current" || !hasExpired(item, now))
            .map((item) =>
                item.issuer === undefined
                    ? item
                    : { ...item, issuer: authorities.get(item.issuer)?.id ?? item.issuer },
            );
    const { holders } = rawSchema.parse(rawInputs);
    const summary = summarizeHolders(planned, last, now);
    const accepting = rules.map((rule) => toCertificateRule(rule, authorities));
    return compareAccess({
        before: {
            rules: last?.deployed.rules ?? [planned.closes, planned.stays].flatMap(toDefaultRules),
            list: list(last),
        },
        after: {
            rules: [...rules, ...toDefaultRules(planned.stays)],
            // A holder who is not known yet may be one of those who seem to leave.
            list: markRefused(list(holders === UNKNOWN ? last : summary), accepting),
        },
        // `stays` describes those whom a kept rule admits by their address.
        others: kept.map((rule) => ({
            ...rule,
            description: rule.name,
            isKnown: true,
            isDefault: rule.caIds.length === 0,
        })),
        authorities,
        kind: "plain",
        unknown: [
            ...listUnknownHolders(holders),
            ...(hasUnknown([planned.stays, planned.closes]) ? ["whom the default rules admit"] : []),
        ],
        now,
    });
}

function summarizeHolders(planned: CheckedPlan, last: LastPlan | null, now: Date): AccessSummary {
    const authorities = [...describeAuthorities(readPlannedRules(planned.rules).pems)];
    const holders = [...parseValidItems(holderSchema, planned.holders)];
    const findRenewal = (fingerprint: string): string | undefined =>
        authorities.find(([, { key }]) => key === last?.deployed.authorities.get(fingerprint)?.key)?.[0];
    return {
        authorities: Object.fromEntries(authorities.map(([id, { name }]) => [id, name])),
        holders,
        left: listLeavers(last, holders, findRenewal, now),
    };
}

const rawSchema = z.object({ holders: z.unknown().optional() });

/**
 * Builds the access summary to store. It must not differ from a saved preview (`--save-plan`), so it is unknown if any
 * source is unknown, and it ignores the clock. `rawInputs` is needed because validation drops unknown holder fields.
 */
export function buildStoredSummary(
    planned: CheckedPlan,
    last: LastPlan | null,
    rawInputs: unknown,
): PlannedInputs<AccessSummary> {
    const { holders } = rawSchema.parse(rawInputs);
    const { rules, kept, pems } = readPlannedRules(planned.rules);
    const managedRules = asArray(planned.rules).filter((rule) => !isKeptDefaultRule(rule));
    const hasUnknownCa = [...rules, ...kept].some(({ caIds }) => caIds.includes(""));
    if (planned.rules === UNKNOWN || hasUnknownCa || hasUnknown([managedRules, holders]))
        // `left` lists removed holders whose certificates have not expired.
        return { holders: UNKNOWN, left: UNKNOWN, authorities: UNKNOWN };
    // In place of the clock, use the start of the newest authority's validity, which is certainly in the past.
    const startTimes = pems.map((pem) => readValidityPeriod(pem).notBefore.getTime());
    return summarizeHolders(planned, last, new Date(Math.max(0, ...startTimes)));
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
    return `${nameArgument("protect")} is empty: \`pulumi up\` will refuse to restrict an account that is open to everybody.`;
}

export function asArray(value: unknown): readonly unknown[] {
    return Array.isArray(value) ? (value as readonly unknown[]) : [];
}

/** A kept default rule has unknown addresses in a first preview, which the summary does not need. */
function isKeptDefaultRule(rule: unknown): boolean {
    return (rule as Partial<PlannedInputs<DeclaredRule>>).isKept === true;
}
