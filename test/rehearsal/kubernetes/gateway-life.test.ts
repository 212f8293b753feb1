/** One ordinary life of a GatewayTls on the real Kubernetes provider, with cert-manager and Traefik. */
import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { ConfigMap } from "@pulumi/kubernetes/core/v1/configMap";
import { Provider } from "@pulumi/kubernetes/provider";
import { after, before, describe, it } from "mocha";
import { GatewayTls, type GatewayTlsArgs } from "../../../sdk/kubernetes";
import { findPulumi } from "../../../tools/pulumi/cli";
import { openStack, type EngineStack } from "../../../tools/pulumi/engine";
import { choosePlugins } from "../../../tools/pulumi/plugins";
import { getObjectName } from "../../../tools/pulumi/plugins/kubernetes/client";
import { asProperties } from "../../../tools/pulumi/plugins/values";
import { pollUntil } from "../../../tools/services/shared/poll";
import { issued } from "../../support/kubernetes/cert-manager";
import { curlUntilServed } from "../../support/kubernetes/curl";
import {
    BACKEND,
    CA_ISSUER,
    CA_ISSUER_OBJECT,
    GATEWAY_CLASS,
    openGatewayCluster,
    type GatewayCluster,
} from "../../support/kubernetes/gateway-cluster";
import { BUILDING, TEST } from "../../support/kubernetes/kubernetes";
import { changesOf, OPENING, skipWherePlain, unprotectAndDestroy } from "../../support/shared/deployment";

const WORK_DIR = resolve(__dirname, "..", "..", "..");
const namespace = "infrastructure";
const GATEWAY = { apiVersion: "gateway.networking.k8s.io/v1", kind: "Gateway", name: "edge", namespace };
const ROUTE = { ...GATEWAY, kind: "HTTPRoute", name: "shop" };
const certificateOf = (listener: string) => ({
    apiVersion: "cert-manager.io/v1",
    kind: "Certificate",
    name: `edge-${listener}-tls`,
    namespace,
});

interface Settings {
    readonly replicas: string;
    readonly listener: string;
    readonly name?: string;
    readonly changes?: Partial<GatewayTlsArgs>;
    readonly renderTo?: string;
}

describe("the life of a GatewayTls, with the real provider", function () {
    this.timeout(240_000);
    const directory = mkdtempSync(join(tmpdir(), "portcullis-gateway-"));
    let running: GatewayCluster | undefined;
    let stack: EngineStack;
    /** What the program says, as each step leaves it. */
    let settings: Settings = { replicas: "2", listener: "shop" };

    function declare({ replicas, listener, name = "edge", changes, renderTo }: Settings): Promise<void> {
        const provider = new Provider(
            "cluster",
            renderTo === undefined
                ? { kubeconfig: running?.kubeconfig ?? "" }
                : { renderYamlToDirectory: renderTo },
        );
        const options = new ConfigMap(
            "options",
            { metadata: { name: "edge-options", namespace }, data: { replicas } },
            { provider },
        );
        const source = options.metadata.name;
        new GatewayTls(
            name,
            {
                namespace,
                gatewayClassName: GATEWAY_CLASS,
                issuer: {
                    name: source.apply(() => CA_ISSUER.name),
                    kind: "ClusterIssuer",
                    certificateDefaults: { renewBeforePercentage: 33 },
                },
                listeners: [{ name: listener, hostname: "shop.example.org", port: running?.ports.https }],
                routes: { shop: { listener, rules: [BACKEND] } },
                infrastructure: { labels: {}, parametersRef: { group: "", kind: "ConfigMap", name: source } },
                labels: { options: source },
                annotations: { "example.org/replicas": options.data.apply((data) => data.replicas ?? "") },
                redirectHttp: { port: running?.ports.http, httpsPort: running?.ports.https },
                readyTimeout: "90s",
                ...changes,
            },
            { provider, aliases: name === "edge" ? [] : [{ name: "edge" }] },
        );
        return Promise.resolve();
    }

    const withSettings = (changed: Partial<Settings>) => ({
        program: () => declare({ ...settings, ...changed }),
    });
    const read = (name: typeof GATEWAY) => running?.client.read(name);
    const readSpec = async () => JSON.stringify((await read(GATEWAY))?.spec);
    const readUids = () =>
        Promise.all(
            [GATEWAY, ROUTE, certificateOf("shop")].map(
                async (name) => asProperties((await read(name))?.metadata).uid,
            ),
        );
    const stopIssuing = () => running?.client.remove(getObjectName(CA_ISSUER_OBJECT));

    async function resumeIssuing(listener: string): Promise<void> {
        assert.ok(running);
        await running.client.apply(CA_ISSUER_OBJECT, TEST);
        await issued(running.client, certificateOf(listener));
    }

    /** Asserts that the shop answers with the certificate of that listener. */
    async function assertServes(listener: string): Promise<void> {
        assert.ok(running);
        const { client, ports, root } = running;
        assert.match(await readSpec(), new RegExp(certificateOf(listener).name));
        const { serialNumber } = (await issued(client, certificateOf(listener))).certificate;
        await pollUntil(`the certificate of ${listener} is served`, 60_000, async () => {
            const { certificate } = await curlUntilServed(`http://shop.example.org:${ports.http}/`, { root });
            return certificate?.serialNumber === serialNumber;
        });
    }

    before(async function () {
        skipWherePlain(this);
        this.timeout(OPENING + BUILDING);
        running = await openGatewayCluster(this, directory, [namespace]);
        const cli = await findPulumi();
        stack = await openStack({
            project: "gates",
            stack: "test",
            program: () => declare(settings),
            directory: join(directory, "stack"),
            workDir: WORK_DIR,
            cli,
            plugins: await choosePlugins(["kubernetes"], { cli, workDir: WORK_DIR, realKubernetes: true }),
        });
    });

    after(async () => {
        await running?.end();
        rmSync(directory, { recursive: true, force: true });
    });

    it("deploys without waiting for its certificate, and is clean before and after a refresh", async () => {
        assert.doesNotMatch((await stack.up()).stdout, /Waiting up to .* the Certificate/);
        await assertServes("shop");
        await stack.preview({ expectNoChanges: true });
        await stack.refresh();
        await stack.preview({ expectNoChanges: true });
    });

    it("keeps its objects when a ConfigMap that it refers to is replaced", async () => {
        const uids = await readUids();
        settings = { ...settings, replicas: "3" };
        assert.equal(changesOf(await stack.preview()).replace, 1);
        assert.deepEqual(changesOf(await stack.up()), { replace: 1, update: 1 });
        assert.deepEqual(await readUids(), uids);
    });

    it("refuses a new name with an alias, until gatewayName keeps the Gateway", async () => {
        await assert.rejects(
            stack.preview(withSettings({ name: "public" })),
            /gatewayName:[^]*Set\s+the\s+argument\s+to\s+"edge"/,
        );
        const kept = withSettings({ name: "public", changes: { gatewayName: "edge" } });
        assert.deepEqual(changesOf(await stack.preview(kept)), {});
    });

    it("stays on the old certificate while that of a renamed listener is not ready", async () => {
        settings = { ...settings, listener: "store", changes: { readyTimeout: "3s" } };
        await stopIssuing();
        let printed = "";
        await assert.rejects(stack.up({ onOutput: (text) => (printed += text) }), /timed out/);
        assert.match(printed, /Waiting up to 3s until the Certificate "edge-store-tls" is ready/);
        await assertServes("shop");
    });

    it("stays there after a refresh, which ends the provider's own retry", async () => {
        await stack.refresh();
        await assert.rejects(stack.up({ refresh: true }), /was\s+not\s+ready[^]*pulumi\s+up\s+--refresh/);
        await assertServes("shop");
    });

    it("moves once it is ready, deletes the old certificate last, and is clean", async () => {
        settings = { ...settings, changes: {} };
        await resumeIssuing("store");
        const steps: string[] = [];
        await stack.up({
            refresh: true,
            onEvent: ({ operation, type, phase }) => void steps.push(`${phase} ${operation} ${type}`),
        });
        const moved = steps.findLastIndex((step) => /update .*:Gateway$/.test(step));
        assert.ok(moved >= 0 && moved < steps.findIndex((step) => /delete .*:Certificate$/.test(step)));
        await assertServes("store");
        assert.equal(await read(certificateOf("shop")), undefined);
        await stack.preview({ expectNoChanges: true });
    });

    it("moves in one update if the certificate gets ready in time", async () => {
        settings = { ...settings, listener: "web" };
        await stopIssuing();
        const issue = async () => {
            await pollUntil(
                "the new Certificate exists",
                120_000,
                async () => (await read(certificateOf("web"))) !== undefined,
            );
            await assertServes("store");
            await resumeIssuing("web");
        };
        await Promise.all([stack.up(), issue()]);
        await assertServes("web");
    });

    it("stays on the old certificate until an update that was killed is run again", async () => {
        settings = { ...settings, listener: "app" };
        await stopIssuing();
        const kill = async () => {
            await pollUntil(
                "the new Certificate exists",
                120_000,
                async () => (await read(certificateOf("app"))) !== undefined,
            );
            stack.kill();
        };
        await Promise.all([assert.rejects(stack.up(), { reason: "killed" }), kill()]);
        await assertServes("web");
        await stack.cancel();
        await resumeIssuing("app");
        process.env.PULUMI_K8S_UPSERT_EXISTING_OBJECTS = "true";
        try {
            await stack.up({ refresh: true });
        } finally {
            delete process.env.PULUMI_K8S_UPSERT_EXISTING_OBJECTS;
        }
        await assertServes("app");
        await stack.refresh({ clearPendingCreates: true });
        // The provider keeps the variable among its settings.
        assert.deepEqual(changesOf(await stack.up()), { update: 1 });
        await stack.preview({ expectNoChanges: true });
    });

    it("moves without a certificate with waitForReady: false", async () => {
        settings = { ...settings, listener: "www", changes: { waitForReady: false } };
        await stopIssuing();
        await stack.up();
        assert.match(await readSpec(), /edge-www-tls/);
    });

    it("names a field that somebody else changed, and is clean once it is changed back", async () => {
        const setClass = async (gatewayClassName: string) => {
            const { apiVersion, kind, name } = GATEWAY;
            const gateway = { apiVersion, kind, metadata: { name, namespace }, spec: { gatewayClassName } };
            await running?.client.apply(gateway, { ...TEST, force: true });
            await stack.refresh();
        };
        await setClass("cilium");
        // The provider's preview is a dry run, which meets the field's new manager.
        await assert.rejects(stack.preview(), /conflict with "test": \.spec\.gatewayClassName/);
        await setClass(GATEWAY_CLASS);
        await stack.preview({ expectNoChanges: true });
    });

    it("is gone after destroy", async () => {
        await unprotectAndDestroy(stack);
        assert.deepEqual([await read(GATEWAY), await read(certificateOf("www"))], [undefined, undefined]);
    });

    it("renders files without waiting", async () => {
        const renderTo = join(directory, "rendered");
        const up = await stack.up(withSettings({ renderTo, changes: { waitForReady: true } }));
        assert.doesNotMatch(up.stdout, /Waiting up to/);
        const folder = join(renderTo, "1-manifest");
        const text = readdirSync(folder)
            .map((file) => readFileSync(join(folder, file), "utf8"))
            .join("");
        assert.match(text, /kind: Gateway\n/);
        assert.doesNotMatch(text, /waitFor|^status:/m);
    });
});
