/** Two real clusters save to one folder for 40 nights, as two stacks of VaultBackup would, and one's job breaks. */
import assert from "node:assert/strict";
import { mkdirSync } from "node:fs";
import { join, resolve } from "node:path";
import { after, before, describe, it } from "mocha";
import { z } from "zod";
import { openS3 } from "../../../../provider/shared/bucket/s3";
import type { ObjectStore } from "../../../../provider/shared/bucket/store";
import { CREDENTIALS, REGION } from "../../../../tools/services/aws/moto-calls";
import { findOpenBao, findVault } from "../../../../tools/services/vault/programs";
import { renderKmsSeal } from "../../../../tools/services/vault/seals";
import { startSingleNode } from "../../../../tools/services/vault/single-node";
import { callVaultApi, initialiseVault } from "../../../../tools/services/vault/vault-calls";
import { pruneSnapshots } from "../../../../workloads/vault/snapshot-jobs/prune";
import { withEnvironment } from "../../../support/shared/environment";
import { foundOrSkip } from "../../../support/shared/skip";
import { createBucket } from "../../../support/vault/snapshot/s3-calls";
import { snapshotGround, type SnapshotGround } from "../../../support/vault/snapshot/snapshot-ground";
import { snapshotProgram } from "../../../support/vault/snapshot/snapshot-program";
import { prepareRole, type AppRole } from "../../../support/vault/snapshot/snapshot-role";

const NIGHTS = 40;
/** Production's job saves for the last time in this night. */
const LAST_NIGHT = 5;
const KEEP_LAST = 30;
const DAY_MS = 86_400_000;
const LOCATION = { prefix: "vault/", cluster: "main" };
const listSchema = z.object({ good: z.array(z.object({ id: z.string() })) });
const savedSchema = z.object({ manifest: z.object({ id: z.string(), clusterId: z.string() }) });
type Saved = z.output<typeof savedSchema>["manifest"];

interface Server {
    readonly name: string;
    readonly url: string;
    readonly token: string;
    readonly role: AppRole;
}

for (const [product, find] of Object.entries({ OpenBao: findOpenBao, Vault: findVault })) {
    describe(`two clusters of ${product} in one folder`, function () {
        this.timeout(300_000);
        let ground: SnapshotGround;
        let production: Server;
        let staging: Server;
        let store: ObjectStore;
        const ends: (() => unknown)[] = [];
        const saved = { production: new Array<Saved>(), staging: new Array<Saved>() };

        async function startServer(name: string): Promise<Server> {
            const directory = join(ground.directory, name);
            mkdirSync(directory);
            const node = await startSingleNode({
                program: ground.program,
                directory,
                seal: renderKmsSeal(ground.moto, ground.sealKeyArn ?? ""),
                environment: { ...CREDENTIALS, AWS_EC2_METADATA_DISABLED: "true" },
            });
            ends.push(() => node.end("SIGKILL"));
            const { token } = await initialiseVault(node.url);
            await callVaultApi(node.url, "PUT", "sys/mounts/data", { token, body: { type: "kv" } });
            return { name, url: node.url, token, role: await prepareRole(directory, node.url, token) };
        }

        const write = ({ url, token }: Server, value: string) =>
            callVaultApi(url, "PUT", "data/secret", { token, body: { value } });
        const read = async ({ url, token }: Server) =>
            z
                .object({ data: z.object({ value: z.string() }) })
                .parse(await callVaultApi(url, "GET", "data/secret", { token })).data.value;

        const run = (line: string, server?: Server, environment: Readonly<Record<string, string>> = {}) =>
            snapshotProgram(ground.directory).run(line.split(" "), {
                ...ground.environment,
                VAULT_ADDR: server?.url,
                VAULT_TOKEN: server?.token,
                PORTCULLIS_SNAPSHOT_ROLE_ID_FILE: server?.role.roleIdFile,
                PORTCULLIS_SNAPSHOT_SECRET_ID_FILE: server?.role.secretIdFile,
                ...environment,
            });

        async function save(server: Server, night = NIGHTS): Promise<Saved> {
            const { code, out, err } = await run(`save --saved-by ${server.name}`, server, {
                NODE_OPTIONS: `--require ${JSON.stringify(resolve("test/support/shared/other-time.cjs"))}`,
                PORTCULLIS_TEST_OFFSET: String((night - NIGHTS) * DAY_MS),
            });
            assert.equal(code, 0, err);
            return savedSchema.parse(JSON.parse(out)).manifest;
        }

        const listIds = async (line = "list") =>
            listSchema
                .parse(JSON.parse((await run(line)).out))
                .good.map(({ id }) => id)
                .sort();
        const listExpected = () =>
            [...saved.production, ...saved.staging.slice(-KEEP_LAST)].map(({ id }) => id).sort();

        before(async function () {
            const program = foundOrSkip(this, await find());
            ground = foundOrSkip(this, await snapshotGround({ program, kms: true }));
            ends.push(ground.close);
            [production, staging] = await Promise.all([startServer("production"), startServer("staging")]);
            await withEnvironment({ ...CREDENTIALS, AWS_EC2_METADATA_DISABLED: "true" }, async () => {
                store = await openS3({
                    bucket: ground.bucket,
                    region: REGION,
                    endpoint: ground.moto.url,
                });
                ends.push(() => {
                    store.close();
                });
                for (let night = 1; night <= NIGHTS; night += 1) {
                    await write(production, `production ${night}`);
                    if (night <= LAST_NIGHT) saved.production.push(await save(production, night));
                    await write(staging, `staging ${night}`);
                    saved.staging.push(await save(staging, night));
                    await pruneSnapshots(store, { ...LOCATION, savedBy: staging.name }, KEEP_LAST);
                }
            });
        });
        after(async () => {
            for (const end of ends.reverse()) await end();
        });

        it("keeps all of production's snapshots and thirty of staging's, in the copy too", async () => {
            assert.deepEqual(await listIds(), listExpected());
            await createBucket(ground.moto.url, "copies");
            const copied = await run("copy --to-bucket copies");
            assert.equal(copied.code, 0, copied.err);
            assert.deepEqual(await listIds("list --bucket copies"), listExpected());
        });

        it("names each cluster's latest snapshot instead of choosing one", async () => {
            const choices = new RegExp(`${saved.staging.at(-1)?.id} of .*${saved.production.at(-1)?.id} of `);
            for (const line of ["verify", "restore latest --confirm main"]) {
                const { code, err } = await run(line, production);
                assert.equal(code, 1);
                assert.match(err, choices);
            }
            assert.equal(await read(production), `production ${NIGHTS}`);
            const { out } = await run("verify --saved-by production");
            assert.equal(savedSchema.parse(JSON.parse(out)).manifest.id, saved.production.at(-1)?.id);
        });

        it("restores both", async () => {
            for (const [name, server, night] of [
                ["production", production, LAST_NIGHT],
                ["staging", staging, NIGHTS],
            ] as const) {
                await write(server, "overwritten");
                const { code, err } = await run(`restore ${saved[name].at(-1)?.id} --confirm main`, server);
                assert.equal(code, 0, err);
                assert.equal(await read(server), `${name} ${night}`);
            }
        });

        it("keeps production's snapshots from a server that was restored from one, and so has its id", async () => {
            const original = saved.production.at(-1);
            const restored = await run(`restore ${original?.id} --confirm main`, staging);
            assert.equal(restored.code, 0, restored.err);
            const clone = await save({ ...staging, role: production.role });
            assert.equal(clone.clusterId, original?.clusterId);
            assert.match((await run("prune --keep-last 1 --saved-by staging")).out, /"deleted":\[\]/);
            const { code, err } = await run("prune --keep-last 1");
            assert.equal(code, 1);
            assert.match(err, /Nothing is pruned.*--saved-by/);
        });

        it("notices that the two save by turns without a name, and prunes once they have one", async () => {
            const clone = { ...staging, role: production.role };
            const inOwnFolder = (line: string, server?: Server) => run(`${line} --prefix unnamed/`, server);
            for (const server of [production, clone, production]) await inOwnFolder("save", server);
            for (const line of ["prune --keep-last 1", "restore latest --confirm main"]) {
                const { code, err } = await inOwnFolder(line, production);
                assert.equal(code, 1);
                assert.match(err, /Two servers with one id/);
            }
            const ids = await listIds("list --prefix unnamed/");
            await inOwnFolder("save --saved-by staging", clone);
            const { code, err } = await inOwnFolder("prune --keep-last 1 --saved-by staging");
            assert.equal(code, 0, err);
            assert.deepEqual((await listIds("list --prefix unnamed/")).slice(0, 3), ids);
        });
    });
}
