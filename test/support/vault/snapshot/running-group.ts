/**
 * An Auto Scaling group on moto whose instances are real servers, behind a load balancer that fails open as AWS's does.
 * moto launches and terminates the instances; this file starts and stops a server for each.
 */
import { randomInt } from "node:crypto";
import { once } from "node:events";
import { mkdirSync } from "node:fs";
import { connect, type AddressInfo } from "node:net";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { readText } from "../../aws/xml";
import { renderServerConfig } from "../../../../components/vault/vault-cluster/node/server-config";
import { JOIN_TAG, PORTS } from "../../../../components/vault/vault-cluster/node/settings";
import { buildUserData } from "../../../../components/vault/vault-cluster/node/user-data";
import { errorResponse, type AwsCall, type Handler } from "../../../../tools/services/aws/mock/calls";
import type { MotoProxy } from "../../../../tools/services/aws/mock/moto-proxy";
import { CREDENTIALS } from "../../../../tools/services/aws/moto-calls";
import type { VaultProgram } from "../../../../tools/services/vault/programs";
import { withFastAutopilot } from "../../../../tools/services/vault/vault-cluster";
import { createClusterNode, type ClusterNode } from "../../../../tools/services/vault/vault-node";
import type { ClusterTls } from "../../../../tools/services/vault/vault-tls";
import { MotoGroup } from "../cluster/moto-group";
import { forwarder } from "../forwarder";
import { listOf, success } from "../rehearsal/cloud/xml";

export const GROUP = "example-vault";

export interface GroupOptions {
    readonly program: VaultProgram;
    readonly directory: string;
    readonly tls: ClusterTls;
    readonly motoUrl: string;
    /** Stands before moto, at `url`. The nodes and the command use it. */
    readonly proxy: MotoProxy;
    readonly url: string;
    readonly keyArn: string;
    readonly nodes: 1 | 3;
}

export interface RunningGroup {
    /** The load balancer's address. */
    readonly address: string;
    readonly nodes: () => readonly ClusterNode[];
    /** Calls moto in the group's region. */
    readonly query: MotoGroup["query"];
    readonly close: () => Promise<void>;
}

/** Creates the group in the region of its key. */
export async function startGroup(options: GroupOptions): Promise<RunningGroup> {
    const [, , , region = ""] = options.keyArn.split(":");
    const group = new MotoGroup(options.motoUrl, region);
    const { query } = group;
    const template = await createGroup(query, options, region);
    const nodes = new Map<string, ClusterNode>();
    const rebooting = new Set<string>();
    /** moto terminates an instance at once, whereas its server runs until `reconcile` notices. */
    const terminated = new Set<string>();
    let healthy: readonly ClusterNode[] = [];
    const reconcile = async (): Promise<void> => {
        const addresses = new Map((await group.listInstances()).map(({ id, address }) => [id, address]));
        for (const node of nodes.values()) {
            if (addresses.has(node.id)) continue;
            nodes.delete(node.id);
            await node.destroy();
        }
        for (const [id, address] of addresses)
            if (!nodes.has(id)) nodes.set(id, createNode(options, region, id, address));
        await Promise.all(
            [...nodes.values()].map(async (node) => {
                if (rebooting.delete(node.id)) await node.stop();
                if (!node.isRunning()) await node.start();
            }),
        );
        const statuses = await Promise.all([...nodes.values()].map((node) => node.health()));
        healthy = [...nodes.values()].filter((_, index) => [200, 429].includes(statuses[index] ?? 0));
    };
    await reconcile();
    const closing = new AbortController();
    const loop = (async () => {
        while (!closing.signal.aborted) await Promise.all([reconcile(), sleep(1_000)]);
    })();
    const inRegion =
        (handler: (call: AwsCall) => ReturnType<Handler>): Handler =>
        (call, next) =>
            call.region === region ? handler(call) : next();
    const removeHandlers = options.proxy.use({
        // moto forgets the launch template unless an update repeats it.
        "autoscaling:UpdateAutoScalingGroup": (call, next) =>
            next(call.region === region ? { ...call.form, ...template } : undefined),
        // moto replaces a terminated instance even if the group is to have none. Let it scale in first.
        "ec2:TerminateInstances": async (call, next) => {
            if (call.region !== region) return next();
            const ids = listOf(call, "InstanceId");
            for (const id of ids) terminated.add(id);
            await group.scaleIn(ids);
            return next();
        },
        "autoscaling:CancelInstanceRefresh": inRegion((call) =>
            errorResponse(call, "ActiveInstanceRefreshNotFound", "No Instance Refresh is in progress"),
        ),
        "ec2:RebootInstances": inRegion((call) => {
            rebooting.add(call.form["InstanceId.1"] ?? "");
            return success(call);
        }),
        "elasticloadbalancing:DescribeTargetHealth": inRegion((call) =>
            success(call, {
                TargetHealthDescriptions: [...nodes.values()].map((node) => ({
                    Target: { Id: node.id },
                    TargetHealth: { State: healthy.includes(node) ? "healthy" : "unhealthy" },
                })),
            }),
        ),
    });
    let connections = 0;
    const balancer = forwarder(() => {
        const targets = (healthy.length > 0 ? healthy : [...nodes.values()]).filter(
            ({ id }) => !terminated.has(id),
        );
        const target = targets[connections++ % targets.length];
        const socket = connect(PORTS.api, target?.address ?? "127.0.0.1");
        return target === undefined ? socket.destroy(new Error("The load balancer has no target.")) : socket;
    });
    await once(balancer.listen(0, "127.0.0.1"), "listening");
    return {
        // A TCP server's address is never a path.
        address: `https://127.0.0.1:${(balancer.address() as AddressInfo).port}`,
        nodes: () => [...nodes.values()],
        query,
        async close() {
            closing.abort();
            balancer.close();
            removeHandlers();
            await loop.finally(() => Promise.all([...nodes.values()].map((node) => node.kill())));
        },
    };
}

/** Returns the parameters that name the launch template. */
async function createGroup(
    query: RunningGroup["query"],
    { program, tls, keyArn, nodes }: GroupOptions,
    region: string,
): Promise<Record<string, string>> {
    // With a network on loopback, each server can listen on its instance's address.
    const CidrBlock = `127.${randomInt(2, 254)}.${randomInt(1, 254)}.0/24`;
    const VpcId = readText(await query("ec2", "CreateVpc", { CidrBlock }), "vpcId");
    const subnet = await query("ec2", "CreateSubnet", { VpcId, CidrBlock, AvailabilityZone: `${region}a` });
    const secret = `arn:aws:secretsmanager:${region}:123456789012:secret`;
    const template = await query("ec2", "CreateLaunchTemplate", {
        LaunchTemplateName: GROUP,
        "LaunchTemplateData.ImageId": readText(
            await query("ec2", "RegisterImage", { Name: GROUP }),
            "imageId",
        ),
        "LaunchTemplateData.InstanceType": "t3.small",
        "LaunchTemplateData.UserData": buildUserData({
            product: program.product,
            binary: { path: "/usr/bin/server" },
            clusterName: GROUP,
            nodes,
            region,
            serverName: tls.serverName,
            kmsKeyArn: keyArn,
            tlsSecretArn: `${secret}:vault-tls-AbCdEf`,
            lifecycleHook: "leave",
            joinHook: "join",
            rolling: nodes > 1,
            telemetry: false,
        }),
    });
    const targets = await query("elasticloadbalancing", "CreateTargetGroup", {
        Name: GROUP,
        Protocol: "TCP",
        Port: String(PORTS.api),
        VpcId,
    });
    const specification = "MixedInstancesPolicy.LaunchTemplate.LaunchTemplateSpecification";
    const templateParameters = {
        [`${specification}.LaunchTemplateId`]: readText(template, "launchTemplateId"),
        [`${specification}.Version`]: "1",
    };
    await query("autoscaling", "CreateAutoScalingGroup", {
        AutoScalingGroupName: GROUP,
        ...templateParameters,
        MinSize: String(nodes),
        DesiredCapacity: String(nodes),
        MaxSize: String(nodes + 1),
        VPCZoneIdentifier: readText(subnet, "subnetId"),
        "TargetGroupARNs.member.1": readText(targets, "TargetGroupArn"),
        // On AWS, the nodes' service keeps the group from terminating them.
        NewInstancesProtectedFromScaleIn: "true",
        "Tags.member.1.Key": JOIN_TAG,
        "Tags.member.1.Value": GROUP,
        "Tags.member.1.PropagateAtLaunch": "true",
    });
    return templateParameters;
}

function createNode(
    { program, directory, tls, url, keyArn, nodes }: GroupOptions,
    region: string,
    id: string,
    address: string,
): ClusterNode {
    const home = join(directory, id);
    mkdirSync(join(directory, "audit"), { recursive: true });
    const configuration = renderServerConfig({
        product: program.product,
        clusterName: GROUP,
        serverName: tls.serverName,
        ...(nodes > 1 && { join: { tag: GROUP, region, endpoint: url } }),
        seal: { region, keyArn, endpoint: url },
        paths: {
            program: program.command,
            sealPlugin: "",
            configuration: join(home, "server.hcl"),
            data: join(home, "data"),
            audit: join(directory, "audit", "audit.log"),
            tls: tls.paths,
        },
        telemetry: false,
    });
    const environment = {
        ...CREDENTIALS,
        AWS_REGION: region,
        AWS_ENDPOINT_URL: url,
        AWS_EC2_METADATA_DISABLED: "true",
    };
    return createClusterNode({
        program,
        id,
        address,
        directory: home,
        tls,
        environment,
        configuration: withFastAutopilot(configuration),
    });
}
