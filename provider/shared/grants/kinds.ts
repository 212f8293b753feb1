/** Builds the kinds of grants that several services have: lists of facts, statements, lifetimes and other settings. */
import { isDeepStrictEqual } from "node:util";
import { formatPart } from "../access/entry-rights";
import { isStatement, type Right } from "../access/rights";
import { subtractIncluded } from "../access/statements/difference";
import { formatWholeSeconds } from "../duration";
import { groupBy } from "../group-by";
import { allowsEverything, type Permission } from "../iam/documents";
import { joinNames } from "../text/join-names";
import { compareBothWays, reverseSign, type Difference, type Grant, type Kind } from "./grant";
import { toList, toProperties, toText } from "./stack";

export interface Fact extends Pick<Difference, "isOpen" | "terms"> {
    readonly how: string;
}

/** @param includes whether the first fact admits all that the second does. Default: only an equal one does. */
export function createFactKind<Item extends Fact>(
    read: (value: unknown) => readonly Item[] | undefined,
    includes: (wide: Item, narrow: Item) => boolean = () => false,
): Kind {
    const readAll = (grants: readonly Grant[]) =>
        new Map(
            grants.flatMap((grant) => (read(grant.value) ?? []).map((fact) => [fact.how, { fact, grant }])),
        );
    return {
        canRead: (value) => read(value) !== undefined,
        compare: (before, after) =>
            compareBothWays(readAll(before), readAll(after), (own, others, sign) => {
                const otherFacts = [...others.values()].map(({ fact }) => fact);
                return [...own.values()].flatMap(({ fact, grant }) => {
                    if (others.has(fact.how) || otherFacts.some((other) => includes(other, fact))) return [];
                    const kept = otherFacts.filter((other) => sign === "-" && includes(fact, other));
                    const rest = kept.length === 0 ? "" : `, except ${joinNames(kept.map(({ how }) => how))}`;
                    const { isOpen = false, terms = [] } = fact;
                    return { sign, grant, how: fact.how + rest, isOpen: isOpen && sign === "+", terms };
                });
            }),
    };
}

/** Its values are the rows' texts. */
export const FACTS = createFactKind((value) => toList(value).map((how) => ({ how: toText(how) })));

interface StatementForm {
    readonly read: (value: unknown) => readonly Permission[] | undefined;
    readonly format: (right: Right, isDenial: boolean) => string;
    readonly listTerms: (right: Right) => readonly string[];
    readonly isOpen?: (right: Right) => boolean;
}

/** A statement that another one includes has no row, wherever that one stands. */
export function createStatementKind({ read, format, listTerms, isOpen }: StatementForm): Kind {
    const select = (grants: readonly Grant[], wanted: boolean): Right[] =>
        grants.flatMap(({ value }) =>
            (read(value) ?? []).flatMap(({ right, isDenial }) => (isDenial === wanted ? right : [])),
        );
    const listBeyond = (
        own: readonly Grant[],
        others: readonly Grant[],
        sign: "+" | "-",
        isLimit: boolean,
    ) => {
        const rest = select(others, isLimit);
        if (!isLimit && rest.some(allowsEverything)) return [];
        return [...groupBy(own, ({ policy }) => policy).values()].flatMap((same) =>
            subtractIncluded(select(same, isLimit), rest).map((part): Difference => {
                const [grant] = same;
                const change = sign === "+" ? "comes" : "goes";
                const text = formatPart(part, rest, change, (right) => format(right, isLimit));
                const isAll = !isLimit && !isStatement(part) && allowsEverything(part);
                const left = isAll && sign === "-" ? rest.map((right) => format(right, false)) : [];
                return {
                    sign: isLimit ? reverseSign(sign) : sign,
                    how: [
                        isLimit ? `${sign === "+" ? "" : "no longer "}limited by a denial of ` : "",
                        text,
                        left.length === 0 ? "" : `, except ${left.join("; ")}`,
                        grant.policy === undefined ? "" : ` (policy ${grant.policy})`,
                    ].join(""),
                    grant,
                    isLimit,
                    isOpen: !isLimit && sign === "+" && isOpen?.(part) === true,
                    terms: listTerms(part),
                };
            }),
        );
    };
    return {
        canRead: (value) => read(value) !== undefined,
        compare: (before, after) =>
            compareBothWays(before, after, (own, others, sign) =>
                [false, true].flatMap((isLimit) => listBeyond(own, others, sign, isLimit)),
            ),
    };
}

/** Its values are seconds. Without one, a default applies that the plan does not show. */
export function createLifetimeKind(what: string): Kind {
    const format = (seconds: number) =>
        (seconds > 0 ? formatWholeSeconds(seconds) : undefined) ?? "the default";
    return {
        compare([last], [next]) {
            const [before, after] = [Number(last?.value), Number(next?.value)];
            if (!last || !next || format(before) === format(after)) return [];
            const sign = before * after > 0 ? (after > before ? "+" : "-") : "?";
            return [{ sign, grant: next, how: `${what} changes from ${format(before)} to ${format(after)}` }];
        },
    };
}

/** Its values are the inputs that no other kind reads. They are named if they change. */
export const OTHER_SETTINGS: Kind = {
    compare([last], [next]) {
        if (!last || !next) return [];
        const [before, after] = [
            new Map(Object.entries(toProperties(last.value))),
            new Map(Object.entries(toProperties(next.value))),
        ];
        const names = [...new Set([...before.keys(), ...after.keys()])].filter(
            (name) => !isDeepStrictEqual(before.get(name) || undefined, after.get(name) || undefined),
        );
        return names.length === 0
            ? []
            : [{ sign: "?", grant: next, how: `the change of ${joinNames(names)}` }];
    },
};
