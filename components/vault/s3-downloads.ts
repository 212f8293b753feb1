/** Defines the s3:// URLs from which nodes and drills download programs, and the policy that allows it. */
import { policyDocument, allow, type ArnScope, type PolicyDocument } from "../shared/aws/policies";

const S3_SCHEME = "s3://";

/** An object's key goes into an IAM policy, so it must have no wildcard or policy variable. */
export const S3_URL_PATTERN =
    /^s3:\/\/[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]\/[A-Za-z0-9._~/+=@-]*[A-Za-z0-9._~+=@-]$/;
export const S3_URL_HINT = "s3://<bucket>/<key> with a key of letters, digits and ._~/+=@-";

/** Returns the s3:// form of an object's HTTPS address, which the console calls "Object URL". */
export function toS3Url(url: string): string | undefined {
    const [, bucket, path] =
        /^https:\/\/(?:([^/]+)\.)?s3(?:[.-][a-z0-9.-]+)?\.amazonaws\.com(?:\.cn)?\/(.+)$/.exec(url) ?? [];
    return path && `${S3_SCHEME}${bucket === undefined ? "" : `${bucket}/`}${path}`;
}

/** Returns those of the URLs that are in S3, as `<bucket>/<key>`. */
export function listS3Objects(urls: readonly (string | undefined)[]): readonly string[] {
    return urls.flatMap((url) => (url?.startsWith(S3_SCHEME) === true ? [url.slice(S3_SCHEME.length)] : []));
}

/** Allows reading exactly these objects, in whatever region they are, and whichever KMS key encrypts them. */
export function buildDownloadPolicy(
    { partition }: Pick<ArnScope, "partition">,
    objects: readonly string[],
): PolicyDocument {
    const toArn = (path: string): string => `arn:${partition}:s3:::${path}`;
    const buckets = new Set(objects.map((path) => path.slice(0, path.indexOf("/"))));
    return policyDocument([
        allow("Download", ["s3:GetObject"], objects.map(toArn)),
        {
            ...allow("DecryptDownloads", ["kms:Decrypt"], ["*"]),
            Condition: {
                StringLike: { "kms:ViaService": "s3.*.amazonaws.com" },
                // With an S3 Bucket Key, the context is the bucket instead of the object.
                StringEquals: { "kms:EncryptionContext:aws:s3:arn": [...objects, ...buckets].map(toArn) },
            },
        },
    ]);
}
