/** Runs a policy pack for the minimal language host. Newer engines ask the host to, instead of an analyzer plugin. */
import { spawn } from "node:child_process";
import { createRequire } from "node:module";
import { join } from "node:path";
import { createInterface } from "node:readline";
import {
    Client,
    credentials,
    Server,
    ServerCredentials,
    type sendUnaryData,
    type ServerUnaryCall,
    type ServerWritableStream,
} from "@grpc/grpc-js";
import { AnalyzerService } from "@pulumi/pulumi/proto/analyzer_grpc_pb";
import { AnalyzerStackConfigureRequest } from "@pulumi/pulumi/proto/analyzer_pb";
import { RunPluginResponse, type RunPluginRequest } from "@pulumi/pulumi/proto/language_pb";

type RunPluginCall = ServerWritableStream<RunPluginRequest, RunPluginResponse>;

const keepBytes = (bytes: Buffer): Buffer => bytes;

/**
 * A pack reads the stack's configuration from its environment, but the engine sends it in a call. So the engine gets a
 * proxy, which starts the pack at that call.
 */
export function runPolicyPack(run: RunPluginCall): void {
    const proxy = new Server();
    let started: Promise<Client> | undefined;
    for (const { path } of Object.values(AnalyzerService) as { path: string }[]) {
        // The engine takes a missing handshake for an older plugin.
        if (path.endsWith("/Handshake")) continue;
        const forward = (
            { request }: ServerUnaryCall<Buffer, Buffer>,
            respond: sendUnaryData<Buffer>,
        ): void => {
            const stack = path.endsWith("/ConfigureStack") ? request : new Uint8Array();
            started ??= startPack(run, AnalyzerStackConfigureRequest.deserializeBinary(stack));
            void started.then((pack) => pack.makeUnaryRequest(path, keepBytes, keepBytes, request, respond));
        };
        proxy.register(path, forward, keepBytes, keepBytes, "unary");
    }
    run.once("close", () => {
        proxy.forceShutdown();
    });
    proxy.bindAsync("127.0.0.1:0", ServerCredentials.createInsecure(), (error, port) => {
        if (error !== null) throw error;
        run.write(new RunPluginResponse().setStdout(Buffer.from(`${port}\n`)));
    });
}

function startPack(run: RunPluginCall, stack: AnalyzerStackConfigureRequest): Promise<Client> {
    const folder = run.request.getInfo()?.getProgramDirectory() ?? run.request.getPwd();
    const runner = createRequire(join(folder, "package.json")).resolve("@pulumi/pulumi/cmd/run-policy-pack");
    const env = {
        ...process.env,
        PULUMI_CONFIG: JSON.stringify(Object.fromEntries(stack.getConfigMap().toArray())),
        PULUMI_NODEJS_ORGANIZATION: stack.getOrganization(),
        PULUMI_NODEJS_PROJECT: stack.getProject(),
        PULUMI_NODEJS_STACK: stack.getStack(),
        PULUMI_NODEJS_DRY_RUN: String(stack.getDryRun()),
    };
    const pack = spawn(process.execPath, [runner, ...run.request.getArgsList(), folder], {
        cwd: folder,
        env,
    });
    pack.stderr.on("data", (bytes: Buffer) => run.write(new RunPluginResponse().setStderr(bytes)));
    pack.once("close", (code) => run.end(new RunPluginResponse().setExitcode(code ?? 1)));
    run.once("close", () => pack.kill());
    return new Promise((resolve) => {
        createInterface({ input: pack.stdout }).once("line", (port) => {
            resolve(new Client(`127.0.0.1:${port}`, credentials.createInsecure()));
        });
    });
}
