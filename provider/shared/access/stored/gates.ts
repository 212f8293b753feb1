/** Writes gates for the state, with each role and list once, and reads those of any release in today's shape. */
import { z } from "zod";
import { mergeAlternatives } from "../alternatives";
import { canonicalJson } from "../../canonical-json";
import { mapValues } from "../../group-by";
import {
    APPLIES,
    conditionSchema,
    entrySchema,
    gateSchema,
    listEntryRoles,
    phraseSchema,
    readCondition,
    type Entry,
    type Gate,
    type Phrase,
} from "../gate";
import { normalizeRights, roleSchema, type Right, type Role } from "../rights";
import { applyTotalDenial } from "../statements/difference";

/** In the result, an entry has positions in its gate's `roles`, `lists` and `phrases`, for what entries may share. */
export function toStoredGate({ entries, ...gate }: Gate): object {
    const roles = new Map(listEntryRoles(entries).map((role, index) => [role, index]));
    const [lists, phrases] = [createTable(), createTable()];
    const stored = entries.map(({ role, how, conditions, ...entry }) => ({
        ...entry,
        how: how.map(phrases.add),
        conditions: mapValues(conditions, (each) => ("anyOf" in each ? lists.add(each) : each)),
        ...(role && { role: roles.get(role) }),
    }));
    return { ...gate, roles: [...roles.keys()], lists: lists.items, phrases: phrases.items, entries: stored };
}

function createTable(): { readonly items: readonly object[]; readonly add: (item: object) => number } {
    const [items, positions] = [new Array<object>(), new Map<string, number>()];
    const add = (item: object): number => {
        const key = JSON.stringify(item);
        const position = positions.get(key) ?? items.push(item) - 1;
        positions.set(key, position);
        return position;
    };
    return { items, add };
}

const currentSchema = gateSchema
    .extend({
        roles: z.array(roleSchema),
        lists: z.array(conditionSchema),
        phrases: z.array(phraseSchema),
        entries: z.array(
            entrySchema.extend({
                how: z.array(z.number()),
                conditions: z.record(z.string(), z.union([z.number(), conditionSchema])),
                role: z.number().optional(),
            }),
        ),
    })
    .transform(({ roles, lists, phrases, entries, ...gate }): Gate => ({
        ...gate,
        entries: entries.map(({ role, how, conditions, ...entry }) => ({
            ...entry,
            how: how.map((position) => phrases[position] ?? [""]),
            conditions: mapValues(conditions, (each) =>
                typeof each === "number" ? (lists[each] ?? { anyOf: [] }) : each,
            ),
            ...(role !== undefined && { role: roles[role] }),
        })),
    }));

/** Up to release 0.6.0, these gates had an entry for each combination of a caller's values. */
const MULTIPLIED_GATES = ["sign-in", "people", "workloads"];

const texts = z.array(z.string()).optional();
/** Up to release 0.6.0, each entry had one sentence, and a text for each pair of an action and a resource. */
const formerEntrySchema = entrySchema
    .omit({ role: true })
    .extend({ how: z.string(), rights: texts, otherRights: texts, limits: texts });
type FormerEntry = z.output<typeof formerEntrySchema>;

const formerSchema = gateSchema
    .extend({ entries: z.array(formerEntrySchema) })
    .transform(({ entries, ...gate }): Gate => {
        const roles = new Map<string, Role | undefined>();
        const upgrade = ({ how, rights, otherRights, limits, ...entry }: FormerEntry): Entry => {
            const key = canonicalJson([rights, otherRights, limits].map((list) => list ?? null));
            const role = roles.get(key) ?? upgradeRole({ rights, otherRights, limits });
            roles.set(key, role);
            return {
                ...entry,
                how: how
                    .split(", ")
                    .flatMap((text) => (text === "" ? [] : [upgradePhrase(text, entry.conditions)])),
                ...(role && { role }),
                // Release 0.4.0 recorded the rights that a denial of everything takes away.
                ...(role?.rights?.length === 0 && entry.hasAllRights === true && { hasAllRights: false }),
            };
        };
        const upgraded = entries.map(upgrade);
        return {
            ...gate,
            entries: MULTIPLIED_GATES.includes(gate.id) ? mergeAlternatives(upgraded) : upgraded,
        };
    });

export const storedGateSchema = z.union([currentSchema, formerSchema]);

function upgradePhrase(text: string, conditions: Entry["conditions"]): Phrase {
    const isAbout = (name: string): boolean => {
        const value = readCondition(conditions[name])?.replace(/^\?\*$/, "*");
        if (value === APPLIES) return text === name;
        return text.startsWith("except ") ? name === "subject" : text.split(" ").includes(value ?? "");
    };
    return [text, ...Object.keys(conditions).filter(isAbout)];
}

const FORMER_STATEMENT = /^(?:a denial of )?(\S+) on (.+?)(?: with ((?:\w+ and )*\w+) ([\da-f]{8}))?$/s;
const FORMER_UNKNOWN = /^(the policy ".*"|the boundary) \(an output\)$/s;
/** Stood for the resources of a large statement. */
const FORMER_DIGEST = / on \d+ resources \([\da-f]{8}\)/;

/** Without a result, the rights were never recorded, and are read from the deployed policies. */
function upgradeRole(lists: Pick<FormerEntry, "rights" | "otherRights" | "limits">): Role | undefined {
    const given = Object.entries<string[] | undefined>(lists).flatMap(([key, list]) =>
        list ? [[key, list] as const] : [],
    );
    if (given.length === 0 || given.some(([, list]) => list.some((text) => FORMER_DIGEST.test(text))))
        return undefined;
    return applyTotalDenial(
        Object.fromEntries(given.map(([key, list]) => [key, normalizeRights(list.map(upgradeRight))])),
    );
}

function upgradeRight(text: string): Right {
    const [, name] = FORMER_UNKNOWN.exec(text) ?? [];
    if (name !== undefined) return { name, unknown: name };
    const [, action, resource = "", keys, digest] = FORMER_STATEMENT.exec(text) ?? [];
    if (action === undefined) return { name: text };
    const parts = Object.fromEntries(keys?.split(" and ").map((key) => [key, null]) ?? []);
    return {
        actions: [action],
        resources: [resource],
        ...(digest !== undefined && { proviso: { digest, parts } }),
    };
}
