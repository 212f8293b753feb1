/** Compares what each holder has before and after a change, and names what cannot be compared. */
import { groupBy } from "../group-by";
import type { Difference, Grant, Reader } from "./grant";
import { findHidden, isUnchanged, NOT_KNOWN_YET, SECRET, type Resource, type Stack } from "./stack";

export interface Sides<T> {
    readonly before: T;
    readonly after: T;
}

export interface StackDifferences {
    readonly differences: readonly Difference[];
    /** The URNs of the resources that a reader knows. */
    readonly read: ReadonlySet<string>;
}

/** @param readers the first that knows a resource reads it */
export function compareStacks(stacks: Sides<Stack>, readers: readonly Reader[]): StackDifferences {
    const read = new Set<string>();
    const readAll = (stack: Stack): Grant[] =>
        stack.resources.flatMap((resource) => {
            for (const reader of readers) {
                const grants = reader(resource, stack);
                if (grants === undefined) continue;
                read.add(resource.urn);
                return grants;
            }
            return [];
        });
    const byHolder = (stack: Stack) =>
        groupBy(readAll(stack), ({ holder }) => `${holder.place}\0${holder.key}`);
    const [before, after] = [byHolder(stacks.before), byHolder(stacks.after)];
    const differences = [...new Set([...before.keys(), ...after.keys()])].flatMap((key) =>
        compareHolder({ before: before.get(key) ?? [], after: after.get(key) ?? [] }, stacks),
    );
    // A resource that no longer shows whom it applies to may still apply to the same holder.
    const unsure = new Set([...after.values()].flat().filter(hidesHolder).map(findLink));
    return {
        differences: differences.filter(({ sign, grant }) => sign !== "-" || !unsure.has(findLink(grant))),
        read,
    };
}

function listResources({ from, through = [] }: Grant): readonly Resource[] {
    return [from, ...through];
}

function findLink({ from, through = [] }: Grant): string {
    return (through.at(-1) ?? from).urn;
}

function hidesHolder({ holder: { label } }: Grant): boolean {
    return label.includes(SECRET) || label.includes(NOT_KNOWN_YET);
}

function isUntouched({ before, after }: Sides<readonly Grant[]>): boolean {
    const isKept = (grant: Grant): boolean => listResources(grant).every(isUnchanged);
    return before.length === after.length && before.every(isKept) && after.every(isKept);
}

function compareHolder(all: Sides<readonly Grant[]>, stacks: Sides<Stack>): readonly Difference[] {
    if (isUntouched(all)) return [];
    const findUrn = (grants: readonly Grant[]) =>
        grants.find(({ holder }) => holder.resource)?.holder.resource?.urn;
    const [lastUrn, nextUrn] = [findUrn(all.before), findUrn(all.after)];
    const isNew = all.before.length === 0 && nextUrn !== undefined && !stacks.after.get(nextUrn)?.id;
    const isGone = all.after.length === 0 && lastUrn !== undefined && !stacks.after.get(lastUrn)?.id;
    const kinds = new Set([...all.before, ...all.after].map(({ kind }) => kind));
    return [...kinds].flatMap((kind) => {
        const select = (grants: readonly Grant[]) => grants.filter((grant) => grant.kind === kind);
        const own = { before: select(all.before), after: select(all.after) };
        if (isUntouched(own)) return [];
        const { before, after, unread } = setUnreadAside(own);
        const differences = kind.compare(before, after).flatMap((each): Difference | [] => {
            if (each.isLimit !== true) return each;
            // The limits of a holder that comes or goes take nothing from anybody, and give nothing.
            return isGone ? [] : { ...each, sign: isNew ? "+" : each.sign };
        });
        const unnamed = differences.filter(({ grant }) => hidesHolder(grant));
        const toUnnamed = ({ grant }: Difference): Difference => ({
            sign: "?",
            grant,
            how: `"${listResources(grant).at(-1)?.name ?? ""}" does not show whom it applies to`,
        });
        return [...differences, ...unread, ...unnamed.map(toUnnamed)];
    });
}

/** Takes an input out of both sides if one of them cannot be read, and names it unless it stays as it is. */
function setUnreadAside(grants: Sides<readonly Grant[]>) {
    const identify = ({ from, property }: Grant): string => `${from.urn}\0${property}`;
    const findProblem = ({ kind, value }: Grant): string | undefined => {
        const hidden = findHidden(value);
        if (hidden !== undefined) return hidden === SECRET ? "is secret" : "is not known yet";
        return kind.canRead?.(value) === false ? "has a form that the review cannot read" : undefined;
    };
    const problems = new Map(
        [...grants.before, ...grants.after].flatMap((grant) => {
            const problem = findProblem(grant);
            return problem === undefined ? [] : [[identify(grant), { grant, problem }] as const];
        }),
    );
    const unread = [...problems].flatMap(([id, { grant, problem }]): Difference | [] => {
        const [last, next] = [grants.before, grants.after].map((side) =>
            side.find((each) => identify(each) === id),
        );
        const isKept = last !== undefined && next?.from.changed?.includes(grant.property) === false;
        return isKept
            ? []
            : { sign: "?", grant, how: `${grant.property} of "${grant.from.name}" ${problem}` };
    });
    const isRead = (grant: Grant): boolean => !problems.has(identify(grant));
    return { before: grants.before.filter(isRead), after: grants.after.filter(isRead), unread };
}
