/** Calls Vault's `sys/init`, delivers the recovery shares, and explains failures such as a lost response. */
import { randomUUID } from "node:crypto";
import { z } from "zod";
import { PortcullisError } from "../../shared/errors";
import type { VaultServer } from "../client/client";
import { GENERATE_ROOT_INSTRUCTIONS } from "../client/condition";
import { readSealStatus, type SealStatus } from "../client/node-status";
import { VaultRefusal, VaultUnreachable } from "../client/errors";
import { DEVELOPMENT_RECOVERY } from "./development";
import type { VaultInitializationInputs } from "./inputs";
import { parsePgpKey, assertKeysCanEncrypt } from "./pgp";
import type { ShareDelivery } from "./record";
import { openShareSecrets } from "./share-secrets";

export interface InitResult {
    readonly rootToken: string;
    readonly delivery: ShareDelivery;
    /** A random id for this call of `sys/init`, which tags the secrets that hold the shares. Absent with PGP keys. */
    readonly attempt?: string | undefined;
    /** Set if shares were lost: they could not be delivered, or the server returned the wrong number of them. */
    readonly deliveryError?: unknown;
}

const initResponseSchema = z.object({
    root_token: z.string().min(1),
    recovery_keys_base64: z.array(z.string().min(1)),
});

const INIT_PATH = "sys/init";

/**
 * Initialises the cluster. Vault returns the recovery shares only once, so this first tests that they can be delivered:
 * it encrypts to each PGP key, or writes to each secret in Secrets Manager.
 * @param previousAttempt the id of an earlier attempt whose cluster is gone; secrets tagged with it are overwritten
 * @throws PortcullisError if the cluster was not initialised, or if the response of `sys/init` was lost
 */
export async function initialiseCluster(
    server: VaultServer,
    inputs: VaultInitializationInputs,
    previousAttempt: string | undefined,
    now: Date,
): Promise<InitResult> {
    const { pgpKeys, secretsManager, owner, address } = inputs;
    const { recoveryShares: shareCount = 5, recoveryThreshold: threshold = 3 } = inputs;
    await assertKeysCanEncrypt(pgpKeys ?? [], inputs.product, now);
    const secrets = secretsManager && (await openShareSecrets(secretsManager, shareCount));
    await secrets?.prepare(owner, previousAttempt);

    const { root_token: rootToken, recovery_keys_base64: shares } = await callInit(server, address, {
        recovery_shares: shareCount,
        recovery_threshold: threshold,
        ...(pgpKeys === undefined ? {} : { recovery_pgp_keys: pgpKeys }),
    });
    const countError = shares.length === shareCount ? undefined : shareCountError(shares.length, shareCount);
    // Without PGP keys the shares are unencrypted, and must not reach the state.
    if (inputs.development !== undefined) return { rootToken, delivery: {} };
    if (secrets === undefined) {
        const pgpFingerprints = (pgpKeys ?? []).map((key) => parsePgpKey(key).fingerprint);
        return {
            rootToken,
            delivery: { encryptedShares: shares, pgpFingerprints },
            deliveryError: countError,
        };
    }
    const result = { rootToken, delivery: { shareSecrets: secrets.names }, attempt: randomUUID() };
    try {
        await secrets.deliver(shares, result.attempt);
        return { ...result, deliveryError: countError };
    } catch (error) {
        return { ...result, deliveryError: error };
    }
}

export function assertAutoUnseal(status: SealStatus, address: string): void {
    if (status.recovery_seal) return;
    throw new PortcullisError({
        code: "InvalidInput",
        property: "address",
        problem: `The node at ${address} does not unseal by itself: its configuration has no auto-unseal with a key service. Nothing was changed.`,
        remedy: 'Add a seal to its configuration, for example `seal "awskms"`. Shares are then only for recovery, and no node waits for people to unseal it.',
    });
}

function shareCountError(actual: number, expected: number): PortcullisError {
    return new PortcullisError({
        code: "ServiceError",
        property: "recoveryShares",
        problem: `The server returned ${actual} recovery shares instead of ${expected}. Those that it returned were kept.`,
        remedy: WIPE_CLUSTER_REMEDY,
    });
}

async function callInit(
    server: VaultServer,
    address: string,
    body: object,
): Promise<z.output<typeof initResponseSchema>> {
    try {
        return (await server.call("POST", INIT_PATH, initResponseSchema, { body, atMostOnce: true })).data;
    } catch (error) {
        // Vault may have initialised the cluster even if the connection broke or the response was an error.
        const mayHaveExecuted =
            error instanceof VaultUnreachable ? error.mayHaveSent : error instanceof VaultRefusal;
        if (!mayHaveExecuted) throw error;
        const isInitialised = await hasBecomeInitialised(server).catch(() => {
            throw unknownOutcomeError(address, error);
        });
        throw isInitialised ? sharesLostError(address, error) : error;
    }
}

/** Polls the seal status, because a failed `sys/init` may still be running on the server. */
async function hasBecomeInitialised(server: VaultServer): Promise<boolean> {
    for (let attempt = 0; attempt < 5; attempt += 1) {
        if ((await readSealStatus(server)).initialized) return true;
        await new Promise((resolve) => setTimeout(resolve, 500));
    }
    return false;
}

/**
 * Returns the first status of a node that is initialised. Queries once per node, each time on a new connection, because
 * a load balancer may route to a node that has not yet joined an existing cluster.
 */
export async function findInitialisedStatus(
    server: VaultServer,
    nodeCount: number,
): Promise<SealStatus | undefined> {
    for (let attempt = 0; attempt < nodeCount; attempt += 1) {
        const status = await readSealStatus(server, /* newConnection */ true);
        if (status.initialized) return status;
    }
    return undefined;
}

const WIPE_CLUSTER_REMEDY =
    "The cluster is still empty: wipe its nodes' storage (on AWS, replace all its instances at once), and run again.";

function unknownOutcomeError(address: string, cause: unknown): PortcullisError {
    return new PortcullisError({
        code: "Unreachable",
        property: "address",
        problem: `No answer to POST ${INIT_PATH} at ${address}, and the cluster can no longer be reached: it may have been initialised.`,
        remedy: "Run again once the cluster answers. If the cluster turns out to be initialised already, that run says what to do.",
        cause,
    });
}

export function sharesLostError(address: string, cause: unknown): PortcullisError {
    const detail = cause instanceof PortcullisError ? ` ${cause.problem}` : "";
    return new PortcullisError({
        code: "ServiceError",
        property: "address",
        problem: `The cluster at ${address} was initialised, but the response with its recovery shares and root token was lost: nobody has them.${detail}`,
        remedy: WIPE_CLUSTER_REMEDY,
        cause,
    });
}

/**
 * The error for when shares could not be written to Secrets Manager, or the server returned the wrong number.
 * Unencrypted shares are never saved in the state, where they would stay readable in old copies.
 */
export function sharesUndeliveredError(address: string, cause?: unknown): PortcullisError {
    const detail = cause instanceof Error ? ` (${cause.message})` : "";
    return new PortcullisError({
        code: "ServiceError",
        property: cause instanceof PortcullisError ? (cause.property ?? "secretsManager") : "secretsManager",
        problem: `The cluster at ${address} was initialised, but not all of its recovery shares could be delivered${detail}: the undelivered shares are lost.`,
        remedy: `${WIPE_CLUSTER_REMEDY} Secrets that were already created for the shares are reused.`,
        cause,
    });
}

/** The error for when the cluster is already initialised, but accepts none of the configured credentials. */
export function lockedOutError(inputs: VaultInitializationInputs, cause: unknown): PortcullisError {
    const { address, secretsManager } = inputs;
    const holders =
        secretsManager === undefined
            ? "the holders of the recovery shares"
            : `those who can read the secrets ${secretsManager.prefix}-1, ${secretsManager.prefix}-2 and so on`;
    return new PortcullisError({
        code: "Lockout",
        property: "administrators",
        problem: `The cluster at ${address} is already initialised, but the administrator cannot sign in with the configured certificate (\`portcullis:vaultClientCert\` or VAULT_CLIENT_CERT). Nothing was changed.`,
        remedy:
            inputs.development === undefined
                ? `If a first run of this program was interrupted and the cluster is still empty, wipe its nodes' storage and run again. Otherwise, ask ${holders} to ${GENERATE_ROOT_INSTRUCTIONS}, and run again: the administrators are written, and the token is revoked.`
                : DEVELOPMENT_RECOVERY,
        cause,
    });
}
