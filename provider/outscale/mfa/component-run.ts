/** Holds the state that one AccountMfa component's children share during one Pulumi preview or deployment. */
import { toEngineTypes } from "../../engine/engine-names";
import { parseResourceName, type ExportedResource } from "../../engine/exported-state";
import type { CheckFailure } from "../../engine/resource";
import { isInLiveAccount } from "../binding/provider-change";
import { readStack, readStackRecords } from "../binding/stack-records";
import type { ApiContext } from "../lockout/account-access";
import { getRunState, type RunContext, type RunState } from "../run-state";
import { PLAN_TOKEN } from "../plan/plan-inputs";
import type { PlanSnapshot } from "./access-change";
import type { Hints } from "./hints";
import { getAccountEvidence, parseSavedOutputs, type SavedOutputs } from "./saved-outputs";

export interface ComponentRun {
    /** The outputs that the component saved in its last finished deployment. */
    savedOutputs: SavedOutputs | undefined;
    /** What the child ApiAccessPlan ("the plan") found when it checked the rules; undefined if it is not in the run. */
    planSnapshot: PlanSnapshot | undefined;
    /** The names of the access rules that this run includes, including the account's default rules. */
    readonly checkedRules: Set<string>;
    /** Whether older releases' rules may keep accepting any certificate common name. Set by the plan's check. */
    keepsLegacyRules: boolean | undefined;
    /** The names of the rules that keep accepting any common name. */
    readonly legacyRules: Set<string>;
    /** The ids of the rules that the component manages, or used to. */
    readonly ruleIds: Set<string>;
    /** The table of who has access, to print once the deployment's last lock-out check has passed. */
    report: string | undefined;
}

const componentRuns = new WeakMap<RunState, Map<string, ComponentRun>>();

export function getComponentRun(name: string, context: RunContext): ComponentRun {
    const runState = getRunState(context);
    const byName = componentRuns.get(runState) ?? new Map<string, ComponentRun>();
    componentRuns.set(runState, byName);
    const componentRun = byName.get(name) ?? {
        savedOutputs: undefined,
        planSnapshot: undefined,
        checkedRules: new Set(),
        keepsLegacyRules: undefined,
        legacyRules: new Set(),
        ruleIds: new Set(),
        report: undefined,
    };
    byName.set(name, componentRun);
    return componentRun;
}

/**
 * Loads the saved outputs from `hints`, the facts that the component adds to its children's inputs. Returns a failure
 * if the component was renamed or moved without an alias. `hints.newcomer` is only set if no outputs are saved.
 */
export async function initComponentRun(hints: Hints, context: ApiContext): Promise<readonly CheckFailure[]> {
    const componentRun = getComponentRun(hints.component, context);
    const savedOutputs =
        componentRun.savedOutputs === undefined ? parseSavedOutputs(hints.memory) : undefined;
    if (savedOutputs !== undefined) {
        const runState = getRunState(context);
        componentRun.savedOutputs = savedOutputs;
        runState.evidence.push(getAccountEvidence(savedOutputs));
        runState.certificates.push(...(savedOutputs.lastDeployment?.clientCertificates ?? []));
        runState.retiredRules.set(hints.component, savedOutputs.lastDeployment?.restores ?? []);
        for (const id of Object.values(savedOutputs.ruleIds)) componentRun.ruleIds.add(id);
    }
    return hints.newcomer === undefined ? [] : findRenameFailures(hints.component, hints.newcomer, context);
}

async function findRenameFailures(
    name: string,
    { urns, otherNames, isProtected }: NonNullable<Hints["newcomer"]>,
    context: ApiContext,
): Promise<readonly CheckFailure[]> {
    const planParents = listParentUrns(PLAN_TOKEN, await readStackRecords(context));
    const resources = await readStack(context);
    // An interrupted rename leaves the plan under one component name, and the CA under the other.
    const allPlanParents = listParentUrns(PLAN_TOKEN, resources);
    const authorityParents = listParentUrns("pki:CertificateAuthority", resources);
    const hasOwnPlan = planParents.some((urn) => urns.includes(urn));
    const halfRenamedUrns = hasOwnPlan ? authorityParents.filter((urn) => !allPlanParents.includes(urn)) : [];
    const isUndeclared = (urn: string): boolean =>
        urn.includes("portcullis:index:AccountMfa::") &&
        !urns.includes(urn) &&
        !otherNames.includes(parseResourceName(urn));
    let oldUrn = [...planParents, ...halfRenamedUrns].find(isUndeclared);
    // The same update may have changed the provider too.
    for (const urn of allPlanParents.filter(isUndeclared))
        if (oldUrn === undefined && (await isInLiveAccount(urn, context))) oldUrn = urn;
    if (oldUrn === undefined) return [];
    // The third part of a URN holds the types of the resource's parents.
    const isMoved = urns[0]?.split("::")[2] !== oldUrn.split("::")[2];
    const alias = isMoved ? JSON.stringify(oldUrn) : `{ name: ${JSON.stringify(parseResourceName(oldUrn))} }`;
    const reason = [
        isMoved && parseResourceName(oldUrn) === name
            ? `The AccountMfa "${name}" has another parent than in the last deployment.`
            : `The stack has an AccountMfa "${parseResourceName(oldUrn)}" that the program no longer declares, and "${name}" is new.`,
        "It would start over with other certificates, and lock out the holders of today's. Nothing was changed.",
        `  To rename or move it:  give it the option aliases: [${alias}]`,
        "  To start over:         remove the old one in one deployment, and add the new one in the next",
        // If the preview was skipped, Pulumi has already saved the new component as protected.
        ...(isProtected && context.declared.isDeployment
            ? [`  Before either:         pulumi state delete --force '${urns[0] ?? ""}'`]
            : []),
    ].join("\n");
    return [{ property: "aliases", reason }];
}

function listParentUrns(token: string, resources: readonly ExportedResource[]): readonly string[] {
    return resources
        .filter(({ type }) => toEngineTypes(token).includes(type))
        .map(({ parent = "" }) => parent);
}
