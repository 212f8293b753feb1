/** Which pending creates are left over, and the commands that delete their objects. */
import { expect, test } from "@jest/globals";
import { findLeftovers, leftoversError } from "../../../../../provider/engine/state/leftovers";
import type { PendingCreate } from "../../../../../provider/engine/state/stack-export";

const POLICY = "aws:iam/rolePolicy:RolePolicy";
const BINDING = "kubernetes:rbac.authorization.k8s.io/v1:RoleBinding";
const toCreate = (type: string, inputs: PendingCreate["inputs"]): PendingCreate => ({
    urn: `urn:pulumi:prod::shop::portcullis:index:Any$${type}::child`,
    type,
    parent: undefined,
    inputs,
});

test.each<[string, string, PendingCreate["inputs"], number]>([
    ["the same policy under another label", "other", { role: "ops", name: "all" }, 0],
    ["its policy on another role", "child", { role: "audit", name: "all" }, 1],
    ["a policy whose name Pulumi generates", "child", { role: "ops" }, 1],
    ["the same resource with a hidden value", "child", { role: null, name: "all" }, 0],
    ["another resource with a hidden value", "other", { role: null, name: "all" }, 1],
])("a pending policy beside %s", (_title, name, inputs, count) => {
    const pending = [toCreate(POLICY, { role: "ops", name: "all" })];
    expect(findLeftovers(pending, [{ type: POLICY, name, inputs }])).toHaveLength(count);
});

test.each<[unknown, number]>([
    [{ name: "tokens", namespace: "a" }, 0],
    [{ name: "tokens", namespace: "b" }, 1],
    [null, 0],
])("a pending binding beside one with the metadata %j", (metadata, count) => {
    const pending = [toCreate(BINDING, { metadata: { name: "tokens", namespace: "a" } })];
    expect(findLeftovers(pending, [{ type: BINDING, name: "child", inputs: { metadata } }])).toHaveLength(
        count,
    );
});

test("a pending policy is not held by another kind of object with its name", () => {
    const holder = { type: "vault:identity/group:Group", name: "child", inputs: { name: "sign" } };
    expect(findLeftovers([toCreate("vault:index/policy:Policy", holder.inputs)], [holder])).toHaveLength(1);
});

test("an object that gives no access is not left over", () => {
    expect(findLeftovers([toCreate("aws:sqs/queue:Queue", { name: "events" })], [])).toEqual([]);
});

test.each<[string, PendingCreate["inputs"], string]>([
    [POLICY, { role: "ops", name: "a b" }, "aws iam delete-role-policy --role-name ops --policy-name 'a b'"],
    [
        "vault:index/policy:Policy",
        { name: "sign", namespace: "a" },
        "VAULT_NAMESPACE=a; bao delete sys/policies/acl/sign",
    ],
    [
        BINDING,
        { metadata: { name: "tokens", namespace: "a" } },
        "  kubectl delete rolebinding tokens --namespace a ",
    ],
    ["vault:identity/group:Group", { name: null }, "In place of SECRET"],
    [
        "aws:vpc/securityGroupEgressRule:SecurityGroupEgressRule",
        { region: "eu-west-3", securityGroupId: "sg-1", ipProtocol: "-1", cidrIpv4: "0.0.0.0/0" },
        "AWS_REGION=eu-west-3; for id in $(aws ec2 describe-security-group-rules --filters Name=group-id,Values=sg-1 --query 'SecurityGroupRules[?IsEgress==`true` &&",
    ],
])("the remedy for %s", (type, inputs, text) => {
    expect(leftoversError([toCreate(type, inputs)], "prod").message).toContain(text);
});
