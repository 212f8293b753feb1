/** The plan keeps its former operators' keys until Pulumi is known to get in without them. */
import { expect, test } from "@jest/globals";
import { canForgetFormerKeys } from "../../../../../provider/outscale/mfa/own-certificate";
import { invalidInput } from "../../../../../provider/shared/errors";

test("former keys are kept if there are no credentials to ask the account with", async () => {
    const state = { clientCertificates: [], formerCertificates: [{}] };
    const context = {
        declared: {},
        get client(): never {
            throw invalidInput("accessKeyId", "It is missing.", "Set it.");
        },
    };
    // The cast leaves out what only a call to the account needs.
    expect(await canForgetFormerKeys(state, context as never)).toBe(false);
});
