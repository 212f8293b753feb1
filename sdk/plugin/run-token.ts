/** Refuses gRPC calls to the plugin that lack the run's token, as Pulumi's own servers do with `PULUMI_GRPC_AUTH=require`. */
import type { ServerInterceptor } from "@grpc/grpc-js";
import { hash, timingSafeEqual } from "node:crypto";
import { grpc } from "./protocol";

const digest = (text: string) => hash("sha256", text, "buffer");

export const checkRunToken: ServerInterceptor = (_method, call) => {
    const token = process.env.PULUMI_RPC_TOKEN;
    const listener = new grpc.ServerListenerBuilder().withOnReceiveMetadata((metadata, next) => {
        const given = metadata.get("authorization").join();
        // An engine before 3.283 has no token.
        if (!token || timingSafeEqual(digest(given), digest(`Bearer ${token}`))) next(metadata);
        else
            call.sendStatus({
                code: grpc.status.UNAUTHENTICATED,
                details: "The call lacks the run's token.",
            });
    });
    return new grpc.ServerInterceptingCall(call, {
        start: (next) => {
            next(listener.build());
        },
    });
};
