/** cert-manager itself issues what the components ask for: on a real API server, by a role of Vault that somebody made by hand. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import { request } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { rootCertificates } from "node:tls";
import { after, before, describe, it } from "mocha";
import { CertIssuers } from "../../../components/kubernetes/cert-issuers/cert-issuers";
import { DEFAULT_VERSION } from "../../../components/kubernetes/cert-issuers/cert-manager-settings";
import type { GatewayTlsArgs } from "../../../components/kubernetes/gateway-tls/args";
import { GatewayTls } from "../../../components/kubernetes/gateway-tls/gateway-tls";
import { parseKubeconfig } from "../../../tools/pulumi/plugins/kubernetes/kubeconfig";
import type { RunningCertManager } from "../../../tools/services/kubernetes/cert-manager";
import { findOpenBao } from "../../../tools/services/vault/programs";
import { startSingleNode, type RunningVault } from "../../../tools/services/vault/single-node";
import { callVaultApi, initialiseVault } from "../../../tools/services/vault/vault-calls";
import { declare, issued, openCertManager } from "../../support/kubernetes/cert-manager";
import { certificateDefinitions } from "../../support/kubernetes/crds";
import { BUILDING, openKubernetes, TEST, type KubernetesGround } from "../../support/kubernetes/kubernetes";
import { publishIssuer } from "../../support/kubernetes/service-accounts";
import { foundOrSkip } from "../../support/shared/skip";
import { createOpensslAuthority, type OpensslAuthority } from "../../../tools/services/pki/openssl-authority";

const DOMAIN = "priv.example.org";
const NAMESPACE = "infra";
const host = (name: string): string => `${name}.${DOMAIN}`;
const listener = (name: string) => ({ name, hostname: host(name) });

describe("cert-manager", function () {
    this.timeout(120_000);
    let directory: string;
    let kubernetes: KubernetesGround;
    let manager: RunningCertManager | undefined;
    let vault: RunningVault | undefined;
    let authority: OpensslAuthority;
    let serverPem: string;

    before(async function () {
        this.timeout(BUILDING);
        directory = mkdtempSync(join(tmpdir(), "portcullis-cert-manager-"));
        const program = foundOrSkip(this, await findOpenBao());
        const namespaces = ["cert-manager", NAMESPACE, "shop"];
        kubernetes = await openKubernetes(
            ...[this, join(directory, "kubernetes"), [await certificateDefinitions()], namespaces],
        );
        manager = await openCertManager(this, kubernetes, join(directory, "cert-manager"));
        authority = createOpensslAuthority(join(directory, "authority"));
        const tls = authority.server();
        serverPem = tls.certificatePem;
        vault = await startSingleNode({
            program,
            directory: join(directory, "vault"),
            tls,
        });
        await prepareVault(vault.url);
    });

    after(async () => {
        await manager?.end();
        await vault?.end();
        await (kubernetes as KubernetesGround | undefined)?.end();
        rmSync(directory, { recursive: true, force: true });
    });

    /** A role as its administrator would make it, with Vault's own defaults, and a way in for cert-manager. */
    async function prepareVault(url: string): Promise<void> {
        const { token } = await initialiseVault(url);
        const write = (path: string, body: object) => callVaultApi(url, "POST", path, { token, body });
        await write("sys/mounts/pki", { type: "pki", config: { max_lease_ttl: "87600h" } });
        await write("pki/root/generate/internal", { common_name: "Root", ttl: "87600h" });
        await write("pki/roles/web", { allowed_domains: DOMAIN, allow_subdomains: true, max_ttl: "2160h" });
        await write("sys/policies/acl/sign", { policy: 'path "pki/sign/web" { capabilities = ["update"] }' });
        await write("sys/auth/kubernetes", { type: "kubernetes" });
        const { server, caPem, token: reviewer } = parseKubeconfig(kubernetes.kubeconfig);
        await write("auth/kubernetes/config", {
            kubernetes_host: server,
            kubernetes_ca_cert: caPem,
            token_reviewer_jwt: reviewer,
            disable_local_ca_jwt: true,
        });
        await write("auth/kubernetes/role/cert-manager", {
            bound_service_account_names: "issuer",
            bound_service_account_namespaces: "cert-manager",
            audience: "vault://vault",
            token_policies: "sign",
        });
        const { issuer, caBundle } = await publishIssuer(kubernetes);
        await write("sys/auth/k8s/eu.example", { type: "jwt" });
        await write("auth/k8s/eu.example/config", {
            oidc_discovery_url: issuer,
            oidc_discovery_ca_pem: caBundle,
        });
        await write("sys/policies/acl/team", { policy: 'path "pki/*" { capabilities = ["update"] }' });
        await write("auth/k8s/eu.example/role/_team", {
            role_type: "jwt",
            user_claim: "sub",
            bound_subject: "system:serviceaccount:cert-manager:team",
            bound_audiences: "vault",
            token_policies: "team",
        });
        await write("sys/auth/jwt", { type: "jwt" });
        await write("auth/jwt/config", { oidc_discovery_url: issuer, oidc_discovery_ca_pem: caBundle });
        await write("auth/jwt/role/sign", {
            role_type: "jwt",
            user_claim: "sub",
            bound_subject: "system:serviceaccount:shop:vault-issuer",
            bound_audiences: "vault",
            token_policies: "sign",
        });
    }

    const gateway = (
        name: string,
        args: Omit<GatewayTlsArgs, "namespace" | "issuer">,
        namespace = NAMESPACE,
    ): Promise<void> =>
        declare(kubernetes.client, (opts) => {
            const { issuers } = new CertIssuers(
                "certs",
                {
                    certManager: { existingVersion: DEFAULT_VERSION },
                    vault: {
                        vault: {
                            address: vault?.url ?? "",
                            path: "pki/sign/web",
                            caBundle: authority.certificatePem,
                            auth: { kubernetes: { role: "cert-manager", serviceAccount: "issuer" } },
                        },
                    },
                },
                opts,
            );
            return new GatewayTls(name, { namespace, issuer: issuers.vault, ...args }, opts);
        });
    const gatewayClassName = "cilium";
    const sharing = { gatewayClassName, secretPerListener: false };
    const namesIn = async (name: string, namespace = NAMESPACE): Promise<readonly string[]> => {
        const { certificate } = await issued(kubernetes.client, { name, namespace });
        return (certificate.subjectAltName ?? "").replaceAll("DNS:", "").split(", ");
    };

    it("issues one certificate for listeners that share a secret", async () => {
        await gateway("edge", { ...sharing, listeners: [listener("shop"), listener("harbor")] });
        assert.deepEqual(await namesIn("edge-tls"), [host("shop"), host("harbor")]);
    });

    it("issues through an Issuer that signs in by JWT", async () => {
        await declare(kubernetes.client, (opts) => {
            const own = {
                address: vault?.url ?? "",
                path: "pki/sign/web",
                caBundle: authority.certificatePem,
                namespace: "shop",
                auth: { jwt: { role: "sign" } },
            };
            const certManager = { existingVersion: DEFAULT_VERSION };
            const { issuers } = new CertIssuers("certs", { certManager, vault: { own } }, opts);
            const args = { ...sharing, namespace: "shop", issuer: issuers.own, listeners: [listener("jwt")] };
            return new GatewayTls("jwt", args, opts);
        });
        assert.deepEqual(await namesIn("jwt-tls", "shop"), [host("jwt")]);
    });

    it("issues with a team's own account, paths, bundles and proxy", async () => {
        const address = vault?.url ?? "";
        const proxy = createServer((incoming, outgoing) => {
            const { method, headers, url = "" } = incoming;
            const options = {
                method,
                headers,
                ca: authority.certificatePem,
                path: url.slice("/vault".length),
            };
            incoming.pipe(
                request(address, options, (answer) =>
                    answer.pipe(outgoing.writeHead(answer.statusCode ?? 502)),
                ),
            );
        }).listen(0, "127.0.0.1");
        try {
            await once(proxy, "listening");
            const bound = proxy.address();
            assert(typeof bound === "object" && bound !== null);
            const metadata = { name: "team", namespace: "cert-manager" };
            await kubernetes.client.apply({ apiVersion: "v1", kind: "ServiceAccount", metadata }, TEST);
            const auth = { jwt: { mount: "k8s/eu.example", role: "_team", serviceAccount: "team" } };
            const team = { address, auth, createServiceAccount: false };
            const variants = {
                proxied: { ...team, address: `http://127.0.0.1:${bound.port}/vault/`, path: "/pki/sign/web" },
                bundled: {
                    ...team,
                    path: "pki/issuer/default/sign/web",
                    caBundle: [...rootCertificates, authority.certificatePem].join("\n"),
                },
                pinned: { ...team, path: "pki/sign-verbatim", caBundle: serverPem },
            };
            for (const [name, variant] of Object.entries(variants))
                await declare(kubernetes.client, (opts) => {
                    const certManager = { existingVersion: DEFAULT_VERSION };
                    const issuer = new CertIssuers("team", { certManager, vault: { [name]: variant } }, opts)
                        .issuers[name];
                    assert(issuer);
                    return new GatewayTls(
                        name,
                        { ...sharing, namespace: NAMESPACE, issuer, listeners: [listener(name)] },
                        opts,
                    );
                });
            for (const name of Object.keys(variants))
                assert.deepEqual(await namesIn(`${name}-tls`), [host(name)]);
        } finally {
            proxy.close().closeAllConnections();
        }
    });

    it("issues one for each where they have secrets of their own", async () => {
        const listeners = [listener("blog"), listener("wiki")];
        await gateway("each", { gatewayClassName, secretPerListener: true, listeners });
        assert.deepEqual(await namesIn("each-blog-tls"), [host("blog")]);
        assert.deepEqual(await namesIn("each-wiki-tls"), [host("wiki")]);
    });

    it("issues those that are declared", async () => {
        const certificates = { "declared-tls": { validity: "48h" } };
        await gateway("declared", { gatewayClassName, certificates, listeners: [listener("declared")] });
        const { certificate } = await issued(kubernetes.client, {
            name: "declared-tls",
            namespace: NAMESPACE,
        });
        const hours = (Date.parse(certificate.validTo) - Date.parse(certificate.validFrom)) / 3_600_000;
        assert.equal(Math.round(hours), 48);
    });

    it("leaves a certificate alone that somebody bought", async () => {
        const { certificatePem, privateKeyPem } = authority.client("bought");
        const secret = {
            apiVersion: "v1",
            kind: "Secret",
            metadata: { name: "bought", namespace: NAMESPACE },
        };
        const stringData = { "tls.crt": certificatePem, "tls.key": privateKeyPem };
        await kubernetes.client.apply({ ...secret, type: "kubernetes.io/tls", stringData }, TEST);
        const read = () => kubernetes.client.read({ ...secret, name: "bought", namespace: NAMESPACE });
        const before = await read();
        await gateway("mixed", {
            gatewayClassName,
            listeners: [
                listener("mixed"),
                { ...listener("own"), tls: { certificateRefs: [{ name: "bought" }], ownCertificate: true } },
            ],
        });
        assert.deepEqual(await namesIn("mixed-mixed-tls"), [host("mixed")]);
        assert.deepEqual(await read(), before);
    });

    it("issues for a listener of TLS without HTTP, and for listeners that another team adds", async () => {
        await gateway("shared", {
            ...sharing,
            allowedListeners: "All",
            listeners: [{ ...listener("database"), protocol: "TLS", port: 5432 }],
            routes: { database: { listener: "database", rules: [{ service: "postgres", port: 5432 }] } },
        });
        assert.deepEqual(await namesIn("shared-tls"), [host("database")]);
        const parentGateway = { name: "shared", namespace: NAMESPACE };
        const routes = { team: { listener: "team", rules: [{ service: "team", port: 8080 }] } };
        await gateway(
            "team",
            { parentGateway, secretPerListener: false, listeners: [listener("team")], routes },
            "shop",
        );
        assert.deepEqual(await namesIn("team-tls", "shop"), [host("team")]);
    });
});
