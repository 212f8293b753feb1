/** Finds the new subjects that no token is likely to have, and the deployed ones that a change corrects (docs/adr/0043). */
import { canonicalJson } from "../../canonical-json";
import { groupBy } from "../../group-by";
import type { GateChange } from "../compare";
import {
    isFullyKnown,
    isHidden,
    listValues,
    mapEntries,
    readCondition,
    type Entry,
    type Gate,
} from "../gate";
import type { Removal } from "../removals";
import {
    findContradictedClaim,
    findExpectedForm,
    JOB_CLAIMS,
    readSubject,
    SUBJECT_ATTRIBUTES,
} from "./issuers";
import { listReplacements } from "./moves";
import { listMisspeltNames, listTypos, splitWords, type Typo } from "./typos";

function listClaims({ conditions }: Entry): readonly (readonly [claim: string, value: string])[] {
    return [...SUBJECT_ATTRIBUTES, ...JOB_CLAIMS].flatMap((claim) =>
        listValues(conditions[claim]).map((value) => [claim, value] as const),
    );
}

function listWords(entry: Entry): readonly string[] {
    return listClaims(entry).flatMap(([, value]) => [value, ...splitWords(value)]);
}

function listUnusualNames(entry: Entry): readonly Typo[] {
    return listClaims(entry).flatMap(([claim, value]) => listMisspeltNames(claim, value));
}

function identifySubject(entry: Entry): string {
    return canonicalJson([readSubject(entry) ?? "", readCondition(entry.conditions.issuer) ?? ""]);
}

function identifyInRole(entry: Entry): string {
    return identifySubject(entry) + String(readCondition(entry.conditions.role));
}

/** Returns a function that names the claim that rules out a subject. Entries are split, so all of its parts count. */
function createContradictionCheck(entries: readonly Entry[]): (entry: Entry) => string | undefined {
    const parts = groupBy(entries, identifyInRole);
    return (entry) =>
        parts.get(identifyInRole(entry))?.every(findContradictedClaim) === true
            ? findContradictedClaim(entry)
            : undefined;
}

/** Returns whether `to` goes back to what `from` replaced, when a typo was suspected and confirmed. */
function goesBack({ replaces = [] }: Entry, to: Entry): boolean {
    return replaces.some((word) => listWords(to).includes(word));
}

function corrects(from: Entry, to: Entry): boolean {
    return (
        goesBack(from, to) ||
        (findExpectedForm(from) ?? findContradictedClaim(from)) !== undefined ||
        listUnusualNames(from).some(
            ({ written, meant }) =>
                !listWords(to).includes(written) &&
                listWords(to).some((word) => word.toLowerCase() === meant),
        )
    );
}

/**
 * Lists the lost entries that admitted no token, and whose role gets another subject. Nobody is locked out with them.
 * @param findUse says whether Pulumi has signed in to an entry's role, which shows that a doubtful subject works
 */
export function listCorrected(
    change: GateChange,
    findUse: (entry: Entry) => "now" | "earlier" | undefined,
): readonly Entry[] {
    const findContradiction = createContradictionCheck(change.before);
    return listReplacements(change).flatMap(({ lost, gained }) =>
        lost.filter((from) => {
            if (findContradictedClaim(from) !== undefined)
                return gained.length > 0 && findContradiction(from) !== undefined;
            const use = findUse(from);
            // The update that deployed the typo signed in with the subject before it.
            return use !== "now" && gained.some((to) => (use === "earlier" ? goesBack : corrects)(from, to));
        }),
    );
}

/** Lists the typos of the gained entries, as against the entries that they replace. */
function listSlips(change: GateChange): readonly (Typo & Record<"from" | "to", Entry>)[] {
    // A subject that is not known yet may be the one that seems to go.
    if (!isFullyKnown(change.gate)) return [];
    const deployed = new Set(change.before.flatMap(listWords));
    return listReplacements(change).flatMap(({ lost, gained }) =>
        lost.flatMap((from) => {
            const slips = gained.flatMap((to) =>
                listClaims(to)
                    .flatMap(([claim, value]) =>
                        listValues(from.conditions[claim]).flatMap((former) => listTypos(value, former)),
                    )
                    .filter(({ written }) => !deployed.has(written))
                    .map((typo) => ({ ...typo, from, to })),
            );
            // If one successor keeps the word, the others are added beside it.
            return slips.filter(
                ({ to, meant }) =>
                    !corrects(from, to) && !gained.some((each) => listWords(each).includes(meant)),
            );
        }),
    );
}

/** Lists what `allowLockout` must confirm. What is deployed already is taken to work. */
export function listMistakenSubjects(change: GateChange, secretRevision: number): readonly Removal[] {
    const { gate, before, after, gained, narrowed } = change;
    if (gained.length + narrowed.length === 0) return [];
    const [subjects, words] = [new Set(before.map(identifySubject)), new Set(before.flatMap(listWords))];
    const [wasContradicted, findContradiction] = [
        createContradictionCheck(before),
        createContradictionCheck(after),
    ];
    const contradicted = new Set(before.filter(wasContradicted).map(identifyInRole));
    const slips = groupBy(listSlips(change), ({ to }) => to);
    const explain = (entry: Entry): string | undefined => {
        const form = subjects.has(identifySubject(entry)) ? undefined : findExpectedForm(entry);
        if (form !== undefined) return `the issuer's subjects are ${form}`;
        const claim =
            isFullyKnown(gate) && !contradicted.has(identifyInRole(entry)) && findContradiction(entry);
        if (claim) return `no token with this subject meets the role's condition on the claim ${claim}`;
        const name = listUnusualNames(entry).find(({ written }) => !words.has(written));
        if (name) return `"${name.written}" looks like a typo for "${name.meant}"`;
        const [slip] = slips.get(entry) ?? [];
        return (
            slip &&
            `"${slip.written}" looks like a typo for "${isHidden(slip.from) ? "[secret]" : slip.meant}"`
        );
    };
    const candidates = after.filter((entry) => readSubject(entry) !== undefined);
    return [...groupBy(candidates, identifyInRole)].flatMap(([identity, parts], index): Removal[] => {
        const [entry, reason] = [parts[0], parts.map(explain).find(Boolean)];
        if (reason === undefined) return [];
        const isSecret = parts.some(isHidden);
        return [
            {
                kind: "subject",
                from: `the role "${readCondition(entry.conditions.role) ?? ""}"`,
                items: [isSecret ? "[secret]" : `${entry.who}: ${reason}`],
                // A short digest of a secret subject could be reversed by trying names, so its position stands for it.
                identity: isSecret ? [secretRevision, index] : [identity, parts.flatMap(listClaims)],
                fix: "compare the subject and the claims with those of a real token, and correct them",
            },
        ];
    });
}

/** Stores with each confirmed typo what it has replaced, for as long as it is deployed, so that going back passes. */
export function rememberTypos(gates: readonly Gate[], changes: readonly GateChange[]): Gate[] {
    const known = groupBy(
        changes.flatMap((change) => [
            ...change.before.flatMap((to) => (to.replaces ?? []).map((meant) => ({ to, meant }))),
            ...listSlips(change).filter(({ from, to }) => !isHidden(from) && !isHidden(to)),
        ]),
        ({ to }) => identifyInRole(to),
    );
    if (known.size === 0) return [...gates];
    return mapEntries(gates, (entry) => {
        const words = known.get(identifyInRole(entry))?.map(({ meant }) => meant);
        return words ? { ...entry, replaces: [...new Set(words)] } : entry;
    });
}
