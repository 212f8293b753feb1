/** Starts servers as the Helm charts do, with a Shamir seal and without TLS, and SeaweedFS for their snapshots. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before } from "mocha";
import { z } from "zod";
import { pollUntil } from "../../../../tools/services/shared/poll";
import type { RunningServer } from "../../../../tools/services/shared/server";
import { findSeaweedFs, startSeaweedFs, type SeaweedFs } from "../../../../tools/services/vault/seaweedfs";
import { startSingleNode, type SingleNodeOptions } from "../../../../tools/services/vault/single-node";
import { callVaultApi, getHealthStatus } from "../../../../tools/services/vault/vault-calls";
import { foundOrSkip } from "../../shared/skip";
import { snapshotProgram, type SnapshotRun } from "./snapshot-program";
import { prepareRole } from "./snapshot-role";

type Environment = Readonly<Record<string, string>>;
type NodeOptions = Omit<SingleNodeOptions, "directory">;
const initSchema = z.object({ root_token: z.string(), keys: z.tuple([z.string()]) });

export interface PlainServer {
    readonly url: string;
    readonly token: string;
    readonly unsealKey: string;
    /** The address, the root token, and an AppRole that saves. */
    readonly environment: Environment;
}

class PlainServers {
    directory = "";
    store!: SeaweedFs;
    readonly running: Pick<RunningServer, "end">[] = [];

    async startActive(options: NodeOptions): Promise<PlainServer> {
        const { url, directory } = await this.#start(options);
        const body = { secret_shares: 1, secret_threshold: 1 };
        const { root_token: token, keys } = initSchema.parse(
            await callVaultApi(url, "PUT", "sys/init", { body, timeoutMs: 60_000 }),
        );
        await unseal(url, keys[0], 200);
        const { roleIdFile, secretIdFile } = await prepareRole(directory, url, token);
        const environment = {
            VAULT_ADDR: url,
            VAULT_TOKEN: token,
            PORTCULLIS_SNAPSHOT_ROLE_ID_FILE: roleIdFile,
            PORTCULLIS_SNAPSHOT_SECRET_ID_FILE: secretIdFile,
        };
        return { url, token, unsealKey: keys[0], environment };
    }

    /** Returns the standby's address. */
    async startStandby(options: NodeOptions, active: PlainServer): Promise<string> {
        const { url } = await this.#start(options);
        await callVaultApi(url, "PUT", "sys/storage/raft/join", { body: { leader_api_addr: active.url } });
        await unseal(url, active.unsealKey, 429);
        return url;
    }

    /** Runs the bundled program on the bucket "backups". */
    run(line: string, environment: Environment): Promise<SnapshotRun> {
        return snapshotProgram(this.directory).run(line.split(" "), {
            ...this.store.environment,
            // A name, because the SDK uses path style for an IP address by itself.
            AWS_ENDPOINT_URL_S3: this.store.url.replace("127.0.0.1", "localhost"),
            PORTCULLIS_SNAPSHOT_BUCKET: "backups",
            PORTCULLIS_SNAPSHOT_CLUSTER: "main",
            ...environment,
        });
    }

    async runSuccessfully(line: string, environment: Environment): Promise<SnapshotRun> {
        const run = await this.run(line, environment);
        assert.equal(run.code, 0, `${line}: ${run.err}`);
        return run;
    }

    async #start(options: NodeOptions) {
        const directory = mkdtempSync(join(this.directory, "node-"));
        const server = await startSingleNode({ ...options, directory, seal: "" });
        this.running.push(server);
        return { url: server.url, directory };
    }
}

async function unseal(url: string, key: string, status: number): Promise<void> {
    await callVaultApi(url, "PUT", "sys/unseal", { body: { key }, timeoutMs: 60_000 });
    await pollUntil(`${url} is unsealed`, 60_000, async () => (await getHealthStatus(url)) === status);
}

/** Call it in a `describe`. The store has the buckets "backups" and "copies". */
export function usePlainServers(): PlainServers {
    const servers = new PlainServers();
    before(async function () {
        servers.directory = mkdtempSync(join(tmpdir(), "portcullis-plain-"));
        const program = foundOrSkip(this, await findSeaweedFs());
        servers.store = await startSeaweedFs(program, join(servers.directory, "store"), [
            "backups",
            "copies",
        ]);
        servers.running.push(servers.store);
    });
    after(async () => {
        for (const server of servers.running) await server.end("SIGKILL");
        rmSync(servers.directory, { recursive: true, force: true });
    });
    return servers;
}
