/** Holds the conditions that AWS's user guide sets for CloudHSM operations: checked if visible, and otherwise stated. */
import { isSameUser } from "../names";
import { MIN_QUORUM } from "../quorum/policy";
import type { ClusterState } from "../session";
import type { Violation } from "../violations";
import type { HsmOperation } from "./operation";
import { getTraits } from "./traits";

const MAX_USERS = 1_024;

/** Returns why the HSMs would refuse the operation, as far as their users and quorum values show. */
export function findObstacles(operation: HsmOperation, state: ClusterState): readonly Violation[] {
    const report = (problem: string, remedy: string) => [{ kind: "obstacle", problem, remedy }];
    if (operation.action === "setQuorumValue") {
        const { service, value } = operation;
        const { [service]: current, quorum = 1 } = state.values;
        if (current === undefined)
            return report(`The cluster has no quorum for the service ${service}.`, "Remove the operation.");
        if (service !== "user" || quorum < MIN_QUORUM || value <= Math.max(quorum, current)) return [];
        const problem = `The service user would require ${value} approvals, but the service quorum only ${quorum}.`;
        return report(problem, `Set quorum to at least ${value} first, with an operation of its own.`);
    }
    const { action, username, role } = operation;
    if (action !== "createUser") {
        const isAbsent = getTraits({ ...operation, action: "deleteUser" }).isApplied?.(state) === true;
        if (!isAbsent) return [];
        const remedy = "Look up the name and role with `user list`, and write a new manifest.";
        return report(`The cluster has no user ${username} with the role ${role}.`, remedy);
    }
    const namesakes = state.users.filter((user) => isSameUser(user.username, username));
    const other = namesakes.find((user) => user.role !== role);
    const remedy = "Have that user deleted first, or write a manifest with another name.";
    if (other !== undefined)
        return report(`${username} already exists, with the role ${other.role}.`, remedy);
    if (namesakes.length > 0 || state.users.length < MAX_USERS) return [];
    return report(`The cluster has AWS's maximum of ${MAX_USERS} users.`, "Have a user deleted first.");
}

/** States the conditions that an administrator cannot check: the CLI shows them neither sessions nor keys. */
export function describeConditions(operation: HsmOperation): string | undefined {
    if (operation.action === "setQuorumValue" || operation.action === "createUser") return undefined;
    const { action, username, role } = operation;
    const refusal = action === "deleteUser" ? "deletes no user" : "changes the password of no user";
    const sessions = `AWS ${refusal} who is logged in: before the update, stop whatever is logged in as ${username}.`;
    if (action !== "deleteUser" || role === "admin") return sessions;
    return `${sessions} Nor does it delete a user who owns keys, even shared ones: ${username} must delete them first (\`key list\`, \`key delete\`). To keep the keys, change the password instead.`;
}
