/** VaultAccess shows what an edit of one of the stack's policies does to those who have it. */
import { expect, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { Policy } from "@pulumi/vault/policy";
import { deploy } from "../../../../../sdk/testing";
import { VaultAccess } from "../../../../../sdk/vault";

const toText = (path: string) => `path "${path}" { capabilities = ["read"] }`;

const toProgram = (policy: () => pulumi.Input<string>, isLater: boolean) => () => {
    const declare = (opts = {}) => new Policy("shop", { name: "shop", policy: policy() }, opts);
    const shop = { namespace: "shop", serviceAccount: "api", policies: [isLater ? "shop" : declare().name] };
    const workloads = { main: { issuer: "https://oidc.example.org", roles: { shop } } };
    const dependsOn = new VaultAccess("main", { address: "https://vault.example.org", workloads });
    if (isLater) declare({ dependsOn });
};

test.each([false, true])("an edit has a row, unless it is secret (declared later: %s)", async (isLater) => {
    const stack = await deploy(toProgram(() => toText("secret/shop"), isLater));
    const look = async (policy: () => pulumi.Input<string>) =>
        (await stack.preview(toProgram(policy, isLater))).messages;
    expect(await look(() => `# The shop.\n${toText("secret/shop")}`)).toEqual([]);
    expect(await look(() => toText("secret/*"))).toEqual([
        'Who gets in at VaultAccess "main": 1 gains access\n+ shop/api: read secret/* (policy shop)',
    ]);
    expect(await look(() => pulumi.secret(toText("secret/*")))).toEqual([
        'Who gets in at VaultAccess "main": not known yet\n  Not known yet: policy of "shop" is secret.',
    ]);
});
