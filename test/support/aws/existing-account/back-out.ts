/** Follows "Back out of an adoption" in docs/operate/aws.md, and asks IAM after every step. */
import assert from "node:assert/strict";
import { callIam } from "../lives/account";
import { listBlocks } from "../../shared/pages";
import type { Account } from "./account";
import { createByHand, runPrintedCommands, withProvider } from "./adoption";
import { readIam, toPolicy } from "./iam";
import { readArgs, withRole, type PageArgs, type Step } from "./page";
import { IMMUTABLE_SUBJECT } from "./policies";

const assets = toPolicy([{ Effect: "Allow", Action: ["s3:GetObject"], Resource: "*" }]);
const audit = { subjects: ["repo:example@12/scan@35:ref:refs/heads/main"] };
const MISSING = { managedPolicies: { missing: "arn:aws:iam::123456789012:policy/missing" } };

/** Gives up one role, then the provider, and then the last role. */
export async function followBackOut(
    account: Account,
    stage: "failed" | "adopting" | "finished",
): Promise<void> {
    const { aws } = account;
    await createByHand(account, IMMUTABLE_SUBJECT);
    await callIam(aws, "PutRolePolicy", { RoleName: "deploy", PolicyName: "assets", PolicyDocument: assets });
    const stack = await account.openStack();
    const write = (...steps: Step[]): PageArgs => {
        const args = withProvider(withRole(readArgs(...steps), { inlinePolicies: { assets } }), "adoptArn");
        return { ...args, roles: { ...args.roles, audit } };
    };
    const adopting = write("adopt");
    if (stage === "failed") {
        const roles = { ...adopting.roles, audit: { ...audit, ...MISSING } };
        await assert.rejects(stack.upWithoutPreview({ ...adopting, roles }), /policy\/missing/);
    } else await stack.upWithoutPreview(adopting);
    if (stage === "finished") await stack.upWithoutPreview(write("adopt", "finish"));
    const listed = await stack.runShell("pulumi stack --show-urns");
    assert.deepEqual(listed.match(/(?<=URN: \S*(:Role|Provider)::)\S+/g)?.sort(), [
        "github-audit",
        "github-deploy",
        "github-provider",
    ]);
    const objects = await readIam(aws);

    const withoutRole = { ...adopting, roles: { audit } };
    await runPrintedCommands(stack, await stack.expectRefusal(withoutRole, stage === "failed"));
    assert.deepEqual(await stack.upWithoutPreview(withoutRole, true), { text: "", warnings: [] });
    assert.deepEqual(await readIam(aws), objects);

    await stack.upWithoutPreview({ ...withoutRole, oidc: readArgs("adopt").oidc });
    assert.deepEqual(await readIam(aws), objects);

    const command = listBlocks("docs/operate/aws.md").find(
        ({ heading }) => heading === "Back out of an adoption",
    );
    await stack.runShell(command?.code ?? assert.fail("The page has no command."));
    await stack.upWithoutPreview(() => undefined);
    assert.deepEqual(await readIam(aws), objects);
}
