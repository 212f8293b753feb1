/**
 * Upgrades what any release has stored of an OUTSCALE account to one shape (docs/adr/0022). `null` stands for what a
 * release never recorded, and the rest of the state cannot supply.
 */
import { z } from "zod";
import { isSameJson } from "../engine/changes";
import { listedCertificateSchema, type CertificateList } from "../pki/clients/history";
import { BY_KEY_ALONE, EVERYBODY } from "../shared/access/table";
import { ANY_IPV4 } from "../shared/ranges";
import { optionalExpiration } from "./dates";
import { accessSummarySchema, listHolders, type AccessSummary } from "./plan/access-summary";
import {
    describeAuthorities,
    describeMissingAuthority,
    readPlannedRules,
    toDefaultRule,
    type Authorities,
    type ComparedRule,
    type PlannedRules,
} from "./plan/planned-rules";
import { accountRecordSchema, ownedKeySchema } from "./policy/account-record";
import { isSameSet } from "./rule/rule-equality";

type Properties = Readonly<Record<string, unknown>>;

const finalProofSchema = z.looseObject({
    rules: z.array(z.looseObject({ name: z.string() })),
    protect: z.array(z.looseObject({ name: z.string() })),
    certificates: z.record(z.string(), z.string()).optional(),
    clientCertificates: z.array(z.looseObject({ certificatePem: z.string() })).default([]),
    restores: z.unknown().default([]),
});

/**
 * Upgrades AccountMfa's saved outputs. Before 0.3.0, only the final proof's state described the last deployment, and
 * only its certificate showed the operator.
 */
export function upgradeSavedOutputs(
    saved: Properties,
    children: readonly { readonly suffix: string; readonly outputs: Properties }[],
): Properties {
    if (typeof saved.lastDeployment === "object" && saved.lastDeployment !== null) return saved;
    const proof = finalProofSchema.safeParse(
        children.find(({ suffix }) => suffix === "settled")?.outputs,
    ).data;
    if (proof === undefined) return saved;
    const { protect, certificates = {}, clientCertificates, restores } = proof;
    const presented = clientCertificates[0]?.certificatePem.trim();
    const operator = [
        ...children
            .filter(({ suffix }) => suffix.startsWith("client-"))
            .map(({ suffix, outputs: client }) => [suffix.slice("client-".length), client.certificatePem]),
        ...protect.map(({ name, certificatePem: pem }) => [name, certificates[String(pem)] ?? pem]),
    ].find(([, pem]) => String(pem).trim() === presented)?.[0];
    // 0.1.0 did not mark the default rules that stay.
    const rules = proof.rules.map((rule) =>
        ["default-rule", "cockpit-rule"].includes(rule.name) ? { ...rule, isKept: true } : rule,
    );
    const lastDeployment = { rules, protect, certificates, clientCertificates, restores, operator };
    return { ...saved, lastDeployment };
}

const listSchema = z.array(listedCertificateSchema).optional();
const { shape } = accessSummarySchema;
const planSchema = z.object({
    holders: shape.holders.optional(),
    left: shape.left.catch([]),
    authorities: shape.authorities.catch({}),
    onlyClients: z.boolean().nullable().catch(null),
    certificateList: listSchema,
    secretSummary: z.object({ certificateList: listSchema }).optional().catch(undefined),
    refusedSince: z.record(z.string(), z.string()).catch({}),
});

export interface StoredPlan extends AccessSummary {
    /** Before 0.4.0, and in a plan outside AccountMfa, only `holders` and `left` describe the certificates. */
    readonly certificateList: CertificateList | null;
    /** When the rules stopped accepting each refused certificate, by serial number. */
    readonly refusedSince: Readonly<Record<string, string>>;
    /** Null for as long as the rules are those of 0.2.0 or earlier, which admit any common name by default. */
    readonly onlyClients: boolean | null;
}

/** Upgrades an ApiAccessPlan's inputs or state. One of 0.1.0 has no summary, and becomes null like a new one. */
export const storedPlanSchema = planSchema.transform((plan): StoredPlan | null => {
    const { holders, secretSummary, ...rest } = plan;
    if (holders === undefined) return null;
    const certificateList = secretSummary?.certificateList ?? plan.certificateList ?? null;
    return { ...rest, holders, certificateList };
});

const rowsSchema = z.array(z.object({ who: z.string(), how: z.string(), authority: z.string().optional() }));
const planRulesSchema = z.object({
    rules: z.unknown().optional(),
    stays: z.array(z.string()).catch([]),
    opens: rowsSchema.catch([]),
});

/** Reads the rules that a plan outside AccountMfa has stored, and their CAs. Up to 0.6.0, it stored a table's rows. */
export function readPlanRules(
    oldInputs: unknown,
    plan: StoredPlan,
    planned: PlannedRules,
): { readonly rules: readonly ComparedRule[]; readonly authorities: Authorities } {
    const { rules: declared, stays, opens } = planRulesSchema.parse(oldInputs);
    if (declared === undefined) return convertRows(opens, plan, planned);
    const { rules, pems } = readPlannedRules(declared);
    return { rules: [...rules, ...stays.map(toDefaultRule)], authorities: describeAuthorities(pems) };
}

/** Turns each row into a rule. A row of 0.6.0 has the key of its CA. An earlier one is for any CA of the plan. */
function convertRows(rows: z.output<typeof rowsSchema>, plan: StoredPlan, planned: PlannedRules) {
    const current = describeAuthorities(planned.pems);
    const keys = new Set(rows.flatMap(({ authority }) => authority ?? []));
    // Only its name shows that a planned CA is the renewal of a stored one, unless the rows have keys.
    const findRenewal = (name: string) =>
        [...current.values()].find((each) => each.name === name && (keys.size === 0 || keys.has(each.key)));
    const authorities = new Map(
        Object.entries(plan.authorities).map(([id, name]) => [
            id,
            current.get(id) ?? findRenewal(name) ?? describeMissingAuthority(id, name),
        ]),
    );
    const findCaIds = (key: string | undefined): readonly string[] => {
        const own = [...authorities].filter(([, each]) => key === undefined || each.key === key);
        const missing = [...authorities].filter(([id, each]) => each.key === id);
        return (own.length > 0 ? own : missing).map(([id]) => id);
    };
    const names = new Map(plan.holders.map(({ name, commonName }) => [name, commonName]));
    const rules = rows.map(({ who, how, authority }): ComparedRule => {
        if (how === BY_KEY_ALONE) return toDefaultRule(who);
        if (how.startsWith(BY_KEY_ALONE)) {
            const name = how.slice(`${BY_KEY_ALONE} (`.length, -1);
            return { name, caIds: [], cns: [], ipRanges: [who === EVERYBODY ? ANY_IPV4 : who] };
        }
        const from = how.slice(how.lastIndexOf(", from ") + ", from ".length);
        const isHolder = how.startsWith("with their");
        const cns = isHolder ? [names.get(who) ?? who] : who === "anyone" ? [] : [who];
        return {
            name: who,
            caIds: findCaIds(authority),
            cns,
            ipRanges: from === "anywhere" ? [] : from.split(", "),
        };
    });
    // Before 0.6.0, a rule for any common name had only its holders' rows. If a planned one agrees with those, it was there.
    const hadRows = ({ cns, ipRanges }: ComparedRule): boolean =>
        cns.length === 0 &&
        [...names.values()].every((name) =>
            rules.some((rule) => rule.cns.includes(name) && isSameSet(rule.ipRanges, ipRanges)),
        );
    const assumed = (keys.size > 0 ? [] : planned.rules.filter(hadRows)).map((rule) => ({
        ...rule,
        caIds: [...authorities].flatMap(([id, { key }]) =>
            rule.caIds.some((caId) => current.get(caId)?.key === key) ? id : [],
        ),
    }));
    return { rules: [...rules, ...assumed.filter(({ caIds }) => caIds.length > 0)], authorities };
}

/** @param authorityPems the possible issuers, which `holders` names only by their fingerprints */
export function readPlanList(plan: StoredPlan, authorityPems: readonly string[]): CertificateList {
    return plan.certificateList ?? listHolders(plan, authorityPems);
}

/** Checks whether a plan without a list of certificates needs none: its `holders` say all that the list would. */
export function isListImplied({ holders = [] }: Partial<AccessSummary>, list: CertificateList): boolean {
    const stored = holders.map(({ name, until = "" }) => `${name} ${until} current`);
    const listed = list.map(({ holder, notAfter, status }) => `${holder} ${notAfter} ${status}`);
    return isSameJson(stored.sort(), listed.sort());
}

/** Upgrades a KeyAudit's state. Without `keys`, they are those that it found, with its changes. */
export const storedAuditSchema = z
    .object({
        found: accountRecordSchema,
        keys: z.array(ownedKeySchema).optional(),
        record: z.unknown().optional(),
        dates: z.record(z.string(), z.string()).default({}),
        remove: z.array(z.string()).catch([]),
    })
    .transform(({ found, keys, record, dates, remove }) => ({
        record,
        remove,
        keys:
            keys ??
            found.keys
                .filter(({ accessKeyId }) => !remove.includes(accessKeyId))
                .map((key) => ({ ...key, ...optionalExpiration(dates[key.accessKeyId]) })),
    }));
