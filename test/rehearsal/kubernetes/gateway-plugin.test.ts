/** Tests the check of a Gateway in a YAML program, with the plugin, the real Kubernetes provider, cert-manager and Traefik. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, it } from "mocha";
import { findPulumi } from "../../../tools/pulumi/cli";
import { findLanguageHost } from "../../../tools/pulumi/install/languages";
import { choosePlugins } from "../../../tools/pulumi/plugins";
import {
    BACKEND,
    CA_ISSUER,
    GATEWAY_CLASS,
    openGatewayCluster,
    type GatewayCluster,
} from "../../support/kubernetes/gateway-cluster";
import { BUILDING, TEST } from "../../support/kubernetes/kubernetes";
import { OPENING } from "../../support/shared/deployment";
import { openExample, ROOT, type LanguageProject } from "../../support/shared/languages/project";
import { foundOrSkip } from "../../support/shared/skip";

describe("a Gateway in YAML", function () {
    this.timeout(240_000);
    const directory = mkdtempSync(join(tmpdir(), "portcullis-gateway-"));
    let cluster: GatewayCluster;
    let project: LanguageProject;
    const up = (...flags: string[]) => project.run("pulumi", "up", "--yes", ...flags);

    before(async function () {
        this.timeout(OPENING + BUILDING);
        const cli = await findPulumi();
        const host = foundOrSkip(this, await findLanguageHost("yaml")).path;
        cluster = await openGatewayCluster(this, directory);
        const plugins = await choosePlugins(["kubernetes"], { cli, workDir: ROOT, realKubernetes: true });
        const config = { "kubernetes:kubeconfig": cluster.kubeconfig };
        project = await openExample("yaml/gateway-tls", { host, plugins, config });
        const allowedRoutes = { matchLabels: { team: "shop" } };
        const properties = {
            namespace: "default",
            gatewayClassName: GATEWAY_CLASS,
            issuer: { ...CA_ISSUER, name: "later" },
            listeners: [{ name: "shop", hostname: "shop.example.org", allowedRoutes, port: 443 }],
            routes: { shop: { listener: "shop", hostnames: ["*.example.org"], rules: [BACKEND] } },
        };
        project.edit("Pulumi.yaml", /properties:\n( .*\n)+/, `properties: ${JSON.stringify(properties)}\n`);
    });

    after(async () => {
        // Either is unset if `before` did not finish.
        await (project as LanguageProject | undefined)?.close();
        await (cluster as GatewayCluster | undefined)?.end();
        rmSync(directory, { recursive: true, force: true });
    });

    it("fails for a refused port when it is created, by default", async () => {
        await assert.rejects(up("--skip-preview"), /PortUnavailable/);
    });

    it("fails for a route that its listener does not allow", async () => {
        project.edit("Pulumi.yaml", '"port":443', `"port":${cluster.ports.https}`);
        await assert.rejects(up(), /NotAllowedByListeners/);
    });

    it("sees a correction in the cluster, and warns of a certificate that is not issued yet", async () => {
        const metadata = { name: "default", labels: { team: "shop" } };
        await cluster.client.apply({ apiVersion: "v1", kind: "Namespace", metadata }, TEST);
        assert.match(await up("--expect-no-changes"), /is not verified[^]*InvalidCertificateRef/);
    });

    it("restores a deleted Gateway with --refresh", async () => {
        const gateway = { apiVersion: "gateway.networking.k8s.io/v1", kind: "Gateway", name: "public" };
        await cluster.client.remove(gateway);
        await assert.rejects(up(), /does not exist/);
        project.edit(
            "Pulumi.yaml",
            '"name":"later"',
            `"name":"${CA_ISSUER.name}","waitForCertificates":true`,
        );
        assert.doesNotMatch(await up("--refresh"), /not verified/);
        assert.ok(await cluster.client.read(gateway));
    });
});
