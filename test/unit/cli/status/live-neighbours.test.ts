/** Tests that `status --live` gets the resources that a stack declares beside a component, and compares with. */
import { expect, test } from "@jest/globals";
import { parseStateDetails } from "../../../../provider/engine/state/exported-state";

test.each([
    "aws:iam/rolePolicy:RolePolicy",
    "aws:iam/rolePolicyAttachment:RolePolicyAttachment",
    "aws:iam/policyAttachment:PolicyAttachment",
    "aws-native:iam:RolePolicy",
    "aws:secretsmanager/secretPolicy:SecretPolicy",
    "aws:lambda/permission:Permission",
    "aws:vpc/securityGroupIngressRule:SecurityGroupIngressRule",
    "aws:vpc/securityGroupEgressRule:SecurityGroupEgressRule",
    "vault:identity/group:Group",
    "vault:identity/groupAlias:GroupAlias",
    "vault:appRole/authBackendRole:AuthBackendRole",
    "pulumi:providers:vault",
])("an export keeps the outputs of a %s outside the components", (own) => {
    const outputs = { role: "reader" };
    const resources = ["pulumi:pulumi:Stack", own].map((type) => {
        return { urn: `urn:pulumi:prod::platform::${type}::it`, type, custom: type === own, outputs };
    });
    const { state } = parseStateDetails(JSON.stringify({ deployment: { resources } }), "the state");
    expect(state.resources).toMatchObject([{ type: own, outputs }]);
});
