/** Protects the way by which Pulumi itself gets in at a gate, without an item in `protect` (docs/adr/0074). */
import { z } from "zod";
import { listReduced, type GateChange } from "./compare";
import { isHidden, listValues, type Entry, type Gate } from "./gate";
import { listLostRights } from "./entry-rights";
import { matchesAny } from "./patterns";
import { readSubject } from "./subjects/issuers";

/** Tells which of a gate's identities deploys. */
export interface Deployer {
    /** Returns the identity that an entry admits, such as a role's name. It is stored, so it must reveal no secret. */
    readonly identify: (entry: Entry) => string | undefined;
    /** The identity of this run. Undefined if it is none of the gate's, or not known. */
    readonly current: string | undefined;
    /** The name of this run's session, which an entry may restrict. */
    readonly sessionName?: string | undefined;
    /** Whether any of the gate's identities may be this run's, which protects them all. Default: false. */
    readonly isUnknown?: boolean;
    /** Whether `source` has failed, was not asked, or leaves a doubt. The only subject then cannot move. Default: false. */
    readonly isUnanswered?: boolean;
    /** What shows `current`, such as "`address`". */
    readonly source: string;
    /** Completes "To fix it:" if the program no longer has the identity. Default: the gate's own advice. */
    readonly fix?: string;
}

export const lastDeployerSchema = z.object({
    identity: z.string().optional(),
    /** The one before, if it has rights that `identity` lacks. That may only have run `refresh --run-program`. */
    former: z.string().optional(),
    /** The identities that were added when the gate last gained or lost one. */
    added: z.array(z.string()),
});
/** What is stored about the last finished update. */
export type LastDeployer = z.output<typeof lastDeployerSchema>;

/** A deployer from whom a change takes something. */
export interface AffectedDeployer {
    readonly name: string;
    /** Says why it is protected. */
    readonly reason: string;
    readonly fix: string | undefined;
    readonly isLockedOut: boolean;
}

export function findAffectedDeployers(
    change: GateChange,
    deployer: Deployer,
    last: LastDeployer | undefined,
): readonly AffectedDeployer[] {
    const { identify, current, source, fix, isUnknown = false } = deployer;
    const affected = new Set([...change.lost, ...listReduced(change)].map(identify));
    const known = [current, last?.identity, last?.former];
    return [...new Set(isUnknown ? affected : known)].flatMap((identity) => {
        const ways = change.before.filter((entry) => identity !== undefined && identify(entry) === identity);
        const [way] = ways;
        if (way === undefined || !affected.has(identity)) return [];
        // A further principal, such as a service, does not make up for the loss of every sign-in.
        const signIns = ways.filter(({ conditions }) => conditions.principal === undefined);
        const isLockedOut = (signIns.length > 0 ? signIns : ways).every((entry) =>
            change.lost.includes(entry),
        );
        // Nothing shows by which of its subjects Pulumi has signed in, and the new one has never worked.
        const isReplaced = [change.lost, change.gained].every((entries) =>
            entries.some(
                (entry) =>
                    identify(entry) === identity &&
                    (readSubject(entry) ?? entry.conditions.principal) !== undefined,
            ),
        );
        const name = isHidden(way) ? "[secret]" : getName(way);
        if (isUnknown)
            return {
                name,
                reason: "Pulumi may be using this access",
                fix: undefined,
                isLockedOut: isLockedOut || isReplaced,
            };
        const isCurrent = identity === current;
        const admitsSession = (entry: Entry): boolean =>
            identify(entry) === identity && admitsSessionName(entry, deployer.sessionName);
        const losesSession =
            isCurrent && !isLockedOut && ways.some(admitsSession) && !change.after.some(admitsSession);
        if (losesSession) {
            const reason = `Pulumi itself uses this access with the session name "${deployer.sessionName ?? ""}", as ${source} shows`;
            return {
                name,
                reason,
                fix: "keep that session name beside the new ones, until Pulumi has run with one of those",
                isLockedOut: true,
            };
        }
        if (!isCurrent && isLockedOut && isHandedOver(way, change, deployer, last)) return [];
        const update = identity === last?.identity ? "the last update" : "a recent update";
        const use = isCurrent
            ? `Pulumi itself uses this access, as ${source} shows`
            : `${update} used this access`;
        return {
            name,
            reason: isReplaced && !isLockedOut ? `${use}, perhaps by the way in that is replaced` : use,
            fix: change.after.some((entry) => getName(entry) === getName(way)) ? undefined : fix,
            isLockedOut: isLockedOut || isReplaced,
        };
    });
}

/** What a policy variable stands for is not known. */
function admitsSessionName({ conditions }: Entry, name: string | undefined): boolean {
    const patterns = listValues(conditions.sessionName);
    return (
        name === undefined ||
        patterns.length === 0 ||
        patterns.join().includes("${") ||
        matchesAny(patterns, name)
    );
}

function getName({ who, groups }: Entry): string {
    return groups?.at(-1) ?? who;
}

/**
 * Returns whether a deployed identity takes over from the one of the last update. One sign of that is not enough: a
 * role that only previews also runs Pulumi, and an administrators' role also has all rights.
 */
function isHandedOver(
    former: Entry,
    { before, after, lost }: GateChange,
    { identify, current }: Deployer,
    last: LastDeployer | undefined,
): boolean {
    const kept = before.filter((entry) => !lost.includes(entry));
    const hasSameName = (entry: Entry): boolean => getName(entry) === getName(former);
    // An identity that the program keeps, but with none of today's ways in, is still meant to be used.
    if (after.some(hasSameName) && !kept.some(hasSameName)) return false;
    return kept.some((entry) => {
        const identity = identify(entry);
        if (identity === undefined) return false;
        if (identity === last?.identity) return true;
        const signs = [
            identity === current,
            last?.added.includes(identity),
            listLostRights(former, entry).length === 0,
        ];
        return signs.filter(Boolean).length >= 2;
    });
}

/** Returns what to store if this update finishes. */
export function rememberDeployer(
    { deployed, planned }: { readonly deployed: readonly Gate[]; readonly planned: readonly Gate[] },
    { identify, current }: Deployer,
    last: LastDeployer | undefined,
): LastDeployer {
    const listIdentities = (gates: readonly Gate[]): ReadonlySet<string> =>
        new Set(gates.flatMap(({ entries }) => entries.flatMap((entry) => identify(entry) ?? [])));
    const [before, after] = [listIdentities(deployed), listIdentities(planned)];
    const added = [...after].filter((identity) => before.size > 0 && !before.has(identity)).sort();
    const isUnchanged = added.length === 0 && before.size === after.size;
    const findEntry = (identity: string | undefined): Entry | undefined =>
        deployed
            .flatMap(({ entries }) => entries)
            .find((entry) => identity !== undefined && identify(entry) === identity);
    const [own, previous] = [
        findEntry(current),
        findEntry(current === last?.identity ? last?.former : last?.identity),
    ];
    return {
        ...(current !== undefined && after.has(current) && { identity: current }),
        ...(own && previous && listLostRights(previous, own).length > 0 && { former: identify(previous) }),
        added: isUnchanged ? (last?.added ?? []) : added,
    };
}
