/** Reads from the stack's state which roots and lists an OfflineAuthority has deployed, and which chains are in use. */
import {
    chainHistorySchema,
    findChainEnd,
    joinChain,
    listReplacedChains,
    type ChainHistory,
} from "../../../../provider/pki/replaced-chains";
import {
    parsePublishedList,
    summarizeTrust,
    trustRecordSchema,
    type AddressedList,
    type TrustSummary,
} from "../../../../provider/pki/trust-record";
import {
    includesAuthority,
    includesCertificate,
    isSameCertificate,
    parseBundle,
} from "../../../../provider/pki/x509/issuance";
import type { ParsedCertificate } from "../../../../provider/pki/x509/parsed-certificate";
import { parseUrn } from "../../../../provider/engine/engine-names";
import type { DeployedContext } from "../../../shared/children/context";

/** The nodes of a VaultCluster load new TLS files every ten minutes. */
export const SERVER_OVERLAP = "15m";

export interface ChainInUse {
    /** From the lowest to the root. */
    readonly certificates: readonly ParsedCertificate[];
    /** Who presents the chain, to complete "used by …". */
    readonly user: string;
    /** Whether it is the chain of this component's server. */
    readonly isOwn: boolean;
    /** Set if the chain has been replaced: when its last user will have moved, ISO 8601. */
    readonly until?: string;
}

export interface DeployedTrust {
    /** The roots, lists and bucket are those of the last deployment, finished or not. */
    readonly roots: readonly ParsedCertificate[];
    readonly lists: readonly AddressedList[];
    readonly bucketName: string | undefined;
    /** What of those has reached every client. */
    readonly settled: TrustSummary;
    readonly chains: readonly ChainInUse[];
    readonly history: ChainHistory | undefined;
    /** The chains of the stack's other components. */
    readonly otherHistories: readonly ChainHistory[];
    /** Whether a VaultCluster of the stack has the server's certificate. */
    readonly isServedByCluster: boolean;
}

export async function readDeployedTrust(
    { readChildren, readResources }: Pick<DeployedContext, "readChildren" | "readResources">,
    now: Date,
): Promise<DeployedTrust> {
    const children = await readChildren();
    const ownUrn = children.find(({ suffix }) => suffix === "signed")?.urn;
    const settled = summarizeTrust(
        children
            .filter(({ type }) => type.endsWith("pki:TrustRecord"))
            .flatMap(({ outputs }) => trustRecordSchema.safeParse(outputs).data ?? []),
    );
    const histories = (await readResources("pki:SignedCertificates")).flatMap(({ urn, outputs }) => {
        const state = chainHistorySchema.safeParse(outputs).data;
        return state === undefined ? [] : { ...state, urn, isOwn: urn === ownUrn };
    });
    const history = histories.find(({ isOwn }) => isOwn);
    const chains = histories.flatMap((item) => listChainsInUse(item, settled, now));
    const clusters = await readResources("vault:TlsFilesCheck");
    const nodeChains = clusters.flatMap(({ outputs }) => describeNodes(outputs, chains));
    const [server] = parseBundle(history?.certificates.server ?? "");
    return {
        roots: parseBundle((history?.certificates.root ?? "") + (settled.latest?.roots ?? "")),
        lists: (settled.latest?.lists ?? []).map(parsePublishedList),
        bucketName: settled.latest?.bucketName,
        settled,
        // Only the nodes of a VaultCluster are known to present a server's certificate after it was replaced.
        chains: [
            ...chains.filter(({ isOwn, until }) => !isOwn || until === undefined || clusters.length > 0),
            ...nodeChains,
        ].filter(({ certificates }) => findChainEnd(certificates) > now),
        history,
        otherHistories: histories.filter(({ isOwn }) => !isOwn),
        isServedByCluster: clusters
            .flatMap(({ outputs }) => parseBundle(String(outputs.certificate)))
            .some((certificate) => server !== undefined && isSameCertificate(certificate, server)),
    };
}

/** Returns what the component's SignedCertificates stores once it has these certificates. */
export function planHistory(
    deployed: ChainHistory | undefined,
    certificates: ChainHistory["certificates"],
    now: Date,
): ChainHistory {
    return {
        certificates,
        replaced: deployed && listReplacedChains(deployed, { certificates, overlap: SERVER_OVERLAP }, now),
    };
}

function listChainsInUse(
    { urn, isOwn, certificates, replaced = [] }: ChainHistory & { urn: string; isOwn: boolean },
    { leftRoots }: TrustSummary,
    now: Date,
): readonly ChainInUse[] {
    const name = JSON.stringify(parseUrn(urn).name.replace(/-(?:certificates|signed)$/, ""));
    const user =
        certificates.issuer === undefined
            ? `the server of ${name}`
            : `the leaf certificates of VaultPki ${name}`;
    const isServing = (certificates.issuer ?? certificates.server) !== undefined;
    return [
        ...(isServing ? [{ certificates: parseBundle(joinChain(certificates)), user, isOwn }] : []),
        ...replaced.flatMap(({ chain, inUseUntil }) => {
            const item = { certificates: parseBundle(chain), user, isOwn };
            if (leftRoots.some((root) => includesAuthority(item.certificates, root))) return item;
            return new Date(inUseUntil) > now ? { ...item, until: inUseUntil } : [];
        }),
    ];
}

/** Returns the chain of a cluster whose certificate comes from a file, and so is not among the `known` ones. */
function describeNodes(
    { certificate, serverName }: Readonly<Record<string, unknown>>,
    known: readonly ChainInUse[],
): readonly ChainInUse[] {
    const certificates = parseBundle(String(certificate));
    const [leaf] = certificates;
    if (leaf === undefined || known.some((chain) => includesCertificate(chain.certificates, leaf))) return [];
    return [{ certificates, user: `the nodes of ${String(serverName)}`, isOwn: false }];
}
