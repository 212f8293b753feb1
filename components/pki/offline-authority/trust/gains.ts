/** Pairs the arguments of OfflineAuthority that can make clients accept more with their deployed values. */
import { LOOPBACK } from "../../../../provider/pki/offline/ip-ranges";
import { formatSerialNumber, isSignedBy } from "../../../../provider/pki/x509/revocation-list";
import { listClauses } from "../../../../provider/shared/iam/clauses";
import type { ListSettings } from "../../../shared/access/gains";
import { readAuthorities, readDomains, readList, readPatterns } from "../../../shared/access/setting-values";
import type { OfflineAuthorityArgs } from "../args";
import { type DeclaredTrust, joinRoots } from "./declared-trust";
import type { DeployedTrust } from "./deployed-trust";
import { isOfSameAuthority } from "./lists";

const WIDER = { so: "the next intermediate may issue for more" };
const ROOTS = { read: readAuthorities, may: "issue certificates that clients trust" };
const ROOT_KEY = { read: readList(), may: "use the root's key" };
const REVOKED = { read: readList(), may: "be accepted again" };
const RANGES = { read: (ranges: unknown = LOOPBACK) => readList()(ranges), ...WIDER };
const ENDPOINTS = { read: readPatterns(), so: "more clients can read the CRLs" };
const NOBODY = { value: [] };

export function compareTrust(
    { mode, intermediate, revocation }: OfflineAuthorityArgs,
    declared: DeclaredTrust,
    deployed: DeployedTrust,
): ListSettings {
    const { permittedDnsDomains, permittedIpRanges } = intermediate;
    const { root = "" } = declared.certificates;
    const pems = joinRoots(deployed.roots);
    // The first deployment takes several runs, of which one brings the first root.
    const roots = pems === "" ? undefined : { value: pems };
    return (read) => {
        if (mode === "development")
            return [roots && !read("root", "id") && ["mode", NOBODY, "whoever reads the state", ROOT_KEY]];
        const domains =
            read("signed", "permittedDnsDomains.intermediate") ??
            read("intermediate-request", "permittedDnsDomains");
        const ranges =
            domains?.value === undefined ? undefined : read("intermediate-request", "permittedIpRanges");
        const endpoints = read(
            "lists-policy",
            "policy",
            (json) => listClauses(json)[0]?.conditions[0]?.values,
        );
        return [
            // A root may move from one argument to the other. It is only lost if it is in neither.
            ["signed.root", roots, pems + root, ROOTS],
            ["trustedRoots", roots && { value: pems + root }, declared.otherRoots + root, ROOTS],
            [
                "intermediate.permittedDnsDomains",
                // The signed certificate stays as it is, so only the argument shows what the next one gets.
                domains && { ...domains, childType: undefined },
                permittedDnsDomains,
                { read: readDomains, ...WIDER },
            ],
            ["intermediate.permittedIpRanges", ranges, permittedIpRanges, RANGES],
            ["revocation.lists", NOBODY, listUnrevoked(declared, deployed), REVOKED],
            revocation?.bucketName !== undefined && [
                "revocation.vpcEndpointIds",
                endpoints,
                revocation.vpcEndpointIds,
                ENDPOINTS,
            ],
        ];
    };
}

/** Lists the certificates that no CRL revokes any more. A CRL that leaves with its CA does not count. */
function listUnrevoked({ chain, roots, lists }: DeclaredTrust, deployed: DeployedTrust): string[] {
    return deployed.lists.flatMap((last) => {
        const next = lists.find((list) => isOfSameAuthority(list, last));
        if (next === undefined && ![...chain, ...roots].some((ca) => isSignedBy(last, ca))) return [];
        const lost = [...last.entries.keys()].filter((serial) => next?.entries.has(serial) !== true);
        return lost.map((serial) => `certificate ${formatSerialNumber(serial)}`);
    });
}
