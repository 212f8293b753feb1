/** Tests that VaultCluster imports only its own kind of seal key, since an import replaces the key's policy. */
import { expect, test } from "@jest/globals";
import type { Role } from "@pulumi/aws/iam";
import * as pulumi from "@pulumi/pulumi";
import { createIdFinder } from "../../../../../components/vault/vault-cluster/adoption";
import type { VaultClusterArgs } from "../../../../../components/vault/vault-cluster/args";
import type { ExistingCluster } from "../../../../../components/vault/vault-cluster/existing-cluster";
import { createDeployedContext } from "../../../../../components/shared/labels";
import { deploy } from "../../../../../sdk/testing";
import { scriptProviders } from "../scripted-providers";
import { KEY_ARN } from "./declare";

// Only the engine runs the transform that imports, so the test asks for the key's id as that transform does.
test.each([{ adopt: true }, { adoptKeyArn: KEY_ARN }])(
    "%j refuses a key with another purpose",
    async (args) => {
        const program = async () => {
            const parent = new pulumi.ComponentResource("test:index:Cluster", "vault");
            const context = {
                ...createDeployedContext(parent, "VaultCluster", "vault", {}),
                parent,
                tags: {},
                protection: {},
            };
            const existing = { group: { settings: { kmsKeyArn: KEY_ARN } } } as ExistingCluster;
            const findId = createIdFinder(
                context,
                args as VaultClusterArgs,
                Promise.resolve(existing),
                {} as Role,
            );
            await findId({ name: "vault-key", type: "aws:kms/key:Key", custom: true, props: {}, opts: {} });
        };
        await expect(
            deploy(program, scriptProviders({ getKey: { description: "Payroll" } })),
        ).rejects.toThrow("is not a seal key of VaultCluster");
    },
);
