/** Makes workers (the machines that users log in to) trust SSH certificate authorities (CAs), without lock-outs. */
import { PortcullisError } from "../../../provider/shared/errors";
import type { WorkerRecord } from "../workers/records";
import { resolveMaxAbsent } from "../rotation/absence";
import { findUnusedTag, refuseEmptyTag } from "../rotation/empty-tag";
import { parseInstanceEvents } from "../workers/instance-events";
import { syncWorkers } from "../rotation/sync-workers";
import { handleInstanceChanges } from "../rotation/new-workers";
import { pruneRecords, loadCurrentContext, refreshWorkers } from "../rotation/reconcile";
import { removeManagedKeys } from "../rotation/release";
import { getKeyRecord, listUnverified, logWorkerMetrics, type RotationContext } from "../rotation/context";
import { reconcileEventSchema, releaseEventSchema } from "../rotation/settings";
import { retryWhileDenied } from "../lambda/retry-denied";
import { findLastLogin } from "../workers/worker-state";
import type { FunctionRun } from "../rotation/dependencies";
import { getAuthorityName } from "./authority-name";
import type { TrustSettings } from "./settings";
import { toRotationSettings } from "./trust-dependencies";

/**
 * Handles a Lambda event from the schedule, EC2 or Pulumi.
 * @throws PortcullisError `Lockout` if a CA or user was replaced, and the new one fails on too many workers
 */
export function handleTrustEvent(
    functionRun: FunctionRun,
    settings: TrustSettings,
    event: unknown,
): Promise<unknown> {
    return retryWhileDenied(functionRun, async () => {
        // CAs are installed by the code that rotates SSH keys, which treats each CA as a key.
        const rotationSettings = toRotationSettings(settings);
        if (reconcileEventSchema.safeParse(event).success) {
            const context = await loadCurrentContext(functionRun, rotationSettings);
            await refreshWorkers(context);
            await pruneRecords(context);
            logWorkerMetrics(context);
            return undefined;
        }
        const changes = parseInstanceEvents(event);
        if (changes !== undefined) return handleInstanceChanges(functionRun, rotationSettings, changes);
        // Pulumi sends a "release" event on create, update and delete. `tf.action` says which.
        const pulumiEvent = releaseEventSchema.safeParse(event);
        if (pulumiEvent.success) {
            if (pulumiEvent.data.tf.action === "delete")
                return removeManagedKeys(functionRun, rotationSettings, pulumiEvent.data);
            const context = await loadCurrentContext(functionRun, rotationSettings);
            await rollOutAuthorities(context, settings);
            return findUnusedTag(context);
        }
        throw new PortcullisError({
            code: "InvalidInput",
            problem: "Unknown event. Nothing was changed.",
            remedy: 'Send {"action":"reconcile"} to bring the workers up to date.',
        });
    });
}

/** Installs and verifies the CAs on the workers. Pulumi waits for this before new CAs or users are put to use. */
async function rollOutAuthorities(
    context: RotationContext,
    { authorities, maxAbsent, user }: TrustSettings,
): Promise<undefined> {
    const { current: newestCaKey, running, workers, keys } = context;
    if (newestCaKey === undefined) return;
    refuseEmptyTag(context);
    const newestAuthority = getKeyRecord(context, newestCaKey);
    await syncWorkers(context, listUnverified(context, newestAuthority), newestCaKey);
    logWorkerMetrics(context);

    const removedAuthorities = keys.records.filter(({ publicKey }) =>
        authorities.every((authority) => authority.publicKey !== publicKey),
    );
    const formerUsers = findFormerUsers([...workers.values()], user);
    // If no CA or user was removed, failures are harmless: certificates from the older CA still work.
    if (removedAuthorities.length === 0 && formerUsers.length === 0) return;
    const unverified = listUnverified(context, newestAuthority);
    const isVerifiedAnywhere = [...workers.values()].some(
        (worker) =>
            findLastLogin(worker, newestAuthority) !== undefined &&
            (user === undefined || worker.login?.user === user),
    );
    const allFailed = running.length > 0 && unverified.length === running.length;
    // `maxAbsent` is the count or percentage of running workers that may stay unverified.
    const tooManyFailed = allFailed || unverified.length > resolveMaxAbsent(maxAbsent, running.length);
    if (isVerifiedAnywhere && !tooManyFailed) return;
    const details = unverified.slice(0, 5).map(({ id }) => `${id}: ${workers.get(id)?.reason ?? "unknown"}`);
    const failureSummary = `${unverified.length} of ${running.length} running workers${details.length > 0 ? ` (${details.join(" ")})` : ""}`;
    const quoteNames = (names: readonly string[]): string => names.map((name) => `"${name}"`).join(" and ");
    if (formerUsers.length > 0) {
        throw new PortcullisError({
            code: "Lockout",
            property: "principals",
            problem: `No login as "${user ?? ""}" was verified on ${failureSummary}. Until now, ${quoteNames(formerUsers)} could log in. Certificates stay as they are.`,
            remedy: "Start `principals` with a user that exists on every worker, or repair or stop these workers. Then run the same command again.",
        });
    }
    throw new PortcullisError({
        code: "Lockout",
        property: "authorities",
        problem:
            `Certificates of "${getAuthorityName(newestAuthority)}" could not be verified on ${failureSummary}, ` +
            `so ${quoteNames(removedAuthorities.map(getAuthorityName))} cannot be removed yet. Everybody still gets a certificate from each CA.`,
        remedy: "Repair or stop these workers, and run the same command again; or keep both CAs in `authorities`.",
    });
}

/** Returns the users other than `user` for whom workers have a recorded successful login. */
function findFormerUsers(workers: readonly WorkerRecord[], user: string | undefined): readonly string[] {
    const verifiedWorkers = workers.filter(({ seen: logins }) => Object.keys(logins).length > 0);
    const users = new Set(verifiedWorkers.flatMap(({ login }) => login?.user ?? []));
    return [...users].filter((name) => user !== undefined && name !== user);
}
