/** Tests that no worker is tried if the login to a jump host fails. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "@jest/globals";
import type { Cluster } from "../../../../../cli/ssh/access/cluster";
import { parseRoute } from "../../../../../cli/ssh/jump/route";
import { openRoute } from "../../../../../cli/ssh/jump/tunnels";
import { HostKeyRefused } from "../../../../../workloads/ssh/login/login-failed";
import { useEnvironment, useTemporaryFolders } from "../../../cleanup";

const createFolder = useTemporaryFolders();
const setVariable = useEnvironment();
const login = { user: "ec2-user", address: "127.0.0.1", port: 22, hostKeys: [] };
const workers = [{ id: "i-1", status: "ready" as const, since: "", seen: {}, login }];

function openThrough(jumpHost: string) {
    // A route uses nothing else of a cluster.
    const cluster = {
        logIn: () => Promise.reject(new HostKeyRefused("i-1", undefined)),
    } as unknown as Cluster;
    const options = { connectMs: 1_000, signal: new AbortController().signal };
    return openRoute(parseRoute({ jump: [jumpHost] }, workers), cluster, options);
}

test("opens no route through a worker whose host key is refused", async () => {
    await expect(openThrough("i-1")).rejects.toMatchObject({
        reason: "hostKeyRefused",
        problem: expect.stringContaining("The jump host"),
    });
});

test("opens no route through the user's own jump host if ssh fails", async () => {
    const folder = createFolder();
    writeFileSync(join(folder, "ssh"), "#!/bin/sh\nexit 255\n", { mode: 0o700 });
    setVariable("PATH", folder);
    await expect(openThrough("bastion")).rejects.toThrow("could not log in to the jump host bastion");
});
