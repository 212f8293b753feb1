/**
 * Collects a resource's protected identities: the OUTSCALE API callers that no change may lock out. The sources are the
 * resource's own `protect`, its plan (an ApiAccessPlan, which lists the intended rules and who must keep access), and
 * final proofs (the ApiAccessProof that tests access at the end of a deployment).
 */
import { PortcullisError } from "../../shared/errors";
import type { Context } from "../../engine/resource";
import { decideAccess } from "./access-decision";
import { readAccess, withoutRule, type ApiContext } from "./account-access";
import { withPreviousCertificates, type ProtectedIdentity } from "./protection";
import { getProtectedWithoutPlan } from "./protection-without-plan";
import { PLAN_TOKEN, PROOF_TOKEN, parsePlans, type PlanInputs } from "../plan/plan-inputs";
import { dropConfirmedLockouts } from "../run-state";
import type { ProtectionOrPlanInputs } from "../schemas";

type AuthoritySource = Pick<PlanInputs, "rules" | "protect">;

function findPlansByName({ declared }: ApiContext, planName: string): readonly PlanInputs[] {
    return parsePlans(declared.listInputs(PLAN_TOKEN)).filter(({ name }) => name === planName);
}

/**
 * Returns the identities that a change of the resource must not lock out.
 * @throws PortcullisError `InvalidInput` if the resource refers to a plan that this run excludes
 */
export function getProtectedIdentities(
    context: ApiContext,
    { plan, protect }: ProtectionOrPlanInputs,
): readonly ProtectedIdentity[] {
    if (plan === undefined) return protect;
    const plans = findPlansByName(context, plan);
    if (plans.length === 0) throw planExcludedError();
    return [...protect, ...plans.flatMap((planInputs) => planInputs.protect)];
}

/**
 * Returns the identities that deleting a rule or a certificate authority must not lock out. Without a plan, they come
 * from the resource's state. With a plan, they are the identities of the declared plans (with both their current and
 * their last deployed certificates), plus the identities of any final proof that this run deletes.
 * @throws PortcullisError `InvalidInput` if the run has neither a plan nor a final proof (`--target`, or a repeated
 * `destroy`), unless the account stays open to everybody
 */
export async function getProtectedForDeletion(
    id: string,
    state: ProtectionOrPlanInputs,
    ruleToken: string,
    context: ApiContext,
): Promise<readonly ProtectedIdentity[]> {
    const { declared } = context;
    if (state.plan === undefined) {
        const [plans, proofs] = [declared.list(PLAN_TOKEN), declared.list(PROOF_TOKEN)];
        return getProtectedWithoutPlan(id, state.protect, { plans, proofs, rules: declared.list(ruleToken) });
    }
    const deletedProofs = parseFinalProofs(declared.listDeleted(PROOF_TOKEN));
    const plans = parsePlans(declared.listInputs(PLAN_TOKEN));
    const stillProtected = deletedProofs.flatMap((proof) => getStillProtected(proof, context));
    if (plans.length + deletedProofs.length === 0 && !(await staysOpenToAll(id, context)))
        throw planExcludedError();
    const plannedIdentities = plans.flatMap(({ protect }) => protect);
    const previousProofs = parseFinalProofs(declared.list(PROOF_TOKEN).map(({ last }) => last));
    const previousIdentities = [
        ...dropConfirmedLockouts(
            previousProofs.flatMap(({ protect }) => protect),
            context,
        ),
        ...stillProtected,
    ];
    const plannedNames = new Set(plannedIdentities.map(({ name }) => name));
    const noLongerDeclared = stillProtected.filter(({ name }) => !plannedNames.has(name));
    return [...withPreviousCertificates(previousIdentities, plannedIdentities), ...noLongerDeclared];
}

/**
 * Returns the identities that a deleted final proof still protects: normally all of them. The exception is the rollback
 * of a failed rename, which deletes the new proof and declares the original again. Only the original has rules in
 * `restores` (the deleted rules that destroying a proof re-creates). Nobody received the failed deployment's
 * certificates, so identities that both proofs name are left out.
 */
export function getStillProtected(
    proof: { protect: readonly ProtectedIdentity[]; restores: readonly (readonly unknown[])[] },
    { declared }: ApiContext,
): readonly ProtectedIdentity[] {
    const restoresRules = ({ restores }: typeof proof): boolean => restores.some((rules) => rules.length > 0);
    if (restoresRules(proof)) return proof.protect;
    const originalProofs = parseFinalProofs(declared.listInputs(PROOF_TOKEN)).filter(restoresRules);
    const originalNames = new Set(originalProofs.flatMap(({ protect }) => protect.map(({ name }) => name)));
    return proof.protect.filter(({ name }) => !originalNames.has(name));
}

export function listDeclaredAuthorities({ declared }: Pick<Context<unknown>, "declared">): readonly string[] {
    return listAuthorityPems(parsePlans(declared.listInputs(PLAN_TOKEN)));
}

function listAuthorityPems(sources: readonly AuthoritySource[]): readonly string[] {
    const entries = sources.flatMap(({ rules, protect }) => [...rules, ...protect]);
    return [...new Set(entries.flatMap(({ authorityPems }) => authorityPems))];
}

/** Parses proofs, and keeps the final ones (marked by `protectPrevious`), which list the certificates in use. */
function parseFinalProofs(proofs: readonly object[]): readonly PlanInputs[] {
    return parsePlans(proofs).filter(({ protectPrevious }) => protectPrevious);
}

/** Checks whether an access key alone is enough from any address, even without the given rule. */
async function staysOpenToAll(ruleId: string, { client, now }: ApiContext): Promise<boolean> {
    const { rules } = await readAccess(client, []);
    return decideAccess(withoutRule(rules, ruleId), { name: "everybody" }, now()).verdict === "admitted";
}

/** Lists the authority certificates in the resource's inputs and in its plan. */
export function listKnownAuthorities(context: ApiContext, inputs: ProtectionOrPlanInputs & AuthoritySource) {
    const plans = inputs.plan === undefined ? [] : findPlansByName(context, inputs.plan);
    return listAuthorityPems([inputs, ...plans]);
}

export function planExcludedError(): PortcullisError {
    return new PortcullisError({
        code: "InvalidInput",
        property: "plan",
        problem: "This run excludes the plan (ApiAccessPlan) that says who must keep access.",
        remedy: "Run `pulumi up` without `--target`. If you have removed the plan or its AccountMfa, or a `destroy` was interrupted, do that with the earlier program first. This change was not made.",
    });
}
