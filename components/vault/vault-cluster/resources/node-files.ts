/** Provides what VaultCluster's nodes fetch at boot: their service in a secret, and access to their server in S3. */
import * as pulumi from "@pulumi/pulumi";
import type { Role } from "@pulumi/aws/iam/role";
import type { Secret } from "@pulumi/aws/secretsmanager/secret";
import type { ComponentContext } from "../../../shared/children/context";
import type { ArnScope } from "../../../shared/aws/policies";
import { createRolePolicy } from "../../../shared/aws/role";
import { withMockFallback } from "../../../shared/pulumi/mock-fallback";
import { buildDownloadPolicy, listS3Objects } from "../../s3-downloads";
import { aws } from "../aws";
import { locateServiceSecret, packService } from "../node/service";
import type { NodeSettings } from "../node/settings";
import { shortDigest } from "../upgrade/node-release";

/** Secrets Manager keeps replaced versions, and a node picks the one with the digest in its user data. */
export function storeService({ name, parent, tags }: ComponentContext, tlsSecret: Secret): pulumi.Resource {
    const secret = new (aws("secretsmanager/secret").Secret)(
        `${name}-service`,
        {
            name: withMockFallback(tlsSecret.arn, "").apply((arn) => locateServiceSecret(arn).name),
            description: "The programs that the Vault cluster's nodes fetch at boot",
            kmsKeyId: tlsSecret.kmsKeyId,
            // Nothing is lost with it. A recovery window would block the name after a downgrade of this package.
            recoveryWindowInDays: 0,
            tags,
        },
        { parent },
    );
    return new (aws("secretsmanager/secretVersion").SecretVersion)(
        `${name}-service-version`,
        // The value is public. Marking it as a secret keeps it out of previews.
        { secretId: secret.arn, secretString: pulumi.secret(packService().value) },
        { parent },
    );
}

/**
 * Other objects get a new policy, because Pulumi deletes the old one only at the end of a successful deployment. Until
 * then, the group may still launch nodes that need the old objects.
 */
export function allowDownloads(
    context: ComponentContext,
    binary: NodeSettings["binary"],
    role: Role,
    arnScope: pulumi.Output<ArnScope>,
): readonly pulumi.Resource[] {
    const objects = listS3Objects(
        [binary, binary.sealPlugin].map((file) => (file && "url" in file ? file.url : undefined)),
    );
    if (objects.length === 0) return [];
    const policy = arnScope.apply((scope) => buildDownloadPolicy(scope, objects));
    return [
        createRolePolicy(aws, context, `role-download-${shortDigest(objects).slice(0, 8)}`, role, policy),
    ];
}
