/** Looks again before the engine writes each grant, because only then does a program see a refresh (docs/adr/0083). */
import * as pulumi from "@pulumi/pulumi";
import { isRefusal, PortcullisError } from "../../../provider/shared/errors";
import { markRefused } from "../../../provider/shared/text/log-entries";
import { maskError } from "../../../provider/shared/text/mask-arguments";
import { listResolvedSecrets } from "../arguments/secret-values";
import { overtaking } from "../children/completion";
import { findDeployed, type Grant } from "../grants/grants";
import type { Decision } from "./decide";
import type { Check } from "./declaration";
import type { Table } from "./table";

export function checkEachWrite(
    { context, writes, update }: Check,
    decision: Promise<Decision>,
    table: Table,
): void {
    let hasPassed = false;
    decision.then(
        () => (hasPassed = true),
        () => undefined,
    );
    writes.beforeWrite = async (grant) => {
        // Not earlier: the verdict may itself wait for the write of an identity provider (docs/adr/0074).
        if (hasPassed && !pulumi.runtime.isDryRun())
            await refuseInHook(context, async () => {
                // A replacement is a create, but takes the old object away too.
                if (overtaking.has(grant.resource) && findDeployed(grant, (await update.last).children))
                    throw overtakingError(grant);
                // It does not wait for the rights, which may depend on the grant.
                if (!writes.isCreated(grant)) await table.decideRefreshed(true);
            });
        void table.printEarly();
        await update.release(grant);
    };
}

/** A failed hook ends the run before a guard could report anything, so its own error has the message. */
async function refuseInHook({ parent }: Check["context"], check: () => Promise<void>): Promise<void> {
    await check().catch(async (error: unknown) => {
        maskError(error, await listResolvedSecrets(parent));
        if (!(error instanceof Error) || !isRefusal(error)) throw error;
        throw new Error(markRefused(error.message));
    });
}

function overtakingError({ name }: Grant): PortcullisError {
    return new PortcullisError({
        code: "Lockout",
        problem: `This run would change ${name}, but leaves out a new resource that must exist first.`,
        remedy: "Include both or neither in `--target` or `--exclude`.",
    });
}
