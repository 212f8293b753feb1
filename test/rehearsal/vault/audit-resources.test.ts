/** VaultCluster's `audit` and `alarms` on the real AWS provider and a mock of AWS. No node boots here. */
import assert from "node:assert/strict";
import { after, before, describe, it } from "mocha";
import { z } from "zod";
import { VaultCluster, type VaultClusterArgs } from "../../../sdk/vault";
import type { EngineStack } from "../../../tools/pulumi/engine";
import { startAwsMock, type AwsMock } from "../../../tools/services/aws/mock";
import { NETWORK } from "../../../tools/services/aws/mock/network";
import { findMoto } from "../../../tools/services/aws/moto";
import { callJson } from "../../../tools/services/aws/moto-calls";
import { awsStacks } from "../../support/aws/aws-stacks";
import { changesOf, OPENING } from "../../support/shared/deployment";
import { requireProviders } from "../../support/shared/providers";
import { toldBy } from "../../support/shared/secrets";
import { foundOrSkip } from "../../support/shared/skip";
import { CLUSTER, clusterArgs, tlsFiles } from "../../support/vault/cluster/cluster-arguments";
import { carryOutRefreshes } from "../../support/vault/cluster/mock-refreshes";

const EVIDENCE = {
    audit: { retention: "400d" },
    alarms: { topicArn: "arn:aws:sns:eu-west-3:123456789012:ops" },
};
const groupsSchema = z.object({
    logGroups: z.array(z.object({ logGroupName: z.string(), retentionInDays: z.number() })),
});

describe("a cluster's audit log and alarms, on the real AWS provider", function () {
    this.timeout(900_000);
    const openStack = awsStacks();
    let aws: AwsMock;
    let args: VaultClusterArgs;
    let stack: EngineStack;
    let logGroupName: unknown;

    const program = (changes: Partial<VaultClusterArgs>) => () =>
        Promise.resolve({ name: new VaultCluster(CLUSTER, { ...args, ...changes }).auditLogGroupName });
    const listGroups = async () =>
        groupsSchema.parse(await callJson(aws.url, "logs", "Logs_20140328.DescribeLogGroups", {})).logGroups;

    before(async function () {
        this.timeout(OPENING);
        const moto = foundOrSkip(this, await findMoto());
        await requireProviders(this, "aws");
        aws = await startAwsMock(moto);
        carryOutRefreshes(aws);
        args = {
            ...clusterArgs(await tlsFiles()),
            nodes: 3,
            image: { id: aws.imageId },
            subnets: NETWORK.subnets.map(({ id, availabilityZone }) => ({ id, availabilityZone })),
            seal: { replicaRegions: ["eu-central-1"] },
        };
        stack = await openStack(program({}), { stack: "first", awsMock: aws });
    });
    after(async () => {
        await (aws as AwsMock | undefined)?.end();
    });

    it("adds them to a running cluster, whose preview says that the nodes are replaced", async () => {
        assert.match(toldBy(await stack.up()), /the audit log stays on each node/);
        assert.match(toldBy(await stack.preview({ program: program(EVIDENCE) })), /will be replaced.*audit/);
        logGroupName = (await stack.up({ program: program(EVIDENCE) })).outputs.name?.value;
        assert.deepEqual(await listGroups(), [{ logGroupName, retentionInDays: 400 }]);
        const rules = aws.calls.filter(({ action }) => action === "PutRule").map(({ region }) => region);
        assert.deepEqual(rules.sort(), ["eu-central-1", "eu-west-3", "eu-west-3"]);
        assert.deepEqual(changesOf(await stack.preview({ program: program(EVIDENCE) })), {});
    });

    it("takes the log group over after a lost state", async () => {
        const second = await openStack(program({ ...EVIDENCE, adopt: true }), {
            stack: "second",
            awsMock: aws,
        });
        const result = await second.up();
        assert.equal(result.outputs.name?.value, logGroupName);
        assert.equal((await listGroups()).length, 1);
    });

    it("keeps the log group when they are removed", async () => {
        await stack.up({ program: program({}) });
        assert.deepEqual(await listGroups(), [{ logGroupName, retentionInDays: 400 }]);
    });
});
