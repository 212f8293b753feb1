/** Measures how fast Portcullis saves and restores snapshots of a real OpenBao, compared with the manual commands. */
import { execFile } from "node:child_process";
import { once } from "node:events";
import { createReadStream, statSync } from "node:fs";
import type { IncomingMessage } from "node:http";
import { request } from "node:https";
import { join } from "node:path";
import { finished, pipeline } from "node:stream/promises";
import { promisify } from "node:util";
import { z } from "zod";
import { awsCliIn } from "../../test/support/aws/aws-cli";
import { fill, snapshotGround } from "../../test/support/vault/snapshot/snapshot-ground";
import { snapshotProgram } from "../../test/support/vault/snapshot/snapshot-program";
import { pollUntil } from "../../tools/services/shared/poll";
import { callVaultApi } from "../../tools/services/vault/vault-calls";
import type { Benchmark } from "../figure";
import { summarizePairs, timePairs } from "../pairs";
import { requireAvailable, type Scope } from "../scope";

/** The amount of incompressible data to store. The server's database and its snapshot are about a third larger. */
const DATA_MIB = 512;

const saveOutputSchema = z.object({
    saved: z.string(),
    manifest: z.object({ id: z.string(), size: z.number() }),
});
const markerSchema = z.object({ data: z.object({ by: z.string() }) });

/** Starts OpenBao with test data, and the S3 emulator moto. `program` is Portcullis; `setup.program` is OpenBao. */
async function startFilledServer(scope: Scope) {
    const setup = requireAvailable(await snapshotGround());
    scope.onClose(() => setup.close());
    scope.progress.step(`filling a server with ${DATA_MIB} MiB`);
    await fill(setup.bao.url, setup.rootToken, DATA_MIB);
    const program = snapshotProgram(setup.directory);
    const environment = {
        ...setup.environment,
        VAULT_ADDR: setup.bao.url,
        PORTCULLIS_SNAPSHOT_S3_ENDPOINT: setup.moto.url,
    };
    const run = promisify(execFile);
    return {
        setup,
        program,
        environment,
        save: async () => {
            const { code, err, out } = await program.run(["save"], environment);
            if (code !== 0) throw new Error(err);
            return saveOutputSchema.parse(JSON.parse(out));
        },
        /** Saves a snapshot with OpenBao's own CLI, and returns the file's path. */
        saveWithCli: async () => {
            const file = join(setup.directory, "by-hand.snap");
            const env = { ...environment, VAULT_TOKEN: setup.rootToken };
            await run(setup.program.command, ["operator", "raft", "snapshot", "save", file], { env });
            return file;
        },
    };
}

export const snapshotSave: Benchmark = {
    name: "snapshot-save-openbao",
    goal: { atMost: 1.0 },
    async measure(scope) {
        const { setup, environment, save, saveWithCli } = await startFilledServer(scope);
        const aws = requireAvailable(await awsCliIn(join(setup.directory, "bin")));
        const sizes: number[] = [];
        const subject = async (): Promise<void> => {
            sizes.push((await save()).manifest.size);
        };
        const baseline = async (): Promise<void> => {
            const file = await saveWithCli();
            const s3Url = `s3://${setup.bucket}/by-hand.snap`;
            const args = ["s3", "cp", "--only-show-errors", "--endpoint-url", setup.moto.url, file, s3Url];
            await promisify(execFile)(aws.path, args, {
                env: { ...environment, PATH: process.env.PATH ?? "" },
            });
        };
        scope.progress.step("saving with Portcullis and with the CLIs, alternately");
        await baseline();
        const rounds = { atLeast: 3, atMost: 6, timeBudgetMs: 90_000 };
        const { ratio, detail } = summarizePairs(await timePairs(subject, baseline, rounds));
        const mebibytes = Math.max(...sizes) / 1024 / 1024;
        return { ratio, detail: `${detail}; an archive of ${mebibytes.toFixed(0)} MiB` };
    },
};

export const snapshotRestore: Benchmark = {
    name: "snapshot-restore-openbao",
    goal: { atMost: 1.2 },
    async measure(scope) {
        const { setup, program, environment, save, saveWithCli } = await startFilledServer(scope);
        const { rootToken: token, bao } = setup;
        const writeMarker = async (author: string): Promise<void> => {
            await callVaultApi(bao.url, "PUT", "bulk/marker", { token, body: { by: author } });
        };
        await writeMarker("portcullis");
        const { manifest } = await save();
        // The baseline detects its restore by "bulk/marker", so the two snapshots must hold different values.
        await writeMarker("baseline");
        const file = await saveWithCli();
        const subject = async (): Promise<void> => {
            const result = await program.run(["restore", manifest.id, "--confirm", "main"], {
                ...environment,
                VAULT_TOKEN: token,
            });
            if (result.code !== 0) throw new Error(result.err);
        };
        const baseline = async (): Promise<void> => {
            await postSnapshot(`${bao.url}/v1/sys/storage/raft/snapshot`, token, file);
            await pollUntil("the snapshot is restored", 120_000, async () => {
                const { data } = markerSchema.parse(
                    await callVaultApi(bao.url, "GET", "bulk/marker", { token }),
                );
                return data.by === "baseline";
            });
        };
        scope.progress.step("restoring with Portcullis and with a direct API call, alternately");
        await subject();
        await baseline();
        const rounds = { atLeast: 3, atMost: 5, timeBudgetMs: 90_000 };
        return summarizePairs(await timePairs(subject, baseline, rounds));
    },
};

/** Uploads a snapshot file directly to the restore endpoint. */
async function postSnapshot(url: string, token: string, file: string): Promise<void> {
    const upload = request(url, {
        method: "POST",
        rejectUnauthorized: false,
        headers: { "X-Vault-Token": token, "Content-Length": statSync(file).size },
    });
    const [[response]] = await Promise.all([
        once(upload, "response") as Promise<[IncomingMessage]>,
        pipeline(createReadStream(file), upload),
    ]);
    await finished(response.resume());
    if (response.statusCode !== 204) throw new Error(`HTTP ${response.statusCode}`);
}
