/** Rewords the messages of a ProductionVault's parts in terms of its own files, arguments and outputs. */

/** The arguments that messages name, and that ProductionVault takes under the key of a part. */
const PART_ARGUMENTS = {
    authority: "allowOutage inUse revocation",
    cluster:
        "adoptKeyArn assumeReachable audit clusterName egressCidrs enableSsm image instanceTypes permissionsBoundary seal sealUsers subnets telemetry upgrades volumeKeyArn",
    initialization: "recoveryThreshold secretsManager shareGeneration",
    issuer: "allowBareDomains allowClientAuth allowWildcards authMount certManager drill enableAuthMount generation keepOnDestroy keepSigned leafLifetime mount role snapshot workloads",
    access: "groups oidc workloads",
};
export type ProductionPart = keyof typeof PART_ARGUMENTS;
const COMMON_ARGUMENTS = "adopt allowLockout protect";

const NEXT_FILE = "beside its `certificateFile`, with -next before the extension";
export const TERMS: readonly (readonly [string | RegExp, string])[] = [
    [/, also in VaultPki| in each component| of OfflineAuthority(?! ")/g, ""],
    [
        /\b(?:OfflineAuthority|Vault(?:Cluster|Pki|Access)) "([^"]+?)(?:-authority|-pki|-sign-in)?" is refused/g,
        'ProductionVault "$1" is refused',
    ],
    ["set it as `signed.root`", "save it as root-ca.pem"],
    [/`?\bsigned\.(root|intermediate)\b`?/g, "$1-ca.pem"],
    [/`?\b(signed\.server|tls\.certificate)\b`?/g, "vault.pem"],
    [/`?\bsigned\.issuer\b`?/g, "issuer.pem"],
    ["`signed`", "the signed chain"],
    [/`trustedRoots`( of OfflineAuthority "[^"]*")?/g, "trusted-roots.pem"],
    ["`allowOutage` there", "`authority.allowOutage`"],
    ["`revocation.lists`", "the folder's *.crl files"],
    [
        /Remove it from `node\.authorityPem`.*/g,
        "Follow the step that `portcullis status` shows for the former root.",
    ],
    ["Set `node.authorityPem` to", "Replace root-ca.pem with"],
    ["`node.authorityPem`", "trusted-roots.pem"],
    ["`node.dnsNames`", "`authority.server.dnsNames`"],
    [/(keep|restores)\s+`node`/g, "$1 the nodes' name and root"],
    [/, (the instance refresh was cancelled), or VaultInitialization has no `node` argument/g, ", or $1"],
    [
        /Set `caCertificatePem` .*certificate's name\./g,
        "Check that `address` or `serverName` leads to this cluster, and that root-ca.pem or trusted-roots.pem has the nodes' root.",
    ],
    [/ of a VaultCluster that takes the output `tls`| Give it to any other server yourself\./g, ""],
    ["`upgrades.address`", "`address`"],
    ["output `request`", "output `issuerRequest`"],
    ["output `roots`", "output `caBundle`"],
    ["`encryptedShares`", "`shares`"],
    ["pgpKeys", "shareHolders"],
    [
        /Add the new certificate to `administrators` as ("[^"]+-next")/g,
        `Save the new certificate ${NEXT_FILE} (without such a file, declare it as $1)`,
    ],
    ["in addition to the old one, as <name>-next", `in a file ${NEXT_FILE}`],
    [/one,\s+<name>-next\)/g, `one, in a file ${NEXT_FILE})`],
    [
        /remove ("[^"]+") from `administrators`, rename ("[^"]+") to \1/g,
        "move the file with -next in its name over the `certificateFile` of $1 (if the program declares $2, merge that entry into $1)",
    ],
    [/remove ("[^"]+-next") from `administrators`/g, "delete the file or the entry that declares $1"],
];

export function rewordForPart(message: string, part: ProductionPart | undefined): string {
    if (part === undefined) return message;
    const names = `${PART_ARGUMENTS[part]} ${COMMON_ARGUMENTS}`.replaceAll(" ", "|");
    const argument = new RegExp(`(?<=\`)(?:${names})(?=[\`.:[])|(?<=\\b[Ss]et )(?:${names})(?=:)`, "g");
    return TERMS.reduce((text, [from, to]) => text.replaceAll(from, to), message).replaceAll(
        argument,
        `${part}.$&`,
    );
}

/** A program may make other components children of a ProductionVault too, so the names' endings count. */
const PART_URNS: readonly (readonly [ProductionPart, RegExp])[] = [
    // VaultInitialization is the only resource whose parent is the ProductionVault itself.
    ["initialization", /:ProductionVault::/],
    ["authority", /:ProductionVault\$portcullis:index:OfflineAuthority::.*-authority$/],
    ["cluster", /:ProductionVault\$portcullis:index:VaultCluster::/],
    ["issuer", /:ProductionVault\$portcullis:index:VaultPki::.*-pki$/],
    ["access", /:ProductionVault\$portcullis:index:VaultAccess::.*-sign-in$/],
];

/** @param urn of a component, or its end from the parent's type on */
export function findProductionPart(urn: string): ProductionPart | undefined {
    return PART_URNS.find(([, pattern]) => pattern.test(urn))?.[0];
}
