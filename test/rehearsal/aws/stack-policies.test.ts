/** Edits a managed policy that the stack declares, and moves a subject, on the real engine and provider, in TypeScript and in Python. */
import assert from "node:assert/strict";
import { copyFileSync } from "node:fs";
import { join } from "node:path";
import { IAM } from "@aws-sdk/client-iam";
import { Policy } from "@pulumi/aws/iam/policy";
import { after, before, describe, it } from "mocha";
import { FederatedCredentials } from "../../../sdk/aws";
import { findPulumi } from "../../../tools/pulumi/cli";
import { findPythonSdk } from "../../../tools/pulumi/install/languages";
import { choosePlugins } from "../../../tools/pulumi/plugins";
import { startAwsMock, type AwsMock } from "../../../tools/services/aws/mock";
import { findMoto } from "../../../tools/services/aws/moto";
import { awsStacks } from "../../support/aws/aws-stacks";
import { OPENING, skipWherePlain } from "../../support/shared/deployment";
import { openExample, ROOT } from "../../support/shared/languages/project";
import { requireProviders } from "../../support/shared/providers";
import { failureOf } from "../../support/shared/secrets";
import { foundOrSkip } from "../../support/shared/skip";

const GAIN = /\+ role \w+.*kms:Decrypt/;
const MOVE = /~ role \w+: refs\/heads\/master → refs\/heads\/main/;
const WRITTEN = /lock out everybody\. Pulumi may already have changed\s+the\s+policy/;
const TYPO = /"mian" looks like a typo/;

describe("a managed policy that the stack declares", function () {
    this.timeout(OPENING);
    const open = awsStacks();
    let awsMock: AwsMock;

    before(async function () {
        skipWherePlain(this);
        const moto = foundOrSkip(this, await findMoto());
        await requireProviders(this, "aws");
        awsMock = await startAwsMock(moto);
    });
    // It is not set if the suite is skipped.
    after(() => (awsMock as AwsMock | undefined)?.end());

    it("is read in TypeScript, like one that `get` reads", async () => {
        const toDocument = (Effect: string, Action: string): string =>
            JSON.stringify({ Version: "2012-10-17", Statement: [{ Effect, Action, Resource: "*" }] });
        const owner = await open(
            () =>
                Promise.resolve({ arn: new Policy("shared", { policy: toDocument("Allow", "sqs:*") }).arn }),
            { awsMock },
        );
        const shared = String((await owner.up()).outputs.arn?.value);
        const declare =
            (effect: string, action: string, branch = "master", boundary?: string) =>
            () => {
                const own = new Policy("ci", { name: "ci", policy: toDocument(effect, action) }).arn;
                const managedPolicies = { own, shared: Policy.get("shared", shared).arn };
                new FederatedCredentials("ci", {
                    oidc: { issuer: "https://ci.example.org", clientIds: ["aws"] },
                    ...(boundary && { permissionsBoundary: new Policy("limit", { policy: boundary }).arn }),
                    roles: {
                        ci: { subjects: [`repo:example/shop:ref:refs/heads/${branch}`], managedPolicies },
                    },
                });
                return Promise.resolve();
            };
        const stack = await open(declare("Allow", "s3:GetObject"), { awsMock });
        const first = (await stack.up()).stdout;
        assert.ok(
            first.includes("s3:GetObject") && first.includes("sqs:*") && !first.includes("Refusal"),
            first,
        );
        assert.doesNotMatch((await stack.preview({ expectNoChanges: true })).stdout, /Who gets in/);
        assert.match((await stack.preview({ program: declare("Allow", "kms:Decrypt") })).stdout, GAIN);
        const bounded = declare("Allow", "s3:GetObject", "master", toDocument("Deny", "*"));
        const denied = declare("Deny", "*");
        assert.match((await failureOf(stack.preview({ program: denied }))).message, /lock out everybody/);
        assert.match((await failureOf(stack.up({ program: bounded }))).message, /lock out everybody/);
        const credentials = { accessKeyId: "mock", secretAccessKey: "mock" };
        const iam = new IAM({ endpoint: awsMock.url, region: "us-east-1", credentials });
        assert.equal((await iam.getRole({ RoleName: "ci" })).Role?.PermissionsBoundary, undefined);
        assert.match((await failureOf(stack.up({ program: denied }))).message, WRITTEN);
        assert.match((await stack.up({ program: declare("Allow", "s3:GetObject", "main") })).stdout, MOVE);
    });

    it("is read in Python", async function () {
        const { python } = foundOrSkip(this, await findPythonSdk());
        const plugins = await choosePlugins(["aws"], { cli: await findPulumi(), workDir: ROOT, awsMock });
        const project = await openExample("python/account-mfa", { plugins });
        const run = (operation: string): Promise<string> =>
            project.run(python, join(ROOT, "test/support/shared/languages/inline.py"), operation);
        try {
            copyFileSync(join(ROOT, "test/support/aws/stack-policy.py"), join(project.folder, "__main__.py"));
            const first = await run("preview");
            assert.match(first, /s3:GetObject/);
            assert.doesNotMatch(first, /Not known yet/);
            await run("up");
            project.edit("__main__.py", '"s3:GetObject"', '["s3:GetObject", "kms:Decrypt"]');
            assert.match(await run("preview"), GAIN);
            project.edit("__main__.py", "heads/master", "heads/mian");
            await assert.rejects(run("preview"), TYPO);
            project.edit("__main__.py", "heads/mian", "heads/main");
            assert.match(await run("preview"), MOVE);
            await run("up");
            project.edit("__main__.py", '"Allow"', '"Deny"');
            await assert.rejects(run("preview"), /lock out everybody\. Nothing was changed/);
            await assert.rejects(run("up"), WRITTEN);
        } finally {
            await project.close();
        }
    });
});
