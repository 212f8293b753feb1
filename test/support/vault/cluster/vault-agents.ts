/** Clusters whose nodes have their service running, each with an instance's metadata of its own. */
import { execFile } from "node:child_process";
import { randomBytes } from "node:crypto";
import { chmodSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Context } from "mocha";
import type { NodeSettings } from "../../../../components/vault/vault-cluster/node/settings";
import { DEREGISTRATION_DELAY_SECONDS } from "../../../../components/vault/vault-cluster/resources/balancer";
import { NODE_ROLE, buildNodeRole } from "../../../../provider/vault/initialization/configure";
import { NODE_POLICY, POLICIES } from "../../../../provider/vault/initialization/policies";
import { startAutoScaling, type RunningScaling } from "../../../../tools/services/vault/auto-scaling";
import { pollUntil } from "../../../../tools/services/shared/poll";
import {
    startInstanceMetadata,
    type RoleCredentials,
    type RunningMetadata,
} from "../../../../tools/services/aws/instance-metadata";
import { callJson, REGION } from "../../../../tools/services/aws/moto-calls";
import { findMoto, startMoto, type Moto, type RunningMoto } from "../../../../tools/services/aws/moto";
import { findOpenBao, type VaultProgram } from "../../../../tools/services/vault/programs";
import { startServer, type RunningServer } from "../../../../tools/services/shared/server";
import {
    startVaultCluster,
    type ClusterOptions,
    type NodeRelease,
    type VaultCluster,
} from "../../../../tools/services/vault/vault-cluster";
import type { ClusterNode } from "../../../../tools/services/vault/vault-node";
import { foundOrSkip } from "../../shared/skip";
import { startAgentBalancer, type BalancerChoice } from "./agent-balancer";
import { createTlsSecret } from "./tls-secret";

export const AGENT = join(__dirname, "../../../../workloads/vault/node/agent.py");

const JOIN_HOOK = "join";

/** A node with what its service meets. */
export interface ServedNode {
    readonly node: ClusterNode;
    readonly metadata: RunningMetadata;
    /** Points the node's programs at its mocks and files. */
    readonly environment: Readonly<Record<string, string>>;
    /** The service; of the last one where it is down. */
    readonly agent: () => RunningServer;
    /** Starts a service, by the program itself unless one that runs it in its own way is given. */
    readonly startAgent: (program?: string) => Promise<void>;
    /** Starts its server again, which is down. */
    readonly startServer: () => Promise<void>;
    /** Ends the instance, with its service and its data. */
    readonly destroy: () => Promise<void>;
    /** Runs one command of the service's program to its end, in its environment but for what is given. */
    readonly run: (
        command: string,
        environment: Readonly<Record<string, string>>,
    ) => Promise<{ readonly code: number; readonly output: string }>;
    /** What its services have logged, all of them. */
    readonly log: () => string;
    /** Whether its service has left Raft, or has found the node lost. */
    readonly hasGivenUp: () => boolean;
    /** Waits until the service's last line about the server matches. */
    readonly waitForReport: (pattern: RegExp) => Promise<unknown>;
}

export interface AgentsOptions {
    readonly program: VaultProgram;
    readonly moto: Moto;
    /** An empty folder. */
    readonly directory: string;
    /** 5 unless given. */
    readonly nodes?: 1 | 3 | 5;
    /** What all pauses of the services are divided by: 1 unless given. */
    readonly pace?: number;
    readonly cluster?: Pick<ClusterOptions, "autopilot" | "change">;
    /** The service of the first nodes. Default: today's, which later nodes always get. */
    readonly firstAgent?: string;
    /** Default: the group has no load balancer, and its termination hook holds an instance at once. */
    readonly balancer?: BalancerChoice;
}

export interface AgentCluster {
    readonly cluster: VaultCluster;
    readonly moto: RunningMoto;
    readonly scaling: RunningScaling;
    readonly settings: NodeSettings;
    readonly pace: number;
    /** Waits until the load balancer uses exactly the running nodes, and returns its URL. */
    readonly waitForBalancer: () => Promise<string>;
    readonly served: () => readonly ServedNode[];
    /** The node that leads, with its service. */
    readonly leader: () => Promise<ServedNode>;
    readonly followers: () => Promise<readonly ServedNode[]>;
    /** A new node with its service, once it votes and so does every other that runs. */
    readonly add: () => Promise<ServedNode>;
    /** A new instance as its group starts one: held by its hook, until its service says that the node has joined. */
    readonly launch: (release: NodeRelease) => Promise<ServedNode>;
    /** Puts this text in the secret with the TLS files. */
    readonly putSecret: (text: string) => Promise<void>;
    readonly close: () => Promise<void>;
}

export async function startAgentCluster(options: AgentsOptions): Promise<AgentCluster> {
    const { directory, nodes = 5, pace = 1, program } = options;
    const moto = await startMoto(options.moto);
    const credentials: RoleCredentials = {
        role: "node",
        accessKeyId: "ASIATESTTESTTESTTEST",
        secretAccessKey: randomBytes(30).toString("base64"),
        token: randomBytes(60).toString("base64"),
    };
    const cluster = await startVaultCluster({ program, moto, directory, nodes, ...options.cluster });
    const balancer = options.balancer && (await startAgentBalancer(cluster, options.balancer));
    let served: readonly ServedNode[] = [];
    const scaling = await startAutoScaling({
        region: REGION,
        credentials: [credentials],
        joinHook: JOIN_HOOK,
        drainingMs: balancer === undefined ? 0 : (DEREGISTRATION_DELAY_SECONDS * 1_000) / pace,
        onChange: (id, state) => {
            const instance = served.find(({ node }) => node.id === id);
            if (state === "Terminating") instance?.metadata.announce({ targetState: "Terminated" });
            const node = cluster.nodes().find((each) => each.id === id);
            if (node !== undefined) balancer?.follow(node, state);
        },
    });
    await allowNodes(cluster);
    const settings: NodeSettings = {
        product: program.product,
        binary: { path: program.command },
        clusterName: cluster.name,
        nodes,
        region: REGION,
        serverName: cluster.tls.serverName,
        kmsKeyArn: cluster.keyArn,
        tlsSecretArn: await createTlsSecret(moto.url, "tls", cluster.tls),
        lifecycleHook: "leave",
        joinHook: JOIN_HOOK,
        rolling: nodes > 1,
        telemetry: false,
    };
    const settingsFile = join(directory, "node.json");
    writeFileSync(settingsFile, JSON.stringify(settings));
    const serve = async (node: ClusterNode, ownAgent = AGENT): Promise<ServedNode> => {
        const metadata = await startInstanceMetadata({ id: node.id, address: node.address, credentials });
        const systemctl = join(directory, `${node.id}.systemctl`);
        const environment = {
            AWS_EC2_METADATA_SERVICE_ENDPOINT: metadata.url,
            AWS_ENDPOINT_URL_SECRETS_MANAGER: moto.url,
            AWS_ENDPOINT_URL_AUTO_SCALING: scaling.url,
            AWS_ENDPOINT_URL_CLOUDWATCH: moto.url,
            AWS_ENDPOINT_URL_EC2: moto.url,
            AWS_ENDPOINT_URL_KMS: moto.url,
            PORTCULLIS_CONFIGURATION: join(node.directory, "server.hcl"),
            PORTCULLIS_DISK: join(node.directory, "data"),
            PORTCULLIS_TLS: join(directory, "tls"),
            PORTCULLIS_SYSTEMCTL: systemctl,
            PORTCULLIS_PACE: pace.toString(),
        };
        const agents: RunningServer[] = [];
        const agent = (): RunningServer => {
            const last = agents.at(-1);
            if (last === undefined) throw new Error(`${node.id} has no service`);
            return last;
        };
        const log = (): string => agents.map((each) => each.log()).join("");
        const startServerAgain = async (): Promise<void> => {
            await node.start();
            writeSystemctl(systemctl, node.process().pid);
        };
        const startAgent = async (agentProgram = ownAgent): Promise<void> => {
            const before = metadata.requests().length;
            agents.push(
                await startServer({
                    command: "python3",
                    args: ["-BW", "error::SyntaxWarning", agentProgram, "--settings", settingsFile, "run"],
                    environment,
                    isReady: () =>
                        Promise.resolve(
                            metadata
                                .requests()
                                .slice(before)
                                .some((line) => line.includes("target-lifecycle-state")),
                        ),
                }),
            );
        };
        writeSystemctl(systemctl, node.process().pid);
        await startAgent().catch(async (error: unknown) => {
            await metadata.close();
            throw error;
        });
        const made: ServedNode = {
            node,
            metadata,
            agent,
            startAgent,
            log,
            startServer: startServerAgain,
            destroy: async () => {
                await agent().end("SIGKILL");
                await cluster.destroy(node);
            },
            environment,
            run: (command, more) => runAgent(command, settingsFile, { ...environment, ...more }),
            hasGivenUp: () => /leaving: this node is out of Raft|Raft has removed this node/.test(log()),
            waitForReport: (pattern) =>
                pollUntil(`it reports ${pattern.source}`, 60_000, () =>
                    pattern.test(
                        log()
                            .match(/: server: .*/g)
                            ?.at(-1) ?? "",
                    ),
                ),
        };
        served = [...served, made];
        return made;
    };
    const close = async (): Promise<void> => {
        await Promise.all(served.map(({ agent }) => agent().end("SIGKILL")));
        await balancer?.close();
        await cluster.close();
        await Promise.all([...served.map(({ metadata }) => metadata.close()), scaling.close(), moto.end()]);
    };
    const starts = await Promise.allSettled(cluster.nodes().map((node) => serve(node, options.firstAgent)));
    for (const start of starts)
        if (start.status === "rejected") {
            await close();
            throw start.reason;
        }
    const byLead = async (): Promise<readonly ServedNode[]> => {
        const { id } = await cluster.leader();
        const running = served.filter(({ node }) => node.isRunning());
        return [
            ...running.filter(({ node }) => node.id === id),
            ...running.filter(({ node }) => node.id !== id),
        ];
    };
    return {
        cluster,
        moto,
        scaling,
        settings,
        close,
        pace,
        waitForBalancer: () =>
            balancer?.waitForRouting() ?? Promise.reject(new Error("There is no balancer.")),
        served: () => served,
        leader: async () => {
            const [first] = await byLead();
            if (first === undefined) throw new Error("no node runs");
            return first;
        },
        followers: async () => (await byLead()).slice(1),
        add: async () => {
            const node = await cluster.add();
            await cluster.waitUntilSettled();
            return serve(node);
        },
        launch: async (release) => {
            const node = await cluster.add(release);
            scaling.hold(node.id);
            return serve(node);
        },
        putSecret: async (text) => {
            await callJson(moto.url, "secretsmanager", "secretsmanager.PutSecretValue", {
                SecretId: settings.tlsSecretArn,
                SecretString: text,
            });
        },
    };
}

/** The same for a hook of a suite, all of whose tests are skipped where a program is missing. */
export async function agentClusterOrSkip(
    hook: Context,
    options: Omit<AgentsOptions, "program" | "moto">,
): Promise<AgentCluster> {
    const program = foundOrSkip(hook, await findOpenBao());
    const moto = foundOrSkip(hook, await findMoto());
    return startAgentCluster({ ...options, program, moto });
}

/** The auth method, policy and role by which nodes sign in. */
async function allowNodes(cluster: VaultCluster): Promise<void> {
    await cluster.call("PUT", `sys/policies/acl/${NODE_POLICY}`, { body: { policy: POLICIES[NODE_POLICY] } });
    await cluster.call("PUT", "sys/auth/cert", { body: { type: "cert" } });
    await cluster.call("PUT", `auth/cert/certs/${NODE_ROLE}`, {
        body: buildNodeRole({ authorityPem: cluster.tls.authorities, dnsNames: [cluster.tls.serverName] }),
    });
}

function runAgent(
    command: string,
    settingsFile: string,
    environment: Readonly<Record<string, string>>,
): Promise<{ readonly code: number; readonly output: string }> {
    const env = { PATH: process.env.PATH ?? "", ...environment };
    return new Promise((resolve) => {
        execFile(
            "python3",
            ["-B", AGENT, "--settings", settingsFile, command],
            { env, timeout: 30_000 },
            (error, out, err) => {
                resolve({
                    code: typeof error?.code === "number" ? error.code : error === null ? 0 : -1,
                    output: out + err,
                });
            },
        );
    });
}

/** What systemd does for the server's unit: a signal to its process, and for a stop the wait until it is gone. */
function writeSystemctl(path: string, pid: number): void {
    mkdirSync(join(path, ".."), { recursive: true });
    writeFileSync(
        path,
        `#!/bin/sh
echo "$1 $2" >> ${path}.log
case "$1" in
reload) kill -HUP ${pid} ;;
stop)
    kill -INT ${pid} || exit 0
    while kill -0 ${pid} 2>/dev/null; do sleep 0.1; done
    ;;
*) exit 2 ;;
esac
`,
    );
    chmodSync(path, 0o755);
}

/** Prints what the services logged, after a test that failed. */
export function showLogs({ currentTest }: Context, agents: AgentCluster): void {
    if (currentTest?.state !== "failed") return;
    for (const { node, log } of agents.served()) console.log(`${node.id}\n${log()}`);
}

/** Seals the active node, since a standby does not seal itself. Gives it once another node is active. */
export async function sealActiveNode(agents: AgentCluster): Promise<ServedNode> {
    const sealed = await agents.leader();
    await sealed.node.request("PUT", "sys/seal", { token: agents.cluster.token });
    await pollUntil("it is sealed", 30_000, async () => (await sealed.node.health()) === 503);
    await pollUntil("another node is active", 60_000, async () => (await agents.leader()) !== sealed);
    return sealed;
}
