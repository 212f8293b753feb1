/** Protects S3 requests with Content-MD5, for stores that lack AWS's newer checksums. */
import { hash } from "node:crypto";
import type { S3Client } from "@aws-sdk/client-s3";

const COMMANDS_WITH_DATA = ["PutObjectCommand", "UploadPartCommand", "DeleteObjectsCommand"];

/**
 * With WHEN_REQUIRED, the SDK sends uploads without any checksum, which a bucket with Object Lock refuses. And it still
 * sends DeleteObjects with CRC32, where older stores demand Content-MD5 (minio/minio#20845).
 */
export function useContentMd5(client: S3Client): void {
    client.middlewareStack.add(
        (next, { commandName = "" }) =>
            (args) => {
                if (!COMMANDS_WITH_DATA.includes(commandName)) return next(args);
                // The cast is safe: in this step the request is an HTTP request, and this package streams no body.
                const request = args.request as {
                    headers: Record<string, string>;
                    body?: string | Uint8Array;
                };
                const others = Object.entries(request.headers).filter(
                    ([name]) => !/^x-amz-(sdk-)?checksum-/.test(name),
                );
                const digest = hash("md5", request.body ?? "", "base64");
                request.headers = { ...Object.fromEntries(others), "content-md5": digest };
                return next(args);
            },
        // After the SDK has added its checksum, and before it signs.
        { step: "build", priority: "low", name: "contentMd5" },
    );
}
