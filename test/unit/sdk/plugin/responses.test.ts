/** What the engine gets of a failure. */
import type { sendUnaryData, ServerUnaryCall, ServiceError } from "@grpc/grpc-js";
import { ErrorResourceInitFailed } from "@pulumi/pulumi/proto/provider_pb";
import { Status } from "@pulumi/pulumi/proto/status_pb";
import { expect, test } from "@jest/globals";
import { InitializationError } from "../../../../provider/engine/serve";
import { unaryHandler } from "../../../../sdk/plugin/responses";

function failureOf(work: () => Promise<object>): Promise<ServiceError> {
    return new Promise((resolve) => {
        const answer: sendUnaryData<object> = (error) => {
            resolve(error as ServiceError);
        };
        unaryHandler(work)({ request: {} } as ServerUnaryCall<object, object>, answer);
    });
}

test("an error is its message alone, unchanged", async () => {
    const error = await failureOf(() => Promise.reject(new Error("Correct outscale:region.")));
    expect(error.details).toBe("Correct outscale:region.");
    expect(error.metadata.getMap()).toEqual({});
});

test("an object that was made before a later step failed comes with the error", async () => {
    const made = { id: "aar-1", properties: { list: ["a"], none: null }, reasons: ["It is not proven."] };
    const failure = new InitializationError(made.id, made.properties, made.reasons);
    const error = await failureOf(() => Promise.reject(failure));
    const [bytes] = error.metadata.get("grpc-status-details-bin");
    const [detail] = Status.deserializeBinary(bytes as Buffer).getDetailsList();
    expect(detail?.getTypeName()).toBe("pulumirpc.ErrorResourceInitFailed");
    const kept = ErrorResourceInitFailed.deserializeBinary(detail?.getValue_asU8() ?? new Uint8Array());
    expect(kept.getId()).toBe("aar-1");
    expect(kept.getProperties()?.toJavaScript()).toEqual(made.properties);
    expect(kept.getReasonsList()).toEqual(made.reasons);
});
