/** Finds the workers that lack the current SSH key or authority, as `ssh status` does, but without reading a key. */
import { z } from "zod";
import type { ExportedResource } from "../../../../provider/engine/state/exported-state";
import { PortcullisError } from "../../../../provider/shared/errors";
import { tryParseJson } from "../../../../provider/shared/json";
import type { Records } from "../../../../workloads/ssh/workers/registry";
import { buildStatusReport, type StatusInputs } from "../../../ssh/status-report";
import { listLiveWorkers } from "../../../ssh/workers/roster";
import { readWorkerRecords } from "../../../ssh/workers/worker-records";
import { listComponents, parseAll } from "../deployed";
import { changed, judgeObservations } from "../drift";
import { joinSentences, type Probe, type ProbeContext, type Verdict } from "../probe";
import { connectToAws, type AwsApi } from "./api";

/** The event that installs the authorities on the workers. The newest one comes last. */
const invocationSchema = z.object({
    input: z
        .string()
        .transform(tryParseJson)
        .pipe(z.object({ authorities: z.array(z.string()) })),
});

/** The key that workers must accept. `publicKey` is undefined if no worker has received it. */
interface CurrentKey extends Pick<StatusInputs, "rotation" | "hasAuthorities"> {
    readonly publicKey: string | undefined;
}

export function listWorkerProbes(resources: readonly ExportedResource[]): readonly Probe[] {
    const components = ["SshKeyRotation", "SshCertificates"].flatMap((type) =>
        listComponents(resources, type),
    );
    return components.map(({ name, children }) => ({
        component: name,
        topic: "workers",
        subject: "the workers",
        run: (context) => checkWorkers(children, context),
    }));
}

async function checkWorkers(children: readonly ExportedResource[], context: ProbeContext): Promise<Verdict> {
    const [table] = parseAll(children, "aws:dynamodb/table:Table", z.object({ name: z.string() }));
    if (table === undefined) {
        const problem = "The state has no DynamoDB table of workers.";
        throw new PortcullisError({ code: "InvalidInput", problem, remedy: "Finish a `pulumi up`." });
    }
    const aws = await connectToAws(children, context);
    const records = await readWorkerRecords(table.name, aws.region).catch((error: unknown) => {
        const { cause } = error instanceof PortcullisError ? error : {};
        if (!(cause instanceof Error) || cause.name !== "ResourceNotFoundException") throw error;
    });
    if (records === undefined)
        return judgeObservations(
            [changed(`The table ${table.name}, which lists the workers, was deleted.`)],
            "",
        );
    const current = await findCurrentKey(aws, children, records);
    if (current === undefined) {
        const remedy =
            "Restore it with `aws secretsmanager restore-secret`, or else run `pulumi up --refresh`.";
        return { state: "attention", text: "The secret with the SSH key was deleted.", remedy };
    }
    const { publicKey, ...key } = current;
    const noun = key.hasAuthorities === true ? "authority" : "key";
    const remedy =
        "Run `portcullis ssh status` for each worker's state, and read the log of the component's function.";
    if (publicKey === undefined)
        return { state: "attention", text: `No worker has received the current ${noun}.`, remedy };
    const { keys, fleet } = records;
    if (fleet === undefined) {
        const text = "The table does not have the workers' tag, so EC2 cannot be asked for them.";
        return { state: "unknown", text, remedy: "Run `pulumi up`, and wait for the next reconciliation." };
    }
    const { workers, untagged } = await listLiveWorkers({ ...records, fleet }, aws.region);
    const inputs = { secret: "", publicKey, workers, untagged, keys, ...key };
    const { problems, isRemovalPending } = buildStatusReport(inputs, context.now);
    if (problems.length > 0) return { state: "attention", text: joinSentences(problems), remedy };
    const readyCount = workers.filter(({ status }) => status === "ready").length;
    const note = readyCount < workers.length ? " The others are starting." : "";
    return {
        state: "ok",
        text: `Workers with the current ${noun}: ${readyCount} of ${workers.length}.${note}`,
        ...(isRemovalPending && {
            unchecked: [
                `Which workers still accept a retired ${noun}: the next reconciliation removes it from those that are running.`,
            ],
        }),
    };
}

/** Returns undefined if the secret was deleted, even if it can still be restored. */
async function findCurrentKey(
    aws: AwsApi,
    children: readonly ExportedResource[],
    { keys }: Records,
): Promise<CurrentKey | undefined> {
    const [secret] = parseAll(children, "aws:secretsmanager/secret:Secret", z.object({ arn: z.string() }));
    if (secret === undefined) {
        const [invocation] = parseAll(children, "aws:lambda/invocation:Invocation", invocationSchema);
        return { publicKey: invocation?.input.authorities.at(-1), rotation: undefined, hasAuthorities: true };
    }
    const live = await aws.call("secretsmanager", "DescribeSecret", { SecretId: secret.arn });
    if (live === undefined || live.DeletedDate) return undefined;
    const { RotationEnabled = false, NextRotationDate, VersionIdsToStages = {} } = live;
    const current = keys.find(({ versionId }) => VersionIdsToStages[versionId]?.includes("AWSCURRENT"));
    const rotation = { isEnabled: RotationEnabled, next: NextRotationDate, last: undefined };
    return { publicKey: current?.publicKey, rotation };
}
