/** Tests with Traefik that an update fails if the Gateway's controller does not accept what it deploys. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { Provider } from "@pulumi/kubernetes/provider";
import * as pulumi from "@pulumi/pulumi";
import { after, before, describe, it } from "mocha";
import { GatewayTls, type GatewayTlsArgs } from "../../../sdk/kubernetes";
import { findPulumi } from "../../../tools/pulumi/cli";
import { openStack, type EngineStack } from "../../../tools/pulumi/engine";
import { choosePlugins } from "../../../tools/pulumi/plugins";
import { TRAEFIK_CONTROLLER } from "../../../tools/services/kubernetes/traefik";
import { createOpensslAuthority } from "../../../tools/services/pki/openssl-authority";
import { gatewayDefinitions } from "../../support/kubernetes/crds";
import { curl, curlUntilServed } from "../../support/kubernetes/curl";
import {
    BACKEND,
    CA_ISSUER,
    findGatewayPorts,
    GATEWAY_CLASS,
    openTraefik,
    type GatewayController,
    type GatewayPorts,
} from "../../support/kubernetes/gateway-cluster";
import { useKubectl } from "../../support/kubernetes/kubectl";
import { BUILDING, openKubernetes, TEST, type KubernetesGround } from "../../support/kubernetes/kubernetes";
import { changesOf, OPENING, skipWherePlain, unprotectAndDestroy } from "../../support/shared/deployment";

const WORK_DIR = resolve(__dirname, "..", "..", "..");
const HOST = "shop.example.org";
const SECRET_PATH = "/only-for-insiders";

describe("a Gateway and its controller", function () {
    this.timeout(240_000);
    const directory = mkdtempSync(join(tmpdir(), "portcullis-controller-"));
    let cluster: KubernetesGround | undefined;
    let traefik: GatewayController | undefined;
    let ports: GatewayPorts;
    let stack: EngineStack;
    let authority: ReturnType<typeof createOpensslAuthority>;

    const buildListener = (name: string, port: number, secret = "bought") => ({
        name,
        hostname: HOST,
        port,
        tls: { ownCertificate: true, certificateRefs: [{ name: secret }] },
    });
    const withArgs = (changes: Partial<GatewayTlsArgs> = {}, afterwards?: () => Promise<void>) => ({
        program: () => {
            const provider = new Provider("cluster", { kubeconfig: cluster?.kubeconfig ?? "" });
            const rules = [BACKEND, { ...BACKEND, pathPrefix: pulumi.secret(SECRET_PATH) }];
            const args = {
                namespace: "default",
                gatewayClassName: GATEWAY_CLASS,
                issuer: CA_ISSUER,
                secretPerListener: true,
                listeners: [buildListener("shop", ports.https)],
                routes: { shop: { listener: "shop", rules } },
                ...changes,
            };
            const { gatewayName } = new GatewayTls("web", args, { provider });
            return Promise.resolve({ afterwards: gatewayName.apply(() => afterwards?.()) });
        },
    });
    const getUrl = () => `https://${HOST}:${ports.https}/`;

    useKubectl();
    before(async function () {
        skipWherePlain(this);
        this.timeout(OPENING + BUILDING);
        cluster = await openKubernetes(this, join(directory, "kubernetes"), [await gatewayDefinitions()]);
        ports = await findGatewayPorts();
        authority = createOpensslAuthority(join(directory, "company"));
        const { certificatePem, privateKeyPem } = authority.server([HOST]);
        const stringData = { "tls.crt": certificatePem, "tls.key": privateKeyPem };
        await cluster.client.apply(
            { apiVersion: "v1", kind: "Secret", metadata: { name: "bought" }, stringData },
            TEST,
        );
        const cli = await findPulumi();
        const realKubernetes = process.env.PORTCULLIS_REAL_KUBERNETES === "1";
        stack = await openStack({
            project: "gates",
            stack: "test",
            ...withArgs(),
            directory: join(directory, "stack"),
            workDir: WORK_DIR,
            cli,
            plugins: await choosePlugins(["kubernetes"], { cli, workDir: WORK_DIR, realKubernetes }),
        });
    });

    after(async () => {
        await traefik?.end();
        await cluster?.end();
        rmSync(directory, { recursive: true, force: true });
    });

    it("warns without any controller, also with waitForReady", async () => {
        const strict = withArgs({ waitForReady: true, readyTimeout: "1s" });
        assert.match(
            (await stack.up(strict)).stdout,
            /No controller has reported on it.*kubectl get gatewayclass/,
        );
        assert.match((await stack.up()).stdout, /The Gateway "web" is not verified/);
    });

    it("serves once the program has installed its controller afterwards", async function () {
        const install = async () => {
            assert(cluster);
            traefik = await openTraefik(this, cluster, join(directory, "traefik"), { ports });
        };
        await stack.up(withArgs({ waitForReady: true, readyTimeout: "2m" }, install));
        await curlUntilServed(getUrl(), { root: authority.certificate });
    });

    it("keeps serving if the class is misspelt", async () => {
        await assert.rejects(stack.up(withArgs({ gatewayClassName: "treafik" })), /'treafik' does not exist/);
        assert.equal((await curl(getUrl(), { root: authority.certificate })).body, "shop /");
    });

    it("fails with Traefik's reasons for a port and a secret, also in the next update", async () => {
        const listeners = [
            buildListener("shop", ports.https),
            buildListener("closed", 443),
            buildListener("bare", ports.other, "missing"),
        ];
        const reasons = /"closed": PortUnavailable[^]*"bare": InvalidCertificateRef/;
        await assert.rejects(stack.up(withArgs({ listeners, readyTimeout: "5s" })), reasons);
        await assert.rejects(stack.up(withArgs({ listeners, readyTimeout: "1s" })), reasons);
    });

    it("is clean once that is corrected, and its reads store no secret in plaintext", async () => {
        assert.doesNotMatch((await stack.up()).stdout, /not verified/);
        const preview = await stack.preview({ refresh: true, expectNoChanges: true });
        assert.deepEqual(changesOf(preview), {});
        assert.doesNotMatch(preview.stdout, /Who gets in/);
        const state = JSON.stringify(await stack.exportState());
        assert.match(state, /web-status-1-route-shop/);
        assert.ok(!state.includes(SECRET_PATH));
        await unprotectAndDestroy(stack);
    });

    it("warns if a new Gateway's class is not among the cluster's, and serves once it is added", async () => {
        const gatewayClassName = "internal";
        assert.match(
            (await stack.up(withArgs({ gatewayClassName, readyTimeout: "1s" }))).stdout,
            /no GatewayClass .+ only traefik/,
        );
        const addClass = async () => {
            const gatewayClass = {
                apiVersion: "gateway.networking.k8s.io/v1",
                kind: "GatewayClass",
                metadata: { name: gatewayClassName },
            };
            await cluster?.client.apply(
                { ...gatewayClass, spec: { controllerName: TRAEFIK_CONTROLLER } },
                TEST,
            );
        };
        await stack.up(withArgs({ gatewayClassName }, addClass));
        await curlUntilServed(getUrl(), { root: authority.certificate });
    });
});
