/** Reads from a stack's resources who gets in at each component's gates, and what expires there. */
import { z } from "zod";
import { describeQuorumAccess } from "./cloudhsm/access";
import { hasEncrypted } from "./engine/state/exported-state";
import {
    filterByToken,
    findOwner,
    parseResources,
    toUnreadPart,
    type AccessPart,
    type Owner,
    type StoredResource,
    type UnreadResource,
} from "./engine/state/stored-resources";
import { readOutscaleAccounts } from "./outscale/stored-access/read-accounts";
import { readSignedExpiries } from "./pki/history/expiries";
import { mapEntries, readCondition, type Access, type Entry, type Expiry } from "./shared/access/gate";
import { storedRecordSchema, upgradeRecord } from "./shared/access/stored/record";
import { withNaming } from "./shared/text/naming";
import { describeInitializationAccess } from "./vault/initialization/access";
import type { GateKey, TypeToken } from "./catalogue";

export type { StoredResource };

/** The access of one component, or of a resource that the program declares outside any component. */
export interface ComponentAccess extends Owner {
    readonly access: Access;
    /** Its resources whose outputs could not be read. What they say is missing from `access`. */
    readonly unread: readonly UnreadResource[];
}

const recordSchema = storedRecordSchema.extend({ componentType: z.string(), componentName: z.string() });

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
    const parts = parsed.map(({ owner, state }) => {
        const { access, secretAccess: { gates, expiries } = access } = withNaming(owner.naming, () =>
            upgradeRecord(state),
        );
        return {
            owner: { ...owner, type: state.componentType, name: state.componentName },
            gates: mapEntries(gates, (entry) => addLateEnd(entry, expiries)),
            expiries,
        };
    });
    return [...parts, ...unread];
}

/** Vault reports the end of a secret id only after the gate has been described. */
function addLateEnd(entry: Entry, expiries: readonly Expiry[]): Entry {
    const isMet = ([name, value]: readonly [string, string]): boolean =>
        readCondition(entry.conditions[name]) === value;
    const expiry = expiries.find(({ ends }) => ends !== undefined && Object.entries(ends).every(isMet));
    return expiry === undefined ? entry : { ...entry, notAfter: expiry.at };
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
            const access = withNaming(resource.naming, () => describe(resource.name, resource.outputs));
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
