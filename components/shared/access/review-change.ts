/** Reviews a gate's whole change once its rights are known, and prints its tables and warnings (docs/adr/0043). */
import { subtractGates } from "../../../provider/shared/access/attempt";
import type { AccessResult } from "../../../provider/shared/access/result";
import { changesSecretEntries, reviewAccess } from "../../../provider/shared/access/review";
import type { History } from "../../../provider/shared/access/stored/record";
import { canonicalJson } from "../../../provider/shared/canonical-json";
import { nameComponent } from "../../../provider/shared/text/naming";
import { resolvePlanned } from "../arguments/planned-values";
import { getUnwrappedSecrets, quotesSecret } from "../arguments/unwrapped-secrets";
import { listUndescribed, type Drift } from "../grants/drift";
import type { DeployedChild } from "../state/find-deployment";
import { report } from "../pulumi/warn";
import type { Before } from "../grants/last-update";
import { describeUnheld, type Decision } from "./decide";
import type { AccessDeclaration, Check } from "./declaration";
import { reportGains } from "./gains";
import type { RecordContent } from "./stored-access";

export interface Review {
    readonly before: Before;
    readonly content: RecordContent;
    /**
     * Prints the tables and warnings.
     * @param undone the drift that the run overwrites
     * @param unseen what has drifted, and cannot be compared
     * @param isIdle whether there is drift, and the run leaves every grant as it is
     */
    readonly print: (undone?: readonly Drift[], unseen?: readonly string[], isIdle?: boolean) => void;
    /** Prints them for a run that only leads to these children, such as one with `--target`. */
    readonly printPart: (after: readonly DeployedChild[], unseen: readonly string[]) => Promise<void>;
}

/** Waits for the rights and the settings, and reviews the whole change. Only the roles' policies wait for this. */
export async function reviewChange(
    { context, declaration }: Check,
    decided: Promise<Decision>,
): Promise<Review> {
    const decision = await decided;
    return context.guard(() => reviewDecision(context, declaration, decision));
}

/** @param outcome what a refusal in an update says has changed */
export async function reviewDecision(
    context: Check["context"],
    declaration: Pick<AccessDeclaration<object>, "rights" | "listUnheld" | "described" | "findWarning">,
    { before, change, stored, actual, readChange, describe, settings, openings, isConfirmed }: Decision,
    outcome = "Its policies are unchanged",
): Promise<Review> {
    const { parent } = context;
    const unwrapped = getUnwrappedSecrets(parent);
    const [rights, { swaps, gains, isUndecided }, toRecord] = await Promise.all([
        resolvePlanned<object>(declaration.rights ?? {}),
        settings.all,
        settings.toRecord,
    ]);
    const description = describe(rights);
    const planned = (description.secretAccess ?? description.access).gates;
    const unsettled = subtractGates(change.unsettled ?? [], change.planned);
    const unheld = await describeUnheld(declaration, { change, stored });
    const request = {
        ...change,
        planned,
        unsettled,
        removals: [...(description.removals ?? []), ...swaps, ...openings],
        isPartial: change.isPartial === true || isUndecided,
        wasConfirmed: isConfirmed,
        ...(change.isUpdate === true && { outcome: unheld ?? outcome }),
    };
    const { refusal, results: judged } = reviewAccess(request);
    // A role's remaining policy is only a denial, or replaces one that had more. The role's policies have waited for this.
    if (refusal !== undefined) throw refusal;
    const reportAll = (results: readonly AccessResult[], unknown: readonly string[]): void => {
        for (const result of results) report(result, parent, { isChange: true });
        report({ title: nameComponent(context.kind, context.name), unknown }, parent);
        reportGains(context, settings);
        // A verdict reads these, so only what is deployed, and not what was printed, makes one old.
        const added = subtractGates(planned, change.deployed);
        report({ warnings: added.flatMap((gate) => declaration.findWarning?.(gate) ?? []) }, parent);
    };
    const print: Review["print"] = (undone = [], unseen = [], isIdle = false) => {
        const { recorded = [] } = stored;
        const tables = (actual ? reviewAccess({ ...request, deployed: actual }).results : judged).slice(
            0,
            -1,
        );
        const results = [...tables, ...judged.slice(-1)];
        // Drift that the run leaves alone is no change.
        const isUnchanged =
            isIdle && subtractGates(recorded, planned).length + subtractGates(planned, recorded).length === 0;
        const hasRows = gains.length > 0 || results.some(({ rows = [] }) => rows.length > 0);
        const unknown = [...listUndescribed(context.name, undone, declaration.described, hasRows), ...unseen];
        reportAll(
            results.filter(({ title }) => !isUnchanged || title === undefined),
            unknown,
        );
    };
    const printPart: Review["printPart"] = async (after, unseen) => {
        const part = { ...request, ...(await readChange(after, planned)), unsettled: [], isPartial: true };
        reportAll(reviewAccess(part).results, unseen);
    };

    const secretRevision = stored.secretRevision + (changesSecretEntries({ ...change, planned }) ? 1 : 0);
    const protect = change.protect.filter(
        (item) => change.secretItems?.includes(item) !== true && !quotesSecret(item, unwrapped),
    );
    const history = toRecord && canonicalJson({ protect, settings: toRecord } satisfies History);
    const content = {
        access: description.access,
        secretAccess: description.secretAccess,
        secretRevision,
        history: change.hasUnknownItem === true ? undefined : history,
    };
    return { before, content, print, printPart };
}
