/** Lists the checks that can refuse AccountMfa's plan. None calls the API. */
import { z } from "zod";
import type { CheckFailure } from "../../engine/resource";
import type { ApiContext } from "../lockout/account-access";
import { findDocumentationFailures } from "../lockout/documentation-addresses";
import { asArray, validatePlan } from "../plan/api-access-plan";
import { matchesCriteria } from "../rule/recorded-rule";
import { checkAddresses, listAddressRules } from "./backup-checks";
import { checkRemovedHolders, checkUnlistedHolders, reviewEarlierCertificates } from "./holder-checks";
import { listAuthorityPems, type DeclaredPlan, type PlanFacts } from "./plan-facts";

type Failures = readonly CheckFailure[];

/** Only the first check that fails is reported, since the later ones may just follow from it. */
const CHECKS: readonly ((facts: PlanFacts) => Failures)[] = [
    ({ undeclaredSession }) => undeclaredSession,
    checkKeptRules,
    checkRemovedHolders,
    ({ ownAccess: { failure } }) => (failure === undefined ? [] : [failure]),
    (facts) => reviewEarlierCertificates(facts).failures,
    checkAddresses,
    ({ ownAddress }) => ownAddress,
    checkTrustedSession,
    ({ modeReview }) => modeReview.failures,
];

export function runChecks(facts: PlanFacts): Failures {
    return CHECKS.map((check) => check(facts)).find((failures) => failures.length > 0) ?? [];
}

/** Checks the program without the account: that its inputs are valid, and that its rules admit everyone in `protect`. */
export function checkProgram(plan: DeclaredPlan, context: ApiContext): Failures {
    const { inputs, hints, failures } = plan;
    const lacksAuthority = listAuthorityPems(inputs.rules).some((pem) => pem === null || pem === undefined);
    const reason =
        "This run leaves out the new CA generation, which the rules need. Run `pulumi up` without `--target` and `--exclude`.";
    if (context.declared.isDeployment && hints.isMade && lacksAuthority)
        return [{ property: "authority", reason }];
    return [
        ...listAddressRules(plan).flatMap(({ argument, ranges }) =>
            findDocumentationFailures(argument, ranges, context),
        ),
        ...checkUnlistedHolders(plan),
        ...failures,
    ];
}

/** Repeats the check of `protect` for a default rule that is newly kept: a preview knows it only from the account. */
function checkKeptRules({ checked, hints, live, oldInputs, now, protectedByDefault }: PlanFacts): Failures {
    const unknownRule = z.object({ name: z.string(), ipRanges: z.symbol() });
    const rules = asArray(checked.rules).map((rule) => {
        const name = unknownRule.safeParse(rule).data?.name;
        const criteria = hints.defaultRules.find((each) => each.name === name)?.criteria;
        if (criteria === undefined || live === undefined) return rule;
        const found = live.rules.find((each) => matchesCriteria(each, criteria));
        // An earlier deployment may have deleted the rule, which this one would restore.
        return found || Object.keys(oldInputs).length === 0 ? { name, ipRanges: found?.IpRanges } : rule;
    });
    const isSame = rules.every((rule, index) => rule === asArray(checked.rules)[index]);
    return isSame ? [] : validatePlan({ ...checked, rules }, now, protectedByDefault).failures;
}

function checkTrustedSession({ sessionObstacles, hints }: PlanFacts): Failures {
    const property = hints.session?.argument ?? "";
    const action =
        property === "trustedSession" ? "require a trusted session" : "make every access key expire";
    const headline = `Refused to ${action}. The policy was not changed. Nobody lost access.`;
    const reason = [headline, ...sessionObstacles].join("\n  ");
    return sessionObstacles.length === 0 ? [] : [{ property, reason }];
}
