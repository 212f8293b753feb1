/** What the real provider renders for Argo CD and Flux, with cert-manager's real chart, applied with kubectl. */
import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { Provider } from "@pulumi/kubernetes";
import { Release } from "@pulumi/kubernetes/helm/v3";
import * as pulumi from "@pulumi/pulumi";
import { after, before, describe, it } from "mocha";
import { parse } from "yaml";
import type { CertManagerChartArgs } from "../../../components/kubernetes/cert-issuers/args";
import type { ChartObject } from "../../../components/kubernetes/cert-issuers/rendered-chart";
import { CertIssuers, GatewayTls, VaultBackup, VaultMonitoring } from "../../../sdk/kubernetes";
import { findProgram, findPulumi } from "../../../tools/pulumi/cli";
import { openStack, type EngineStack, type StackOptions } from "../../../tools/pulumi/engine";
import { choosePlugins } from "../../../tools/pulumi/plugins";
import { runProgram } from "../../../tools/pulumi/processes";
import { serveChart, type ChartRepository } from "../../support/kubernetes/chart-repository";
import { backupDefinitions, certificateDefinitions } from "../../support/kubernetes/crds";
import { ACME, IRSA, VAULT } from "../../support/kubernetes/issuer-arguments";
import { BUILDING, openKubernetes, type KubernetesGround } from "../../support/kubernetes/kubernetes";
import { changesOf, OPENING, skipWherePlain, unprotectAndDestroy } from "../../support/shared/deployment";
import { failureOf } from "../../support/shared/secrets";
import { foundOrSkip } from "../../support/shared/skip";
import { tlsFiles } from "../../support/vault/cluster/cluster-arguments";

const WORK_DIR = resolve(__dirname, "..", "..", "..");
const CONTROLLER = {
    apiVersion: "apps/v1",
    kind: "Deployment",
    namespace: "cert-manager",
    name: "cert-manager",
};
const SYNC_OPTIONS = "argocd.argoproj.io/sync-options";

type Rendered = ChartObject & { readonly file: string; readonly text: string };

function readRendered(folder: string): readonly Rendered[] {
    return readdirSync(folder, { recursive: true, encoding: "utf8" })
        .filter((name) => name.endsWith(".yaml"))
        .map((name) => {
            const file = join(folder, name);
            const text = readFileSync(file, "utf8");
            // The provider writes one object to each file.
            return { ...(parse(text) as ChartObject), file, text };
        });
}

const annotationOf = ({ metadata }: ChartObject, name: string): unknown => metadata.annotations?.[name];
const deploymentsIn = (folder: string): readonly string[] =>
    readRendered(folder)
        .flatMap(({ kind, metadata }) => (kind === "Deployment" ? [metadata.name] : []))
        .sort();
const DEPLOYMENTS = ["cert-manager", "cert-manager-cainjector", "cert-manager-webhook"];

describe("rendering for Argo CD and Flux, with the real provider", function () {
    this.timeout(900_000);
    const directory = mkdtempSync(join(tmpdir(), "portcullis-rendering-"));
    const files = join(directory, "files");
    const clusters: KubernetesGround[] = [];
    let repository: ChartRepository | undefined;
    let authorities: string;
    let shared: Pick<StackOptions, "cli" | "plugins" | "workDir" | "project">;
    let stack: EngineStack;

    /** The stack's ambient kubeconfig leads to the cluster, or nowhere. */
    function open(
        name: string,
        options: Pick<StackOptions, "program" | "config">,
        cluster?: KubernetesGround,
    ) {
        const kubeconfig = join(directory, `${name}.kubeconfig`);
        writeFileSync(kubeconfig, cluster?.kubeconfig ?? "");
        const environment = {
            ...repository?.environment,
            KUBECONFIG: kubeconfig,
            KUBERNETES_SERVICE_HOST: "",
            // The state has megabytes of CRDs, and would be written after each object.
            PULUMI_SKIP_CHECKPOINTS: "true",
        };
        return openStack({
            ...shared,
            ...options,
            stack: name,
            directory: join(directory, name),
            environment,
            timeoutMs: 600_000,
        });
    }

    const renderTo = (folder: string): Provider =>
        new Provider("files", { renderYamlToDirectory: folder, kubeconfig: "" });

    const platform =
        (name = "certs") =>
        (): Promise<void> => {
            const providers = [renderTo(files)];
            const { issuers } = new CertIssuers(
                name,
                {
                    certManager: {
                        repository: `https://${repository?.host}`,
                        values: { podAnnotations: { note: pulumi.secret("${not-a-variable") } },
                    },
                    letsEncrypt: { ...ACME, zones: [...ACME.zones], identity: IRSA, serviceAccount: "dns" },
                    vault: { vault: VAULT },
                    alerts: {},
                },
                { providers, aliases: [{ name: "certs" }] },
            );
            const issuer = issuers["letsencrypt-production"];
            assert(issuer);
            const listeners = [{ name: "shop", hostname: "shop.cloud.example.org" }];
            new GatewayTls(
                "edge",
                {
                    namespace: "infra",
                    gatewayClassName: "cilium",
                    issuer,
                    listeners,
                    redirectHttp: true,
                    alerts: {},
                },
                { providers },
            );
            new VaultBackup(
                "vault-backup",
                {
                    bucketName: "example-vault-backup",
                    region: "eu-west-3",
                    namespace: "infra",
                    oidcProviderArn: "arn:aws:iam::123456789012:oidc-provider/oidc.example.org/id/ABC",
                    vault: { address: VAULT.address, caBundle: authorities },
                    auth: {
                        appRole: { secretStore: { name: "secrets-manager" }, remoteKey: "vault/snapshot" },
                    },
                    alerts: {},
                },
                { providers },
            );
            new VaultMonitoring(
                "vault-monitoring",
                {
                    namespace: "infra",
                    nodes: 3,
                    selector: { job: "vault" },
                    certificates: { root: authorities },
                },
                { providers },
            );
            return Promise.resolve();
        };

    before(async function () {
        skipWherePlain(this);
        this.timeout(OPENING + BUILDING);
        repository = foundOrSkip(this, await serveChart(join(directory, "chart")), "no chart: ");
        authorities = (await tlsFiles()).authorities;
        const cli = await findPulumi();
        const plugins = await choosePlugins(["kubernetes", "aws"], {
            cli,
            workDir: WORK_DIR,
            realKubernetes: true,
        });
        shared = { cli, plugins, workDir: WORK_DIR, project: "gitops" };
        stack = await open("platform", { program: platform(), config: { "aws:region": "eu-west-3" } });
    });

    after(async () => {
        repository?.close();
        for (const cluster of clusters) await cluster.end();
        rmSync(directory, { recursive: true, force: true });
    });

    it("writes cert-manager and all four components without a cluster, and then changes nothing", async () => {
        await stack.up();
        assert.deepEqual(deploymentsIn(files), DEPLOYMENTS);
        const kinds = new Set(readRendered(files).map(({ kind }) => kind));
        for (const kind of [
            "Namespace",
            "ClusterIssuer",
            "Certificate",
            "Gateway",
            "CronJob",
            "PrometheusRule",
        ])
            assert(kinds.has(kind), kind);
        assert(!kinds.has("Job"));
        assert.doesNotMatch(JSON.stringify(await stack.exportState()), /not-a-variable/);
        assert.deepEqual(changesOf(await stack.preview()), {});
    });

    it("keeps the files when CertIssuers is renamed with an alias", async () => {
        const { length } = readRendered(files);
        await stack.up({ program: platform("issuers") });
        assert.equal(readRendered(files).length, length);
    });

    it("puts cert-manager into an earlier wave than its objects, and turns off Flux's substitution", () => {
        const waveOf = (object: ChartObject): number =>
            Number(annotationOf(object, "argocd.argoproj.io/sync-wave") ?? 0);
        const objects = readRendered(files);
        const last = Math.max(...objects.filter(({ kind }) => /Deployment|Webhook/.test(kind)).map(waveOf));
        assert.equal(last, -1);
        for (const object of objects) {
            if (object.apiVersion === "cert-manager.io/v1") assert(waveOf(object) > last, object.file);
            if (object.text.includes("${"))
                assert.equal(
                    annotationOf(object, "kustomize.toolkit.fluxcd.io/substitute"),
                    "disabled",
                    object.file,
                );
        }
    });

    it("writes files that apply client-side, unless they ask Argo CD for server-side apply", async function () {
        const path = await findProgram("kubectl", process.env.PATH ?? "");
        const { kubectl } = foundOrSkip(
            this,
            path === undefined ? { missing: "kubectl is not on PATH" } : { kubectl: path },
        );
        const definitions = [await certificateDefinitions(), await backupDefinitions()].map((all) =>
            "missing" in all
                ? all
                : { texts: all.texts.filter((text) => !/^ {2}group: .*cert-manager/m.test(text)) },
        );
        const cluster = await openKubernetes(this, join(directory, "empty"), definitions, ["infra"]);
        clusters.push(cluster);
        const kubeconfig = join(directory, "kubectl.kubeconfig");
        writeFileSync(kubeconfig, cluster.kubeconfig);
        const run = async (args: readonly string[], objects: readonly Rendered[]): Promise<void> => {
            if (objects.length === 0) return;
            const connection = ["--kubeconfig", kubeconfig, "--cache-dir", join(directory, "kubectl")];
            const all = [...args, ...connection, ...objects.flatMap(({ file }) => ["-f", file])];
            const { code, stderr } = await runProgram(kubectl, all, { timeoutMs: 120_000 });
            assert.equal(code, 0, stderr);
        };
        // Flux's order. No pod runs here, so the webhooks would refuse whatever came after them.
        const stageOf = ({ kind }: Rendered): number =>
            /^(CustomResourceDefinition|Namespace)$/.test(kind)
                ? 0
                : kind.endsWith("WebhookConfiguration")
                  ? 2
                  : 1;
        const isServerSide = (object: Rendered): boolean =>
            String(annotationOf(object, SYNC_OPTIONS)).includes("ServerSideApply=true");
        for (const stage of [0, 1, 2]) {
            const objects = readRendered(files).filter((object) => stageOf(object) === stage);
            await run(
                ["apply"],
                objects.filter((object) => !isServerSide(object)),
            );
            await run(["apply", "--server-side"], objects.filter(isServerSide));
            await run(
                ["wait", "--for=condition=Established"],
                objects.filter(({ kind }) => kind === "CustomResourceDefinition"),
            );
        }
        assert.notEqual(await cluster.client.read(CONTROLLER), undefined);
    });

    it("renders with the default provider, and from an OCI registry", async () => {
        const folder = join(directory, "oci-files");
        const program = (): Promise<void> => {
            new CertIssuers("certs", { certManager: { repository: `oci://${repository?.host}/charts` } });
            return Promise.resolve();
        };
        await (await open("oci", { program, config: { "kubernetes:renderYamlToDirectory": folder } })).up();
        assert.deepEqual(deploymentsIn(folder), DEPLOYMENTS);
    });

    it("does not uninstall the release that an earlier version installed while rendering", async function () {
        const cluster = await openKubernetes(this, join(directory, "ambient"));
        clusters.push(cluster);
        const folder = join(directory, "upgraded-files");
        const repo = `https://${repository?.host}`;
        // No pod runs here.
        const values = { startupapicheck: { enabled: false } };
        const skipAwait: pulumi.ResourceTransformation = ({ type, props, opts }) =>
            type.endsWith(":Release") ? { props: { ...props, skipAwait: true }, opts } : undefined;
        const options = () => ({ providers: [renderTo(folder)], transformations: [skipAwait] });
        const earlier = (): Promise<void> => {
            const parent = new pulumi.ComponentResource(
                "portcullis:index:CertIssuers",
                "certs",
                {},
                options(),
            );
            const chart = { chart: "cert-manager", version: "v1.21.4", repositoryOpts: { repo }, values };
            const place = { name: "cert-manager", namespace: "cert-manager", createNamespace: true };
            new Release("certs-cert-manager", { ...chart, ...place }, { parent });
            return Promise.resolve();
        };
        const current = (more: CertManagerChartArgs) => ({
            program: (): Promise<void> => {
                new CertIssuers("certs", { certManager: { repository: repo, values, ...more } }, options());
                return Promise.resolve();
            },
        });
        const upgraded = await open("upgraded", { program: earlier }, cluster);
        await upgraded.up();
        const { message } = await failureOf(upgraded.up(current({})));
        assert.match(message, /the update would uninstall it.*retainRelease: true/);
        await upgraded.up(current({ retainRelease: true }));
        const installed = await cluster.client.read(CONTROLLER);
        assert.notEqual(installed, undefined);
        await upgraded.up(current({ values: { replicaCount: 2 } }));
        assert.deepEqual(deploymentsIn(folder), DEPLOYMENTS);
        await unprotectAndDestroy(upgraded);
        assert.deepEqual(await cluster.client.read(CONTROLLER), installed);
    });
});
