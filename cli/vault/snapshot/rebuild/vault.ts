/** Makes the calls of a rebuild to Vault's address. It never needs a node's own address, so a tunnel will do. */
import { randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { z } from "zod";
import { ignoreIf, PortcullisError } from "../../../../provider/shared/errors";
import { isPermanentFailure } from "../../../../provider/shared/https/failure";
import { closeAfter } from "../../../../provider/vault/client/calls";
import {
    createVaultClient,
    type ClientIdentity,
    type VaultServer,
    type VaultTarget,
} from "../../../../provider/vault/client/client";
import { VaultUnreachable, VaultRefusal } from "../../../../provider/vault/client/errors";
import { readLeader, readSealStatus } from "../../../../provider/vault/client/node-status";
import { isLoginRejected, signIn, signOut } from "../../../../provider/vault/client/session";
import { SnapshotRefused } from "../../../../provider/vault/snapshot/errors";
import { listRaftServers } from "../restore/target-cluster";
import type { Vault } from "./rebuild";
import { TEMPORARY_SHARES, type Answer } from "./situation";
import { locatePage } from "../../../../provider/shared/manual";

const initSchema = z.object({ root_token: z.string().min(1) });
/** A node says that the key is missing only once it has read the whole body. */
const missingKeySchema = z.object({ errors: z.tuple([z.string().includes("'key'")]) });

const PROBE_OPTIONS = { retryWindowMs: 0, timeoutMs: 10_000 };
const PARALLEL_PROBES = 10;
const STARTUP_TIMEOUT_MS = 120_000;
const MEASURING_MS = 5_000;
/** The pieces of a test upload stay below the servers' limits for a JSON string, and for a request. */
const PIECE_BYTES = 128 * 1024;
const MAX_PIECES = 64;

/** @param identity an administrator's certificate, with which the voters are listed */
export function openVault(target: VaultTarget, identity: ClientIdentity | undefined): Vault {
    const probeOnce = () => closeAfter(createVaultClient(target, undefined, PROBE_OPTIONS), askNode);
    return {
        async probe(connections) {
            const answers: Answer[] = [];
            // An active node settles what the cluster has, and so does an address at which nothing answers.
            const isSettled = (): boolean =>
                answers.some(({ kind }) => kind === "active") || answers.every(({ kind }) => kind === "none");
            do {
                const length = Math.min(PARALLEL_PROBES, connections - answers.length);
                answers.push(...(await Promise.all(Array.from({ length }, probeOnce))));
            } while (answers.length < connections && !isSettled());
            return answers;
        },
        estimateUploadMs: (size) =>
            closeAfter(createVaultClient(target, undefined, { retryWindowMs: 0 }), (server) =>
                measureLink(server, size),
            ),
        async initialise(node) {
            const body = { recovery_shares: TEMPORARY_SHARES, recovery_threshold: TEMPORARY_SHARES };
            const { data } = await closeAfter(createVaultClient(target, undefined), (server) =>
                server.call("POST", "sys/init", initSchema, { body, atMostOnce: true }),
            );
            const deadline = Date.now() + STARTUP_TIMEOUT_MS;
            while (Date.now() < deadline) {
                const answer = await probeOnce();
                if (answer.kind === "active") return { token: data.root_token, active: answer };
                await sleep(500);
            }
            throw new SnapshotRefused(
                `The new node ${node} was initialised, but does not become active.`,
                `Its console says why: see "If a node does not start" in ${locatePage("docs/reference/topics/vault-troubleshooting.md")}. Then run the same command again.`,
            );
        },
        listVoters: async () => identity && closeAfter(createVaultClient(target, identity), readVoters),
    };
}

/** @throws VaultUnreachable if waiting cannot help, as with a certificate that is not trusted */
async function askNode(server: VaultServer): Promise<Answer> {
    try {
        const seal = await readSealStatus(server);
        if (!seal.initialized) return { kind: "uninitialised" };
        const inactive = { kind: "inactive", recoveryShares: seal.n } as const;
        if (seal.sealed) return inactive;
        // This call waits for a restore that is under way, so the time is never one from before that restore.
        const leader = await readLeader(server).catch(
            ignoreIf((error) => error instanceof VaultRefusal && [500, 503].includes(error.status)),
        );
        if (leader?.is_self !== true || !seal.cluster_id || !URL.canParse(leader.leader_address))
            return inactive;
        return {
            kind: "active",
            recoveryShares: seal.n,
            clusterId: seal.cluster_id,
            address: new URL(leader.leader_address).hostname,
            activeSince: leader.active_time,
        };
    } catch (error) {
        if (error instanceof VaultUnreachable && isPermanentFailure(error.reason)) throw error;
        if (!(error instanceof PortcullisError)) throw error;
        return { kind: "none", reason: error.problem };
    }
}

/**
 * Times ever larger uploads of random text. They go to `sys/unseal`, which even a sealed or uninitialised node reads
 * without a token, and which does nothing without a key.
 */
async function measureLink(server: VaultServer, size: number): Promise<number | undefined> {
    const piece = randomBytes(PIECE_BYTES).toString("base64").slice(0, PIECE_BYTES);
    let [sent, elapsedMs] = [0, 0];
    try {
        // Connects before the clock starts.
        await readSealStatus(server);
        const startedAt = Date.now();
        for (
            let count = 1;
            sent < size && elapsedMs < MEASURING_MS;
            count = Math.min(count * 2, MAX_PIECES)
        ) {
            const body = { padding: Array<string>(count).fill(piece) };
            await server.call("POST", "sys/unseal", missingKeySchema, { body, acceptStatuses: [400] });
            [sent, elapsedMs] = [sent + count * PIECE_BYTES, Date.now() - startedAt];
        }
        return (elapsedMs * size) / sent;
    } catch (error) {
        if (error instanceof PortcullisError) return undefined;
        throw error;
    }
}

/** Returns undefined if the certificate is not that of an administrator in the restored data. */
async function readVoters(server: VaultServer): Promise<readonly string[] | undefined> {
    try {
        const session = await signIn(server, [undefined]);
        const servers = await listRaftServers(session).finally(() => signOut(session));
        return servers.filter(({ voter }) => voter).map(({ node_id: id }) => id);
    } catch (error) {
        if (isLoginRejected(error)) return undefined;
        throw error;
    }
}
