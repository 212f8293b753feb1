/**
 * Checks that this machine's CloudHSM CLI reaches the cluster that the stack manages. `--cluster-id` only selects an
 * entry in the CLI's configuration, and HSMs never report their cluster's ID, so HSM serial numbers identify it.
 */
import { z } from "zod";
import { parseValidItems, type Declarations } from "../engine/declarations";
import { PortcullisError } from "../shared/errors";
import { joinNames } from "../shared/text/join-names";
import { ADOPT_CLUSTER_VARIABLE } from "../shared/settings/adopted-cluster";
import type { HsmAccess } from "./connect";
import type { Ledger } from "./ledger/ledger";
import { isSameUser } from "./names";
import { getTraits } from "./operation/traits";
import { MIN_QUORUM, type ApprovalPolicy } from "./quorum/policy";
import { readClusterState, type ClusterState } from "./session";

/** Recognises a cluster by the changes that this stack made to it. Used if no serial number is recorded. */
export interface ClusterFingerprint {
    /** The expected changes, as a noun phrase for the error message. */
    readonly text: string;
    readonly matches: (state: ClusterState) => boolean;
}

export interface KnownCluster {
    readonly cluster: string;
    /** The recorded serial numbers, if any. One match is enough, since AWS replaces HSMs one at a time. */
    readonly serials: readonly string[];
    readonly fingerprint?: ClusterFingerprint | undefined;
}

/** How long a preview waits for each response of the CLI. */
const PROBE_TIMEOUT_MS = 5_000;

/**
 * Checks that the CLI reaches the expected cluster, and returns the serial numbers of its HSMs. The check does not log
 * in, so no password is sent to a wrong cluster.
 * @throws PortcullisError `AmbiguousMatch` if the CLI reaches a different cluster
 */
export async function confirmCluster(
    client: HsmAccess,
    { cluster, serials, fingerprint }: KnownCluster,
    timeoutMs?: number,
): Promise<readonly string[]> {
    // `username()` throws if the settings are missing. That error is clearer than a failure to start the CLI.
    client.username();
    const session = await client.openAnonymous(cluster, timeoutMs);
    try {
        const liveSerials = await session.serials();
        // `adoptedSerial` is the user's override: a cluster that has that HSM is always accepted.
        if (liveSerials.some((serial) => serial === client.adoptedSerial || serials.includes(serial)))
            return liveSerials;
        if (serials.length > 0) {
            const reason = `this stack has recorded the HSMs ${joinNames(serials)}`;
            throw otherClusterError(cluster, liveSerials, reason);
        }
        if (fingerprint === undefined || fingerprint.matches(await readClusterState(session)))
            return liveSerials;
        throw otherClusterError(cluster, liveSerials, `those HSMs do not have ${fingerprint.text}`);
    } finally {
        await session.close();
    }
}

/** Runs `confirmCluster` in a preview, where missing settings and an unreachable cluster are not errors. */
export async function probeCluster(connect: () => HsmAccess, knownCluster: KnownCluster): Promise<void> {
    try {
        await confirmCluster(connect(), knownCluster, PROBE_TIMEOUT_MS);
    } catch (error) {
        if (!(error instanceof PortcullisError) || error.code === "AmbiguousMatch") throw error;
    }
}

/** Lists the cluster's serial numbers from the states of the resources that this deployment has seen so far. */
export function listRecordedSerials(declared: Declarations, cluster: string): readonly string[] {
    const stateSchema = z.object({ cluster: z.literal(cluster), hsmSerials: z.array(z.string()) });
    const states = [
        ...declared.listStates("cloudhsm:QuorumPolicy"),
        ...declared.listStates("cloudhsm:ApprovedOperation"),
    ];
    return [...new Set(parseValidItems(stateSchema, states).flatMap(({ hsmSerials }) => hsmSerials))];
}

/** Recognises a cluster on which the approval policy was deployed: it has a quorum, and registered approvers. */
export function getPolicyFingerprint({ approvers }: ApprovalPolicy): ClusterFingerprint {
    return {
        text: "the quorum and the approvers that this stack has set up",
        matches: ({ users, values }) => {
            const registered = approvers.filter(({ username }) =>
                users.some((user) => user.hasQuorumKey && isSameUser(user.username, username)),
            );
            return (values.quorum ?? 1) >= MIN_QUORUM && registered.length >= MIN_QUORUM;
        },
    };
}

/** Recognises a cluster by the result of any logged operation. Returns undefined if no result can be checked. */
export function getLedgerFingerprint({ entries }: Ledger, cluster: string): ClusterFingerprint | undefined {
    const done = entries.filter((entry) => entry.event === "done" && entry.cluster === cluster);
    // Keep only the last operation on each subject (a user or service), because it may have undone earlier ones.
    const latestBySubject = new Map(done.map(({ operation }) => [getTraits(operation).subject, operation]));
    const resultChecks = [...latestBySubject.values()]
        // A deletion proves nothing: the user is missing from every other cluster too.
        .filter(({ action }) => action !== "deleteUser")
        .flatMap((operation) => getTraits(operation).isApplied ?? []);
    if (resultChecks.length === 0) return undefined;
    return {
        text: "the result of any operation in the ledger",
        matches: (state) => resultChecks.some((isApplied) => isApplied(state)),
    };
}

function otherClusterError(cluster: string, liveSerials: readonly string[], reason: string): PortcullisError {
    return new PortcullisError({
        code: "AmbiguousMatch",
        property: "cluster",
        problem: `This machine reaches HSMs that may not belong to ${cluster}: the CloudHSM CLI lists ${joinNames(liveSerials)}, but ${reason}. Nothing was changed.`,
        remedy: `Correct \`command\` in the file that PORTCULLIS_CLOUDHSM names, or the CLI's entry for ${cluster} (\`configure-cli\`). If it is the right cluster, for example after all its HSMs were replaced, run \`pulumi up --refresh\` once with ${ADOPT_CLUSTER_VARIABLE}=${liveSerials[0] ?? ""}.`,
    });
}
