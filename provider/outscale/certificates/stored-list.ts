/** Reads AccountMfa's list of certificates from a state, and adds what the clients' own resources know beyond it. */
import { z } from "zod";
import { parseResources, type AccessPart, type StoredResource } from "../../engine/stored-resources";
import { listHistoryPems } from "../../pki/clients/earlier";
import {
    describeHistory,
    listedCertificateSchema,
    mergeHistories,
    readAuthorityId,
    type CertificateList,
    type ListedCertificate,
} from "../../pki/clients/history";
import { getCertificateLabel, type StoredClient } from "../../pki/clients/stored-clients";
import { fingerprintSha1 } from "../../pki/x509/pem";
import { holderSchema, type Holder } from "../plan/access-summary";
import { PLAN_TOKEN, PROOF_TOKEN } from "../plan/plan-inputs";

const listSchema = z.array(listedCertificateSchema).optional();
export const storedPlanSchema = z.object({
    certificateList: listSchema,
    secretSummary: z.object({ certificateList: listSchema }).optional().catch(undefined),
    /** When the rules stopped accepting each refused certificate, by serial number. */
    refusedSince: z.record(z.string(), z.string()).catch({}),
    holders: z.array(holderSchema).default([]),
    left: z.array(holderSchema).catch([]),
});
type StoredPlan = z.output<typeof storedPlanSchema>;

/** `certificatePem` is either a certificate, or its key in `certificates`: see stored-certificates.ts. */
const protectionSchema = z.object({
    protect: z.array(z.object({ name: z.string(), certificatePem: z.string().optional() })).default([]),
    certificates: z.record(z.string(), z.string()).default({}),
});

/** Returns the plan's list. An older release, like a plain plan, has only each holder's end. */
export function readPlanList(
    plan: Omit<StoredPlan, "refusedSince">,
    authorityPems: readonly string[],
): CertificateList {
    const list = plan.secretSummary?.certificateList ?? plan.certificateList;
    if (list !== undefined) return list;
    const ids = new Map(authorityPems.map((pem) => [fingerprintSha1(pem), readAuthorityId(pem)]));
    const convert = (holders: readonly Holder[], status: ListedCertificate["status"]): CertificateList =>
        holders.map(({ name, commonName, issuer, until = "" }) => ({
            holder: name,
            serialNumber: "",
            keyFingerprint: "",
            notAfter: until,
            commonName,
            ...(issuer !== undefined && { issuer: ids.get(issuer) ?? issuer }),
            status,
        }));
    return [...convert(plan.left, "removed"), ...convert(plan.holders, "current")];
}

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
    const known = plans.parsed.flatMap(({ state }) => readPlanList(state, authorityPems));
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
        // An older release's plan lags behind. A client with an issuer there, but without a resource, has been removed.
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
        refusedSince: Object.fromEntries(
            plans.parsed.flatMap(({ state }) => Object.entries(state.refusedSince)),
        ),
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
