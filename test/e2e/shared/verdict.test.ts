/** The review of the real engine's plan has the whole stack, and never calls unchanged what it cannot see. */
import assert from "node:assert/strict";
import { tmpdir } from "node:os";
import { RolePolicy } from "@pulumi/aws/iam/rolePolicy";
import { RolePolicyAttachment } from "@pulumi/aws/iam/rolePolicyAttachment";
import { Bucket } from "@pulumi/aws/s3/bucket";
import * as pulumi from "@pulumi/pulumi";
import { before, describe, it } from "mocha";
import { FederatedCredentials, type FederatedCredentialsArgs } from "../../../sdk/aws";
import type { EngineStack } from "../../../tools/pulumi/engine";
import { awsStacks } from "../../support/aws/aws-stacks";
import { printRealPlan } from "../../support/review/engine";
import { reviewText, toDocument } from "../../support/review/plans";
import { oidc, toRole } from "../../support/shared/components/refactored-wrapper";
import { skipWherePlain } from "../../support/shared/deployment";
import { runPortcullis } from "../../support/shared/portcullis";

describe("the review of a plan", function () {
    this.timeout(180_000);

    const open = awsStacks();
    let stack: EngineStack;
    const toProgram =
        (change: () => Partial<FederatedCredentialsArgs> = () => ({})) =>
        () => {
            new FederatedCredentials("sso", { oidc, roles: { ada: toRole("ada") }, ...change() });
            return Promise.resolve({});
        };

    before(async function () {
        skipWherePlain(this);
        stack = await open(toProgram());
        await stack.up({ outputs: false });
    });

    it("denies a change of an unchanged program", async () => {
        const { complete, changesAccess } = reviewText(await printRealPlan(stack));
        assert.deepEqual([complete, changesAccess], [true, false]);
    });

    it("has the component's rows once, and those of the rest of the stack", async () => {
        const program = toProgram(() => {
            new RolePolicyAttachment("admin", {
                role: "ada",
                policyArn: "arn:aws:iam::aws:policy/AdministratorAccess",
            });
            return { roles: { ada: toRole("ada"), eve: toRole("eve") } };
        });
        const input = await printRealPlan(stack, { program });
        assert.doesNotMatch(input, /\[portcullis/);
        const { code, out } = await runPortcullis(["review", "--check"], { directory: tmpdir(), input });
        assert.equal(code, 20);
        assert.match(
            out,
            /^Who gets in at AWS sign-in "sso": 1 gains access.*\n\+ eve: [^]*\n\nWho gets in at AWS: 1 gains access\n\+ role ada: AdministratorAccess\n$/,
        );
    });

    it("names a secret policy, and keeps it in the events of `--show-secrets`", async () => {
        const program = toProgram(() => {
            new RolePolicy("hidden", {
                role: "ada",
                policy: pulumi.secret(toDocument({ Action: "sesame:Open" })),
            });
            return {};
        });
        const environment = {
            PULUMI_OPTION_SHOW_SECRETS: "true",
            PULUMI_ENABLE_STREAMING_JSON_PREVIEW: "true",
        };
        const { code, out } = await runPortcullis(["review", "--check"], {
            directory: tmpdir(),
            input: await printRealPlan(stack, { program, environment }),
        });
        assert.deepEqual([code, out], [21, 'Not read:\n  role ada: policy of "hidden" is secret\n']);
    });

    it("is incomplete with an unknown boundary, or an unknown item of `protect`", async () => {
        const withBoundary = () => ({
            roles: { ada: { ...toRole("ada"), permissionsBoundary: new Bucket("a").arn } },
        });
        for (const change of [withBoundary, () => ({ protect: [new Bucket("a").arn] })]) {
            const { verdict, complete, changesAccess } = reviewText(
                await printRealPlan(stack, { program: toProgram(change) }),
            );
            assert.deepEqual([verdict, complete], ["passed", false]);
            assert.notEqual(changesAccess, false);
        }
    });
});
