/** Builds the policies of SshKeyRotation: for its KMS key, its Lambda function, and the readers of its secret. */
import { allowFindingWorkers, allowTrackingWorkers } from "../function-policies";
import {
    allowAccount,
    keyAdminStatement,
    policyDocument,
    viaServiceCondition,
    type ArnScope,
    type PolicyDocument,
    type Statement,
} from "../../shared/aws/policies";

export interface RotationArns {
    readonly secretArn: string;
    readonly kmsKeyArn: string;
    /** Earlier KMS keys, which may still encrypt versions of the secret. */
    readonly formerKeyArns?: readonly string[];
    /** The DynamoDB table that tracks the workers: the EC2 instances that accept the SSH key. */
    readonly tableArn: string;
}

/** Builds the KMS key's policy. Principals in the account may only use the key through Secrets Manager. */
export function buildSecretKeyPolicy(scope: ArnScope): PolicyDocument {
    return policyDocument([
        keyAdminStatement(scope),
        {
            ...allowAccount("SecretsThroughSecretsManager", scope, ["kms:Decrypt", "kms:GenerateDataKey"]),
            Condition: { StringEquals: viaServiceCondition("secretsmanager", scope) },
        },
    ]);
}

/** Builds the rotation function's main policy. A separate policy lets it send commands to the workers. */
export function buildRotationFunctionPolicy(scope: ArnScope, arns: RotationArns): PolicyDocument {
    return policyDocument([
        {
            Sid: "RotateTheSecret",
            Effect: "Allow",
            Action: [
                "secretsmanager:DescribeSecret",
                "secretsmanager:GetSecretValue",
                "secretsmanager:PutSecretValue",
                "secretsmanager:UpdateSecretVersionStage",
            ],
            Resource: [arns.secretArn],
        },
        allowKmsUse(scope, arns, ["kms:Decrypt", "kms:GenerateDataKey"]),
        ...allowTrackingWorkers(arns.tableArn),
    ]);
}

/** Builds the policy for SSH clients, which allows them to read the SSH key and to find the workers. */
export function buildReaderPolicy(scope: ArnScope, arns: RotationArns): PolicyDocument {
    return policyDocument([
        {
            Sid: "ReadTheKey",
            Effect: "Allow",
            // Clients call DescribeSecret to learn the time of the next rotation.
            Action: ["secretsmanager:DescribeSecret", "secretsmanager:GetSecretValue"],
            Resource: [arns.secretArn],
        },
        allowKmsUse(scope, arns, ["kms:Decrypt"]),
        ...allowFindingWorkers(arns.tableArn),
    ]);
}

/** Allows the KMS actions for this secret only. Secrets Manager puts the secret's ARN in the encryption context. */
function allowKmsUse(scope: ArnScope, arns: RotationArns, actions: readonly string[]): Statement {
    return {
        Sid: "UseItsKey",
        Effect: "Allow",
        Action: actions,
        Resource: [...new Set([arns.kmsKeyArn, ...(arns.formerKeyArns ?? [])])].sort(),
        Condition: {
            StringEquals: {
                ...viaServiceCondition("secretsmanager", scope),
                "kms:EncryptionContext:SecretARN": arns.secretArn,
            },
        },
    };
}
