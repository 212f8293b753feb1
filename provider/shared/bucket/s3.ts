/** Implements ObjectStore on S3. A multipart upload only becomes an object when the caller completes it. */
import type * as S3 from "@aws-sdk/client-s3";
import type { Readable } from "node:stream";
import { splitIntoBatches } from "../group-by";
import { connectToS3, toStoreError, type S3Connection, type S3Location } from "./connection";
import type { ObjectStore, StoredObject, Upload } from "./store";
import { StoreFailed, TextTooLong } from "./store-failed";
import { withUnsignedPayload } from "./unsigned-payload";
import { LIMITS, readAtMost } from "../input/limits";

export type { S3Location } from "./connection";

/** S3's limits. */
const MAX_PARTS = 10_000;
const MAX_DELETE_BATCH = 1_000;

/** Opens a bucket with the SDK's default credential chain: environment, profile, web identity, container, instance. */
export async function openS3(location: S3Location): Promise<ObjectStore> {
    const s3 = await connectToS3(location);
    const { sdk, client, call, bucket: Bucket } = s3;
    return {
        upload: (key) => new MultipartUpload(s3, key),
        async put(key, text, { overwrite = false } = {}) {
            const params: S3.PutObjectCommandInput = {
                Bucket,
                Key: key,
                Body: text,
                ContentType: "application/json",
                ...checksumParams(s3, "SHA256"),
                ...encryptionParams(s3),
            };
            const send = (condition = {}) =>
                client.send(new sdk.PutObjectCommand({ ...params, ...condition }));
            await call<unknown>("PutObject", key, () => (overwrite ? send() : writeOnce(s3, key, send)));
        },
        async *get(key) {
            const { Body } = await call("GetObject", key, () =>
                client.send(new sdk.GetObjectCommand({ Bucket, Key: key })),
            );
            try {
                // In Node, the body is a byte stream.
                for await (const chunk of Body as Readable) yield chunk as Buffer;
            } catch (error) {
                throw toStoreError("GetObject", `${Bucket}/${key}`, error, s3);
            }
        },
        async getText(key) {
            try {
                const { Body } = await client.send(new sdk.GetObjectCommand({ Bucket, Key: key }));
                return await readLimitedText(Body as Readable);
            } catch (error) {
                if (error instanceof sdk.NoSuchKey) return undefined;
                throw toStoreError("GetObject", `${Bucket}/${key}`, error, s3);
            }
        },
        list: (prefix) => listObjects(s3, prefix),
        async delete(keys) {
            for (const batch of splitIntoBatches(keys, MAX_DELETE_BATCH)) {
                const Delete = { Objects: batch.map((Key) => ({ Key })), Quiet: true };
                const { Errors = [] } = await call(
                    "DeleteObjects",
                    `${batch[0] ?? ""} (1 of ${batch.length} objects)`,
                    () => client.send(new sdk.DeleteObjectsCommand({ Bucket, Delete })),
                );
                const [firstError] = Errors;
                if (firstError !== undefined) {
                    const { Key = "an object", Code = "no reason given" } = firstError;
                    throw new StoreFailed("DeleteObjects", `${Bucket}/${Key}`, { code: Code });
                }
            }
        },
        close: () => {
            client.destroy();
        },
    };
}

async function listObjects(
    { sdk, client, call, bucket: Bucket }: S3Connection,
    prefix: string,
): Promise<StoredObject[]> {
    const objects: StoredObject[] = [];
    let continuationToken: string | undefined;
    for (;;) {
        const params = { Bucket, Prefix: prefix, ContinuationToken: continuationToken };
        const command = new sdk.ListObjectsV2Command(params);
        const page = await call("ListObjectsV2", prefix, () => client.send(command));
        for (const { Key, Size, LastModified } of page.Contents ?? []) {
            if (Key === undefined || Size === undefined || LastModified === undefined) {
                const message = "an object without name, size or time";
                throw new StoreFailed("ListObjectsV2", Bucket, { message });
            }
            objects.push({ key: Key, size: Size, lastModified: LastModified });
        }
        if (page.IsTruncated !== true) return objects;
        continuationToken = page.NextContinuationToken;
        if (continuationToken === undefined || continuationToken === "") {
            throw new StoreFailed("ListObjectsV2", Bucket, { message: "the list was cut short" });
        }
    }
}

/** Writes an object unless it exists. If the store has no conditional writes, looks for the object first. */
async function writeOnce(
    s3: S3Connection,
    key: string,
    send: (condition: { IfNoneMatch?: string }) => Promise<unknown>,
): Promise<void> {
    try {
        await send({ IfNoneMatch: "*" });
    } catch (error) {
        if (!(error instanceof Error) || error.name !== "NotImplemented") throw error;
        if ((await listObjects(s3, key)).some((object) => object.key === key))
            throw new StoreFailed("PutObject", `${s3.bucket}/${key}`, {
                code: "PreconditionFailed",
                message: "it exists",
            });
        await send({});
    }
}

/** A multipart upload that sends each part as soon as it is written. */
class MultipartUpload implements Upload {
    #uploadId: Promise<string> | undefined;
    readonly #parts: Promise<S3.CompletedPart>[] = [];

    constructor(
        private readonly s3: S3Connection,
        private readonly key: string,
    ) {}

    async write(part: Uint8Array): Promise<void> {
        this.#uploadId ??= this.#begin();
        const partUpload = this.#send(part, this.#parts.length + 1, this.#uploadId);
        this.#parts.push(partUpload);
        await partUpload;
    }

    async complete(): Promise<void> {
        const [UploadId, Parts] = [await this.#uploadId, await Promise.all(this.#parts)];
        const { sdk, client, call } = this.s3;
        const params = { ...this.#object, UploadId, MultipartUpload: { Parts } };
        await call("CompleteMultipartUpload", this.key, () =>
            writeOnce(this.s3, this.key, (condition) =>
                client.send(new sdk.CompleteMultipartUploadCommand({ ...params, ...condition })),
            ),
        );
    }

    /** Never rejects. Returns the error's text if the abort fails. */
    async abort(): Promise<string | undefined> {
        // Wait for the parts in flight: S3 would keep a part that arrives after the abort.
        await Promise.allSettled(this.#parts);
        try {
            const UploadId = await this.#uploadId;
            if (UploadId === undefined) return undefined;
            await this.s3.call("AbortMultipartUpload", this.key, () =>
                this.s3.client.send(
                    new this.s3.sdk.AbortMultipartUploadCommand({ ...this.#object, UploadId }),
                ),
            );
            return undefined;
        } catch (error) {
            return error instanceof StoreFailed ? error.problem : "unknown";
        }
    }

    get #object() {
        return { Bucket: this.s3.bucket, Key: this.key };
    }

    async #begin(): Promise<string> {
        const command = new this.s3.sdk.CreateMultipartUploadCommand({
            ...this.#object,
            ...checksumParams(this.s3, "CRC32"),
            ...encryptionParams(this.s3),
        });
        const { UploadId } = await this.s3.call("CreateMultipartUpload", this.key, () =>
            this.s3.client.send(command),
        );
        if (UploadId !== undefined) return UploadId;
        throw new StoreFailed("CreateMultipartUpload", this.key, {
            message: "the response has no upload ID",
        });
    }

    async #send(Body: Uint8Array, PartNumber: number, uploadId: Promise<string>): Promise<S3.CompletedPart> {
        if (PartNumber > MAX_PARTS) {
            throw new StoreFailed("UploadPart", this.key, { message: `the limit is ${MAX_PARTS} parts` });
        }
        const part = { ...this.#object, UploadId: await uploadId, PartNumber, Body };
        const command = new this.s3.sdk.UploadPartCommand({ ...part, ...checksumParams(this.s3, "CRC32") });
        const { ETag, ChecksumCRC32 } = await this.s3.call("UploadPart", this.key, () =>
            this.s3.client.send(withUnsignedPayload(command)),
        );
        return { PartNumber, ETag, ...(this.s3.sendsChecksums && { ChecksumCRC32 }) };
    }
}

/** Reads a body as text, up to a limit that protects the process's memory. */
async function readLimitedText(body: Readable): Promise<string> {
    const tooLong = () => new TextTooLong(`it has more than ${LIMITS.settings.bytes} bytes`);
    return (await readAtMost(body, LIMITS.settings, tooLong)).toString("utf8");
}

/** Naming an algorithm would override the user's WHEN_REQUIRED. */
function checksumParams({ sendsChecksums }: S3Connection, ChecksumAlgorithm: S3.ChecksumAlgorithm) {
    return sendsChecksums ? { ChecksumAlgorithm } : {};
}

function encryptionParams({ kmsKeyId }: S3Location) {
    return kmsKeyId === undefined ? {} : { ServerSideEncryption: "aws:kms" as const, SSEKMSKeyId: kmsKeyId };
}
