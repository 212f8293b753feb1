/**
 * Hands an initialised Vault cluster over from the root token to its administrators, and applies later changes.
 * Progress is saved in the "record", a KV entry in the cluster that names its owner and any root token still to revoke.
 */
import { PortcullisError } from "../../shared/errors";
import { nameArgument, quoteArgument } from "../../shared/text/naming";
import type { Session } from "../client/calls";
import {
    findAdministratorsToRemove,
    administratorLockoutError,
    getRoleName,
    findChangedOrRemoved,
    findRemoved,
    type Administrator,
} from "./administrators";
import type { VaultServer } from "../client/client";
import { isClusterUnavailable, conditionError } from "../client/condition";
import { readSealStatus } from "../client/node-status";
import {
    configureCluster,
    enableAdministratorLogin,
    NODE_ROLE,
    removeRole,
    removeUndeclaredAdministrators,
    UNDECLARED_ADMINISTRATORS,
    listUndeclaredRoles,
    writeAdministrator,
    writeAuditDevices,
    writeRole,
} from "./configure";
import { VaultRefusal } from "../client/errors";
import { assertNamesFree, assertNewRolesFree, listRoleNames } from "../client/foreign-objects";
import { assertRolesKept, readDriftedRoles, revokeFormerAccess } from "./former-administrators";
import { sharesUndeliveredError, lockedOutError } from "./init-call";
import type { VaultInitializationInputs } from "./inputs";
import type { UnfinishedInitialization, VaultInitializationState } from "./state";
import {
    pickShareDelivery,
    digestConfiguration,
    ensureRecordMount,
    findUnstoredUpdate,
    readRecord,
    writeRecord,
    type ShareDelivery,
    type InitializationRecord,
} from "./record";
import {
    openRecoverySession,
    rejectedRecoveryTokenError,
    unusedRecoveryTokenWarning,
} from "./recovery-token";
import { revokeByAccessor, revokeRootToken, openRootSession, type RootSession } from "./root-token";
import {
    isLoginRejected,
    verifyPermissions,
    listLoginRoles,
    REPLICATION_TIMEOUT_MS,
    signIn,
    signOut,
} from "../client/session";
import { revokeRoleTokens } from "./role-tokens";

/** The results of the `sys/init` call, made by this run or stored by an earlier one. */
export interface InitProgress extends ShareDelivery, UnfinishedInitialization {
    /** Why recovery shares were lost. */
    readonly cause?: unknown;
    /** Whether this run called `sys/init`, so that the root token may not have reached every node yet. */
    readonly isJustInitialised?: boolean | undefined;
    /** Whether the responding cluster is confirmed to be the one that was initialised. */
    readonly isSameCluster?: boolean | undefined;
    /** The `owner` input of the previous run, which may differ from the current one. */
    readonly owner?: string | undefined;
    readonly clusterId?: string | undefined;
}

export interface FinishOptions {
    readonly server: VaultServer;
    readonly inputs: VaultInitializationInputs;
    /** The administrator that this run signs in as. */
    readonly admin: Administrator;
    /** Absent if the cluster was already initialised when the resource was created. */
    readonly progress?: InitProgress | undefined;
    /** A root token generated from the recovery shares. Used as a last resort, and revoked even if unused. */
    readonly recoveryToken?: string | undefined;
    /** The inputs of the last deployment, if the state has them. */
    readonly last?: VaultInitializationInputs | undefined;
    readonly warn?: ((text: string) => void) | undefined;
}

/**
 * Finishes an initialisation, or takes over a cluster whose initialisation is finished.
 *
 * The root token only sets up the administrators' access. An administrator does the rest, which proves that the
 * permissions suffice before the root token is revoked. Every write is idempotent, so an interrupted run can resume.
 */
export async function finishInitialization(options: FinishOptions): Promise<VaultInitializationState> {
    const { server, inputs, progress } = options;
    const { owner } = inputs;
    if (progress?.lost === true) throw sharesUndeliveredError(inputs.address, progress.cause);
    const rootSession = await openAvailableRootSession(options);
    let record = rootSession && (await readRecord(rootSession));
    if (rootSession !== undefined) {
        // The token from this resource's own `sys/init` call proves ownership. A recovery token does not.
        if (rootSession.token !== progress?.rootToken)
            await assertOwnedOrAdopted(rootSession, record, options);
        // Enable auditing first, so that all later steps are logged.
        await writeAuditDevices(rootSession, inputs);
        // Write the record before anyone can sign in, so that an administrator can always resume a killed run.
        await ensureRecordMount(rootSession);
        // The record holds one accessor. Revoke the token of a killed run before overwriting its accessor.
        if (record?.rootAccessor !== undefined && record.rootAccessor !== rootSession.accessor)
            await revokeByAccessor(rootSession, record.rootAccessor);
        record = {
            ...record,
            ...pickShareDelivery(progress),
            owner,
            complete: false,
            rootAccessor: rootSession.accessor,
        };
        await writeRecord(rootSession, record);
        // Revoke former administrators now, because they could otherwise undo the following steps.
        const driftedRoles = await readDriftedRoles(rootSession, inputs);
        await enableAdministratorLogin(rootSession, inputs);
        await revokeFormerAccess(rootSession, inputs, driftedRoles, options.last);
    }
    const session = await signInAdministrator(options, rootSession);
    if (rootSession === undefined) {
        record = await readRecord(session);
        await assertOwnedOrAdopted(session, record, options);
        await ensureRecordMount(session);
    }
    await verifyPermissions(session);
    if (rootSession === undefined) {
        await configureAsAdministrator(session, options);
        if (record?.rootAccessor !== undefined) await revokeByAccessor(session, record.rootAccessor);
    } else {
        await configureCluster(session, inputs);
        await revokeRootToken(rootSession);
    }
    // If the root session used the recovery token, that token has just been revoked.
    if (rootSession?.token !== options.recoveryToken) await revokeRecoveryToken(server, options);
    if (inputs.adopt && options.recoveryToken !== undefined) await warnAboutUndeclaredRoles(session, options);
    const delivery = pickShareDelivery({ ...record, ...pickShareDelivery(progress) });
    await writeRecord(session, { ...delivery, owner, complete: true });
    const { cluster_name: clusterName, cluster_id: clusterId } = await readSealStatus(server);
    await signOut(session);
    return { ...inputs, ...delivery, clusterName, clusterId, condition: "ready", drifted: [] };
}

/** Configures the cluster without a root token. If that locks the administrator out, restores the drifted roles. */
async function configureAsAdministrator(
    session: Session,
    { inputs, admin, last }: FinishOptions,
): Promise<void> {
    const driftedRoles = await readDriftedRoles(session, inputs);
    await configureCluster(session, inputs);
    if (!(await canSignIn(session.server, admin))) {
        for (const [name, role] of driftedRoles) await writeRole(session, name, role);
        throw administratorLockoutError([admin], [], new Date());
    }
    await revokeFormerAccess(session, inputs, driftedRoles, last);
}

async function warnAboutUndeclaredRoles(session: Session, { inputs, warn }: FinishOptions): Promise<void> {
    const roles = await listUndeclaredRoles(session, inputs.administrators);
    if (roles.length === 0) return;
    warn?.(
        `With ${nameArgument("adopt", "true")}, roles that the program does not declare keep their access and their tokens: ${roles.join(", ")}. To remove them, remove ${nameArgument("adopt")}, run \`pulumi up\`, and then \`pulumi up --refresh\`.`,
    );
}

/** Revokes the recovery token, if there is one. Warns if the cluster does not accept it. */
async function revokeRecoveryToken(
    server: VaultServer,
    { recoveryToken, warn }: Pick<FinishOptions, "recoveryToken" | "warn">,
): Promise<void> {
    if (recoveryToken === undefined) return;
    const recoverySession = await openRecoverySession(server, recoveryToken);
    if (recoverySession === undefined) warn?.(unusedRecoveryTokenWarning(recoveryToken));
    else await revokeRootToken(recoverySession);
}

/** Opens a session with the root token from `sys/init` if that still works, otherwise with the recovery token. */
async function openAvailableRootSession(options: FinishOptions): Promise<RootSession | undefined> {
    const { server, progress, recoveryToken } = options;
    const { rootToken, isJustInitialised } = progress ?? {};
    const retryWindowMs = isJustInitialised ? REPLICATION_TIMEOUT_MS : 0;
    const session =
        rootToken === undefined ? undefined : await openRootSession(server, rootToken, retryWindowMs);
    return session ?? openRecoverySession(server, recoveryToken);
}

async function signInAdministrator(
    options: FinishOptions,
    rootSession: Session | undefined,
): Promise<Session> {
    const { server, inputs, admin, recoveryToken } = options;
    try {
        // A role that was just written with the root token may not have replicated yet, so its rejection is retried.
        return rootSession === undefined
            ? await signIn(server.withRetryWindow(REPLICATION_TIMEOUT_MS), listLoginRoles(admin))
            : await signIn(server, [getRoleName(admin)], REPLICATION_TIMEOUT_MS);
    } catch (error) {
        if (isClusterUnavailable(error) && error instanceof VaultRefusal)
            throw conditionError(error.status === 503 ? "sealed" : "leaderless", inputs.address);
        if (!isLoginRejected(error)) throw error;
        if (rootSession !== undefined) throw loginRejectedError(admin, error);
        throw recoveryToken === undefined
            ? lockedOutError(inputs, error)
            : rejectedRecoveryTokenError(inputs.address, recoveryToken);
    }
}

/** Throws unless this resource initialised the cluster or `adopt` is set and nothing of others is in the way. */
async function assertOwnedOrAdopted(
    session: Session,
    record: InitializationRecord | undefined,
    options: FinishOptions,
): Promise<void> {
    const { inputs, progress } = options;
    if (progress?.isSameCluster === true) return;
    if (inputs.adopt) {
        if (record === undefined) await assertNamesFree(session, inputs);
        if (options.last === undefined) await assertRolesKept(session, inputs);
        return;
    }
    if (record !== undefined && [inputs.owner, progress?.owner].includes(record.owner)) return;
    const initialisedBy = record === undefined ? "but not by this package" : `by "${record.owner}"`;
    throw new PortcullisError({
        code: "AmbiguousMatch",
        property: "adopt",
        problem: `The cluster at ${inputs.address} is already initialised, ${initialisedBy}. This resource's ${quoteArgument("owner")} is "${inputs.owner}". Nothing was changed.`,
        remedy: `Correct ${quoteArgument("address")}, or set ${nameArgument("adopt", "true")} to take the cluster over as it is: its policies, administrators and autopilot settings become those of the program.`,
    });
}

function loginRejectedError({ name }: Administrator, cause: unknown): PortcullisError {
    return new PortcullisError({
        code: "ProofFailed",
        property: "administrators",
        problem: `The administrator "${name}" is declared, but cannot sign in with the configured certificate (\`portcullis:vaultClientCert\` or VAULT_CLIENT_CERT). The root token was not revoked.`,
        remedy: "Correct the administrator's certificate or CA, and run again: everything needed is in the stack's state, encrypted.",
        cause,
    });
}

export interface UpdateOptions extends Pick<FinishOptions, "inputs" | "warn"> {
    /** The session of a current or previous administrator. */
    readonly session: Session;
    readonly last: VaultInitializationInputs & Pick<VaultInitializationState, "drifted">;
    /** The declared administrator that the configured client certificate matches, if any. */
    readonly currentAdmin: Administrator | undefined;
    /** Whether `allowLockout` confirms that all administrators are replaced by ones who have not signed in yet. */
    readonly isHandover?: boolean;
    readonly now: Date;
    /** A root token generated from the recovery shares. An update does not need it, and revokes it. */
    readonly recoveryToken?: string | undefined;
}

/**
 * Applies changed inputs to a cluster whose initialisation is finished.
 *
 * Administrators are removed last, and only if a remaining one has signed in or is unchanged, or in a confirmed
 * handover. A change that locks out the current administrator is rolled back. Undeclared roles are removed only after a
 * refresh has reported them and a declared administrator has signed in. The tokens of removed or changed administrators
 * are revoked immediately.
 */
export async function updateCluster(options: UpdateOptions): Promise<void> {
    const { session, last, inputs, currentAdmin, now } = options;
    const [previous, declared] = [last.administrators, inputs.administrators];
    const removed = options.isHandover
        ? findRemoved(previous, declared)
        : findAdministratorsToRemove(previous, declared, currentAdmin, now);
    await assertNewRolesFree(session, inputs, last);
    await ensureRecordMount(session);
    const record = await readRecord(session);
    const roles = listRoleNames(inputs);
    const leftovers = (findUnstoredUpdate(record, last)?.roles ?? []).filter(
        (name) => !roles.includes(name) && !listRoleNames(last).includes(name),
    );
    const finished = { ...pickShareDelivery(record), owner: inputs.owner, complete: true };
    await writeRecord(session, { ...finished, ...record, update: { roles: [...roles, ...leftovers] } });
    const driftedRoles = await readDriftedRoles(session, inputs);
    await configureCluster(session, inputs);
    if (currentAdmin !== undefined) await verifyLoginOrRollBack(options, currentAdmin);
    for (const name of [...removed.map(getRoleName), ...leftovers]) await removeRole(session, name);
    await revokeRoleTokens(session, [
        ...leftovers,
        ...findChangedOrRemoved(previous, declared).map(getRoleName),
        ...driftedRoles.keys(),
    ]);
    if (currentAdmin !== undefined && !inputs.adopt && last.drifted.includes(UNDECLARED_ADMINISTRATORS))
        await removeUndeclaredAdministrators(session, inputs);
    // `node` configures the role with which the cluster's own nodes sign in.
    if (last.node !== undefined && inputs.node === undefined) await removeRole(session, NODE_ROLE);
    await revokeLeftoverRootTokens(options, record?.rootAccessor);
    await writeRecord(session, { ...finished, update: { digest: digestConfiguration(inputs), roles } });
}

/** Revokes the recovery token and any root token left by an interrupted run, after verifying the permissions. */
async function revokeLeftoverRootTokens(
    options: UpdateOptions,
    rootAccessor: string | undefined,
): Promise<void> {
    const { session, recoveryToken } = options;
    if (rootAccessor === undefined && recoveryToken === undefined) return;
    await verifyPermissions(session);
    // The two may be one token, which only the first call can revoke alone.
    await revokeRecoveryToken(session.server, options);
    if (rootAccessor !== undefined) await revokeByAccessor(session, rootAccessor);
}

async function verifyLoginOrRollBack(options: UpdateOptions, currentAdmin: Administrator): Promise<void> {
    const { session, last, inputs, now } = options;
    if (await canSignIn(session.server, currentAdmin)) return;
    const changed = findChangedOrRemoved(last.administrators, inputs.administrators);
    for (const admin of last.administrators) await writeAdministrator(session, admin);
    throw administratorLockoutError(changed.length > 0 ? changed : [currentAdmin], [], now);
}

async function canSignIn(server: VaultServer, admin: Administrator): Promise<boolean> {
    try {
        await signOut(await signIn(server, [getRoleName(admin)], REPLICATION_TIMEOUT_MS));
        return true;
    } catch (error) {
        if (isLoginRejected(error)) return false;
        throw error;
    }
}
