/** Follows docs/reference/topics/aws-adoption.md for one trust policy, and asks IAM after every step. */
import assert from "node:assert/strict";
import { OpenIdConnectProvider } from "@pulumi/aws/iam/openIdConnectProvider";
import { Role } from "@pulumi/aws/iam/role";
import { RolePolicyAttachment } from "@pulumi/aws/iam/rolePolicyAttachment";
import type { FederatedRoleArgs } from "../../../../sdk/aws";
import type { Account, AccountStack } from "./account";
import {
    AUDIENCE,
    createProvider,
    createRole,
    GITHUB,
    POWER_USER,
    readIam,
    THUMBPRINT,
    toPolicy,
    toProviderArn,
} from "./iam";
import { toMeaning } from "./meaning";
import { readArgs, readBlock, withRole, type PageArgs, type Step } from "./page";
import { ONE_WORKFLOW, type ExistingTrust } from "./policies";
import { assertSays } from "../../shared/pages";

export interface Adoption {
    readonly trust: ExistingTrust;
    readonly origin: "the console" | "this stack" | "another stack";
    readonly provider: "existingArn" | "adoptArn";
}

export async function followAdoption(
    account: Account,
    adoption: Adoption,
): Promise<{ readonly stack: AccountStack; readonly final: PageArgs }> {
    const { aws } = account;
    const { trust, origin, provider } = adoption;
    const { attempt, outcome, hosts: [host] = [GITHUB] } = trust;
    const isPagesRole = trust === ONE_WORKFLOW;
    const write = (role: FederatedRoleArgs, ...steps: Step[]) =>
        withProvider(withRole(readArgs(...steps), role), provider, host);
    const stack = await account.openStack();
    const owner = origin === "another stack" ? await account.openStack() : stack;
    if (origin === "the console") await createByHand(account, trust);
    else await owner.upWithoutPreview(declarePlain(trust));
    const original = await readIam(aws);

    const adopting = write(attempt, "adopt");
    if (origin === "this stack") await runPrintedCommands(stack, await stack.expectRefusal(adopting));
    if (origin === "another stack") {
        await owner.upWithoutPreview(declarePlain(trust, { retainOnDelete: true }));
        await owner.upWithoutPreview(() => undefined);
    }
    assert.deepEqual(await readIam(aws), original);

    if (isPagesRole)
        assertSays(await stack.runShell(readBlock("adopt", "sh")), "job_workflow_ref", POWER_USER);
    const adopted = await stack.up(adopting);
    if (isPagesRole) assertSays(adopted.text, readBlock("adopt", "text"));
    assert.doesNotMatch(adopted.text, /(gains|loses|reduces) access/);
    assert.deepEqual(await readIam(aws), original);
    await stack.assertNoDrift();

    let final = write(attempt, "adopt", "finish");
    const refusal = await stack.expectRefusal(final);
    assertSays(refusal.slice(refusal.indexOf("would remove")), ...trust.named);
    if (isPagesRole) assertSays(refusal, readBlock("finish", "text"));

    final = isPagesRole
        ? write({}, "adopt", "finish", "declare")
        : write(outcome.declared, "adopt", "finish");
    const finished = await stack.up(final);
    assert.deepEqual(finished.warnings, []);
    assert.doesNotMatch(finished.text, /(gains|loses) access/);
    assert.deepEqual(toMeaning(await readIam(aws)), toMeaning(original));
    await stack.assertNoDrift();
    return { stack, final };
}

/** Rewrites the page's `existingArn` and issuer. */
export function withProvider(args: PageArgs, argument: Adoption["provider"], host = GITHUB): PageArgs {
    const { existingArn, ...oidc } = args.oidc;
    assert.deepEqual([existingArn, oidc.issuer], [toProviderArn(GITHUB), `https://${GITHUB}`]);
    return { ...args, oidc: { ...oidc, issuer: `https://${host}`, [argument]: toProviderArn(host) } };
}

export async function createByHand(
    { aws }: Account,
    { hosts = [GITHUB], statements }: ExistingTrust,
): Promise<void> {
    for (const host of hosts) await createProvider(aws, host);
    await createRole(aws, statements);
}

function declarePlain({ hosts = [GITHUB], statements }: ExistingTrust, opts = {}): () => void {
    return () => {
        const lists = { clientIdLists: [AUDIENCE], thumbprintLists: [THUMBPRINT] };
        const dependsOn = hosts.map(
            (host) => new OpenIdConnectProvider(host, { url: `https://${host}`, ...lists }, opts),
        );
        const role = new Role(
            "deploy",
            { name: "deploy", assumeRolePolicy: toPolicy(statements) },
            { ...opts, dependsOn },
        );
        new RolePolicyAttachment("deploy", { role: role.name, policyArn: POWER_USER }, opts);
    };
}

export async function runPrintedCommands(stack: AccountStack, refusal: string): Promise<void> {
    const commands = refusal.match(/^ +(pulumi|npx) .*/gm) ?? assert.fail(refusal);
    await stack.runShell(commands.join("\n"));
}
