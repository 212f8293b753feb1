/** Provides the plugins, servers and files that the stacks of a release's `gates.ts` need. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { OutputMap } from "@pulumi/pulumi/automation";
import { z } from "zod";
import type { Plugins } from "../../../../tools/pulumi/plugins";
import { findTerraformProvider } from "../../../../tools/pulumi/plugins/programs";
import { pollUntil } from "../../../../tools/services/shared/poll";
import { findOpenBao } from "../../../../tools/services/vault/programs";
import { startSingleNode } from "../../../../tools/services/vault/single-node";
import {
    callVaultApi,
    initialiseVault,
    sendVaultRequest,
} from "../../../../tools/services/vault/vault-calls";
import { certified, makeTiers } from "../../pki/tiers";
import { HOLDER_FILES, writeFiles } from "../../vault/production-files";
import { createSigningKey, startIssuer } from "../../vault/vault-access-program";
import { VaultScene } from "../../vault/vault-scene";
import type { Missing } from "../skip";
import { RECORDED_NODE, type Placeholders } from "./stack-record";

export interface GateFolders {
    /** The stack's folder in test/fixtures. */
    readonly folder: string;
    /** A temporary folder. */
    readonly directory: string;
    /** The folder from which the program reads its files. */
    readonly home: string;
    /** Registers what stops a server. */
    readonly onClose: (close: () => unknown) => void;
}

interface Prepared {
    readonly environment?: Readonly<Record<string, string>>;
    /** Addresses that only the recording needs. Opening a stack leaves their placeholders, which do not resolve. */
    readonly placeholders?: Placeholders;
    readonly afterUp?: (outputs: OutputMap, index: number) => Promise<void>;
}

export interface GateServers {
    readonly plugins: Plugins;
    readonly placeholders: Placeholders;
    readonly environment?: Readonly<Record<string, string>>;
    /** Writes the program's files, for a recording. */
    readonly prepare: () => Promise<Prepared>;
    readonly save?: () => Promise<void>;
    /** Call it once the recorded files are in the home directory. */
    readonly restore?: () => Promise<void>;
}

const EXISTING_FILE = "aws-objects.json";
const GITLAB_ARN = "arn:aws:iam::123456789012:oidc-provider/gitlab.com";

/** Lists what the program adopts, by id. */
function listExistingObjects(): Record<string, object> {
    const statement = {
        Effect: "Allow",
        Principal: { Federated: GITLAB_ARN },
        Action: "sts:AssumeRoleWithWebIdentity",
        Condition: {
            StringEquals: {
                "gitlab.com:aud": "https://gitlab.com",
                "gitlab.com:sub": "project_path:example/infra:ref_type:branch:ref:main",
            },
        },
    };
    const describeRole = (name: string) => ({
        name,
        arn: `arn:aws:iam::123456789012:role/${name}`,
        path: "/",
        maxSessionDuration: 3600,
        assumeRolePolicy: JSON.stringify({ Version: "2012-10-17", Statement: [statement] }),
    });
    return {
        [GITLAB_ARN]: { arn: GITLAB_ARN, url: "https://gitlab.com", clientIdLists: ["https://gitlab.com"] },
        builder: describeRole("builder"),
        publisher: describeRole("publisher"),
    };
}

/** The stand-in for AWS keeps nothing but the stack's state. */
function startAws({ home }: GateFolders): Promise<GateServers> {
    return Promise.resolve({
        plugins: { standIns: ["aws"] },
        placeholders: [],
        environment: { PORTCULLIS_AWS_EXISTING: join(home, EXISTING_FILE) },
        async prepare() {
            const { root, intermediate, server } = await makeTiers();
            writeFiles(home, {
                "root.pem": root.pem,
                "intermediate.pem": intermediate.pem,
                "vault.pem": server.pem,
                "vault.key": server.key,
                [EXISTING_FILE]: JSON.stringify(listExistingObjects()),
            });
            return {};
        },
    });
}

/** Starts an OpenBao, whose data is recorded as a snapshot. Pulumi's own plugin is never used: it stores other state. */
async function startVault(folders: GateFolders): Promise<GateServers | Missing> {
    const [program, provider] = [await findOpenBao(), await findTerraformProvider("vault")];
    if ("missing" in program) return program;
    if ("why" in provider) return { missing: `The vault provider cannot be installed: ${provider.why}.` };
    const directory = join(folders.directory, "server");
    mkdirSync(directory);
    // A snapshot only opens with the seal key of the server that took it.
    writeFileSync(join(directory, "seal.key"), Buffer.alloc(32, "opens-nothing"));
    const server = await startSingleNode({ program, directory });
    folders.onClose(() => server.end("SIGKILL"));
    const { token } = await initialiseVault(server.url);
    const file = join(folders.folder, "vault.snap");
    const snapshots = `${server.url}/v1/sys/storage/raft/snapshot`;
    return {
        plugins: { standIns: [], bridged: { vault: provider.path } },
        placeholders: [[server.url, "http://vault.invalid"]],
        prepare() {
            writeFiles(folders.home, { "vault-address": server.url, "vault-token": token });
            return prepareVault(folders, server.url);
        },
        async save() {
            const { status, bytes } = await sendVaultRequest(snapshots, "GET", { token });
            if (status !== 200) throw new Error(`The snapshot failed with HTTP ${status}.`);
            writeFileSync(file, bytes);
        },
        async restore() {
            const request = { method: "POST", headers: { "X-Vault-Token": token }, body: readFileSync(file) };
            const response = await fetch(`${snapshots}-force`, request);
            if (!response.ok) throw new Error(`The snapshot was refused: ${await response.text()}`);
            const recorded = { token: readFileSync(join(folders.home, "vault-token"), "utf8") };
            await pollUntil(
                "the snapshot is restored",
                60_000,
                async () =>
                    (await sendVaultRequest(`${server.url}/v1/sys/auth`, "GET", recorded)).status === 200,
            );
        },
    };
}

const appRoleSchema = z.object({ roleId: z.string(), wrappingToken: z.string() });
const unwrappedSchema = z.object({ data: z.object({ secret_id: z.string() }) });

/**
 * Starts an identity provider for VaultAccess and an empty node for VaultInitialization. After the first deployment, it
 * signs VaultPki's issuer. After each, it unwraps the new secret id, and saves the body of a sign-in with it.
 */
async function prepareVault({ home, onClose }: GateFolders, url: string): Promise<Prepared> {
    const scene = await VaultScene.set(0);
    if ("missing" in scene) throw new Error(scene.missing);
    onClose(() => scene.close());
    const node = (await scene.emptyNode()).server;
    const key = createSigningKey();
    const { server, trust } = await startIssuer(key.keySet);
    onClose(() => server.close());
    const { root, intermediate } = await makeTiers();
    writeFiles(home, {
        ...HOLDER_FILES,
        "node-address": node.url,
        "node-ca.pem": scene.authority.certificatePem,
        "administrator.pem": scene.alice.certificatePem,
        "stranger.pem": scene.bob.certificatePem,
        "issuer-address": trust.issuer,
        "issuer-ca.pem": trust.caBundle,
        "cluster.pub": key.pem,
        "root.pem": root.pem,
        "intermediate.pem": intermediate.pem,
        "issuer.pem": "",
    });
    return {
        environment: { VAULT_CLIENT_CERT: scene.alice.certificate, VAULT_CLIENT_KEY: scene.alice.privateKey },
        // The identity provider's address stays, because the state has it in a secret. Only a sign-in would call it.
        placeholders: [[node.url, RECORDED_NODE]],
        async afterUp({ request, certManager }, index) {
            const { roleId, wrappingToken: token } = appRoleSchema.parse(certManager?.value);
            const { data } = unwrappedSchema.parse(
                await callVaultApi(url, "POST", "sys/wrapping/unwrap", { token }),
            );
            writeFiles(home, { [`sign-in-${index + 1}.json`]: JSON.stringify({ role_id: roleId, ...data }) });
            if (index > 0) return;
            writeFiles(home, {
                "issuer.pem": await certified("issuer", String(request?.value), intermediate),
            });
        },
    };
}

export const GATE_SERVERS = { aws: startAws, vault: startVault };
