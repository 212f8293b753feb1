/** Holds the state that one AccountMfa component's children share during one Pulumi preview or deployment. */
import { parseResourceName, type ExportedResource } from "../../engine/state/exported-state";
import type { CheckFailure, UncheckedInputs } from "../../engine/resource";
import { filterByToken } from "../../engine/state/stored-resources";
import type { Message } from "../../shared/access/result";
import { memoize, memoizeWeak } from "../../shared/memo";
import { isInOwnAccount } from "../binding/provider-change";
import type { ApiContext } from "../lockout/account-access";
import { getRunState, type RunContext } from "../run-state";
import { parseClientCertificates, PLAN_TOKEN } from "../plan/plan-inputs";
import type { PlanSnapshot } from "./access-change";
import type { Hints } from "./hints";
import { getAccountEvidence, parseSavedOutputs, type SavedOutputs } from "./saved-outputs";
import { spellArgument } from "../../shared/text/naming";

/** Each group of fields has one writer. */
export class ComponentRun {
    /** From this file: the outputs that the component saved in its last finished deployment. */
    savedOutputs?: SavedOutputs;

    /** From plan.ts: what its check found, unless the run leaves the plan out. */
    planSnapshot?: PlanSnapshot;

    /** From children.ts: the names of this run's rules, the default rules among them. */
    readonly checkedRules = new Set<string>();
    readonly diffedRuleIds = new Set<string>();

    /** From final-proof.ts: the ids of the rules that the proofs list or used to, and of those left over. */
    readonly listedRuleIds = new Set<string>();
    /** The CAs that an interrupted update has created, and that the state does not have. */
    leftoverCaIds: readonly string[] = [];
    /** The table of who has access, to print once the final proof has passed. */
    report?: readonly Message[];
}

const getRunsByName = memoizeWeak(() => memoize(() => new ComponentRun(), Infinity));

export function getComponentRun(name: string, context: RunContext): ComponentRun {
    return getRunsByName(getRunState(context))(name);
}

/** Lists the ids of the rules that the component manages, or used to. */
export function listRuleIds({ savedOutputs, diffedRuleIds, listedRuleIds }: ComponentRun): Set<string> {
    return new Set([...Object.values(savedOutputs?.ruleIds ?? {}), ...diffedRuleIds, ...listedRuleIds]);
}

/**
 * Loads the last deployment from a child's hints. Fails if the component was renamed or moved without an alias.
 * @param oldInputs the last inputs of a child whose certificates no plan supplies
 */
export async function initComponentRun(
    hints: Hints,
    context: ApiContext,
    oldInputs: UncheckedInputs = {},
): Promise<readonly CheckFailure[]> {
    const runState = getRunState(context);
    const componentRun = getComponentRun(hints.component, context);
    const savedOutputs =
        componentRun.savedOutputs === undefined ? parseSavedOutputs(hints.memory) : undefined;
    if (savedOutputs !== undefined) {
        componentRun.savedOutputs = savedOutputs;
        runState.evidence.push(getAccountEvidence(savedOutputs));
        runState.savedCertificates.push(...savedOutputs.lastDeployment.clientCertificates);
        runState.retiredRules.set(hints.component, savedOutputs.lastDeployment.restores);
    }
    runState.savedCertificates.push(...parseClientCertificates(oldInputs));
    return hints.newcomer === undefined ? [] : findRenameFailures(hints, hints.newcomer, context);
}

async function findRenameFailures(
    { component: name, deployed: resources }: Hints,
    { urns, otherNames, isProtected }: NonNullable<Hints["newcomer"]>,
    context: ApiContext,
): Promise<readonly CheckFailure[]> {
    const planParents = listParentUrns(PLAN_TOKEN, resources);
    // An interrupted rename leaves the plan under one component name, and the CA under the other.
    const halfRenamedUrns = planParents.some((urn) => urns.includes(urn))
        ? listParentUrns("pki:CertificateAuthority", resources).filter((urn) => !planParents.includes(urn))
        : [];
    const isUndeclared = (urn: string): boolean =>
        urn.includes("portcullis:index:AccountMfa::") &&
        !urns.includes(urn) &&
        !otherNames.includes(parseResourceName(urn));
    const listChildren = (urn: string) => resources.filter(({ parent }) => parent === urn);
    let oldUrn = halfRenamedUrns.find(isUndeclared);
    for (const urn of planParents.filter(isUndeclared))
        if (await isInOwnAccount(listChildren(urn), context)) oldUrn = urn;
    if (oldUrn === undefined) return [];
    // The third part of a URN holds the types of the resource's parents.
    const isMoved = urns[0]?.split("::")[2] !== oldUrn.split("::")[2];
    const alias = isMoved
        ? JSON.stringify(oldUrn)
        : `{ ${spellArgument("name")}: ${JSON.stringify(parseResourceName(oldUrn))} }`;
    const reason = [
        isMoved && parseResourceName(oldUrn) === name
            ? `The AccountMfa "${name}" has a different parent than in the last deployment.`
            : `The stack has an AccountMfa "${parseResourceName(oldUrn)}" that the program no longer declares, and "${name}" is new.`,
        "It would issue new certificates, and lock out the holders of the current ones. Nothing was changed.",
        `  To rename or move it:  give it the option aliases: [${alias}]`,
        "  To start over:         remove the old one in one deployment, and add the new one in the next",
        // If the preview was skipped, Pulumi has already saved the new component as protected.
        ...(isProtected && context.declared.isDeployment
            ? [
                  `  Before either:         pulumi state delete --force '${urns[0]?.replaceAll("'", "'\\''") ?? ""}'`,
              ]
            : []),
    ].join("\n");
    return [{ property: "aliases", reason }];
}

function listParentUrns(token: string, resources: readonly ExportedResource[]): readonly string[] {
    return filterByToken(resources, token).map(({ parent = "" }) => parent);
}
