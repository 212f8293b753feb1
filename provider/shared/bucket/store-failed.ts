/** Defines the errors of S3 calls, with a remedy for each common cause. */
import { PortcullisError } from "../errors";
import { explainAwsFailure, isNetworkFailure } from "../https/aws-client";

/** Thrown if an object that is read as text exceeds the size limit. */
export class TextTooLong extends Error {}

/** The features of AWS that a client uses, and that other stores may lack. */
export interface StoreFeatures {
    readonly sendsChecksums: boolean;
    readonly asksForChecksums: boolean;
    readonly usesKms: boolean;
}

/** Why a call failed. At least one of the two is given. */
export interface StoreAnswer {
    /** S3's error code, or the name of the SDK's error. */
    readonly code?: string;
    readonly message?: string;
}

const NAME_TAKEN = /^(PreconditionFailed|ConditionalRequestConflict)/;

/** S3 rejected a call, or did not respond. */
export class StoreFailed extends PortcullisError {
    /** Whether a write found that another has, or is about to have, the object's name. */
    public readonly isNameTaken: boolean;

    constructor(
        operation: string,
        subject: string,
        { code = "", message = "" }: StoreAnswer,
        cause?: unknown,
        features?: StoreFeatures,
    ) {
        const reason = [code, message].filter((part) => part !== "").join(": ");
        // The store need not be AWS, so a network failure gets its remedy below.
        const explanation = isNetworkFailure(cause) ? undefined : explainAwsFailure(cause);
        super({
            code: "ServiceError",
            property: "bucket",
            problem: `S3 call failed: ${operation} of ${subject} (${explanation?.why ?? reason.slice(0, 400)}).`,
            remedy:
                explanation?.remedy ??
                (features && suggestSetting(operation, code, message, features)) ??
                chooseRemedy(operation, code, message),
            cause,
        });
        this.name = "StoreFailed";
        this.isNameTaken = NAME_TAKEN.test(code);
    }
}

/** Stores differ in how they refuse a header that they do not know, and many do not name it. */
const UNSUPPORTED_REQUEST =
    /^(NotImplemented|Invalid(Request|Argument|Digest)|Bad(Request|Digest)|MalformedXML|MissingContent|XAmzContentSHA256Mismatch|Unsupported)/i;

/** Names the settings that turn off what the refused call used. */
function suggestSetting(
    operation: string,
    code: string,
    message: string,
    features: StoreFeatures,
): string | undefined {
    const isUnsupported = UNSUPPORTED_REQUEST.test(code) || /checksum/i.test(code + message);
    if (!isUnsupported || /^(List|Abort)/.test(operation)) return undefined;
    const remedies: string[] = [];
    if (operation === "GetObject" ? features.asksForChecksums : features.sendsChecksums)
        remedies.push(
            "If the store lacks AWS's newer checksums, set AWS_REQUEST_CHECKSUM_CALCULATION=WHEN_REQUIRED and AWS_RESPONSE_CHECKSUM_VALIDATION=WHEN_REQUIRED. Uploads then carry Content-MD5.",
        );
    if (features.usesKms && /^(Put|Create)/.test(operation))
        remedies.push("If the store has no KMS, leave out --kms-key-id or --to-kms-key-id.");
    return remedies.length === 0 ? undefined : remedies.join(" ");
}

function chooseRemedy(operation: string, code: string, message: string): string {
    // A conditional write found that the object already exists. This run may have written the object itself, in an
    // attempt whose response was lost.
    if (NAME_TAKEN.test(code)) {
        return "An object with this name already exists and was not changed. Run again.";
    }
    // The SDK raises the next two errors itself, before it sends a request.
    if (message.includes("Region is missing")) return "Set AWS_REGION.";
    if (code === "CredentialsProviderError") {
        return "Sign in to AWS as for any AWS tool: with AWS_PROFILE, or with the role of the job. For another store, set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.";
    }
    if (/^(InvalidAccessKeyId|SignatureDoesNotMatch)/.test(code))
        return "Check AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or the profile. A key for a store other than AWS needs that store's --s3-endpoint.";
    if (code === "NoSuchBucket")
        return "Create the bucket, or check the bucket's name and region, and the endpoint.";
    if (/Invalid URL|not a valid URI|\bEPROTO\b/.test(message))
        return "Give the endpoint as a URL with the store's scheme, https:// or http://.";
    if (/^(PermanentRedirect|AuthorizationHeaderMalformed|IllegalLocationConstraint)/.test(code))
        return "The bucket is in another region. Give its region in --region, or in --to-region if it receives copies.";
    if (code === "InvalidBucketName" || message.includes("Invalid ARN"))
        return "Give only the bucket's name, not its URL or ARN.";
    if (/^(SlowDown|ServiceUnavailable|InternalError|Throttling|TimeoutError)/.test(code))
        return "S3 is unavailable. Run again in a minute.";
    if (/\b(ECONNREFUSED|ECONNRESET|ETIMEDOUT|EHOSTUNREACH|ENETUNREACH|ENOTFOUND|EAI_AGAIN)\b/.test(message))
        return "Check the region, the endpoint and the network path to S3, and run again.";
    switch (operation) {
        case "ListObjectsV2":
            return "Give the role s3:ListBucket on the bucket, and check the bucket's name and region. Nothing was deleted.";
        case "GetObject":
            return "Give the role s3:GetObject on the objects and kms:Decrypt on their key, and check the names of the bucket and the object.";
        case "DeleteObjects":
            return "Give the role s3:DeleteObject on the objects, and run again. Objects that were already deleted are no longer listed.";
        // The remaining operations are uploads.
        default:
            return "Give the role s3:PutObject on the objects, and kms:GenerateDataKey and kms:Decrypt on their key. Check the bucket's name and region, and run again.";
    }
}
