/** Lists what expires in a stack. A certificate that several components have is listed once. */
import type { ComponentAccess } from "../../provider/read-access";
import type { Expiry } from "../../provider/shared/access/gate";
import { joinNames } from "../../provider/shared/text/join-names";
import { groupBy, sortBy } from "../../provider/shared/group-by";
import type { ExpiryReport, Period } from "./report";

interface OwnedExpiry extends Expiry {
    readonly owner: ComponentAccess;
    readonly time: number;
    readonly isExpired: boolean;
}

/** Leaves out an expiry whose date is malformed, which is reported as a finding. */
export function listExpiries(
    components: readonly ComponentAccess[],
    period: Period,
): readonly ExpiryReport[] {
    const expiries = components.flatMap((owner) =>
        owner.access.expiries.flatMap((expiry): OwnedExpiry[] => {
            const earliestEnd = Date.parse(expiry.earliestEnd ?? "");
            const time = earliestEnd > period.now.getTime() ? earliestEnd : Date.parse(expiry.at);
            const isExpired = time <= period.now.getTime();
            if (Number.isNaN(time) || (isExpired && expiry.kind === "replaced")) return [];
            const renewal = isExpired ? (expiry.afterExpiry ?? expiry.renewal) : expiry.renewal;
            return [{ ...expiry, owner, time, isExpired, renewal }];
        }),
    );
    // What one component has replaced, another may still depend on, so only copies of the same kind are merged.
    const copies = groupBy(expiries, (expiry) =>
        expiry.fingerprint === undefined ? expiry : `${expiry.kind ?? ""} ${expiry.fingerprint}`,
    );
    return sortBy([...copies.values()].flatMap(mergeCopies), ({ owner, what }) => [owner.name, what])
        .sort((a, b) => a.time - b.time)
        .map((expiry) => ({
            component: expiry.owner.name,
            what: expiry.what,
            ...(expiry.mentions === expiry.owner.name && { namesComponent: true }),
            at: new Date(expiry.time).toISOString(),
            renewal: expiry.renewal,
            kind: expiry.kind ?? "current",
            isExpired: expiry.isExpired,
            state: needsAttention(expiry, period) ? "attention" : "ok",
        }));
}

function needsAttention({ kind, time, isExpired }: OwnedExpiry, { until }: Period): boolean {
    if (kind === undefined) return time <= until.getTime();
    return kind === "handover" && !isExpired;
}

/** Keeps the copy that tells best how the certificate is renewed, and adds what the other copies need then. */
function mergeCopies(copies: readonly OwnedExpiry[]): readonly OwnedExpiry[] {
    const [source, ...others] = copies.toSorted((a, b) => rankCopy(a) - rankCopy(b));
    if (source === undefined || others.length === 0) return copies;
    const receivers = others
        .filter(({ owner, hasOwnStep }) => hasOwnStep !== true && owner !== source.owner)
        .filter(({ owner }) => !sharesFolder(source.owner, owner))
        .map(formatOwner);
    const ownSteps = others
        .filter(({ hasOwnStep }) => hasOwnStep === true)
        .map((copy) => `For ${formatOwner(copy)}: ${copy.renewal}`);
    const sentences = [
        source.renewal,
        ...(receivers.length === 0
            ? []
            : [`The new one must also reach ${joinNames([...new Set(receivers)])}.`]),
        ...new Set(ownSteps),
    ];
    return [{ ...source, renewal: sentences.join(" ") }];
}

/** A ProductionVault passes the files of its authority on to its other parts. */
function sharesFolder(source: ComponentAccess, other: ComponentAccess): boolean {
    return source.naming?.part === "authority" && source.naming.vault === other.naming?.vault;
}

/** Only the component that made a certificate knows how to renew it. The others are merely given it. */
function rankCopy({ owner, hasOwnStep }: OwnedExpiry): number {
    if (["OfflineAuthority", "DevelopmentVault"].includes(owner.type)) return 0;
    return hasOwnStep === true ? 2 : 1;
}

function formatOwner({ owner }: OwnedExpiry): string {
    return `${owner.type} "${owner.name}"`;
}
