/** Compares the HSMs of an HsmCluster with those that AWS runs in its cluster. */
import { z } from "zod";
import { findHsmMismatch, HSM_TYPE } from "../../../../provider/aws/hsms";
import type { ExportedResource } from "../../../../provider/engine/exported-state";
import { filterByType, listComponents, parseAll, parseOutputs } from "../deployed";
import { changed, judgeDrift, type Observations } from "../drift";
import type { Probe, ProbeContext } from "../probe";
import { connectToAws } from "./api";

const clusterSchema = z.object({ clusterId: z.string(), region: z.string() });
const hsmSchema = z.object({ clusterId: z.string(), hsmId: z.string() });

type Resources = readonly ExportedResource[];

export function listHsmProbes(stack: Resources): readonly Probe[] {
    return listComponents(stack, "HsmCluster").map(({ name, children }) => ({
        component: name,
        topic: "drift",
        subject: "the HSMs",
        run: (context) => judgeDrift([compareHsms(children, stack, context)], "The HSMs are as deployed."),
    }));
}

async function compareHsms(
    children: Resources,
    stack: Resources,
    context: ProbeContext,
): Promise<Observations> {
    const [cluster] = filterByType(children, "aws:cloudhsmv2/cluster:Cluster");
    if (cluster === undefined) return [changed("The state has no cluster.")];
    const { clusterId, region } = parseOutputs(cluster, clusterSchema);
    const hsms = parseAll(stack, HSM_TYPE, hsmSchema).filter((hsm) => hsm.clusterId === clusterId);
    // Only the rules for clients have an ARN, which names the account.
    if (children.some(({ outputs }) => outputs.arn !== undefined)) await connectToAws(children, context);
    const ids = hsms.map(({ hsmId }) => hsmId);
    const mismatch = await findHsmMismatch(context.getAwsApi(region), clusterId, ids);
    return mismatch === undefined ? [] : [changed(mismatch.problem, mismatch.remedy)];
}
