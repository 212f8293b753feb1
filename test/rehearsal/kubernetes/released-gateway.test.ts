/** Upgrades Gateways that release 0.6.0 deployed with certificates from annotations, while clients keep connecting. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Provider } from "@pulumi/kubernetes/provider";
import * as pulumi from "@pulumi/pulumi";
import { after, before, describe, it } from "mocha";
import * as today from "../../../sdk/kubernetes";
import { findPulumi } from "../../../tools/pulumi/cli";
import { openStack, type EngineStack } from "../../../tools/pulumi/engine";
import { choosePlugins } from "../../../tools/pulumi/plugins";
import { asProperties } from "../../../tools/pulumi/plugins/values";
import { runProgram } from "../../../tools/pulumi/processes";
import { pollUntil } from "../../../tools/services/shared/poll";
import { issued, requestRenewal } from "../../support/kubernetes/cert-manager";
import { curl, curlUntilServed } from "../../support/kubernetes/curl";
import {
    BACKEND,
    CA_ISSUER,
    GATEWAY_CLASS,
    openGatewayCluster,
    type GatewayCluster,
} from "../../support/kubernetes/gateway-cluster";
import { useKubectl } from "../../support/kubernetes/kubectl";
import { BUILDING } from "../../support/kubernetes/kubernetes";
import { OPENING, skipWherePlain } from "../../support/shared/deployment";
import { installRelease } from "../../support/shared/releases/released-package";
import { listChanges } from "../../support/shared/releases/upgrade";
import { failureOf } from "../../support/shared/secrets";
import { foundOrSkip } from "../../support/shared/skip";

const WORK_DIR = resolve(__dirname, "..", "..", "..");
const namespace = "default";
const HOSTS = ["shop", "api", "blog", "wiki", "docs"];
const TAKEN_OVER = ["shared-tls", "blog-tls"];
const SECRETS = [...TAKEN_OVER, "moving-tls", "each-docs-tls"];
const UPSERT = { PULUMI_K8S_UPSERT_EXISTING_OBJECTS: "true", PULUMI_K8S_ENABLE_PATCH_FORCE: "true" };
const ANNOTATED = { annotations: { "cert-manager.io/duration": "48h" } };
const DECLARED = { certificates: { "shared-tls": { validity: "48h" } } };

describe("Gateways of 0.6.0 with certificates from annotations", function () {
    this.timeout(240_000);
    const directory = mkdtempSync(join(tmpdir(), "portcullis-released-gateway-"));
    let cluster: GatewayCluster;
    let stack: EngineStack;
    let secretIds: readonly unknown[];

    const declare = ({ GatewayTls }: typeof today, shared: object) => ({
        program: () => {
            const provider = new Provider("cluster", { kubeconfig: cluster.kubeconfig });
            const addGateway = (name: string, hosts: string[], changes: object, listener: object = {}) => {
                const args = {
                    namespace,
                    gatewayClassName: GATEWAY_CLASS,
                    issuer: CA_ISSUER,
                    listeners: hosts.map((host) => ({
                        name: host,
                        hostname: `${host}.example.org`,
                        port: cluster.ports.https,
                        ...listener,
                    })),
                    routes: Object.fromEntries(
                        hosts.map((host) => [host, { listener: host, rules: [BACKEND] }]),
                    ),
                };
                new GatewayTls(name, { ...args, ...changes }, { provider });
            };
            addGateway("shared", ["shop", "api"], { secretPerListener: false, ...shared });
            addGateway("named", ["blog"], {}, { tls: { certificateRefs: [{ name: "blog-tls" }] } });
            addGateway("moving", ["wiki"], { annotations: pulumi.output({ team: "wiki" }) });
            addGateway("each", ["docs"], {});
            return Promise.resolve();
        },
    });
    const getUrl = (host: string) => `https://${host}.example.org:${cluster.ports.https}/`;
    const read = async (apiVersion: string, kind: string, name: string) =>
        asProperties(await cluster.client.read({ apiVersion, kind, name, namespace }));
    const readSecretIds = () =>
        Promise.all(
            SECRETS.map(async (name) => asProperties((await read("v1", "Secret", name)).metadata).uid),
        );
    const readLeaf = async (name: string) => (await issued(cluster.client, { name, namespace })).leaf;

    /** Does the work, and asserts that each request to each host succeeds meanwhile. */
    async function keepServing(work: () => Promise<void>): Promise<void> {
        const state = { isDone: false };
        const failures: string[] = [];
        const requests = (async () => {
            for (let round = 0; round < 1_000 && !state.isDone; round++) {
                for (const host of HOSTS) {
                    const { ok, log } = await curl(getUrl(host), cluster);
                    if (!ok) failures.push(log);
                }
                await sleep(250);
            }
        })();
        await work().finally(() => (state.isDone = true));
        await requests;
        assert.deepEqual(failures, []);
        assert.deepEqual(await readSecretIds(), secretIds);
    }

    useKubectl();
    before(async function () {
        skipWherePlain(this);
        this.timeout(OPENING + BUILDING);
        const release = foundOrSkip(this, await installRelease("0.6.0", join(directory, "release")));
        cluster = await openGatewayCluster(this, directory);
        const cli = await findPulumi();
        stack = await openStack({
            project: "gates",
            stack: "test",
            ...declare(today, DECLARED),
            directory: join(directory, "stack"),
            workDir: WORK_DIR,
            cli,
            plugins: await choosePlugins(["kubernetes"], { cli, workDir: WORK_DIR, realKubernetes: true }),
        });
        // The release has the same class.
        await stack.up(declare(release.load("kubernetes") as typeof today, ANNOTATED));
        for (const host of HOSTS) await curlUntilServed(getUrl(host), cluster);
        secretIds = await readSecretIds();
    });

    after(async () => {
        await (cluster as GatewayCluster | undefined)?.end();
        rmSync(directory, { recursive: true, force: true });
    });

    it("are refused with the step, and keep serving", () =>
        keepServing(async () => {
            await assert.rejects(stack.preview(declare(today, ANNOTATED)), /Certificates from annotations/);
            await assert.rejects(stack.up(declare(today, {})), /kubectl patch certificate/);
        }));

    it("keep their secrets and their TLS through the step", () =>
        keepServing(async () => {
            const kubeconfig = join(directory, "kubeconfig");
            writeFileSync(kubeconfig, cluster.kubeconfig);
            const followRefusal = async () => {
                const { message } = await failureOf(stack.preview());
                const [command = assert.fail(message)] = /kubectl patch [^`]+/.exec(message) ?? [];
                const script = `${command} --kubeconfig "${kubeconfig}"`;
                const { code, stderr } = await runProgram("sh", ["-c", script], { timeoutMs: 60_000 });
                assert.equal(code, 0, stderr);
            };
            await followRefusal();
            try {
                Object.assign(process.env, UPSERT);
                // The other Gateway still owns its Certificate.
                await followRefusal();
                await stack.up();
            } finally {
                for (const name of Object.keys(UPSERT)) Reflect.deleteProperty(process.env, name);
            }
            const changed = listChanges(await stack.preview({ refresh: true })).map(({ type }) => type);
            // Only the provider changes, which has stored the variables.
            assert.deepEqual(changed, ["pulumi:providers:kubernetes"]);
        }));

    it("have the declared certificates, which cert-manager renews", () =>
        keepServing(async () => {
            for (const name of [...TAKEN_OVER, "moving-wiki-tls"]) {
                const { metadata, spec } = await read("cert-manager.io/v1", "Certificate", name);
                assert.equal(asProperties(metadata).ownerReferences, undefined);
                assert.equal(asProperties(asProperties(spec).privateKey).algorithm, "ECDSA");
                const leaf = await readLeaf(name);
                await requestRenewal(cluster.client, { name, namespace });
                await pollUntil(`${name} is renewed`, 60_000, async () => (await readLeaf(name)) !== leaf);
            }
            const { certificate } = await issued(cluster.client, { name: "shared-tls", namespace });
            assert.equal(certificate.subjectAltName, "DNS:shop.example.org, DNS:api.example.org");
            assert.equal(Date.parse(certificate.validTo) - Date.parse(certificate.validFrom), 48 * 3_600_000);
        }));
});
