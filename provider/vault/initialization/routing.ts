/** Waits for a new cluster's address: until it answers, and later until it leads only to nodes that serve requests. */
import { setTimeout as sleep } from "node:timers/promises";
import { isPermanentFailure } from "../../shared/https/failure";
import type { VaultServer } from "../client/client";
import { hasKnownLeader } from "../client/condition";
import { readSealStatus, type SealStatus } from "../client/node-status";
import { VaultRefusal, VaultUnreachable, VaultUnusableAnswer } from "../client/errors";
import { locatePage } from "../../shared/manual";
import type { VaultInitializationInputs } from "./inputs";

/** How long a cluster created in the same deployment may take to boot and register with its load balancer. */
const FIRST_RESPONSE_TIMEOUT_MS = 10 * 60_000;
/** If a balancer picks nodes at random, so many probes miss one sealed node less than once in 40,000 times. */
const PROBES_PER_NODE = 10;
const ROUTING_TIMEOUT_MS = 180_000;
const PAUSE_MS = 1_000;

/** Reads the seal status. If the cluster does not respond yet, logs a message and keeps waiting. */
export async function waitForSealStatus(
    server: VaultServer,
    address: string,
    log: ((message: string) => void) | undefined,
): Promise<SealStatus> {
    try {
        return await readSealStatus(server);
    } catch (error) {
        if (!(error instanceof VaultUnreachable) || isPermanentFailure(error.reason)) throw error;
        log?.(
            `No answer from ${address} yet. New nodes and their load balancer take a few minutes: waiting for up to ${FIRST_RESPONSE_TIMEOUT_MS / 60_000} minutes. If you need a tunnel, open it now. If no node answers by then, see "If a node does not start" in ${locatePage("docs/reference/topics/vault-troubleshooting.md")}.`,
        );
        return readSealStatus(server.withRetryWindow(FIRST_RESPONSE_TIMEOUT_MS));
    }
}

export interface RoutingOptions {
    readonly log?: ((text: string) => void) | undefined;
    readonly timeoutMs?: number | undefined;
}

/**
 * A load balancer without healthy targets sends connections to all of them, and the other nodes stay sealed until they
 * have joined. The resources that follow the initialisation use the Vault provider, which would fail on such a node.
 * Only logs a timeout, because the initialisation is complete.
 */
export async function waitForRouting(
    server: VaultServer,
    { address, nodes }: Pick<VaultInitializationInputs, "address" | "nodes">,
    { log, timeoutMs = ROUTING_TIMEOUT_MS }: RoutingOptions,
): Promise<void> {
    if (nodes === 1) return;
    const deadline = Date.now() + timeoutMs;
    let successes = 0;
    while (successes < PROBES_PER_NODE * nodes) {
        if (await reachesServingNode(server)) successes += 1;
        else if (Date.now() < deadline) {
            successes = 0;
            await sleep(PAUSE_MS);
        } else {
            log?.(
                `Some connections to ${address} still reach a node that is sealed or has not joined. If a later step fails for that reason, check the load balancer's targets, and run again.`,
            );
            return;
        }
    }
}

async function reachesServingNode(server: VaultServer): Promise<boolean> {
    try {
        return await hasKnownLeader(server, { newConnection: true, retryWindowMs: 0 });
    } catch (error) {
        const failures = [VaultRefusal, VaultUnreachable, VaultUnusableAnswer];
        if (failures.some((failure) => error instanceof failure)) return false;
        throw error;
    }
}
