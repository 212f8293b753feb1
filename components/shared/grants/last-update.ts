/** Reads what a gate's last update has left in the state, and what it was writing if it did not finish (docs/adr/0052). */
import { canRunProviders, hasRealEngine } from "../../../provider/engine/classes/engine";
import { identifyChild } from "../../../provider/engine/engine-names";
import type { Attempt, Write } from "../../../provider/shared/access/attempt";
import type { Context } from "../children/context";
import { parseDigests, PROPERTIES, type GrantDigest } from "./digests";
import { findDrift, type Drift } from "./drift";
import { decidesAccess, findDeployed, type Grant } from "./grants";
import { findRecord, type DeployedChild } from "../state/find-deployment";
import { readLastOutputs } from "../state/read-state";

export interface LastUpdate {
    readonly children: readonly DeployedChild[];
    readonly attempt: Attempt | undefined;
    readonly digests: readonly GrantDigest[] | undefined;
    /** The writes that may have failed, or have been cut short. Usually there are none. */
    readonly pending: readonly Write[];
}

/** What there is before the run changes anything. */
export interface Before {
    readonly children: readonly DeployedChild[];
    readonly attempt: Attempt | undefined;
    readonly drift: readonly Drift[];
    /** Whether the children may differ from the record. */
    readonly mayDiffer: boolean;
    /** Whether they show writes of an update that did not finish. Those count for the rows, but not for the verdict. */
    readonly isAhead: boolean;
    /** Whether the last update has stored no digests. The children then count as soon as the run writes a grant. */
    readonly isUnverified: boolean;
}

export async function readLastUpdate(
    { parent, readChildren }: Pick<Context, "parent" | "readChildren">,
    readAttempt: Promise<Attempt | undefined> | undefined,
): Promise<LastUpdate> {
    const [children, attempt, outputs] = await Promise.all([
        readChildren(),
        readAttempt,
        canRunProviders() ? readLastOutputs(parent) : undefined,
    ]);
    const last = { children, attempt, digests: parseDigests(outputs?.grantDigests) };
    // The simulated engine keeps nothing of an update that fails.
    return { ...last, pending: hasRealEngine() ? listPending(last) : [] };
}

export function listPending({ children, attempt, digests }: Omit<LastUpdate, "pending">): readonly Write[] {
    const record = findRecord(children);
    const grants = children.filter(({ type }) => decidesAccess(type));
    // Releases up to 0.7.0 did not list their writes.
    const listWrites = () =>
        attempt?.writes ??
        grants.map((child) =>
            toWrite(
                child,
                PROPERTIES.filter((key) => key in child.outputs),
            ),
        );
    const writes = attempt && attempt.number !== (record?.outputs.attempt ?? 0) ? listWrites() : [];
    // Pulumi deletes once the record has advanced, and `destroy` deletes the record first.
    const mayBeDeleted = (child: DeployedChild): boolean =>
        attempt?.deletions.includes(identifyChild(child)) === true ||
        (record === undefined && findDeployed(child, digests ?? []) !== undefined);
    const deletions = grants.filter((child) => mayBeDeleted(child) && !findDeployed(child, writes));
    return [...writes, ...deletions.map((child) => toWrite(child, []))];
}

/**
 * Adds the declared children that the state has, and that the last finished update had dropped. The attempt's deletions
 * are only grants, so they lack an auth method or an identity provider.
 */
export function addDropped(
    last: LastUpdate,
    declared: readonly Pick<Grant, "type" | "suffix">[],
): LastUpdate {
    const { attempt, children, digests, pending } = last;
    if (attempt?.writes === undefined || digests === undefined) return last;
    const dropped = declared.filter(
        (each) =>
            findDeployed(each, children) && !findDeployed(each, digests) && !findDeployed(each, pending),
    );
    return { ...last, pending: [...pending, ...dropped.map((child) => toWrite(child, []))] };
}

function toWrite({ type, suffix }: Pick<Grant, "type" | "suffix">, properties: string[]): Write {
    return { type, suffix, properties, created: [] };
}

/**
 * Tells changes by hand from those of an unfinished update, which does not count as deployed.
 * @param children as a refresh has found them. Default: as the state has them.
 */
export function describeBefore(last: LastUpdate, children = last.children): Before {
    const { attempt, digests, pending } = last;
    const all = findDrift(digests, last.children, children);
    const drift = all.flatMap((each) => {
        const written = findDeployed(each, pending)?.properties;
        // A write that replaces the object also generates a new name for it.
        const explained = written ? [...written, "name"] : [];
        const properties = each.properties?.filter((key) => !explained.includes(key));
        return written !== undefined && !properties?.length ? [] : { ...each, properties };
    });
    const hasNewGrant = pending.some(
        (write) => findDeployed(write, children) && !findDeployed(write, digests ?? []),
    );
    return {
        children,
        attempt,
        drift,
        mayDiffer: drift.length > 0,
        isAhead: all.length > drift.length || hasNewGrant,
        isUnverified: digests === undefined && last.children.length > 0 && pending.length === 0,
    };
}
