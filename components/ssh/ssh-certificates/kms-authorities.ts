/** Creates a KMS signing key for each certificate authority (CA) of SshCertificates. */
import * as pulumi from "@pulumi/pulumi";
import { spkiToSshPublicKey } from "../../../workloads/ssh/certificates/kms-authority";
import type { KmsAuthoritySettings } from "../../../workloads/ssh/certificates/settings";
import type { ArnScope } from "../../shared/aws/policies";
import type { ComponentContext } from "../../shared/children/context";
import { withMockFallback } from "../../shared/pulumi/mock-fallback";
import { aws } from "./aws";
import type { CertificatesConfig } from "./config";
import { buildAuthorityKeyPolicy } from "./policies";

/** After a CA is removed, the deletion of its KMS key can be cancelled for this many days. */
const RECOVERY_DAYS = 30;

/** @param signerRoleArns the IAM roles that may sign with the keys */
export function createKmsAuthorities(
    { name, parent, tags }: ComponentContext,
    config: CertificatesConfig,
    scope: pulumi.Output<ArnScope>,
    signerRoleArns: pulumi.Output<string[]>,
): pulumi.Output<KmsAuthoritySettings[]> {
    const policy = pulumi
        .all([scope, signerRoleArns])
        .apply(([scope, signers]) => JSON.stringify(buildAuthorityKeyPolicy(scope, signers)));
    return pulumi.all(
        config.authorities.map((authority) => {
            const key = new (aws("kms/key").Key)(
                `${name}-authority-${authority}`,
                {
                    description: `Signs certificates of SSH users: the authority ${authority} of ${name}`,
                    keyUsage: "SIGN_VERIFY",
                    customerMasterKeySpec: "ECC_NIST_P256",
                    deletionWindowInDays: RECOVERY_DAYS,
                    policy,
                    tags,
                },
                { parent },
            );
            const { publicKey } = aws("kms/getPublicKey").getPublicKeyOutput({ keyId: key.arn }, { parent });
            return pulumi.all([key.arn, withMockFallback(publicKey, "")]).apply(([keyArn, spki]) => ({
                name: authority,
                keyArn,
                publicKey: spki === "" ? "" : spkiToSshPublicKey(Buffer.from(spki, "base64")),
            }));
        }),
    );
}
