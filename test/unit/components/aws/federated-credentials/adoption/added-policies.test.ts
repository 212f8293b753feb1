/** Which policies of adopted roles count as added by a first update. */
import { expect, test } from "@jest/globals";
import * as pulumi from "@pulumi/pulumi";
import { listAddedPolicies } from "../../../../../../components/aws/federated-credentials/adoption/added-policies";

const toArn = (name: string): string => `arn:aws:iam::aws:policy/${name}`;
const policies = {
    formerNames: [],
    managedPolicies: { had: toArn("Had"), added: toArn("Added"), late: pulumi.output(toArn("Late")) },
    inlinePolicies: { old: "{}", fresh: "{}" },
};
const properties = { managedPolicyArns: [toArn("Had")], inlinePolicies: [{ name: "old", policy: "{}" }] };

const list = (adopt: boolean, children: readonly object[] = []) =>
    listAddedPolicies(
        { roles: { ci: { ...policies, adopt } } } as never,
        { roles: new Map([["ci", { properties }]]) } as never,
        children as never,
    );

test("those that IAM lacks, and outputs", () => {
    expect(list(true)).toEqual(
        ["added", "late", "fresh"].map((label) => `the policy "${label}" of the role "ci"`),
    );
});

test("none of a role that the component creates, and none once an update has finished", () => {
    expect([list(false), list(true, [{ type: "portcullis:shared:AccessRecord" }])]).toEqual([[], []]);
});
