/**
 * Compares the HSMs in a stack's state with those of their cluster. AWS replaces a failed HSM by itself, under another
 * id, and Pulumi's AWS provider takes the deletion of an id that no longer exists for a success.
 */
import { joinNames } from "../shared/text/join-names";
import { foreignAnswerError, type AwsApi } from "./api/calls";

export const HSM_TYPE = "aws:cloudhsmv2/hsm:Hsm";

export interface HsmMismatch {
    readonly problem: string;
    readonly remedy: string;
    /** Whether the cluster first needs HSMs of the stack, so that an update must be allowed to add them. */
    readonly needsUpdate?: true;
}

/** @param deployedIds the ids of all HSMs that the state has in this cluster */
export async function findHsmMismatch(
    aws: AwsApi,
    clusterId: string,
    deployedIds: readonly string[],
): Promise<HsmMismatch | undefined> {
    const answer = await aws.call("cloudhsm", "DescribeClusters", { Filters: { clusterIds: [clusterId] } });
    if (answer !== undefined && answer.Clusters === undefined)
        throw foreignAnswerError("cloudhsm:DescribeClusters", "no list of clusters", aws.hosts?.cloudhsm);
    const cluster = answer?.Clusters?.find(({ ClusterId }) => ClusterId === clusterId);
    if (cluster === undefined) {
        return {
            problem: `These AWS credentials find no cluster ${clusterId} in ${aws.region}.`,
            remedy: "Use those of the stack's account. If the cluster was deleted, run `pulumi refresh`.",
        };
    }
    const hsms = (cluster.Hsms ?? []).filter(({ State = "" }) => !State.startsWith("DELETE"));
    const stale = deployedIds.filter((id) => !hsms.some(({ HsmId }) => HsmId === id));
    // An HSM that the state lacks may be the replacement of a stale one, which a refresh finds by its network interface.
    if (stale.length > 0) {
        return {
            problem: `The state has ${joinNames(stale)}, which ${clusterId} no longer has: AWS replaces failed HSMs under new ids.`,
            remedy: "Run `pulumi refresh`, and then `pulumi up`.",
        };
    }
    const others = hsms.map(({ HsmId = "" }) => HsmId).filter((id) => !deployedIds.includes(id));
    if (others.length === 0) return undefined;
    const problem = `The cluster ${clusterId} also has ${joinNames(others)}, which the state lacks, and AWS charges for.`;
    const own = hsms.filter(({ HsmId = "" }) => deployedIds.includes(HsmId));
    if (own.length === 0 || own.some(({ State }) => State !== "ACTIVE")) {
        const remedy =
            "Delete none while the stack's own HSMs are missing or not active, or keys may be lost. Run `pulumi up --refresh`, and check again later.";
        return { problem, remedy, needsUpdate: true };
    }
    const commands = others.map(
        (id) =>
            `\`aws cloudhsmv2 delete-hsm --region ${aws.region} --cluster-id ${clusterId} --hsm-id ${id}\``,
    );
    return {
        problem,
        remedy: `Run ${joinNames(commands)}. To keep an HSM, import it into this stack as an \`aws.cloudhsmv2.Hsm\`.`,
    };
}
