/** Reads from a stack's state who gets in to its OUTSCALE accounts, and which of their credentials expire. */
import { toEngineTypes } from "../../engine/engine-names";
import {
    findOwner,
    type AccessPart,
    type Owner,
    type StoredResource,
} from "../../engine/state/stored-resources";
import { readCertificates, type AccountCertificates } from "./certificates";
import { readGate, readRules } from "./gate";
import { readKeyGate } from "./key-gate";
import { readKeyExpiries } from "./keys";
import { listIssuedExpiries } from "./issued";
import { readIssuedCertificates, type IssuedCertificates } from "../../pki/clients/stored-clients";

interface Account {
    readonly owner: Owner;
    readonly provider: string | undefined;
    readonly resources: StoredResource[];
}

export function readOutscaleAccounts(resources: readonly StoredResource[], now: Date): readonly AccessPart[] {
    const issued = readIssuedCertificates(resources);
    const accounts = readAccounts(resources, issued, now);
    const accountParts = accounts.flatMap(({ owner, resources: own, certificates }) => {
        const parts = [
            ...readGate(own, certificates, owner),
            ...readKeyGate(own, owner, now),
            ...certificates.parts,
            ...readKeyExpiries(own),
        ];
        return parts.map((part) => ({ ...part, owner }));
    });
    const byOwner = new Map(accounts.map(({ owner, certificates }) => [owner.id, certificates]));
    return [...accountParts, ...listIssuedExpiries(issued, byOwner, now)];
}

export function readAccounts(
    resources: readonly StoredResource[],
    issued: IssuedCertificates,
    now: Date,
): readonly (Account & { readonly certificates: AccountCertificates })[] {
    return groupByAccount(resources).map((account) => ({
        ...account,
        certificates: readCertificates(account, readRules(account.resources, account.owner), issued, now),
    }));
}

/** Each AccountMfa is one account. A plain resource belongs to the account that has the same provider. */
export function groupByAccount(resources: readonly StoredResource[]): readonly Account[] {
    const prefixes = toEngineTypes("outscale:");
    const accounts = new Map<string, Account>();
    const plain: StoredResource[] = [];
    const add = (owner: Owner, resource: StoredResource): void => {
        const account = accounts.get(owner.id) ?? { owner, provider: resource.provider, resources: [] };
        account.resources.push(resource);
        accounts.set(owner.id, account);
    };
    for (const resource of resources) {
        if (!prefixes.some((prefix) => resource.type.startsWith(prefix))) continue;
        const owner = findOwner(resource);
        if (owner.type === "AccountMfa") add(owner, resource);
        else plain.push(resource);
    }
    for (const resource of plain) {
        const { provider = "default" } = resource;
        const known = [...accounts.values()].find((account) => account.provider === resource.provider);
        const name = /^default(_|$)/.test(provider) ? "outscale" : provider;
        add(known?.owner ?? { id: `outscale::${provider}`, type: "OutscaleAccount", name }, resource);
    }
    return [...accounts.values()];
}
