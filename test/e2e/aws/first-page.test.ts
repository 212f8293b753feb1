/** Follows docs/start/aws.md on the real engine, with the real AWS provider, and holds the page's output samples. */
import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { useAccount } from "../../support/aws/existing-account/account";
import { followAdoption } from "../../support/aws/existing-account/adoption";
import { followBackOut } from "../../support/aws/existing-account/back-out";
import { GITHUB, IAM, POWER_USER, readIam, toProviderArn } from "../../support/aws/existing-account/iam";
import { readArgs, readBlock } from "../../support/aws/existing-account/page";
import { ONE_WORKFLOW } from "../../support/aws/existing-account/policies";
import { assertShown } from "../../support/shared/pages";

describe("the first AWS page", function () {
    this.timeout(600_000);
    const account = useAccount();

    it("creates the role that its workflow names, and refuses the typo", async () => {
        const stack = await account.openStack();
        assert.equal(readBlock("create", "sh"), "pulumi up");
        const created = await stack.up(readArgs());
        const refusal = await stack.expectRefusal(readArgs("typo"));
        assertShown(created.text, "aws", "Give GitHub Actions a role");
        assert.deepEqual(created.warnings, []);
        assertShown(refusal, "aws", "Make a typo");

        const { providers, roles } = await readIam(account.aws);
        assert.deepEqual(Object.keys(providers), [toProviderArn(GITHUB)]);
        const [, name = ""] =
            new RegExp(`role-to-assume: ${IAM}role/(.*)`).exec(readBlock("create", "yaml")) ?? [];
        assert.deepEqual(roles[name]?.attached, [POWER_USER]);
    });

    it("takes over a role that admits one workflow", () =>
        followAdoption(account, { trust: ONE_WORKFLOW, origin: "the console", provider: "existingArn" }));

    it("backs out of an adoption, and keeps the role", () => followBackOut(account, "finished"));
});
