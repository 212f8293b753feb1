/** Refuses to move a cluster's auth method by accident, when its label is renamed. */
import * as pulumi from "@pulumi/pulumi";
import { throwIfFailures } from "../../../provider/shared/invalid-args";
import { valueIfKnown } from "../../shared/arguments/plain-values";
import type { DeployedContext } from "../../shared/children/context";
import type { ClusterSettings } from "./settings";
import { listDeployedMounts, readDeployedTrust } from "./deployed";

/** A label counts as renamed if its default path is new, and a deployed path with the same issuer goes away. */
export async function assertMountsKept(
    { kind, name, guard, readChildren }: DeployedContext,
    clusters: readonly ClusterSettings[],
): Promise<void> {
    const children = await readChildren();
    const deployed = listDeployedMounts(children).flatMap((path) => {
        const issuer = readDeployedTrust(children, path)?.bound_issuer;
        return issuer ? [{ path, issuer }] : [];
    });
    const removed = deployed.filter(({ path }) => clusters.every(({ mount }) => mount !== path));
    const added = clusters.filter(
        ({ mount, hasDefaultMount }) => hasDefaultMount && deployed.every(({ path }) => path !== mount),
    );
    if (removed.length === 0) return;
    const issuers = await Promise.all(added.map(({ issuer }) => valueIfKnown(pulumi.output(issuer))));
    const failures = added.flatMap(({ label, mount }, index) => {
        const former = removed.find(({ issuer }) => issuer === issuers[index]);
        if (former === undefined) return [];
        const reason = `This cluster's workloads sign in at "${former.path}" today, but the new label changes the default path. To keep the path, set it to "${former.path}". To move the workloads, set it to "${mount}".`;
        return [{ property: `workloads["${label}"].mount`, reason }];
    });
    await guard(() => {
        throwIfFailures(kind, name, failures);
    });
}
