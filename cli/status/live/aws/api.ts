/** Connects the probes to the AWS account and region of a component. */
import type { ExportedResource } from "../../../../provider/engine/state/exported-state";
import { invalidInput, PortcullisError } from "../../../../provider/shared/errors";
import { isRegion } from "../../../../provider/shared/region";
import { foreignAnswerError, type AwsApi } from "../../../../provider/aws/api/calls";
import { PARTITIONS } from "../../../../provider/aws/api/partitions";
import { otherTargetError, type ProbeContext } from "../probe";

export type { AwsApi };

/** What the comparison of one of a component's resources may need. */
export interface Account extends Pick<ProbeContext, "getAwsApi"> {
    /** In the component's region. */
    readonly aws: AwsApi;
    readonly children: readonly ExportedResource[];
    /** What it declares beside the component is in the program too. */
    readonly stack: readonly ExportedResource[];
}

/** @throws PortcullisError `AmbiguousMatch` if the credentials are those of another account */
export async function connectToAws(
    children: readonly ExportedResource[],
    { getAwsApi }: ProbeContext,
): Promise<AwsApi> {
    const { account, region } = findScope(children);
    const api = getAwsApi(region);
    if (account === undefined) return api;
    const liveAccount = (await api.call("sts", "GetCallerIdentity", {}))?.Account;
    if (liveAccount === undefined) throw foreignAnswerError("sts:GetCallerIdentity");
    if (account === liveAccount) return api;
    throw otherTargetError(
        `The stack belongs to the AWS account ${account}, but the credentials are those of ${liveAccount}.`,
        "Use the credentials of the stack's account, for example with AWS_PROFILE.",
    );
}

/** Reads the account and region from the children's ARNs. IAM's have no region, so the partition's first one is used. */
function findScope(children: readonly ExportedResource[]) {
    const arns = children.flatMap(({ outputs: { arn } }) =>
        typeof arn === "string" ? [arn.split(":")] : [],
    );
    const [, partition = "", , , account] = arns.find((parts) => /^\d{12}$/.test(parts[4] ?? "")) ?? [];
    const region = arns.map((parts) => parts[3] ?? "").find(isRegion) ?? PARTITIONS.get(partition)?.[0];
    if (account !== undefined) {
        if (region !== undefined) return { account, region };
        throw invalidInput(undefined, `Unknown AWS partition ${partition}.`, "Upgrade pulumi-portcullis.");
    }
    // A CloudHSM cluster has no ARN, so only the rules for its clients name the account.
    const clusterRegion = children.find(({ type }) => type.startsWith("aws:cloudhsmv2/"))?.outputs.region;
    if (typeof clusterRegion === "string") return { account, region: clusterRegion };
    throw new PortcullisError({
        code: "InvalidInput",
        problem: "The state does not say which AWS account the component is in.",
        remedy: "Finish a `pulumi up`, and export the state again.",
    });
}
