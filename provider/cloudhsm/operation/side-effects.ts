/** Says what else follows from a CloudHSM operation, for those who propose, review and approve it. */
import { isSameUser } from "../names";
import type { Violation } from "../violations";
import { describeConditions } from "./conditions";
import type { HsmOperation } from "./operation";
import { getTraits } from "./traits";

interface Request {
    readonly operation: HsmOperation;
    readonly requester: string;
}

export function listSideEffects(request: Request): readonly string[] {
    const { operation, requester } = request;
    const [refusal] = findSelfDeletion(request);
    if (refusal !== undefined) return [`${refusal.problem} ${refusal.remedy}`];
    const { warning, setsPasswordOf } = getTraits(operation);
    const effect =
        setsPasswordOf !== undefined && isOnRequester(request)
            ? `Pulumi logs in as ${requester}, so deploy this operation alone. Then set \`password\` to the new password in every settings file that PORTCULLIS_CLOUDHSM names: five logins with the old one lock ${requester} out.`
            : warning;
    return [describeConditions(operation), effect].filter((line) => line !== undefined);
}

export function findSelfDeletion(request: Request): readonly Violation[] {
    if (request.operation.action !== "deleteUser" || !isOnRequester(request)) return [];
    const problem = `${request.requester} would delete their own user, and the HSMs refuse to delete a user who is logged in.`;
    const remedy =
        "Make another administrator the requester, also in the settings file that PORTCULLIS_CLOUDHSM names.";
    return [{ kind: "requester", problem, remedy }];
}

function isOnRequester({ operation, requester }: Request): boolean {
    return "role" in operation && operation.role === "admin" && isSameUser(operation.username, requester);
}
