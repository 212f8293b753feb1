/** CertIssuers and GatewayTls on the real engine and a Kubernetes API server: made, unchanged, changed, refused, gone. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { Provider } from "@pulumi/kubernetes";
import type { Alias } from "@pulumi/pulumi";
import { after, before, describe, it } from "mocha";
import { CertIssuers, GatewayTls, type GatewayTlsArgs } from "../../../sdk/kubernetes";
import { findPulumi } from "../../../tools/pulumi/cli";
import { openStack, type EngineStack } from "../../../tools/pulumi/engine";
import { choosePlugins, describeSubstitutes } from "../../../tools/pulumi/plugins";
import type { KubernetesClient } from "../../../tools/pulumi/plugins/kubernetes/client";
import { asProperties, type Properties } from "../../../tools/pulumi/plugins/values";
import { certificateDefinitions } from "../../support/kubernetes/crds";
import { UNCERTIFIED } from "../../support/kubernetes/gateway-arguments";
import { changesOf, OPENING, skipWherePlain, unprotectAndDestroy } from "../../support/shared/deployment";
import { BUILDING, openKubernetes, type KubernetesGround } from "../../support/kubernetes/kubernetes";
import { failureOf } from "../../support/shared/secrets";
import { tlsFiles } from "../../support/vault/cluster/cluster-arguments";

const WORK_DIR = resolve(__dirname, "..", "..", "..");
const NAMESPACES = ["cert-manager", "infrastructure", "shop"];

describe("certificates at a Gateway", function () {
    this.timeout(240_000);
    const directory = mkdtempSync(join(tmpdir(), "portcullis-gateway-"));
    let running: KubernetesGround | undefined;
    let client: KubernetesClient;
    let stack: EngineStack;
    let authorities: string;

    const program =
        (
            changes: Partial<GatewayTlsArgs> = {},
            names: readonly string[] = ["platform"],
            aliases: Alias[] = [],
        ) =>
        () => {
            const provider = new Provider("cluster", { kubeconfig: running?.kubeconfig ?? "" });
            const { issuers } = new CertIssuers(
                "certs",
                {
                    certManager: { existingVersion: "v1.21.3" },
                    waitForReady: false,
                    letsEncrypt: {
                        email: "platform@example-corp.internal",
                        zones: ["cloud.example.org"],
                        hostedZoneId: "Z0123456789ABCDEFGHIJ",
                        region: "eu-west-3",
                        identity: { type: "irsa", roleArn: "arn:aws:iam::123456789012:role/dns" },
                    },
                    vault: {
                        vault: {
                            address: "https://vault.cloud.example.org:8200",
                            path: "pki_private_issuer/sign/server",
                            caBundle: authorities,
                            auth: { kubernetes: { role: "cert-manager", serviceAccount: "vault-issuer" } },
                            limits: {
                                domains: ["priv.cloud.example.org"],
                                allowWildcards: false,
                                leafLifetime: "90d",
                            },
                        },
                    },
                },
                { provider },
            );
            const issuer = issuers.vault;
            assert(issuer);
            const declare = (name: string): GatewayTls =>
                new GatewayTls(
                    name,
                    {
                        gatewayName: "platform",
                        namespace: "infrastructure",
                        gatewayClassName: "cilium",
                        issuer,
                        listeners: [
                            {
                                name: "harbor",
                                hostname: "harbor.priv.cloud.example.org",
                                allowedRoutes: "All",
                            },
                        ],
                        certificates: { "private-gateway-tls": {} },
                        routes: {
                            harbor: {
                                listener: "harbor",
                                namespace: "shop",
                                rules: [{ service: "harbor", port: 8080 }],
                            },
                        },
                        redirectHttp: true,
                        // No controller runs here.
                        waitForReady: false,
                        ...changes,
                    },
                    { provider, aliases },
                );
            const [gateway] = names.map(declare);
            return Promise.resolve({ issuers, gateway: gateway?.gatewayName });
        };

    before(async function () {
        skipWherePlain(this);
        this.timeout(OPENING + BUILDING);
        const folder = join(directory, "kubernetes");
        running = await openKubernetes(this, folder, [await certificateDefinitions()], NAMESPACES);
        client = running.client;
        authorities = (await tlsFiles()).authorities;
        const cli = await findPulumi();
        const plugins = await choosePlugins(["kubernetes"], { cli, workDir: WORK_DIR });
        const notice = describeSubstitutes(plugins);
        if (notice !== undefined) console.log(`    ${notice}`);
        stack = await openStack({
            project: "gates",
            stack: "test",
            program: program(),
            directory: join(directory, "stack"),
            workDir: WORK_DIR,
            cli,
            plugins,
        });
    });

    after(async () => {
        await running?.end();
        rmSync(directory, { recursive: true, force: true });
    });

    const gateway = { apiVersion: "gateway.networking.k8s.io/v1", kind: "Gateway", name: "platform" };
    const certificate = {
        apiVersion: "cert-manager.io/v1",
        kind: "Certificate",
        namespace: "infrastructure",
    };
    const spec = async (name: Parameters<KubernetesClient["read"]>[0]): Promise<Properties> =>
        asProperties((await client.read(name))?.spec);

    it("is refused before anything is there, where the issuer would not issue", async () => {
        const listeners = [{ name: "all", hostname: "*.priv.cloud.example.org" }];
        const error = await failureOf(stack.preview({ program: program({ listeners, routes: {} }) }));
        assert.match(error.message, /listeners\[0\]\.hostname: .* is a wildcard/);
        assert.equal(await client.read({ ...gateway, namespace: "infrastructure" }), undefined);
    });

    it("is refused where two components would declare the same Gateway", async () => {
        const error = await failureOf(stack.preview({ program: program({}, ["platform", "again"]) }));
        assert.match(
            error.message,
            /gatewayName: GatewayTls "platform" also declares the Gateway "platform"/,
        );
    });

    it("previews from nothing, and every object is taken by the server", async () => {
        const preview = await stack.preview();
        const up = await stack.up();
        assert.deepEqual(changesOf(up), changesOf(preview));
        const { listeners } = await spec({ ...gateway, namespace: "infrastructure" });
        assert.deepEqual(
            (listeners as readonly Properties[]).map(({ name, protocol }) => [name, protocol]),
            [
                ["http", "HTTP"],
                ["harbor", "HTTPS"],
            ],
        );
    });

    it("has the certificate of the Gateway's own host name, by the issuer of the same program", async () => {
        const { secretName, dnsNames, duration, renewBefore, issuerRef } = await spec({
            ...certificate,
            name: "private-gateway-tls",
        });
        assert.deepEqual(
            [secretName, dnsNames, duration, renewBefore],
            ["private-gateway-tls", ["harbor.priv.cloud.example.org"], "2160h", undefined],
        );
        assert.deepEqual(issuerRef, { name: "vault", kind: "ClusterIssuer", group: "cert-manager.io" });
        const issuer = await spec({ ...certificate, kind: "ClusterIssuer", name: "vault" });
        assert.equal(asProperties(issuer.vault).path, "pki_private_issuer/sign/server");
    });

    it("changes nothing when it is run again, also after a refresh", async () => {
        assert.deepEqual(changesOf(await stack.preview()), {});
        await stack.refresh();
        assert.deepEqual(changesOf(await stack.up()), {});
    });

    it("previews a listener more, one renamed and one gone as what they are", async () => {
        const of = (...names: readonly string[]) => ({
            program: program({
                certificates: undefined,
                secretPerListener: true,
                listeners: names.map((name) => ({ name, hostname: `${name}.priv.cloud.example.org` })),
                routes: {},
            }),
        });
        const change = async (...names: readonly string[]) => {
            const preview = await stack.preview(of(...names));
            const up = await stack.up(of(...names));
            assert.deepEqual(changesOf(up), changesOf(preview));
            return changesOf(up);
        };
        // From the one that was declared by its secret's name, whose route goes too.
        assert.deepEqual(await change("harbor"), { create: 1, delete: 2, update: 1 });
        // The Gateway and the route that redirects know every listener.
        assert.deepEqual(await change("harbor", "shop"), { create: 1, update: 2 });
        assert.deepEqual(await change("harbor", "store"), { create: 1, delete: 1, update: 2 });
        assert.deepEqual(await change("harbor"), { delete: 1, update: 2 });
    });

    it("has another name in the program by an alias, and nothing in the cluster changes", async () => {
        const listeners = [{ name: "harbor", hostname: "harbor.priv.cloud.example.org" }];
        const args = { certificates: undefined, secretPerListener: true, listeners, routes: {} };
        const renamed = { program: program(args, ["edge"], [{ name: "platform" }]) };
        assert.deepEqual(changesOf(await stack.preview(renamed)), {});
        assert.deepEqual(changesOf(await stack.up(renamed)), {});
    });

    const listeners = ["harbor", "shop"].map((name) => ({
        name,
        hostname: `${name}.priv.cloud.example.org`,
    }));
    const silent = { program: program({ certificates: undefined, listeners, routes: {} }, ["edge"]) };
    const saying = (secretPerListener: boolean) => ({
        program: program({ certificates: undefined, secretPerListener, listeners, routes: {} }, ["edge"]),
    });
    const secrets = async () => {
        const { listeners: found } = await spec({ ...gateway, namespace: "infrastructure" });
        return (found as readonly { tls?: { certificateRefs: { name: string }[] } }[]).flatMap(
            ({ tls }) => tls?.certificateRefs.map(({ name }) => name) ?? [],
        );
    };
    const SHARED = ["platform-tls", "platform-tls"];
    const SEPARATE = ["platform-harbor-tls", "platform-shop-tls"];

    it("has one certificate for listeners that share it", async () => {
        await stack.up(saying(false));
        assert.deepEqual(changesOf(await stack.preview(saying(false))), {});
        assert.deepEqual(await secrets(), SHARED);
    });

    it("keeps the shared one while the new ones are not ready, also after a refresh", async () => {
        const waiting = { secretPerListener: true, waitForReady: undefined, readyTimeout: "1s" };
        const moving = {
            program: program({ certificates: undefined, listeners, routes: {}, ...waiting }, ["edge"]),
        };
        await assert.rejects(stack.up(moving), /timed out/);
        await assert.rejects(stack.up({ ...moving, refresh: true }), /was not ready|timed out/);
        assert.deepEqual(await secrets(), SHARED);
        assert.deepEqual(changesOf(await stack.up({ ...saying(false), refresh: true })), { delete: 2 });
    });

    it("moves to a certificate for each when the program says so, as by default", async () => {
        await stack.up(saying(true));
        assert.deepEqual(await secrets(), SEPARATE);
        assert.deepEqual(changesOf(await stack.preview(silent)), {});
    });

    it("has one for each on a new Gateway", async () => {
        const unprotected = { certificates: undefined, listeners, routes: {}, deletionProtection: false };
        await stack.up({ program: program(unprotected, ["edge"]) });
        await stack.up({ program: program({}, []) });
        const preview = await stack.preview(silent);
        assert.deepEqual(changesOf(await stack.up(silent)), changesOf(preview));
        assert.deepEqual(await secrets(), SEPARATE);
        assert.deepEqual(changesOf(await stack.up(silent)), {});
    });

    it("refuses an annotation that cert-manager would ignore", async () => {
        const annotations = { "cert-manager.io/duration": "720h" };
        const changed = program({ certificates: undefined, listeners, routes: {}, annotations }, ["edge"]);
        const error = await failureOf(stack.preview({ program: changed }));
        assert.match(error.message, /annotations\["cert-manager.io\/duration"\]/);
    });

    it("updates the certificates that the program declares under the same names, and back", async () => {
        const named = listeners.map((listener) => ({
            ...listener,
            tls: { certificateRefs: [{ name: `platform-${listener.name}-tls` }] },
        }));
        const certificates = Object.fromEntries(SEPARATE.map((secret) => [secret, { validity: "720h" }]));
        const declaring = { program: program({ certificates, listeners: named, routes: {} }, ["edge"]) };
        assert.deepEqual(changesOf(await stack.up(declaring)), { update: 2 });
        assert.deepEqual(changesOf(await stack.up(saying(true))), { update: 2 });
        assert.deepEqual(await secrets(), SEPARATE);
    });

    it("has listeners without certificates, and a route to each, beside the redirect", async () => {
        const all = { listeners: [...listeners, ...UNCERTIFIED.listeners], routes: UNCERTIFIED.routes };
        const certificates = { "platform-tls": {} };
        const mixed = { program: program({ ...all, certificates }, ["edge"]) };
        await stack.up(mixed);
        assert.deepEqual(changesOf(await stack.up(mixed)), {});
        assert.ok(
            await client.read({ ...gateway, kind: "UDPRoute", name: "udp", namespace: "infrastructure" }),
        );
    });

    it("is gone after destroy", async () => {
        await unprotectAndDestroy(stack);
        assert.equal(await client.read({ ...gateway, namespace: "infrastructure" }), undefined);
        assert.equal(await client.read({ ...certificate, kind: "ClusterIssuer", name: "vault" }), undefined);
    });
});
