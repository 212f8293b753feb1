/** The built plugin, started and called as an engine does that authenticates its gRPC calls. */
import assert from "node:assert/strict";
import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { ResourceProviderClient } from "@pulumi/pulumi/proto/provider_grpc_pb";
import { afterEach, describe, it } from "mocha";
import { Empty, grpc } from "../../../sdk/plugin/protocol";

describe("the plugin", () => {
    let plugin: ChildProcess;
    let client: ResourceProviderClient;

    afterEach(() => {
        client.close();
        plugin.kill();
    });

    async function start(mode: string, token: string): Promise<void> {
        const env = { ...process.env, PULUMI_GRPC_AUTH: mode, PULUMI_RPC_TOKEN: token };
        const child = spawn(process.execPath, ["dist/sdk/plugin/main.js"], { env });
        plugin = child;
        const port = String(await once(createInterface(child.stdout), "line"));
        client = new ResourceProviderClient(`127.0.0.1:${port}`, grpc.credentials.createInsecure(), {
            "grpc.enable_http_proxy": 0,
        });
    }

    function call(authorization?: string): Promise<number> {
        const metadata = new grpc.Metadata();
        if (authorization !== undefined) metadata.set("authorization", authorization);
        return new Promise((resolve) => {
            client.getPluginInfo(new Empty(), metadata, (error) => {
                resolve(error?.code ?? grpc.status.OK);
            });
        });
    }

    it("answers only calls with the run's token, if that is required", async () => {
        await start("require", "abc");
        for (const wrong of [undefined, "abc", "Bearer abd", "Bearer abcd"])
            assert.equal(await call(wrong), grpc.status.UNAUTHENTICATED);
        assert.equal(await call("Bearer abc"), grpc.status.OK);
    });

    for (const [mode, token, when] of [
        ["", "abc", "by default"],
        ["warn", "abc", "if Pulumi only warns"],
        ["require", "", "from an engine that has none"],
    ] as const)
        it(`answers a call without a token ${when}`, async () => {
            await start(mode, token);
            assert.equal(await call(), grpc.status.OK);
        });
});
