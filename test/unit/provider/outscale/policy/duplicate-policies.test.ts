/** An account has one API access policy, so a program that declares two changes neither. */
import { expect, it } from "@jest/globals";
import {
    apiAccessPolicy,
    type ApiAccessPolicyInputs,
} from "../../../../../provider/outscale/policy/api-access-policy";
import { newAccount, NOW, startProcess } from "../../../../support/outscale/outscale";

it("refuses to update a policy once the program declares a second one", async () => {
    const { context, changes } = startProcess(newAccount());
    const inputs = apiAccessPolicy.check({}, NOW, {}).inputs as ApiAccessPolicyInputs;
    const { id, state } = await apiAccessPolicy.create(inputs, context);
    const stricter = { ...inputs, maxAccessKeyExpiration: "90d" };
    for (const policy of [inputs, stricter])
        context.declared.add(apiAccessPolicy.token, { inputs: policy, last: {} });
    const update = async () => await apiAccessPolicy.update(id, state, stricter, context);
    await expect(update()).rejects.toThrow("more than once");
    expect(changes()).toEqual([]);
});
