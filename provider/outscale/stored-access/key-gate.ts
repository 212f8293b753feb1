/** Lists the OUTSCALE access keys that a stack's state knows, and describes those that work as a gate. */
import { z } from "zod";
import {
    parseResources,
    type AccessPart,
    type Owner,
    type StoredResource,
} from "../../engine/state/stored-resources";
import type { Entry } from "../../shared/access/gate";
import { locatePage } from "../../shared/manual";
import { isKeyValid, type OwnedKey } from "../access-key/account-keys";
import { ownedKeySchema } from "../policy/account-record";
import { describeOwner } from "../policy/trusted-session";
import { storedAuditSchema } from "../upgrade-state";
import { formatTitle, readStoredPolicy } from "./gate";

const keySchema = ownedKeySchema.extend({
    userName: z.string().optional().catch("[secret]"),
    state: ownedKeySchema.shape.state.catch("ACTIVE"),
    tag: z.string().optional().catch(undefined),
    gone: z.boolean().optional(),
    secretKey: z.unknown().optional(),
    found: z.object({ isTrusted: z.boolean().optional() }).optional().catch({}),
    previous: z.object({ accessKeyId: z.string(), expirationDate: z.string().optional() }).optional(),
});

interface StoredKey {
    /** It lacks `isTrusted` only if that is not known. */
    readonly key: OwnedKey;
    /** The name of its AccessKey resource. Absent if only a KeyAudit has seen the key. */
    readonly name?: string;
    readonly isPrevious?: true;
}

/** Returns undefined if the state has no resource that knows keys. */
export function listStoredKeys(
    resources: readonly StoredResource[],
): { readonly keys: readonly StoredKey[]; readonly unread: readonly AccessPart[] } | undefined {
    const managed = parseResources(resources, "outscale:AccessKey", keySchema);
    const audits = parseResources(resources, "outscale:KeyAudit", storedAuditSchema);
    const unread = [...managed.unread, ...audits.unread];
    if (managed.parsed.length + audits.parsed.length + unread.length === 0) return undefined;
    // An audit with `record` continues an earlier one, whose list is out of date.
    const later = audits.parsed.filter(({ state }) => state.record !== undefined);
    // An audit that has failed to remove a key still lists it.
    const removedIds = audits.parsed.flatMap(({ state: { remove, keys } }) =>
        remove.filter((id) => !keys.some(({ accessKeyId }) => accessKeyId === id)),
    );
    const audited = (later.length > 0 ? later : audits.parsed)
        .flatMap(({ state }) => state.keys)
        .filter(({ accessKeyId }) => !removedIds.includes(accessKeyId))
        .map((key) => ({ isTrusted: false, ...key }));
    const liveTrust = readStoredPolicy(resources)?.isTrusted;
    const own = managed.parsed.flatMap(({ resource: { name }, state }): StoredKey[] => {
        const { previous, gone, secretKey, found, ...key } = state;
        const seen = audited.find(({ accessKeyId }) => accessKeyId === key.accessKeyId) ?? found;
        // A key that Pulumi has made, or that has no date, is never trusted.
        const isTrusted = secretKey === undefined && key.expirationDate !== undefined && seen?.isTrusted;
        const current = gone === true ? [] : [{ key: { ...key, isTrusted }, name }];
        if (previous === undefined) return current;
        const earlier = { ...key, expirationDate: undefined, ...previous, isTrusted: false };
        return [...current, { key: { ...earlier, state: "ACTIVE" }, name, isPrevious: true }];
    });
    const all: StoredKey[] = [...audited.map((key) => ({ key })), ...own].map((each) => ({
        ...each,
        key: { ...each.key, isTrusted: liveTrust?.[each.key.accessKeyId] ?? each.key.isTrusted },
    }));
    // A key can be both audited and managed. The managed one comes last, so it wins.
    return { keys: [...new Map(all.map((each) => [each.key.accessKeyId, each])).values()], unread };
}

/** The keys have a gate of their own: a key reaches the API only through a rule, so it makes up for no missing rule. */
export function readKeyGate(
    resources: readonly StoredResource[],
    owner: Owner,
    now: Date,
): readonly AccessPart[] {
    const { keys = [], unread = [] } = listStoredKeys(resources) ?? {};
    const isSecure = readStoredPolicy(resources)?.secureMode === true;
    const entries = keys
        .filter(({ key }) => isKeyValid(key, now) && !(isSecure && key.isTrusted === false))
        .map((key) => toEntry(key, owner, isSecure))
        .sort((a, b) => Number(a.who > b.who) - Number(a.who < b.who));
    if (entries.length + unread.length === 0) return [];
    const gate = {
        id: "keys",
        title: `${formatTitle(resources, owner)}, by access key`,
        entries,
        unknown: unread.flatMap((part) => part.unread ?? []).map(({ name }) => name),
        unchecked: [
            "what each key's user may do",
            "keys that the program does not declare, unless an audit has found them",
        ],
        fix: "Declare the new key first, hand it out, and only then remove the old one.",
        recovery: `See "An OUTSCALE access key" in ${locatePage("docs/emergency/expired.md")}.`,
        briefRecovery: "Declare another key, and run `pulumi up`.",
    };
    return [{ owner, gates: [gate] }, ...unread];
}

export function toLabel(name: string, owner: Owner): string {
    const prefix = `${owner.name}-key-`;
    return name.startsWith(prefix) ? name.slice(prefix.length) : name;
}

function toEntry({ key, name, isPrevious }: StoredKey, owner: Owner, isSecure: boolean): Entry {
    const { accessKeyId, userName, expirationDate } = key;
    // Only an audit is known to run as the root user.
    const user =
        name !== undefined && userName === undefined
            ? "the user that Pulumi deploys as"
            : describeOwner(userName);
    return {
        who: name === undefined ? accessKeyId : `${toLabel(name, owner)} (${accessKeyId})`,
        how: [
            `with ${isPrevious ? "an earlier" : "a"} key of ${user}`,
            ...(expirationDate === undefined ? ["which never expires"] : []),
            ...(name === undefined ? ["as last audited"] : []),
            ...(isSecure && key.isTrusted === undefined ? ["if it is trusted"] : []),
        ].map((text) => [text]),
        conditions: { accessKey: { equals: accessKeyId } },
        ...(expirationDate !== undefined && { notAfter: expirationDate }),
        isAuxiliary: true,
    };
}
