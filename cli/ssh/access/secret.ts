/** Reads a rotated SSH key from AWS Secrets Manager, using the AWS SDK's default credentials. */
import { PortcullisError, withSubject } from "../../../provider/shared/errors";
import { describeAwsError, explainAwsFailure } from "../../../provider/shared/https/aws-client";
import type { CertifiedKey } from "../../../workloads/ssh/certificates/certified-key";
import { buildAwsClientOptions } from "../../../workloads/ssh/lambda/client-options";
import { parseRotatedKey, type RotatedKey } from "../../../workloads/ssh/login/rotated-key";
import { SIGN_IN_REMEDIES } from "./sign-in-remedies";

/** The SSH key for logging in to the workers (the machines that accept the key). It is never written to disk. */
export type LoginKey = RotatedKey & Partial<CertifiedKey>;

/** A source of login keys: a Secrets Manager secret, or a signer that issues certificates. */
export interface KeySource {
    /** Undefined if the AWS SDK's configuration decides the region. */
    readonly region: string | undefined;
    readonly read: () => Promise<LoginKey>;
    /** Returns the rotation schedule, or undefined if there is none or the caller's role may not read it. */
    readonly readRotation: () => Promise<RotationState | undefined>;
}

export interface RotationState {
    readonly isEnabled: boolean;
    readonly next: Date | undefined;
    readonly last: Date | undefined;
}

/** Remedies for specific AWS errors, by error name. */
const REMEDIES: Readonly<Record<string, string>> = {
    ResourceNotFoundException: "Check the secret's name and region; an ARN contains both.",
    ValidationException: "Use the secret's name or ARN.",
    AccessDeniedException:
        "Add this machine's role to the `readers` of SshKeyRotation, or attach the output `readPolicy` to that role.",
    CredentialsProviderError:
        "Run this on a machine whose role is in the `readers` of SshKeyRotation, or sign in to AWS first.",
    ...SIGN_IN_REMEDIES,
};

/**
 * Returns a key source that reads the secret.
 * @param secretId the secret's name or ARN; an ARN also names its region
 */
export async function openSecret(secretId: string, region = parseRegion(secretId)): Promise<KeySource> {
    const sdk = await import("@aws-sdk/client-secrets-manager");
    const client = new sdk.SecretsManagerClient(buildAwsClientOptions(region));
    const request = { SecretId: secretId };
    return {
        region,
        read: async () => {
            const command = new sdk.GetSecretValueCommand(request);
            const response = await client.send(command).catch((error: unknown) => {
                throw secretReadError(secretId, error);
            });
            return withSubject(secretId, () => parseRotatedKey(response.SecretString));
        },
        readRotation: async () => {
            try {
                const description = await client.send(new sdk.DescribeSecretCommand(request));
                const { RotationEnabled: isEnabled = false, NextRotationDate, LastRotatedDate } = description;
                return { isEnabled, next: NextRotationDate, last: LastRotatedDate };
            } catch (error) {
                if (error instanceof Error && error.name === "AccessDeniedException") return undefined;
                throw secretReadError(secretId, error);
            }
        },
    };
}

function parseRegion(secretId: string): string | undefined {
    return /^arn:aws[a-z-]*:secretsmanager:([a-z0-9-]+):/.exec(secretId)?.[1];
}

function secretReadError(secretId: string, error: unknown): PortcullisError {
    const { name, message } = error instanceof Error ? error : new Error("unknown error");
    const serviceError = (problem: string, remedy: string): PortcullisError =>
        new PortcullisError({ code: "ServiceError", problem, remedy, cause: error });
    const explained = explainAwsFailure(error);
    if (explained !== undefined)
        return serviceError(`The secret ${secretId} cannot be read: ${explained.why}.`, explained.remedy);
    if (message === "Region is missing") {
        return serviceError(
            `The secret ${secretId} cannot be read: its region is not set.`,
            "Use the secret's ARN, or set the region with --region or AWS_REGION.",
        );
    }
    if (message.includes("secret value for staging label")) {
        return serviceError(
            `The secret ${secretId} has no key yet: its first rotation has not finished.`,
            "Wait a few minutes. If it takes longer, the log of the rotation's Lambda function shows which workers do not accept the key, and why.",
        );
    }
    return serviceError(
        `The secret ${secretId} cannot be read (${describeAwsError(error)}).`,
        REMEDIES[name] ?? "Check that this machine can reach AWS Secrets Manager, and try again.",
    );
}
