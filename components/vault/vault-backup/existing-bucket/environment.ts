/** Builds the variables with which VaultBackup's jobs reach an existing bucket. */
import type { JobSettings } from "../settings";

type ExistingBucket = NonNullable<JobSettings["existingBucket"]>;

/** Not every store takes AWS's newer checksums. OUTSCALE prescribes these settings for OOS. */
export const CHECKSUM_DEFAULTS = {
    AWS_REQUEST_CHECKSUM_CALCULATION: "WHEN_REQUIRED",
    AWS_RESPONSE_CHECKSUM_VALIDATION: "WHEN_REQUIRED",
} as const;

/** The kubelet reads the Secret, so the access key never passes through Pulumi. */
export function buildAccessKeyVariables({ secretName, accessKeyIdKey, secretAccessKeyKey }: ExistingBucket) {
    const keys = { AWS_ACCESS_KEY_ID: accessKeyIdKey, AWS_SECRET_ACCESS_KEY: secretAccessKeyKey };
    return Object.entries(keys).map(([name, key]) => ({
        name,
        valueFrom: { secretKeyRef: { name: secretName, key } },
    }));
}
