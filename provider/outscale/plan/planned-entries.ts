/** Turns planned, live and stored rules into the entries of the gate that `status` shows, so that they can be compared. */
import { z } from "zod";
import { readAuthorityId, type CertificateList } from "../../pki/clients/history";
import { computeKeyIdentifier } from "../../pki/x509/certificates";
import { parseCertificate } from "../../pki/x509/parsed-certificate";
import { fingerprintSha1 } from "../../pki/x509/pem";
import { createCoverageCheck, toCondition } from "../../shared/access/coverage";
import { formatHow, readCondition, type Entry as GateEntry } from "../../shared/access/gate";
import { BY_KEY_ALONE, EVERYBODY } from "../../shared/access/table";
import { ANY_IPV4 } from "../../shared/ranges";
import { listEntries, type NamedAuthority, type NamedRule } from "../stored-access/gate";
import type { StoredPlan } from "../upgrade-state";

/** By fingerprint. `key` identifies the public key, which a renewal keeps. */
export type Authorities = ReadonlyMap<string, NamedAuthority & { readonly key: string }>;

/** A row as the plan stores it. */
export type Entry = Omit<GateEntry, "how"> & { readonly how: string };

export interface Access {
    /** Each has one `address`. Those that need a certificate have `certificate`, and the key of a CA in `authority`. */
    readonly entries: readonly Entry[];
    /** The common names of the accepted CAs, by key. */
    readonly authorities: ReadonlyMap<string, string>;
}

/** Whether the row is that of a known holder's current certificate, and not of anyone with a name. */
export const isHolder = ({ how }: Pick<Entry, "how">): boolean => how.startsWith("with their");

const toListSchema = (unknown: string) => z.array(z.string().catch(unknown)).default([]).catch([unknown]);
const UNKNOWN_ADDRESSES = "addresses that are not known yet";
const ruleSchema = z
    .object({
        name: z.string().catch("a rule"),
        authorityPems: toListSchema(""),
        cns: toListSchema(""),
        ipRanges: toListSchema(UNKNOWN_ADDRESSES),
        isKept: z.boolean().catch(false),
    })
    .catch({ name: "a rule", authorityPems: [], cns: [], ipRanges: [UNKNOWN_ADDRESSES], isKept: false });

export interface PlannedRules {
    /** With the fingerprints of their CAs, or "" for one that is not known yet. */
    readonly rules: readonly NamedRule[];
    readonly pems: readonly string[];
}

/** Leaves out the kept default rules, whose criteria a first preview does not know. */
export function readPlannedRules(declared: unknown): PlannedRules {
    const rules = [declared]
        .flat()
        .map((rule) => ruleSchema.parse(rule))
        .filter(({ isKept }) => !isKept);
    return {
        rules: rules.map((rule) => ({
            ...rule,
            caIds: rule.authorityPems.map((pem) => pem && fingerprintSha1(pem)),
        })),
        pems: [...new Set(rules.flatMap(({ authorityPems }) => authorityPems))].filter((pem) => pem !== ""),
    };
}

export function describeAuthorities(pems: readonly string[]): Authorities {
    return new Map(
        pems.map((pem) => {
            const {
                commonNames: [name = ""],
                publicKey,
            } = parseCertificate(pem);
            return [
                fingerprintSha1(pem),
                { name, id: readAuthorityId(pem), key: computeKeyIdentifier(publicKey) },
            ];
        }),
    );
}

/** @param defaultCallers those whom the account's default rules admit, in words */
export function describeAccess(
    rules: readonly NamedRule[],
    authorities: Authorities,
    list: CertificateList,
    defaultCallers: readonly string[],
): Access {
    const findKey = (id: string): string => authorities.get(id)?.key ?? id;
    const entries = rules.flatMap((rule) =>
        split(rule.caIds).flatMap((caIds) =>
            split(rule.ipRanges).flatMap((ipRanges) =>
                listEntries({ ...rule, caIds, ipRanges }, authorities, list).map(({ who, how, conditions }) =>
                    toEntry(
                        who,
                        formatHow({ who, how }),
                        ipRanges[0],
                        conditions.certificate,
                        caIds.map(findKey)[0],
                    ),
                ),
            ),
        ),
    );
    const caIds = rules.flatMap((rule) => rule.caIds);
    return {
        entries: [...entries, ...defaultCallers.map(toDefaultEntry)],
        authorities: new Map(caIds.map((id) => [findKey(id), authorities.get(id)?.name ?? id])),
    };
}

function split(criterion: readonly string[]): readonly string[][] {
    return criterion.length === 0 ? [[]] : criterion.map((value) => [value]);
}

function toEntry(
    who: string,
    how: string,
    address = ANY_IPV4,
    certificate?: Entry["conditions"][string],
    key?: string,
): Entry {
    const conditions = {
        address: toCondition("address", address),
        ...(key !== undefined && { authority: { equals: key } }),
    };
    if (certificate === undefined) return { who, how, conditions };
    // What is not known yet may turn out to be any name.
    return readCondition(certificate) === ""
        ? {
              who,
              how: `${how}, under a name that is not known yet`,
              conditions: { ...conditions, certificate: { like: "*" } },
          }
        : { who, how, conditions: { ...conditions, certificate } };
}

/** By `caller`, a default rule covers nobody else: those whom it admits meanwhile stay when it goes. */
function toDefaultEntry(who: string): Entry {
    return { who, how: BY_KEY_ALONE, conditions: { address: { within: ANY_IPV4 }, caller: { equals: who } } };
}

/** Reads a plan's stored rows. If they are incomplete, the planned entries that agree with them fill the gap. */
export function readStoredAccess(stored: StoredPlan, authorities: Authorities, planned: Access): Access {
    const findKey = (id: string, name: string): string =>
        (authorities.get(id) ?? [...authorities.values()].find((each) => each.name === name))?.key ?? id;
    const accepted = new Map(
        Object.entries(stored.authorities).map(([id, name]) => [findKey(id, name), name]),
    );
    const names = new Map(stored.holders.map(({ name, commonName }) => [name, commonName]));
    const entries = stored.opens.flatMap(({ who, how, authority }) => {
        if (how === BY_KEY_ALONE) return toDefaultEntry(who);
        const [, means = "", from] = /^(.*, from )(.*)$/s.exec(how) ?? [];
        if (how.startsWith(BY_KEY_ALONE) || from === undefined)
            return toEntry(who, how, who === EVERYBODY ? ANY_IPV4 : who);
        const commonName = isHolder({ how }) ? (names.get(who) ?? who) : who === "anyone" ? undefined : who;
        const certificate = commonName === undefined ? { like: "*" } : { equals: commonName };
        return from
            .split(", ")
            .flatMap((range) =>
                (authority === undefined ? [...accepted.keys()] : [authority]).map((key) =>
                    toEntry(who, means + range, range === "anywhere" ? ANY_IPV4 : range, certificate, key),
                ),
            );
    });
    const coverage = createCoverageCheck(entries.map((entry) => ({ ...entry, how: [] })));
    const mayHaveBeenOpen = ({ who, conditions }: Entry): boolean =>
        who === "anyone" &&
        accepted.has(readCondition(conditions.authority) ?? "") &&
        [...names.values()].every((equals) => coverage({ ...conditions, certificate: { equals } }) === "all");
    const assumed = stored.hasCompleteRows ? [] : planned.entries.filter(mayHaveBeenOpen);
    return { entries: [...entries, ...assumed], authorities: accepted };
}
