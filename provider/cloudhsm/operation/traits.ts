/** Looks up the traits of a CloudHSM operation (texts, CLI command, effect) and its `portcullis propose` flag. */
import type { HsmOperation } from "./operation";
import type { OperationFlag, OperationTraits } from "./operation-traits";
import { QUORUM_VALUE_FLAG, getQuorumValueTraits } from "./quorum-value-operation";
import { getUserFlag, getUserTraits } from "./user-operations";

export function getTraits(operation: HsmOperation): OperationTraits {
    return operation.action === "setQuorumValue" ? getQuorumValueTraits(operation) : getUserTraits(operation);
}

export const OPERATION_FLAGS: Readonly<Record<HsmOperation["action"], OperationFlag>> = {
    createUser: getUserFlag("createUser"),
    deleteUser: getUserFlag("deleteUser"),
    changePassword: getUserFlag("changePassword"),
    removeMfa: getUserFlag("removeMfa"),
    setQuorumValue: QUORUM_VALUE_FLAG,
};
