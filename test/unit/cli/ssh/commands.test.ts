/** Tests that the SSH commands fail if they get no key or cannot log in, and then do no work. */
import { expect, test } from "@jest/globals";
import type { Cluster } from "../../../../cli/ssh/access/cluster";
import { runCopy } from "../../../../cli/ssh/files/copy";
import { runOnWorkers, selectWorkers } from "../../../../cli/ssh/workers/on-each-worker";
import { HostKeyRefused } from "../../../../workloads/ssh/login/login-failed";
import { ACCESS_DENIED, useFakeAws } from "../aws/fake-aws";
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
