/** Stores the TLS files of VaultCluster's nodes in Secrets Manager, where nodes fetch them at boot and for renewal. */
import * as pulumi from "@pulumi/pulumi";
import { TlsFilesCheck } from "../../../../provider/vault/classes/tls-files-check";
import { derivePublicKeyPem } from "../../../../provider/vault/nodes/tls-files";
import {
    normaliseNodeCertificates,
    normaliseNodePrivateKey,
    normaliseNodeChain,
} from "../../../../provider/vault/nodes/tls-pem";
import { aws } from "../aws";
import { nameInputs } from "../../../../provider/engine/classes/dynamic";
import type { InputGate } from "../../../shared/pulumi/guard";
import type { ClusterContext } from "../context";

/** How long a deleted secret can be restored. */
const RECOVERY_WINDOW_DAYS = 30;

/**
 * Creates the secret, and its version, without which a node cannot boot. The value is the JSON
 * `{"certificate", "privateKey", "authorities"}`, each in PEM.
 */
export function createTlsSecret(
    context: ClusterContext,
    kmsKeyArn: pulumi.Output<string>,
    afterCheck: InputGate,
) {
    const { tls, serverName } = context.args;
    const secret = new (aws("secretsmanager/secret").Secret)(
        `${context.name}-tls`,
        {
            description: "Certificate, private key and roots of the Vault cluster's nodes",
            kmsKeyId: kmsKeyArn,
            recoveryWindowInDays: RECOVERY_WINDOW_DAYS,
            tags: context.tags,
        },
        { parent: context.parent },
    );
    const privateKey = pulumi.secret(tls.privateKey);
    // The nodes get no new files before the check has passed.
    const [certificate, authorities] = [afterCheck(tls.certificate), tls.authorities];
    // Validates the TLS files. The secret's version depends on this check, so invalid files are never stored.
    const tlsCheck = new TlsFilesCheck(
        `${context.name}-tls-check`,
        {
            serverName,
            certificate,
            // The check only needs the public key, which can be stored in its state unencrypted.
            publicKey: pulumi.unsecret(privateKey.apply(derivePublicKeyPem)),
            authorities,
            ...nameInputs({
                certificate: "tls.certificate",
                privateKey: "tls.privateKey",
                authorities: "tls.authorities",
            }),
        },
        { parent: context.parent },
    );
    const version = new (aws("secretsmanager/secretVersion").SecretVersion)(
        `${context.name}-tls-version`,
        {
            secretId: secret.arn,
            secretString: pulumi.all([certificate, privateKey, authorities]).apply(([leaf, key, roots]) =>
                JSON.stringify({
                    certificate: normaliseNodeChain(leaf),
                    privateKey: normaliseNodePrivateKey(key),
                    authorities: normaliseNodeCertificates(roots),
                }),
            ),
        },
        { parent: context.parent, dependsOn: tlsCheck },
    );
    return { secret, version };
}

/** Pulumi's plain mocks give the secret no ARN, and the nodes' settings need a well-formed one. */
export const MOCK_SECRET_ARN = "arn:aws:secretsmanager:us-east-1:123456789012:secret:tls-AbCdEf";
