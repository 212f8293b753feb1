/** Builds the policies of SshCertificates, which decide who may sign with a CA's key and who may get certificates. */
import { buildSignPath } from "../../../workloads/ssh/certificates/vault-signer";
import { allowFindingWorkers, allowTrackingWorkers } from "../function-policies";
import {
    allowAccount,
    keyAdminStatement,
    policyDocument,
    allow,
    type ArnScope,
    type PolicyDocument,
    type Statement,
} from "../../shared/aws/policies";

/**
 * Builds a CA's KMS key policy. The account's administrators may manage the key, but may not sign with it.
 * @param signerRoleArns the roles of the Lambda functions that sign SSH certificates
 */
export function buildAuthorityKeyPolicy(scope: ArnScope, signerRoleArns: readonly string[]): PolicyDocument {
    return policyDocument([
        keyAdminStatement(scope),
        allowAccount("ReadThePublicKey", scope, ["kms:GetPublicKey"]),
        {
            ...allowAccount("SignByTheFunctionsAlone", scope, ["kms:Sign"]),
            Condition: { ArnEquals: { "aws:PrincipalArn": signerRoleArns } },
        },
    ]);
}

export function buildSignerPolicy(keyArns: readonly string[]): PolicyDocument {
    return policyDocument([allowSigning(keyArns)]);
}

/**
 * Builds the policy of the Lambda function that makes workers (SSH servers) trust the CAs. That function signs
 * certificates so that it can verify the trust by logging in.
 * @param keyArns the CAs' KMS keys; empty if the CAs are in Vault
 */
export function buildTrustFunctionPolicy(tableArn: string, keyArns: readonly string[]): PolicyDocument {
    return policyDocument([
        ...allowTrackingWorkers(tableArn),
        ...(keyArns.length > 0 ? [allowSigning(keyArns)] : []),
    ]);
}

/**
 * Builds the policy for clients, which allows them to get certificates and to list the workers.
 * @param arns the ARNs of the Lambda function that signs (absent if Vault signs) and of the DynamoDB table of workers
 */
export function buildCallerPolicy(arns: { signerArn?: string; tableArn: string }): PolicyDocument {
    const { signerArn, tableArn } = arns;
    if (signerArn === undefined) return policyDocument(allowFindingWorkers(tableArn));
    return policyDocument([
        allow("HaveCertificates", ["lambda:InvokeFunction"], [signerArn]),
        ...allowFindingWorkers(tableArn),
    ]);
}

/**
 * Builds a Vault policy in HCL that only allows getting certificates. Vault's wildcard "+" matches every CA.
 * @param mountsParentPath the parent path of the CAs' mounts
 */
export function buildVaultSigningPolicy(mountsParentPath: string): string {
    return `path "${buildSignPath(mountsParentPath, "+")}" {\n  capabilities = ["update"]\n}\n`;
}

function allowSigning(keyArns: readonly string[]): Statement {
    return allow("SignCertificates", ["kms:Sign"], keyArns);
}
