/** Launches that fail, on the real AWS provider and a mock of AWS. No node boots here. */
import assert from "node:assert/strict";
import { Provider } from "@pulumi/aws/provider";
import { afterEach, beforeEach, describe, it } from "mocha";
import { VaultCluster, type VaultClusterArgs } from "../../../../sdk/vault";
import { startAwsMock, type AwsMock } from "../../../../tools/services/aws/mock";
import { queryResponse } from "../../../../tools/services/aws/mock/calls";
import { NETWORK } from "../../../../tools/services/aws/mock/network";
import { findMoto } from "../../../../tools/services/aws/moto";
import { awsStacks } from "../../../support/aws/aws-stacks";
import { changesOf, OPENING } from "../../../support/shared/deployment";
import { withEnvironment } from "../../../support/shared/environment";
import { requireProviders } from "../../../support/shared/providers";
import { failureOf, toldBy } from "../../../support/shared/secrets";
import { foundOrSkip } from "../../../support/shared/skip";
import { clusterArgs, tlsFiles } from "../../../support/vault/cluster/cluster-arguments";
import { carryOutRefreshes } from "../../../support/vault/cluster/mock-refreshes";
import { formatActivities } from "../../../support/vault/cluster/scaling-activities";

describe("a VaultCluster whose launches fail, on the real AWS provider", function () {
    this.timeout(900_000);

    const open = awsStacks();
    let aws: AwsMock;
    let args: VaultClusterArgs;
    /** How many more lookups find no instance. */
    let emptyLookups: number;
    const listCalls = (name: string) => aws.calls.filter(({ action }) => action === name);

    beforeEach(async function () {
        this.timeout(OPENING);
        const moto = foundOrSkip(this, await findMoto());
        await requireProviders(this, "aws");
        aws = await startAwsMock(moto);
        aws.use({
            "autoscaling:DescribeScalingActivities": (call) => queryResponse(call, formatActivities({})),
            "ec2:DescribeInstances": (call, next) => (emptyLookups-- > 0 ? queryResponse(call) : next()),
        });
        const subnets = NETWORK.subnets.map(({ id, availabilityZone }) => ({ id, availabilityZone }));
        args = { ...clusterArgs(await tlsFiles()), nodes: 3, image: { id: aws.imageId }, subnets };
    });

    afterEach(async () => {
        await (aws as AwsMock | undefined)?.end();
    });

    it("outlasts a failed first launch, and gives the reason for a failed replacement", () =>
        withEnvironment(aws.environment, async () => {
            const program = () => Promise.resolve({ url: new VaultCluster("vault", args).url });
            const config = { "aws:accessKey": "configured", "aws:secretKey": "test" };
            const stack = await open(program, { awsMock: aws, config });
            emptyLookups = 4;
            await stack.up();
            assert.ok(emptyLookups < 0, "it waited for the nodes");

            carryOutRefreshes(aws).limit = 0;
            args = { ...args, volumeSize: 30, upgrades: { nodeTimeout: "1s" } };
            assert.match((await failureOf(stack.up())).message, /did not finish.*Max spot instance count/);
            assert.equal(listCalls("DescribeScalingActivities").at(-1)?.accessKeyId, "configured");
            await failureOf(stack.up());
            assert.equal(listCalls("StartInstanceRefresh").length, 2);
        }));

    it("reports a lasting failure in every `up`, and goes on once the cause is removed", () =>
        withEnvironment(aws.environment, async () => {
            const program = () => {
                const provider = new Provider("own", {
                    region: "eu-west-3",
                    accessKey: "explicit",
                    secretKey: "test",
                });
                return Promise.resolve({
                    url: new VaultCluster("vault", args, { providers: [provider] }).url,
                });
            };
            args = { ...args, upgrades: { nodeTimeout: "1s" } };
            const stack = await open(program, { awsMock: aws });
            emptyLookups = Infinity;
            const reason = /vault has 0 of 3 nodes.*Max spot instance count exceeded.*L-34B43A08/;
            assert.match((await failureOf(stack.up())).message, reason);
            assert.equal(listCalls("PutLifecycleHook").length, 2);
            assert.equal(listCalls("DescribeScalingActivities").at(-1)?.accessKeyId, "explicit");
            assert.match((await failureOf(stack.up({ refresh: true }))).message, reason);

            args = { ...args, instanceTypes: ["t3.small", "c7i-flex.large", "m7i-flex.large"] };
            aws.use({
                "autoscaling:UpdateAutoScalingGroup"(_call, next) {
                    emptyLookups = 0;
                    return next();
                },
            });
            assert.doesNotMatch(toldBy(await stack.up({ refresh: true })), /replaced/);
            assert.deepEqual(listCalls("StartInstanceRefresh"), []);
            assert.deepEqual(changesOf(await stack.preview()), {});
        }));
});
