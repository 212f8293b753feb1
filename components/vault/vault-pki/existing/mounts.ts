/** Claims VaultPki's three mounts, and keeps those in which others have something from being moved or deleted. */
import type { Claim } from "../../ownership/claims";
import { findDeletionObstacle } from "../../ownership/retention";
import type { LastUpdate } from "../last-update";
import { findCanary } from "../schema";
import { suggestOtherMount } from "./default-issuer";
import { findAuthMount, findCanaryMount, findPkiMount, type Survey } from "./survey";
import { listForeignAppRoles, listForeignEntries, listForeignPkiContents } from "./survey";
import { nameArgument } from "../../../../provider/shared/text/naming";

export type MountKey = "mount" | "authMount" | "canaryMount";

/** A claim whose object is imported, by that id, if it exists and is the component's. */
export type ImportClaim = Claim & { readonly imports?: readonly [key: string, id: string] };

export interface ManagedMount {
    readonly key: MountKey;
    readonly title: string;
    readonly property: string;
    /** Undefined if the program does not declare the mount. */
    readonly path: string | undefined;
    /** Whether the mount stays in Vault, at its path, when the stack no longer has it. */
    readonly isKept: boolean;
    /** Whether the deployed mount is known to stay if this update replaces it. Default: `isKept`. */
    readonly isKeptIfReplaced?: boolean;
    readonly find: (path: string) => ReturnType<Claim["find"]>;
    readonly listForeign: (path: string) => Promise<readonly string[]>;
    /** What to do if the path is taken. */
    readonly alternative: string;
    /** What to do if others use the component's mount. */
    readonly wayToShare: string;
}

export function describeMounts(survey: Survey, lastUpdate: LastUpdate): readonly ManagedMount[] {
    const { settings } = survey;
    const hasAppRoles = (settings.certManager ?? settings.snapshot ?? settings.drill) !== undefined;
    const canaryProperty = findCanary(settings)?.property ?? "canaryMount";
    return [
        {
            key: "mount",
            title: "The mount",
            property: "mount",
            path: settings.mount,
            isKept: settings.keepOnDestroy,
            // Pulumi deletes a replaced resource according to its stored options, and not the program's.
            isKeptIfReplaced: settings.keepOnDestroy && lastUpdate.keepOnDestroy === true,
            find: () => findPkiMount(survey),
            listForeign: (path) => listForeignPkiContents(survey, path),
            alternative: suggestOtherMount(),
            wayToShare: `deploy once with ${nameArgument("keepOnDestroy", "true")} and this ${nameArgument("mount")}. A later update can change ${nameArgument("mount")}`,
        },
        {
            key: "authMount",
            title: "The auth mount",
            property: "authMount",
            path: settings.enableAuthMount && hasAppRoles ? settings.authMount : undefined,
            isKept: !settings.enableAuthMount,
            find: () => findAuthMount(survey),
            listForeign: (path) => listForeignAppRoles(survey, path),
            alternative: `set another ${nameArgument("authMount")}, or ${nameArgument("enableAuthMount", "false")} to share an existing AppRole mount`,
            wayToShare: `set ${nameArgument("enableAuthMount", "false")}, which leaves the mount where it is, and enable any new ${nameArgument("authMount")} yourself`,
        },
        {
            key: "canaryMount",
            title: "The mount",
            property: canaryProperty,
            path: settings.canaryMount,
            isKept: false,
            find: (path) => findCanaryMount(survey, path),
            listForeign: (path) => listForeignEntries(survey, path),
            alternative: `set another ${nameArgument(canaryProperty)}`,
            wayToShare: "move those entries to another mount",
        },
    ];
}

/** Claims the path at which the update creates the mount, and the one from which it takes the mount away. */
export function claimMount(mount: ManagedMount, { stored }: Survey): readonly ImportClaim[] {
    const { key, title, property, path, alternative } = mount;
    const oldPath = stored[key];
    if (oldPath === path) return [];
    const claims: ImportClaim[] = [];
    // The provider moves the auth and canary mounts. An import would replace them instead, and so delete them.
    const isMoved = key !== "mount" && oldPath !== undefined && path !== undefined;
    if (path !== undefined)
        claims.push({
            what: `${title} "${path}"`,
            property,
            alternative,
            find: () => mount.find(path),
            ...(!isMoved && { imports: [key, path] as const }),
        });
    if (oldPath !== undefined && !(mount.isKeptIfReplaced ?? mount.isKept))
        claims.push({
            what: `${title} "${oldPath}"`,
            property,
            alternative: mount.wayToShare,
            find: async () =>
                findDeletionObstacle(await mount.listForeign(oldPath), isMoved ? "move" : "delete"),
        });
    return claims;
}
