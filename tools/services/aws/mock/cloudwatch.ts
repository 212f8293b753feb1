/** Translates CloudWatch calls from CBOR, which Pulumi's AWS provider sends, to JSON for moto, the AWS mock. */
import { cbor } from "@smithy/core/cbor";
import { z } from "zod";
import { callJson } from "../moto-calls";
import { queryResponse, type Handlers } from "./calls";

const HEADERS = { "content-type": "application/cbor", "smithy-protocol": "rpc-v2-cbor" };

export function createCloudWatchHandlers(motoUrl: string): Handlers {
    return {
        // moto lacks this action, but enabling no metrics turns all of them off.
        async "autoscaling:DisableMetricsCollection"(call, next) {
            const { AutoScalingGroupName = "", Version = "" } = call.form;
            const response = await next({ Action: "EnableMetricsCollection", AutoScalingGroupName, Version });
            return response.status === 200 ? queryResponse(call) : response;
        },
        // Handlers are keyed by service and HTTP method. "monitoring" is CloudWatch's service name in AWS requests.
        async "monitoring:POST"({ path, body }, next) {
            const [, service, action] = /^\/service\/(\w+)\/operation\/(\w+)$/.exec(path) ?? [];
            if (action === undefined) return next();
            const parameters = z.looseObject({}).parse(cbor.deserialize(body));
            const result = await callJson(motoUrl, "monitoring", `${service}.${action}`, parameters);
            // Drop timestamps: they would need a CBOR tag, and the provider does not read them.
            const text = JSON.stringify(result, (key, value: unknown) =>
                key.endsWith("Timestamp") ? undefined : value,
            );
            return { status: 200, headers: HEADERS, body: Buffer.from(cbor.serialize(JSON.parse(text))) };
        },
    };
}
