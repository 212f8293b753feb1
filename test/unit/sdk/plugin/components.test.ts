/** What the plugin sends to the process that constructs components, which a server of this test plays. */
import childProcess from "node:child_process";
import { promisify } from "node:util";
import type { handleUnaryCall } from "@grpc/grpc-js";
import { afterAll, expect, jest, test } from "@jest/globals";
import { ResourceProviderClient, ResourceProviderService } from "@pulumi/pulumi/proto/provider_grpc_pb";
import { ConstructRequest, ConstructResponse } from "@pulumi/pulumi/proto/provider_pb";
import { createComponentHandlers } from "../../../../sdk/plugin/components";
import { grpc } from "../../../../sdk/plugin/protocol";
import { useEnvironment } from "../../cleanup";

const setVariable = useEnvironment();
const [host, plugin] = [new grpc.Server(), new grpc.Server()];
const listen = (server: typeof host) =>
    promisify(server.bindAsync.bind(server))("127.0.0.1:0", grpc.ServerCredentials.createInsecure());
let child: childProcess.ChildProcess | undefined;

afterAll(() => {
    jest.restoreAllMocks();
    child?.kill();
    for (const server of [host, plugin]) server.forceShutdown();
});

test("a forwarded call has the run's token, which the host's SDK checks from 3.283 on", async () => {
    setVariable("PULUMI_RPC_TOKEN", "abc");
    const construct: handleUnaryCall<unknown, ConstructResponse> = ({ metadata }, reply) => {
        reply(null, new ConstructResponse().setUrn(metadata.get("authorization").join()));
    };
    host.addService(ResourceProviderService, { construct });
    const { spawn } = childProcess;
    const printPort = `console.log("${await listen(host)}"); process.stdin.resume();`;
    jest.spyOn(childProcess, "spawn").mockImplementationOnce(
        () => (child = spawn(process.execPath, ["-e", printPort])),
    );
    plugin.addService(ResourceProviderService, createComponentHandlers(undefined));

    const address = `127.0.0.1:${await listen(plugin)}`;
    const engine = new ResourceProviderClient(address, grpc.credentials.createInsecure(), {
        "grpc.enable_http_proxy": 0,
    });
    const answer = await new Promise((resolve) => {
        engine.construct(new ConstructRequest(), (error, response) => {
            resolve(error ?? response.getUrn());
        });
    });
    engine.close();
    expect(answer).toBe("Bearer abc");
});
