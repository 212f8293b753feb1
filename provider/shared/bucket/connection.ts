/** Creates the S3 client for a bucket, on AWS or at a compatible store, and explains the failures of its calls. */
import type * as S3 from "@aws-sdk/client-s3";
import { awsClientSettings } from "../https/aws-client";
import { useContentMd5 } from "./content-md5";
import { StoreFailed, type StoreFeatures } from "./store-failed";

/** A connection's idle timeout. It is long because Vault pauses the download while it restores a snapshot. */
const SOCKET_TIMEOUT_MS = 300_000;
const AWS_ENDPOINT = /\.(amazonaws\.(com|com\.cn|eu)|api\.aws)(:\d+)?(\/|$)/;

export interface S3Location {
    readonly bucket: string;
    /** Default: the region of the environment or the profile. */
    readonly region?: string | undefined;
    /** The KMS key that encrypts new objects. Default: the bucket's key. */
    readonly kmsKeyId?: string | undefined;
    /** The endpoint of an S3-compatible service. Default: that of the environment or the profile, or AWS's. */
    readonly endpoint?: string | undefined;
}

export interface S3Connection extends S3Location, StoreFeatures {
    readonly sdk: typeof S3;
    readonly client: S3.S3Client;
    /** Sends a request. @throws StoreFailed */
    readonly call: <T>(operation: string, subject: string, send: () => Promise<T>) => Promise<T>;
}

export async function connectToS3(location: S3Location): Promise<S3Connection> {
    const { region, endpoint, kmsKeyId } = location;
    const sdk = await import("@aws-sdk/client-s3");
    const client = new sdk.S3Client({
        ...(region !== undefined && { region }),
        ...(endpoint !== undefined && { endpoint }),
        maxAttempts: 4,
        ...awsClientSettings({
            connectionTimeout: 10_000,
            requestTimeout: 120_000,
            socketTimeout: SOCKET_TIMEOUT_MS,
        }),
        // With custom agents, the SDK would send `Expect: 100-continue` without waiting for the response.
        expectContinueHeader: false,
    });
    // Other stores rarely have a DNS name and a certificate for each bucket.
    client.config.forcePathStyle = endpoint !== undefined || (await hasOtherEndpoint(client));
    const features: StoreFeatures = {
        sendsChecksums: (await client.config.requestChecksumCalculation()) !== "WHEN_REQUIRED",
        asksForChecksums: (await client.config.responseChecksumValidation()) !== "WHEN_REQUIRED",
        usesKms: kmsKeyId !== undefined,
    };
    if (!features.sendsChecksums) useContentMd5(client);
    return {
        ...location,
        ...features,
        sdk,
        client,
        call: (operation, subject, send) =>
            send().catch((error: unknown) => {
                throw toStoreError(operation, `${location.bucket}/${subject}`, error, features);
            }),
    };
}

/** Checks whether AWS_ENDPOINT_URL_S3, AWS_ENDPOINT_URL or the profile names a store other than AWS's. */
async function hasOtherEndpoint({ config }: S3.S3Client): Promise<boolean> {
    const endpoint = await config.serviceConfiguredEndpoint?.();
    return endpoint !== undefined && !AWS_ENDPOINT.test(endpoint);
}

/** Wraps an SDK error. Its message is safe to show, because it contains no credentials. */
export function toStoreError(
    operation: string,
    subject: string,
    error: unknown,
    features: StoreFeatures,
): StoreFailed {
    if (error instanceof StoreFailed) return error;
    const answer =
        error instanceof Error ? { code: error.name, message: error.message } : { message: "unknown" };
    return new StoreFailed(operation, subject, answer, error, features);
}
