/** Installs the release of cert-manager that a stack declares with the real `helm`, and reads what the chart made. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { z } from "zod";
import type { EngineStack } from "../../../tools/pulumi/engine";
import { parseKubeconfig } from "../../../tools/pulumi/plugins/kubernetes/kubeconfig";
import { asProperties } from "../../../tools/pulumi/plugins/values";
import { runProgram } from "../../../tools/pulumi/processes";
import { findHelm } from "../../../tools/services/kubernetes/helm";
import { buildKubeconfig } from "../../../tools/services/kubernetes/kubernetes";
import { foundOrSkip, type Skippable } from "../shared/skip";
import type { Installation } from "./cert-manager";
import type { ChartRepository } from "./chart-repository";
import type { KubernetesGround } from "./kubernetes";
import { requestToken } from "./service-accounts";

const CONTROLLER = {
    apiVersion: "apps/v1",
    kind: "Deployment",
    name: "cert-manager",
    namespace: "cert-manager",
};

const stateSchema = z.object({
    resources: z.array(z.object({ type: z.string(), inputs: z.unknown().optional() })),
});
const releaseSchema = z.object({
    name: z.string(),
    chart: z.string(),
    version: z.string(),
    namespace: z.string(),
    createNamespace: z.boolean().default(false),
    repositoryOpts: z.object({ repo: z.string().startsWith("https://127.0.0.1:") }),
    values: z.record(z.string(), z.unknown()),
});

interface InstallOptions {
    readonly stack: EngineStack;
    readonly chart: ChartRepository;
    /** An existing folder for the kubeconfig. */
    readonly directory: string;
}

/** The stand-in for Pulumi's provider only records a release. Does nothing if the real provider has installed it. */
export async function installRelease(
    hook: Skippable,
    kubernetes: KubernetesGround,
    { stack, chart, directory }: InstallOptions,
): Promise<void> {
    if ((await kubernetes.client.read(CONTROLLER)) !== undefined) return;
    const helm = foundOrSkip(hook, await findHelm(), "no Helm: ");
    const { resources } = stateSchema.parse((await stack.exportState()).deployment);
    const release = releaseSchema.parse(resources.find(({ type }) => type.endsWith(":Release"))?.inputs);
    const kubeconfig = join(directory, "helm.kubeconfig");
    writeFileSync(kubeconfig, kubernetes.kubeconfig, { mode: 0o600 });
    const args = [
        ...["install", release.name, release.chart, "--repo", release.repositoryOpts.repo],
        ...["--version", release.version, "--values", "-", "--kubeconfig", kubeconfig],
        ...["--namespace", release.namespace, `--create-namespace=${release.createNamespace}`],
    ];
    // A user's HELM_KUBEAPISERVER would take precedence over the kubeconfig.
    const inherited = Object.keys(process.env).filter((name) => name.startsWith("HELM_"));
    const { code, stderr } = await runProgram(helm.path, args, {
        environment: {
            ...Object.fromEntries(inherited.map((name) => [name, undefined])),
            ...chart.environment,
        },
        input: JSON.stringify(release.values),
        timeoutMs: 180_000,
    });
    if (code !== 0) throw new Error(`helm install failed: ${stderr}`);
}

const deploymentSchema = z.object({
    spec: z.object({ template: z.object({ spec: z.object({ serviceAccountName: z.string() }) }) }),
});
const configMapSchema = z.object({ data: z.object({ "config.yaml": z.string() }) });
/** A quickstart may be kept running for days. */
const TOKEN_SECONDS = 30 * 24 * 3_600;

/** Returns what a kubelet would give the controller's pod: its configuration, and its service account's token. */
export async function readInstallation(kubernetes: KubernetesGround): Promise<Installation> {
    const { client } = kubernetes;
    const { serviceAccountName: name } = deploymentSchema.parse(await client.read(CONTROLLER)).spec.template
        .spec;
    const { data } = configMapSchema.parse(
        await client.read({ ...CONTROLLER, apiVersion: "v1", kind: "ConfigMap" }),
    );
    const { server, caPem } = parseKubeconfig(kubernetes.kubeconfig);
    const token = await requestToken(
        kubernetes,
        { namespace: CONTROLLER.namespace, name, audience: server },
        TOKEN_SECONDS,
    );
    return {
        kubeconfig: buildKubeconfig(server, caPem, token),
        config: asProperties(parse(data["config.yaml"])),
    };
}
