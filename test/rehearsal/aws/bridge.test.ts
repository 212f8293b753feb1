/** The bridge, between the real engine and the real AWS provider on a mock: it behaves as Pulumi's own bridge does. */
import assert from "node:assert/strict";
import { Group } from "@pulumi/aws/autoscaling/group";
import { getAmiOutput } from "@pulumi/aws/ec2/getAmi";
import { LaunchTemplate } from "@pulumi/aws/ec2/launchTemplate";
import { Role } from "@pulumi/aws/iam/role";
import { Provider } from "@pulumi/aws/provider";
import { Secret } from "@pulumi/aws/secretsmanager/secret";
import { SecretVersion } from "@pulumi/aws/secretsmanager/secretVersion";
import * as pulumi from "@pulumi/pulumi";
import { after, before, describe, it } from "mocha";
import { z } from "zod";
import type { EngineStack, RunResult } from "../../../tools/pulumi/engine";
import { startAwsMock, type AwsMock } from "../../../tools/services/aws/mock";
import { findElementContent, errorResponse } from "../../../tools/services/aws/mock/calls";
import { NETWORK } from "../../../tools/services/aws/mock/network";
import { findMoto } from "../../../tools/services/aws/moto";
import { callQuery } from "../../../tools/services/aws/moto-calls";
import { awsStacks } from "../../support/aws/aws-stacks";
import { changesOf, OPENING } from "../../support/shared/deployment";
import { requireProviders } from "../../support/shared/providers";
import { foundOrSkip } from "../../support/shared/skip";

const PASSWORD = "correct horse battery staple";
const TRUST = {
    Version: "2012-10-17",
    Statement: [{ Effect: "Allow", Principal: { Service: "ec2.amazonaws.com" }, Action: "sts:AssumeRole" }],
};
const STATE = z.object({
    resources: z.array(
        z.object({ type: z.string(), outputs: z.unknown().optional(), initErrors: z.unknown().optional() }),
    ),
});

describe("the bridge to the real AWS provider", function () {
    this.timeout(240_000);

    /** Each case changes something, and leaves it so for the next. */
    const wanted = { path: "/", volumeSize: 20, imports: false };
    const open = awsStacks();
    let aws: AwsMock | undefined;
    let stack: EngineStack;

    function program() {
        const assumeRolePolicy = JSON.stringify(TRUST);
        const { path } = wanted;
        const automatic = new Role("automatic", { assumeRolePolicy, path, description: "declared" });
        new Role("named", { assumeRolePolicy, path, name: "named" });
        if (wanted.imports) new Role("found", { assumeRolePolicy }, { import: "found" });
        const secret = new Secret("password", { description: pulumi.secret(`like ${PASSWORD}`) });
        new SecretVersion("password", { secretId: secret.id, secretString: PASSWORD });
        const image = getAmiOutput({ owners: ["self"], filters: [{ name: "name", values: ["hardened-*"] }] });
        const template = new LaunchTemplate("nodes", {
            imageId: image.id,
            instanceType: "m6i.large",
            userData: Buffer.from("#!/bin/sh").toString("base64"),
            updateDefaultVersion: true,
            tags: { volumeSize: String(wanted.volumeSize) },
            blockDeviceMappings: [
                { deviceName: image.rootDeviceName, ebs: { volumeSize: wanted.volumeSize } },
            ],
        });
        new Group("nodes", {
            minSize: 0,
            maxSize: 1,
            vpcZoneIdentifiers: NETWORK.subnets.map(({ id }) => id),
            launchTemplate: { id: template.id, version: template.latestVersion.apply(String) },
            instanceRefresh: { strategy: "Rolling" },
            waitForCapacityTimeout: "0",
        });
        return Promise.resolve({
            name: automatic.name,
            image: image.id,
            disks: template.blockDeviceMappings,
        });
    }

    function mock(): AwsMock {
        assert.ok(aws);
        return aws;
    }

    const iam = (parameters: Record<string, string>) =>
        callQuery(mock().url, "iam", { Version: "2010-05-08", ...parameters });
    const stepsOf = ({ resources }: RunResult, name: string) => [
        ...new Set(
            resources.filter(({ urn }) => urn.endsWith(`::${name}`)).map(({ operation }) => operation),
        ),
    ];

    before(async function () {
        this.timeout(OPENING);
        await requireProviders(this, "aws");
        const moto = foundOrSkip(this, await findMoto());
        aws = await startAwsMock(moto);
        // The provider is the administrator, so this changes nothing for it.
        await aws.enforcePolicies();
        stack = await open(program, { awsMock: aws });
    });

    after(async () => {
        await aws?.end();
    });

    it("previews with unknown values, and creates nothing", async () => {
        assert.deepEqual(changesOf(await stack.preview()), { create: 7 });
        assert.deepEqual(
            mock().calls.filter(({ action }) => action.startsWith("Create")),
            [],
        );
    });

    it("creates resources, names them, and returns outputs in the SDK's form", async () => {
        const { outputs } = await stack.up();
        assert.match(String(outputs.name?.value), /^automatic-[0-9a-f]{7}$/);
        assert.equal(outputs.image?.value, mock().imageId);
        assert.match(
            JSON.stringify(outputs.disks?.value),
            /^\[\{"deviceName":"\/dev\/sda1","ebs":\{.*"volumeSize":20/,
        );
    });

    it("encrypts secret inputs and sensitive outputs in the state", async () => {
        assert.doesNotMatch(JSON.stringify(await stack.exportState()), new RegExp(PASSWORD));
        assert.match(
            JSON.stringify(await stack.exportState({ showSecrets: true })),
            new RegExp(`like ${PASSWORD}`),
        );
    });

    it("finds a change made elsewhere with a refresh, and no other", async () => {
        const RoleName = String((await stack.outputs()).name?.value);
        await iam({ Action: "UpdateRole", RoleName, Description: "by hand" });
        const result = await stack.up({ refresh: true });
        assert.deepEqual(changesOf(result), { update: 1 }, result.stdout);
        assert.match(await iam({ Action: "GetRole", RoleName }), /<Description>declared</);
    });

    it("replaces an automatically named resource before deleting it, and deletes a named one first", async () => {
        const before: unknown = (await stack.outputs()).name?.value;
        wanted.path = "/moved/";
        const result = await stack.up();
        assert.deepEqual(stepsOf(result, "automatic"), ["create-replacement", "replace", "delete-replaced"]);
        assert.deepEqual(stepsOf(result, "named"), ["delete-replaced", "replace", "create-replacement"]);
        assert.notEqual(result.outputs.name?.value, before);
    });

    it("saves a failed update with its new values, marked as failed", async () => {
        const allow = mock().use({
            "autoscaling:StartInstanceRefresh": (call) =>
                errorResponse(call, "AccessDenied", "Not allowed.", 403),
        });
        wanted.volumeSize = 30;
        await assert.rejects(stack.up(), /AccessDenied/).finally(allow);
        const { resources } = STATE.parse((await stack.exportState()).deployment);
        const failed = resources.filter(({ initErrors }) => initErrors !== undefined);
        assert.deepEqual(
            failed.map(({ type }) => type),
            ["aws:autoscaling/group:Group"],
        );
        assert.match(JSON.stringify(failed[0]?.outputs), /"launchTemplate":\{[^}]*"version":"2"/);
    });

    it("lets a group launch from a later version of its template", async () => {
        const Version = "2011-01-01";
        const groups = () =>
            callQuery(mock().url, "autoscaling", { Action: "DescribeAutoScalingGroups", Version });
        const AutoScalingGroupName = findElementContent(await groups(), "AutoScalingGroupName") ?? "";
        const resize = (DesiredCapacity: string) =>
            callQuery(mock().url, "autoscaling", {
                Action: "SetDesiredCapacity",
                Version,
                AutoScalingGroupName,
                DesiredCapacity,
            });
        await resize("1");
        assert.match(await groups(), /<InstanceId>i-/);
        await resize("0");
    });

    it("imports a resource by its id, and gives it no new name", async () => {
        await iam({
            Action: "CreateRole",
            RoleName: "found",
            AssumeRolePolicyDocument: JSON.stringify(TRUST),
        });
        wanted.imports = true;
        assert.deepEqual(stepsOf(await stack.up(), "found"), ["import"]);
        assert.deepEqual(changesOf(await stack.preview({ refresh: true })), {});
    });

    it("refuses an endpoint that is not on this machine", async () => {
        const elsewhere = () => {
            // A name that never resolves.
            const provider = new Provider("elsewhere", {
                endpoints: [{ iam: "http://iam.example.invalid:80" }],
            });
            new Role("elsewhere", { assumeRolePolicy: JSON.stringify(TRUST) }, { provider });
            return Promise.resolve();
        };
        await assert.rejects(stack.preview({ program: elsewhere }), /only calls a mock on this machine/);
    });

    it("replaces only regional resources if the provider gets another region", async () => {
        const inRegion = (region: "eu-west-3" | "eu-west-1") => () => {
            const provider = new Provider("moved", { region });
            new Role("global", { assumeRolePolicy: JSON.stringify(TRUST) }, { provider });
            new Secret("regional", {}, { provider });
            return program();
        };
        await stack.up({ program: inRegion("eu-west-3") });
        const preview = await stack.preview({ program: inRegion("eu-west-1") });
        const replaced = ["moved", "global", "regional"].filter((name) =>
            stepsOf(preview, name).includes("replace"),
        );
        assert.deepEqual(replaced, ["regional"], preview.stdout);
    });

    it("deletes what it created", async () => {
        await stack.destroy();
        assert.doesNotMatch(await iam({ Action: "ListRoles" }), /<RoleName>/);
    });
});
