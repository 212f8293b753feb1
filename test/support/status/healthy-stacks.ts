/** Deploys a healthy instance of everything that `status --live` checks: on moto, OpenBao and the emulators. */
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { request as requestPlain, type IncomingMessage } from "node:http";
import { request as requestTls, type RequestOptions } from "node:https";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { promisify } from "node:util";
import * as pulumi from "@pulumi/pulumi";
import { Mount } from "@pulumi/vault/mount";
import { Provider } from "@pulumi/vault/provider";
import { SecretBackendRole } from "@pulumi/vault/ssh/secretBackendRole";
import { z } from "zod";
import { marshall } from "@aws-sdk/util-dynamodb";
import { connectHsm } from "../../../provider/cloudhsm/connect";
import { quorumPolicy } from "../../../provider/cloudhsm/quorum-policy";
import { Declarations } from "../../../provider/engine/declarations";
import { toExportedState, type ExportedResource } from "../../../provider/engine/state/exported-state";
import { computeSshFingerprint } from "../../../provider/ssh/public-key";
import { AccountMfa } from "../../../sdk";
import { FederatedCredentials, SshCertificates, SshKeyRotation } from "../../../sdk/aws";
import { HsmCluster } from "../../../sdk/cloudhsm";
import { VaultBackup } from "../../../sdk/kubernetes";
import { VaultAccess, VaultCluster, VaultPki } from "../../../sdk/vault";
import { startMoto, type Moto } from "../../../tools/services/aws/moto";
import { createInstance } from "../../../tools/services/aws/moto-calls";
import { generateKeyPair } from "../../../workloads/ssh/login/key-pair";
import { declareGroup, declareRole } from "../aws/lives/account";
import { metadataOf } from "../aws/sign-in/saml-metadata";
import { hsmCluster, PASSWORD } from "../cloudhsm/hsm-cluster";
import { CLUSTER_ID } from "../cloudhsm/hsm-world";
import { certificatesOf, EC } from "../outscale/account-program";
import { currentAuthority } from "../pki/certificates";
import { openDeployment } from "../shared/deployment";
import { clusterArgs, tlsFiles } from "../vault/cluster/cluster-arguments";
import { readVaultPolicy } from "../vault/deployer-token";
import { backup, DRILL } from "../vault/snapshot/backup-arguments";
import { createSigningKey, startIssuer } from "../vault/vault-access-program";
import { VaultApi } from "../vault/vault-api";
import { signedIn } from "../vault/vault-root";
import type { VaultScene } from "../vault/vault-scene";
import { openVaultStack } from "../vault/vault-stack";
import type { Answer } from "./failures";
import { toResource } from "./live-vault";
import { connectToMoto, deployToMoto, putSnapshot } from "./moto-stack";
import type { Upstream } from "./replay";

/** A service with its resources. `defer` gets what ends it. */
interface Service {
    readonly resources: readonly ExportedResource[];
    readonly upstream: Upstream;
}
type Defer = (end: () => unknown) => void;

function forward(url: string, tls: RequestOptions = {}): Upstream {
    const send = url.startsWith("https:") ? requestTls : requestPlain;
    return async (_call, { method, url: path, headers }, body): Promise<Answer> => {
        const answer = await new Promise<IncomingMessage>((resolve, reject) => {
            send(url, { method, path, headers, agent: false, ...tls }, resolve)
                .on("error", reject)
                .end(body);
        });
        const { connection, "transfer-encoding": encoding, ...kept } = answer.headers;
        return { status: answer.statusCode ?? 502, headers: kept, body: await buffer(answer) };
    };
}

export async function deployOnAws(program: Moto, defer: Defer): Promise<Service> {
    const moto = await startMoto(program, { checksResourceArns: true });
    defer(() => moto.end("SIGKILL"));
    const call = connectToMoto(program, moto.url);
    const [tls, signer] = [await tlsFiles(), await currentAuthority("Identity provider")];
    const resources = await deployToMoto(() => {
        const Statement = [{ Effect: "Allow", Action: "s3:GetObject", Resource: "*" }];
        const rights = {
            managedPolicies: { work: "arn:aws:iam::123456789012:policy/work" },
            inlinePolicies: { read: JSON.stringify({ Version: "2012-10-17", Statement }) },
        };
        new FederatedCredentials("saml", { saml: { metadata: metadataOf([signer]) }, roles: { staff: {} } });
        new FederatedCredentials("oidc", {
            oidc: { issuer: "https://login.example.org", clientIds: ["aws"] },
            roles: { reader: { ...rights, subjects: ["alice"] } },
        });
        new VaultCluster("vault", clusterArgs(tls));
        new HsmCluster("hsm", {
            subnetIds: ["subnet-0123456789abcdef0", "subnet-0123456789abcdef1"],
            clientSecurityGroupIds: { runner: declareGroup("runner").id },
        });
        const [master, address] = [declareRole("master").name, "public"] as const;
        new SshKeyRotation("keys", {
            user: "ec2-user",
            schedule: "rate(30 days)",
            address,
            readers: { master },
        });
        new SshCertificates("certificates", {
            authorities: ["2026"],
            principals: ["ec2-user"],
            address,
            callers: { master },
        });
        new VaultBackup(
            "backup",
            backup(tls.authorities, {
                clusterName: "main",
                drill: DRILL,
                copyTo: { region: "eu-central-1" },
            }),
        );
    }, call);
    const output = (prefix: string, name: string): string =>
        z.string().parse(resources.find((each) => each.name.startsWith(prefix))?.outputs[name]);

    const at = new Date();
    for (const bucket of ["example-vault-backup", "example-vault-backup-copy"]) {
        const { id } = await putSnapshot(call, bucket, resources, at);
        const Body = JSON.stringify({ version: 1, snapshot: id, at, result: "passed" });
        await call("s3", "put_object", { Bucket: bucket, Key: `main/${id}.snap.drill.json`, Body });
    }

    const SecretId = output("keys-secret", "arn");
    await call("secretsmanager", "put_secret_value", { SecretId, SecretString: "not read" });
    const { VersionId: versionId } = z.object({ VersionId: z.string() }).parse(
        await call("secretsmanager", "rotate_secret", {
            SecretId,
            RotationRules: { AutomaticallyAfterDays: 30 },
        }),
    );
    const [authority] = z
        .object({ authorities: z.tuple([z.string()]) })
        .parse(JSON.parse(output("certificates-settled", "input"))).authorities;
    // The second worker has lost its tag, so the probe asks EC2 for it by its id.
    const workers = [
        await createInstance(moto.url, { address: "172.31.0.10", tags: { worker: "yes" } }),
        await createInstance(moto.url, { address: "172.31.0.11", tags: { worker: "no" } }),
    ];
    const current = { keys: (await generateKeyPair("ed25519")).publicKey, certificates: authority };
    for (const [component, publicKey] of Object.entries(current)) {
        const [key, since] = [computeSshFingerprint(publicKey), new Date().toISOString()];
        const records = [
            { id: "fleet", tag: { key: "worker", value: "yes" }, document: "keys" },
            { id: key, publicKey, versionId, since, currentSince: since },
            ...workers.map((id) => ({ id, status: "ready", since, seen: { [key]: since } })),
        ];
        const TableName = output(`${component}-workers`, "name");
        for (const record of records)
            await call("dynamodb", "put_item", {
                TableName,
                Item: marshall(record, { removeUndefinedValues: true }),
            });
    }
    return { resources, upstream: forward(moto.url) };
}

/** Each token has only the component's policy from examples/permissions. */
export async function deployOnVault(scene: VaultScene, defer: Defer) {
    const { url: address } = (await scene.emptyNode()).server;
    const state = await scene.initialised(address, { nodes: 1 });
    const token = await signedIn(address, scene.authority, scene.alice, "administrator-alice");
    const key = createSigningKey("ec");
    const { server, trust } = await startIssuer(key.keySet);
    defer(() => server.close());
    const stack = await openVaultStack(() => {
        const caCertFile = scene.authority.certificate;
        const provider = new Provider("vault", { address, caCertFile, token: pulumi.secret(token) });
        const subject = { commonName: "Issuer", organization: "Example", country: "FR" };
        const certManager = { boundCidrs: ["10.0.0.0/16"] };
        const opts = { providers: [provider] };
        new VaultPki("pki", { address, ...subject, domains: ["apps.example.org"], certManager }, opts);
        const shop = { namespace: "shop", serviceAccount: "api", policies: ["default"] };
        const access = {
            address,
            oidc: { ...trust, clientId: "vault", clientSecret: pulumi.secret("not checked") },
            groups: { platform: { name: "/platform", administrators: true } },
            workloads: {
                apps: { issuer: "https://apps.example.org", publicKeys: [key.pem], roles: { shop } },
            },
        };
        new VaultAccess("access", access, opts);
        // What SshCertificates declares with `vault`. Its other resources are on moto.
        const { path: backend } = new Mount(
            "ssh-mount",
            { path: "ssh-cluster/2026", type: "ssh" },
            { provider },
        );
        const role = {
            backend,
            name: "sign",
            keyType: "ca",
            allowUserCertificates: true,
            allowedUsers: "ec2-user",
        };
        new SecretBackendRole("ssh-role", role, { provider });
        return Promise.resolve({});
    }, scene);
    await stack.up({ outputs: false });
    const admin = new VaultApi(address, token);
    const tokens: Record<string, string> = {};
    for (const name of ["vault-pki", "vault-access", "ssh-certificates"]) {
        await admin.ok("PUT", `sys/policies/acl/${name}`, { policy: readVaultPolicy(name) });
        const created = await admin.call("POST", "auth/token/create-orphan", { policies: [name] });
        tokens[name] = created.token ?? assert.fail(created.errors.join());
    }
    const { certificatePem: cert, privateKeyPem } = scene.alice;
    const send = forward(address, { ca: scene.authority.certificatePem, cert, key: privateKeyPem });
    // All probes get the first one's token, so it must stay valid.
    const upstream: Upstream = (call, ...rest) =>
        call.name.endsWith("revoke-self") ? Promise.resolve({ status: 204, body: "" }) : send(call, ...rest);
    const { resources } = toExportedState(await stack.exportState(), "the state");
    return { resources, initialization: toResource(state), tokens, upstream };
}

export async function deployOnOutscale(defer: Defer) {
    const accessKey = "OWNKEY00000000000000";
    const program = () => {
        const { certificates } = new AccountMfa("account", {
            authority: EC,
            clients: { operator: EC },
            accessKeys: { ci: { lifetime: "60d" } },
            trustedSession: { maxAccessKeyExpiration: "90d", expire: { [accessKey]: "60d" } },
        });
        return Promise.resolve({ certificates });
    };
    const deployment = await openDeployment({ program, account: { accessKey } });
    defer(() => deployment.close());
    const { stack, emulator } = deployment;
    const { certificatePem: cert, privateKeyPem: key } = certificatesOf(await stack.up()).operator ?? {};
    return {
        resources: toExportedState(await stack.exportState(), "the state").resources,
        upstream: forward(emulator.endpoint, { ca: readFileSync(emulator.caFile), cert, key }),
        environment: { OSC_ACCESS_KEY: emulator.accessKey, OSC_SECRET_KEY: emulator.secretKey },
    };
}

export async function deployOnHsms(defer: Defer) {
    const { folder, command, approvers: keys, remove } = hsmCluster({ admins: ["admin", "alice", "bob"] });
    defer(remove);
    const writeSettings = (settings: object) => {
        writeFileSync(join(folder, "settings.json"), JSON.stringify(settings), { mode: 0o600 });
        return { PORTCULLIS_CLOUDHSM: join(folder, "settings.json") };
    };
    const approvers = Object.entries(keys).map(([username, { publicKey }]) => ({
        username,
        quorumKey: publicKey,
    }));
    const client = connectHsm(
        () => undefined,
        writeSettings({ command, username: "admin", password: PASSWORD }),
    );
    const { state } = await quorumPolicy.create(
        { cluster: CLUSTER_ID, approvers, approvals: { user: 2, quorum: 2 } },
        { client, now: () => new Date(), declared: new Declarations(), sleep: () => Promise.resolve() },
    );
    const upstream: Upstream = async ({ name }) => ({
        status: 200,
        body: (await promisify(execFile)(command, name.split(" "))).stdout,
    });
    const type = "portcullis:cloudhsm:QuorumPolicy";
    return {
        resources: [{ urn: "", type, name: "quorum", outputs: { ...state }, isPendingDelete: false }],
        upstream,
        /** Returns the settings of a CLI that asks `url` for the answer to each command, and exits if it gets none. */
        relayTo(url: string) {
            const relay = `curl -q -s --noproxy '*' --data-binary "$line" ${url}/cloudhsm`;
            const script = `while printf '\\naws-cloudhsm > ' && read -r line && [ "$line" != quit ]; do ${relay} || exit; done`;
            writeFileSync(join(folder, "relay"), `#!/bin/sh\n${script}\n`, { mode: 0o700 });
            return writeSettings({ command: join(folder, "relay") });
        },
    };
}
