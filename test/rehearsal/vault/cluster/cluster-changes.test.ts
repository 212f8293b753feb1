/** Changes to a running VaultCluster, on the real AWS provider and a mock of AWS. No node boots here. */
import assert from "node:assert/strict";
import { Provider } from "@pulumi/aws/provider";
import * as pulumi from "@pulumi/pulumi";
import { after, before, describe, it } from "mocha";
import { VaultCluster, type VaultClusterArgs } from "../../../../sdk/vault";
import type { EngineStack, RunResult } from "../../../../tools/pulumi/engine";
import { startAwsMock, type AwsMock } from "../../../../tools/services/aws/mock";
import { errorResponse } from "../../../../tools/services/aws/mock/calls";
import { NETWORK, registerImage } from "../../../../tools/services/aws/mock/network";
import { findMoto } from "../../../../tools/services/aws/moto";
import { callJson, callQuery, createKey } from "../../../../tools/services/aws/moto-calls";
import { awsStacks } from "../../../support/aws/aws-stacks";
import { changesOf, OPENING } from "../../../support/shared/deployment";
import { withEnvironment } from "../../../support/shared/environment";
import { requireProviders } from "../../../support/shared/providers";
import { failureOf, toldBy } from "../../../support/shared/secrets";
import { foundOrSkip } from "../../../support/shared/skip";
import { CLUSTER, clusterArgs, tlsFiles } from "../../../support/vault/cluster/cluster-arguments";
import { carryOutRefreshes, type MockRefreshes } from "../../../support/vault/cluster/mock-refreshes";

const subnetsOf = (...subnets: readonly { id: string; availabilityZone: string }[]) =>
    subnets.map(({ id, availabilityZone }) => ({ id, availabilityZone }));

describe("changes to a running VaultCluster, on the real AWS provider", function () {
    this.timeout(600_000);

    const openStack = awsStacks();
    let aws: AwsMock;
    let refreshes: MockRefreshes;
    let stack: EngineStack;
    let open: (name: string) => Promise<EngineStack>;
    let end: (() => Promise<void>) | undefined;
    /** Each case leaves its changes for the next. */
    let args: VaultClusterArgs;

    const program =
        (changes: Partial<VaultClusterArgs> = {}) =>
        () => {
            const provider = new Provider("own", {
                region: "eu-west-3",
                defaultTags: { tags: { cost: "42" } },
            });
            const cluster = new VaultCluster(CLUSTER, { ...args, ...changes }, { providers: [provider] });
            const { kmsKeyArn, tlsSecretArn, loadBalancerDnsName, nodeRelease } = cluster;
            return Promise.resolve({ kmsKeyArn, tlsSecretArn, loadBalancerDnsName, nodeRelease });
        };
    const change = (changes: Partial<VaultClusterArgs>): void => void (args = { ...args, ...changes });
    const refusalOf = async (changes: Partial<VaultClusterArgs>): Promise<string> =>
        (await failureOf(stack.preview({ program: program(changes) }))).message;
    const output = async (name: string): Promise<string> => String((await stack.outputs())[name]?.value);
    const ids = async (): Promise<string[]> => (await refreshes.instances()).map(({ id }) => id);
    const namesOf = ({ resources }: RunResult, ...operations: string[]): string[] =>
        [
            ...new Set(
                resources.filter(({ operation }) => operations.includes(operation)).map(({ urn }) => urn),
            ),
        ]
            .map((urn) => urn.slice(urn.lastIndexOf("::") + 2).replace(`${CLUSTER}-`, ""))
            .sort();

    async function whileDenied<T>(call: string, work: () => Promise<T>): Promise<T> {
        const code = call.startsWith("ec2:") ? "UnauthorizedOperation" : "AccessDenied";
        const allow = aws.use({ [call]: (denied) => errorResponse(denied, code, "Not allowed.", 403) });
        return work().finally(allow);
    }

    async function assertUpgraded(): Promise<void> {
        const releases = (await refreshes.instances()).map(({ tags }) => tags["portcullis:release"]);
        assert.deepEqual(releases, Array(3).fill(await output("nodeRelease")));
    }

    before(async function () {
        this.timeout(OPENING);
        const moto = foundOrSkip(this, await findMoto());
        await requireProviders(this, "aws");
        aws = await startAwsMock(moto);
        end = () => aws.end();
        refreshes = carryOutRefreshes(aws);
        const tls = await tlsFiles();
        args = {
            ...clusterArgs({ ...tls, privateKey: pulumi.secret(tls.privateKey) }),
            nodes: 3,
            product: "vault",
            binary: { path: "/usr/bin/vault", version: "1.21.4" },
            image: { id: aws.imageId },
            subnets: subnetsOf(...NETWORK.subnets),
            enableSsm: true,
            upgrades: { nodeTimeout: "3s" },
        };
        open = (name) =>
            openStack(program(), {
                stack: name,
                awsMock: aws,
                // A lookup that does not go through the explicit provider fails.
                config: { "pulumi:disable-default-providers": '["aws"]' },
            });
        stack = await open("first");
        await stack.up();
    });

    after(async () => {
        await end?.();
    });

    it("gives instances the provider's default tags, and replaces none for a new tag", async () => {
        const before = await refreshes.instances();
        assert.deepEqual(
            before.map(({ tags }) => tags.cost),
            ["42", "42", "42"],
        );
        change({ tags: { team: "platform" } });
        assert.doesNotMatch(toldBy(await stack.preview()), /replaced/);
        await stack.up();
        assert.deepEqual([refreshes.count(), await ids()], [0, before.map(({ id }) => id)]);
        const written = aws.calls.findLast(({ action }) => action === "CreateLaunchTemplateVersion");
        assert.ok(Object.values(written?.form ?? {}).includes("platform"), "new volumes get the tag");
        assert.deepEqual(changesOf(await stack.preview()), {});
    });

    for (const [index, call] of [
        "autoscaling:StartInstanceRefresh",
        "autoscaling:UpdateAutoScalingGroup",
        "ec2:CreateLaunchTemplateVersion",
    ].entries()) {
        it(`shows and finishes an upgrade in which ${call} was denied`, async () => {
            change({ image: { id: await registerImage(aws.url, `image-${index}`) } });
            await whileDenied(call, () => failureOf(stack.up()));
            const preview = await stack.preview();
            assert.match(toldBy(preview), /upgrade of example-vault has not finished: 3 of 3 nodes/);
            assert.ok(namesOf(preview, "update").includes("group"));
            await stack.up({ refresh: true });
            await assertUpgraded();
        });
    }

    it("fails if no new node starts, and replaces no node to roll back", async () => {
        const before = await ids();
        refreshes.limit = 0;
        const { message } = await withEnvironment(aws.environment, () =>
            failureOf(stack.up({ program: program({ volumeSize: 30 }) })),
        );
        assert.match(
            message,
            /did not finish: no new node started in 3 seconds.*describe-scaling-activities/s,
        );
        refreshes.limit = Infinity;
        assert.doesNotMatch(toldBy(await stack.up({ refresh: true })), /will be replaced|not finished/);
        assert.deepEqual(await ids(), before);
    });

    it("fails if a refresh stops halfway, allows a rollback then, and goes on with the other nodes", async () => {
        const older = args.binary;
        change({ binary: { path: "/usr/bin/vault", version: "2.0.1" } });
        const before = await ids();
        refreshes.limit = 1;
        assert.match(
            (await withEnvironment(aws.environment, () => failureOf(stack.up()))).message,
            /new nodes started, but no old node has left/,
        );
        refreshes.limit = Infinity;
        const upgraded = (await ids()).filter((id) => !before.includes(id));
        assert.match(
            toldBy(await stack.preview({ program: program({ binary: older }) })),
            /2\.0\.1 and 1\.21\.4/,
        );
        await stack.up({ refresh: true });
        await assertUpgraded();
        assert.deepEqual((await ids()).filter((id) => upgraded.includes(id)).length, 1);
        assert.deepEqual(changesOf(await stack.preview()), {});
        assert.match(
            await refusalOf({ binary: older }),
            /binary: All nodes of "example-vault" run a newer release line/,
        );
        // Nor does it help that the template is on the older line already.
        await stack.up({ program: program({ binary: older, upgrades: { rolling: false } }) });
        assert.match(await refusalOf({ binary: older }), /run a newer release line/);
        await stack.up();
    });

    it("names the permission that it lacks to look at the nodes", async () => {
        const message = await whileDenied("ec2:DescribeInstances", () => refusalOf({}));
        assert.match(message, /Allow ec2:DescribeInstances on "\*"/);
    });

    it("exchanges a subnet by the printed commands: the balancer stays, and the nodes move", async () => {
        const [, b, c] = NETWORK.subnets;
        assert.deepEqual(
            namesOf(
                await stack.preview({
                    program: program({ subnets: subnetsOf(...NETWORK.subnets).toReversed() }),
                }),
                "replace",
            ),
            [],
        );
        const dnsName = await output("loadBalancerDnsName");
        change({ subnets: subnetsOf(NETWORK.spareSubnets[0], b, c) });
        const printed = [...new Set((await refusalOf({})).match(/--load-balancer-arn \S+ --subnets .*/g))];
        assert.equal(printed.length, 2);
        for (const [, LoadBalancerArn = "", , ...subnets] of printed.map((line) => line.split(" "))) {
            const members = Object.fromEntries(
                subnets.map((id, index) => [`Subnets.member.${index + 1}`, id]),
            );
            const call = { Action: "SetSubnets", Version: "2015-12-01", LoadBalancerArn, ...members };
            await callQuery(aws.url, "elasticloadbalancing", call);
        }
        assert.deepEqual(namesOf(await stack.up({ refresh: true }), "replace"), []);
        await assertUpgraded();
        assert.ok((await refreshes.instances()).every(({ subnetId }) => subnetId !== NETWORK.subnets[0].id));
        assert.equal(await output("loadBalancerDnsName"), dnsName);
    });

    it("refuses a stack without the state, and lets it adopt the cluster without replacing a node", async () => {
        const [outputs, before] = [await stack.outputs(), await ids()];
        const from = aws.calls.length;
        stack = await open("second");
        assert.match(
            (await failureOf(stack.up())).message,
            /already runs on AWS, sealed by arn:.*`adopt: true`/,
        );
        assert.deepEqual(
            aws.calls.slice(from).filter(({ action }) => action.startsWith("Create")),
            [],
        );
        // This check exists only in the state and waits for nothing at AWS, so the refused run may have stored it.
        const hasCheck = JSON.stringify(await stack.exportState()).includes("-tls-check");
        await stack.preview({ program: program({ adopt: true }) });
        const adopted = await stack.up({ program: program({ adopt: true }) });
        const created = namesOf(adopted, "create", "replace").filter(
            (name) => !/^(own|example-.*|is-protected: .*)$/.test(name),
        );
        assert.deepEqual(created, [
            "access",
            "join",
            "leave",
            "release",
            "service-version",
            ...(hasCheck ? [] : ["tls-check"]),
            "tls-version",
        ]);
        assert.deepEqual(await ids(), before);
        for (const name of ["kmsKeyArn", "tlsSecretArn", "loadBalancerDnsName"])
            assert.equal(await output(name), outputs[name]?.value);
        assert.deepEqual(changesOf(await stack.preview()), {});
    });

    it("replaces an unprotected balancer, also in a stack where that stopped at the listener", async () => {
        const dnsName = await output("loadBalancerDnsName");
        change({ subnets: subnetsOf(...NETWORK.spareSubnets), deletionProtection: false });
        // As earlier releases declared the listener.
        const createFirst = async (): Promise<object> => {
            pulumi.runtime.registerStackTransformation(({ props, opts }) => ({
                props,
                opts: { ...opts, deleteBeforeReplace: false },
            }));
            return program()();
        };
        assert.match(
            (await failureOf(stack.up({ program: createFirst }))).message,
            /TargetGroupAssociationLimit/,
        );
        await stack.up({ refresh: true });
        assert.notEqual(await output("loadBalancerDnsName"), dnsName);
        const balancers = await callQuery(aws.url, "elasticloadbalancing", {
            Action: "DescribeLoadBalancers",
            Version: "2015-12-01",
        });
        assert.deepEqual(balancers.match(/(?<=<DNSName>)[^<]+/g), [await output("loadBalancerDnsName")]);
    });

    it("can be destroyed and deployed again at once, with the key of its snapshots", async () => {
        const keyArn = await output("kmsKeyArn");
        const KeyId = keyArn.split("/").at(-1);
        await stack.up({ program: program({ deletionProtection: false }), outputs: false });
        await stack.destroy();
        assert.match(
            JSON.stringify(await callJson(aws.url, "kms", "TrentService.DescribeKey", { KeyId })),
            /KeyState\W+Enabled/,
        );
        assert.match(
            await refusalOf({ adoptKeyArn: await createKey(aws.url) }),
            /adoptKeyArn: .* is not a seal key/,
        );
        await stack.up({ program: program({ adoptKeyArn: keyArn }) });
        assert.equal(await output("kmsKeyArn"), keyArn);
        await assertUpgraded();
    });

    it("starts no node with another seal key, and gets the right one back as the message says", async () => {
        const [keyArn, before] = [await output("kmsKeyArn"), await ids()];
        const [urn = ""] = /urn:[^"]+:Key::[^"]+-key/.exec(JSON.stringify(await stack.exportState())) ?? [];
        const forgetKey = () =>
            stack.command(["state", "delete", "--yes", "--force", "--target-dependents", urn]);
        await forgetKey();
        const { message } = await failureOf(stack.up({ refresh: true }));
        assert.match(message, /The nodes are sealed by arn:.*but the stack has/);
        assert.ok(message.includes(`pulumi state delete --force --target-dependents '${urn}'\n`), message);
        await forgetKey();
        await stack.up({ program: program({ adopt: true }), refresh: true });
        assert.deepEqual([await output("kmsKeyArn"), await ids()], [keyArn, before]);
    });
});
