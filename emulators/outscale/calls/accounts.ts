/** Implements OUTSCALE's ReadAccounts call, which returns the caller's account ID. */
import { createHash } from "node:crypto";
import type { AccountState } from "../state/state";
import type { Call } from "./call";

/**
 * Derives a stable 12-digit account ID. The ID is computed on each call, so that it also works with state files that
 * older versions of the emulator saved without an ID.
 */
export function deriveAccountId({ region, rootAccessKey }: AccountState): string {
    const digest = createHash("sha256").update(`${region} ${rootAccessKey}`).digest();
    return (digest.readBigUInt64BE() % 10n ** 12n).toString().padStart(12, "0");
}

export const readAccounts: Call<"ReadAccounts"> = (state) => ({
    body: { Accounts: [{ AccountId: deriveAccountId(state) }] },
});
