/** Creates SshKeyRotation's secret, its KMS key, and the table that records which machines have which SSH keys. */
import type { Table } from "@pulumi/aws/dynamodb/table";
import type { Secret } from "@pulumi/aws/secretsmanager/secret";
import * as pulumi from "@pulumi/pulumi";
import type { ArnScope } from "../../shared/aws/policies";
import type { ComponentContext } from "../../shared/children/context";
import { createWorkersTable } from "../packaged-function";
import { aws } from "./aws";
import { buildSecretKeyPolicy } from "./policies";

/** How long a deleted secret or KMS key can be restored. */
const RECOVERY_DAYS = 30;

export interface RotationStore {
    readonly secret: Secret;
    readonly kmsKeyArn: pulumi.Output<string>;
    readonly table: Table;
}

/**
 * @param customKeyArn the user's KMS key, to use instead of a key that the component creates
 * @param hasOwnKey whether an earlier deployment created a KMS key. That key is still declared when `customKeyArn` is
 * set, because old versions of the secret may need it.
 */
export function createRotationStore(
    context: ComponentContext,
    scope: pulumi.Output<ArnScope>,
    customKeyArn: pulumi.Output<string> | undefined,
    hasOwnKey: Promise<boolean>,
): RotationStore {
    const { name, parent, tags, protection } = context;
    const kmsKeyArn =
        customKeyArn === undefined
            ? createKmsKey(context, scope)
            : pulumi.output(
                  hasOwnKey.then((isDeployed) => {
                      if (isDeployed) createKmsKey(context, scope);
                      return customKeyArn;
                  }),
              );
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
    return { secret, kmsKeyArn, table: createWorkersTable(aws, context) };
}

function createKmsKey(context: ComponentContext, scope: pulumi.Output<ArnScope>): pulumi.Output<string> {
    return new (aws("kms/key").Key)(
        `${context.name}-key`,
        {
            description:
                "Encrypts an SSH key. Without it, nobody can read that, and the next one takes its place.",
            enableKeyRotation: true,
            deletionWindowInDays: RECOVERY_DAYS,
            policy: scope.apply((arnScope) => JSON.stringify(buildSecretKeyPolicy(arnScope))),
            tags: context.tags,
        },
        { parent: context.parent, ...context.protection },
    ).arn;
}
