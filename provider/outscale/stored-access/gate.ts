/** Describes the access rules in a stack's state as a gate, with the attributes `address` and `certificate`. */
import { z } from "zod";
import { toAnyOf } from "../../shared/access/alternatives";
import {
    parseResources,
    type AccessPart,
    type Owner,
    type StoredResource,
} from "../../engine/state/stored-resources";
import type { Entry, Gate } from "../../shared/access/gate";
import { BY_KEY_ALONE, EVERYBODY, type AccessEntry } from "../../shared/access/table";
import { ANY_IPV4 } from "../../shared/ranges";
import { joinNamesTruncated } from "../../shared/text/join-names";
import { readAccountName } from "./account-name";
import type { AccountCertificates } from "./certificates";
import type { CertificateList, ListedCertificate } from "../../pki/clients/history";
import {
    acceptsCertificate,
    toCertificateRule,
    type NamedAuthority,
    type NamedRule,
} from "../certificates/admission";

const ruleSchema = z.object({
    ruleId: z.string(),
    caIds: z.array(z.string()),
    cns: z.array(z.string()),
    ipRanges: z.array(z.string()),
});
const foundRuleSchema = ruleSchema.extend({ description: z.string() });
const recordSchema = z.object({ found: foundRuleSchema.optional() });
const retiredSchema = z.object({ restores: z.array(ruleSchema), record: ruleSchema.optional() });
/** Only the last proof of a deployment has `protectPrevious`. An earlier one still saw the default rules. */
const proofSchema = z.object({
    otherRules: z.array(z.string()).default([]),
    protectPrevious: z.boolean().catch(false),
});
const policySchema = z.object({
    requireTrustedEnv: z.boolean().catch(false),
    secureMode: z.boolean().catch(false),
    onlyRelax: z.boolean().catch(false),
});

const liveModeSchema = policySchema.omit({ onlyRelax: true }).extend({
    /** By key id. */
    isTrusted: z.record(z.string(), z.boolean()).optional(),
});
/** What `status --live` has read. It adds that to the outputs of the account's resources, as `liveMode`. */
export type LiveMode = z.output<typeof liveModeSchema>;

const MAX_ADDRESSES = 3;
const FIX = "Add the new access first, deploy, and only then remove the old one.";

/** @param resources the OUTSCALE resources of one account */
export function readGate(
    resources: readonly StoredResource[],
    certificates: AccountCertificates,
    owner: Owner,
): readonly AccessPart[] {
    const { rules, unread } = readRules(resources, owner);
    if (rules.length + unread.length === 0) return [];
    const otherRules = parseResources(resources, "outscale:ApiAccessProof", proofSchema)
        .parsed.filter(({ state }) => state.protectPrevious)
        .flatMap(({ state }) => state.otherRules);
    const { requireTrustedEnv, secureMode } = readStoredPolicy(resources) ?? {};
    const gate: Gate = {
        id: "api",
        title: formatTitle(resources, owner),
        entries: rules
            .flatMap((rule) => [
                ...listEntries(rule, certificates),
                ...(requireTrustedEnv === true && rule.caIds.length > 0 ? listSessionEntries(rule) : []),
            ])
            .map((entry): Entry =>
                secureMode === true
                    ? { ...entry, how: [...entry.how, ["in the secure mode, if the key is trusted"]] }
                    : entry,
            ),
        protectBy: ["address"],
        unknown: unread.flatMap((part) => part.unread ?? []).map(({ name }) => name),
        unchecked: [
            "rules, access keys and a trusted session from elsewhere, even if the program once adopted them",
            ...otherRules.map((rule) => `who has access through the unmanaged rule ${rule}`),
        ],
        fix: FIX,
        recovery: describeRecovery(rules, unread.length === 0),
    };
    return [{ owner, gates: [gate] }, ...unread];
}

export function readStoredPolicy(resources: readonly StoredResource[]): LiveMode | undefined {
    const live = z.object({ liveMode: liveModeSchema }).safeParse(resources[0]?.outputs).data?.liveMode;
    const { parsed } = parseResources(resources, "outscale:ApiAccessPolicy", policySchema);
    return live ?? parsed.find(({ state }) => !state.onlyRelax)?.state;
}

export function formatTitle(resources: readonly StoredResource[], { type, name }: Owner): string {
    const title = type === "AccountMfa" ? `the OUTSCALE account "${name}"` : "the OUTSCALE account";
    const known = Object.values(readAccountName(resources)).filter((value) => value !== null);
    return known.length === 0 ? title : `${title} (${known.join(", ")})`;
}

/** Returns the rules that the program manages, and those that it found on the account and did not delete. */
export function readRules(
    resources: readonly StoredResource[],
    owner: Owner,
): { readonly rules: readonly NamedRule[]; readonly unread: readonly AccessPart[] } {
    const managed = parseResources(resources, "outscale:ApiAccessRule", ruleSchema);
    const records = parseResources(resources, "outscale:ApiAccessRuleRecord", recordSchema);
    const retired = parseResources(resources, "outscale:RetiredApiAccessRule", retiredSchema);
    const deletedIds = new Set(
        retired.parsed.flatMap(({ state }) => [state.record, ...state.restores].map((rule) => rule?.ruleId)),
    );
    const rules = [
        ...records.parsed.flatMap(({ state: { found } }) =>
            found === undefined || deletedIds.has(found.ruleId)
                ? []
                : { ...found, name: found.description || found.ruleId },
        ),
        ...managed.parsed.map(({ resource: { name }, state }) => ({
            ...state,
            name:
                name === `${owner.name}-backup-rule` ? "backup" : name.replace(`${owner.name}-address-`, ""),
        })),
    ];
    return {
        // A rule can be both found and managed. The managed one comes last, so it wins.
        rules: [...new Map(rules.map((rule) => [rule.ruleId, rule])).values()],
        unread: [...managed.unread, ...records.unread, ...retired.unread],
    };
}

function listEntries(
    rule: NamedRule,
    { authorities, list, otherIssuers }: AccountCertificates,
): readonly Entry[] {
    const { name, caIds, ipRanges } = rule;
    if (caIds.length === 0)
        return ipRanges.map((range) => ({
            who: describeAddress(range),
            how: [[`${BY_KEY_ALONE} (${name})`]],
            conditions: { address: { within: range } },
        }));
    const from = `from ${ipRanges.length === 0 ? "anywhere" : joinNamesTruncated(ipRanges.toSorted(), MAX_ADDRESSES)}`;
    const entries = caIds.flatMap((id) =>
        listCertificateCallers({ ...rule, caIds: [id] }, authorities, list, otherIssuers).map(
            ({ who, how, commonName, certificate }): Entry => ({
                who,
                how: [[how], [from]],
                conditions: {
                    certificate: commonName === undefined ? { like: "*" } : { equals: commonName },
                },
                ...findEarliestEnd(certificate?.notAfter, authorities.get(id)?.notAfter),
            }),
        ),
    );
    if (ipRanges.length === 0) return entries;
    const address = toAnyOf(ipRanges.map((within) => ({ within })));
    return entries.map((entry) => ({ ...entry, conditions: { ...entry.conditions, address } }));
}

/** A trusted session waives a rule's certificate, but not its addresses. */
function listSessionEntries({ ipRanges }: NamedRule): readonly Entry[] {
    return (ipRanges.length === 0 ? [ANY_IPV4] : ipRanges).map((range) => ({
        who: "every access key",
        how: [
            ["in the trusted session, for calls that do not manage access"],
            [`from ${range === ANY_IPV4 ? "anywhere" : range}`],
        ],
        conditions: { address: { within: range } },
    }));
}

export function describeAddress(range: string): string {
    return range === ANY_IPV4 ? EVERYBODY : range;
}

/**
 * Lists the known holders whom a rule with one CA admits, and then the common names that it admits beside theirs, for
 * `status` and for previews. In those, "" stands for a CA or a name that is not known yet.
 */
export function listCertificateCallers(
    rule: NamedRule,
    authorities: ReadonlyMap<string, NamedAuthority>,
    list: CertificateList,
    otherIssuers?: readonly string[],
): readonly (AccessEntry & { readonly commonName?: string; readonly certificate?: ListedCertificate })[] {
    const [{ cns }, [caId = ""]] = [rule, rule.caIds];
    const accepting = toCertificateRule(rule, authorities, otherIssuers);
    // A certificate whose common name is not known cannot be an entry. Its resource is reported as unread.
    const admitted = list.filter(
        (item) =>
            (item.commonName !== "" || cns.length === 0 || cns.includes("")) &&
            acceptsCertificate(accepting, item),
    );
    const admittedNames = new Set(admitted.map(({ commonName }) => commonName));
    const how = `with a certificate of ${caId === "" ? "a CA that is not known yet" : `"${authorities.get(caId)?.name ?? caId}"`}`;
    return [
        ...admitted.map((certificate) => ({
            who: certificate.holder,
            how: `with ${certificate.status === "current" ? "their" : "earlier"} certificates`,
            commonName: certificate.commonName,
            certificate,
        })),
        ...cns
            .filter((name) => !admittedNames.has(name))
            .map((commonName) => ({ who: commonName || "anyone", how, commonName })),
        ...(cns.length === 0 ? [{ who: "anyone", how }] : []),
    ];
}

/** The dates are ISO 8601 in UTC, so they sort as text. */
function findEarliestEnd(...dates: readonly (string | undefined)[]): Pick<Entry, "notAfter"> {
    const [notAfter] = dates.filter((date) => date !== undefined && date !== "").sort();
    return notAfter === undefined ? {} : { notAfter };
}

function describeRecovery(rules: readonly NamedRule[], areAllRulesKnown: boolean): string {
    const addressRules = rules.filter(({ caIds }) => caIds.length === 0);
    const { ipRanges } = addressRules.find(({ name }) => name === "backup") ?? {
        ipRanges: addressRules.flatMap((rule) => rule.ipRanges),
    };
    const deploy = "Deploy the last good program with `pulumi up --refresh --run-program`";
    if (ipRanges.length > 0)
        return `${deploy}, from ${joinNamesTruncated(ipRanges.toSorted(), MAX_ADDRESSES)}.`;
    return areAllRulesKnown
        ? `${deploy} and a certificate that is still admitted. There is no backup address, so without such a certificate only OUTSCALE Support can help.`
        : `${deploy}, from a backup address or with a certificate that is still admitted.`;
}
