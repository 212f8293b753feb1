/** Reads from a stack's state which authorities an OUTSCALE account accepts, and who holds their certificates. */
import { z } from "zod";
import {
    parseResources,
    toUnreadPart,
    type AccessPart,
    type Owner,
    type StoredResource,
} from "../../engine/state/stored-resources";
import { readHistory } from "../../pki/clients/earlier";
import { readAuthorityId, type CertificateList, type ListedCertificate } from "../../pki/clients/history";
import {
    getCertificateLabel,
    type IssuedCertificates,
    type StoredClient,
} from "../../pki/clients/stored-clients";
import { tryParseCertificate } from "../../pki/x509/parsed-certificate";
import type { Expiry } from "../../shared/access/gate";
import {
    describeWayBack,
    markRefused,
    planEndings,
    toCertificateRule,
    type CertificateRule,
    type NamedAuthority,
    type NamedRule,
} from "../certificates/admission";
import { listEarlierExpiries } from "../certificates/expiries";
import { concealName, readStoredList } from "../certificates/stored-list";
import { nameArgument, quoteArgument } from "../../shared/text/naming";

export interface StoredAuthority extends NamedAuthority {
    readonly fingerprint: string;
    readonly pem: string;
    readonly notAfter: string;
    readonly isPendingDelete: boolean;
}

export interface AccountCertificates {
    /** By their ids on the account. */
    readonly authorities: ReadonlyMap<string, StoredAuthority>;
    /** The issuers that a rule's CA may be, if the stack has not uploaded it. Undefined: any. */
    readonly otherIssuers: readonly string[] | undefined;
    readonly rules: readonly CertificateRule[];
    /** Every known certificate that the account might accept. */
    readonly list: CertificateList;
    /** The expiries that no PKI resource lists, and the resources that could not be read. */
    readonly parts: readonly Omit<AccessPart, "owner">[];
}

const caSchema = z.object({ caId: z.string(), caPem: z.string() });

const AUTHORITY_RENEWAL =
    "Have the CA's owner renew it, put the new certificate into the program, and run `pulumi up`.";
const UPLOAD_RENEWAL = "Run `pulumi up`, which uploads the renewed certificate.";
const HOLDER_RENEWAL = `Have its issuer renew it, replace its ${quoteArgument("certificatePem")}, and run \`pulumi up\`.`;

/** Stands for the rules that could not be read, and for those of an account outside the stack. */
export const UNKNOWN_RULE: CertificateRule = { issuers: [undefined], cns: [], ipRanges: [] };

export function readCertificates(
    { owner, resources }: { readonly owner: Owner; readonly resources: readonly StoredResource[] },
    stored: { readonly rules: readonly NamedRule[]; readonly unread: readonly unknown[] },
    issued: IssuedCertificates,
    now: Date,
): AccountCertificates {
    const { authorities, unread } = readAuthorities(resources);
    const clients = issued.clients.filter((client) => client.owner.id === owner.id);
    const known = readStoredList(
        resources,
        clients,
        [...authorities.values()].map(({ pem }) => pem),
    );
    const plain = issued.clients.filter((client) => client.owner.id !== owner.id).flatMap(readClientHistory);
    // AccountMfa uploads the CAs of its clients itself, so somebody else's CA is none of theirs, nor any that the stack has.
    const uploadedIds = new Set([...authorities.values()].map(({ id }) => id));
    const otherIssuers =
        unread.length > 0
            ? undefined
            : [...(owner.type === "AccountMfa" ? [] : known.list), ...known.others, ...plain].flatMap(
                  ({ issuer }) => (uploadedIds.has(issuer) ? [] : (issuer ?? [])),
              );
    const rules = [
        ...stored.rules.map((rule) => toCertificateRule(rule, authorities, otherIssuers)),
        ...(stored.unread.length > 0 ? [UNKNOWN_RULE] : []),
    ];
    const toKey = ({ commonName, notAfter }: ListedCertificate): string => `${notAfter} ${commonName}`;
    const [plainKeys, clientNames] = [
        new Set(plain.map(toKey)),
        new Set(clients.map((client) => getCertificateLabel(client, "client"))),
    ];
    const list = markRefused(known.list, rules);
    const declared = [...list, ...known.others];
    const given = declared
        .filter(
            (item) =>
                item.status === "current" &&
                item.notAfter !== "" &&
                !clientNames.has(item.holder) &&
                !plainKeys.has(toKey(item)),
        )
        .map(({ holder, notAfter }) => ({
            what: `the certificate of the client "${holder}"`,
            at: notAfter,
            renewal: HOLDER_RENEWAL,
        }));
    const kind = issued.authorities.some((item) => item.owner.id === owner.id) ? "made" : "given";
    const earlier = listEarlierExpiries(limitToAuthorities(list, [...authorities.values()]), {
        source: `the output ${nameArgument("certificates")}`,
        unfinished: known.unfinished,
        describeEnding: planEndings(list, rules, owner.type === "AccountMfa" ? kind : "plain"),
        findRefusalTime: ({ serialNumber }) => known.refusedSince[serialNumber],
        now,
    });
    const uploaded = [...authorities.values()].flatMap((authority) =>
        describeUploaded(authority, issued, rules),
    );
    const declaredKeys = new Set(declared.map((item) => item.serialNumber || toKey(item)));
    return {
        authorities,
        otherIssuers,
        rules,
        list: [
            ...declared,
            ...plain.filter((item) => !declaredKeys.has(item.serialNumber) && !declaredKeys.has(toKey(item))),
        ],
        parts: [{ expiries: [...uploaded, ...given, ...earlier] }, ...unread, ...known.unread],
    };
}

/** A certificate gets in no longer than its authority on the account, which a failed update may not have renewed. */
function limitToAuthorities(list: CertificateList, authorities: readonly StoredAuthority[]): CertificateList {
    return list.map((item) => {
        if (item.status === "current" || item.issuer === undefined) return item;
        const ends = authorities.filter(({ id }) => id === item.issuer).map(({ notAfter }) => notAfter);
        const end = ends.sort().at(-1);
        return end !== undefined && end < item.notAfter ? { ...item, notAfter: end } : item;
    });
}

export function readClientHistory(client: StoredClient): CertificateList {
    return readHistory(getCertificateLabel(client, "client"), client.state).map((item) =>
        concealName(item, client),
    );
}

export function formatRecovery(rules: readonly CertificateRule[]): string {
    const way = describeWayBack(rules.includes(UNKNOWN_RULE) ? undefined : rules);
    return `The account accepts no certificate from an expired CA, so ${way}.`;
}

function readAuthorities(resources: readonly StoredResource[]) {
    const { parsed, unread } = parseResources(resources, "outscale:Ca", caSchema);
    const authorities = new Map<string, StoredAuthority>();
    const malformed = parsed.flatMap(({ resource, state: { caId, caPem } }) => {
        const certificate = tryParseCertificate(caPem);
        if (certificate === undefined) return toUnreadPart(resource, false);
        authorities.set(caId, {
            name: certificate.commonNames[0] ?? resource.name,
            id: readAuthorityId(caPem),
            fingerprint: certificate.x509.fingerprint256,
            pem: caPem,
            notAfter: certificate.notAfter.toISOString(),
            isPendingDelete: resource.isPendingDelete === true,
        });
        return [];
    });
    return { authorities, unread: [...malformed, ...unread] };
}

/** The stack's own authorities list their expiries themselves, unless a renewal has not reached the account. */
function describeUploaded(
    { name, id, notAfter, fingerprint, isPendingDelete }: StoredAuthority,
    issued: IssuedCertificates,
    rules: readonly CertificateRule[],
): Expiry[] {
    const own = issued.authorities.find(({ state }) => readAuthorityId(state.certificatePem) === id);
    if (isPendingDelete || own?.state.notAfter === notAfter) return [];
    const renewal = own === undefined ? AUTHORITY_RENEWAL : UPLOAD_RENEWAL;
    const what = `the certificate of the CA "${name}"`;
    return [{ what, at: notAfter, renewal, afterExpiry: `${renewal} ${formatRecovery(rules)}`, fingerprint }];
}
