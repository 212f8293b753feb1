/** What cert-manager and Traefik do with the changes that GatewayTls refuses or warns of. No state is compared here. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, it } from "mocha";
import { GatewayTls, type GatewayTlsArgs } from "../../../sdk/kubernetes";
import { createOpensslAuthority } from "../../../tools/services/pki/openssl-authority";
import { pollUntil } from "../../../tools/services/shared/poll";
import { declare, issued } from "../../support/kubernetes/cert-manager";
import { curl, curlUntilServed } from "../../support/kubernetes/curl";
import {
    BACKEND,
    CA_ISSUER,
    CA_ISSUER_OBJECT,
    GATEWAY_CLASS,
    openGatewayCluster,
    type GatewayCluster,
} from "../../support/kubernetes/gateway-cluster";
import { BUILDING, TEST } from "../../support/kubernetes/kubernetes";
import { children } from "../../support/shared/components/children";

const namespace = "default";

describe("a served host", function () {
    const directory = mkdtempSync(join(tmpdir(), "portcullis-served-"));
    let cluster: GatewayCluster;

    before(async function () {
        this.timeout(BUILDING);
        cluster = await openGatewayCluster(this, directory);
    });

    after(async () => {
        await (cluster as GatewayCluster | undefined)?.end();
        rmSync(directory, { recursive: true, force: true });
    });

    /** A Gateway that serves the host of its own name, unless the changes say otherwise. */
    const program =
        (name: string, listener: object = {}, changes: Partial<GatewayTlsArgs> = {}) =>
        (opts: object) =>
            new GatewayTls(
                name,
                {
                    namespace,
                    gatewayClassName: GATEWAY_CLASS,
                    issuer: CA_ISSUER,
                    secretPerListener: true,
                    listeners: [
                        {
                            name: "web",
                            hostname: `${name}.example.org`,
                            port: cluster.ports.https,
                            ...listener,
                        },
                    ],
                    routes: { [name]: { listener: "web", rules: [BACKEND] } },
                    ...changes,
                },
                opts,
            );
    const getUrl = (name: string): string => `https://${name}.example.org:${cluster.ports.https}/`;
    const readCertificate = async (name: string) =>
        (await issued(cluster.client, { name: `${name}-web-tls`, namespace })).certificate;

    async function serve(name: string): Promise<void> {
        await declare(cluster.client, program(name));
        await curlUntilServed(getUrl(name), cluster);
    }

    const waitUntilDown = (name: string) =>
        pollUntil(`${name} is down`, 60_000, async () => !(await curl(getUrl(name), cluster)).ok);

    it("gets a certificate of another issuer at once, in the secret that is served", async () => {
        const { certificatePem, privateKeyPem } = createOpensslAuthority(
            join(directory, "other"),
            "Other CA",
        );
        const metadata = { name: "other", namespace: "cert-manager" };
        const stringData = { "tls.crt": certificatePem, "tls.key": privateKeyPem };
        await cluster.client.apply({ apiVersion: "v1", kind: "Secret", metadata, stringData }, TEST);
        const other = { metadata: { name: "other" }, spec: { ca: { secretName: "other" } } };
        await cluster.client.apply({ ...CA_ISSUER_OBJECT, ...other }, TEST);
        const issuer = { ...CA_ISSUER, name: "other" };
        await serve("shop");
        await declare(cluster.client, program("shop", {}, { issuer }));
        await waitUntilDown("shop");
        assert.match((await readCertificate("shop")).issuer, /Other CA/);
    });

    it("is down once its Certificate has another name, although the Gateway has not changed", async () => {
        await serve("api");
        for (const { inputs } of await children(program("api", { hostname: "blog.example.org" })))
            if (inputs.kind === "Certificate") await cluster.client.apply(inputs, TEST);
        await waitUntilDown("api");
        assert.equal((await readCertificate("api")).subjectAltName, "DNS:blog.example.org");
    });

    it("is down once its listener has a Secret that does not exist", async () => {
        await serve("wiki");
        const tls = { certificateRefs: [{ name: "bought" }], ownCertificate: true };
        await declare(cluster.client, program("wiki", { tls }));
        await waitUntilDown("wiki");
    });
});
