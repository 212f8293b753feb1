/** Creates the CAs of SshCertificates as keys in KMS, and the signer: a Lambda function that issues certificates. */
import * as pulumi from "@pulumi/pulumi";
import { SETTINGS_VARIABLE, type SignerSettings } from "../../../workloads/ssh/certificates/settings";
import { spkiToSshPublicKey } from "../../../workloads/ssh/certificates/kms-authority";
import {
    createPackagedFunction,
    createFunctionPrerequisites,
    type FunctionPrerequisites,
} from "../packaged-function";
import { createRolePolicy } from "../../shared/aws/role";
import { withMockFallback } from "../../shared/pulumi/mock-fallback";
import type { SshContext } from "../context";
import type { CertificatesConfig } from "./config";
import { buildSignerPolicy, buildCallerPolicy, buildAuthorityKeyPolicy } from "./policies";
import { createTrustResources } from "./trust";

/** The signer's CAs change only after the workers have been updated and tested. */
export function createKmsSigning(
    context: SshContext,
    config: CertificatesConfig,
    trustBase: FunctionPrerequisites,
) {
    const signerContext = { ...context, name: `${context.name}-signer` };
    const signerBase = createFunctionPrerequisites(signerContext);
    const authorities = createKmsAuthorities(context, config, [signerBase.role.arn, trustBase.role.arn]);
    const trust = createTrustResources(context, config, authorities, trustBase);
    const { table, verified } = trust;
    // The unused URN makes the policy wait for `verified` too.
    const signing = pulumi
        .all([authorities, pulumi.output(verified.then(({ urn }) => urn))])
        .apply(([keys]) => buildSignerPolicy(keys.map(({ keyArn }) => keyArn)));
    const policy = createRolePolicy(context.aws, context, "signer-policy", signerBase.role, signing);
    const settings: pulumi.Output<SignerSettings> = pulumi.output({
        ...config.rules,
        authorities,
        table: table.name,
    });
    const { lambda } = createPackagedFunction(signerContext, signerBase, {
        description: "Gives SSH certificates of minutes to whoever may call it",
        bundle: "signer.js",
        settings: [SETTINGS_VARIABLE, settings],
        dependsOn: [policy, verified],
        reachesWorkers: false,
    });
    const callerPolicy = pulumi
        .output({ signerArn: lambda.arn, tableArn: table.arn })
        .apply(buildCallerPolicy);
    return { trust, resources: [lambda], signer: lambda.arn, callerPolicy, vault: undefined };
}

/** After a CA is removed, the deletion of its KMS key can be cancelled for this many days. */
const RECOVERY_DAYS = 30;

/** @param signerRoleArns the IAM roles that may sign with the keys */
function createKmsAuthorities(
    context: SshContext,
    config: CertificatesConfig,
    signerRoleArns: pulumi.Output<string>[],
) {
    const { aws, name, parent, tags, scope, afterChecks } = context;
    const policy = pulumi
        .all([scope, afterChecks(signerRoleArns)])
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
