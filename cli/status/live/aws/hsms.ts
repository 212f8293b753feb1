/** Compares the HSMs of an HsmCluster with those that AWS runs in its cluster. */
import { z } from "zod";
import { findHsmMismatch, HSM_TYPE } from "../../../../provider/aws/hsms";
import type { ExportedResource } from "../../../../provider/engine/state/exported-state";
import { parseAll, parseOutputs } from "../deployed";
import { changed, type Observations } from "../drift";
import type { Account } from "./api";

const clusterSchema = z.object({ clusterId: z.string() });
const hsmSchema = clusterSchema.extend({ hsmId: z.string() });

export async function compareHsms(cluster: ExportedResource, { aws, stack }: Account): Promise<Observations> {
    const { clusterId } = parseOutputs(cluster, clusterSchema);
    const hsms = parseAll(stack, HSM_TYPE, hsmSchema).filter((hsm) => hsm.clusterId === clusterId);
    const ids = hsms.map(({ hsmId }) => hsmId);
    const mismatch = await findHsmMismatch(aws, clusterId, ids);
    return mismatch === undefined ? [] : [changed(mismatch.problem, mismatch.remedy)];
}
