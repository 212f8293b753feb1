/** Implements enough of the emulated CloudHSM CLI's `key` commands for a crypto user to own keys: a key is a label. */
import type { SessionUser } from "./approvals";
import { refuse } from "./refusal";
import { findUser, type Cluster } from "./state";
import { REFUSAL } from "./undocumented";

export function createKey(cluster: Cluster, caller: SessionUser, label: string): object {
    getOwnKeys(cluster, caller).push(label);
    return { key: { attributes: { label } } };
}

export function listKeys(cluster: Cluster, caller: SessionUser): object {
    return { matched_keys: getOwnKeys(cluster, caller).map((label) => ({ attributes: { label } })) };
}

/** @param filter only `attr.label=<label>` matches */
export function deleteKey(cluster: Cluster, caller: SessionUser, filter: string): object {
    const labels = getOwnKeys(cluster, caller);
    const [match, ...others] = labels.filter((label) => filter === `attr.label=${label}`);
    if (match === undefined || others.length > 0) refuse(REFUSAL.noSuchKey);
    labels.splice(labels.indexOf(match), 1);
    return { message: "Key deleted successfully" };
}

/** Returns the stored list, which the caller may change. Administrators have no keys, and cannot list any. */
function getOwnKeys(cluster: Cluster, caller: SessionUser): string[] {
    if (caller.role !== "crypto-user") refuse(REFUSAL.notAllowed);
    const user = findUser(cluster, caller) ?? refuse(REFUSAL.noSuchUser);
    return (user.keys ??= []);
}
