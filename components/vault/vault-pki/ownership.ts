/** Decides whether an existing Vault mount belongs to this VaultPki, from the URN in the mount's description. */
import { PortcullisError } from "../../../provider/shared/errors";

export interface ExistingMount {
    readonly type: string;
    readonly description: string;
}

/** A mount that the component wants to manage, and the facts that decide whether it may. */
export interface MountClaim {
    /** The argument that sets the mount's path. */
    readonly property: string;
    readonly path: string;
    readonly type: string;
    /** The description without the owner's URN, as earlier versions of this package wrote it. */
    readonly baseDescription: string;
    /** The component's URN. */
    readonly urn: string;
    /** The component's `adopt` argument: whether the user allows importing mounts that others created. */
    readonly adopt: boolean;
    /** Whether the last completed update had this mount. If so, it is in the state, whatever its description says. */
    readonly wasDeployed: boolean;
    /**
     * Whether a `destroy` left this PKI mount behind: the mount contains the issuer in `signed.issuer`, but no role.
     */
    readonly isAbandoned: boolean;
}

export interface TakeoverDecision {
    readonly shouldImport: boolean;
    readonly warning?: string;
}

const OWNER_PREFIX = "managed by ";

/** Appends the owning component's URN to a mount's description. */
export function markDescription(description: string, urn: string): string {
    return `${description}, ${OWNER_PREFIX}${urn}`;
}

/** Returns the URN that `markDescription` appended, if any. */
export function readOwner(description: string): string | undefined {
    const prefixIndex = description.indexOf(`${OWNER_PREFIX}urn:pulumi:`);
    return prefixIndex < 0 ? undefined : description.slice(prefixIndex + OWNER_PREFIX.length);
}

/**
 * Decides whether to import a mount. A mount that names this component as its owner is always imported, which changes
 * nothing if the state already has it.
 * @throws PortcullisError `AmbiguousMatch` if the mount belongs to another component, or has another type
 */
export function decideTakeover(existing: ExistingMount | undefined, claim: MountClaim): TakeoverDecision {
    if (existing === undefined) return { shouldImport: false };
    const { path, property } = claim;
    if (existing.type !== claim.type)
        throw mountConflictError(
            claim,
            `is of type "${existing.type}", not "${claim.type}"`,
            `Set another \`${property}\`.`,
        );
    const owner = readOwner(existing.description);
    if (owner === claim.urn) return { shouldImport: true };
    if (claim.wasDeployed) return { shouldImport: claim.adopt };
    if (claim.isAbandoned) {
        const warning = `Taking over the mount "${path}": it holds signed.issuer, and has no roles, as after a destroy.`;
        return { shouldImport: true, warning };
    }
    // The owner is another VaultPki of this stack, probably this component under a former name. Refuse even with
    // `adopt`: this update would delete the former component, and with it the imported objects.
    if (owner !== undefined && getStackPrefix(owner) === getStackPrefix(claim.urn)) {
        throw mountConflictError(
            claim,
            "belongs to another VaultPki of this stack",
            `If you renamed or moved the component, add the option \`aliases: ["${owner}"]\`; if the state was lost too, first deploy it once under its former name. For a second authority, ${describeAlternative(property)}.`,
        );
    }
    if (claim.adopt) {
        if (owner !== undefined || property !== "authMount") return { shouldImport: true };
        const warning = `Taking over the auth mount "${path}", which no VaultPki has marked. A destroy deletes it with all its roles: if others use it, set \`enableAuthMount: false\` instead.`;
        return { shouldImport: true, warning };
    }
    const remedy = `If nothing else manages the mount any more, set \`adopt: true\` for one update. Otherwise, ${describeAlternative(property)}.`;
    if (owner !== undefined) throw mountConflictError(claim, `is managed by ${owner}`, remedy);
    if (existing.description !== claim.baseDescription)
        throw mountConflictError(claim, "was not created by VaultPki", remedy);
    // The description is the one that earlier versions wrote, without an owner. An incomplete update may already have
    // put this mount in the state, so warn instead of throwing.
    return {
        shouldImport: false,
        warning: `The mount "${path}" already exists, and is not marked as this component's: Vault refuses to create it again. If you renamed the component, give its former name in \`aliases\`. ${remedy}`,
    };
}

function describeAlternative(property: string): string {
    return `set another \`${property}\`${property === "authMount" ? ", or `enableAuthMount: false` to share the existing mount" : ""}`;
}

/** Returns the URN's prefix `urn:pulumi:<stack>::<project>`. */
export function getStackPrefix(urn: string): string {
    return urn.split("::").slice(0, 2).join("::");
}

function mountConflictError({ path, property }: MountClaim, reason: string, remedy: string): PortcullisError {
    return new PortcullisError({
        code: "AmbiguousMatch",
        property,
        problem: `The mount "${path}" already exists, and ${reason}. It was not changed.`,
        remedy,
    });
}
