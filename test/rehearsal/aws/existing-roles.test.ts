/** Follows docs/reference/topics/aws-adoption.md for the trust policies that first-page.test.ts leaves out. */
import assert from "node:assert/strict";
import { Policy } from "@pulumi/aws/iam/policy";
import { RolePolicy } from "@pulumi/aws/iam/rolePolicy";
import { RolePolicyAttachment } from "@pulumi/aws/iam/rolePolicyAttachment";
import { describe, it } from "mocha";
import { stringify } from "yaml";
import { findPulumi } from "../../../tools/pulumi/cli";
import { findLanguageHost } from "../../../tools/pulumi/install/languages";
import { choosePlugins } from "../../../tools/pulumi/plugins";
import { confirm, useAccount } from "../../support/aws/existing-account/account";
import {
    createByHand,
    followAdoption,
    runPrintedCommands,
} from "../../support/aws/existing-account/adoption";
import { followBackOut } from "../../support/aws/existing-account/back-out";
import {
    createProvider,
    createRole,
    GITHUB,
    POWER_USER,
    readIam,
    TEAM_TAG,
    toPolicy,
} from "../../support/aws/existing-account/iam";
import { toMeaning } from "../../support/aws/existing-account/meaning";
import { readArgs, readBlock, withRole, type Step } from "../../support/aws/existing-account/page";
import * as policies from "../../support/aws/existing-account/policies";
import { callIam } from "../../support/aws/lives/account";
import { openExample, ROOT } from "../../support/shared/languages/project";
import { foundOrSkip } from "../../support/shared/skip";
import { assertSays } from "../../support/shared/pages";

const ADOPTIONS = [
    ["an immutable subject", policies.IMMUTABLE_SUBJECT, "this stack", "adoptArn"],
    ["wildcard subjects", policies.WILDCARD_SUBJECTS, "another stack", "existingArn"],
    ["session tags", policies.SESSION_TAGS, "the console", "adoptArn"],
    ["no pull requests", policies.NO_PULL_REQUESTS, "this stack", "existingArn"],
    ["GitLab's ids", policies.GITLAB_IDS, "the console", "adoptArn"],
    ["an AWS principal", policies.AWS_PRINCIPAL, "the console", "existingArn"],
    ["two providers", policies.TWO_PROVIDERS, "the console", "adoptArn"],
] as const;

const allow = (...Action: string[]) => toPolicy([{ Effect: "Allow", Action, Resource: "*" }]);

describe("a role that exists already", function () {
    this.timeout(900_000);
    const account = useAccount();

    for (const [title, trust, origin, provider] of ADOPTIONS) {
        it(`is taken over with ${title}, from ${origin}, with ${provider}`, async () => {
            const { stack, final } = await followAdoption(account, { trust, origin, provider });
            await stack.assertSettled(final);
            const { providers } = await readIam(account.aws);
            await stack.destroy(final);
            assert.deepEqual(await readIam(account.aws), { providers, roles: {} });
        });
    }

    for (const stage of ["failed", "adopting"] as const)
        it(`is kept by backing out of an adoption that is ${stage}`, () => followBackOut(account, stage));

    it("keeps its boundary, session length, path, description and tag", async () => {
        const { aws } = account;
        await createProvider(aws, GITHUB);
        await createRole(aws, policies.IMMUTABLE_SUBJECT.statements, {
            PermissionsBoundary: POWER_USER,
            MaxSessionDuration: "14400",
            Path: "/ci/",
            Description: "Deploys the shop",
            ...TEAM_TAG,
        });
        const original = await readIam(aws);
        const stack = await account.openStack();
        await stack.up(readArgs("adopt"));
        assert.deepEqual(await readIam(aws), original);

        const args = readArgs("adopt", "finish");
        assertSays(await stack.expectRefusal(args), "boundary", "4h", "/ci/", "description", "team");
        const declared = withRole(args, {
            permissionsBoundary: POWER_USER,
            maxSessionDuration: "4h",
            path: "/ci/",
            description: "Deploys the shop",
        });
        const { text, warnings } = await stack.up({ ...declared, tags: { team: "platform" } });
        assert.deepEqual(warnings, []);
        assert.deepEqual(toMeaning(await readIam(aws)), toMeaning(original));
        await stack.assertNoDrift();
        assert.doesNotMatch(text, /changes from/);
    });

    it("keeps an inline policy of the same name, until its change is confirmed", async () => {
        const { aws } = account;
        await createByHand(account, policies.IMMUTABLE_SUBJECT);
        const PolicyDocument = allow("s3:GetObject", "s3:PutObject");
        await callIam(aws, "PutRolePolicy", { RoleName: "deploy", PolicyName: "assets", PolicyDocument });
        const stack = await account.openStack();
        const assets = allow("s3:GetObject");
        const args = withRole(readArgs("adopt"), { inlinePolicies: { assets } });
        const refusal = await stack.expectRefusal(args);
        assertSays(refusal, "assets", "s3:PutObject");
        await stack.up(confirm(args, refusal));
        assert.deepEqual((await readIam(aws)).roles.deploy?.inline.assets, JSON.parse(assets));
    });

    it("passes both updates without a warning if it is declared faithfully, and keeps unlisted policies", async () => {
        const { aws } = account;
        await createByHand(account, policies.SESSION_TAGS);
        const assets = allow("s3:GetObject");
        for (const PolicyName of ["assets", "unlisted"])
            await callIam(aws, "PutRolePolicy", { RoleName: "deploy", PolicyName, PolicyDocument: assets });
        await callIam(aws, "AttachRolePolicy", {
            RoleName: "deploy",
            PolicyArn: "arn:aws:iam::aws:policy/ReadOnlyAccess",
        });
        const original = toMeaning(await readIam(aws));
        const stack = await account.openStack();
        for (const args of [readArgs("adopt"), readArgs("adopt", "finish")]) {
            const { warnings } = await stack.up(
                withRole(args, { allowSessionTags: true, inlinePolicies: { assets } }),
            );
            assert.deepEqual(warnings, []);
            assert.deepEqual(toMeaning(await readIam(aws)), original);
        }
    });

    it("keeps the policies that this stack gave it, although their code is removed", async () => {
        const { aws } = account;
        await createByHand(account, policies.IMMUTABLE_SUBJECT);
        const stack = await account.openStack();
        await stack.upWithoutPreview(() => {
            const { arn } = new Policy("assets", { name: "assets", policy: allow("s3:GetObject") });
            new RolePolicyAttachment("assets", { role: "deploy", policyArn: arn });
            new RolePolicy("logs", { role: "deploy", name: "logs", policy: allow("logs:*") });
        });
        const original = await readIam(aws);
        await runPrintedCommands(stack, await stack.expectRefusal(readArgs("adopt")));
        await stack.up(readArgs("adopt"));
        assert.deepEqual(await readIam(aws), original);
        assertSays(await callIam(aws, "ListPolicies", { Scope: "Local" }), "policy/assets");
    });

    it("is taken over in YAML, through the plugin", async function () {
        const { aws } = account;
        const host = foundOrSkip(this, await findLanguageHost("yaml")).path;
        await createByHand(account, policies.ONE_WORKFLOW);
        const original = await readIam(aws);
        const plugins = await choosePlugins(["aws"], {
            cli: await findPulumi(),
            workDir: ROOT,
            awsMock: aws,
        });
        const project = await openExample("yaml/account-mfa", { host, plugins });
        const up = (...steps: Step[]) => {
            const github = { type: "portcullis:FederatedCredentials", properties: readArgs(...steps) };
            project.edit(
                "Pulumi.yaml",
                /^resources:[^]*(?=^plugins:)/m,
                stringify({ resources: { github } }),
            );
            return project.run("pulumi", "up", "--yes");
        };
        try {
            assertSays(await up("adopt"), readBlock("adopt", "text"));
            assert.deepEqual(await readIam(aws), original);
            assertSays(await up("adopt", "finish").then(() => "passed", String), readBlock("finish", "text"));
            assert.deepEqual(await readIam(aws), original);
            assert.doesNotMatch(await up("adopt", "finish", "declare"), /warning: (?!using pulumi-)/);
            assert.deepEqual(toMeaning(await readIam(aws)), toMeaning(original));
        } finally {
            await project.close();
        }
    });
});
