/** Decides what a gate stores at the end of a run, by what the run has done to its grants (docs/adr/0083). */
import * as pulumi from "@pulumi/pulumi";
import type { Entry, Gate } from "../../../provider/shared/access/gate";
import { formatItems } from "../../../provider/shared/access/text";
import { PortcullisError } from "../../../provider/shared/errors";
import type { ComponentContext } from "../component-context";
import type { DeployedChild } from "../state/find-deployment";
import type { StackPolicy } from "../state/stack-policies";
import { warn } from "../warn";
import { listDeclaredValues } from "./declared-values";
import type { Facts } from "./facts";
import { isGrant, type DeclaredGrants, type Grants } from "../drift/grants";
import { findLeftOut } from "./left-out";
import type { Outcome } from "./record";
import { listRecreated } from "./replacements";
import type { RecordContent } from "./stored-access";
import { quoteArgument } from "../../../provider/shared/text/naming";

/** Asks the grants what the run has done to them. If one was left out, the record keeps what it has. */
export async function examineGrants(
    context: Pick<ComponentContext, "name" | "parent">,
    { before, change, stored }: Facts,
    content: RecordContent,
    grants: Grants,
    lastApplied: unknown,
    policies: readonly StackPolicy[] = [],
): Promise<Outcome> {
    const { children, record, recordedNumber } = stored;
    const { gates } = content.secretAccess ?? content.access;
    const dropped = listDropped(children, await grants.listNames());
    const values = {
        // What has drifted is no part of the program's change.
        deployed: listEntries((before.mayDiffer ? stored.recorded : undefined) ?? change.deployed),
        unsettled: listEntries(stored.unsettled ?? []),
        planned: listEntries(gates),
        deleted: dropped.map(({ outputs }) => outputs),
    };
    const [{ leftOut, unexplained, unapplied, applied }, recreated] = await Promise.all([
        findLeftOut(context, grants.listOwn(), children, values, lastApplied),
        pulumi.runtime.isDryRun() ? listRecreated(context, grants.listOwn(), children) : [],
    ]);
    if (unexplained.length > 0)
        warn(
            `What is deployed differs from the program in ${formatItems(unexplained)}, and \`status\` lists the program's version. That is expected under a transform or ${quoteArgument("ignoreChanges")}. Otherwise run \`pulumi up\` without \`--target\` or \`--exclude\`.`,
            context.parent,
        );
    const declared = await listDeclaredValues([...grants.listOwn(), ...grants.keys], unapplied, policies);
    const outcome = { content, recreated, applied, declared };
    if (leftOut.length === 0) return outcome;
    const problem = `This run leaves out the change of ${formatItems(leftOut.map(({ text }) => text))}`;
    const remedy = `Run \`pulumi up\` without the \`--target\`, \`--exclude\`, ${quoteArgument("ignoreChanges")} or transform that keeps it from the grant. Or deploy the previous program.`;
    if (pulumi.runtime.isDryRun() && leftOut.some(({ isBypassed }) => isBypassed))
        throw new PortcullisError({
            code: "Lockout",
            problem: `${problem}, but changes a grant beside it. Access that moves between the two would be lost.`,
            remedy,
        });
    // Pulumi would go on to delete the old access, or store a record that depends on something that does not exist.
    if (!record || leftOut.some(({ isNew }) => isNew) || dropped.length > 0)
        return { ...outcome, refusal: `${problem}, so it stops before it deletes anything.\n${remedy}` };
    warn(`${problem}, so it does not count as finished. ${remedy}`, context.parent);
    // The attempt has not advanced if the gate is unchanged, or only a policy that is an output has changed.
    const attempt = Math.min(recordedNumber, content.attempt - 1);
    return { ...outcome, content: { ...record, attempt }, isHeldBack: true };
}

function listEntries(gates: readonly Gate[]): Entry[] {
    return gates.flatMap(({ entries }) => entries);
}

export function listDropped(children: readonly DeployedChild[], declared: DeclaredGrants): DeployedChild[] {
    return children.filter(({ type, suffix }) => isGrant(type) && !declared.has(suffix));
}
