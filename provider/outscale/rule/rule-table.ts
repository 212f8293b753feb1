/** Prints who gains and loses access by a rule that no plan lists. It needs no credentials. */
import type { UncheckedInputs } from "../../engine/resource";
import type { AccessResult } from "../../shared/access/result";
import { z } from "zod";
import { formatParagraph } from "../../shared/access/table";
import { joinNames } from "../../shared/text/join-names";
import type { ApiContext } from "../lockout/account-access";
import { compareAccess } from "../plan/access-table";
import { PLAN_TOKEN } from "../plan/plan-inputs";
import {
    describeMissingAuthority,
    listSchema,
    readPlannedRules,
    type ComparedRule,
} from "../plan/planned-rules";
import { isSameSet } from "./rule-equality";

const ruleSchema = z.object({
    description: z.string().catch(""),
    caIds: listSchema,
    cns: listSchema,
    ipRanges: listSchema,
});
const tableSchema = z.object({
    rules: z.unknown(),
    clientCertificates: z.unknown().refine((list) => list !== undefined),
});

/** Either side is empty if the rule does not exist then. */
export function describeRuleChange(
    last: object,
    planned: UncheckedInputs,
    { declared, now }: ApiContext,
): AccessResult | undefined {
    const read = (inputs: object): ComparedRule[] => {
        const { description, ...criteria } = ruleSchema.parse(inputs);
        return Object.keys(inputs).length === 0
            ? []
            : [{ ...criteria, name: description.replace(/^\S+\/\S+ /, "") }];
    };
    const [before, after] = [read(last), read(planned)];
    const listed = declared.listInputs(PLAN_TOKEN).flatMap((plan) => {
        const rules = tableSchema.safeParse(plan).data?.rules;
        return rules === undefined ? [] : readPlannedRules(rules).rules;
    });
    const isListed = (rule: ComparedRule): boolean =>
        listed.some(
            ({ caIds, cns, ipRanges }) =>
                caIds.length === rule.caIds.length &&
                isSameSet(cns, rule.cns) &&
                isSameSet(ipRanges, rule.ipRanges),
        );
    if (after.some(isListed)) return undefined;
    // With several providers, the state does not tell which rules are in this account.
    const { providers, singleRules = [] } = declared.accounts ?? {};
    const deployed = providers?.length === 1 ? singleRules.flatMap(read) : [];
    const caIds = [...before, ...after, ...deployed].flatMap((rule) => rule.caIds).filter((id) => id !== "");
    const compare = (former: readonly ComparedRule[]) =>
        compareAccess({
            before: { rules: former, list: [] },
            after: { rules: after, list: [] },
            others: [],
            authorities: new Map(caIds.map((id) => [id, describeMissingAuthority(id)])),
            kind: "plain",
            unknown: [],
            now: now(),
        });
    const table = compare(before);
    if (table === undefined) return undefined;
    const { rows: own = [] } = table;
    const rows = [
        ...own.filter(({ sign }) => sign === "-"),
        ...(compare([...before, ...deployed])?.rows ?? []).filter(({ sign }) => sign === "+"),
    ];
    const kept = own.every(({ sign }) => sign === "-") ? after.flatMap(({ ipRanges }) => ipRanges) : [];
    const notes = [
        ...(kept.length === 0 ? [] : [`The rule keeps ${joinNames(kept)}.`]),
        ...(rows.length < own.length
            ? [`"${after[0]?.name}" admits callers whom the stack's rules admit today.`]
            : []),
    ].flatMap((note) => formatParagraph(note));
    return { ...table, title: "the account, by this rule", rows, unchanged: 0, notes };
}
