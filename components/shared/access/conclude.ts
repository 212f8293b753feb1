/** Asks the engine and the service what has become of the grants, and stores the attempt (docs/adr/0003, 0083). */
import * as pulumi from "@pulumi/pulumi";
import { maskArguments } from "../../../provider/shared/text/mask-arguments";
import { resolveUrn } from "../arguments/plain-values";
import { listResolvedSecrets } from "../arguments/secret-values";
import { listDeclaredValues } from "../grants/declared-values";
import type { GrantDigest } from "../grants/digests";
import { examineGrants } from "../grants/left-out";
import { listRecreated } from "../grants/replacements";
import type { Decision } from "./decide";
import type { Check } from "./declaration";
import { holdBackRecord, type Completion, type Outcome } from "./record";
import type { PrintTable, Table } from "./table";

export interface Conclusion {
    /** What the run would record if it left nothing out. */
    readonly whole: Outcome;
    readonly outcome: Outcome;
    readonly digests: readonly GrantDigest[];
    /** Undefined if the service disagrees with the state, on which the rows would rest. */
    readonly print: PrintTable | undefined;
}

export async function concludeChange(
    { context, declaration, grants, writes, update }: Check,
    decision: Promise<Decision>,
    table: Table,
    { after }: Completion,
): Promise<Conclusion> {
    // Some grants are only declared once an output has resolved.
    const [{ stored }, content, last] = await Promise.all([decision, table.content, update.last, ...after]);
    const own = grants.listOwn();
    await Promise.allSettled(own.map(({ resource }) => resolveUrn(resource.urn)));
    const examined = await context.guard(() => examineGrants(context, own, last, writes));
    const disagreement = await update.findDisagreement(examined);
    const refusal = disagreement && maskArguments(disagreement, await listResolvedSecrets(context.parent));
    const print = refusal === undefined ? await table.reviewSteps() : undefined;
    return context.guard(async () => {
        const [attempt, recreated, policies = []] = await Promise.all([
            update.store(),
            pulumi.runtime.isDryRun() ? listRecreated(context, own, last.children) : [],
            declaration.listPolicies?.(),
        ]);
        const unapplied = new Map(examined.map(({ grant, stale }) => [grant, stale]));
        const declared = await listDeclaredValues([...own, ...grants.keys], unapplied, policies);
        const whole = { content, attempt, recreated, declared, refusal };
        const outcome = holdBackRecord(context, stored, whole, examined, await grants.listNames());
        return { whole, outcome, digests: examined.flatMap(({ digest }) => digest ?? []), print };
    });
}
