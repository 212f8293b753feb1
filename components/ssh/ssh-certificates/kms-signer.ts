/** Creates the signer of SshCertificates: a Lambda function that issues certificates with the CA keys in KMS. */
import type { Function as LambdaFunction } from "@pulumi/aws/lambda/function";
import * as pulumi from "@pulumi/pulumi";
import {
    SETTINGS_VARIABLE,
    type KmsAuthoritySettings,
    type SignerSettings,
} from "../../../workloads/ssh/certificates/settings";
import { createPackagedFunction, type FunctionPrerequisites } from "../packaged-function";
import type { ComponentContext } from "../../shared/children/context";
import { createRolePolicy } from "../../shared/aws/role";
import { aws } from "./aws";
import type { CertificatesConfig } from "./config";
import { buildSignerPolicy } from "./policies";
import type { TrustResources } from "./trust";

/** Creates the signer. Its CAs change only after `verified`, the resource that updates and tests the SSH hosts. */
export function createKmsSigner(
    { name, parent, tags }: ComponentContext,
    config: CertificatesConfig,
    prerequisites: FunctionPrerequisites,
    authorities: pulumi.Output<KmsAuthoritySettings[]>,
    { table, verified }: TrustResources,
): LambdaFunction {
    // The unused URN makes the policy wait for `verified` too.
    const signing = pulumi
        .all([authorities, pulumi.output(verified.then(({ urn }) => urn))])
        .apply(([keys]) => buildSignerPolicy(keys.map(({ keyArn }) => keyArn)));
    const policy = createRolePolicy(aws, { name, parent }, "signer-policy", prerequisites.role, signing);
    const settings: pulumi.Output<SignerSettings> = pulumi.output({
        ...config.rules,
        authorities,
        table: table.name,
    });
    return createPackagedFunction(aws, { name: `${name}-signer`, parent, tags }, prerequisites, {
        component: "SshCertificates",
        description: "Gives SSH certificates of minutes to whoever may call it",
        bundle: "signer.js",
        variables: { [SETTINGS_VARIABLE]: pulumi.jsonStringify(settings) },
        timeout: 15,
        memorySize: 256,
        vpc: undefined,
        dependsOn: [policy, verified],
    }).lambda;
}
