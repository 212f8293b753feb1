/** Lists the workers (the machines that get SSH keys) through EC2 and SSM, and sends them commands through SSM. */
import type { Instance } from "@aws-sdk/client-ec2";
import {
    GetCommandInvocationCommand,
    InvalidCommandId,
    InvalidInstanceId,
    InvocationDoesNotExist,
    paginateDescribeInstanceInformation,
    paginateListCommandInvocations,
    SendCommandCommand,
    SSMClient,
    type CommandInvocation as SsmInvocation,
    type InstanceInformation,
    type InstanceInformationStringFilter,
} from "@aws-sdk/client-ssm";
import { ignoreIf } from "../../../../provider/shared/errors";
import { splitIntoBatches } from "../../../../provider/shared/group-by";
import { isTerminated, createInstanceLister } from "../../workers/instances";
import type { RotationSettings } from "../settings";
import type { CommandInvocation, Fleet, Machine, CommandRequest, RefusedCommand } from "../dependencies";
import { splitInHalf } from "../../lambda/concurrency";
import { buildAwsClientOptions } from "../../lambda/client-options";

/** The most results that SSM returns for one call. */
const PAGE_SIZE = 50;

/** The shortest delivery timeout that SSM allows. It keeps an offline machine from running a stale command later. */
const DELIVERY_TIMEOUT_SECONDS = 30;

/** The SendCommand errors that one machine can cause. All other errors concern the SSM document or the request. */
const MACHINE_ERRORS: Readonly<Record<string, string>> = {
    InvalidInstanceId: "SSM no longer knows it.",
    DuplicateInstanceId: "SSM has it registered more than once.",
    UnsupportedPlatformType: "The command does not support its operating system.",
};

export function createAwsFleet({ address }: Pick<RotationSettings, "address">): Fleet {
    const ec2 = createInstanceLister(buildAwsClientOptions());
    const ssm = new SSMClient(buildAwsClientOptions());

    const describeSsmNodes = async (filter: InstanceInformationStringFilter) => {
        const nodes: InstanceInformation[] = [];
        const pages = paginateDescribeInstanceInformation(
            { client: ssm, pageSize: PAGE_SIZE },
            { Filters: [filter] },
        );
        for await (const { InstanceInformationList = [] } of pages) nodes.push(...InstanceInformationList);
        return nodes;
    };
    /** One invalid ID fails the entire call, so this bisects the list to skip invalid IDs. */
    const describeByIds = async (ids: string[]): Promise<readonly InstanceInformation[]> => {
        try {
            return await describeSsmNodes({ Key: "InstanceIds", Values: ids });
        } catch (error) {
            if (!(error instanceof InvalidInstanceId)) throw error;
            return ids.length === 1 ? [] : (await Promise.all(splitInHalf(ids).map(describeByIds))).flat();
        }
    };
    return {
        async listMachines(tag) {
            const tagFilterKey = `tag:${tag.key}`;
            const hybridNodes = describeSsmNodes({ Key: tagFilterKey, Values: [tag.value] });
            // An unhandled rejection would end the process. `await hybridNodes` below still throws the error.
            hybridNodes.catch(() => undefined);
            const instances = await ec2.listByTag(tag);
            // Query by ID, because SSM documents its tag filter only for machines outside EC2.
            const runningIds = instances.filter(isRunning).flatMap(({ InstanceId }) => InstanceId ?? []);
            const chunks = splitIntoBatches(runningIds, PAGE_SIZE).map(describeByIds);
            const online = (await Promise.all(chunks)).flat().filter(isOnline);
            const machines = [
                ...toEc2Machines(instances, new Set(online.map(({ InstanceId }) => InstanceId)), address),
                ...(await hybridNodes).flatMap(toHybridMachine),
            ];
            // Deduplicate: a machine can appear on two pages if the list changes between calls.
            return [...new Map(machines.map((machine) => [machine.id, machine])).values()];
        },
        async listExisting(ids, tag) {
            const instances = (await ec2.listByIds(ids, tag)).filter((instance) => !isTerminated(instance));
            return instances.flatMap(({ InstanceId }) => InstanceId ?? []);
        },
        async send(ids, request) {
            try {
                const call = new SendCommandCommand({
                    InstanceIds: [...ids],
                    DocumentName: request.document,
                    Parameters: toDocumentParameters(request),
                    TimeoutSeconds: DELIVERY_TIMEOUT_SECONDS,
                    // By default, one failing machine cancels the command on all machines that are still waiting.
                    MaxErrors: "100%",
                    MaxConcurrency: "100%",
                });
                const commandId = (await ssm.send(call)).Command?.CommandId;
                return commandId ?? { reason: "SSM did not accept the command for it." };
            } catch (error) {
                const refusal = error instanceof Error ? toMachineRefusal(error) : undefined;
                if (refusal === undefined) throw error;
                return refusal;
            }
        },
        async listInvocations(commandId) {
            const invocations: CommandInvocation[] = [];
            const query = { CommandId: commandId, Details: true };
            const pages = paginateListCommandInvocations({ client: ssm, pageSize: PAGE_SIZE }, query);
            try {
                for await (const { CommandInvocations = [] } of pages)
                    invocations.push(...CommandInvocations.flatMap(toInvocation));
            } catch (error) {
                // A command that was just sent may not be listed yet.
                if (!(error instanceof InvalidCommandId)) throw error;
            }
            return invocations;
        },
        async getOutput(commandId, id) {
            const call = new GetCommandInvocationCommand({ CommandId: commandId, InstanceId: id });
            const isGone = (error: unknown) =>
                error instanceof InvalidInstanceId || error instanceof InvocationDoesNotExist;
            return (await ssm.send(call).catch(ignoreIf(isGone)))?.StandardOutputContent ?? "";
        },
    };
}

function toInvocation(invocation: SsmInvocation): readonly CommandInvocation[] {
    const { InstanceId: id, Status, StatusDetails, CommandPlugins = [] } = invocation;
    const output = CommandPlugins.map(({ Output }) => Output ?? "").join("\n");
    return id === undefined ? [] : [{ id, status: StatusDetails ?? Status ?? "Pending", output }];
}

/** Converts an error that a machine caused. Returns undefined for others, such as denied access to the document. */
function toMachineRefusal({ name: errorName, message }: Error): RefusedCommand | undefined {
    if (errorName === "AccessDeniedException" && !message.includes(":document/")) {
        const reason =
            "The function is not authorized to perform ssm:SendCommand on it: its tag has changed, or a policy denies it.";
        return { reason, isDenied: true };
    }
    const reason = MACHINE_ERRORS[errorName];
    return reason === undefined ? undefined : { reason };
}

function isRunning({ State }: Instance): boolean {
    return State?.Name === "running";
}

function isOnline({ PingStatus }: InstanceInformation): boolean {
    return PingStatus === "Online";
}

function toEc2Machines(
    instances: readonly Instance[],
    onlineIds: ReadonlySet<string | undefined>,
    addressKind: RotationSettings["address"],
): readonly Machine[] {
    return instances.flatMap((instance) => {
        const { InstanceId: id, LaunchTime, PrivateIpAddress, PublicIpAddress } = instance;
        if (id === undefined || isTerminated(instance)) return [];
        const address = addressKind === "private" ? PrivateIpAddress : PublicIpAddress;
        return {
            id,
            state: isRunning(instance) ? "running" : "stopped",
            isOnline: onlineIds.has(id),
            ...(LaunchTime !== undefined && { startedAt: LaunchTime }),
            ...(address !== undefined && { address }),
        };
    });
}

/** Converts an SSM node outside EC2. It always counts as running: SSM cannot tell stopped from disconnected. */
function toHybridMachine(node: InstanceInformation): readonly Machine[] {
    const { InstanceId: id, IPAddress: address } = node;
    if (id?.startsWith("mi-") !== true) return [];
    return [{ id, state: "running", isOnline: isOnline(node), ...(address !== undefined && { address }) }];
}

/** Formats each key list as `type:base64,type:base64`. `release` asks the machine to remove all managed keys. */
function toDocumentParameters({ add, remove, release = false }: CommandRequest): Record<string, string[]> {
    const formatKeys = (keys: readonly string[]): string[] => [
        keys.map((key) => key.replace(" ", ":")).join(),
    ];
    return { Add: formatKeys(add), Remove: formatKeys(remove), Release: [String(release)] };
}
