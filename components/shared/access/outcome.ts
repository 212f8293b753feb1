/** Decides what a gate stores at the end of a run, by what the run has done to its grants (docs/adr/0083). */
import * as pulumi from "@pulumi/pulumi";
import { formatItems } from "../../../provider/shared/access/text";
import { PortcullisError } from "../../../provider/shared/errors";
import type { ComponentContext } from "../component-context";
import type { DeployedChild } from "../state/find-deployment";
import { warn } from "../warn";
import { isGrant, type DeclaredGrants } from "../drift/grants";
import { isBypassed, type Examined } from "./left-out";
import type { Outcome } from "./record";
import type { StoredAccess } from "./stored-access";
import { quoteArgument } from "../../../provider/shared/text/naming";

/** If a grant was left out, the record keeps what it has. */
export function holdBackRecord(
    { parent }: Pick<ComponentContext, "parent">,
    { children, record, recordedNumber }: StoredAccess,
    outcome: Outcome,
    examined: readonly Examined[],
    declared: DeclaredGrants,
): Outcome {
    const leftOut = examined.filter(({ isMissing, stale }) => isMissing || stale.length > 0);
    if (leftOut.length === 0 || outcome.refusal !== undefined) return outcome;
    const names = leftOut.map(({ grant, isMissing, stale }) =>
        isMissing ? grant.name : `${grant.name} (${stale.join(", ")})`,
    );
    const problem = `This run leaves out the change of ${formatItems(names)}`;
    const remedy = `Run \`pulumi up\` without the \`--target\`, \`--exclude\`, ${quoteArgument("ignoreChanges")} or transform that keeps it from the grant. Or deploy the previous program.`;
    if (pulumi.runtime.isDryRun() && leftOut.some((each) => isBypassed(each, examined)))
        throw new PortcullisError({
            code: "Lockout",
            problem: `${problem}, but changes a grant beside it. Access that moves between the two would be lost.`,
            remedy,
        });
    // Pulumi would go on to delete the old access.
    if (!record || leftOut.some(({ isMissing }) => isMissing) || listDropped(children, declared).length > 0)
        return { ...outcome, refusal: `${problem}, so it stops before it deletes anything.\n${remedy}` };
    warn(`${problem}, so it does not count as finished. ${remedy}`, parent);
    // The attempt has not advanced if only an unfinished update has changed the grant.
    const attempt = outcome.attempt === undefined ? undefined : Math.min(recordedNumber, outcome.attempt - 1);
    return { ...outcome, content: record, attempt, isHeldBack: true };
}

export function listDropped(children: readonly DeployedChild[], declared: DeclaredGrants): DeployedChild[] {
    return children.filter(({ type, suffix }) => isGrant(type) && !declared.has(suffix));
}
