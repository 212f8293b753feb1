/** Summarises which callers OUTSCALE's API access rules admit, who depends on one rule, and which rules need no CA. */
import type { AccessReport, IdentityReport } from "../explain/report";
import { SECURE_MODE_EFFECT, SESSION_EFFECT } from "../../../provider/outscale/policy/trusted-session";
import { joinNamesTruncated } from "../../../provider/shared/text/join-names";

/** Returns the verdict to display: "in part" if the rules admit only some of the identity's addresses. */
export function formatVerdict({ verdict, by: admittingRuleIds }: IdentityReport): string {
    if (verdict === "sessionOnly") return "session only";
    return verdict === "refused" && admittingRuleIds.length > 0 ? "in part" : verdict;
}

export function isVerdictLabel(label: string): boolean {
    return ["admitted", "in part", "session only", "undetermined", "refused"].includes(label);
}

/** Returns the summary as [label, text] rows, and omits empty ones. */
export function buildSummaryRows(
    { identities, rules, policy }: AccessReport,
    formatRuleIds: (ids: readonly string[]) => string,
    maxNames: number,
): readonly (readonly string[])[] {
    const { requireTrustedEnv = false, secureMode = false } = policy ?? {};
    const isWaiving = requireTrustedEnv && (!secureMode || rules.some(({ caIds }) => caIds.length > 0));
    const sessionRows = [
        ...(isWaiving
            ? [
                  [
                      "no certificate",
                      `in the trusted session, ${SESSION_EFFECT}, from the addresses of any rule`,
                  ],
              ]
            : []),
        ...(secureMode ? [["secure mode", SECURE_MODE_EFFECT]] : []),
    ];
    if (identities.length === 0) return sessionRows;
    const listNamesWithVerdict = (verdict: string): readonly string[] =>
        identities.filter((identity) => formatVerdict(identity) === verdict).map(({ name }) => name);
    const dependentOnOneRule = new Set(
        rules.flatMap(({ without: lossesIfDeleted }) =>
            lossesIfDeleted.filter(({ effect }) => effect === "lockedOut").map(({ identity }) => identity),
        ),
    );
    const rulesWithoutCa = rules.filter(({ caIds }) => caIds.length === 0).map(({ id }) => id);
    const groups: readonly (readonly [label: string, names: readonly string[], suffix: string])[] = [
        ["admitted", listNamesWithVerdict("admitted"), ""],
        ["in part", listNamesWithVerdict("in part"), ", from some of their addresses only"],
        ["session only", listNamesWithVerdict("session only"), ", for calls that do not manage access"],
        ["undetermined", listNamesWithVerdict("undetermined"), ""],
        ["refused", listNamesWithVerdict("refused"), ""],
        ["on one rule", [...dependentOnOneRule], ", whom no other rule admits"],
    ];
    const rows = groups.flatMap(([label, names, suffix]) => {
        const text = `${names.length} of ${identities.length}: ${joinNamesTruncated(names, maxNames)}${suffix}`;
        return names.length === 0 ? [] : [[label, text]];
    });
    if (rulesWithoutCa.length === 0) return [...rows, ...sessionRows];
    const text = `${rulesWithoutCa.length} of ${rules.length} rules require no certificate: ${formatRuleIds(rulesWithoutCa)}`;
    return [...rows, ["no certificate", text], ...sessionRows];
}
