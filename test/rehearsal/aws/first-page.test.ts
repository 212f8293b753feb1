/** Follows docs/start/aws.md on the real engine, with the real AWS provider, and holds the page's output samples. */
import assert from "node:assert/strict";
import { describe, it } from "mocha";
import { useAccount } from "../../support/aws/existing-account/account";
import { createByHand, followAdoption, withProvider } from "../../support/aws/existing-account/adoption";
import { followBackOut } from "../../support/aws/existing-account/back-out";
import {
    GITHUB,
    IAM,
    POWER_USER,
    readIam,
    toPolicy,
    toProviderArn,
} from "../../support/aws/existing-account/iam";
import { readArgs, readBlock, withRole } from "../../support/aws/existing-account/page";
import { IMMUTABLE_SUBJECT, ONE_WORKFLOW } from "../../support/aws/existing-account/policies";
import { assertSays, assertShown } from "../../support/shared/pages";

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

    it("leaves an adopted role as it was, if the program is reverted after a failed first update", async () => {
        await createByHand(account, IMMUTABLE_SUBJECT);
        const original = await readIam(account.aws);
        const stack = await account.openStack();
        const managedPolicies = {
            powerUser: POWER_USER,
            added: "arn:aws:iam::aws:policy/ReadOnlyAccess",
            missing: "arn:aws:iam::123456789012:policy/missing",
        };
        const role = {
            managedPolicies,
            inlinePolicies: { added: toPolicy([{ Effect: "Allow", Action: "s3:*", Resource: "*" }]) },
        };
        const args = withProvider(withRole(readArgs("adopt"), role), "adoptArn");
        await assert.rejects(stack.upWithoutPreview(args), /policy\/missing/);
        assertSays(JSON.stringify(await readIam(account.aws)), "ReadOnlyAccess", "s3:*");
        await stack.runShell("pulumi state unprotect --all --yes");
        await stack.upWithoutPreview(() => undefined);
        assert.deepEqual(await readIam(account.aws), original);
    });
});
