/** How tests call the functions of VaultInitialization: as whom, and with which inputs. */
import { Declarations } from "../../../provider/engine/declarations";
import type { Context } from "../../../provider/engine/resource";
import { createVaultClient } from "../../../provider/vault/client/client";
import type { VaultAccess } from "../../../provider/vault/client/connect";
import {
    vaultInitialization,
    type VaultInitializationInputs,
    type VaultInitializationState,
} from "../../../provider/vault/initialization/initialization";
import type { IssuedKeyPair } from "../../../tools/services/pki/openssl-authority";

/** A run as somebody with this certificate; calls are tried again for no longer than `patienceMs`. */
export function contextOf(
    identity: IssuedKeyPair | undefined,
    {
        patienceMs = 15_000,
        recoveryToken,
    }: { readonly patienceMs?: number; readonly recoveryToken?: string } = {},
): Context<VaultAccess> {
    return {
        client: {
            identity,
            ...(recoveryToken === undefined ? {} : { recoveryToken }),
            open: (target, _options, presented = identity) => {
                const server = createVaultClient(target, presented, { retryWindowMs: patienceMs });
                // A gate that stays shut would be waited for as long as a cluster may take to start.
                return patienceMs < 15_000
                    ? { ...server, withRetryWindow: (ms) => server.withRetryWindow(Math.min(ms, patienceMs)) }
                    : server;
            },
        },
        now: () => new Date(),
        declared: new Declarations(),
        sleep: (ms) => new Promise((resolve) => setTimeout(resolve, ms)),
    };
}

/** The inputs as a deployment gives them to `create`. Fails where they are refused. */
export function checkedInputs(given: object, last: object = {}): VaultInitializationInputs {
    const { inputs, failures } = vaultInitialization.check(given, new Date(), last);
    if (failures.length > 0) throw new Error(JSON.stringify(failures));
    // Everything was known, so what the check answers is what a deployment creates from.
    return inputs as VaultInitializationInputs;
}

export type State = VaultInitializationState;
