/** Connects the probes to the AWS account and region of a component. */
import type { ExportedResource } from "../../../../provider/engine/exported-state";
import { PortcullisError } from "../../../../provider/shared/errors";
import { isRegion } from "../../../../provider/shared/region";
import { createAwsApi, type AwsApi } from "../../../../provider/aws/api/calls";
import { readXmlElement } from "../../../../provider/aws/api/xml-element";
import { otherTargetError, type ProbeContext } from "../probe";

export type { AwsApi };

/** @throws PortcullisError `AmbiguousMatch` if the credentials are those of another account */
export async function connectToAws(
    children: readonly ExportedResource[],
    { signal, timeoutMs }: ProbeContext,
): Promise<AwsApi> {
    const { partition, account, region } = findScope(children);
    const api = await createAwsApi(partition, region, { signal, timeoutMs });
    const liveAccount = readXmlElement((await api.query("sts", "GetCallerIdentity", {})) ?? "", "Account");
    if (account === liveAccount) return api;
    throw otherTargetError(
        `The stack belongs to the AWS account ${account}, but the credentials are those of ${liveAccount ?? "an unknown account"}.`,
        "Use the credentials of the stack's account, for example with AWS_PROFILE.",
    );
}

/** Reads the partition, account and region from the children's ARNs. IAM's ARNs have no region. */
function findScope(children: readonly ExportedResource[]) {
    const arns = children.flatMap(({ outputs: { arn } }) =>
        typeof arn === "string" ? [arn.split(":")] : [],
    );
    const [, partition, , , account] = arns.find((parts) => /^\d{12}$/.test(parts[4] ?? "")) ?? [];
    if (partition !== undefined && account !== undefined)
        return { partition, account, region: arns.map((parts) => parts[3] ?? "").find(isRegion) };
    throw new PortcullisError({
        code: "InvalidInput",
        problem: "The state does not say which AWS account the component is in.",
        remedy: "Finish a `pulumi up`, and export the state again.",
    });
}
