/** Rewords the steps of a ProductionVault's parts, whose own arguments and outputs its program does not have. */

const TERMS: readonly (readonly [string | RegExp, string])[] = [
    [/, also in VaultPki| in each component| of OfflineAuthority/g, ""],
    ["set it as `signed.root`", "save it as root-ca.pem"],
    ["`signed.root`", "root-ca.pem"],
    ["`signed.intermediate`", "intermediate-ca.pem"],
    ["`signed.server`", "vault.pem"],
    ["`signed.issuer`", "issuer.pem"],
    ["`trustedRoots`", "trusted-roots.pem"],
    ["`revocation.lists`", "the folder's *.crl files"],
    [/Remove it from `node\.authorityPem`.*/g, "Take the former root's step."],
    ["output `request`", "output `issuerRequest`"],
    ["output `roots`", "output `caBundle`"],
    ["`pgpKeys`", "`shareHolders`"],
    ["`shareGeneration`", "`initialization.shareGeneration`"],
    [/`(revocation|inUse)`/g, "`authority.$1`"],
    [/`(generation|\w+\.secretIdGeneration):/g, "`issuer.$1:"],
    [
        /rename "[^"]+" to "[^"]+"/g,
        "$& (if only a file with -next in its name declares it, move that file over the old one instead)",
    ],
];

/** A program may make other components children of a ProductionVault too, so the names' endings count. */
const PART_URN =
    /:index:ProductionVault(?:::|\$portcullis:index:(?:VaultCluster::|OfflineAuthority::.*-authority$|VaultPki::.*-pki$))/;

/** Whether the URN is that of a ProductionVault, or of a part that gets certificates from its folder. */
export function isProductionPart(urn: string): boolean {
    return PART_URN.test(urn);
}

/** @param urn of the component that the step is for. The steps of other components stay as they are. */
export function rewordStep(step: string, urn: string): string {
    return isProductionPart(urn) ? TERMS.reduce((text, [from, to]) => text.replaceAll(from, to), step) : step;
}
