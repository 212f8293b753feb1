/**
 * Compares Vault's policies by path and capability. Of several rules that match a path, Vault applies only the most
 * specific, so a rule that comes or goes is compared with the one that applies in its place.
 * @see https://developer.hashicorp.com/vault/docs/concepts/policies#priority-matching
 */
import {
    compareBothWays,
    reverseSign,
    type Difference,
    type Grant,
    type Kind,
} from "../../shared/grants/grant";
import { toText } from "../../shared/grants/stack";
import { groupBy } from "../../shared/group-by";
import { joinNames } from "../../shared/text/join-names";
import { parsePolicyText, type PathRule } from "./policy-text";

type Rules = ReadonlyMap<string, readonly (PathRule & { readonly grant: Grant })[]>;

/** Its values are the texts of policies, or null for a policy that is only known by its name. */
export const POLICIES: Kind = {
    canRead: (value) => value === null || parsePolicyText(toText(value)) !== undefined,
    compare(before, after) {
        const listNames = (own: readonly Grant[], others: readonly Grant[], sign: "+" | "-") =>
            own
                .filter(
                    ({ value, policy }) => value === null && !others.some((other) => other.policy === policy),
                )
                .map((grant) => ({
                    sign,
                    grant,
                    how: `the policy ${grant.policy ?? ""}`,
                    terms: [grant.policy ?? ""],
                }));
        const [last, next] = [readRules(before), readRules(after)];
        const paths = [...new Set([...last.keys(), ...next.keys()])];
        return [
            ...compareBothWays(before, after, listNames),
            ...compareBothWays(last, next, (own, others, sign) =>
                paths.flatMap((path) => listBeyond(path, own, others, sign)),
            ),
        ];
    },
};

function readRules(grants: readonly Grant[]): Rules {
    const rules = grants.flatMap((grant) =>
        (parsePolicyText(toText(grant.value)) ?? []).map((rule) => ({ ...rule, grant })),
    );
    return groupBy(rules, ({ path }) => path);
}

function listBeyond(path: string, own: Rules, others: Rules, sign: "+" | "-"): readonly Difference[] {
    const [rules, otherRules] = [findRules(own, path), findRules(others, path)];
    const isDenied = (some: readonly PathRule[]) =>
        some.some(({ capabilities }) => capabilities.includes("deny"));
    const describe = (grant: Grant, text: string) => ({
        grant,
        how: grant.holder.resource === grant.from ? text : `${text} (policy ${grant.policy ?? ""})`,
        terms: grant.through?.[0]?.parent === grant.from.parent ? [] : [path],
    });
    const held = new Set(isDenied(otherRules) ? [] : otherRules.flatMap(({ capabilities }) => capabilities));
    const limits = new Set(otherRules.flatMap(({ constraints }) => constraints));
    const toLimit = (grant: Grant, text: string): Difference => ({
        ...describe(grant, `${sign === "+" ? "" : "no longer "}limited by ${text} ${path}`),
        sign: reverseSign(sign),
        isLimit: true,
    });
    return rules.flatMap(({ grant, capabilities, constraints }): Difference[] => {
        // A denial that takes nothing here may still overrule a policy from elsewhere.
        if (isDenied(rules))
            return otherRules.length === 0 && capabilities.includes("deny")
                ? [toLimit(grant, "a denial of")]
                : [];
        const more = capabilities.filter((each) => !held.has(each));
        for (const each of more) held.add(each);
        const added = otherRules.length === 0 ? [] : constraints.filter((each) => !limits.has(each));
        const proviso =
            otherRules.length === 0 && constraints.length > 0 ? ` with ${joinNames(constraints)}` : "";
        return [
            ...(more.length === 0
                ? []
                : [{ ...describe(grant, `${more.join(", ")} ${path}${proviso}`), sign }]),
            ...added.map((each) => toLimit(grant, `${each} on`)),
        ];
    });
}

/** Returns the rules that apply to all of a path, or of a pattern. */
function findRules(rules: Rules, path: string) {
    const exact = rules.get(path);
    // Vault takes a `*` within a path literally, which its author hardly means. So such a rule is shown as it is written.
    if (exact !== undefined || /\*./.test(path)) return exact ?? [];
    const [best = ""] = [...rules.keys()]
        .filter((pattern) => includesPath(pattern, path))
        .sort(compareSpecificity);
    return rules.get(best) ?? [];
}

/** A `+` stands for one segment, and a `*` at the end for the rest. */
function includesPath(pattern: string, path: string): boolean {
    const isPrefix = pattern.endsWith("*");
    const [wide, narrow] = [pattern.replace(/\*$/, "").split("/"), path.split("/")];
    if (isPrefix ? narrow.length < wide.length : narrow.length !== wide.length || path.endsWith("*"))
        return false;
    return wide.every((segment, index) => {
        const other = narrow[index] ?? "";
        if (segment === "+") return !other.endsWith("*") || (isPrefix && index === wide.length - 1);
        return isPrefix && index === wide.length - 1 ? other.startsWith(segment) : other === segment;
    });
}

function compareSpecificity(a: string, b: string): number {
    const rank = (pattern: string) => [
        pattern.search(/[+*]/),
        Number(!pattern.endsWith("*")),
        -pattern.split("+").length,
        pattern.length,
    ];
    const [first, second] = [rank(a), rank(b)];
    return (
        second.map((value, index) => value - (first[index] ?? 0)).find(Boolean) ??
        Number(b > a) - Number(a > b)
    );
}
