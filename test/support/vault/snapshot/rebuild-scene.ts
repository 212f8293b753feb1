/** A cluster that VaultInitialization has set up on a running group, with a secret and a snapshot of it in two regions. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { z } from "zod";
import { listAuditDevices } from "../../../../components/vault/vault-cluster/node/server-config";
import { vaultInitialization } from "../../../../provider/vault/initialization/initialization";
import { MotoProxy } from "../../../../tools/services/aws/mock/moto-proxy";
import { startMoto, type Moto } from "../../../../tools/services/aws/moto";
import { createReplicatedKey, CREDENTIALS, REGION } from "../../../../tools/services/aws/moto-calls";
import { createOpensslAuthority } from "../../../../tools/services/pki/openssl-authority";
import { pollUntil } from "../../../../tools/services/shared/poll";
import type { VaultProgram } from "../../../../tools/services/vault/programs";
import { callVaultApi } from "../../../../tools/services/vault/vault-calls";
import { createClusterTls } from "../../../../tools/services/vault/vault-tls";
import { makePgpHolders } from "../../pki/pgp-holders";
import { commandsIn, shellBlocks } from "../../shared/pages";
import { runPortcullis, startPortcullis } from "../../shared/portcullis";
import { checkedInputs, contextOf } from "../initialization-context";
import { GROUP, startGroup, type RunningGroup } from "./running-group";
import { createBucket } from "./s3-calls";
import { prepareRole } from "./snapshot-role";

export const SECOND_REGION = "eu-central-1";
const RUN_LIMIT_MS = 300_000;
const BUCKET = "example-vault-backup";

export type RebuildScene = Awaited<ReturnType<typeof setRebuildScene>>;

/** Returns the arguments of a `portcullis` command below a heading of the recovery page, confirmed. */
export function readPageCommand(heading: string, index: number): readonly string[] {
    const commands = shellBlocks("docs/emergency/lost.md", heading).flatMap(commandsIn);
    const command = commands.filter((each) => each.startsWith("portcullis snapshot "))[index];
    assert.ok(command);
    return [...command.split(" ").slice(1), "--confirm", GROUP];
}

export async function setRebuildScene(program: VaultProgram, motoProgram: Moto, nodes: 1 | 3) {
    const directory = mkdtempSync(join(tmpdir(), "rebuild-"));
    const moto = await startMoto(motoProgram, { checksResourceArns: true });
    const proxy = new MotoProxy(moto.url);
    const groups: RunningGroup[] = [];
    const pgp = await makePgpHolders(3);
    const close = async (): Promise<void> => {
        await Promise.allSettled(groups.map((group) => group.close()));
        proxy.close();
        pgp.close();
        await moto.end("SIGKILL");
        rmSync(directory, { recursive: true, force: true });
    };
    try {
        const url = await proxy.listen("127.0.0.1");
        const keys = await createReplicatedKey(moto.url, SECOND_REGION);
        const tls = createClusterTls(join(directory, "tls"), "vault.cluster.test");
        const administrator = createOpensslAuthority(join(directory, "people")).client("alice");
        const addGroup = async (keyArn: string): Promise<RunningGroup> => {
            const group = await startGroup({
                program,
                directory,
                tls,
                motoUrl: moto.url,
                proxy,
                url,
                keyArn,
                nodes,
            });
            groups.push(group);
            return group;
        };
        const target = { serverName: tls.serverName, caCertificatePem: tls.authorities };
        /** The inputs of VaultInitialization. */
        const declare = ({ address }: RunningGroup, more: object = {}) =>
            checkedInputs({
                ...target,
                address,
                owner: "vault/prod example-vault",
                product: program.product,
                nodes,
                pgpKeys: pgp.holders.map(({ publicKey }) => publicKey),
                administrators: [{ name: "alice", certificatePem: administrator.certificatePem }],
                ...(program.product === "vault" && {
                    auditDevices: listAuditDevices({ audit: join(directory, "audit", "audit.log") }),
                }),
                ...more,
            });
        const context = contextOf(administrator);
        const signIn = async ({ address }: RunningGroup): Promise<string> => {
            const server = context.client.open({ ...target, address });
            const schema = z.object({ auth: z.object({ client_token: z.string() }) });
            const { data } = await server
                .call("POST", "auth/cert/login", schema, { body: {} })
                .finally(() => {
                    server.close();
                });
            return data.auth.client_token;
        };
        /** Calls Vault as the administrator. */
        const call = async (group: RunningGroup, method: string, path: string, body?: object) =>
            callVaultApi(group.address, method, path, { token: await signIn(group), body });
        const optionsFor = (group: RunningGroup, environment: Readonly<Record<string, string>> = {}) => ({
            directory,
            detached: true,
            environment: {
                ...CREDENTIALS,
                AWS_ENDPOINT_URL: url,
                AWS_EC2_METADATA_DISABLED: "true",
                PORTCULLIS_SNAPSHOT_S3_ENDPOINT: url,
                VAULT_ADDR: group.address,
                VAULT_CACERT: tls.paths.authorities,
                VAULT_TLS_SERVER_NAME: tls.serverName,
                VAULT_CLIENT_CERT: administrator.certificate,
                VAULT_CLIENT_KEY: administrator.privateKey,
                ...environment,
            },
        });
        const start = (
            group: RunningGroup,
            args: readonly string[],
            environment?: Record<string, string>,
        ) => {
            const started = startPortcullis(args, optionsFor(group, environment));
            // The command would wait for 40 minutes. A test fails sooner, with what the command has printed.
            setTimeout(() => started.child.kill(), RUN_LIMIT_MS).unref();
            return started;
        };

        const first = await addGroup(keys.primary);
        const { state } = await vaultInitialization.create(declare(first), context);
        await pollUntil("all nodes have joined", 120_000, async () =>
            (await Promise.all(first.nodes().map((node) => node.health()))).every((status) =>
                [200, 429].includes(status),
            ),
        );
        await call(first, "PUT", "sys/mounts/notes", { type: "kv" });
        await call(first, "PUT", "notes/before", { text: "kept" });
        const role = await prepareRole(directory, first.address, await signIn(first));
        for (const [bucket, region] of [
            [BUCKET, REGION],
            [`${BUCKET}-copy`, SECOND_REGION],
        ] as const) {
            await createBucket(moto.url, bucket, region);
            const save = [
                "snapshot",
                "save",
                "--bucket",
                bucket,
                "--cluster",
                "vault-backup",
                "--region",
                region,
            ];
            const saved = await runPortcullis(
                [...save, "--role-id-file", role.roleIdFile, "--secret-id-file", role.secretIdFile],
                optionsFor(first),
            );
            assert.equal(saved.code, 0, saved.err);
        }
        await call(first, "PUT", "notes/after", { text: "lost" });
        return {
            directory,
            motoUrl: moto.url,
            proxy,
            keys,
            pgp,
            first,
            state,
            context,
            addGroup,
            declare,
            call,
            signIn,
            role,
            close,
            listNotes: async (group: RunningGroup) =>
                z
                    .object({ data: z.object({ keys: z.array(z.string()) }) })
                    .parse(await call(group, "GET", "notes?list=true")).data.keys,
            start,
            async run(group: RunningGroup, args: readonly string[], environment?: Record<string, string>) {
                const { child, printed } = start(group, args, environment);
                await once(child, "close");
                return { code: child.exitCode, ...printed };
            },
            /** Lists the calls to AWS that change something, from this position in the proxy's log. */
            listChanges: (from: number) =>
                proxy.calls
                    .slice(from)
                    .flatMap(({ action }) =>
                        /^(Describe|GET|HEAD|Encrypt|Decrypt)/.test(action) ? [] : [action],
                    ),
        };
    } catch (error) {
        await close();
        throw error;
    }
}
