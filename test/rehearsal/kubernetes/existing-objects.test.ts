/** Deploys the Kubernetes components to a real API server on which a team already uses their names. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { Provider } from "@pulumi/kubernetes/provider";
import type * as pulumi from "@pulumi/pulumi";
import { after, before, describe, it } from "mocha";
import { listObjects } from "../../../components/shared/kubernetes/kubectl";
import { CertIssuers, GatewayTls, TrustBundle } from "../../../sdk/kubernetes";
import { findPulumi } from "../../../tools/pulumi/cli";
import { openStack, type EngineStack } from "../../../tools/pulumi/engine";
import { choosePlugins } from "../../../tools/pulumi/plugins";
import { certificateDefinitions, trustDefinitions } from "../../support/kubernetes/crds";
import { VAULT } from "../../support/kubernetes/issuer-arguments";
import { useKubectl } from "../../support/kubernetes/kubectl";
import { BUILDING, openKubernetes, TEST, type KubernetesGround } from "../../support/kubernetes/kubernetes";
import { ANY_CA } from "../../support/pki/any-authority";
import { changesOf, OPENING, skipWherePlain, unprotectAndDestroy } from "../../support/shared/deployment";
import { failureOf } from "../../support/shared/secrets";

const WORK_DIR = resolve(__dirname, "..", "..", "..");
type Declare = (opts: pulumi.ComponentResourceOptions) => unknown;

const bundle: Declare = (opts) => new TrustBundle("roots", { roots: ANY_CA, namespaces: ["shop"] }, opts);
const gateway: Declare = (opts) =>
    new GatewayTls(
        "edge",
        {
            namespace: "shop",
            gatewayClassName: "cilium",
            issuer: { name: "theirs", kind: "ClusterIssuer" },
            listeners: [{ name: "web", hostname: "shop.example.org" }],
            waitForReady: false,
        },
        opts,
    );
/** Declares an issuer for each service account, with that account's `createServiceAccount`. */
const issuers =
    (accounts: Readonly<Record<string, boolean>>): Declare =>
    (opts) => {
        const entries = Object.entries(accounts).map(
            ([serviceAccount, createServiceAccount]) =>
                [
                    serviceAccount,
                    { ...VAULT, auth: { jwt: { role: "sign", serviceAccount } }, createServiceAccount },
                ] as const,
        );
        const certManager = { existingVersion: "v1.21.3", namespace: "shop" };
        return new CertIssuers("certs", { certManager, vault: Object.fromEntries(entries) }, opts);
    };

describe("objects that exist in the cluster", function () {
    this.timeout(180_000);
    const directory = mkdtempSync(join(tmpdir(), "portcullis-existing-"));
    const kubeconfig = join(directory, "kubeconfig");
    let cluster: KubernetesGround | undefined;
    let stack: EngineStack;

    const declaring = (...parts: Declare[]) => ({
        outputs: false,
        program: (): Promise<void> => {
            const provider = new Provider("cluster", { kubeconfig: cluster?.kubeconfig ?? "" });
            for (const declare of parts) declare({ provider });
            return Promise.resolve();
        },
    });
    const refuse = async (declare: Declare) => (await failureOf(stack.preview(declaring(declare)))).message;
    const followRemedy = (message: string): void => {
        const args = /run `kubectl (.+?)`/.exec(message)?.[1]?.split(" ") ?? [];
        execFileSync("kubectl", [...args, `--kubeconfig=${kubeconfig}`, `--cache-dir=${directory}`]);
    };

    useKubectl();
    before(async function () {
        skipWherePlain(this);
        this.timeout(OPENING + BUILDING);
        const definitions = [await certificateDefinitions(), await trustDefinitions()];
        cluster = await openKubernetes(this, join(directory, "kubernetes"), definitions, ["shop", "blog"]);
        writeFileSync(kubeconfig, cluster.kubeconfig);
        for (const [kind, name, namespace] of [
            ["ServiceAccount", "theirs", "shop"],
            ["Secret", "edge-web-tls", "shop"],
            ["ConfigMap", "roots", "shop"],
            ["ConfigMap", "roots", "blog"],
        ])
            await cluster.client.apply({ apiVersion: "v1", kind, metadata: { name, namespace } }, TEST);
        const issuer = { kind: "ClusterIssuer", metadata: { name: "taken" }, spec: { selfSigned: {} } };
        await cluster.client.apply({ apiVersion: "cert-manager.io/v1", ...issuer }, TEST);
        const cli = await findPulumi();
        stack = await openStack({
            project: "existing",
            stack: "test",
            program: declaring().program,
            directory: join(directory, "stack"),
            workDir: WORK_DIR,
            cli,
            environment: { KUBECONFIG: "/dev/null", KUBERNETES_SERVICE_HOST: "" },
            plugins: await choosePlugins(["kubernetes"], { cli, workDir: WORK_DIR, realKubernetes: true }),
        });
    });

    after(async () => {
        await cluster?.end();
        rmSync(directory, { recursive: true, force: true });
    });

    it("are named by the preview", async () => {
        const message = await refuse(issuers({ theirs: true, taken: true }));
        assert.match(message, /ServiceAccount "shop\/theirs" exists already.*createServiceAccount: false/);
        assert.match(message, /ClusterIssuer "taken" exists already/);
    });

    it("are not looked for in a cluster that is not known yet", async () => {
        const inNewCluster: Declare = ({ provider }) =>
            bundle({ provider: new Provider("new", { kubeconfig, context: provider?.id }) });
        assert.doesNotMatch((await stack.preview(declaring(inNewCluster))).stdout, /exists already/);
    });

    it("are left to a controller only once their owner gives them up", async () => {
        const [ofBundle, ofGateway] = [await refuse(bundle), await refuse(gateway)];
        assert.match(ofBundle, /ConfigMap "shop\/roots" exists already/);
        assert.doesNotMatch(ofBundle, /blog/);
        assert.match(ofGateway, /Secret "shop\/edge-web-tls" exists already/);
        [ofBundle, ofGateway].forEach(followRemedy);
        assert.doesNotMatch((await stack.preview(declaring(bundle, gateway))).stdout, /exists already/);
    });

    it("outlive the stack unchanged, also an account that it once created", async () => {
        const read = async (name: string) =>
            cluster?.client.read({ apiVersion: "v1", kind: "ServiceAccount", name, namespace: "shop" });
        const theirs = await read("theirs");
        await stack.up(declaring(issuers({ theirs: false, ours: true })));
        const ours = await read("ours");
        assert(theirs && ours);
        const switched = declaring(issuers({ theirs: false, ours: false }));
        assert.doesNotMatch((await stack.up(switched)).stdout, /exists already/);
        assert.deepEqual(changesOf(await stack.preview(switched)), {});
        await unprotectAndDestroy(stack);
        assert.deepEqual([await read("theirs"), await read("ours")], [theirs, ours]);
    });

    it("are taken over after a lost state, if the provider is set to", async () => {
        const declare = issuers({ lost: true });
        const empty = await stack.exportState();
        await stack.up(declaring(declare));
        await stack.importState(empty);
        assert.match(
            (await stack.preview(declaring(declare))).stdout,
            /"shop\/lost" exists already.*after a lost state/,
        );
        const upserting: Declare = () =>
            declare({ provider: new Provider("upserting", { kubeconfig, upsertExistingObjects: true }) });
        assert.match(
            (await stack.up(declaring(upserting))).stdout,
            /"shop\/lost" exists already.*takes it over/,
        );
    });

    it("get a warning if they are a Helm release, or cannot be looked up", async () => {
        const labels = { owner: "helm", name: "cert-manager" };
        const metadata = { name: "sh.helm.release.v1.cert-manager.v1", namespace: "shop", labels };
        await cluster?.client.apply({ apiVersion: "v1", kind: "Secret", metadata }, TEST);
        const { program } = declaring(
            (opts) => new CertIssuers("certs", { certManager: { namespace: "shop" } }, opts),
            () => bundle({}),
        );
        // The real provider would download the chart.
        const engine = { cli: await findPulumi(), workDir: WORK_DIR };
        const other = await openStack({
            ...engine,
            project: "warned",
            stack: "test",
            program,
            directory: join(directory, "warned"),
            environment: { KUBECONFIG: kubeconfig },
            plugins: await choosePlugins(["kubernetes"], engine),
        });
        const { stdout } = await other.preview();
        assert.match(stdout, /Helm release "shop\/cert-manager" exists already/);
        assert.match(
            stdout,
            /ConfigMap "shop\/roots" .* cannot be checked, because the provider of this inline program/,
        );
    });

    it("count as absent if their kind is, and as unknown if kubectl fails", async () => {
        const connection = { kubeconfig, context: "", cluster: "" };
        assert.deepEqual(await listObjects(connection, ["Widget.example.org"]), { objects: [] });
        assert("problem" in (await listObjects({ ...connection, context: "misspelt" }, ["Secret"])));
    });
});
