/** Stores the TLS files of VaultCluster's nodes in Secrets Manager, where nodes fetch them at boot and for renewal. */
import * as pulumi from "@pulumi/pulumi";
import type { Secret } from "@pulumi/aws/secretsmanager/secret";
import { TlsFilesCheck } from "../../../../provider/vault/classes/tls-files-check";
import { derivePublicKeyPem } from "../../../../provider/vault/nodes/tls-files";
import {
    normaliseNodeCertificates,
    normaliseNodePrivateKey,
    normaliseNodeChain,
} from "../../../../provider/vault/nodes/tls-pem";
import type { VaultClusterArgs } from "../args";
import { aws } from "../aws";
import type { ComponentContext } from "../../../shared/children/context";
import { nameInputs } from "../../../../provider/engine/classes/dynamic";

export interface TlsSecret {
    readonly secret: Secret;
    /** The secret's value. It must exist before a node boots, or the node has no certificate. */
    readonly version: pulumi.Resource;
}

/** How long a deleted secret can be restored. */
const RECOVERY_WINDOW_DAYS = 30;

/** Creates the secret. Its value is the JSON `{"certificate", "privateKey", "authorities"}`, each in PEM. */
export function createTlsSecret(
    context: ComponentContext,
    { tls, serverName }: Pick<VaultClusterArgs, "tls" | "serverName">,
    kmsKeyArn: pulumi.Output<string>,
): TlsSecret {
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
    const { certificate, authorities } = tls;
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
