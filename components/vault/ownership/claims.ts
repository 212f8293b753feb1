/** Looks up the objects that a component is about to write in Vault, and refuses all that are not its own at once. */
import * as pulumi from "@pulumi/pulumi";
import { PortcullisError } from "../../../provider/shared/errors";
import { groupBy } from "../../../provider/shared/group-by";
import { nameArgument } from "../../../provider/shared/text/naming";
import { resolveUrn } from "../../shared/arguments/plain-values";
import { warnNow } from "../../shared/pulumi/warn";
import { decideOwnership, type Claimant, type Found, type Ownership } from "./decision";

/** An object that the update would write, redirect or delete. */
export interface Claim {
    /** Such as `The policy "pki-admin"`. */
    readonly what: string;
    /** The argument that decides the object's name. */
    readonly property: string;
    /** What to do instead, in lower case and without a full stop. Default: "set another `<property>`". */
    readonly alternative?: string;
    /** Resolves to undefined if there is no such object, and rejects if that cannot be found out. */
    readonly find: () => Promise<Found | undefined>;
}

/**
 * Returns the claims whose objects exist and may be taken over. A preview only warns of a failed look-up: it writes
 * nothing, and the update may start Vault first. Call it inside the component's guard, before the first child.
 * @throws PortcullisError `AmbiguousMatch` for others' objects, `InvalidConfiguration` after a failed look-up
 */
export async function checkClaims<Each extends Claim>(
    component: pulumi.Resource,
    { kind, adopt }: Omit<Claimant, "urn">,
    claims: readonly Each[],
): Promise<readonly Each[]> {
    // The component gets its URN once everything in its `dependsOn` exists, such as Vault itself.
    const claimant = { kind, adopt, urn: await resolveUrn(component.urn) };
    const decided = await Promise.all(
        claims.map(async (claim) => ({
            claim,
            ownership: decideOwnership(await claim.find().catch(toError), claimant),
        })),
    );
    const conflicts = decided.flatMap(({ claim, ownership }) => describeConflict(claim, ownership) ?? []);
    const failure = describeFailures(decided);
    if (conflicts.length > 0)
        throw new PortcullisError({
            code: "AmbiguousMatch",
            problem: `${kind} does not overwrite objects in Vault that it does not own:\n${[conflicts, failure ?? []].flat().join("\n")}\n`,
            remedy: "None of these was changed.",
        });
    if (failure !== undefined) {
        const remedy =
            "Make sure that Vault is reachable and unsealed, and that the provider's token may read and list those paths.";
        if (!pulumi.runtime.isDryRun())
            throw new PortcullisError({
                code: "InvalidConfiguration",
                problem: `${failure}\nSo ${kind} has not written them.`,
                remedy,
            });
        warnNow(
            `${failure}\nThe update repeats the lookup, and stops if it fails again. ${remedy}`,
            component,
        );
    }
    return decided.filter(({ ownership }) => ownership.status === "ours").map(({ claim }) => claim);
}

function describeConflict(claim: Claim, ownership: Ownership): string | undefined {
    if (ownership.status !== "foreign") return undefined;
    const { what, property, alternative = `set another ${nameArgument(property)}` } = claim;
    const remedy =
        ownership.wayToTake === undefined
            ? alternative.charAt(0).toUpperCase() + alternative.slice(1)
            : `${ownership.wayToTake} Otherwise, ${alternative}`;
    return `- ${what} already exists, and ${ownership.reason}. ${remedy}.`;
}

function describeFailures(decided: readonly { claim: Claim; ownership: Ownership }[]): string | undefined {
    const failures = decided.flatMap(({ claim: { what }, ownership }) =>
        ownership.status === "unknown"
            ? { what: what.charAt(0).toLowerCase() + what.slice(1), reason: ownership.reason }
            : [],
    );
    const lines = [...groupBy(failures, ({ reason }) => reason.replaceAll(/\s+/g, " ").trim())].map(
        ([reason, same]) => `- ${[...new Set(same.map(({ what }) => what))].join(", ")}: ${reason}`,
    );
    if (lines.length === 0) return undefined;
    return `These objects could not be looked up in Vault, and may be somebody else's:\n${lines.join("\n")}`;
}

export function toError(error: unknown): Error {
    return error instanceof Error ? error : new Error(String(error));
}
