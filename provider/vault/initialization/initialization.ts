/** Implements the VaultInitialization resource, which initialises a cluster and manages administrators' access. */
import { findChangedProperties } from "../../engine/changes";
import { PortcullisError } from "../../shared/errors";
import { checkInputs, isKnown } from "../../engine/inputs";
import { PartialFailure, type Context, type ResourceType } from "../../engine/resource";
import { isSecretInput, keepSecretFlags } from "../../engine/secret-inputs";
import { closeAfter, type Session } from "../client/calls";
import {
    isHandoverConfirmed,
    rememberAdministrator,
    listLeftoverWarnings,
    reviewFirstAccess,
    verifyAccess,
} from "./access-review";
import { buildExpiryWarning, type Administrator } from "./administrators";
import type { VaultServer } from "../client/client";
import { assertSameCluster, assertNoEarlierInitialisation, verifyCluster } from "../client/cluster-identity";
import {
    readAppliedIndex,
    determineCondition,
    isHealthy,
    hasKnownLeader,
    waitForReplication,
    isClusterUnavailable,
    conditionError,
} from "../client/condition";
import { readHealth, readSealStatus } from "../client/node-status";
import type { NodeObservation } from "../client/condition";
import { detectDrift } from "./configure";
import { hasUnstoredUpdate } from "../client/unstored-update";
import type { VaultAccess } from "../client/connect";
import { DEVELOPMENT_RECOVERY, withDevelopmentIdentity } from "./development";
import { finishInitialization, updateCluster, type FinishOptions, type InitProgress } from "./finish";
import { assertAutoUnseal, findInitialisedStatus, initialiseCluster } from "./init-call";
import { waitForRouting, waitForSealStatus } from "./routing";
import {
    validateInitialization,
    initializationSchema,
    RECOVERY_INPUTS,
    withShareDefaults,
    type VaultInitializationInputs,
} from "./inputs";
import type { VaultInitializationState } from "./state";
import { pickShareDelivery } from "./record";
import { ADOPTION_NOTE, openRecoverySession } from "./recovery-token";
import {
    findCurrentAdmin,
    isLoginRejected,
    listLoginRoles,
    requireCurrentAdministrator,
    signIn,
    signOut,
} from "../client/session";
import { advanceShares } from "../shares/advance";
import { refreshShares } from "../shares/observe";
import { assertSharesCanChange, describeNextStep } from "../shares/preview";
import { carryShares, needsShareUpdate } from "../shares/share-sets";
import { quoteArgument } from "../../shared/text/naming";

export type { VaultInitializationInputs, VaultInitializationState };

/** How long a newly initialised cluster may take to unseal and elect a leader. */
const STARTUP_TIMEOUT_MS = 120_000;

export const vaultInitialization: ResourceType<
    VaultInitializationInputs,
    VaultInitializationState,
    VaultAccess
> = {
    token: "vault:VaultInitialization",
    schema: initializationSchema,

    check(inputs, now, previousInputs) {
        const checked = checkInputs(initializationSchema, inputs, (planned) =>
            validateInitialization(planned, previousInputs),
        );
        if (checked.failures.length > 0) return checked;
        const { administrators } = checked.inputs;
        const expiryWarning = isKnown<readonly Administrator[]>(administrators)
            ? buildExpiryWarning(
                  isSecretInput("administrators", inputs)
                      ? administrators.map((admin) => ({ ...admin, name: "[secret]" }))
                      : administrators,
                  now,
              )
            : undefined;
        // Later deployments are reviewed in `verify`, which has the state.
        const isFirst = Object.keys(previousInputs ?? {}).length === 0;
        const { refusal, results = [] } = isFirst
            ? reviewFirstAccess(keepSecretFlags(checked.inputs, inputs), now)
            : {};
        if (refusal) return { ...checked, failures: [{ property: "protect", reason: refusal.message }] };
        const note = [
            ...(expiryWarning === undefined ? [] : [expiryWarning]),
            ...results,
            ...(isFirst && checked.inputs.adopt === true ? [ADOPTION_NOTE] : []),
        ];
        const warnings = listLeftoverWarnings(checked.inputs, previousInputs);
        return { ...checked, inputs: withShareDefaults(checked.inputs), note, warnings };
    },

    async verify(state, inputs, context) {
        await verifyCluster(state, inputs, withDevelopmentIdentity(context, inputs));
        verifyAccess(state, inputs, withDevelopmentIdentity(context, inputs));
        if (context.declared.hasProgram) await assertSharesCanChange(state, inputs, context.now());
    },

    diff(state, inputs) {
        const changed: string[] = findChangedProperties(state, inputs, [
            ...(["address", "serverName", "caCertificatePem", "product", "nodes", "owner"] as const),
            ...RECOVERY_INPUTS,
            ...(["administrators", "autopilot", "node", "auditDevices", "development"] as const),
        ]);
        if (!isHealthy(state.condition)) changed.push("condition");
        if (state.drifted.length > 0) changed.push("drifted");
        if (state.unfinished !== undefined) changed.push("unfinished");
        if (changed.length === 0 && needsShareUpdate(state, inputs)) changed.push("shareStep");
        const note = describeNextStep(state, inputs);
        return { changed, replaces: [], ...(note !== undefined && { note }) };
    },

    async drift(_id, state, inputs, context) {
        const isStale = await hasUnstoredUpdate(state, withDevelopmentIdentity(context, inputs));
        return { changed: isStale ? ["drifted"] : [], replaces: [] };
    },

    async create(inputs, context) {
        const { client, now, log } = withDevelopmentIdentity(context, inputs);
        const admin = requireCurrentAdministrator(inputs.administrators, client.identity, now());
        return closeAfter(client.open(inputs), async (server) => {
            const id = inputs.address;
            assertAutoUnseal(await waitForSealStatus(server, id, log), inputs.address);
            const isEmpty = (await findInitialisedStatus(server, inputs.nodes)) === undefined;
            const state = isEmpty
                ? await initialiseAndFinish(id, server, inputs, client, now())
                : await finishInitialization({
                      server: server.withRetryWindow(STARTUP_TIMEOUT_MS),
                      inputs,
                      admin,
                      recoveryToken: client.recoveryToken,
                      warn: log,
                  });
            await waitForRouting(server, inputs, { log });
            const created = isEmpty ? state : await refreshShares(state, context, { isTakeover: true });
            return { id, state: { ...created, ...rememberAdministrator(undefined, inputs, context) } };
        });
    },

    async read(id, state, context) {
        const { client, now } = withDevelopmentIdentity(context, state);
        return closeAfter(client.open(state), async (server) => {
            const status = await readSealStatus(server);
            if (status.initialized) assertSameCluster(state, status.cluster_id);
            const { session, ...observation } = await observeNode(server, state, client, now(), status);
            const condition = determineCondition(observation);
            const canReadConfiguration = session !== undefined && condition === "ready";
            const drifted = canReadConfiguration ? await detectDrift(session, state) : [];
            if (canReadConfiguration) await signOut(session);
            const canReadShares = canReadConfiguration && state.unfinished === undefined;
            const refreshed = canReadShares ? await refreshShares(state, context) : state;
            return { id, state: { ...refreshed, condition, drifted } };
        });
    },

    async update(id, state, inputs, context) {
        await assertSharesCanChange(state, inputs, context.now());
        const configured = {
            ...(await updateConfiguration(id, state, inputs, context)),
            ...rememberAdministrator(state, inputs, context),
        };
        if (state.unfinished !== undefined) return configured;
        // The shares come last, so that nothing about them can delay the removal of an administrator.
        const updated = carryShares(state, configured);
        if (!needsShareUpdate(state, inputs)) return updated;
        if (findCurrentAdmin(inputs, context.client, context.now()))
            return advanceShares(id, updated, context);
        context.log?.(
            `To continue replacing the recovery shares, run \`pulumi up\` as one of the new ${quoteArgument("administrators")}.`,
        );
        return { ...updated, shareStep: "update" };
    },

    // Deleting only removes the resource from the state. The component that runs the nodes destroys the cluster.
    delete: () => Promise.resolve(),
};

/** Applies all inputs but those of the recovery shares. Finishes an initialisation or a recovery, if one is due. */
async function updateConfiguration(
    id: string,
    state: VaultInitializationState,
    inputs: VaultInitializationInputs,
    context: Context<VaultAccess>,
): Promise<VaultInitializationState> {
    const { client, now, log } = withDevelopmentIdentity(context, inputs);
    const { recoveryToken } = client;
    const { owner, clusterName, clusterId, unfinished } = state;
    const sharedOptions = { inputs, recoveryToken, last: state, warn: log };
    const requireAdmin = () => requireCurrentAdministrator(inputs.administrators, client.identity, now());
    return closeAfter(client.open(inputs), async (server) => {
        const status = await readSealStatus(server);
        if (status.initialized) assertSameCluster({ ...state, ...inputs }, status.cluster_id);
        const isSameCluster = clusterId !== undefined && clusterId === status.cluster_id;
        // Once shares have been replaced, the cluster may hold a snapshot with other shares than the state's.
        const delivery = state.formerShares === undefined ? pickShareDelivery(state) : {};
        const progress: InitProgress = { ...delivery, owner, isSameCluster };
        if (unfinished !== undefined) {
            const admin = requireAdmin();
            if (!isSameCluster) assertSameAddress(state, inputs.address);
            const isEmpty = !status.initialized && !(await findInitialisedStatus(server, inputs.nodes));
            if (isEmpty) assertNoEarlierInitialisation(state);
            const savedProgress: InitProgress = { ...unfinished, ...progress, clusterId };
            const finished = isEmpty
                ? await initialiseAndFinish(id, server, inputs, client, now(), state)
                : await finishOrSaveProgress(id, savedProgress, { ...sharedOptions, server, admin });
            await waitForRouting(server, inputs, { log });
            return finished;
        }
        const { session, ...health } = await observeNode(server, state, client, now(), status, inputs);
        const condition = determineCondition(health);
        const currentAdmin = findCurrentAdmin(inputs, client, now());
        // Recover if the node rejects the administrator's certificate (the condition "shut"). If the recovery token
        // is valid, recover even when the login works: the role or policy may have been tampered with.
        const shouldRecover =
            recoveryToken !== undefined &&
            (condition === "shut" ||
                (condition === "ready" &&
                    currentAdmin !== undefined &&
                    (await openRecoverySession(server, recoveryToken)) !== undefined));
        if (shouldRecover) {
            const admin = requireAdmin();
            if (session !== undefined) await signOut(session);
            return finishInitialization({ ...sharedOptions, server, admin, progress });
        }
        const recovery = inputs.development && DEVELOPMENT_RECOVERY;
        if (!isHealthy(condition)) throw conditionError(condition, inputs.address, recovery);
        if (session === undefined) {
            // This call throws a clearer error if the certificate is missing or matches no administrator.
            requireAdmin();
            throw conditionError("shut", inputs.address, recovery);
        }
        const isHandover = isHandoverConfirmed(state, inputs, now());
        await updateCluster({ ...sharedOptions, session, currentAdmin, isHandover, now: now() });
        await signOut(session);
        return { ...inputs, ...pickShareDelivery(state), clusterName, clusterId, condition, drifted: [] };
    });
}

/** Calls `sys/init` and finishes the initialisation. If a later step fails, the progress is saved in the state. */
async function initialiseAndFinish(
    id: string,
    server: VaultServer,
    inputs: VaultInitializationInputs,
    { identity }: VaultAccess,
    now: Date,
    previousState?: VaultInitializationState,
): Promise<VaultInitializationState> {
    const admin = requireCurrentAdministrator(inputs.administrators, identity, now);
    const result = await initialiseCluster(server, inputs, previousState?.unfinished?.attempt, now);
    const { rootToken, delivery, attempt } = result;
    // If the recovery shares could not be delivered, they are lost, and the cluster must be recreated.
    const outcome: InitProgress =
        result.deliveryError === undefined ? { rootToken } : { lost: true, cause: result.deliveryError };
    const progress: InitProgress = {
        ...delivery,
        ...outcome,
        attempt,
        isJustInitialised: true,
        isSameCluster: true,
    };
    return finishOrSaveProgress(id, progress, { server, inputs, admin });
}

/** Finishes the initialisation. On failure, throws a PartialFailure with the state that the next run resumes from. */
async function finishOrSaveProgress(id: string, progress: InitProgress, options: FinishOptions) {
    const { server, inputs } = options;
    try {
        const patientServer = server.withRetryWindow(STARTUP_TIMEOUT_MS);
        return await finishInitialization({ ...options, server: patientServer, progress });
    } catch (error) {
        // Store the cluster's id, so that the next run can recognise it. Try only once: the cluster may be down.
        const status = progress.isSameCluster
            ? await readSealStatus(server.withRetryWindow(0)).catch(() => undefined)
            : undefined;
        const clusterId = status?.cluster_id ?? progress.clusterId;
        const { rootToken, lost, attempt } = progress;
        const state: VaultInitializationState = {
            ...inputs,
            ...pickShareDelivery(progress),
            ...(clusterId && { clusterId }),
            condition: "ready",
            drifted: [],
            unfinished: {
                ...(rootToken && { rootToken }),
                ...(lost && { lost }),
                ...(attempt && { attempt }),
            },
        };
        throw new PartialFailure(id, state, error);
    }
}

/** Probes the node's health and tries to sign in. The result includes the session if the login succeeded. */
async function observeNode(
    server: VaultServer,
    state: VaultInitializationState,
    client: VaultAccess,
    now: Date,
    status: { readonly initialized: boolean; readonly sealed: boolean },
    newInputs?: VaultInitializationInputs,
): Promise<NodeObservation & { readonly session?: Session | undefined }> {
    const { standby, removed_from_cluster: removedFromCluster } = await readHealth(server);
    const observation = { ...status, standby, removedFromCluster };
    if (!status.initialized || status.sealed || removedFromCluster)
        return { ...observation, signIn: "untried" };
    if (client.identity === undefined)
        return { ...observation, signIn: "untried", knowsLeader: !standby || (await hasKnownLeader(server)) };
    const candidateAdmins = [
        newInputs && findCurrentAdmin(newInputs, client, now),
        findCurrentAdmin(state, client, now),
    ];
    try {
        const appliedRaftIndex = await readAppliedIndex(server);
        const session = await signIn(server, listLoginRoles(...candidateAdmins));
        const isReplicating = !standby || (await waitForReplication(server, appliedRaftIndex));
        return { ...observation, session, signIn: "done", isReplicating };
    } catch (error) {
        if (isLoginRejected(error)) return { ...observation, signIn: "refused" };
        if (isClusterUnavailable(error)) return { ...observation, signIn: "unavailable" };
        throw error;
    }
}

/** Throws if the address changed during an unfinished initialisation: the stored root token is for the old cluster. */
function assertSameAddress(state: VaultInitializationState, address: string): void {
    const { address: previousAddress, clusterId } = state;
    if (address === previousAddress) return;
    const relation = clusterId === undefined ? "cannot be confirmed to be" : "is not";
    throw new PortcullisError({
        code: "AmbiguousMatch",
        property: "address",
        problem: `The cluster at ${address} ${relation} the one at ${previousAddress}, whose initialisation was started and is not finished. Nothing was changed.`,
        remedy: `Set ${quoteArgument("address")} back to ${previousAddress} for one more run, which finishes the initialisation. Then change ${quoteArgument("address")}. To abandon that cluster and everything that its shares can open, run \`pulumi up --replace '**::NAME'\` with this resource's name: it starts over at ${address}.`,
    });
}
