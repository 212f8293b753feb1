/** Creates SshKeyRotation's secret, its KMS key, and the table that records which machines have which SSH keys. */
import * as pulumi from "@pulumi/pulumi";
import { findOutputs, type DeployedChild } from "../../shared/state/find-deployment";
import { createWorkersTable } from "../packaged-function";
import type { SshContext } from "../context";
import { buildSecretKeyPolicy, buildRotationFunctionPolicy, buildReaderPolicy } from "./policies";

/** How long a deleted secret or KMS key can be restored. */
const RECOVERY_DAYS = 30;

export type RotationStore = ReturnType<typeof createRotationStore>;

/**
 * Also returns the policies for the secret and the table.
 * @param givenKeyArn the user's KMS key. One that an earlier deployment created is still declared, because old versions
 * of the secret may need it.
 */
export function createRotationStore(context: SshContext, givenKeyArn: pulumi.Input<string> | undefined) {
    const { aws, name, parent, tags, protection, scope } = context;
    const children = context.readChildren();
    const useGivenKey = async (arn: pulumi.Output<string>) => {
        if (findOutputs(await children, "key") !== undefined) createKmsKey(context);
        return arn;
    };
    const kmsKeyArn =
        givenKeyArn === undefined
            ? createKmsKey(context)
            : pulumi.output(useGivenKey(context.afterChecks(givenKeyArn)));
    const secret = new (aws("secretsmanager/secret").Secret)(
        `${name}-secret`,
        {
            // Declare no value: a later `pulumi up` would write it over the key in use (docs/adr/0015).
            description: "The SSH key by which a cluster's master logs in on its workers",
            kmsKeyId: kmsKeyArn,
            recoveryWindowInDays: RECOVERY_DAYS,
            tags,
        },
        { parent, ...protection },
    );
    const table = createWorkersTable(context);
    const formerKeyArns = children.then(listDeployedKeys);
    const arns = pulumi.output({ secretArn: secret.arn, kmsKeyArn, formerKeyArns, tableArn: table.arn });
    const functionPolicy = pulumi.all([scope, arns]).apply((known) => buildRotationFunctionPolicy(...known));
    const readerPolicy = pulumi.all([scope, arns]).apply((known) => buildReaderPolicy(...known));
    return { secret, kmsKeyArn, table, functionPolicy, readerPolicy };
}

/** Lists the KMS keys in the function's deployed policy, which may still encrypt versions of the secret (docs/adr/0015). */
function listDeployedKeys(children: readonly DeployedChild[]): string[] {
    const policy = findOutputs(children, "function-policy")?.policy;
    return String(policy).match(/arn:[\w-]+:kms:[\w-]+:\d+:key\/[\w-]+/g) ?? [];
}

function createKmsKey({ aws, name, parent, tags, protection, scope }: SshContext): pulumi.Output<string> {
    return new (aws("kms/key").Key)(
        `${name}-key`,
        {
            description:
                "Encrypts an SSH key. Without it, nobody can read that, and the next one takes its place.",
            enableKeyRotation: true,
            deletionWindowInDays: RECOVERY_DAYS,
            policy: scope.apply((arnScope) => JSON.stringify(buildSecretKeyPolicy(arnScope))),
            tags,
        },
        { parent, ...protection },
    ).arn;
}
