/** Reads from a stack's resources who gets in at each component's gates, and what expires there. */
import { z } from "zod";
import { describeQuorumAccess } from "./cloudhsm/access";
import { completeRecord } from "./complete-record";
import { hasEncrypted } from "./engine/exported-state";
import {
    filterByToken,
    findOwner,
    parseResources,
    toUnreadPart,
    type AccessPart,
    type Owner,
    type StoredResource,
    type UnreadResource,
} from "./engine/stored-resources";
import { readOutscaleAccounts } from "./outscale/stored-access/read-accounts";
import { readSignedExpiries } from "./pki/history/expiries";
import { accessSchema, type Access } from "./shared/access/gate";
import { describeInitializationAccess } from "./vault/initialization/access";
import type { GateKey, TypeToken } from "./catalogue";

export type { StoredResource };

/** The access of one component, or of a resource that the program declares outside any component. */
export interface ComponentAccess extends Owner {
    readonly access: Access;
    /** Its resources whose outputs could not be read. What they say is missing from `access`. */
    readonly unread: readonly UnreadResource[];
}

/** `secretAccess` is used if it is readable. It repeats `access`, and adds the entries that are derived from secrets. */
const recordSchema = z.object({
    componentType: z.string(),
    componentName: z.string(),
    access: accessSchema,
    secretAccess: accessSchema.optional().catch(undefined),
});

const RESOURCE_GATES = {
    "vault:VaultInitialization": describeInitializationAccess,
    "cloudhsm:QuorumPolicy": describeQuorumAccess,
} satisfies Record<GateKey & TypeToken, unknown>;

/** Takes the resources of the dynamic provider and of the plugin, and ignores those that say nothing about access. */
export function readAccess(
    resources: readonly StoredResource[],
    now = new Date(),
): readonly ComponentAccess[] {
    const records = [
        ...readRecords(resources),
        ...Object.entries(RESOURCE_GATES).flatMap((gate) => describeEach(resources, ...gate)),
    ];
    return mergeByOwner([
        ...readOutscaleAccounts(resources, now),
        ...records,
        ...readSignedExpiries(
            resources.filter(({ isPendingDelete }) => isPendingDelete !== true),
            records,
        ),
    ]);
}

function readRecords(resources: readonly StoredResource[]): readonly AccessPart[] {
    const { parsed, unread } = parseResources(resources, "shared:AccessRecord", recordSchema);
    const parts = parsed.map(({ owner, state: { componentType, componentName, access, secretAccess } }) => ({
        owner: { id: owner.id, type: componentType, name: componentName },
        ...completeRecord(secretAccess ?? access),
    }));
    return [...parts, ...unread];
}

/** Describes the resources that are gates themselves, and so have no record. */
function describeEach(
    resources: readonly StoredResource[],
    token: string,
    describe: (name: string, outputs: unknown) => Access | undefined,
): readonly AccessPart[] {
    return filterByToken(resources, token)
        .filter(({ isPendingDelete }) => isPendingDelete !== true)
        .map((resource) => {
            const access = describe(resource.name, resource.outputs);
            if (access === undefined) return toUnreadPart(resource, hasEncrypted(resource.outputs));
            return { owner: findOwner(resource), ...access };
        });
}

function mergeByOwner(parts: readonly AccessPart[]): readonly ComponentAccess[] {
    const groups = new Map<string, { readonly owner: Owner; readonly parts: AccessPart[] }>();
    for (const part of parts) {
        const group = groups.get(part.owner.id) ?? { owner: part.owner, parts: [] };
        group.parts.push(part);
        groups.set(part.owner.id, group);
    }
    return [...groups.values()].map(({ owner, parts: own }) => ({
        ...owner,
        access: {
            gates: own.flatMap(({ gates = [] }) => gates),
            expiries: own.flatMap(({ expiries = [] }) => expiries),
        },
        // One resource can fail to parse for several readers.
        unread: [
            ...new Map(own.flatMap(({ unread = [] }) => unread).map((item) => [item.name, item])).values(),
        ],
    }));
}
