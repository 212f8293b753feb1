/** What nodes fetch at boot stays in reach through a failed upgrade, on the real AWS provider and a mock of AWS. */
import assert from "node:assert/strict";
import * as pulumi from "@pulumi/pulumi";
import { after, describe, it } from "mocha";
import { locateServiceSecret, packService } from "../../../components/vault/vault-cluster/node/service";
import { VaultCluster, type VaultClusterArgs } from "../../../sdk/vault";
import { startAwsMock, type AwsMock } from "../../../tools/services/aws/mock";
import { errorResponse } from "../../../tools/services/aws/mock/calls";
import { NETWORK } from "../../../tools/services/aws/mock/network";
import { findMoto } from "../../../tools/services/aws/moto";
import { callJson, callQuery } from "../../../tools/services/aws/moto-calls";
import { awsStacks } from "../../support/aws/aws-stacks";
import { changesOf } from "../../support/shared/deployment";
import { requireProviders } from "../../support/shared/providers";
import { failureOf, toldBy } from "../../support/shared/secrets";
import { foundOrSkip } from "../../support/shared/skip";
import { CLUSTER, clusterArgs, tlsFiles } from "../../support/vault/cluster/cluster-arguments";
import { carryOutRefreshes } from "../../support/vault/cluster/mock-refreshes";

describe("the files of VaultCluster's nodes, on the real AWS provider", function () {
    this.timeout(1_200_000);
    const openStack = awsStacks();
    let mock: AwsMock | undefined;
    after(() => mock?.end());

    it("keeps the previous server readable until an upgrade has succeeded, and adopts it all", async function () {
        const moto = foundOrSkip(this, await findMoto());
        await requireProviders(this, "aws");
        const aws = (mock = await startAwsMock(moto));
        const refreshes = carryOutRefreshes(aws);
        const tls = await tlsFiles();
        const program =
            (key: string, changes: Partial<VaultClusterArgs> = {}) =>
            () => {
                const { tlsSecretArn, nodeRoleArn } = new VaultCluster(CLUSTER, {
                    ...clusterArgs({ ...tls, privateKey: pulumi.secret(tls.privateKey) }),
                    nodes: 3,
                    binary: { url: `s3://programs/${key}`, sha256: "a".repeat(64) },
                    ui: true,
                    image: { id: aws.imageId },
                    subnets: NETWORK.subnets.map(({ id, availabilityZone }) => ({ id, availabilityZone })),
                    ...changes,
                });
                return Promise.resolve({ tlsSecretArn, nodeRoleArn });
            };
        const stack = await openStack(program("old"), { awsMock: aws });
        const created = await stack.up();
        const { tlsSecretArn, nodeRoleArn } = await stack.outputs();
        const SecretId = locateServiceSecret(String(tlsSecretArn?.value)).name;
        const secret = await callJson(aws.url, "secretsmanager", "secretsmanager.GetSecretValue", {
            SecretId,
        });
        const { value } = packService();
        assert.ok(JSON.stringify(secret).includes(value));
        assert.ok(!toldBy(created).includes(value.slice(0, 80)));

        const RoleName = String(nodeRoleArn?.value).split("/").at(-1) ?? "";
        const callIam = (Action: string, more = {}) =>
            callQuery(aws.url, "iam", { Action, Version: "2010-05-08", RoleName, ...more });
        const listReadableKeys = async (): Promise<string[]> => {
            const names = (await callIam("ListRolePolicies")).match(/(?<=<member>)[^<]+/g) ?? [];
            const policies = await Promise.all(
                names.map((PolicyName) => callIam("GetRolePolicy", { PolicyName })),
            );
            return [...new Set(decodeURIComponent(policies.join()).match(/(?<=s3:::programs\/)\w+/g))].sort();
        };
        const allow = aws.use({
            "ec2:CreateLaunchTemplateVersion": (call) =>
                errorResponse(call, "UnauthorizedOperation", "No.", 403),
        });
        await failureOf(stack.up({ program: program("new") })).finally(allow);
        assert.ok((await listReadableKeys()).includes("old"));
        await stack.up({ program: program("new") });
        assert.deepEqual(await listReadableKeys(), ["new"]);

        const [instances, from] = [await refreshes.instances(), aws.calls.length];
        const second = await openStack(program("new", { adopt: true }), { awsMock: aws, stack: "second" });
        await second.up();
        assert.deepEqual(
            aws.calls.slice(from).filter(({ action }) => action === "CreateSecret"),
            [],
        );
        assert.deepEqual(await refreshes.instances(), instances);
        assert.deepEqual(changesOf(await second.preview({ program: program("new") })), {});
    });
});
