/** Reads and writes the versions of the SSH key's secret in AWS Secrets Manager. */
import {
    DescribeSecretCommand,
    GetSecretValueCommand,
    PutSecretValueCommand,
    ResourceExistsException,
    ResourceNotFoundException,
    SecretsManagerClient,
    UpdateSecretVersionStageCommand,
} from "@aws-sdk/client-secrets-manager";
import { ignoreIf } from "../../../../provider/shared/errors";
import type { SecretStore } from "../dependencies";
import { buildAwsClientOptions } from "../../lambda/client-options";

export function createSecretStore(arn: string): SecretStore {
    const client = new SecretsManagerClient(buildAwsClientOptions());
    const secret = { SecretId: arn };
    return {
        async describe() {
            const response = await client.send(new DescribeSecretCommand(secret));
            return {
                isRotationEnabled: response.RotationEnabled ?? false,
                stages: response.VersionIdsToStages ?? {},
                changedAt: response.LastChangedDate,
            };
        },
        async read(versionId) {
            // Read by version ID, because reads by label may be stale just after a label has moved.
            const command = new GetSecretValueCommand({ ...secret, VersionId: versionId });
            const isMissing = (error: unknown) => error instanceof ResourceNotFoundException;
            return (await client.send(command).catch(ignoreIf(isMissing)))?.SecretString;
        },
        async write(versionId, value, rotationToken) {
            const command = new PutSecretValueCommand({
                ...secret,
                ClientRequestToken: versionId,
                SecretString: value,
                VersionStages: ["AWSPENDING"],
                ...(rotationToken !== undefined && { RotationToken: rotationToken }),
            });
            const exists = (error: unknown) => error instanceof ResourceExistsException;
            return (await client.send(command).catch(ignoreIf(exists))) !== undefined;
        },
        async makeCurrent(versionId, fromVersionId) {
            await client.send(
                new UpdateSecretVersionStageCommand({
                    ...secret,
                    VersionStage: "AWSCURRENT",
                    MoveToVersionId: versionId,
                    ...(fromVersionId !== undefined && { RemoveFromVersionId: fromVersionId }),
                }),
            );
        },
        async dropPending(versionId) {
            const stage = { VersionStage: "AWSPENDING", RemoveFromVersionId: versionId };
            await client.send(new UpdateSecretVersionStageCommand({ ...secret, ...stage }));
        },
    };
}
