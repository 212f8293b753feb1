/** Parses what an OfflineAuthority's program declares about trust: its roots and its revocation lists. */
import { checkSignedCertificates, throwIfProblems } from "../../../../provider/pki/offline/check-signed";
import { normaliseListFolder } from "../../../../provider/pki/offline/list-address";
import { joinChain } from "../../../../provider/pki/replaced-chains";
import { readBundle } from "../../../../provider/pki/x509/file-formats";
import { isSelfSigned, parseBundle } from "../../../../provider/pki/x509/issuance";
import { parseCertificate, type ParsedCertificate } from "../../../../provider/pki/x509/parsed-certificate";
import { parseRevocationList, type RevocationList } from "../../../../provider/pki/x509/revocation-list";
import { invalidInput } from "../../../../provider/shared/errors";
import { sortBy } from "../../../../provider/shared/group-by";
import { isObject } from "../../../shared/arguments/type-guards";
import type { OfflineAuthorityArgs, SignedArgs } from "../args";

export interface LabelledList extends RevocationList {
    readonly label: string;
}

export interface DeclaredTrust {
    /** The argument `signed`, as normalised PEM. */
    readonly certificates: SignedArgs;
    readonly inUse: readonly string[];
    /** The certificates in `signed`, from the lowest to the root. */
    readonly chain: readonly ParsedCertificate[];
    readonly root: ParsedCertificate | undefined;
    /** The PEM of `trustedRoots`, without `signed.root`. */
    readonly otherRoots: string;
    /** All roots to trust. */
    readonly roots: readonly ParsedCertificate[];
    /** The URL of the lists' folder, with a final slash. */
    readonly folder: string | undefined;
    readonly lists: readonly LabelledList[];
    readonly bucketName: string | undefined;
}

/** Drops the lists that are undefined, which a program uses for "not signed yet". `args` is not validated yet. */
export function withoutUnsignedLists(args: OfflineAuthorityArgs): OfflineAuthorityArgs {
    const revocation = isObject(args) ? args.revocation : undefined;
    if (!isObject(revocation?.lists)) return args;
    const lists = Object.entries(revocation.lists).filter(([, content]) => content !== undefined);
    return { ...args, revocation: { ...revocation, lists: Object.fromEntries(lists) } };
}

/** @param certificates the argument `signed`, as normalised PEM */
export function parseDeclaredTrust(
    { trustedRoots = [], revocation, inUse = [] }: OfflineAuthorityArgs,
    certificates: SignedArgs,
): DeclaredTrust {
    const { root = "" } = certificates;
    const otherRoots = [...new Set(trustedRoots.flatMap((content) => parseRoots(content)))]
        .filter((pem) => pem !== root)
        .join("");
    return {
        certificates,
        inUse,
        chain: parseBundle(joinChain(certificates)),
        root: parseBundle(root)[0],
        otherRoots,
        roots: parseBundle(root + otherRoots),
        folder: revocation && normaliseListFolder(revocation.url),
        // A map loses its order on the way to the plugin.
        lists: sortBy(Object.entries(revocation?.lists ?? {}), ([label]) => [label]).map(parseList),
        bucketName: revocation?.bucketName,
    };
}

export function formatListProperty({ label }: Pick<LabelledList, "label">): string {
    return `revocation.lists[${JSON.stringify(label)}]`;
}

function parseList([label, content = ""]: readonly [string, string | undefined]): LabelledList {
    return { label, ...parseRevocationList(content, formatListProperty({ label })) };
}

export function parseRoots(content: string, property = "trustedRoots"): readonly string[] {
    const roots = readBundle(content, property).filter((pem) => isSelfSigned(parseCertificate(pem)));
    if (roots.length === 0)
        throw invalidInput(
            property,
            "The value has no self-signed root.",
            "Give the certificate at the top of the chain.",
        );
    // Dates are not checked: the next root may begin later, and a former one may have expired.
    for (const pem of roots)
        throwIfProblems(
            checkSignedCertificates([{ tier: "root", property, pem }], parseCertificate(pem).notBefore),
        );
    return roots;
}

export function joinRoots(roots: DeclaredTrust["roots"]): string {
    return roots.map(({ x509 }) => x509.toString()).join("");
}
