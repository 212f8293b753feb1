/** Connects the probes to the AWS account and region of a component. */
import type { z } from "zod";
import type { ExportedResource } from "../../../../provider/engine/exported-state";
import { PortcullisError } from "../../../../provider/shared/errors";
import { isRegion } from "../../../../provider/shared/region";
import { AwsRefusal, createAwsApi, type AwsApi } from "../../../../provider/aws/api/calls";
import { readXmlElement } from "../../../../provider/aws/api/xml-element";
import { otherTargetError, type Part, type ProbeContext } from "../probe";

export type { AwsApi };

/** @throws PortcullisError `AmbiguousMatch` if the credentials are those of another account */
export async function connectToAws(
    children: readonly ExportedResource[],
    { signal, timeoutMs }: ProbeContext,
): Promise<AwsApi> {
    const { partition, account, region } = findScope(children);
    const api = await createAwsApi(partition, region, { signal, timeoutMs });
    const liveAccount = readXmlElement((await api.query("sts", "GetCallerIdentity", {})) ?? "", "Account");
    const query: AwsApi["query"] = async (service, action, parameters) => {
        const xml = await api.query(service, action, parameters);
        if (xml === undefined || xml.includes(`</${action}Response>`)) return xml;
        throw foreignAnswerError(`${service}:${action}`);
    };
    if (liveAccount === undefined) throw foreignAnswerError("sts:GetCallerIdentity");
    if (account === liveAccount) return { ...api, query };
    throw otherTargetError(
        `The stack belongs to the AWS account ${account}, but the credentials are those of ${liveAccount}.`,
        "Use the credentials of the stack's account, for example with AWS_PROFILE.",
    );
}

/** Parses a JSON answer. The schema must require a field, or another server's `{}` would read as "nothing there". */
export function parseAnswer<T>(call: string, schema: z.ZodType<T>, answer: unknown): T | undefined {
    const result = schema.optional().safeParse(answer);
    if (result.success) return result.data;
    throw foreignAnswerError(call);
}

function foreignAnswerError(call: string): PortcullisError {
    const remedy = "Check AWS_ENDPOINT_URL, and that no proxy answers in place of AWS.";
    return new PortcullisError({
        code: "ServiceError",
        problem: `The answer to ${call} is not AWS's.`,
        remedy,
    });
}

/** Leaves a part out if AWS denies it. Only for a right that the manual lists as optional. */
export function skipIfDenied(subject: string, part: Promise<Part>): Promise<Part> {
    return part.catch((error: unknown) => {
        if (!(error instanceof AwsRefusal && error.awsCode.startsWith("AccessDenied"))) throw error;
        return { unchecked: [`${subject}: ${error.message}`] };
    });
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
