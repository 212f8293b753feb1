/** Derives the arguments of DevelopmentVault's cluster and issuer. */
import type * as pulumi from "@pulumi/pulumi";
import type { TlsArgs, VaultClusterArgs } from "../vault-cluster/args";
import type { VaultPkiArgs } from "../vault-pki/args";
import { CLUSTER_ARGS, type ClusterArgs, type DevelopmentVaultArgs } from "./args";

/** Passes on only `CLUSTER_ARGS`, so that an untyped program cannot set VaultCluster's other arguments. */
export function buildClusterArgs(args: DevelopmentVaultArgs, tls: TlsArgs): VaultClusterArgs {
    // The cast is safe: these are exactly the properties of `ClusterArgs`.
    const passedOn = Object.fromEntries(CLUSTER_ARGS.map((name) => [name, args[name]])) as ClusterArgs;
    // The only node has the only copy of the data, so it must not be a spot instance.
    return { ...passedOn, mode: "development", onDemandBase: 1, deletionProtection: false, tls };
}

export function buildPkiArgs(
    { domains, allowImpersonationOf }: DevelopmentVaultArgs,
    address: pulumi.Output<string>,
): VaultPkiArgs {
    // VaultPki requires an organization and a country, which mean nothing here.
    const subject = { commonName: "Development Issuer", organization: "Development", country: "US" };
    return { ...subject, address, domains, allowImpersonationOf, workloads: {}, deletionProtection: false };
}
