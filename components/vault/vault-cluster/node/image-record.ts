/** Records which images the nodes run at the end of a deployment. That need not be the declared one. */
import * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import type { ImageAge } from "../../../../provider/vault/nodes/image-age";
import { readLastOutputs } from "../../../shared/state/read-state";
import type { VaultClusterArgs } from "../args";
import { partitionInstances } from "../aws-lookups";
import { isStockImage } from "../defaults/ubuntu";
import type { ExistingCluster } from "../existing-cluster";
import type { PlannedSettings } from "./settings";

const imagesSchema = z.array(z.object({ id: z.string(), createdAt: z.string() }));
type Image = z.output<typeof imagesSchema>[number];

const UNKNOWN_IMAGE: Image = { id: "", createdAt: "" };

interface DeployedNodes {
    readonly image: pulumi.Output<{ readonly id: string; readonly creationDate?: string }>;
    readonly existingCluster: pulumi.Output<ExistingCluster>;
    /** Resolves once the deployment has stopped waiting for an upgrade. */
    readonly release: pulumi.Output<string>;
}

/** Returns outputs for the cluster to store: `imageAge` for `status`, and `nodeImages` for the next deployment. */
export function recordImages(
    cluster: pulumi.Resource,
    { image: argument }: Pick<VaultClusterArgs, "image">,
    { nodes, rolling }: PlannedSettings,
    { image, existingCluster, release }: DeployedNodes,
) {
    const nodeImages = pulumi.all([image, existingCluster, release]).apply(async ([ami, { group }]) => {
        const declared = { id: ami.id, createdAt: ami.creationDate ?? "" };
        if (group === undefined) return [declared];
        return [
            declared,
            ...(await listOtherImages(cluster, group.name, ami.id).catch(() => [UNKNOWN_IMAGE])),
        ];
    });
    const imageAge = nodeImages.apply(([declared = UNKNOWN_IMAGE, ...others]): ImageAge => ({
        source: isStockImage(argument) ? "ubuntu" : "id" in argument ? "id" : "search",
        replacement: nodes === 1 ? "never" : rolling ? "rolling" : "manual",
        declared: declared.createdAt,
        others: others.map(({ createdAt }) => createdAt),
    }));
    // An image's id may be a secret argument, but `status` must read the dates without the stack's secrets.
    return { nodeImages, imageAge: pulumi.unsecret(imageAge) };
}

/** Takes the dates from the last deployment, because an earlier image may have been deregistered since. */
async function listOtherImages(
    cluster: pulumi.Resource,
    groupName: string,
    declaredId: string,
): Promise<Image[]> {
    const partition = (id: string) => partitionInstances(cluster, groupName, { "image-id": [id] });
    let { others: remaining } = await partition(declaredId);
    if (remaining.length === 0) return [];
    const recorded = imagesSchema.safeParse((await readLastOutputs(cluster)).nodeImages).data ?? [];
    const images: Image[] = [];
    for (const image of recorded.filter(({ id }) => id !== declaredId && id !== UNKNOWN_IMAGE.id)) {
        const { matching, others } = await partition(image.id);
        if (matching.length > 0) images.push(image);
        remaining = remaining.filter((id) => others.includes(id));
    }
    return remaining.length === 0 ? images : [...images, UNKNOWN_IMAGE];
}
