/** What `status --details` lists as attached to a role by the rest of the stack. */
import { expect, test } from "@jest/globals";
import { findAttached } from "../../../../provider/aws/access/attached";
import { ENCRYPTED_VALUE } from "../../../../provider/engine/state/exported-state";
import { declare, toDocument } from "../../../support/review/plans";

test("has the other resources' policies, but no secret, and not the role's own", () => {
    const role = declare("aws:iam/role", "api", { name: "api" });
    const inline = (name: string, policy: unknown, more = {}) =>
        declare("aws:iam/rolePolicy", name, { role: "api", policy }, more);
    const resources = [
        role,
        inline("own", toDocument({ Action: "s3:*" }), { parent: role.urn }),
        inline("hidden", ENCRYPTED_VALUE),
        declare("aws:iam/rolePolicyAttachment", "admin", {
            role: "api",
            policyArn: "arn:aws:iam::aws:policy/AdministratorAccess",
        }),
    ].map((each) => ({ ...each, name: each.urn.replace(/.*::/, ""), outputs: {}, isPendingDelete: false }));
    expect(findAttached(resources)(role.urn)).toEqual([
        '[secret] (by the resource "hidden")',
        'AdministratorAccess (by the resource "admin")',
    ]);
});
