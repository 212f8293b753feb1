/** Brings AccountMfa's list of certificates up to date, during the check of its plan. */
import { z } from "zod";
import { UNKNOWN } from "../../engine/resource";
import type { ExportedResource } from "../../engine/state/exported-state";
import { findOwner } from "../../engine/state/stored-resources";
import { findClientInRun } from "../../pki/clients/client-run";
import { describePending } from "../../pki/clients/earlier";
import {
    applyConfirmations,
    describeHistory,
    dropExpired,
    mergeHistories,
    readAuthorityId,
    subtractCertificates,
    type CertificateList,
    type Histories,
} from "../../pki/clients/history";
import { readIssuedCertificates } from "../../pki/clients/stored-clients";
import { tryParseCertificate } from "../../pki/x509/parsed-certificate";
import type { ApiContext } from "../lockout/account-access";
import type { SavedOutputs } from "../mfa/saved-outputs";
import { asArray } from "../plan/api-access-plan";
import { readPlanList, type StoredPlan } from "../upgrade-state";
import { markRefused, type CertificateRule } from "./admission";
import { readStoredList } from "./stored-list";

/** A client as the component declares it. Its certificate is unknown in a preview that updates its resource. */
const declaredSchema = z.object({
    name: z.string(),
    commonName: z.string().catch(""),
    isGiven: z.boolean(),
    certificatePem: z.unknown().optional(),
});
type DeclaredClient = z.output<typeof declaredSchema>;

const ruleSchema = z.object({
    authorityPems: z.array(z.unknown()).default([]),
    cns: z.array(z.string()).catch([]),
    ipRanges: z.array(z.string()).catch([]),
});

/** Stands for the key identifier of a generation that the previewed update will create. */
export const NEW_GENERATION = "new";

export function toCertificateRules(rules: unknown, isMade = false): readonly CertificateRule[] {
    const unknownId = isMade ? NEW_GENERATION : undefined;
    return asArray(rules).map((rule) => {
        const { authorityPems, ...criteria } = ruleSchema.parse(rule);
        return {
            ...criteria,
            issuers: authorityPems.map((pem) => (typeof pem === "string" ? readAuthorityId(pem) : unknownId)),
        };
    });
}

export interface ListSources {
    readonly component: string;
    readonly clients: unknown;
    readonly deployed: readonly ExportedResource[];
    readonly inUse: unknown;
    readonly isMade: boolean;
    /** The planned rules, starting with one of the issuing authority. */
    readonly rules: unknown;
    readonly stored: StoredPlan | null;
    readonly savedOutputs: SavedOutputs | undefined;
}

export interface UpdatedList {
    readonly list: CertificateList;
    readonly rules: readonly CertificateRule[];
    /** The clients whose current certificates no finished deployment has announced. */
    readonly recipients: ReadonlySet<string>;
    /** The clients whose certificates were issued elsewhere. */
    readonly given: ReadonlySet<string>;
}

export function updateCertificateList(sources: ListSources, context: ApiContext): UpdatedList {
    const { component, stored: plan, savedOutputs } = sources;
    const clients = z.array(declaredSchema).default([]).parse(sources.clients);
    const rules = toCertificateRules(sources.rules, sources.isMade);
    const plannedPems = asArray(sources.rules).flatMap((rule) => ruleSchema.parse(rule).authorityPems);
    const authorityPems = [...new Set([...plannedPems, ...(savedOutputs?.authorityPems ?? [])])].filter(
        (pem) => typeof pem === "string",
    );
    const previous =
        plan === null ? (savedOutputs?.validCertificates ?? []) : readPlanList(plan, authorityPems);
    const findStored = (name: string) => findClientInRun(`${component}/${name}`, context.declared);
    const describeClient = ({
        name,
        commonName,
        isGiven,
        certificatePem,
    }: DeclaredClient): CertificateList => {
        if (isGiven) return describeHistory(name, [certificatePem], authorityPems);
        const stored = findStored(name);
        if (certificatePem !== UNKNOWN)
            return describeHistory(name, [...new Set([...(stored?.pems ?? []), certificatePem])]);
        const issuer = rules[0]?.issuers[0];
        const isKept = stored?.isKept === true && issuer !== NEW_GENERATION;
        const pending = isKept ? [] : describePending(name, commonName).map((item) => ({ ...item, issuer }));
        return [...describeHistory(name, stored?.pems ?? []), ...pending];
    };
    const histories = new Map(clients.map((client) => [client.name, describeClient(client)]));
    const leavers = previous.filter(({ status, holder }) => status === "current" && !histories.has(holder));
    const known = completeFromState(previous, leavers, sources, authorityPems);
    const inUse = asArray(sources.inUse).filter((item) => typeof item === "string");
    const merged = applyConfirmations(mergeHistories(followRenames(known, histories), histories), inUse);
    const horizon = findHorizon(
        [...new Set(plannedPems), ...clients.map(({ certificatePem }) => certificatePem)],
        context.now(),
    );
    const list = markRefused(dropExpired(merged, horizon), rules);

    const current = list.filter(({ status }) => status === "current");
    // Without a stored plan, the clients' resources have to show that nothing is new.
    const listed =
        plan === null
            ? clients.flatMap(({ name }) => describeHistory(name, findStored(name)?.pems ?? []))
            : previous;
    const finished = savedOutputs === undefined ? [] : (savedOutputs.validCertificates ?? listed);
    const unannounced = [
        ...subtractCertificates(current, listed),
        ...subtractCertificates(current, finished),
    ];
    return {
        list,
        rules,
        recipients: new Set([
            ...unannounced.map(({ holder }) => holder),
            ...clients.filter(({ name }) => findStored(name)?.isKept === false).map(({ name }) => name),
        ]),
        given: new Set(clients.filter(({ isGiven }) => isGiven).map(({ name }) => name)),
    };
}

/** A client who joins with the common name of one who leaves was renamed, and still uses that one's certificates. */
function followRenames(known: CertificateList, clients: Histories): CertificateList {
    const current = known.filter(({ status }) => status === "current");
    const holders = new Set(current.map(({ holder }) => holder));
    const joiners = [...clients].flatMap(([name, history]) => (holders.has(name) ? [] : history.slice(-1)));
    const newNames = new Map(
        current
            .filter(({ holder, commonName }) => !clients.has(holder) && commonName !== "")
            .map(({ holder, commonName }) => [
                holder,
                joiners.find((item) => item.commonName === commonName)?.holder,
            ]),
    );
    return known.map((item) =>
        item.status === "removed" ? item : { ...item, holder: newNames.get(item.holder) ?? item.holder },
    );
}

/** Adds what only the state has: all that a plan without a list lacks, and what a targeted run issued to a leaver. */
function completeFromState(
    previous: CertificateList,
    leavers: CertificateList,
    { component, stored, deployed }: ListSources,
    authorityPems: readonly string[],
): CertificateList {
    const hasList = stored !== null && stored.certificateList !== null;
    if (hasList && leavers.length === 0) return previous;
    const own = filterChildren(deployed, component);
    const { list } = readStoredList(own, readIssuedCertificates(own).clients, authorityPems);
    if (!hasList)
        return [...list, ...subtractCertificates(previous, list)].filter(({ notAfter }) => notAfter !== "");
    const missing = subtractCertificates(list, previous);
    return [...previous, ...missing.filter((item) => leavers.some(({ holder }) => holder === item.holder))];
}

export function filterChildren(resources: readonly ExportedResource[], name: string): ExportedResource[] {
    return resources.filter((each) => findOwner(each).type === "AccountMfa" && findOwner(each).name === name);
}

/** Returns the latest start of a certificate. It replaces the clock, on which a saved plan's inputs must not depend. */
function findHorizon(pems: readonly unknown[], now: Date): Date {
    const starts = pems.flatMap((pem) =>
        typeof pem === "string" ? (tryParseCertificate(pem)?.notBefore.getTime() ?? []) : [],
    );
    return new Date(Math.max(0, ...starts.filter((start) => start <= now.getTime())));
}
