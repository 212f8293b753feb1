/** Lists what expires in a stack. A certificate that several components have is listed once. */
import type { ComponentAccess } from "../../provider/read-access";
import type { Expiry } from "../../provider/shared/access/gate";
import { joinNames } from "../../provider/shared/text/join-names";
import { groupBy } from "./group-by";
import type { ExpiryReport } from "./report";

interface OwnedExpiry extends Expiry {
    readonly owner: ComponentAccess;
}

/** Leaves out an expiry whose date is malformed, which is reported as a finding. */
export function listExpiries(components: readonly ComponentAccess[], until: Date): readonly ExpiryReport[] {
    const expiries = components.flatMap((owner) =>
        owner.access.expiries.map((expiry) => ({ ...expiry, owner })),
    );
    return [...groupBy(expiries, (expiry) => expiry.fingerprint ?? expiry).values()]
        .flatMap(mergeCopies)
        .map((expiry) => ({ expiry, time: Date.parse(expiry.at) }))
        .filter(({ time }) => !Number.isNaN(time))
        .sort((a, b) => a.time - b.time)
        .map(({ expiry: { owner, what, renewal }, time }) => ({
            component: owner.name,
            what,
            at: new Date(time).toISOString(),
            renewal,
            state: time <= until.getTime() ? "attention" : "ok",
        }));
}

/** Keeps the copy that tells best how the certificate is renewed, and adds what the other copies need then. */
function mergeCopies(copies: readonly OwnedExpiry[]): readonly OwnedExpiry[] {
    const [source, ...others] = copies.toSorted((a, b) => rankCopy(a) - rankCopy(b));
    if (source === undefined || others.length === 0) return copies;
    const receivers = others
        .filter(({ owner, hasOwnStep }) => hasOwnStep !== true && owner !== source.owner)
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

/** Only the component that made a certificate knows how to renew it. The others are merely given it. */
function rankCopy({ owner, hasOwnStep }: OwnedExpiry): number {
    if (["OfflineAuthority", "DevelopmentVault"].includes(owner.type)) return 0;
    return hasOwnStep === true ? 2 : 1;
}

function formatOwner({ owner }: OwnedExpiry): string {
    return `${owner.type} "${owner.name}"`;
}
