/** Implements the ApprovedOperation resource, which runs one approved operation on a CloudHSM cluster, once. */
import { findChangedProperties } from "../engine/changes";
import { PortcullisError } from "../shared/errors";
import type { Context, ResourceType } from "../engine/resource";
import { SerialQueue } from "../shared/serial-queue";
import { confirmCluster, getLedgerFingerprint, listRecordedSerials } from "./cluster-identity";
import type { HsmAccess } from "./connect";
import { listOperationLines, listStoredOperations } from "./ledger/completion";
import { withLedgerLock, appendEntry, readLedgerFile, completeLedgerFile } from "./ledger/ledger-file";
import { readManifest } from "./manifest/manifest";
import { isSameUser } from "./names";
import {
    checkOperationInputs,
    listCompletedManifests,
    operationInputsSchema,
    isSameManifest,
    type ApprovedOperationInputs,
} from "./operation-inputs";
import { getTraits } from "./operation/traits";
import type { ApprovedRequest } from "./runner/checks";
import { runApprovedOperation } from "./runner/run";
import type { RunnerDeps } from "./runner/deps";
import { toWarnings } from "../shared/access/result";

export interface ApprovedOperationState extends ApprovedOperationInputs {
    /** The digest of the manifest, the file that describes the operation and that approvers sign. */
    readonly digest: string;
    /** ISO 8601, in UTC. */
    readonly doneAt: string;
    /**
     * The approvers who signed the quorum token that the HSMs required. If the HSMs required no token, the approvers
     * who signed the manifest.
     */
    readonly approvedBy: readonly string[];
    /** The digest of the operation's entry in the ledger (the log of operations). It reveals an altered ledger. */
    readonly entry: string;
    /** What the operation added to the ledger. Absent if 0.4.0 or earlier ran it. */
    readonly ledgerLines?: string[] | undefined;
    /**
     * The serial numbers of the HSMs that ran the operation. To prove that it is on the same cluster, a later operation
     * must reach one of these HSMs, or an HSM that the QuorumPolicy resource recorded.
     */
    readonly hsmSerials?: readonly string[] | undefined;
}

const TYPE_TOKEN = "cloudhsm:ApprovedOperation";
/** Allows one session at a time, because the HSMs refuse to change a user who is logged in elsewhere. */
const sessionQueue = new SerialQueue();

export const approvedOperation: ResourceType<ApprovedOperationInputs, ApprovedOperationState, HsmAccess> = {
    token: TYPE_TOKEN,
    schema: operationInputsSchema,

    check: checkOperationInputs,

    /** Publishes the state, by which new operations in this deployment identify the cluster and complete the ledger. */
    async verify(state, { ledger }, context) {
        const moved = { ...state, ledger: typeof ledger === "string" ? ledger : state.ledger };
        context.declared.recordState(TYPE_TOKEN, moved);
        // An altered ledger stops a refresh and the next operation, but not the stack's other changes.
        await reconcileLedger(moved, context).catch((error: unknown) => {
            if (!(error instanceof PortcullisError)) throw error;
            context.log?.(toWarnings([error.message]));
        });
    },

    diff(state, inputs) {
        const immutable = ["cluster", "requester", "operation", "manifest"] as const;
        const replaces = findChangedProperties(state, inputs, immutable, { manifest: isSameManifest });
        return { changed: [...replaces, ...findChangedProperties(state, inputs, ["ledger"])], replaces };
    },

    async create(inputs, context) {
        const { client, declared } = context;
        const { cluster, ledger } = inputs;
        const request = toApprovedRequest(inputs, listCompletedManifests(declared.list(TYPE_TOKEN), cluster));
        let hsmSerials: readonly string[] = [];
        const checkCluster = async (): Promise<void> => {
            // The fingerprint recognises the cluster by the results of the operations in the ledger.
            const fingerprint = getLedgerFingerprint(await readLedgerFile(ledger), cluster);
            const serials = listRecordedSerials(declared, cluster);
            hsmSerials = await confirmCluster(client, { cluster, serials, fingerprint });
        };
        const deps = createRunnerDeps(inputs, context, checkCluster);
        const entry = await sessionQueue.run(() => runApprovedOperation(request, deps));
        const { manifest: digest, at: doneAt, approvers: approvedBy } = entry;
        const ledgerLines = listOperationLines(await readLedgerFile(ledger), entry);
        const state = { ...inputs, digest, doneAt, approvedBy, entry: entry.digest, ledgerLines, hsmSerials };
        return { id: digest, state };
    },

    /** Checks only the ledger. The cluster is not read, because a later operation may have undone this one. */
    async read(id, state, context) {
        await reconcileLedger(state, context);
        return { id, state };
    },

    async update(_id, state, inputs) {
        await readLedgerFile(inputs.ledger, [state]);
        return { ...state, ...inputs };
    },

    // Deleting changes nothing in the cluster: undoing an operation takes another approved operation.
    delete: () => Promise.resolve(),
};

/** Warns if the ledger lacks the operation. Only a deployment writes the file. Throws if the ledger was altered. */
async function reconcileLedger(state: ApprovedOperationState, context: Context<unknown>): Promise<void> {
    const { ledger: path, entry, operation, doneAt } = state;
    if ((await readLedgerFile(path)).entries.some(({ digest }) => digest === entry)) return;
    const stored = listStoredOperations([state, ...context.declared.listStates(TYPE_TOKEN)], path);
    const completed = await (context.declared.isDeployment
        ? completeLedgerFile(path, context, stored)
        : readLedgerFile(path, stored));
    const step = completed.entries.some(({ digest }) => digest === entry)
        ? "`pulumi up` adds the entry from the state: commit and merge that ledger."
        : "Merge the ledger that was written when it ran. Only if that ledger is lost for good, remove the finished operation from the program to stop this warning.";
    context.log?.(
        toWarnings([
            `The ledger ${path} lacks the operation of ${doneAt}, to ${getTraits(operation).description}. The operation does not run again. ${step}`,
        ]),
    );
}

/** @throws PortcullisError `InvalidInput` if the manifest is missing or invalid */
export function toApprovedRequest(
    { manifest, approvals, policy, cluster, requester, operation }: ApprovedOperationInputs,
    completedManifests: readonly string[],
): ApprovedRequest {
    if (manifest === undefined) throw missingManifestError();
    const declared = { approvals, policy, cluster, requester, operation };
    return { ...declared, manifest: readManifest(manifest), completedManifests };
}

/** @param checkCluster runs before the login, and throws if the CLI reaches the wrong cluster */
function createRunnerDeps(
    { cluster, requester, ledger }: ApprovedOperationInputs,
    { client, declared, ...clock }: Context<HsmAccess>,
    checkCluster: () => Promise<void>,
): RunnerDeps {
    return {
        now: clock.now,
        sleep: clock.sleep,
        openSession: async () => {
            const username = client.username();
            if (!isSameUser(username, requester)) throw wrongUserError(username, requester);
            await checkCluster();
            return client.open(cluster);
        },
        acceptsPassword: async (username, role, password) => {
            try {
                await (await client.open(cluster, { username, role, password })).close();
                return true;
            } catch (error) {
                // `ServiceError` means that the HSMs rejected the password. Other errors are inconclusive.
                if (error instanceof PortcullisError && error.code === "ServiceError") return false;
                throw error;
            }
        },
        getNewPassword: (username) => client.getNewPassword(username),
        withLock: (name, work) => withLedgerLock(ledger, name, clock, work),
        ledger: {
            read: () =>
                completeLedgerFile(
                    ledger,
                    clock,
                    listStoredOperations(declared.listStates(TYPE_TOKEN), ledger),
                ),
            append: (event) => appendEntry(ledger, clock, event),
        },
        openExchange: () => client.openExchange(),
    };
}

function missingManifestError(): PortcullisError {
    return new PortcullisError({
        code: "InvalidInput",
        property: "manifest",
        problem: "The operation has no manifest, so it has no approvals. Nothing was changed.",
        remedy: "Write a manifest with `portcullis propose`, have it approved, and commit the manifest and its approvals.",
    });
}

function wrongUserError(username: string, requester: string): PortcullisError {
    return new PortcullisError({
        code: "InvalidConfiguration",
        property: "username",
        problem: `The operation must be run by ${requester}, but the settings of this machine log in as ${username}. Nothing was changed.`,
        remedy: `Set the username and password of ${requester} in the file that PORTCULLIS_CLOUDHSM names, or write a manifest with ${username} as requester and have it approved.`,
    });
}
