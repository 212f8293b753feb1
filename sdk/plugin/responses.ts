/** Wraps the plugin's functions as gRPC handlers, and converts their errors into responses for the Pulumi engine. */
import type { handleUnaryCall, ServiceError } from "@grpc/grpc-js";
import { ErrorResourceInitFailed } from "@pulumi/pulumi/proto/provider_pb";
import { Status } from "@pulumi/pulumi/proto/status_pb";
import { InitializationError } from "../serving";
import { Any, grpc, Struct } from "./protocol";

export function unaryHandler<Request, Response>(
    handle: (request: Request) => Response | Promise<Response>,
): handleUnaryCall<Request, Response> {
    return ({ request }, callback) => {
        const respond = async (): Promise<Response> => handle(request);
        respond().then(
            (response) => {
                callback(null, response);
            },
            (error: unknown) => {
                callback(toServiceError(error));
            },
        );
    };
}

function toServiceError(error: unknown): Partial<ServiceError> {
    const message = error instanceof Error ? error.message : String(error);
    const metadata = new grpc.Metadata();
    // An InitializationError means that the resource exists despite the error. Attach its state for the engine to
    // store.
    if (error instanceof InitializationError) {
        const { id, properties, reasons } = error;
        const detail = new ErrorResourceInitFailed()
            .setId(id)
            .setProperties(Struct.fromJavaScript(properties as Record<string, never>))
            .setReasonsList([...reasons]);
        const packed = new Any();
        packed.pack(detail.serializeBinary(), "pulumirpc.ErrorResourceInitFailed");
        const status = new Status().setCode(grpc.status.UNKNOWN).setMessage(message).setDetailsList([packed]);
        metadata.add("grpc-status-details-bin", Buffer.from(status.serializeBinary()));
    }
    return { code: grpc.status.UNKNOWN, details: message, message, metadata };
}
