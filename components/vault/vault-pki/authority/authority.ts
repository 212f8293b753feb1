/** Creates VaultPki's issuing CA: the secrets engine, its URLs and CRL settings, its key and CSR, and its issuer. */
import * as pulumi from "@pulumi/pulumi";
import { canRunProviders } from "../../../../provider/engine/classes/engine";
import { normaliseListFolder } from "../../../../provider/pki/offline/list-address";
import type { KeyAlgorithm } from "../../../../provider/pki/x509/keys";
import type { SignIssuer } from "../../../pki/offline-authority/development";
import type { PkiContext } from "../context";
import { AUTHORITY_DESCRIPTION } from "../existing/survey";
import { deriveIssuerName, type ValidatedIssuer } from "./issuer";
import { declareSignedIssuer } from "./signed-issuer";
import { applyTakeover } from "../transforms";
import { loadVault } from "../vault";
import { withoutDependencies } from "../../../shared/pulumi/output-dependencies";
import { markAsOwned, reuseKey } from "../takeover";
import { formatNamespaceWarning } from "../auth/snapshot-role";

const KEY_SPECS: Readonly<Record<KeyAlgorithm, { readonly keyType: string; readonly keyBits: number }>> = {
    "EC-P256": { keyType: "ec", keyBits: 256 },
    "EC-P384": { keyType: "ec", keyBits: 384 },
    "RSA-2048": { keyType: "rsa", keyBits: 2048 },
    "RSA-3072": { keyType: "rsa", keyBits: 3072 },
    "RSA-4096": { keyType: "rsa", keyBits: 4096 },
};

/** A changed CSR would replace the key, so changes to these inputs only apply to the next generation of key. */
const FIXED_REQUEST_INPUTS = ["commonName", "organization", "country", "keyType", "keyBits"];

/** Returns the CSR for the newest key, the provider's namespace, and the issuer once it is signed. */
export function createAuthority(context: PkiContext, signIssuer: SignIssuer | undefined) {
    const { name, settings, issuer: validatedIssuer, chain, takeover, warn } = context;
    const { Mount, pkisecret } = loadVault();
    const { mount: mountPath, leafLifetime } = settings;
    const retention = { retainOnDelete: settings.keepOnDestroy };
    for (const warning of validatedIssuer?.expiries ?? []) warn(warning, { isNow: true });
    for (const warning of validatedIssuer?.warnings ?? []) warn(warning);
    const description = settings.organization + AUTHORITY_DESCRIPTION;
    const mount = chain.create(
        Mount,
        `${name}-mount`,
        {
            type: "pki",
            path: mountPath,
            description: markAsOwned(context, description),
            // The mount's maximum lease limits every certificate that it issues, whatever the role allows.
            defaultLeaseTtlSeconds: leafLifetime,
            maxLeaseTtlSeconds: leafLifetime,
        },
        // Replace the mount if its path changes. Otherwise the provider would move the mount with its keys, and the new
        // path's CSRs would fail, because their key names would be taken.
        { ...retention, replaceOnChanges: ["path"], ...applyTakeover(takeover, "mount") },
    );
    const address = pulumi.output(settings.address).apply((text) => new URL(text).origin);
    const namespace = mount.urn.apply(() => context.namespace.path);
    const buildMountUrl = (base: pulumi.Input<string>) =>
        pulumi
            .all([base, withoutDependencies(namespace)])
            .apply(([origin, namespacePath]) =>
                [origin, "v1", namespacePath, mountPath].filter((part) => part !== "").join("/"),
            );
    const proxy =
        settings.revocationUrl === undefined
            ? undefined
            : pulumi.output(settings.revocationUrl).apply((url) => normaliseListFolder(url).slice(0, -1));
    const mountUrls = { path: buildMountUrl(address), aiaPath: buildMountUrl(proxy ?? address) };
    configureMount(context, mountUrls);
    // A generation numbers one of the CA's keys. The list has the current one first, then the previous one, if any.
    const requests = settings.generations.map((generation) =>
        chain.create(
            pkisecret.SecretBackendIntermediateCertRequest,
            `${name}-request-${generation}`,
            {
                backend: mountPath,
                type: "internal",
                commonName: settings.commonName,
                organization: settings.organization,
                country: settings.country,
                ...KEY_SPECS[settings.keyAlgorithm],
                keyName: `generation-${generation}`,
                addBasicConstraints: true,
            },
            {
                ...retention,
                ignoreChanges: FIXED_REQUEST_INPUTS,
                ...reuseKey(context, `generation-${generation}`),
            },
        ),
    );
    const [currentRequest] = requests;
    if (currentRequest === undefined) throw new Error("the CA has no CSR");
    const csrs = validatedIssuer && requests.map(({ csr }) => csr);
    const signed =
        validatedIssuer ?? (signIssuer && describeDevelopmentIssuer(signIssuer(currentRequest.csr)));
    const issuer = signed && declareSignedIssuer(context, pulumi.output(signed), csrs);
    namespace.apply((path) => {
        if (path !== "" && settings.canaryMount !== undefined)
            warn(formatNamespaceWarning(path, settings.snapshot !== undefined));
    });
    return { request: currentRequest.csr, namespace, issuer };
}

/** Describes an issuer that is signed for the current request in the same deployment, and so needs no validation. */
function describeDevelopmentIssuer(certificates: ReturnType<SignIssuer>): pulumi.Output<ValidatedIssuer> {
    return certificates.apply(({ issuer, ...parents }) => ({
        certificate: issuer,
        parents,
        // Pulumi's plain mocks sign nothing.
        name: canRunProviders() ? deriveIssuerName(issuer) : "issuer",
        signsLists: true,
        warnings: [],
        expiries: [],
    }));
}

/** Configures URLs, CRLs and tidying. This precedes any issuance, as URLs cannot be added to a certificate later. */
function configureMount(
    context: PkiContext,
    mountUrls: Record<"path" | "aiaPath", pulumi.Output<string>>,
): void {
    const { name, chain, settings, namespace } = context;
    const backend = settings.mount;
    const options = { retainOnDelete: settings.keepOnDestroy, ...namespace.guardOptions };
    const { pkisecret } = loadVault();
    chain.create(pkisecret.BackendConfigCluster, `${name}-cluster`, { backend, ...mountUrls }, options);
    const urlArgs = {
        backend,
        // The URLs include the issuer's id, because each of the CA's keys has its own certificate and CRL.
        enableTemplating: true,
        issuingCertificates: ["{{cluster_aia_path}}/issuer/{{issuer_id}}/der"],
        crlDistributionPoints: ["{{cluster_aia_path}}/issuer/{{issuer_id}}/crl/der"],
        ocspServers: ["{{cluster_aia_path}}/ocsp"],
    };
    chain.create(pkisecret.SecretBackendConfigUrls, `${name}-urls`, urlArgs, options);
    const crlArgs = {
        backend,
        disable: false,
        expiry: "72h",
        autoRebuild: true,
        // With `autoRebuild`, a revocation does not rebuild the list; without it, the list runs out. This grace period
        // has Vault rebuild any list that is two minutes old.
        autoRebuildGracePeriod: "71h58m",
        ocspDisable: false,
        ocspExpiry: "12h",
    };
    chain.create(pkisecret.SecretBackendCrlConfig, `${name}-crl`, crlArgs, options);
    const tidyArgs = {
        backend,
        enabled: true,
        intervalDuration: "12h",
        safetyBuffer: "72h",
        issuerSafetyBuffer: "8760h",
        tidyCertStore: true,
        tidyRevokedCerts: true,
        tidyRevokedCertIssuerAssociations: true,
        tidyExpiredIssuers: true,
    };
    chain.create(pkisecret.BackendConfigAutoTidy, `${name}-tidy`, tidyArgs, options);
}
