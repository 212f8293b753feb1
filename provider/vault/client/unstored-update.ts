/** Asks a cluster whether an update has changed it that the state does not show. A revert would otherwise do nothing. */
import type { Context } from "../../engine/resource";
import { PortcullisError } from "../../shared/errors";
import { matchAdministrator } from "../initialization/administrators";
import type { VaultInitializationInputs } from "../initialization/inputs";
import { findUnstoredUpdate, readRecord } from "../initialization/record";
import { PROBE_OPTIONS } from "./cluster-identity";
import type { VaultAccess } from "./connect";
import { listLoginRoles, signIn, signOut } from "./session";

/** Returns false without an administrator's certificate, or without an answer. */
export async function hasUnstoredUpdate(
    state: VaultInitializationInputs,
    context: Context<VaultAccess>,
): Promise<boolean> {
    try {
        const { client, now } = context;
        const admin =
            client.identity &&
            matchAdministrator(state.administrators, client.identity.certificatePem, now());
        if (admin === undefined || "refusal" in admin) return false;
        const server = client.open(state, PROBE_OPTIONS);
        try {
            const session = await signIn(server, listLoginRoles(admin));
            const record = await readRecord(session).finally(() => signOut(session));
            return findUnstoredUpdate(record, state) !== undefined;
        } finally {
            server.close();
        }
    } catch (error) {
        // The repair of a cluster that is down may need a deployment. The next run looks again.
        if (error instanceof PortcullisError) return false;
        throw error;
    }
}
