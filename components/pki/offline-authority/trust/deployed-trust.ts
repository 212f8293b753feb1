/** Reads from the stack's state which roots and lists an OfflineAuthority has deployed, and which chains are in use. */
import { joinChain, storedChainSchema } from "../../../../provider/pki/replaced-chains";
import { trustRecordSchema } from "../../../../provider/pki/trust-record";
import { isSameCertificate, parseBundle } from "../../../../provider/pki/x509/issuance";
import type { ParsedCertificate } from "../../../../provider/pki/x509/parsed-certificate";
import { parseRevocationList } from "../../../../provider/pki/x509/revocation-list";
import type { LabelledList } from "./declared-trust";
import { parseUrn } from "../../../../provider/engine/engine-names";
import type { DeployedContext } from "../../../shared/labels";

export interface AddressedList extends LabelledList {
    readonly url: string;
}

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
    readonly roots: readonly ParsedCertificate[];
    readonly lists: readonly AddressedList[];
    readonly bucketName: string | undefined;
    readonly chains: readonly ChainInUse[];
}

export async function readDeployedTrust(
    { readChildren, readResources }: Pick<DeployedContext, "readChildren" | "readResources">,
    now: Date,
): Promise<DeployedTrust> {
    const children = await readChildren();
    const ownSigned = children.find(({ suffix }) => suffix === "signed");
    const record = trustRecordSchema.safeParse(
        children.find(({ suffix }) => suffix === "trust")?.outputs,
    ).data;
    const root = storedChainSchema.safeParse(ownSigned?.outputs).data?.certificates.root;
    const chains = (await readResources("pki:SignedCertificates")).flatMap(({ urn, outputs }) =>
        listChainsInUse(urn, outputs, urn === ownSigned?.urn, now),
    );
    const clusters = await readResources("vault:TlsFilesCheck");
    const nodeChains = clusters.flatMap(({ outputs }) => describeNodes(outputs, chains));
    return {
        roots: parseBundle((root ?? "") + (record?.roots ?? "")),
        lists: (record?.lists ?? []).map(({ label, url, der }) => ({
            label,
            url,
            ...parseRevocationList(der, label),
        })),
        bucketName: record?.bucketName,
        // Only the nodes of a VaultCluster are known to present a server's certificate after it was replaced.
        chains: [
            ...chains.filter(({ isOwn, until }) => !isOwn || until === undefined || clusters.length > 0),
            ...nodeChains,
        ],
    };
}

function listChainsInUse(urn: string, outputs: unknown, isOwn: boolean, now: Date): readonly ChainInUse[] {
    const state = storedChainSchema.safeParse(outputs).data;
    if (state === undefined) return [];
    const { certificates, notAfter, replaced } = state;
    const name = JSON.stringify(parseUrn(urn).name.replace(/-(?:certificates|signed)$/, ""));
    const user =
        certificates.issuer === undefined ? `the server of ${name}` : `the leaves of VaultPki ${name}`;
    const isServing = (certificates.issuer ?? certificates.server) !== undefined && new Date(notAfter) > now;
    return [
        ...(isServing ? [{ certificates: parseBundle(joinChain(certificates)), user, isOwn }] : []),
        ...replaced
            .filter(({ inUseUntil }) => new Date(inUseUntil) > now)
            .map(({ chain, inUseUntil }) => ({
                certificates: parseBundle(chain),
                user,
                isOwn,
                until: inUseUntil,
            })),
    ];
}

/** Returns the chain of a cluster whose certificate comes from a file, and so is not among the `known` ones. */
function describeNodes(
    { certificate, serverName }: Readonly<Record<string, unknown>>,
    known: readonly ChainInUse[],
): readonly ChainInUse[] {
    const certificates = parseBundle(String(certificate));
    const [leaf] = certificates;
    if (
        leaf === undefined ||
        known.some((chain) => chain.certificates.some((other) => isSameCertificate(other, leaf)))
    )
        return [];
    return [{ certificates, user: `the nodes of ${String(serverName)}`, isOwn: false }];
}
