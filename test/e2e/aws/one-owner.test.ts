/** Moves IAM's objects between resources of one stack, on the real engine and provider, with the commands that are printed. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { OpenIdConnectProvider } from "@pulumi/aws/iam/openIdConnectProvider";
import { Policy } from "@pulumi/aws/iam/policy";
import { Role } from "@pulumi/aws/iam/role";
import { RolePolicyAttachment } from "@pulumi/aws/iam/rolePolicyAttachment";
import * as pulumi from "@pulumi/pulumi";
import { after, before, describe, it } from "mocha";
import { FederatedCredentials } from "../../../sdk/aws";
import type { EngineStack } from "../../../tools/pulumi/engine";
import { startAwsMock, type AwsMock } from "../../../tools/services/aws/mock";
import { findMoto } from "../../../tools/services/aws/moto";
import { awsStacks } from "../../support/aws/aws-stacks";
import { changesOf, OPENING, skipWherePlain } from "../../support/shared/deployment";
import { RemoteComponent } from "../../support/shared/languages/examples";
import { requireProviders } from "../../support/shared/providers";
import { failureOf } from "../../support/shared/secrets";
import { foundOrSkip } from "../../support/shared/skip";

const oidc = { issuer: "https://ci.example.org", clientIds: ["aws"] };
const adoptArn = "arn:aws:iam::123456789012:oidc-provider/ci.example.org";
const toDocument = (statement: object) =>
    pulumi.jsonStringify({ Version: "2012-10-17", Statement: [{ Effect: "Allow", ...statement }] });
const createRole = (name: string, Federated: pulumi.Input<string>) =>
    new Role(name, {
        name,
        assumeRolePolicy: toDocument({
            Principal: { Federated },
            Action: "sts:AssumeRoleWithWebIdentity",
            Condition: { StringEquals: { "ci.example.org:aud": "aws", "ci.example.org:sub": "main" } },
        }),
    });
const createPolicy = () => new Policy("all", { policy: toDocument({ Action: "*", Resource: "*" }) }).arn;

function byHand() {
    const { arn } = new OpenIdConnectProvider(
        "idp",
        { url: oidc.issuer, clientIdLists: oidc.clientIds },
        { protect: true },
    );
    new RolePolicyAttachment("rights", { role: createRole("deploy", arn).name, policyArn: createPolicy() });
    createRole("neighbour", arn);
    return Promise.resolve();
}

const adopt = (isRemote: boolean) => () => {
    const deploy = { adopt: true, subjects: ["main"], managedPolicies: { all: createPolicy() } };
    const args = { oidc: { ...oidc, adoptArn }, roles: { deploy } };
    if (isRemote) new RemoteComponent("portcullis:FederatedCredentials", "ci", args);
    else new FederatedCredentials("ci", args);
    createRole("neighbour", adoptArn);
    return Promise.resolve();
};

describe("adopting what the stack itself holds", function () {
    this.timeout(OPENING);
    const open = awsStacks();
    let aws: AwsMock | undefined;
    let stack: EngineStack;

    before(async function () {
        skipWherePlain(this);
        const moto = foundOrSkip(this, await findMoto());
        await requireProviders(this, "aws");
        aws = await startAwsMock(moto);
        stack = await open(byHand, { awsMock: aws });
        await stack.up();
    });
    after(() => aws?.end());

    it("is refused through the plugin, before anything is imported", async () => {
        const { message } = await failureOf(stack.up({ program: adopt(true) }));
        assert.match(message, /hold its objects.*- idp .*- deploy .*- rights /s);
        assert.doesNotMatch(
            JSON.stringify(await stack.exportState()),
            /FederatedCredentials\$aws:[^"]*::ci-/,
        );
        await stack.up();
    });

    it("is refused at preview, and deletes nothing after the printed commands", async () => {
        const { message } = await failureOf(stack.preview({ program: adopt(false) }));
        const [, filter] =
            /pulumi stack export \| (.*) > (\S+)\n\s*pulumi stack import --file \2/.exec(message) ?? [];
        assert.ok(filter !== undefined, message);
        const input = await stack.command(["stack", "export"]);
        await stack.command(
            ["stack", "import"],
            execFileSync("sh", ["-c", filter], { input, encoding: "utf8" }),
        );
        await stack.up({ program: adopt(false) });
        assert.equal(changesOf(await stack.refresh()).delete, undefined);
        const state = JSON.stringify(await stack.exportState());
        for (const name of ["ci-provider", "ci-deploy", "ci-deploy-all", "neighbour"])
            assert.ok(state.includes(`::${name}"`), name);
    });
});
