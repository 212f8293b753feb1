/** Tests that the SSH commands fail if they get no key or cannot log in, and then do no work. */
import { expect, test } from "@jest/globals";
import { marshall } from "@aws-sdk/util-dynamodb";
import { openCluster, type Cluster } from "../../../../cli/ssh/access/cluster";
import { runExec } from "../../../../cli/ssh/exec/exec";
import { runCopy } from "../../../../cli/ssh/files/copy";
import { runStatus } from "../../../../cli/ssh/status";
import { runOnWorkers, selectWorkers } from "../../../../cli/ssh/workers/on-each-worker";
import { runWith } from "../../../../cli/ssh/with/with";
import { generateKeyPair } from "../../../../workloads/ssh/login/key-pair";
import { HostKeyRefused } from "../../../../workloads/ssh/login/login-failed";
import { serializeRotatedKey } from "../../../../workloads/ssh/login/rotated-key";
import { ACCESS_DENIED, useFakeAws, type AwsReply } from "../aws/fake-aws";
import { captureCommand } from "../shared/fake-processes";

const aws = useFakeAws();
const FLAGS = { jobs: 1, connectTimeout: 1_000 };
const SIGNER = "arn:aws:lambda:eu-west-3:123456789012:function:signer";

test.each([
    ["a secret that is denied", "ssh-key", ACCESS_DENIED, "`readers`"],
    ["a secret that holds no key", "ssh-key", { body: '{"SecretString":"a password"}' }, "SSH key"],
    ["a signer that is denied", SIGNER, ACCESS_DENIED, "`callPolicy`"],
    [
        "a signer that refuses",
        SIGNER,
        { body: '{"errorMessage":"Nothing was signed."}' },
        "Nothing was signed",
    ],
])("lists no workers for %s", async (_case, source, reply, reason) => {
    aws.respond = () => reply;
    await expect(selectWorkers(source, FLAGS)).rejects.toThrow(reason);
    expect(aws.requests).toHaveLength(1);
});

test("copies nothing if the path and --worker name different workers", async () => {
    await expect(
        runCopy("ssh-key", ["file", "i-1:file"], { ...FLAGS, worker: ["i-2"] }),
    ).rejects.toMatchObject({ property: "--worker" });
    expect(aws.requests).toEqual([]);
});

test("exits with 2 if one worker's host key is refused, and works only on the others", async () => {
    const workers = ["i-1", "i-2"].map((id) => ({ id, status: "ready" as const, since: "", seen: {} }));
    // The runner uses nothing else of a cluster or a session.
    const cluster = {
        workers,
        untagged: [],
        isTerminatedNow: () => Promise.resolve(false),
        logIn: ({ id }: { id: string }) =>
            id === "i-1"
                ? Promise.reject(new HostKeyRefused(id, undefined))
                : Promise.resolve({ close: () => undefined }),
    } as unknown as Cluster;
    const reached: string[] = [];
    const result = await captureCommand(() =>
        runOnWorkers({ cluster, workers }, FLAGS, {
            work: ({ worker }) => {
                reached.push(worker.id);
                return Promise.resolve({ succeeded: true, text: "done", fields: {} });
            },
        }),
    );
    expect(result).toEqual({ exitCode: 2, printed: expect.stringContaining("1 failed") });
    expect(reached).toEqual(["i-2"]);
});

/** Serves a valid secret, and this answer for its table. */
async function serveTable(table: AwsReply): Promise<void> {
    const SecretString = serializeRotatedKey({ ...(await generateKeyPair("ed25519")), workers: "workers" });
    aws.respond = (body) => {
        if (body.includes("SecretId")) return { body: JSON.stringify({ SecretString }) };
        return body.includes("TableName") ? table : ACCESS_DENIED;
    };
}

const WORKER = { id: "i-1", status: "quarantined", since: "2026-01-01T00:00:00Z", seen: {} } as const;
const TWO_WORKERS = {
    body: JSON.stringify({ Items: [WORKER, { ...WORKER, id: "i-2" }].map((item) => marshall(item)) }),
};

test("does not mistake an unreadable table for an empty fleet", async () => {
    await serveTable(ACCESS_DENIED);
    await expect(selectWorkers("ssh-key", FLAGS)).rejects.toThrow("which lists the workers, cannot be read");
});

test("runs nothing if --raw would mix two workers' output", async () => {
    await serveTable(TWO_WORKERS);
    const flags = { ...FLAGS, worker: ["i-1", "i-2"], raw: true, stdin: false } as const;
    await expect(captureCommand(() => runExec("ssh-key", ["true"], flags))).rejects.toThrow(
        "--raw would mix",
    );
});

test("`ssh status` exits with 2 if a worker needs attention", async () => {
    await serveTable(TWO_WORKERS);
    const result = await captureCommand(() => runStatus("ssh-key", {}));
    expect(result).toEqual({ exitCode: 2, printed: expect.stringContaining("i-2 is quarantined") });
});

test("does not connect to a worker whose host key is unknown", async () => {
    await serveTable(TWO_WORKERS);
    const logIn = async () => (await openCluster("ssh-key", {})).logIn(WORKER, {});
    await expect(captureCommand(logIn)).rejects.toThrow("host key are not known");
});

test("`ssh with` reads no key on Windows", async () => {
    const { platform } = process;
    Object.defineProperty(process, "platform", { value: "win32" });
    const running = runWith("ssh-key", ["true"], {});
    Object.defineProperty(process, "platform", { value: platform });
    await expect(running).rejects.toThrow("Windows");
    expect(aws.requests).toEqual([]);
});
