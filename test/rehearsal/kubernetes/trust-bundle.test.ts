/** A TrustBundle through a change of root, with the real Kubernetes provider and trust-manager's controller. */
import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { Provider } from "@pulumi/kubernetes/provider";
import * as pulumi from "@pulumi/pulumi";
import { after, before, describe, it } from "mocha";
import { findCertificateBlocks } from "../../../provider/pki/x509/pem";
import { TrustBundle, type TrustBundleArgs } from "../../../sdk/kubernetes";
import { findProgram, findPulumi } from "../../../tools/pulumi/cli";
import { openStack, type EngineStack } from "../../../tools/pulumi/engine";
import { choosePlugins } from "../../../tools/pulumi/plugins";
import { asProperties } from "../../../tools/pulumi/plugins/values";
import { runProgram } from "../../../tools/pulumi/processes";
import { findTrustManager, startTrustManager } from "../../../tools/services/kubernetes/trust-manager";
import { pollUntil } from "../../../tools/services/shared/poll";
import type { RunningServer } from "../../../tools/services/shared/server";
import { trustDefinitions } from "../../support/kubernetes/crds";
import { BUILDING, openKubernetes, type KubernetesGround } from "../../support/kubernetes/kubernetes";
import { currentAuthority, type Pair } from "../../support/pki/certificates";
import { changesOf, OPENING, skipWherePlain, unprotectAndDestroy } from "../../support/shared/deployment";
import { failureOf } from "../../support/shared/secrets";
import { foundOrSkip } from "../../support/shared/skip";

const WORK_DIR = resolve(__dirname, "..", "..", "..");
const OPTIONS = { namespaces: ["shop"], pkcs12Key: "truststore.p12" };

describe("the life of a TrustBundle, with trust-manager", function () {
    this.timeout(240_000);
    const directory = mkdtempSync(join(tmpdir(), "portcullis-trust-"));
    let cluster: KubernetesGround | undefined;
    let controller: RunningServer | undefined;
    let stack: EngineStack;
    let oldRoot: Pair;
    let newRoot: Pair;

    const withBundle = (roots: string, options: Partial<TrustBundleArgs> = OPTIONS, name = "acme") => ({
        program: (): Promise<void> => {
            const provider = new Provider("cluster", { kubeconfig: cluster?.kubeconfig ?? "" });
            const aliases = name === "acme" ? [] : [{ name: "acme" }];
            new TrustBundle(name, { roots: pulumi.output(roots), ...options }, { provider, aliases });
            return Promise.resolve();
        },
    });

    async function readFile(namespace: string, key: string): Promise<string> {
        const found = await cluster?.client.read({
            apiVersion: "v1",
            kind: "ConfigMap",
            name: "acme",
            namespace,
        });
        const text = { ...asProperties(found?.data), ...asProperties(found?.binaryData) }[key];
        return typeof text === "string" ? text : "";
    }

    const waitForRoots = (namespace: string, subjects: readonly string[]) =>
        pollUntil(`${namespace} has its roots`, 60_000, async () => {
            assert(controller?.isRunning(), controller?.log());
            const blocks = findCertificateBlocks(await readFile(namespace, "ca.crt"));
            assert.deepEqual(blocks.map((pem) => new X509Certificate(pem).subject).sort(), subjects);
            return true;
        });

    before(async function () {
        skipWherePlain(this);
        this.timeout(OPENING + BUILDING);
        const trustManager = foundOrSkip(this, await findTrustManager());
        [oldRoot, newRoot] = [await currentAuthority("Old"), await currentAuthority("New")];
        const definitions = [await trustDefinitions()];
        cluster = await openKubernetes(this, join(directory, "kubernetes"), definitions, ["shop", "blog"]);
        controller = await startTrustManager(trustManager, {
            directory: join(directory, "trust-manager"),
            kubeconfig: cluster.kubeconfig,
            publicRoots: (await currentAuthority("Public")).certificatePem,
        });
        const cli = await findPulumi();
        stack = await openStack({
            project: "trust",
            stack: "test",
            ...withBundle(oldRoot.certificatePem),
            directory: join(directory, "stack"),
            workDir: WORK_DIR,
            cli,
            environment: { KUBECONFIG: "/dev/null", KUBERNETES_SERVICE_HOST: "" },
            plugins: await choosePlugins(["kubernetes"], { cli, workDir: WORK_DIR, realKubernetes: true }),
        });
    });

    after(async () => {
        await controller?.end("SIGKILL");
        await cluster?.end();
        rmSync(directory, { recursive: true, force: true });
    });

    it("brings the root to the namespace, and then changes nothing", async () => {
        await stack.up();
        await waitForRoots("shop", ["CN=Old"]);
        await stack.refresh();
        assert.deepEqual(changesOf(await stack.preview()), {});
    });

    it("adds a second root from a file that Windows saved, only in the chosen namespace", async () => {
        const roots = `${oldRoot.certificatePem}\uFEFF${newRoot.certificatePem}`.replaceAll("\n", "\r\n");
        assert.deepEqual(changesOf(await stack.up(withBundle(roots))), { update: 1 });
        await waitForRoots("shop", ["CN=New", "CN=Old"]);
        assert.equal(await readFile("blog", "ca.crt"), "");
    });

    it("gives Java both roots without a password", async function () {
        const path = await findProgram("keytool", process.env.PATH ?? "");
        foundOrSkip(this, path === undefined ? { missing: "keytool is not on PATH" } : { path });
        const store = join(directory, OPTIONS.pkcs12Key);
        writeFileSync(store, await readFile("shop", OPTIONS.pkcs12Key), "base64");
        const { stdout } = await runProgram("keytool", ["-list", "-protected", "-keystore", store], {
            timeoutMs: 60_000,
        });
        assert.equal(stdout.match(/trustedCertEntry/g)?.length, 2, stdout);
    });

    it("keeps a private key out of the error and the state", async () => {
        const { message } = await failureOf(
            stack.up(withBundle(newRoot.certificatePem + newRoot.privateKeyPem)),
        );
        assert.match(message, /roots: It contains a private key/);
        const [, , keyLine = ""] = newRoot.privateKeyPem.split("\n");
        assert(!JSON.stringify([message, await stack.exportState()]).includes(keyLine));
        await waitForRoots("shop", ["CN=New", "CN=Old"]);
    });

    it("drops the old root, and adds the public CAs and all namespaces", async () => {
        await stack.up(withBundle(newRoot.certificatePem, { includePublicRoots: true }));
        for (const namespace of ["shop", "blog"]) await waitForRoots(namespace, ["CN=New", "CN=Public"]);
        assert.equal(await readFile("shop", OPTIONS.pkcs12Key), "");
    });

    it("can only be renamed if the ConfigMaps keep their name", async () => {
        const rename = (options: Partial<TrustBundleArgs>) =>
            stack.preview(
                withBundle(newRoot.certificatePem, { includePublicRoots: true, ...options }, "ours"),
            );
        assert.match((await failureOf(rename({}))).message, /configMapName: .*argument to "acme"/);
        assert.deepEqual(changesOf(await rename({ configMapName: "acme" })), {});
    });

    it("renders a file in which Flux has nothing to substitute", async () => {
        await unprotectAndDestroy(stack);
        const folder = join(directory, "rendered");
        const program = (): Promise<void> => {
            const provider = new Provider("files", { renderYamlToDirectory: folder, kubeconfig: "" });
            new TrustBundle("acme", { roots: `# \${owner}\n${newRoot.certificatePem}` }, { provider });
            return Promise.resolve();
        };
        await stack.up({ program });
        const [file = ""] = readdirSync(join(folder, "1-manifest"));
        const text = readFileSync(join(folder, "1-manifest", file), "utf8");
        assert.match(text, /^kind: Bundle$[^]*BEGIN CERTIFICATE/m);
        assert.doesNotMatch(text, /\$/);
    });
});
