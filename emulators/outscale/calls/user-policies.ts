/**
 * Implements the API calls for a user's inline policies in EIM, OUTSCALE's equivalent of IAM. Linked policies (AWS's
 * "attached" policies) are not emulated.
 */
import { parameterErrors, resourceErrors } from "../refusals";
import { isPolicyDocument } from "../permissions";
import type { AccountState, UserRecord } from "../state/state";
import type { Call, CallResult } from "./call";
import { findUser } from "./users";

const POLICY_NAME_PATTERN = /^.{1,128}$/;

function replacePolicies(
    state: AccountState,
    user: UserRecord,
    Policies: UserRecord["Policies"],
): CallResult {
    const users = state.users.map((other) => (other === user ? { ...user, Policies } : other));
    return { state: { ...state, users }, body: {} };
}

/** Adds or replaces a policy. It takes effect immediately, whereas the real API takes up to 15 seconds. */
export const putUserPolicy: Call<"PutUserPolicy"> = (state, { UserName, PolicyName, PolicyDocument }) => {
    const user = findUser(state, UserName);
    if (!POLICY_NAME_PATTERN.test(PolicyName))
        throw parameterErrors.invalid("PolicyName", "it must have 1 to 128 characters.");
    if (!isPolicyDocument(PolicyDocument)) {
        throw parameterErrors.invalid("PolicyDocument", "it is not a valid JSON policy document.");
    }
    const others = user.Policies.filter((policy) => policy.PolicyName !== PolicyName);
    return replacePolicies(state, user, [...others, { PolicyName, PolicyDocument }]);
};

export const readUserPolicies: Call<"ReadUserPolicies"> = (state, { UserName }) => ({
    body: { PolicyNames: findUser(state, UserName).Policies.map(({ PolicyName }) => PolicyName) },
});

/** Returns an empty list, since LinkPolicy is not emulated. Terraform calls this whenever it reads a user. */
export const readLinkedPolicies: Call<"ReadLinkedPolicies"> = (state, { UserName }) => {
    // Throws if the user does not exist.
    findUser(state, UserName);
    return { body: { Policies: [], HasMoreItems: false } };
};

export const deleteUserPolicy: Call<"DeleteUserPolicy"> = (state, { UserName, PolicyName }) => {
    const user = findUser(state, UserName);
    const others = user.Policies.filter((policy) => policy.PolicyName !== PolicyName);
    if (others.length === user.Policies.length) throw resourceErrors.noSuchPolicy(PolicyName);
    return replacePolicies(state, user, others);
};
