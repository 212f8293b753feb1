/** Derives the arguments of DevelopmentVault's cluster and issuer, and validates them before anything is declared. */
import * as pulumi from "@pulumi/pulumi";
import type { TlsArgs, VaultClusterArgs } from "../vault-cluster/args";
import { planCluster } from "../vault-cluster/validate-args";
import type { VaultPkiArgs } from "../vault-pki/args";
import { assertNotIssuable } from "../vault-pki/authority/reserved-names";
import { CLUSTER_ARGS, type ClusterArgs, type DevelopmentVaultArgs } from "./args";
import { listDomains, pkiSchema } from "../vault-pki/schema";
import { throwIfFailures } from "../../../provider/shared/invalid-args";
import { findArgFailures } from "../../shared/arguments/parse-args";

/** Passes on only `CLUSTER_ARGS`, so that an untyped program cannot set VaultCluster's other arguments. */
export function buildClusterArgs(args: DevelopmentVaultArgs, tls: TlsArgs): VaultClusterArgs {
    // The cast is safe: these are exactly the properties of `ClusterArgs`.
    const passedOn = Object.fromEntries(CLUSTER_ARGS.map((name) => [name, args[name]])) as ClusterArgs;
    // The only node has the only copy of the data, so it must not be a spot instance.
    return { ...passedOn, mode: "development", onDemandBase: 1, deletionProtection: false, tls };
}

export function buildPkiArgs(
    { domains }: DevelopmentVaultArgs,
    address: pulumi.Output<string>,
): VaultPkiArgs {
    // VaultPki requires an organization and a country, which mean nothing here.
    const subject = { commonName: "Development Issuer", organization: "Development", country: "US" };
    return { ...subject, address, domains, workloads: {} };
}

/** Lists the checks of both components, so that one error names all faults. */
export function listChecks(name: string): readonly ((args: DevelopmentVaultArgs) => unknown)[] {
    // The checks skip outputs.
    const later = pulumi.output("");
    const tls = { certificate: later, privateKey: later, authorities: later };
    return [
        (args) => planCluster(name, buildClusterArgs(args, tls), new Date()),
        (args) => {
            throwIfFailures(
                "VaultPki",
                name,
                findArgFailures("VaultPki", buildPkiArgs(args, later), pkiSchema),
            );
            assertNotIssuable(args.serverName, { domains: listDomains(args), allowBareDomains: false });
        },
    ];
}
