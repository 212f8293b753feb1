/** Reads AccountMfa's list of certificates from a state, and adds what the clients' own resources know beyond it. */
import { z } from "zod";
import { parseResources, type AccessPart, type StoredResource } from "../../engine/state/stored-resources";
import { listHistoryPems } from "../../pki/clients/earlier";
import {
    describeHistory,
    mergeHistories,
    type CertificateList,
    type ListedCertificate,
} from "../../pki/clients/history";
import { getCertificateLabel, type StoredClient } from "../../pki/clients/stored-clients";
import { PLAN_TOKEN, PROOF_TOKEN } from "../plan/plan-inputs";
import { readPlanList, storedPlanSchema, type StoredPlan } from "../upgrade-state";

/** `certificatePem` is either a certificate, or its key in `certificates`: see stored-certificates.ts. */
const protectionSchema = z.object({
    protect: z.array(z.object({ name: z.string(), certificatePem: z.string().optional() })).default([]),
    certificates: z.record(z.string(), z.string()).default({}),
});

export interface StoredList {
    readonly list: CertificateList;
    readonly refusedSince: StoredPlan["refusedSince"];
    /** The clients whose current certificates come from a run that failed, or left out a part of the component. */
    readonly unfinished: ReadonlySet<string>;
    /** The certificates in `protect` that belong to no client. */
    readonly others: CertificateList;
    readonly unread: readonly AccessPart[];
}

/**
 * @param resources the OUTSCALE resources of one account
 * @param clients those of its AccountMfa. After an interrupted or targeted run, they are ahead of the plan.
 */
export function readStoredList(
    resources: readonly StoredResource[],
    clients: readonly StoredClient[],
    authorityPems: readonly string[],
): StoredList {
    const live = resources.filter(({ isPendingDelete }) => isPendingDelete !== true);
    const plans = parseResources(live, PLAN_TOKEN, storedPlanSchema);
    const states = plans.parsed.flatMap(({ state }) => state ?? []);
    const known = states.flatMap((state) => readPlanList(state, authorityPems));
    const current = new Map(
        known.filter(({ status }) => status === "current").map((item) => [item.holder, item]),
    );
    const protection = readProtectedPems(live);
    const histories = new Map<string, CertificateList>();
    const unfinished = new Set<string>();
    for (const client of clients) {
        const name = getCertificateLabel(client, "client");
        const isListed = current.get(name)?.serialNumber === (client.state.serialNumber ?? "").toUpperCase();
        if (!isListed || protection.pems.get(name)?.has(client.state.certificatePem) === false)
            unfinished.add(name);
        histories.set(
            name,
            isListed
                ? []
                : describeHistory(name, listHistoryPems(client.state)).map((item) =>
                      concealName(item, client),
                  ),
        );
    }
    const isComponent = plans.parsed.some(({ owner }) => owner.type === "AccountMfa");
    for (const [name, { serialNumber, issuer }] of current) {
        if (histories.has(name)) continue;
        if (serialNumber !== "" || !isComponent) histories.set(name, []);
        // A plan without a list lags behind. A client with an issuer there, but without a resource, has been removed.
        else if (issuer === undefined)
            histories.set(name, describeHistory(name, [...(protection.pems.get(name) ?? [])], authorityPems));
    }
    const others = [...protection.pems].flatMap(([name, pems]) =>
        histories.has(name) ? [] : describeHistory(name, [...pems], authorityPems),
    );
    const isMasked = known.some(({ commonName }) => commonName.includes("[secret]"));
    const masked = (isMasked ? plans.parsed : []).map(({ owner, resource: { name } }) => ({
        owner,
        unread: [{ name, isEncrypted: true }],
    }));
    return {
        list: mergeHistories(known, histories),
        refusedSince: Object.fromEntries(states.flatMap((state) => Object.entries(state.refusedSince))),
        unfinished,
        others,
        unread: [...plans.unread, ...protection.unread, ...masked],
    };
}

/** A common name that is encrypted in the state must not be printed, although the certificate has it. */
export function concealName(item: ListedCertificate, { state }: StoredClient): ListedCertificate {
    return state.commonName === undefined ? { ...item, commonName: "" } : item;
}

function readProtectedPems(resources: readonly StoredResource[]) {
    const results = [PLAN_TOKEN, PROOF_TOKEN, "outscale:ApiAccessRule"].map((token) =>
        parseResources(resources, token, protectionSchema),
    );
    const pems = new Map<string, Set<string>>();
    for (const { state } of results.flatMap(({ parsed }) => parsed))
        for (const { name, certificatePem: pem } of state.protect)
            if (pem !== undefined)
                pems.set(name, (pems.get(name) ?? new Set()).add(state.certificates[pem] ?? pem));
    return { pems, unread: results.flatMap(({ unread }) => unread) };
}
