/** A rotated key as a rotation leaves it: the secret and the table in moto, and real workers that take the key. */
import { chownSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Context } from "mocha";
import { marshall } from "@aws-sdk/util-dynamodb";
import { generateKeyPair, type KeyPair } from "../../../workloads/ssh/login/key-pair";
import { computeSshFingerprint } from "../../../provider/ssh/public-key";
import type { KeyRecord, WorkerRecord } from "../../../workloads/ssh/workers/records";
import { serializeRotatedKey } from "../../../workloads/ssh/login/rotated-key";
import { findMoto, startMoto } from "../../../tools/services/aws/moto";
import { callJson, CREDENTIALS } from "../../../tools/services/aws/moto-calls";
import {
    findOpenSsh,
    startSshWorkers,
    type SshWorker,
    type SshWorkers,
} from "../../../tools/services/ssh/sshd";
import {
    runPortcullis,
    startPortcullis,
    type Ended,
    type RunOptions,
    type Started,
} from "../shared/portcullis";
import { foundOrSkip } from "../shared/skip";

/** The secret's name, and the table's. */
export const SECRET = "cluster/ssh";
const TABLE = "workers";
const SINCE = "2026-12-01T00:00:00.000Z";

export interface SshScene {
    readonly fleet: SshWorkers;
    /** By the id that the table has for each, `i-0` and on. */
    readonly worker: (index: number) => SshWorker;
    readonly home: string;
    /** What the command and the tools of AWS need to get here. */
    readonly environment: Readonly<Record<string, string>>;
    readonly key: () => KeyPair;
    /** Lets the workers take these keys and no others. */
    readonly admit: (...keys: readonly KeyPair[]) => void;
    /** Puts a new key into the secret. */
    readonly change: (key: KeyPair) => Promise<void>;
    readonly record: (record: WorkerRecord | KeyRecord) => Promise<void>;
    /** Records the worker as ready, or as it is told. */
    readonly recordWorker: (index: number, but?: Partial<WorkerRecord>) => Promise<void>;
    readonly run: (args: readonly string[], options?: Partial<RunOptions>) => Promise<Ended>;
    readonly start: (args: readonly string[], options?: Partial<RunOptions>) => Started;
    /** A module that tells, at the command's end, how much memory it had at most: `peak <kilobytes>`. */
    readonly peakMemory: () => string;
    readonly end: () => Promise<void>;
}

/** A cluster of so many workers; without the programs that it is made of, the hook's suite is skipped. */
export async function sshScene(hook: Context, count: number): Promise<SshScene> {
    const openSsh = foundOrSkip(hook, await findOpenSsh());
    const foundMoto = foundOrSkip(hook, await findMoto());
    const home = mkdtempSync(join(tmpdir(), "portcullis-master-"));
    const ends: (() => unknown)[] = [
        () => {
            rmSync(home, { recursive: true, force: true });
        },
    ];
    const end = async () => {
        await Promise.all(ends.map((each) => each()));
    };
    try {
        const [moto, fleet, first] = await Promise.all([
            startMoto(foundMoto),
            startSshWorkers(openSsh, { count }),
            generateKeyPair("ed25519"),
        ]);
        ends.push(() => moto.end(), fleet.end);
        let key = first;
        const dynamo = (action: string, body: object) =>
            callJson(moto.url, "dynamodb", `DynamoDB_20120810.${action}`, body);
        const secrets = (action: string, body: object) =>
            callJson(moto.url, "secretsmanager", `secretsmanager.${action}`, body);
        const valueOf = (pair: KeyPair) => serializeRotatedKey({ ...pair, workers: TABLE });
        const worker = (index: number): SshWorker => {
            const found = fleet.workers[index];
            if (found === undefined) throw new Error(`there is no worker ${index}`);
            return found;
        };
        const record = async (one: WorkerRecord | KeyRecord) => {
            await dynamo("PutItem", {
                TableName: TABLE,
                Item: marshall(one, { removeUndefinedValues: true }),
            });
        };
        const scene: SshScene = {
            fleet,
            worker,
            home,
            end,
            record,
            environment: { ...CREDENTIALS, AWS_ENDPOINT_URL: moto.url },
            key: () => key,
            admit: (...keys) => {
                for (const each of fleet.workers) admitOn(each, keys);
            },
            change: async (next) => {
                await secrets("PutSecretValue", { SecretId: SECRET, SecretString: valueOf(next) });
                key = next;
            },
            recordWorker: async (index, but = {}) => {
                const { user, address, port, hostKeys } = worker(index);
                await record({
                    id: `i-${index}`,
                    status: "ready",
                    since: SINCE,
                    login: { user, address, port, hostKeys },
                    seen: { [computeSshFingerprint(key.publicKey)]: new Date().toISOString() },
                    ...but,
                });
            },
            run: (args, options = {}) => runPortcullis(["ssh", ...args], optionsOf(options)),
            peakMemory: () => {
                const file = join(home, "peak.cjs");
                const tell = "process.stderr.write(`peak ${process.resourceUsage().maxRSS}\\n`)";
                writeFileSync(file, `process.on("exit", () => ${tell});\n`);
                return file;
            },
            start: (args, options = {}) => startPortcullis(["ssh", ...args], optionsOf(options)),
        };
        const optionsOf = (options: Partial<RunOptions>): RunOptions => ({
            directory: home,
            ...options,
            environment: { ...scene.environment, ...options.environment },
        });
        await dynamo("CreateTable", {
            TableName: TABLE,
            BillingMode: "PAY_PER_REQUEST",
            AttributeDefinitions: [{ AttributeName: "id", AttributeType: "S" }],
            KeySchema: [{ AttributeName: "id", KeyType: "HASH" }],
        });
        await secrets("CreateSecret", { Name: SECRET, SecretString: valueOf(key) });
        scene.admit(key);
        for (const index of fleet.workers.keys()) await scene.recordWorker(index);
        return scene;
    } catch (error) {
        await end();
        throw error;
    }
}

function admitOn({ home, owner }: SshWorker, keys: readonly KeyPair[]): void {
    const folder = join(home, ".ssh");
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    const file = join(folder, "authorized_keys");
    writeFileSync(file, keys.map(({ publicKey }) => `restrict,pty ${publicKey}\n`).join(""), { mode: 0o600 });
    for (const path of [folder, file]) chownSync(path, owner.uid, owner.gid);
}

/** The line of a private key of ed25519 that holds all of its secret. */
export function secretOf({ privateKey }: KeyPair): string {
    return privateKey.split("\n")[4] ?? "";
}
