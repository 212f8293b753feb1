/** Declares the parts of a ProductionVault, as far as its signed files allow. */
import * as pulumi from "@pulumi/pulumi";
import { isInlineProgram } from "../../../provider/engine/classes/engine";
import type { VaultInitialization } from "../../../provider/vault/classes/initialization";
import { OfflineAuthority } from "../../pki/offline-authority/offline-authority";
import { valueIfKnown } from "../../shared/arguments/plain-values";
import type { Context } from "../../shared/children/context";
import { waitForCheck } from "../../shared/pulumi/chain";
import { withoutDependencies } from "../../shared/pulumi/output-dependencies";
import { inform, warn } from "../../shared/pulumi/warn";
import { initializeVault } from "../initialized-vault";
import { VaultAccess } from "../vault-access/vault-access";
import { VaultCluster } from "../vault-cluster/vault-cluster";
import { VaultPki } from "../vault-pki/vault-pki";
import type { ProductionSettings } from "./args";
import { locate, type Folder } from "./folder";
import { createAsPart } from "./namings";
import { formatAuthorityHandIn, formatIssuerHandIn, REBUILD_STEP, listRenewalSteps } from "./next-steps";
import {
    buildAccessArgs,
    buildAuthorityArgs,
    buildClusterArgs,
    buildInitializationArgs,
    buildIssuerArgs,
    listServerNames,
} from "./parts";
import { assertCanSignIn, buildSignIn } from "./sign-in";
import { checkDeployed, claimFolder } from "./stack-checks";
import { PRODUCTION_PARTS, quoteArgument } from "../../../provider/shared/text/naming";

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
    const { name, parent, guard } = context;
    claimFolder(context, folder);
    // An inline program does not see its providers' environment, and mocks need none.
    const seesEnvironment = pulumi.runtime.getEngine() !== undefined && !isInlineProgram();
    if (seesEnvironment && folder.isServerSigned && args.rebuild !== "nodes") assertCanSignIn(process.env);
    if (args.authority?.revocation === undefined && Object.keys(folder.lists).length > 0)
        warn(
            `The *.crl files in ${quoteArgument("folder")} are not published. Set ${quoteArgument("authority.revocation")}, or move them away.`,
            parent,
        );
    const checked = guard(() => checkDeployed(context, args, folder));
    const asPart = createAsPart(name, folder);
    const authority = asPart(
        "authority",
        () =>
            new OfflineAuthority(
                name + PRODUCTION_PARTS.authority.suffix,
                buildAuthorityArgs(args, folder),
                { parent, dependsOn: waitForCheck(checked, undefined) },
                formatAuthorityHandIn(folder),
            ),
    );
    const { tls, roots } = authority;
    if (tls === undefined) return { authority };
    // The CRLs resolve once the authority has accepted its files. Without a preview, the balancer would not wait for that.
    const accepted = Promise.all([checked, valueIfKnown(authority.revocationLists)]);
    const cluster = asPart(
        "cluster",
        () =>
            new VaultCluster(
                name,
                { ...buildClusterArgs(args), tls },
                { parent, dependsOn: waitForCheck(accepted, undefined) },
                locate(folder.path, "snapshots"),
            ),
    );
    if (args.rebuild === "nodes") {
        inform(REBUILD_STEP, cluster);
        return { authority, cluster };
    }

    for (const step of listRenewalSteps(folder)) inform(step, parent, { isStanding: true });
    const signIn = buildSignIn(folder, roots, guard);
    const { initialization, provider, providerAddress } = asPart("initialization", () =>
        initializeVault(
            context,
            cluster,
            {
                ...buildInitializationArgs(args, folder, ""),
                address: args.address ?? cluster.url,
                caCertificatePem: roots,
                node: { authorityPem: roots, dnsNames: listServerNames(args) },
            },
            signIn,
        ),
    );
    // What is inside Vault goes with its nodes. After a rebuild, the address leads to a cluster that must keep it.
    const inVault = { parent, provider, deletedWith: parent };
    const issuer = asPart(
        "issuer",
        () =>
            new VaultPki(
                name + PRODUCTION_PARTS.issuer.suffix,
                { ...buildIssuerArgs(args, folder), address: cluster.url },
                { ...inVault, dependsOn: initialization },
                undefined,
                formatIssuerHandIn(folder),
            ),
    );
    // One edge is enough for the order, and each further one slows a refused `destroy`: see `ResourceChain`.
    const roles = Object.entries(issuer.workloadRoles).map(
        ([label, role]) => [label, { ...role, policies: withoutDependencies(role.policies) }] as const,
    );
    // It is declared even if it admits nobody, so that removing `access` is checked like any other lock-out.
    const access = asPart(
        "access",
        () =>
            new VaultAccess(
                name + PRODUCTION_PARTS.access.suffix,
                { ...buildAccessArgs(args, Object.fromEntries(roles)), address: cluster.url },
                { ...inVault, dependsOn: issuer.__lastChild },
            ),
    );
    const running = { authority, cluster, initialization, provider, issuer, access };
    return { authority, cluster, providerAddress, running };
}
