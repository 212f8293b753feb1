/** Stores VaultCluster's upgrade state early in a deployment, so that it is not lost if the deployment fails. */
import * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import { canRunProviders } from "../../../../provider/engine/classes/engine";
import type { ComponentContext } from "../../../shared/children/context";
import { readLastOutputs } from "../../../shared/state/read-state";
import { rolloutSchema, type Rollout } from "./rollout";

const recordSchema = z.object({ clusterName: z.string(), rollout: rolloutSchema });
/** The outputs of VaultCluster that every version of this package stores at the end of a deployment. */
const clusterOutputsSchema = z.object({
    autoScalingGroupName: z.string(),
    initialization: z.object({ product: z.string(), nodes: z.number().optional() }),
});

/** What the stack's state records about the cluster with the declared `clusterName`. */
export interface ClusterHistory {
    /** Whether this stack has deployed the cluster, or has begun to. */
    readonly isOwned: boolean;
    /** The deployed server product: OpenBao or Vault. */
    readonly product: string | undefined;
    /** The number of nodes in the last deployment that finished. */
    readonly nodes: number | undefined;
    /** The last deployment's decision on how to configure the nodes, and on whether to replace them. */
    readonly rollout: Rollout | undefined;
}

/**
 * An empty child component that only holds outputs. Pulumi stores them as soon as they are known, because the component
 * has no children to wait for (docs/adr/0020).
 */
export class ClusterRecord extends pulumi.ComponentResource {
    constructor({ name, parent, protection }: ComponentContext) {
        super("portcullis:index:VaultClusterRecord", `${name}-record`, {}, { parent, ...protection });
    }

    public async readHistory(
        cluster: pulumi.ComponentResource,
        clusterName: string,
    ): Promise<ClusterHistory> {
        const [recordOutputs, clusterOutputs] = canRunProviders()
            ? await Promise.all([readLastOutputs(this), readLastOutputs(cluster)])
            : [];
        const record = recordSchema.safeParse(recordOutputs).data;
        const outputs = clusterOutputsSchema.safeParse(clusterOutputs).data;
        const rollout = record?.clusterName === clusterName ? record.rollout : undefined;
        const { product, nodes } =
            outputs?.autoScalingGroupName === clusterName ? outputs.initialization : {};
        return { isOwned: rollout !== undefined || product !== undefined, product, nodes, rollout };
    }

    public store(clusterName: string, rollout: pulumi.Output<Rollout>): void {
        this.registerOutputs({ clusterName, rollout });
    }
}
