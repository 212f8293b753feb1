/** Stores Vault recovery shares in AWS Secrets Manager, one secret per share. */
import { PortcullisError } from "../../shared/errors";
import { awsClientSettings, explainAwsFailure } from "../../shared/https/aws-client";
import { redactSecrets } from "../../shared/text/redaction";
import { nameArgument, quoteArgument } from "../../shared/text/naming";
import type { VaultInitializationInputs } from "./inputs";

type SecretsManagerLocation = NonNullable<VaultInitializationInputs["secretsManager"]>;

export interface ShareSecrets {
    /** The secrets' names, in the order of the shares. */
    readonly names: readonly string[];
    /**
     * Creates the secrets and writes a placeholder to each, to detect missing permissions before Vault's `sys/init`. An
     * existing secret is reused in two cases: its tags show that it is empty and belongs to `owner`, or they show that
     * its share is from `previousAttempt`. Any other secret is refused, because its share may belong to a live cluster
     * whose Pulumi state was lost.
     * @param previousAttempt the id of an earlier initialisation attempt whose cluster is gone
     */
    prepare(owner: string, previousAttempt: string | undefined): Promise<void>;
    /** Writes the shares one by one, and tags each secret with the id of this initialisation attempt. */
    deliver(shares: readonly string[], attempt: string): Promise<void>;
}

const SHARE_STATUS_TAG = "portcullis:recovery-share";
const OWNER_TAG = "portcullis:owner";
const ATTEMPT_TAG = "portcullis:initialization";
const NO_SHARE = "no share yet";
const TIMEOUTS = { connectionTimeout: 10_000, requestTimeout: 60_000 };

export function listShareSecretNames(prefix: string, count: number): readonly string[] {
    return Array.from({ length: count }, (_none, index) => `${prefix}-${index + 1}`);
}

/** Creates the client. Credentials, and the endpoint in tests, come from the AWS SDK's environment and files. */
export async function openShareSecrets(
    location: SecretsManagerLocation,
    count: number,
): Promise<ShareSecrets> {
    const sdk = await import("@aws-sdk/client-secrets-manager");
    const client = new sdk.SecretsManager({ ...awsClientSettings(TIMEOUTS), region: location.region });
    const names = listShareSecretNames(location.prefix, count);

    const putValue = (name: string, value: string): Promise<unknown> =>
        callAws("PutSecretValue", name, [value], () =>
            client.putSecretValue({ SecretId: name, SecretString: value }),
        );

    const createOrReuse = async (name: string, owner: string, previousAttempt?: string): Promise<void> => {
        try {
            await callAws("CreateSecret", name, [], () =>
                client.createSecret({
                    Name: name,
                    Description: `A recovery share of a Vault cluster (${owner})`,
                    ...(location.kmsKeyId === undefined ? {} : { KmsKeyId: location.kmsKeyId }),
                    Tags: [
                        { Key: SHARE_STATUS_TAG, Value: NO_SHARE },
                        { Key: OWNER_TAG, Value: owner },
                    ],
                }),
            );
        } catch (error) {
            if (!(error instanceof PortcullisError)) throw error;
            // AWS returns InvalidRequestException for a name that is scheduled for deletion.
            const isNameTaken =
                error.cause instanceof sdk.ResourceExistsException ||
                error.cause instanceof sdk.InvalidRequestException;
            if (!isNameTaken) throw error;
            const { Tags = [], DeletedDate } = await callAws("DescribeSecret", name, [], () =>
                client.describeSecret({ SecretId: name }),
            ).catch((describeError: unknown) => {
                // Unless AWS said that the secret exists, the error of CreateSecret is the real cause.
                throw error.cause instanceof sdk.ResourceExistsException ? describeError : error;
            });
            const conflictError = (reason: string) => nameTakenError(name, reason, location, names);
            if (DeletedDate !== undefined)
                throw conflictError("is scheduled for deletion, and AWS keeps its name until then");
            const tags = new Map(Tags.map(({ Key, Value }) => [Key, Value]));
            const isEmpty = tags.get(SHARE_STATUS_TAG) === NO_SHARE && tags.get(OWNER_TAG) === owner;
            if (!isEmpty && (previousAttempt === undefined || tags.get(ATTEMPT_TAG) !== previousAttempt))
                throw conflictError("already exists, and may hold a share of another cluster");
        }
    };

    return {
        names,
        async prepare(owner, previousAttempt) {
            for (const name of names) await createOrReuse(name, owner, previousAttempt);
            for (const name of names) await putValue(name, NO_SHARE);
        },
        async deliver(shares, attempt) {
            const Tags = [
                { Key: SHARE_STATUS_TAG, Value: "held" },
                { Key: ATTEMPT_TAG, Value: attempt },
            ];
            for (const [index, share] of shares.slice(0, names.length).entries()) {
                const name = names[index] ?? "";
                // Tag first, so that a secret that may hold a share is never mistaken for an empty one.
                await callAws("TagResource", name, [], () => client.tagResource({ SecretId: name, Tags }));
                await putValue(name, share);
            }
        },
    };
}

/**
 * Tags secrets whose shares no longer work. Their values stay, because older snapshots need them. A failure is only a
 * warning, so that it does not keep the live shares out of the outputs.
 */
export async function markSecretsReplaced(
    region: string,
    names: readonly string[],
    warn: ((text: string) => void) | undefined,
): Promise<void> {
    const sdk = await import("@aws-sdk/client-secrets-manager");
    const client = new sdk.SecretsManager({ ...awsClientSettings(TIMEOUTS), region });
    const Tags = [{ Key: SHARE_STATUS_TAG, Value: "replaced" }];
    for (const name of names) {
        try {
            await callAws("TagResource", name, [], () => client.tagResource({ SecretId: name, Tags }));
        } catch (error) {
            if (!(error instanceof PortcullisError)) throw error;
            warn?.(
                `${error.problem} The recovery share in that secret no longer works. If the secret still exists, set its tag ${SHARE_STATUS_TAG} to "replaced".`,
            );
        }
    }
}

/** Runs an AWS call, and converts its error to a PortcullisError with `secrets` redacted. */
async function callAws<T>(
    operation: string,
    name: string,
    secrets: readonly string[],
    send: () => Promise<T>,
): Promise<T> {
    try {
        return await send();
    } catch (error) {
        const explanation = explainAwsFailure(error);
        if (explanation !== undefined) {
            throw new PortcullisError({
                code: "ServiceError",
                problem: `Could not call ${operation} in AWS Secrets Manager for "${name}": ${explanation.why}.`,
                remedy: explanation.remedy,
                cause: error,
            });
        }
        const reason = error instanceof Error ? `${error.name}: ${error.message}` : "unknown";
        throw new PortcullisError({
            code: "ServiceError",
            property: "secretsManager",
            problem: `AWS Secrets Manager refused ${operation} for "${name}" (${redactSecrets(reason, secrets, "[secret]").slice(0, 400)}).`,
            remedy: `Allow the AWS identity of this deployment CreateSecret, DescribeSecret, PutSecretValue and TagResource on these secrets, and check ${nameArgument("secretsManager")}.`,
            cause: error,
        });
    }
}

/** Builds the error for a name in use. The old secret is left alone: only the user knows whether it is still needed. */
function nameTakenError(
    name: string,
    reason: string,
    { region }: SecretsManagerLocation,
    names: readonly string[],
): PortcullisError {
    const command = `for name in ${names.join(" ")}; do aws secretsmanager delete-secret --region ${region} --secret-id "$name" --force-delete-without-recovery; done`;
    return new PortcullisError({
        code: "AmbiguousMatch",
        property: "secretsManager.prefix",
        problem: `The secret "${name}" ${reason}. The cluster was not initialised.`,
        remedy: `Use another ${quoteArgument("prefix")}. Or, if the old cluster and its snapshots are permanently gone, delete the old secrets with this command, wait a minute, and run again: \`${command}\``,
    });
}
