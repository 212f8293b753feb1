/** Finds the subjects that take the place of others in a role, and describes a pipeline's move as one row. */
import { distance } from "fastest-levenshtein";
import { canonicalJson } from "../../canonical-json";
import { groupBy } from "../../group-by";
import type { GateChange } from "../compare";
import { isHidden, listWords, readCondition, type Entry } from "../gate";
import type { Row } from "../result";
import { identifyCaller } from "../rows";
import { isPipeline, JOB_CLAIMS, readSubject, SUBJECT_ATTRIBUTES } from "./issuers";

/** What a role loses and gains with the same provider, clients and conditions on the session. */
interface Replacement {
    readonly lost: readonly Entry[];
    readonly gained: readonly Entry[];
}

function identifyWithout({ conditions }: Entry, attributes: readonly string[]): string {
    return canonicalJson(
        Object.entries(conditions)
            .filter(([name]) => !attributes.includes(name))
            .sort(),
    );
}

function listReplacements({ lost, gained }: GateChange): readonly Replacement[] {
    const group = (entries: readonly Entry[]) =>
        groupBy(
            entries.filter((entry) => readSubject(entry) !== undefined),
            (entry) => identifyWithout(entry, [...SUBJECT_ATTRIBUTES, ...JOB_CLAIMS]),
        );
    const successors = group(gained);
    const hasRights = ({ role }: Entry): boolean => role?.rights?.length !== 0;
    return [...group(lost)].map(([key, own]) => ({
        lost: own,
        gained: (successors.get(key) ?? []).filter((entry) => hasRights(entry) || !own.some(hasRights)),
    }));
}

/** Returns whether only pipelines lose their subjects, and one of them gets another subject or other claims in the same role. */
export function movesPipeline(change: GateChange): boolean {
    const isRegular = ({ isAuxiliary }: Entry): boolean => isAuxiliary !== true;
    return (
        change.lost.filter(isRegular).every(isPipeline) &&
        listReplacements(change).some(({ lost, gained }) =>
            lost.filter(isRegular).some((from) => isPipeline(from) && gained.some(isPipeline)),
        )
    );
}

function isMove(from: Entry, to: Entry): boolean {
    return isPipeline(from) && isPipeline(to) && readSubject(from) !== readSubject(to);
}

/** Returns a row for each subject that moves while the other conditions stay, and the change without those. */
export function extractMoves(change: GateChange): {
    readonly rows: readonly Row[];
    readonly rest: GateChange;
} {
    const identify = (entry: Entry): string =>
        identifyWithout(entry, SUBJECT_ATTRIBUTES) + String(isHidden(entry));
    const paired = new Set<Entry>();
    const rows = listReplacements(change).flatMap(({ lost, gained }) => {
        const alike = groupBy(gained, identify);
        return lost
            .filter((from) => !isHidden(from))
            .flatMap((from) =>
                (alike.get(identify(from)) ?? [])
                    .filter((to) => isMove(from, to))
                    .map((to) => ({ from, to, edits: distance(from.who, to.who) })),
            )
            .sort((a, b) => a.edits - b.edits)
            .flatMap(({ from, to }) => {
                if (paired.has(from) || paired.has(to)) return [];
                paired.add(from).add(to);
                return toRow(from, to, change);
            });
    });
    const isLeft = (entry: Entry): boolean => !paired.has(entry);
    return {
        rows,
        rest: { ...change, lost: change.lost.filter(isLeft), gained: change.gained.filter(isLeft) },
    };
}

/** The repository is left out if the role has no other. */
function toRow(from: Entry, to: Entry, { before, after }: GateChange): Row {
    const role = readCondition(from.conditions.role) ?? "";
    const [prefix = ""] = /^(repo|project_path):[^:]+:/.exec(from.who) ?? [];
    const isShared = [...before, ...after].every(
        ({ who, conditions }) => who.startsWith(prefix) || readCondition(conditions.role) !== role,
    );
    const shorten = ({ who }: Entry): string =>
        isShared ? who.slice(prefix.length).replace(/^ref:(?=refs\/)/, "") : who;
    const how = `${shorten(from)} → ${shorten(to)}`;
    // Vault's entries begin with their cluster, and several clusters may have a role of one name.
    const clusters = new Set(
        [...before, ...after].map(({ conditions }) => readCondition(conditions.authMount)),
    );
    const cluster = clusters.size > 1 ? listWords(from).slice(0, 1) : [];
    return { sign: "~", who: ["role", role, ...cluster].join(" "), how, caller: identifyCaller(from) };
}
