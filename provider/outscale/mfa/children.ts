/** Adds checks to the resource types that the AccountMfa component uses for its children. */
import { isSameJson } from "../../engine/changes";
import { hasUnknown } from "../../engine/inputs";
import type { ResourceType } from "../../engine/resource";
import type { OutscaleApi } from "../api/client";
import { planExcludedError } from "../lockout/protected-identities";
import { getComponentRun, initComponentRun } from "./component-run";
import { readHints } from "./hints";

/**
 * Extends `check` for resources with hints: extra inputs that only AccountMfa sets. `hints.part` is the name of the
 * child's rule. An input `plan` names the component's ApiAccessPlan, the child that lists who must keep access.
 */
export function asAccountMfaChild<Inputs extends object, State extends Inputs>(
    type: ResourceType<Inputs, State, OutscaleApi>,
): ResourceType<Inputs, State, OutscaleApi> {
    return {
        ...type,
        async checkInRun(rawInputs, oldInputs, context) {
            const hints = readHints(rawInputs);
            if (hints === undefined)
                return (
                    type.checkInRun?.(rawInputs, oldInputs, context) ??
                    type.check(rawInputs, context.now(), oldInputs)
                );
            const failures = await initComponentRun(
                hints,
                context,
                rawInputs.plan === undefined ? oldInputs : {},
            );
            const componentRun = getComponentRun(hints.component, context);
            if (hints.part !== undefined) componentRun.checkedRules.add(hints.part);
            const result = type.check(rawInputs, context.now(), oldInputs);
            // If `--target` excludes the ApiAccessPlan, no lock-out check has run, so refuse to change a rule.
            const isPlanExcluded = hints.part !== undefined && componentRun.planSnapshot === undefined;
            if (isPlanExcluded && (hasUnknown(result.inputs) || !isSameJson(result.inputs, oldInputs)))
                throw planExcludedError();
            return { ...result, failures: [...failures, ...result.failures] };
        },
    };
}

/** Records the id of each existing rule before the rule is diffed. `inputs.plan` is also the component's name. */
export function withRuleIdTracking<
    Inputs extends { readonly plan?: string | undefined },
    State extends Inputs & { readonly ruleId: string },
>(type: ResourceType<Inputs, State, OutscaleApi>): ResourceType<Inputs, State, OutscaleApi> {
    return {
        ...type,
        async verify(state, inputs, context) {
            if (typeof inputs.plan === "string")
                getComponentRun(inputs.plan, context).diffedRuleIds.add(state.ruleId);
            await type.verify?.(state, inputs, context);
        },
    };
}
