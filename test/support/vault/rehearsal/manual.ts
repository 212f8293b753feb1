/** The manual's commands, and what an operator checks after each procedure. */
import assert from "node:assert/strict";
import { z } from "zod";
import { pollUntil } from "../../../../tools/services/shared/poll";
import { callVaultApi, sendVaultRequest } from "../../../../tools/services/vault/vault-calls";
import { readBlock } from "../../shared/pages";
import { isHandOverRefusal, type Refusal } from "../cluster/balanced-clients";
import type { Instance } from "./cloud/auto-scaling-group";
import { NODE_SETTINGS } from "./cloud/endpoints";
import { API_PORT, SERVER_NAME, type Ground } from "./ground";
import type { Platform } from "./platform";

export const NODES = 5;
export const MINUTES = 60_000;

const loginSchema = z.object({ auth: z.object({ client_token: z.string() }) });
const voterSchema = z.object({ node_id: z.string(), voter: z.boolean(), leader: z.boolean() });
const raftSchema = z.object({ data: z.object({ config: z.object({ servers: z.array(voterSchema) }) }) });

/** One block of shell commands below a heading of a page in docs/. */
export function block(page: string, heading: string, index = 0): string {
    return readBlock(`docs/${page}.md`, heading, "sh", index);
}

/** The commands of a block, each on one line. */
export function commandsOf(text: string): readonly string[] {
    return text.replaceAll("\\\n", " ").trim().split("\n");
}

export type Api = (method: string, path: string, body?: object) => Promise<unknown>;

/** How the office reaches Vault by its name. Every call is a new connection through the balancer. */
export async function findRoute({ workstation, office, region }: Ground) {
    const port = await office.network.exportAddress(region.resolve(SERVER_NAME), API_PORT);
    const connection = {
        ca: workstation.read("root-ca.pem"),
        servername: SERVER_NAME,
        headers: { connection: "close" },
    };
    return { url: `https://127.0.0.1:${port}`, connection };
}

/** Signs in with the administrator's present certificate. */
export async function signIn(ground: Ground): Promise<Api> {
    const token = await createToken(ground);
    const { url, connection } = await findRoute(ground);
    return (method, path, body) => callVaultApi(url, method, path, { ...connection, token, body });
}

async function createToken(ground: Ground): Promise<string> {
    const { workstation } = ground;
    const { url, connection } = await findRoute(ground);
    const identity = {
        cert: workstation.read("administrator.pem"),
        key: workstation.read("administrator-key.pem"),
    };
    let token = "";
    await pollUntil("the administrator signs in", 3 * MINUTES, async () => {
        const answer = await callVaultApi(url, "POST", "auth/cert/login", {
            ...connection,
            ...identity,
            body: {},
        });
        token = loginSchema.parse(answer).auth.client_token;
        return true;
    });
    return token;
}

/** Waits until Raft's voters are the instances of a full group, and the balancer uses all of them. Gives the active one. */
export async function waitForFullCluster(ground: Ground, nodes = NODES): Promise<Instance> {
    const { group } = ground.region;
    const api = await signIn(ground);
    let leader: Instance | undefined;
    const isFull = async (): Promise<boolean> => {
        const { servers } = raftSchema.parse(await api("GET", "sys/storage/raft/configuration")).data.config;
        const ids = group.running.map(({ id }) => id).sort();
        assert.deepEqual(
            servers
                .filter(({ voter }) => voter)
                .map(({ node_id }) => node_id)
                .sort(),
            ids,
        );
        assert.equal(group.inService.length, nodes);
        assert.equal(ids.length, nodes);
        assert.ok(await group.balancer?.isSettledOn(group.running.map(({ address }) => address)));
        leader = group.running.find(({ id }) =>
            servers.some((server) => server.leader && server.node_id === id),
        );
        return leader !== undefined;
    };
    await pollUntil(`the cluster has ${nodes} voters`, 10 * MINUTES, isFull, 2_000);
    assert.ok(leader);
    return leader;
}

/** Nodes give AWS five seconds, which the mock can exceed on a busy machine. */
const AWS_TIMEOUT = /cannot be reached: .*timed out\. It is safe to run this again\./;

/** Runs commands on a node, as root. After a timeout of AWS, it follows the advice to run them again, at most twice. */
export async function runOnNode(instance: Instance, commands: string, input = ""): Promise<string> {
    const { machine } = await instance.booted;
    const script = `printf %s "$INPUT" | { ${commands}\n}`;
    const environment = {
        ...NODE_SETTINGS,
        INPUT: input,
        PATH: "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
    };
    for (let attempt = 1; ; attempt++) {
        const { code, stdout, stderr } = await machine().run(["sh", "-ec", script], environment);
        if (code === 0) return stdout;
        assert.ok(attempt < 3 && AWS_TIMEOUT.test(stderr), `${commands}\n${stdout}${stderr}`);
    }
}

/** Runs a job of `VaultBackup` once, without the retries that Kubernetes would give it. Gives what it printed. */
export async function runJob(
    { kubelet }: Platform,
    duty: "save" | "prune" | "drill" | "copy",
): Promise<string> {
    const { code, stdout, stderr } = await kubelet.runJob(`vault-backup-${duty}`);
    assert.equal(code, 0, stdout + stderr);
    return stdout + stderr;
}

/** A mount for what the rehearsal stores in Vault. */
export async function mountNotes(api: Api): Promise<void> {
    await api("POST", "sys/mounts/notes", { type: "kv" });
}

export async function listNotes(api: Api): Promise<readonly string[]> {
    const schema = z.object({ data: z.object({ keys: z.array(z.string()) }) });
    return schema.parse(await api("GET", "notes?list=true")).data.keys;
}

/**
 * Writes a note twice a second during the work, and tries each once. Checks that every acknowledged one is there, and
 * that only a change of leader refuses any. Gives the paths of the acknowledged ones.
 */
export async function whileWriting(
    platform: Platform,
    prefix: string,
    work: () => Promise<unknown>,
): Promise<readonly string[]> {
    const token = await createToken(platform);
    const { url, connection } = await findRoute(platform);
    const acknowledged: string[] = [];
    const refusals: Refusal["response"][] = [];
    let attempts = 0;
    const writer = setInterval(() => {
        const name = `${prefix}-${(attempts += 1)}`;
        sendVaultRequest(`${url}/v1/notes/${name}`, "POST", { ...connection, token, body: { name } }).then(
            ({ status, text }) =>
                status === 204 ? acknowledged.push(name) : refusals.push({ status, text }),
            (error: unknown) => refusals.push({ status: 0, text: String(error) }),
        );
    }, 500);
    try {
        await work();
    } finally {
        clearInterval(writer);
    }
    const written = [...acknowledged];
    const stored = new Set(await listNotes(await signIn(platform)));
    assert.deepEqual(
        written.filter((name) => !stored.has(name)),
        [],
    );
    console.log(`      ${written.length} of ${attempts} writes were acknowledged`);
    assert.deepEqual(
        refusals.filter((refusal) => !isHandOverRefusal(refusal)),
        [],
    );
    assert.ok(written.length > attempts * 0.9);
    return written.map((name) => `notes/${name}`);
}
