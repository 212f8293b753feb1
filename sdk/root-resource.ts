/** Reads and sets the engine's root resource, which shows every provider process that a program runs (docs/adr/0053). */
import { createRequire } from "node:module";
import type * as Grpc from "@grpc/grpc-js";
import type * as Services from "@pulumi/pulumi/proto/engine_grpc_pb";
import type * as Messages from "@pulumi/pulumi/proto/engine_pb";

const URN_START = /^urn:pulumi:(.+?)::(.+?)::/;

/** Returns the name of the stack whose program runs, without its organization. Undefined in a refresh or a destroy. */
export function readRunningStack(address: string): Promise<string | undefined> {
    const { engine, messages } = connectEngine(address);
    return new Promise((resolve) => {
        engine.getRootResource(new messages.GetRootResourceRequest(), (error, response) => {
            engine.close();
            resolve(error ? undefined : URN_START.exec(response.getUrn())?.[1]);
        });
    });
}

/** Sets the root resource to the stack of a declared resource. Node's SDK does so itself, but not every language's. */
export function setRootResource(address: string, resourceUrn: string): Promise<void> {
    const [start = "", stack = "", project = ""] = URN_START.exec(resourceUrn) ?? [];
    const { engine, messages } = connectEngine(address);
    const request = new messages.SetRootResourceRequest().setUrn(
        `${start}pulumi:pulumi:Stack::${project}-${stack}`,
    );
    return new Promise((resolve) => {
        // An engine without this call can still deploy.
        engine.setRootResource(request, () => {
            engine.close();
            resolve();
        });
    });
}

/** Loads the SDK's modules by hand, so that the build leaves them out of the provider's bundle. */
function connectEngine(address: string) {
    const load = createRequire(createRequire(__filename).resolve("@pulumi/pulumi/package.json"));
    // `require` returns `any`, so cast each module to its declared types.
    const { credentials } = load("@grpc/grpc-js") as typeof Grpc;
    const { EngineClient } = load("./proto/engine_grpc_pb") as typeof Services;
    const messages = load("./proto/engine_pb") as typeof Messages;
    // The engine is on this machine, but gRPC would otherwise connect through `https_proxy`.
    const engine = new EngineClient(address, credentials.createInsecure(), { "grpc.enable_http_proxy": 0 });
    return { engine, messages };
}
