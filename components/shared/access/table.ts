/** Prints a change's table: at an update's first write, or once the engine's steps show what the run does (docs/adr/0083). */
import * as pulumi from "@pulumi/pulumi";
import { canRunProviders, hasRealEngine } from "../../../provider/engine/classes/engine";
import { formatItems } from "../../../provider/shared/access/text";
import { valueIfKnown } from "../arguments/plain-values";
import { listUndone } from "../grants/drift";
import { findDeployed, type Grant } from "../grants/grants";
import { describeBefore } from "../grants/last-update";
import { applyWrites } from "../grants/left-out";
import { warnNow } from "../pulumi/warn";
import type { DeployedChild } from "../state/find-deployment";
import { decideAgain, type Decision } from "./decide";
import type { Check } from "./declaration";
import { listDropped } from "./record";
import { reviewDecision, type Review } from "./review-change";
import type { RecordContent } from "./stored-access";

/** It takes whether the run has left the record as it was, despite a change. */
export type PrintTable = (isRecordLeftOut: boolean) => Promise<void>;

export class Table {
    /** What the record will have. Resolves once the whole change has passed. */
    public readonly content: Promise<RecordContent>;
    #isPrinted: Promise<boolean> | undefined;
    #ofStored: Promise<Decision> | undefined;

    constructor(
        private readonly check: Check,
        private readonly decision: Promise<Decision>,
        private readonly review: Promise<Review>,
    ) {
        this.content = review.then(async ({ content }) => {
            if (!hasRealEngine()) await this.printEarly();
            return content;
        });
        // Avoid an unhandled rejection: the resources that wait for the check report its failure.
        this.content.catch(() => undefined);
    }

    /** An update prints at its first write, because it may not reach its end. Returns whether it has printed. */
    public printEarly(): Promise<boolean> {
        return (this.#isPrinted ??= Promise.all([this.review, this.check.update.last]).then(
            ([{ before, print }, { pending }]) => {
                // Only the engine's steps show what a preview has refreshed, and what an unfinished update has left.
                const isUnsure =
                    pulumi.runtime.isDryRun() ||
                    before.mayDiffer ||
                    before.isUnverified ||
                    pending.length > 0;
                if (canRunProviders() && isUnsure) return false;
                print();
                return true;
            },
            () => false,
        ));
    }

    /** Decides again if the engine's steps have shown something that the first decision lacked. */
    public async decideRefreshed(isWriting: boolean, hasOtherDrift = false): Promise<Decision | undefined> {
        const { update, writes } = this.check;
        const first = await this.decision;
        const found = describeBefore(await update.last, await writes.refresh(first.before.children));
        const mayDiffer = found.mayDiffer || hasOtherDrift || (found.isUnverified && isWriting);
        const decide = () => decideAgain(this.check, first, { ...found, mayDiffer });
        if (found.children !== first.before.children) return decide();
        return mayDiffer === first.before.mayDiffer ? undefined : (this.#ofStored ??= decide());
    }

    /** Reviews what the engine has done to the grants, or plans to, and returns what prints that. */
    public async reviewSteps(): Promise<PrintTable> {
        const { context, declaration, grants, writes } = this.check;
        const [decision, early] = await Promise.all([this.decision, this.review]);
        const { isStored = false, unseen = [] } = (await declaration.findOtherDrift?.(decision.stored)) ?? {};
        const dropped = listDropped(decision.before.children, await grants.listNames());
        const isWriting = writes.isAny || dropped.length > 0;
        const late = await context.guard(async () => {
            const again = await this.decideRefreshed(isWriting, isStored);
            return again && reviewDecision(context, declaration, again, again.change.outcome);
        });
        const { before, print, printPart } = late ?? early;
        const own = grants.listOwn();
        const isPrinted = (await this.#isPrinted) === true && late === undefined;
        const written = own.filter((grant) => writes.has(grant));
        const undone = await listUndone(before.drift, own, writes, before.children);
        const allUnseen = [...unseen, ...(await writes.listUnseen(before.children))];
        const isIdle = dropped.length + written.length === 0 && before.drift.length > 0 && !isStored;
        return async (isRecordLeftOut) => {
            const leftOut = [
                ...(await listUncreated(
                    own.filter((grant) => !writes.has(grant)),
                    before.children,
                )),
                ...(isRecordLeftOut ? dropped : []).map(({ suffix }) => `${context.name}-${suffix}`),
            ];
            if (isPrinted) {
                if (leftOut.length > 0)
                    warnNow(
                        `This run has left out ${formatItems(leftOut)}, which its table counts.`,
                        context.parent,
                    );
            } else if (hasRealEngine() && (isRecordLeftOut || leftOut.length > 0))
                await printPart(await applyWrites(context, before.children, written), allUnseen);
            else print(undone, allUnseen, isIdle);
        };
    }
}

async function listUncreated(
    unwritten: readonly Grant[],
    children: readonly DeployedChild[],
): Promise<readonly string[]> {
    const added = unwritten.filter((grant) => !findDeployed(grant, children));
    const ids = await Promise.all(added.map(({ resource }) => valueIfKnown(resource.id)));
    return added.filter((_grant, index) => ids[index] === undefined).map(({ name }) => name);
}
