/** Compares two AWS policy documents. AWS may reorder lists, and unwrap those with one item, so neither counts. */
import { parseStatements } from "../../../../provider/shared/iam/policy";
import { canonicalJson } from "../../../../provider/shared/canonical-json";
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
    const [before, after] = [parseStatements(deployed), parseStatements(live)];
    if (canonicalJson(before) === canonicalJson(after)) return [];
    return [
        changed(
            `${subject} ${describeSetChange(listValues(before), listValues(after)) ?? "was changed"}.`,
            undo,
        ),
    ];
}

/** Lists the values with the keys that they are under, such as `Action=sts:TagSession`. */
function listValues(value: unknown, key = ""): readonly string[] {
    if (Array.isArray(value)) return value.flatMap((item) => listValues(item, key));
    if (typeof value !== "object" || value === null) return [`${key}=${String(value)}`];
    return Object.entries(value).flatMap(([name, part]) => listValues(part, name));
}
