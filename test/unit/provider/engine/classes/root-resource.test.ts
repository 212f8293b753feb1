/** How a program tells every provider that it runs, against an engine on loopback that only keeps the root resource. */
import { promisify } from "node:util";
import { afterEach, beforeEach, expect, test } from "@jest/globals";
import { EngineClient, EngineService } from "@pulumi/pulumi/proto/engine_grpc_pb";
import * as messages from "@pulumi/pulumi/proto/engine_pb";
import type { handleUnaryCall, Server } from "@grpc/grpc-js";
import { loadFromSdk } from "../../../../../provider/engine/classes/load-from-sdk";
import {
    readRunningStack,
    sendLog,
    setRootResource,
} from "../../../../../provider/engine/classes/root-resource";
import { outscale } from "../../../../../sdk";
import { Empty, grpc } from "../../../../../sdk/plugin/protocol";
import { preview } from "../../../../../sdk/testing";
import { useEnvironment } from "../../../cleanup";
import { hideMocks } from "../../../components/shared/hide-mocks";

const URN = "urn:pulumi:prod::shop::portcullis:outscale:Ca::ca";
// The SDK's types omit this function.
const { getStore } = loadFromSdk("./runtime/state") as { getStore: () => { settings: { engine: unknown } } };
const setVariable = useEnvironment();
let server: Server;
let address: string;
let authorizations: unknown[];
let senders: string[];

beforeEach(async () => {
    let root = "";
    authorizations = [];
    senders = [];
    const log: handleUnaryCall<unknown, unknown> = (call, reply) => {
        authorizations.push(...call.metadata.get("authorization"));
        senders.push(call.getPeer());
        reply(null, new Empty());
    };
    const get: handleUnaryCall<unknown, unknown> = ({ metadata }, reply) => {
        authorizations.push(...metadata.get("authorization"));
        reply(null, new messages.GetRootResourceResponse().setUrn(root));
    };
    const set: handleUnaryCall<messages.SetRootResourceRequest, unknown> = ({ request, metadata }, reply) => {
        authorizations.push(...metadata.get("authorization"));
        root = request.getUrn();
        reply(null, new messages.SetRootResourceResponse());
    };
    server = new grpc.Server();
    server.addService(EngineService, { getRootResource: get, setRootResource: set, log });
    const bind = promisify(server.bindAsync.bind(server));
    address = `127.0.0.1:${await bind("127.0.0.1:0", grpc.ServerCredentials.createInsecure())}`;
});
afterEach(() => {
    server.forceShutdown();
});

test("no program runs until the root resource is set", async () => {
    expect(await readRunningStack(address)).toBeUndefined();
    await setRootResource(address, URN);
    expect(await readRunningStack(address)).toBe("prod");
});

test.each([
    ["abc", ["Bearer abc", "Bearer abc", "Bearer abc"]],
    [undefined, []],
])("every call has the run's token, with PULUMI_RPC_TOKEN=%p", async (token, expected) => {
    setVariable("PULUMI_RPC_TOKEN", token);
    await setRootResource(address, URN);
    await readRunningStack(address);
    await sendLog(address, { severity: "warning", text: "Hello." });
    expect(authorizations).toEqual(expected);
});

test("messages share one connection", async () => {
    for (const text of ["One.", "Two."]) await sendLog(address, { severity: "info", text });
    expect(senders).toEqual([expect.stringMatching(/:\d+$/), senders[0]]);
});

test("a program sets it with its first resource, although Pulumi's SDK has not", async () => {
    const program = () => {
        hideMocks();
        const { settings } = getStore();
        const engine = (settings.engine = new EngineClient(address, grpc.credentials.createInsecure()));
        new outscale.ApiAccessRule("office", { ipRanges: ["198.51.100.0/24"] });
        settings.engine = undefined;
        engine.close();
    };
    await preview(program, { stack: "prod" });
    expect(await readRunningStack(address)).toBe("prod");
});

test.each([undefined, "", "0", "false"])(
    "an engine that does not answer is not taken for a destroy, with PORTCULLIS_WITHOUT_STATE=%p",
    async (value) => {
        setVariable("PORTCULLIS_WITHOUT_STATE", value);
        server.removeService(EngineService);
        await expect(readRunningStack(address)).rejects.toThrow(
            /UNIMPLEMENTED[^]*PORTCULLIS_WITHOUT_STATE=1/,
        );
        await expect(setRootResource(address, URN)).rejects.toThrow("Deletions cannot be checked");
    },
);

test("an unknown address of the engine is not taken for a destroy, unless the run is told to go on", async () => {
    await expect(readRunningStack(undefined)).rejects.toThrow("address is unknown");
    setVariable("PORTCULLIS_WITHOUT_STATE", "1");
    expect(await readRunningStack(undefined)).toBeUndefined();
});
