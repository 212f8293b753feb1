/** Declares the parts of a ProductionVault, as far as its signed files allow. */
import type * as pulumi from "@pulumi/pulumi";
import type { VaultInitialization } from "../../../provider/vault/classes/initialization";
import { OfflineAuthority } from "../../pki/offline-authority/offline-authority";
import type { Context } from "../../shared/component";
import { initializeVault } from "../initialized-vault";
import { VaultAccess } from "../vault-access/vault-access";
import { VaultCluster } from "../vault-cluster/vault-cluster";
import { VaultPki } from "../vault-pki/vault-pki";
import type { Folder } from "./folder";
import {
    buildAccessArgs,
    buildAuthorityArgs,
    buildClusterArgs,
    buildInitializationArgs,
    buildIssuerArgs,
    listServerNames,
} from "./parts";
import type { ProductionSettings } from "./args";

/** The parts of a ProductionVault that is initialised, with all their outputs. */
export interface ProductionParts {
    readonly authority: OfflineAuthority;
    readonly cluster: VaultCluster;
    readonly initialization: VaultInitialization;
    /** The Vault provider. It signs in as the administrator who runs Pulumi. */
    readonly provider: pulumi.ProviderResource;
    readonly issuer: VaultPki;
    readonly access: VaultAccess;
}

interface DeclaredParts {
    readonly authority: OfflineAuthority;
    readonly cluster?: VaultCluster;
    readonly running?: ProductionParts;
    readonly providerAddress?: pulumi.Output<string>;
}

/** @internal */
export function declareParts(context: Context, args: ProductionSettings, folder: Folder): DeclaredParts {
    const { name, parent } = context;
    const authority = new OfflineAuthority(`${name}-authority`, buildAuthorityArgs(args, folder), { parent });
    const { tls, roots } = authority;
    if (tls === undefined) return { authority };
    const cluster = new VaultCluster(name, { ...buildClusterArgs(args), tls }, { parent });
    if (args.rebuild === "nodes") return { authority, cluster };

    const { initialization, provider, providerAddress } = initializeVault(
        context,
        cluster,
        {
            ...buildInitializationArgs(args, folder, ""),
            address: args.address ?? cluster.url,
            caCertificatePem: roots,
            node: { authorityPem: roots, dnsNames: listServerNames(args) },
        },
        {
            authLogin: { path: "auth/cert/login" },
            caCertFile: (folder.trustedRoots.content === undefined ? folder.signed.root : folder.trustedRoots)
                .path,
        },
    );
    const issuer = new VaultPki(
        `${name}-pki`,
        { ...buildIssuerArgs(args, folder), address: cluster.url },
        { parent, provider, dependsOn: initialization },
    );
    // It is declared even if it admits nobody, so that removing `access` is checked like any other lock-out.
    const access = new VaultAccess(
        `${name}-sign-in`,
        { ...buildAccessArgs(args, issuer.workloadRoles), address: cluster.url },
        { parent, provider, dependsOn: issuer },
    );
    return {
        authority,
        cluster,
        providerAddress,
        running: { authority, cluster, initialization, provider, issuer, access },
    };
}
