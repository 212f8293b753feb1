/** Words how a live AWS policy differs from the deployed one. */
import { listStatementsBeyond } from "../../../../provider/shared/iam/statements";
import { changed, describeSetChange, type Observations } from "../drift";

/**
 * Returns the difference, or nothing if the policies are equivalent. An empty text means no policy.
 * @param subject begins the sentence, such as "The trust policy of admin"
 */
export function comparePolicies(
    subject: string,
    deployed: string,
    live: string,
    undo?: string,
): Observations {
    if (deployed === live) return [];
    const [lost, gained] = [listStatementsBeyond(deployed, live), listStatementsBeyond(live, deployed)];
    return lost.length + gained.length === 0
        ? []
        : [changed(`${subject} ${describeSetChange(lost, gained) ?? "was changed"}.`, undo)];
}
