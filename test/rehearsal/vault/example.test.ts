/**
 * The Vault example as a team goes through it, on the real engine, a real server and a real Kubernetes API: from requests to
 * backups and to a certificate at the Gateway, and no secret told.
 */
import assert from "node:assert/strict";
import { readFileSync, renameSync } from "node:fs";
import { join, resolve } from "node:path";
import { after, before, describe, it } from "mocha";
import { z } from "zod";
import type { RunResult, UpResult } from "../../../tools/pulumi/engine";
import type { ObjectName } from "../../../tools/pulumi/plugins/kubernetes/client";
import { callVaultApi } from "../../../tools/services/vault/vault-calls";
import type { RunningCertManager } from "../../../tools/services/kubernetes/cert-manager";
import { getAnchorName } from "../../support/shared/components/anchor";
import { issued, openCertManager } from "../../support/kubernetes/cert-manager";
import { openTunnel, type Tunnel } from "../../support/kubernetes/tunnel";
import { changesOf, OPENING, skipWherePlain } from "../../support/shared/deployment";
import { requestToken } from "../../support/kubernetes/service-accounts";
import { BUILDING } from "../../support/kubernetes/kubernetes";
import {
    assertHidden,
    decodedUserData,
    failureOf,
    filesBelow,
    linesOf,
    recordedIn,
} from "../../support/shared/secrets";
import { requireProviders } from "../../support/shared/providers";
import { assertVerified } from "../../support/pki/signing";
import { VaultPlatform } from "../../support/vault/vault-platform";

const PROGRAM = resolve(__dirname, "..", "..", "..", "dist", "sdk", "cli", "snapshot", "program.js");
const stateSchema = z.object({
    resources: z.array(
        z.object({
            urn: z.string(),
            type: z.string(),
            protect: z.boolean().default(false),
            inputs: z.record(z.string(), z.unknown()).default({}),
        }),
    ),
});
const jobSchema = z.object({
    spec: z.object({
        jobTemplate: z.object({
            spec: z.object({
                template: z.object({
                    spec: z.object({
                        serviceAccountName: z.string(),
                        containers: z.tuple([
                            z.object({
                                command: z.array(z.string()),
                                env: z.array(z.object({ name: z.string(), value: z.string() })),
                                volumeMounts: z.array(z.object({ name: z.string(), mountPath: z.string() })),
                            }),
                        ]),
                        volumes: z.array(
                            z.object({
                                name: z.string(),
                                configMap: z.object({ name: z.string() }).optional(),
                            }),
                        ),
                    }),
                }),
            }),
        }),
    }),
});
const configMapSchema = z.object({ data: z.record(z.string(), z.string()) });
const gatewaySchema = z.object({
    spec: z.object({
        listeners: z.array(
            z.object({
                protocol: z.string(),
                hostname: z.string().optional(),
                tls: z.object({ certificateRefs: z.array(z.object({ name: z.string() })) }).optional(),
            }),
        ),
    }),
});
const issuerSchema = z.object({
    spec: z.object({
        vault: z.object({
            auth: z.object({
                kubernetes: z.object({ role: z.string(), serviceAccountRef: z.object({ name: z.string() }) }),
            }),
        }),
    }),
});
const GATEWAY: ObjectName = {
    apiVersion: "gateway.networking.k8s.io/v1",
    kind: "Gateway",
    name: "platform",
    namespace: "infrastructure",
};

describe("the Vault example on the real engine", function () {
    this.timeout(600_000);
    this.bail(true);
    let platform: VaultPlatform;
    let manager: RunningCertManager | undefined;
    /** By it cert-manager finds the node under the cluster's name, as by DNS. */
    let tunnel: Tunnel | undefined;

    before(async function () {
        skipWherePlain(this);
        this.timeout(OPENING + BUILDING);
        await requireProviders(this, "vault");
        platform = await VaultPlatform.open(this);
        await platform.openStack();
    });

    after(async () => {
        await manager?.end();
        await tunnel?.close();
        await (platform as VaultPlatform | undefined)?.close();
    });

    const output = (result: UpResult, name: string): unknown => result.outputs[name]?.value;
    /** Asserts that the run has exactly these warnings, which name the next steps. */
    const assertNextStep = ({ diagnostics }: RunResult, ...steps: RegExp[]): void => {
        const notes = diagnostics
            .filter(
                ({ severity, message }) => severity === "warning" || message.includes("portcullis sign csr"),
            )
            .map(({ message }) => message);
        assert.equal(notes.length, steps.length, notes.join("\n"));
        for (const step of steps) assert.match(notes.join(), step);
    };
    const resources = async () =>
        stateSchema.parse((await platform.stack.exportState()).deployment).resources;
    const read = (name: ObjectName) => platform.kubernetes.client.read(name);
    const inVault = (apiVersion: string, kind: string, name: string): Promise<unknown> =>
        read({ apiVersion, kind, name, namespace: "vault" });
    const job = async (name: string) => {
        const found = jobSchema.parse(await inVault("batch/v1", "CronJob", name));
        const { containers, volumes, serviceAccountName } = found.spec.jobTemplate.spec.template.spec;
        const [{ command, env, volumeMounts }] = containers;
        const environment = Object.fromEntries(env.map((each) => [each.name, each.value]));
        return { command, environment, volumeMounts, volumes, serviceAccountName };
    };

    /** Signs in with a token of the service account, and returns Vault's token. */
    const signIn = async (role: string, namespace: string, name: string): Promise<string> => {
        const jwt = await requestToken(platform.kubernetes, { namespace, name, audience: "vault" });
        // Vault's answer to a login has this form.
        const { auth } = (await callVaultApi(platform.server?.url ?? "", "POST", "auth/jwt-eks/login", {
            body: { role, jwt },
        })) as { auth: { client_token: string } };
        platform.secrets.push(jwt, auth.client_token);
        return auth.client_token;
    };

    it("makes the requests in the first run, and says what to sign", async () => {
        const { preview, ...result } = await platform.up();
        assert.deepEqual(preview.changes, { create: 11 });
        assertNextStep(preview, /^To be signed offline: root, intermediate, server\./);
        assert.deepEqual((await platform.stack.preview()).changes, { same: 11 });
        // As the component declares its output.
        await platform.sign(output(result, "requests") as Record<"intermediate" | "server", string>);
    });

    it("names the file that the second run lacks", async () => {
        const { message } = await failureOf(platform.stack.preview());
        assert.match(message, /administrator\.pem: The file is missing\. .*"6\. Deploy the cluster"/);
    });

    it("refuses a certificate for another key, also without a preview, and creates nothing", async () => {
        const { operator } = platform;
        const own = operator.read("vault.pem");
        operator.openssl(
            ...["req", "-newkey", "rsa:2048", "-nodes", "-keyout", "other.key", "-out", "other.csr"],
            ...[
                "-subj",
                "/CN=vault.cloud.example.org",
                "-addext",
                "subjectAltName=DNS:vault.cloud.example.org",
            ],
        );
        await platform.signBelow("server", "other.csr", "other.pem");
        platform.handIn("vault.pem", operator.read("other.pem"));
        platform.introduce();
        await assert.rejects(
            platform.stack.up(),
            /vault\.pem: The certificate is for a key that this stack does not have/,
        );
        const added = (await resources()).filter(({ type }) => type.startsWith("aws:"));
        assert.deepEqual(
            added.filter(({ urn }) => urn.includes(":VaultCluster$")),
            [],
        );
        platform.handIn("vault.pem", own);
    });

    it("starts and initialises the cluster in the second run, whose preview has no server to ask", async () => {
        const result = await platform.up();
        // Unlike that of EKS, the issuer here is an API server.
        assertNextStep(result.preview, /portcullis sign csr --tier issuer/, /issuer-discovery/);
        // As the component declares its output.
        await platform.learnShares(output(result, "shares") as readonly string[]);
        platform.operator.write("issuer.csr", String(output(result, "issuerRequest")));
        const found = (await resources()).find(({ type }) => type.endsWith("vault:VaultInitialization"));
        assert.equal(found?.inputs.serverName, "vault.cloud.example.org", "what the cluster tells of itself");
        assert.equal(found.inputs.nodes, 5);
    });

    it("saves backups from then on, by the program of this package and with what the cluster says", async () => {
        const { command, environment, volumeMounts, volumes } = await job("vault-backup-save");
        const [, path = "", ...args] = command;
        assert.deepEqual(args, ["save"]);
        const [program, folder] = [path.split("/").at(-1) ?? "", path.split("/").slice(0, -1).join("/")];
        const mount = volumeMounts.find(({ mountPath }) => mountPath === folder);
        const volume = volumes.find(({ name }) => name === mount?.name);
        const carried = configMapSchema.parse(
            await inVault("v1", "ConfigMap", volume?.configMap?.name ?? ""),
        ).data;
        assert.deepEqual(Object.keys(carried), [program]);
        assert.ok(Buffer.from(carried[program] ?? "").equals(readFileSync(PROGRAM)), "byte for byte");

        assert.equal(environment.VAULT_ADDR, "https://vault.cloud.example.org:8200");
        const authorities = configMapSchema.parse(await inVault("v1", "ConfigMap", "vault-backup-vault-ca"));
        assert.deepEqual(authorities.data, { "ca.crt": platform.tls?.authorities });
        const record = recordedIn(platform.record);
        const made = (end: string) => record.find(({ urn }) => urn.endsWith(`::vault-backup-${end}`));
        assert.equal(environment.PORTCULLIS_SNAPSHOT_BUCKET, made("bucket")?.id);
        assert.ok(environment.PORTCULLIS_SNAPSHOT_KMS_KEY_ID?.endsWith(made("key")?.id ?? "-"));
        assert.ok(environment.AWS_ROLE_ARN?.endsWith(`:role/${made("save-role")?.id ?? "-"}`));
    });

    it("has nothing at the Gateway until the issuer is signed", async () => {
        assert.equal(await read(GATEWAY), undefined);
        await platform.signBelow("issuer", "issuer.csr", "issuer.pem");
    });

    it("is complete after the third run, which waits until cert-manager has signed in", async function () {
        this.timeout(BUILDING);
        const { kubernetes } = platform;
        tunnel = await openTunnel(Number(new URL(platform.server?.url ?? "").port));
        manager = await openCertManager(this, kubernetes, join(platform.directory, "cert-manager"), {
            environment: { HTTPS_PROXY: tunnel.url },
        });
        assertNextStep((await platform.up()).preview);
    });

    it("lets the job that saves sign in with its service account", async () => {
        const { environment, serviceAccountName } = await job("vault-backup-save");
        const token = await signIn(
            environment.PORTCULLIS_SNAPSHOT_JWT_ROLE ?? "",
            "vault",
            serviceAccountName,
        );
        const canary = `${environment.PORTCULLIS_SNAPSHOT_CANARY_MOUNT ?? "portcullis-canary"}/snapshot`;
        await callVaultApi(platform.server?.url ?? "", "POST", canary, { token, body: { nonce: "1" } });
    });

    it("has cert-manager issue below the offline root for every host name of the Gateway", async () => {
        const { operator, kubernetes } = platform;
        const { listeners } = gatewaySchema.parse(await read(GATEWAY)).spec;
        const secure = listeners.filter(({ protocol }) => protocol === "HTTPS");
        assert.equal(secure.length, 2);
        for (const { hostname = "", tls } of secure) {
            const secretName = `platform-${hostname.split(".")[0] ?? ""}-tls`;
            const found = await issued(kubernetes.client, { name: secretName, namespace: "infrastructure" });
            platform.secrets.push(...linesOf(found.privateKey));
            operator.write("leaf.pem", found.leaf);
            operator.write("chain.pem", found.chain);
            assert.deepEqual(
                tls?.certificateRefs.map(({ name }) => name),
                [found.secretName],
            );
            assertVerified(
                operator,
                ["leaf", "chain", "root-ca"],
                ...["-purpose", "sslserver", "-verify_hostname", hostname],
            );
        }
        assert.throws(() => {
            const other = ["-verify_hostname", "vault.priv.cloud.example.org"];
            assertVerified(operator, ["leaf", "chain", "root-ca"], ...other);
        }, /hostname mismatch/i);
    });

    it("issues to those alone whom the role admits, and by signing alone", async () => {
        const url = platform.server?.url ?? "";
        const issuer = await read({ apiVersion: "cert-manager.io/v1", kind: "ClusterIssuer", name: "vault" });
        const { role, serviceAccountRef } = issuerSchema.parse(issuer).spec.vault.auth.kubernetes;
        const token = await signIn(role, "cert-manager", serviceAccountRef.name);
        const refused = (path: string, body: object): Promise<void> =>
            assert.rejects(callVaultApi(url, "POST", path, { token, body }), /HTTP 403/);
        await refused("pki_private_issuer/issue/server", { common_name: "harbor.priv.cloud.example.org" });
        await refused("portcullis-canary/snapshot", { nonce: "1" });
    });

    it("changes nothing when it is run again", async () => {
        assert.deepEqual(changesOf(await platform.stack.up({ outputs: false })), {});
    });

    for (const file of ["vault.pem", "issuer.pem"]) {
        it(`deletes nothing if ${file} goes missing, however often it is run`, async () => {
            const [path, away] = [join(platform.folder, file), join(platform.directory, file)];
            const before = (await resources()).map(({ urn }) => urn).sort();
            renameSync(path, away);
            for (const run of ["up", "preview"] as const) {
                const { message } = await failureOf(platform.stack[run]());
                assert.match(
                    message,
                    new RegExp(`/${file}: The certificate is missing, but the last deployment`),
                );
                assert.doesNotMatch(message, /portcullis sign|cannot be deleted/);
            }
            renameSync(away, path);
            assert.deepEqual((await resources()).map(({ urn }) => urn).sort(), before);
        });
    }

    it("told no private key, token or share on the way, and keeps them encrypted", async () => {
        const tokens = (platform.gate?.calls ?? []).flatMap(
            ({ answer }) => /"client_token":"([^"]+)"/.exec(answer)?.[1] ?? [],
        );
        assert.ok(tokens.length > 0, "somebody has signed in");
        const state = await platform.stack.exportState();
        assertHidden(
            [...platform.secrets, ...tokens],
            [
                ...platform.told,
                ["the state", JSON.stringify(state)],
                ["the user data, decoded", decodedUserData(recordedIn(platform.record))],
                ...filesBelow(join(platform.directory, "stack")),
                ["the server's log", platform.server?.log() ?? ""],
            ],
        );
    });

    it("protects what unseals the nodes, what was saved, and the ways in", async () => {
        const names = (await resources())
            .filter(({ protect }) => protect)
            .map(({ urn }) => urn.split("::").at(-1));
        for (const name of [
            "example-vault-key",
            "example-vault-group",
            "example-vault-listener",
            "vault-backup-key",
            "vault-backup-bucket",
            "example-vault-record",
            "example-vault-sign-in-access",
            ...["vault-backup", "example-vault-pki", "example-vault-authority"].map(getAnchorName),
        ])
            assert.ok(names.includes(name), `${name} is protected`);
    });
});
