/** Ends a check: declares the record, prints the table, and keeps the grants' digests for the next run (docs/adr/0083). */
import type * as pulumi from "@pulumi/pulumi";
import type { AccessRecord } from "../../../provider/engine/classes/access-record";
import { canRunProviders, hasRealEngine } from "../../../provider/engine/classes/engine";
import { keepRunning } from "../../../provider/engine/classes/internals";
import { takesAway } from "../../../provider/shared/access/compare";
import { valueIfKnown } from "../arguments/plain-values";
import { stopIfIncomplete, wasSkipped } from "../children/completion";
import { formatDigests } from "../grants/digests";
import { warnNow } from "../pulumi/warn";
import type { Conclusion } from "./conclude";
import type { Decision } from "./decide";
import type { Check } from "./declaration";
import { declareRecord, listDropped, type Completion } from "./record";
import type { Table } from "./table";

export interface Recorded {
    readonly record: pulumi.CustomResource;
    /** What the component stores for the next check. */
    readonly outputs: pulumi.Inputs;
}

export function finishChange(
    check: Check,
    decision: Promise<Decision>,
    table: Table,
    conclusion: Promise<Conclusion>,
    completion: Completion,
): Recorded {
    const { context, declaration, update } = check;
    const outcome = conclusion.then((each) => each.outcome);
    const record = declareRecord(context, declaration, outcome, completion, update.attempt);
    stopIfIncomplete(context, record, () => removesAccess(check, decision, table));
    keepRunning(() => printTable(check, record, conclusion));
    if (!canRunProviders()) return { record, outputs: {} };
    // A refused run keeps the last digests.
    const digests = chooseDigests(check, record, conclusion).catch(async () => (await update.last).digests);
    return { record, outputs: { grantDigests: digests.catch(() => undefined).then(formatDigests) } };
}

async function removesAccess({ grants }: Check, decision: Promise<Decision>, table: Table): Promise<boolean> {
    const [{ change, stored }, { access, secretAccess = access }] = await Promise.all([
        decision,
        table.content,
    ]);
    return (
        takesAway([...(stored.recorded ?? []), ...change.deployed], secretAccess.gates) ||
        listDropped(stored.children, await grants.listNames()).length > 0
    );
}

async function printTable(
    { context }: Check,
    record: AccessRecord,
    conclusion: Promise<Conclusion>,
): Promise<void> {
    // A failure before this has been reported, and the run then changes nothing more.
    const { whole, print } = (await conclusion.catch(() => undefined)) ?? {};
    if (print === undefined) return;
    const recorded = hasRealEngine() ? await valueIfKnown(record.attempt) : undefined;
    await context.guard(() => print(recorded !== undefined && recorded !== whole?.attempt));
}

async function chooseDigests(
    { context, update }: Check,
    record: AccessRecord,
    conclusion: Promise<Conclusion>,
) {
    const { whole, digests } = await conclusion;
    const isFinished = (await valueIfKnown(record.attempt)) === whole.attempt;
    // Pulumi checks no record in a refresh, or outside `--target`. Such a run goes on.
    if (whole.refusal !== undefined && !(await wasSkipped(record))) warnNow(whole.refusal, context.parent);
    return isFinished ? digests : (await update.last).digests;
}
