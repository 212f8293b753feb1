/** What a preview cannot see, or Pulumi does not show, is never reported as unchanged. */
import assert from "node:assert/strict";
import { Bucket } from "@pulumi/aws/s3/bucket";
import * as pulumi from "@pulumi/pulumi";
import { before, describe, it } from "mocha";
import { judgePreview } from "../../../cli/fleet/preview-comment";
import { FederatedCredentials, type FederatedCredentialsArgs } from "../../../sdk/aws";
import type { EngineStack } from "../../../tools/pulumi/engine";
import { awsStacks } from "../../support/aws/aws-stacks";
import { oidc, toRole } from "../../support/shared/components/refactored-wrapper";
import { skipWherePlain } from "../../support/shared/deployment";

describe("the verdict on a preview", function () {
    this.timeout(180_000);

    const open = awsStacks();
    let stack: EngineStack;
    const toProgram =
        (change: () => Partial<FederatedCredentialsArgs> = () => ({}), admin = "ada") =>
        () => {
            const sso = new FederatedCredentials("sso", { oidc, roles: { ada: toRole("ada") }, ...change() });
            return Promise.resolve({ roles: sso.roles, admins: pulumi.secret([admin]) });
        };
    const judge = async (program: ReturnType<typeof toProgram>, diff = false) => {
        const { stdout, stderr } = await stack.preview({ program, diff });
        const { verdict, complete, changesAccess, changesOutputs } = judgePreview({
            stack: "prod",
            output: `${stderr}\n${stdout}`,
        });
        assert.equal(verdict, "passed", stderr + stdout);
        return { complete, changesAccess, changesOutputs };
    };

    before(async function () {
        skipWherePlain(this);
        stack = await open(toProgram());
        await stack.up({ outputs: false });
    });

    it("denies a change of an unchanged program, but not of a secret output", async () => {
        const unchanged = { complete: true, changesAccess: false, changesOutputs: false };
        assert.deepEqual(await judge(toProgram()), unchanged);
        assert.deepEqual(await judge(toProgram(undefined, "eve"), true), {
            ...unchanged,
            changesOutputs: null,
        });
    });

    it("is incomplete with an unknown boundary, or an unknown item of `protect`", async () => {
        const withBoundary = () => ({
            roles: { ada: { ...toRole("ada"), permissionsBoundary: new Bucket("a").arn } },
        });
        for (const change of [withBoundary, () => ({ protect: [new Bucket("a").arn] })]) {
            const { complete, changesAccess } = await judge(toProgram(change));
            assert.equal(complete, false);
            assert.notEqual(changesAccess, false);
        }
    });
});
