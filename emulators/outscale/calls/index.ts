/** Maps the name of each emulated OUTSCALE API call to its handler. */
import { toValidationRefusal, requestSchemas, type CallName } from "../requests";
import type { AccountState } from "../state/state";
import { readAccounts } from "./accounts";
import { readApiLogs } from "./api-logs";
import type { Call, CallContext, CallResult } from "./call";
import { createCa, deleteCa, readCas, updateCa } from "./cas";
import { createAccessKey, deleteAccessKey, readAccessKeys, updateAccessKey } from "./keys";
import { readApiAccessPolicy, updateApiAccessPolicy } from "./policy";
import { createApiAccessRule, deleteApiAccessRule, readApiAccessRules, updateApiAccessRule } from "./rules";
import { createUser, deleteUser, readUsers, updateUser } from "./users";
import { deleteUserPolicy, putUserPolicy, readLinkedPolicies, readUserPolicies } from "./user-policies";
import { readVms } from "./vms";

type CallHandler = (state: AccountState, request: unknown, context: CallContext) => CallResult;

/** Wraps a call so that its parameters are validated first. With DryRun, only the validation runs. */
function withValidation<Name extends CallName>(name: Name, call: Call<Name>): CallHandler {
    return (state, request, context) => {
        const parsed = requestSchemas[name].safeParse(request);
        if (!parsed.success) throw toValidationRefusal(parsed.error, request);
        // The schema for `name` yields RequestOf<Name>, but TypeScript loses that when indexing by a type parameter.
        const parameters = parsed.data as Parameters<Call<Name>>[1];
        // Permissions were checked before this handler ran, and OUTSCALE documents no other check for a dry run.
        if (parsed.data.DryRun === true) return { body: {} };
        return call(state, parameters, context);
    };
}

export const calls: Readonly<Record<CallName, CallHandler>> = {
    ReadAccounts: withValidation("ReadAccounts", readAccounts),
    ReadApiLogs: withValidation("ReadApiLogs", readApiLogs),
    CreateCa: withValidation("CreateCa", createCa),
    ReadCas: withValidation("ReadCas", readCas),
    UpdateCa: withValidation("UpdateCa", updateCa),
    DeleteCa: withValidation("DeleteCa", deleteCa),
    CreateApiAccessRule: withValidation("CreateApiAccessRule", createApiAccessRule),
    ReadApiAccessRules: withValidation("ReadApiAccessRules", readApiAccessRules),
    UpdateApiAccessRule: withValidation("UpdateApiAccessRule", updateApiAccessRule),
    DeleteApiAccessRule: withValidation("DeleteApiAccessRule", deleteApiAccessRule),
    ReadApiAccessPolicy: withValidation("ReadApiAccessPolicy", readApiAccessPolicy),
    UpdateApiAccessPolicy: withValidation("UpdateApiAccessPolicy", updateApiAccessPolicy),
    CreateAccessKey: withValidation("CreateAccessKey", createAccessKey),
    ReadAccessKeys: withValidation("ReadAccessKeys", readAccessKeys),
    UpdateAccessKey: withValidation("UpdateAccessKey", updateAccessKey),
    DeleteAccessKey: withValidation("DeleteAccessKey", deleteAccessKey),
    ReadUsers: withValidation("ReadUsers", readUsers),
    CreateUser: withValidation("CreateUser", createUser),
    UpdateUser: withValidation("UpdateUser", updateUser),
    DeleteUser: withValidation("DeleteUser", deleteUser),
    PutUserPolicy: withValidation("PutUserPolicy", putUserPolicy),
    ReadUserPolicies: withValidation("ReadUserPolicies", readUserPolicies),
    ReadLinkedPolicies: withValidation("ReadLinkedPolicies", readLinkedPolicies),
    DeleteUserPolicy: withValidation("DeleteUserPolicy", deleteUserPolicy),
    ReadVms: withValidation("ReadVms", readVms),
};
