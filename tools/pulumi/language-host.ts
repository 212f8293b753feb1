/** A minimal `pulumi-language-nodejs` for Pulumi CLIs built from source, which lack it. It only runs programs and policy packs. */
import { spawn } from "node:child_process";
import { createRequire } from "node:module";
import { join } from "node:path";
import { Server, ServerCredentials, type sendUnaryData, type ServerUnaryCall } from "@grpc/grpc-js";
import { LanguageRuntimeService } from "@pulumi/pulumi/proto/language_grpc_pb";
import { GetRequiredPluginsResponse, RunResponse, type RunRequest } from "@pulumi/pulumi/proto/language_pb";
import { PluginInfo } from "@pulumi/pulumi/proto/plugin_pb";
import { runPolicyPack } from "./run-policy-pack";

/** The exit code of a program that has already logged its error. */
const ERROR_LOGGED_EXIT_CODE = 32;

// The Pulumi engine passes its gRPC address as the last argument.
const engineAddress = process.argv.at(-1) ?? "";

function runProgram(request: RunRequest): Promise<number | null> {
    const info = request.getInfo();
    const folder = info?.getProgramDirectory() ?? request.getPwd();
    const { nodeargs, typescript } = info?.getOptions()?.toJavaScript() ?? {};
    const flags = {
        monitor: request.getMonitorAddress(),
        engine: engineAddress,
        organization: request.getOrganization(),
        project: request.getProject(),
        stack: request.getStack(),
        "root-directory": info?.getRootDirectory() ?? folder,
        pwd: folder,
        parallel: String(request.getParallel()),
        "dry-run": String(request.getDryrun()),
    };
    const args = [
        ...(typeof nodeargs === "string" ? nodeargs.split(" ") : []),
        createRequire(join(folder, "package.json")).resolve("@pulumi/pulumi/cmd/run"),
        ...Object.entries(flags).map(([name, value]) => `--${name}=${value}`),
        info?.getEntryPoint() ?? ".",
    ];
    const env = {
        ...process.env,
        PULUMI_NODEJS_TYPESCRIPT: String(typescript !== false),
        PULUMI_CONFIG: JSON.stringify(Object.fromEntries(request.getConfigMap().toArray())),
        PULUMI_CONFIG_SECRET_KEYS: JSON.stringify(request.getConfigsecretkeysList()),
    };
    const child = spawn(process.execPath, args, {
        cwd: folder,
        env,
        stdio: ["ignore", "inherit", "inherit"],
    });
    return new Promise((resolve) => child.once("exit", resolve));
}

const server = new Server();
server.addService(LanguageRuntimeService, {
    getPluginInfo: (_call: unknown, respond: sendUnaryData<PluginInfo>) => {
        respond(null, new PluginInfo());
    },
    getRequiredPlugins: (_call: unknown, respond: sendUnaryData<GetRequiredPluginsResponse>) => {
        respond(null, new GetRequiredPluginsResponse());
    },
    runPlugin: runPolicyPack,
    run: ({ request }: ServerUnaryCall<RunRequest, RunResponse>, respond: sendUnaryData<RunResponse>) => {
        void runProgram(request).then((code) => {
            const response = new RunResponse().setBail(code === ERROR_LOGGED_EXIT_CODE);
            if (code !== 0 && code !== ERROR_LOGGED_EXIT_CODE)
                response.setError(`The program exited with ${code}.`);
            respond(null, response);
        });
    },
});
server.bindAsync("127.0.0.1:0", ServerCredentials.createInsecure(), (error, port) => {
    if (error !== null) throw error;
    // The engine reads the port from standard output.
    console.log(String(port));
});
