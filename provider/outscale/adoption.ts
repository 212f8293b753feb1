/** Finds an existing OUTSCALE access rule or CA that a new resource should reuse instead of creating a duplicate. */
import { PortcullisError } from "../shared/errors";
import { nameArgument } from "../shared/text/naming";

export interface ReuseSearch<T> {
    readonly inputs: { readonly adopt: boolean; readonly adoptId?: string | undefined };
    readonly existing: readonly T[];
    /** The ids of objects that other resources of this run already manage. */
    readonly claimed: ReadonlySet<string>;
    readonly getId: (object: T) => string;
    /** Whether the object equals the inputs in every field. If so, an interrupted run probably created the object. */
    readonly isIdentical: (object: T) => boolean;
    /** Whether `adopt: true` may adopt the object. Unlike `isIdentical`, this test ignores the object's description. */
    readonly isAdoptable: (object: T) => boolean;
    /** Fragments of error messages, such as kind "a rule", alike "these criteria" and missing "such access rule". */
    readonly phrases: { readonly kind: string; readonly alike: string; readonly missing: string };
    /** The remedy to print if `adoptId` matches no object. */
    readonly remedy: string;
}

/** An adopted object belongs to someone else, so `pulumi destroy` restores it and does not delete it (ADR 3). */
export interface ReusableObject<T> {
    readonly object: T;
    readonly isAdopted: boolean;
}

/**
 * Returns the object that `adoptId` names. Without `adoptId`, returns an identical object or, if there is none and
 * `adopt` is set, the only adoptable object. Returns undefined if there is nothing to reuse.
 * @throws PortcullisError `AmbiguousMatch` if `adoptId` matches no object, or `adopt` matches several.
 */
export function findReusableObject<T>(search: ReuseSearch<T>): ReusableObject<T> | undefined {
    const { inputs, existing, claimed, getId, isIdentical, isAdoptable, phrases, remedy } = search;
    const { adopt, adoptId } = inputs;
    if (adoptId !== undefined) {
        const requested = existing.find((object) => getId(object) === adoptId);
        if (requested !== undefined) return { object: requested, isAdopted: true };
        throw new PortcullisError({
            code: "AmbiguousMatch",
            property: "adoptId",
            problem: `Cannot adopt ${adoptId}: the account has no ${phrases.missing}.`,
            remedy,
        });
    }
    const unclaimed = existing.filter((object) => !claimed.has(getId(object)));
    const identical = unclaimed.find(isIdentical);
    if (identical !== undefined) return { object: identical, isAdopted: adopt };
    if (!adopt) return undefined;
    const [first, ...others] = unclaimed.filter(isAdoptable);
    if (first === undefined) return undefined;
    if (others.length === 0) return { object: first, isAdopted: true };
    throw new PortcullisError({
        code: "AmbiguousMatch",
        property: "adopt",
        problem: `Cannot choose ${phrases.kind} to adopt: ${[first, ...others].map(getId).join(", ")} have ${phrases.alike}.`,
        remedy: `Set ${nameArgument("adoptId")} to the one to take over.`,
    });
}
