/** Runs a CronJob's pod as a kubelet would: its user, volumes, variables, read-only root and network policy, and no more. */
import { chmodSync, chownSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { z } from "zod";
import { quoteForShell } from "../../../../tools/pulumi/launchers";
import { runProgram, type ProgramResult } from "../../../../tools/pulumi/processes";
import type { KubernetesGround } from "../../kubernetes/kubernetes";
import { requestToken } from "../../kubernetes/service-accounts";
import { POD_SETTINGS } from "./cloud/endpoints";
import type { Permission } from "./cloud/firewall";
import { IMAGE_PATH, imageRoot } from "./cloud/images";
import { Namespace } from "./namespace";
import type { Vpc } from "./cloud/vpc";
import type { Release } from "./release";

const containerSchema = z.object({
    image: z.string(),
    command: z.array(z.string()),
    env: z.array(z.object({ name: z.string(), value: z.string().default("") })).default([]),
    volumeMounts: z.array(
        z.object({ name: z.string(), mountPath: z.string(), readOnly: z.boolean().default(false) }),
    ),
    securityContext: z.object({ readOnlyRootFilesystem: z.literal(true) }),
});
const tokenSource = z.object({ serviceAccountToken: z.object({ audience: z.string(), path: z.string() }) });
const volumeSchema = z.object({
    name: z.string(),
    configMap: z.object({ name: z.string(), defaultMode: z.number() }).optional(),
    secret: z.object({ secretName: z.string(), defaultMode: z.number() }).optional(),
    projected: z.object({ sources: z.array(tokenSource), defaultMode: z.number() }).optional(),
});
const podSchema = z.object({
    serviceAccountName: z.string(),
    securityContext: z.object({ runAsUser: z.number(), runAsGroup: z.number(), fsGroup: z.number() }),
    initContainers: z.array(containerSchema).default([]),
    containers: z.tuple([containerSchema]),
    volumes: z.array(volumeSchema),
});
const cronJobSchema = z.object({
    spec: z.object({
        jobTemplate: z.object({ spec: z.object({ template: z.object({ spec: podSchema }) }) }),
    }),
});
const egressSchema = z.object({
    to: z
        .array(z.object({ ipBlock: z.object({ cidr: z.string() }) }))
        .default([{ ipBlock: { cidr: "0.0.0.0/0" } }]),
    ports: z.array(z.object({ protocol: z.enum(["TCP", "UDP"]), port: z.number() })),
});
const policySchema = z.object({ spec: z.object({ egress: z.array(egressSchema) }) });
const dataSchema = z.object({ data: z.record(z.string(), z.string()) });

type Pod = z.infer<typeof podSchema>;

/** Stands in for Amazon's authority, which is among those that Node has built in. */
const AWS_AUTHORITY = "/etc/mock-aws.pem";

export interface KubeletOptions {
    readonly directory: string;
    readonly kubernetes: KubernetesGround;
    readonly namespace: string;
    readonly vpc: Vpc;
    readonly servers: readonly Release[];
    /** Files: the names of the VPC, and the authority of the mock's certificate. */
    readonly hostsFile: string;
    readonly awsAuthorityFile: string;
}

export class Kubelet {
    #pods = 0;

    constructor(private readonly options: KubeletOptions) {}

    /** One attempt of the job. Gives how its last container ended. */
    async runJob(name: string): Promise<ProgramResult> {
        const pod = cronJobSchema.parse(await this.#read("batch/v1", "CronJob", name)).spec.jobTemplate.spec
            .template.spec;
        await this.#read("v1", "ServiceAccount", pod.serviceAccountName);
        const folder = mkdtempSync(join(this.options.directory, "pod-"));
        const network = await this.#connect(name);
        try {
            for (const volume of pod.volumes)
                await this.#writeVolume(pod, volume, join(folder, "volumes", volume.name));
            for (const container of pod.initContainers) {
                const end = await this.#runContainer(pod, container, folder, network);
                if (end.code !== 0) return end;
            }
            return await this.#runContainer(pod, pod.containers[0], folder, network);
        } finally {
            network.close();
            rmSync(folder, { recursive: true, force: true });
        }
    }

    async #read(apiVersion: string, kind: string, name: string): Promise<unknown> {
        const found = await this.options.kubernetes.client.read({
            apiVersion,
            kind,
            name,
            namespace: this.options.namespace,
        });
        if (found === undefined) throw new Error(`There is no ${kind} ${name}.`);
        return found;
    }

    /** The pod's network, behind the NetworkPolicy of the job's name if there is one. */
    async #connect(name: string): Promise<Namespace> {
        const { vpc, kubernetes, namespace } = this.options;
        const policy = await kubernetes.client.read({
            apiVersion: "networking.k8s.io/v1",
            kind: "NetworkPolicy",
            name,
            namespace,
        });
        if (policy !== undefined) {
            const egress = policySchema.parse(policy).spec.egress.flatMap(permissionsOf);
            vpc.setGroups(new Map([[name, { ingress: [], egress }]]));
        }
        this.#pods += 1;
        const network = await Namespace.create();
        vpc.attach(network.pid, `10.0.100.${this.#pods}`, policy && [name]);
        return network;
    }

    async #writeVolume(
        pod: Pod,
        { configMap, secret, projected }: Pod["volumes"][number],
        folder: string,
    ): Promise<void> {
        const files = new Map<string, Buffer | string>();
        if (configMap !== undefined) {
            const { data } = dataSchema.parse(await this.#read("v1", "ConfigMap", configMap.name));
            for (const [name, text] of Object.entries(data)) files.set(name, text);
        }
        if (secret !== undefined) {
            const { data } = dataSchema.parse(await this.#read("v1", "Secret", secret.secretName));
            for (const [name, encoded] of Object.entries(data))
                files.set(name, Buffer.from(encoded, "base64"));
        }
        for (const { serviceAccountToken } of projected?.sources ?? []) {
            const { kubernetes, namespace } = this.options;
            const { path, audience } = serviceAccountToken;
            files.set(
                path,
                await requestToken(kubernetes, { namespace, name: pod.serviceAccountName, audience }),
            );
        }
        mkdirSync(folder, { recursive: true });
        chmodSync(folder, 0o777);
        for (const [name, content] of files) {
            writeFileSync(join(folder, name), content, {
                mode: (configMap ?? secret ?? projected)?.defaultMode,
            });
            chownSync(join(folder, name), 0, pod.securityContext.fsGroup);
        }
    }

    async #runContainer(
        pod: Pod,
        container: Pod["containers"][0],
        folder: string,
        network: Namespace,
    ): Promise<ProgramResult> {
        const { servers, directory, hostsFile, awsAuthorityFile } = this.options;
        const root = await imageRoot(container.image, servers, directory);
        const { runAsUser, runAsGroup } = pod.securityContext;
        const files = {
            "/etc/hosts": hostsFile,
            [AWS_AUTHORITY]: awsAuthorityFile,
            "/dev/null": "/dev/null",
            "/dev/urandom": "/dev/urandom",
        };
        for (const path of Object.keys(files)) {
            mkdirSync(dirname(join(root, path)), { recursive: true });
            writeFileSync(join(root, path), "");
        }
        for (const { mountPath } of container.volumeMounts)
            mkdirSync(join(root, mountPath), { recursive: true });
        const environment = {
            PATH: IMAGE_PATH,
            HOME: "/home/node",
            NODE_EXTRA_CA_CERTS: AWS_AUTHORITY,
            ...POD_SETTINGS,
            ...Object.fromEntries(
                container.env.map(({ name, value }) => [name, value.replaceAll("$$", "$")]),
            ),
        };
        const bind = (source: string, path: string, access: "ro" | "rw") => [
            "mount",
            "--bind",
            "-o",
            access,
            source,
            join(root, path),
        ];
        const commands = [
            bind(root, "/", "ro"),
            ["mount", "-t", "proc", "proc", join(root, "proc")],
            ...Object.entries(files).map(([path, source]) => bind(source, path, "ro")),
            ...container.volumeMounts.map(({ name, mountPath, readOnly }) =>
                bind(join(folder, "volumes", name), mountPath, readOnly ? "ro" : "rw"),
            ),
            [
                ...["exec", "setpriv", "--no-new-privs", "env", "-i"],
                ...Object.entries(environment).map(([name, value]) => `${name}=${value}`),
                ...[
                    "/usr/sbin/chroot",
                    `--userspec=${runAsUser}:${runAsGroup}`,
                    `--groups=${runAsGroup}`,
                    root,
                    ...container.command,
                ],
            ],
        ];
        const script = commands.map((words) => words.map(quoteForShell).join(" ")).join("\n");
        const [command, ...enter] = network.enter;
        const isolate = ["unshare", "--mount", "--pid", "--fork", "--kill-child"];
        return runProgram(command, [...enter, ...isolate, "sh", "-ec", script], { timeoutMs: 600_000 });
    }
}

function permissionsOf({ to, ports }: z.infer<typeof egressSchema>): readonly Permission[] {
    return to.flatMap(({ ipBlock: peer }) =>
        ports.map(({ protocol, port }): Permission => ({
            protocol: protocol === "TCP" ? "tcp" : "udp",
            ports: [port, port],
            peer,
        })),
    );
}
