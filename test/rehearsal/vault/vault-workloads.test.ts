/**
 * Moves cert-manager and the snapshot jobs from AppRoles to JWT, on the real engine, Vault provider, OpenBao, API server
 * and cert-manager. Vault has nothing that the program does not declare.
 */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import type { PulumiFn } from "@pulumi/pulumi/automation";
import { Provider } from "@pulumi/vault";
import { after, before, describe, it } from "mocha";
import { z } from "zod";
import { isReady } from "../../../components/kubernetes/readiness";
import { CertIssuers, VaultBackup } from "../../../sdk/kubernetes";
import { VaultAccess, VaultPki, type SignedIssuerArgs } from "../../../sdk/vault";
import { findPulumi } from "../../../tools/pulumi/cli";
import { openStack, type EngineStack } from "../../../tools/pulumi/engine";
import { choosePlugins } from "../../../tools/pulumi/plugins";
import { runProgram } from "../../../tools/pulumi/processes";
import { findMoto, startMoto, type RunningMoto } from "../../../tools/services/aws/moto";
import { createKey, CREDENTIALS, REGION } from "../../../tools/services/aws/moto-calls";
import { createOpensslAuthority } from "../../../tools/services/pki/openssl-authority";
import { pollUntil } from "../../../tools/services/shared/poll";
import { findOpenBao, type VaultProgram } from "../../../tools/services/vault/programs";
import { renderKmsSeal } from "../../../tools/services/vault/seals";
import { startSingleNode } from "../../../tools/services/vault/single-node";
import { callVaultApi, initialiseVault } from "../../../tools/services/vault/vault-calls";
import { issued, openCertManager } from "../../support/kubernetes/cert-manager";
import { certificateDefinitions } from "../../support/kubernetes/crds";
import { BUILDING, openKubernetes, TEST, type KubernetesGround } from "../../support/kubernetes/kubernetes";
import { publishIssuer, requestToken } from "../../support/kubernetes/service-accounts";
import { offlineTiers } from "../../support/pki/openssl-tiers";
import { skipWherePlain } from "../../support/shared/deployment";
import { requireProviders } from "../../support/shared/providers";
import { foundOrSkip } from "../../support/shared/skip";
import { PROVIDER } from "../../support/vault/snapshot/backup-arguments";
import { prepareJob, runJob } from "../../support/vault/snapshot/deployed-jobs";
import { createBucket } from "../../support/vault/snapshot/s3-calls";
import { DOMAIN, outputOf } from "../../support/vault/vault-pki-program";

const ROOT = resolve(__dirname, "..", "..", "..");
const BUCKET = "example-vault-backup";
const HOST = `shop.${DOMAIN}`;

describe("workloads that sign in by JWT", function () {
    this.timeout(600_000);
    this.bail(true);
    const cleanups: (() => unknown)[] = [];
    let directory: string;
    let kubernetes: KubernetesGround;
    let moto: RunningMoto;
    let server: VaultProgram;
    let vault: { address: string; token: string; caBundle: string; sealKeyArn: string };
    let tokenIssuer: Awaited<ReturnType<typeof publishIssuer>>;
    let stack: EngineStack;
    let signed: SignedIssuerArgs | undefined;
    let mount: string;

    const program =
        (...ways: readonly ("appRoles" | "jwt")[]): PulumiFn =>
        () => {
            const { address, caBundle } = vault;
            const caCertFile = join(directory, "ca.pem");
            const provider = new Provider("vault", {
                address,
                token: pulumi.secret(vault.token),
                caCertFile,
            });
            const boundCidrs = ["127.0.0.0/24"];
            const pki = new VaultPki(
                "pki",
                {
                    address,
                    commonName: "Example Vault Issuer",
                    organization: "Example",
                    country: "FR",
                    domains: [DOMAIN],
                    signed,
                    ...(ways.includes("appRoles") && {
                        certManager: { boundCidrs },
                        snapshot: { boundCidrs },
                    }),
                    ...(ways.includes("jwt") && {
                        workloads: { backup: { name: "backup", namespace: "vault" } },
                    }),
                },
                { provider },
            );
            const access = ways.includes("jwt")
                ? new VaultAccess(
                      "access",
                      { address, workloads: { cluster: { ...tokenIssuer, roles: pki.workloadRoles } } },
                      { provider, dependsOn: pki },
                  )
                : undefined;
            const roles = access?.workloads.cluster.roles;
            new VaultBackup("backup", {
                bucketName: BUCKET,
                region: REGION,
                namespace: "vault",
                oidcProviderArn: PROVIDER,
                vault: { address, caBundle },
                auth: roles ? { jwt: roles.snapshot } : { appRole: { secretName: "approle" } },
                ...(roles && {
                    drill: {
                        image: "docker.io/openbao/openbao:2.6.2",
                        seal: { kmsKeyArn: vault.sealKeyArn },
                        auth: { jwt: roles.drill },
                    },
                }),
            });
            const secretRef = { name: "approle", key: "secret_id" };
            const auth = roles
                ? { jwt: roles.sign }
                : { appRole: { roleId: pki.approles.certManager.roleId, secretRef } };
            new CertIssuers("certs", {
                certManager: { existingVersion: "v1.21.3" },
                vault: { vault: { address, caBundle, path: pki.signPath, limits: pki.limits, auth } },
            });
            return Promise.resolve({
                request: pki.request,
                approles: pki.approles,
                mount: roles?.sign.mount,
            });
        };

    before(async function () {
        skipWherePlain(this);
        this.timeout(BUILDING);
        await requireProviders(this, "vault");
        server = foundOrSkip(this, await findOpenBao());
        directory = mkdtempSync(join(tmpdir(), "portcullis-vault-workloads-"));
        cleanups.push(() => {
            rmSync(directory, { recursive: true, force: true });
        });
        moto = await startMoto(foundOrSkip(this, await findMoto()));
        cleanups.push(() => moto.end("SIGKILL"));
        await createBucket(moto.url, BUCKET);
        const definitions = [await certificateDefinitions()];
        const namespaces = ["cert-manager", "vault", "shop"];
        kubernetes = await openKubernetes(this, join(directory, "kubernetes"), definitions, namespaces);
        cleanups.push(() => kubernetes.end());
        tokenIssuer = await publishIssuer(kubernetes);
        const manager = await openCertManager(this, kubernetes, join(directory, "cert-manager"));
        cleanups.push(() => manager.end());

        const authority = createOpensslAuthority(join(directory, "authority"));
        writeFileSync(join(directory, "ca.pem"), authority.certificatePem);
        const sealKeyArn = await createKey(moto.url);
        const node = await startSingleNode({
            program: server,
            directory: join(directory, "vault"),
            tls: authority.server(),
            seal: renderKmsSeal(moto, sealKeyArn),
            environment: { ...CREDENTIALS, AWS_EC2_METADATA_DISABLED: "true" },
        });
        cleanups.push(() => node.end("SIGKILL"));
        const { token } = await initialiseVault(node.url);
        vault = { address: node.url, token, caBundle: authority.certificatePem, sealKeyArn };

        const cli = await findPulumi();
        stack = await openStack({
            project: "workloads",
            stack: "test",
            program: program("appRoles"),
            directory: join(directory, "stack"),
            workDir: ROOT,
            cli,
            plugins: await choosePlugins(["aws", "kubernetes", "vault"], { cli, workDir: ROOT }),
            config: { "aws:region": REGION, "kubernetes:kubeconfig": { secret: kubernetes.kubeconfig } },
        });
    });

    after(async () => {
        for (const cleanUp of cleanups.reverse()) await cleanUp();
    });

    /** Runs a job with moto for AWS, and this machine's OpenBao for that of the image. */
    async function run(job: "save" | "drill") {
        return runJob(await prepareJob(kubernetes, `backup-${job}`, directory), {
            ...CREDENTIALS,
            AWS_ROLE_ARN: "",
            AWS_WEB_IDENTITY_TOKEN_FILE: "",
            AWS_EC2_METADATA_DISABLED: "true",
            AWS_ENDPOINT_URL: moto.url,
            AWS_KMS_ENDPOINT: moto.url,
            PORTCULLIS_SNAPSHOT_S3_ENDPOINT: moto.url,
            PORTCULLIS_SNAPSHOT_SERVER: server.command,
        });
    }

    it("starts with AppRoles, whose secret ids an administrator delivers", async () => {
        const { outputs } = await stack.up();
        const tiers = offlineTiers(join(directory, "offline"), DOMAIN);
        const { intermediate, root } = tiers;
        signed = { issuer: tiers.signIssuer(outputOf(outputs, "request")), intermediate, root };
        const appRole = z.object({ roleId: z.string(), wrappingToken: z.string() });
        const { certManager, snapshot } = z
            .object({ certManager: appRole, snapshot: appRole })
            .parse(outputs.approles?.value);
        for (const [namespace, { roleId, wrappingToken }] of Object.entries({
            "cert-manager": certManager,
            vault: snapshot,
        })) {
            const { stdout } = await runProgram(server.command, ["unwrap", "-field=secret_id"], {
                environment: {
                    VAULT_ADDR: vault.address,
                    VAULT_CACERT: join(directory, "ca.pem"),
                    VAULT_TOKEN: wrappingToken,
                },
                timeoutMs: 30_000,
            });
            const secret = { apiVersion: "v1", kind: "Secret", metadata: { name: "approle", namespace } };
            await kubernetes.client.apply(
                { ...secret, stringData: { role_id: roleId, secret_id: stdout.trim() } },
                TEST,
            );
        }
        const issuer = { apiVersion: "cert-manager.io/v1", kind: "ClusterIssuer", name: "vault" };
        await pollUntil("cert-manager has signed in", 60_000, async () =>
            isReady((await kubernetes.client.read(issuer))?.status),
        );
        const saved = await run("save");
        assert.equal(saved.code, 0, saved.stderr);
    });

    it("adds the JWT roles beside the AppRoles, and then removes the AppRoles without allowLockout", async () => {
        const listMethods = async (): Promise<readonly string[]> => {
            const answer = await callVaultApi(vault.address, "GET", "sys/auth", { token: vault.token });
            const { data } = z
                .object({ data: z.record(z.string(), z.object({ type: z.string() })) })
                .parse(answer);
            return Object.values(data)
                .map(({ type }) => type)
                .sort();
        };
        mount = outputOf((await stack.up({ program: program("appRoles", "jwt") })).outputs, "mount");
        assert.deepEqual(await listMethods(), ["approle", "jwt", "token"]);
        await stack.up({ program: program("jwt") });
        assert.deepEqual(await listMethods(), ["jwt", "token"]);
    });

    it("has cert-manager issue a certificate", async () => {
        const name = { name: "shop", namespace: "shop" };
        const spec = {
            secretName: "shop",
            dnsNames: [HOST],
            issuerRef: { name: "vault", kind: "ClusterIssuer" },
        };
        await kubernetes.client.apply(
            { apiVersion: "cert-manager.io/v1", kind: "Certificate", metadata: name, spec },
            TEST,
        );
        const { certificate } = await issued(kubernetes.client, name);
        assert.equal(certificate.subjectAltName, `DNS:${HOST}`);
        assert.match(certificate.issuer, /Example Vault Issuer/);
    });

    it("refuses another service account, another audience, and the drill from elsewhere than 127.0.0.1", async () => {
        const signIn = async (
            role: string,
            name: string,
            { audience = "vault", localAddress = "127.0.0.1" } = {},
        ) => {
            const jwt = await requestToken(kubernetes, { namespace: "vault", name, audience });
            return callVaultApi(vault.address, "POST", `auth/${mount}/login`, {
                body: { role, jwt },
                localAddress,
            });
        };
        await signIn("snapshot", "backup-save", { localAddress: "127.0.0.2" });
        await signIn("drill", "backup-drill");
        await assert.rejects(signIn("snapshot", "backup-prune"), /HTTP 400.*sub/);
        await assert.rejects(signIn("sign", "backup-save"), /HTTP 400.*sub/);
        await assert.rejects(
            signIn("snapshot", "backup-save", { audience: "sts.amazonaws.com" }),
            /HTTP 400.*aud/,
        );
        await assert.rejects(signIn("drill", "backup-drill", { localAddress: "127.0.0.2" }), /HTTP 403/);
    });

    it("saves a snapshot, and drills it after the cluster has replaced its signing key", async () => {
        const saved = await run("save");
        assert.equal(saved.code, 0, saved.stderr);
        await kubernetes.replaceSigningKey();
        const drilled = await run("drill");
        assert.equal(drilled.code, 0, drilled.stderr);
        assert.match(drilled.stdout, /"compared": ?"inventory"/);
    });
});
