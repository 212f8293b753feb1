/** Recognizes the rules and CAs of an AccountMfa by their default descriptions, `<project>/<stack> <resource>`. */
import { z } from "zod";
import { parseValidItems } from "../../engine/declarations";
import type { ApiContext, ApiRule } from "../lockout/account-access";
import { PROOF_TOKEN } from "../plan/plan-inputs";
import { filterUndeclaredRules } from "../rule/api-access-rule-record";

interface DescribedCa {
    readonly description: string;
    readonly plan?: string | undefined;
}

const proofSchema = z.object({
    rules: z.array(z.object({ ruleId: z.string().optional() })),
    knownRules: z.array(z.string()).default([]),
});

/** Returns the component's backup rules that neither the program nor a proof has: an interrupted update created them. */
export function findStrayBackupRules(
    ca: DescribedCa,
    rules: readonly ApiRule[],
    { declared }: ApiContext,
): ApiRule[] {
    const proofs = parseValidItems(proofSchema, [
        ...declared.listInputs(PROOF_TOKEN),
        ...declared.listDeleted(PROOF_TOKEN),
    ]);
    const listed = proofs.flatMap((proof) => [
        ...proof.rules.map(({ ruleId }) => ruleId),
        ...proof.knownRules,
    ]);
    return filterUndeclaredRules(rules, declared).filter(
        ({ ApiAccessRuleId, CaIds, Description }) =>
            CaIds.length === 0 && isSiblingDescription(ca, Description) && !listed.includes(ApiAccessRuleId),
    );
}

/** Returns whether a description is that of a rule or a CA in the same component and stack as this CA, or address rule. */
export function isSiblingDescription(ca: DescribedCa, description: string): boolean {
    const end =
        ca.plan === undefined
            ? -1
            : Math.max(...["ca", "address"].map((kind) => ca.description.indexOf(` ${ca.plan}-${kind}-`)));
    const prefix = `${ca.description.slice(0, end)} ${ca.plan ?? ""}-`;
    return (
        end > 0 &&
        description.startsWith(prefix) &&
        /^(ca-|rule-|address-|backup-rule$)/.test(description.slice(prefix.length))
    );
}
