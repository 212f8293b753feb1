/** Lists the checks that can refuse AccountMfa's plan. None does any I/O. */
import { hasUnknown } from "../../engine/inputs";
import type { CheckFailure } from "../../engine/resource";
import { formatUnconfirmedLosses } from "../certificates/handover";
import { checkPreviousCertificates, checkRemovedHolders } from "./holder-checks";
import { listAuthorityPems, type DeclaredPlan, type PlanFacts } from "./plan-facts";

type Failures = readonly CheckFailure[];

/** Only the first check that fails is reported, since the later ones may just follow from it. */
const CHECKS = [checkHolders, checkPulumiAccess, checkHandovers];

export function runChecks(facts: PlanFacts): Failures {
    return CHECKS.map((check) => check(facts)).find((failures) => failures.length > 0) ?? [];
}

/** Checks the program alone: that its inputs are valid, and that its rules admit everyone in `protect`. */
export function checkProgram({ inputs, hints, failures }: DeclaredPlan, isDeployment: boolean): Failures {
    const lacksAuthority = listAuthorityPems(inputs.rules).some((pem) => pem === null || pem === undefined);
    const reason =
        "This run leaves out the new generation, which the rules need. Run `pulumi up` without `--target` and `--exclude`.";
    return isDeployment && hints.isMade && lacksAuthority ? [{ property: "authority", reason }] : failures;
}

function checkHolders(facts: PlanFacts): Failures {
    return [...checkRemovedHolders(facts), ...checkPreviousCertificates(facts)];
}

function checkPulumiAccess({ ownAccess: { failure } }: PlanFacts): Failures {
    return failure === undefined ? [] : [failure];
}

function checkHandovers({ unconfirmed, hints: { inUse } }: PlanFacts): Failures {
    // A program without `inUse` has no way to confirm a hand-over, and must keep working.
    if (unconfirmed.length === 0 || inUse === undefined || hasUnknown(inUse)) return [];
    return [{ property: "inUse", reason: formatUnconfirmedLosses(unconfirmed, true) }];
}
