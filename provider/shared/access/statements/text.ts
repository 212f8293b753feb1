/** Words a role's rights and limits, for tables and for `status`. */
import { isDeepStrictEqual } from "node:util";
import { canonicalJson } from "../../canonical-json";
import { foldNames, joinNames } from "../../text/join-names";
import { isStatement, readProviso, type Right, type Statement } from "../rights";
import { formatClause } from "./conditions";

/** @param unknownText stands for a value that is not known */
export function formatRight(right: Right, unknownText = "an output"): string {
    if (isStatement(right)) return formatStatement(right);
    const { name, unknown, allows } = right;
    if (allows)
        return `${name} that allows ${allows.map((each) => formatStatement(each)).join("; ") || "nothing"}`;
    return unknown === undefined ? name : `${name} (${unknownText})`;
}

export function formatLimit(limit: Right, unknownText?: string): string {
    return `${isStatement(limit) ? "a denial of " : ""}${formatRight(limit, unknownText)}`;
}

/** @param whole a statement of which this one is a part. The actions or resources that both have are left out. */
export function formatStatement(statement: Statement, whole?: Statement): string {
    const { clauses, excluded, unread } = readProviso(statement);
    const formatField = (field: "actions" | "resources", start: string): readonly string[] => {
        const [items, holes] = [statement[field], excluded[field]];
        if (whole && isDeepStrictEqual([items, holes], [whole[field], readProviso(whole).excluded[field]]))
            return [];
        return [start + formatList(items) + (holes.length === 0 ? "" : ` but not ${formatList(holes)}`)];
    };
    return [
        ...formatField("actions", ""),
        ...formatField("resources", "on "),
        ...(clauses.length === 0 ? [] : [`if ${clauses.map(formatClause).join(" and ")}`]),
        ...Object.entries(unread).map(
            ([key, value]) =>
                `with ${key} ${value === null ? String(statement.proviso?.digest) : canonicalJson(value)}`,
        ),
    ].join(" ");
}

function formatList(items: readonly string[]): string {
    return joinNames(items.length > 2 ? foldNames(items) : items);
}
