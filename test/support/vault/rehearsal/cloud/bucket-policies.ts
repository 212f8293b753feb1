/** Stores bucket policies in moto's place. moto would apply their refusals without the conditions; `Rights` applies both. */
import { errorResponse, type Handlers } from "../../../../../tools/services/aws/mock/calls";

export function bucketPolicyHandlers(): Handlers {
    const policies = new Map<string, Buffer>();
    return {
        "s3:*": async (call, next) => {
            const [, bucket] = /^\/([^/?]+)\/?\?policy=?$/.exec(call.path) ?? [];
            if (bucket === undefined) {
                const response = await next();
                // A bucket's policy ends with the bucket.
                if (call.action === "DELETE" && response.status === 204)
                    policies.delete(call.path.replace(/^\/|\/$/g, ""));
                return response;
            }
            if (call.action === "GET") {
                const body = policies.get(bucket);
                if (body === undefined)
                    return errorResponse(call, "NoSuchBucketPolicy", "The bucket has no policy", 404);
                return { status: 200, headers: { "content-type": "application/json" }, body };
            }
            if (call.action === "PUT") policies.set(bucket, call.body);
            else policies.delete(bucket);
            // moto can apply a policy without conditions, and needs it to answer anonymous requests.
            if (!call.body.includes("Condition")) return next();
            return { status: 204, headers: {}, body: Buffer.alloc(0) };
        },
    };
}
