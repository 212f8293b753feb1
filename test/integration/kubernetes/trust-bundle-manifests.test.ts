/** Applies the Bundles of TrustBundle to a real API server that has trust-manager's CRD. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { Provider } from "@pulumi/kubernetes/provider";
import { after, before, describe, it } from "mocha";
import { TrustBundle } from "../../../components/kubernetes/trust-bundle/trust-bundle";
import { findPulumi } from "../../../tools/pulumi/cli";
import { openStack } from "../../../tools/pulumi/engine";
import { choosePlugins } from "../../../tools/pulumi/plugins";
import { parseKubeconfig } from "../../../tools/pulumi/plugins/kubernetes/kubeconfig";
import { asProperties } from "../../../tools/pulumi/plugins/values";
import { trustDefinitions } from "../../support/kubernetes/crds";
import { BUILDING, openKubernetes, TEST, type KubernetesGround } from "../../support/kubernetes/kubernetes";
import { currentAuthority } from "../../support/pki/certificates";
import { children } from "../../support/shared/components/children";
import { OPENING } from "../../support/shared/deployment";
import { failureOf } from "../../support/shared/secrets";

const EVERY_OPTION = {
    configMapName: "example.org",
    key: "roots.pem",
    pkcs12Key: "roots.p12",
    includePublicRoots: true,
    namespaces: ["shop"],
    namespaceLabels: { team: "web" },
};

describe("the Bundle of a TrustBundle", function () {
    const directory = mkdtempSync(join(tmpdir(), "portcullis-bundle-"));
    let cluster: KubernetesGround | undefined;

    before(async function () {
        this.timeout(BUILDING);
        cluster = await openKubernetes(this, directory, [await trustDefinitions()], ["shop", "blog"]);
    });

    after(async () => {
        await cluster?.end();
        rmSync(directory, { recursive: true, force: true });
    });

    it("is stored as declared, without options and with all of them", async () => {
        const roots = (await currentAuthority()).certificatePem;
        for (const options of [{}, EVERY_OPTION]) {
            const [, bundle] = await children((opts) => new TrustBundle("acme", { roots, ...options }, opts));
            assert(bundle && cluster);
            const stored = await cluster.client.apply(asProperties(bundle.inputs), TEST);
            assert.deepEqual(stored.spec, bundle.inputs.spec);
        }
    });

    it("is refused in a preview if its name is taken, by a Bundle or by a ConfigMap in its namespaces", async function () {
        this.timeout(OPENING);
        assert(cluster);
        const { client, kubeconfig } = cluster;
        const args = { roots: (await currentAuthority()).certificatePem, namespaces: ["shop"] };
        const [, bundle] = await children((opts) => new TrustBundle("taken", args, opts));
        await client.apply(asProperties(bundle?.inputs), TEST);
        for (const namespace of ["shop", "blog"])
            await client.apply(
                { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "taken", namespace } },
                TEST,
            );
        const engine = { cli: await findPulumi(), workDir: resolve(__dirname, "..", "..", "..") };
        const stack = await openStack({
            ...engine,
            project: "bundle",
            stack: "test",
            directory: join(directory, "stack"),
            plugins: await choosePlugins(["kubernetes"], engine),
            program: () => {
                new TrustBundle("taken", args, { provider: new Provider("cluster", { kubeconfig }) });
                return Promise.resolve();
            },
        });
        const { message } = await failureOf(stack.preview());
        assert.match(message, /Bundle "taken" exists already[^]*ConfigMap "shop\/taken" exists already/);
        assert.doesNotMatch(message, /blog/);
    });

    it("is looked up by the provider without kubectl, and not deployed if nothing can look", async function () {
        this.timeout(OPENING);
        assert(cluster);
        const { client, kubeconfig } = cluster;
        const roots = (await currentAuthority()).certificatePem;
        const metadata = { name: "unseen", namespace: "shop" };
        await client.apply({ apiVersion: "v1", kind: "ConfigMap", metadata }, TEST);
        const declare = (namespaces?: string[], config = kubeconfig) => ({
            program: () => {
                const provider = new Provider("cluster", { kubeconfig: config });
                new TrustBundle("unseen", { roots, ...(namespaces && { namespaces }) }, { provider });
                return Promise.resolve();
            },
        });
        const engine = { cli: await findPulumi(), workDir: resolve(__dirname, "..", "..", "..") };
        const stack = await openStack({
            ...engine,
            ...declare(),
            project: "unseen",
            stack: "test",
            directory: join(directory, "unseen"),
            plugins: await choosePlugins(["kubernetes"], engine),
        });
        const { PATH = "" } = process.env;
        // The engine keeps its own PATH.
        process.env.PATH = directory;
        try {
            const taken = await failureOf(stack.preview(declare(["shop"])));
            assert.match(taken.message, /ConfigMap "shop\/unseen" exists already.*kubectl is not on PATH/);
            const denied = kubeconfig.replace(parseKubeconfig(kubeconfig).token, "expired");
            assert.match((await stack.preview(declare(["blog"], denied))).stdout, /The update stops/);
            assert.match((await failureOf(stack.up(declare()))).message, /list the `namespaces`/);
            const bundle = { apiVersion: "trust.cert-manager.io/v1alpha1", kind: "Bundle", name: "unseen" };
            assert.equal(await client.read(bundle), undefined);
            assert.doesNotMatch((await stack.up(declare(["blog"]))).stdout, /cannot be checked/);
            assert(await client.read(bundle));
        } finally {
            process.env.PATH = PATH;
        }
    });
});
