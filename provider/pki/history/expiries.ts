/** Describes the offline-signed certificates and revocation lists of a stack for `portcullis status`. */
import {
    parseResources,
    toUnreadPart,
    type AccessPart,
    type ParsedResource,
    type StoredResource,
} from "../../engine/state/stored-resources";
import type { Expiry } from "../../shared/access/gate";
import { PortcullisError } from "../../shared/errors";
import { groupBy } from "../../shared/group-by";
import { readListAddresses } from "../offline/list-address";
import { TIERS } from "../offline/tiers";
import { chainHistorySchema, type ChainHistory } from "../replaced-chains";
import {
    CRL_RENEWAL,
    formatRootListRemoval,
    summarizeTrust,
    trustRecordSchema,
    type AddressedList,
    type TrustSummary,
} from "../trust-record";
import { shortenSerial } from "../valid-certificates";
import {
    formatCertificate,
    hasSameKey,
    isSameAuthority,
    isSameCertificate,
    parseBundle,
} from "../x509/issuance";
import { tryParseCertificate } from "../x509/parsed-certificate";
import { findCertificateBlocks } from "../x509/pem";
import { isSignedBy } from "../x509/revocation-list";
import { locatePage } from "../../shared/manual";
import { nameArgument, withNaming } from "../../shared/text/naming";
import { findHandover, findRootHandover } from "./handover";
import {
    isAccepted,
    listKnownCertificates,
    type KnownCertificate,
    type TrustView,
} from "./known-certificates";
import {
    describeRenewal,
    formatHandoverStep,
    formatKeyEnding,
    formatRootDrop,
    formatRootHandoverStep,
    formatRootMove,
} from "./steps";

/** In DevelopmentVault and OfflineAuthority's development mode, @pulumi/tls issues the certificates. */
const DEVELOPMENT_STEPS = {
    renewal: "Run `pulumi up --refresh` in its last 30 days.",
    afterExpiry: "Run `pulumi up --refresh`.",
};

type Signed = ParsedResource<ChainHistory>;

/** @param records what components have recorded themselves, whose current certificates are not read again */
export function readSignedExpiries(
    resources: readonly StoredResource[],
    records: readonly AccessPart[],
): readonly AccessPart[] {
    const signed = parseResources(resources, "pki:SignedCertificates", chainHistorySchema.refine(isReadable));
    const known = listKnownCertificates(signed.parsed.map(({ state }) => state));
    const { trustByOwner, parts } = readTrust(resources, known);
    const withRequests = new Set(
        resources.filter(({ type }) => type.endsWith("pki:CertificateRequest")).map(({ parent }) => parent),
    );
    const isDevelopment = ({ owner }: Signed): boolean =>
        owner.type === "DevelopmentVault" ||
        (owner.type === "OfflineAuthority" && !withRequests.has(owner.id));
    const offline = signed.parsed.filter((item) => !isDevelopment(item));
    // VaultPki records the day when its issuer stops signing, which comes before the day when it expires.
    const unrecorded = signed.parsed.filter(
        ({ owner }) => !records.some((record) => record.owner.id === owner.id),
    );
    return [
        ...unrecorded.map((item) => ({
            owner: item.owner,
            expiries: withNaming(item.owner.naming, () =>
                describeCurrent(item.state, trustByOwner.get(item.owner.id)),
            ).map((expiry) => (isDevelopment(item) ? { ...expiry, ...DEVELOPMENT_STEPS } : expiry)),
        })),
        ...offline
            .filter(({ owner }) => owner.type === "OfflineAuthority")
            .map(({ owner, state }) => {
                const inUse = trustByOwner.get(owner.id)?.latest?.inUse ?? [];
                return {
                    owner,
                    expiries: withNaming(owner.naming, () => [
                        ...describeHandover(state, inUse, records),
                        ...describeRootHandover(state, inUse),
                    ]),
                };
            }),
        ...describeReplaced(offline, [...trustByOwner.values()], known),
        ...parts,
        ...signed.unread,
    ];
}

function isReadable({ certificates, replaced = [] }: ChainHistory): boolean {
    return [...Object.values(certificates), ...replaced.map(({ chain }) => chain)]
        .map((pem) => findCertificateBlocks(pem))
        .every(
            (blocks) => blocks.length > 0 && blocks.every((pem) => tryParseCertificate(pem) !== undefined),
        );
}

function readTrust(resources: readonly StoredResource[], known: readonly KnownCertificate[]) {
    const { parsed, unread } = parseResources(resources, "pki:TrustRecord", trustRecordSchema);
    const trustByOwner = new Map<string, TrustSummary>();
    const parts = [...groupBy(parsed, ({ owner }) => owner.id).values()].map((own) => {
        const { owner, resource } = own.at(-1) ?? own[0];
        try {
            const trust = summarizeTrust(own.map(({ state }) => state));
            trustByOwner.set(owner.id, trust);
            const expiries = withNaming(owner.naming, () =>
                trust.lists.map((list) => describeList(list, trust, known)),
            );
            return { owner, expiries };
        } catch (error) {
            if (error instanceof PortcullisError) return toUnreadPart(resource, false);
            throw error;
        }
    });
    return { trustByOwner, parts: [...parts, ...unread] };
}

function describeList(
    list: AddressedList,
    { roots }: TrustSummary,
    known: readonly KnownCertificate[],
): Expiry {
    const shared = { what: `the CRL "${list.label}"`, at: list.nextUpdate.toISOString() };
    const signers = known.filter(({ certificate }) => isSignedBy(list, certificate));
    const signingRoots = roots.filter((root) => isSignedBy(list, root));
    const isOfOtherRoot = signingRoots.length > 0 && !signers.some(({ isCurrent }) => isCurrent);
    const rootNote = isOfOtherRoot ? ` ${formatRootListRemoval()}` : "";
    const isNeeded =
        signingRoots.some((root) => root.notAfter > list.nextUpdate) ||
        signers.some(({ isCurrent, inUseUntil }) => isCurrent || inUseUntil > shared.at);
    const afterExpiry = `Sign the next CRL with \`portcullis sign crl --ca CA --key KEY --out CRL\`, and run \`pulumi up\`. If its CA has expired too, renew that first; if it was replaced, remove the CRL from ${nameArgument("revocation.lists")}.`;
    if (isNeeded) return { ...shared, renewal: CRL_RENEWAL, afterExpiry: afterExpiry + rootNote };
    const renewal = `Remove it from ${nameArgument("revocation.lists")} once no certificate in use chains to its CA, which was replaced. If another stack needs it for longer, sign the next CRL.`;
    return { ...shared, kind: "replaced", renewal: renewal + rootNote };
}

function describeCurrent({ certificates }: ChainHistory, trust: TrustSummary | undefined): readonly Expiry[] {
    const { intermediate = "", root = "" } = certificates;
    const parents = {
        root: "",
        intermediate: root,
        issuer: intermediate + root,
        server: intermediate + root,
    };
    return TIERS.flatMap((tier) =>
        parseBundle(certificates[tier] ?? "").map((certificate, index, own) => {
            const shared = {
                at: certificate.notAfter.toISOString(),
                fingerprint: certificate.x509.fingerprint256,
            };
            if (index > 0)
                return {
                    ...shared,
                    what: `the CA ${formatCertificate(certificate)} in the ${tier}'s chain`,
                    renewal: `Have its owner renew it for the same key, replace it in ${nameArgument(`signed.${tier}`)}, and run \`pulumi up\`.`,
                };
            const hasNextRoot =
                tier === "root" &&
                trust?.roots.some(({ notAfter }) => notAfter > certificate.notAfter) === true;
            const chain = [...own, ...parseBundle(parents[tier])];
            return {
                ...shared,
                what: `the ${tier}'s certificate`,
                tier,
                ...describeRenewal(tier, chain, hasNextRoot ? formatRootMove() : undefined),
            };
        }),
    );
}

function describeHandover(
    history: ChainHistory,
    inUse: readonly string[],
    records: readonly AccessPart[],
): readonly Expiry[] {
    const handover = findHandover(history, inUse);
    if (handover === undefined) return [];
    // A VaultCluster writes its record after the secret from which its nodes load the chain.
    const isDelivered = records.some(
        ({ owner, expiries = [] }) =>
            owner.type === "VaultCluster" &&
            handover.chain.every(({ x509 }) =>
                expiries.some(({ fingerprint }) => fingerprint === x509.fingerprint256),
            ),
    );
    if (isDelivered) return [];
    const what = "the server's earlier certificate chain";
    return listDeadlines(handover.ends, { what, renewal: formatHandoverStep(handover.serialNumber) });
}

function describeRootHandover(history: ChainHistory, inUse: readonly string[]): readonly Expiry[] {
    const handover = findRootHandover(history, inUse);
    if (handover === undefined) return [];
    const what = "the clients' earlier certificate of the root";
    return listDeadlines(handover.ends, { what, renewal: formatRootHandoverStep(handover.fingerprint) });
}

function listDeadlines(ends: readonly Date[], { what, renewal }: ExpiryText): readonly Expiry[] {
    return [...new Set(ends.map((end) => end.toISOString()))].map((at) => ({
        kind: "handover",
        what,
        at,
        renewal,
    }));
}

function describeReplaced(
    items: readonly Signed[],
    trust: readonly TrustSummary[],
    known: readonly KnownCertificate[],
): readonly AccessPart[] {
    const changed = items.filter(({ state: { replaced = [] } }) => replaced.length > 0);
    if (changed.length === 0) return [];
    const view: TrustView = {
        known,
        roots: trust.flatMap(({ possibleRoots }) => possibleRoots),
        lists: trust.flatMap(({ lists }) => lists),
    };
    // An authority's certificates are in VaultPki's chains too, and are listed once.
    const owners = changed
        .toSorted((a, b) => Number(a.owner.type === "VaultPki") - Number(b.owner.type === "VaultPki"))
        .map(({ owner, state }) => ({ owner, own: listKnownCertificates([state]) }));
    return view.known.flatMap((item) => {
        const { owner } =
            owners.find(({ own }) =>
                own.some((each) => isSameCertificate(each.certificate, item.certificate)),
            ) ?? {};
        if (item.isCurrent || owner === undefined) return [];
        const isSettled = trust.every(({ isFinished }) => isFinished);
        const text = withNaming(owner.naming, () =>
            item.tier === "root" ? describeFormerRoot(item, view, isSettled) : describeEarlier(item, view),
        );
        if (text === undefined) return [];
        return {
            owner,
            expiries: [{ ...text, kind: "replaced", at: item.certificate.notAfter.toISOString() }],
        };
    });
}

type ExpiryText = Pick<Expiry, "what" | "renewal">;

function describeFormerRoot(item: KnownCertificate, view: TrustView, isSettled: boolean): ExpiryText {
    const what = `the former root ${formatCertificate(item.certificate)}`;
    if (
        view.known.some(
            ({ isCurrent, certificate }) => isCurrent && isSameAuthority(certificate, item.certificate),
        )
    )
        return { what, renewal: "Install the renewed root on every client before this certificate expires." };
    if (!isAccepted(item, view))
        return {
            what,
            renewal: `Remove it from every client that still has it (${locatePage("docs/start/trust.md")}). This stack no longer trusts it.`,
        };
    return {
        what,
        renewal: isSettled
            ? formatRootDrop(item.inUseUntil)
            : "Finish the last change first: run `pulumi up`.",
    };
}

function describeEarlier(item: KnownCertificate, view: TrustView): ExpiryText | undefined {
    const { certificate, tier } = item;
    // Clients only fetch the lists that a certificate names.
    const namesList = readListAddresses(certificate).length > 0;
    if (!isAccepted(item, namesList ? view : { ...view, lists: [] })) return undefined;
    const serial = shortenSerial(certificate.serialNumber);
    if (view.known.some((other) => other.isCurrent && hasSameKey(other.certificate, certificate)))
        return {
            what: `the ${tier}'s earlier certificate ${serial}`,
            renewal: `Let it expire: it has the current key. If that key has leaked, follow ${locatePage("docs/emergency/leaked.md")}.`,
        };
    return {
        what: `the ${tier}'s replaced key, with the certificate ${serial}`,
        renewal: formatKeyEnding(item, view),
    };
}
