/** Asks a cluster whether an update has changed it that the state does not show. A revert would otherwise do nothing. */
import type { Context } from "../../engine/resource";
import { PortcullisError } from "../../shared/errors";
import type { VaultInitializationInputs } from "../initialization/inputs";
import { findUnstoredUpdate, readRecord } from "../initialization/record";
import { closeAfter } from "./calls";
import { PROBE_OPTIONS } from "./cluster-identity";
import type { VaultAccess } from "./connect";
import { findCurrentAdmin, listLoginRoles, signIn, signOut } from "./session";

/** Returns false without an administrator's certificate, or without an answer. */
export async function hasUnstoredUpdate(
    state: VaultInitializationInputs,
    context: Context<VaultAccess>,
): Promise<boolean> {
    try {
        const { client, now } = context;
        const admin = findCurrentAdmin(state, client, now());
        if (admin === undefined) return false;
        return await closeAfter(client.open(state, PROBE_OPTIONS), async (server) => {
            const session = await signIn(server, listLoginRoles(admin));
            const record = await readRecord(session).finally(() => signOut(session));
            return findUnstoredUpdate(record, state) !== undefined;
        });
    } catch (error) {
        // The repair of a cluster that is down may need a deployment. The next run looks again.
        if (error instanceof PortcullisError) return false;
        throw error;
    }
}
