/** Ties what components write in Vault to the stack's own cluster (docs/adr/0048). */
import type * as pulumi from "@pulumi/pulumi";
import { isObject } from "../shared/arguments/type-guards";

const clustersByUrl = new WeakMap<object, pulumi.Resource>();

export function registerClusterUrl(url: pulumi.Output<string>, cluster: pulumi.Resource): void {
    clustersByUrl.set(url, cluster);
}

/**
 * Adds `deletedWith` to the options of a component whose `address` is a VaultCluster's `url`. Its objects end with the
 * nodes anyway, and after a rebuild in another region, calls to delete them would reach the new cluster.
 */
export function tieToCluster(
    args: unknown,
    opts: pulumi.ComponentResourceOptions | undefined,
): pulumi.ComponentResourceOptions | undefined {
    const address = isObject(args) ? args.address : undefined;
    const cluster = typeof address === "object" && address !== null ? clustersByUrl.get(address) : undefined;
    return cluster === undefined ? opts : { ...opts, deletedWith: opts?.deletedWith ?? cluster };
}
