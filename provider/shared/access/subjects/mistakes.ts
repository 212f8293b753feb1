/** Finds the new subjects that no token is likely to have (docs/adr/0043). */
import { canonicalJson } from "../../canonical-json";
import { groupBy } from "../../group-by";
import type { GateChange } from "../compare";
import { isFullyKnown, isHidden, listValues, readCondition, type Entry } from "../gate";
import type { Removal } from "../removals";
import {
    findContradictedClaim,
    findExpectedForm,
    JOB_CLAIMS,
    readSubject,
    SUBJECT_ATTRIBUTES,
} from "./issuers";
import { listMisspeltNames } from "./typos";

function listClaims({ conditions }: Entry): readonly (readonly [claim: string, value: string])[] {
    return [...SUBJECT_ATTRIBUTES, ...JOB_CLAIMS].flatMap((claim) =>
        listValues(conditions[claim]).map((value) => [claim, value] as const),
    );
}

function listUnusualNames(entry: Entry) {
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

/** Lists what `allowLockout` must confirm. What is deployed already is taken to work. */
export function listMistakenSubjects(change: GateChange, secretRevision: number): readonly Removal[] {
    const { gate, before, after, gained, narrowed } = change;
    if (gained.length + narrowed.length === 0) return [];
    const subjects = new Set(before.map(identifySubject));
    const words = new Set(before.flatMap(listUnusualNames).map(({ written }) => written));
    const [wasContradicted, findContradiction] = [
        createContradictionCheck(before),
        createContradictionCheck(after),
    ];
    const contradicted = new Set(before.filter(wasContradicted).map(identifyInRole));
    const explain = (entry: Entry): string | undefined => {
        const form = subjects.has(identifySubject(entry)) ? undefined : findExpectedForm(entry);
        if (form !== undefined) return `the issuer's subjects are ${form}`;
        const claim =
            isFullyKnown(gate) && !contradicted.has(identifyInRole(entry)) && findContradiction(entry);
        if (claim) return `no token with this subject meets the role's condition on the claim ${claim}`;
        const name = listUnusualNames(entry).find(({ written }) => !words.has(written));
        return name && `"${name.written}" looks like a typo for "${name.meant}"`;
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
