/** Describes who gets in at a gate, such as an AWS account or Vault's API, as plain data (docs/adr/0043). */
import { z } from "zod";
import { roleSchema, type Role } from "./rights";

const alternativeSchema = z.union([
    /** Exactly this value. */
    z.strictObject({ equals: z.string() }),
    /** Any value that matches this pattern, in which `*` stands for any text and `?` for one character. */
    z.strictObject({ like: z.string(), except: z.array(z.string()).optional() }),
    /** Any IP address in this CIDR range. */
    z.strictObject({ within: z.string() }),
]);
export type Alternative = z.output<typeof alternativeSchema>;

export const conditionSchema = z.union([
    alternativeSchema,
    /** Any of several, such as a provider's client IDs. */
    z.strictObject({ anyOf: z.array(alternativeSchema) }),
]);
export type Condition = z.output<typeof conditionSchema>;

/** The value of a condition that is only known as text. That text is the name of its attribute. */
export const APPLIES = "(applies)";

/** Words for the table, such as "as role admin", and then the attributes whose conditions they describe. */
export const phraseSchema = z.tuple([z.string()], z.string());
export type Phrase = z.output<typeof phraseSchema>;

export const entrySchema = z.object({
    /** The caller's name in tables and in `protect`: a label, a subject or an ARN. */
    who: z.string(),
    /** Completes the table's row. It is only printed, except for a phrase that repeats `who`. */
    how: z.array(phraseSchema),
    /** Other names by which `protect` selects this entry together with others, such as the name of a role. */
    groups: z.array(z.string()).optional(),
    /** Whether `who` only repeats the name of a group, so that `protect` is satisfied by any member of that group. */
    isNamedAfterGroup: z.boolean().optional(),
    /**
     * What the caller must present, by attribute, such as `address` or `subject`. All conditions must hold; an attribute
     * without one may have any value. Entries are compared only by these, so a renamed label changes nothing.
     */
    conditions: z.record(z.string(), conditionSchema),
    /** What the caller gets once inside, if the gate tells. */
    role: roleSchema.optional(),
    /** Whether the entry allows everything, and so makes up for any other rights, and any condition on `policy`. */
    hasAllRights: z.boolean().optional(),
    /** When the caller's credential becomes valid, ISO 8601. */
    notBefore: z.string().optional(),
    /** When the caller's credential expires, ISO 8601. */
    notAfter: z.string().optional(),
    /** Whether the entry is for emergencies or a side task, such as a drill. Keeping only such entries is a lock-out. */
    isAuxiliary: z.boolean().optional(),
    /** Whether the entry was derived from a secret, and so must not be stored in plain text. */
    isSecret: z.boolean().optional(),
});
/** One access path. It admits every combination of its conditions' alternatives. */
export type Entry = z.output<typeof entrySchema>;

export const gateSchema = z.object({
    /** Identifies the gate among those of its component. Never rename one: it is stored in users' state. */
    id: z.string(),
    /** The gate's name in messages, such as `the network of Vault "main"`. */
    title: z.string(),
    entries: z.array(entrySchema),
    /** The attributes whose values `protect` may list instead of a name, such as `address`. */
    protectBy: z.array(z.string()).optional(),
    /** The arguments whose values are not known yet, or secret. The entries that depend on them are missing. */
    unknown: z.array(z.string()).optional(),
    /** What Portcullis cannot check, such as "who is in the identity provider's groups". `status` lists it. */
    unchecked: z.array(z.string()).optional(),
    /** The objects whose settings the component has left as they were, such as a role with `adopt`. */
    unmanaged: z.array(z.string()).optional(),
    /** How to make a refused change safely. It completes "To fix it:". */
    fix: z.string(),
    /** How to recover from a lock-out. */
    recovery: z.string(),
    /** Whether `recovery` names its own section of the page on lock-outs. */
    hasRecoverySection: z.boolean().optional(),
    /** The same in about 60 characters, for a screen with many gates. Default: `recovery`. */
    briefRecovery: z.string().optional(),
});
export type Gate = z.output<typeof gateSchema>;

export const expirySchema = z.object({
    /** What expires, such as `the SAML signing certificate of "sso"`. */
    what: z.string(),
    /** The name of the component that `what` mentions, if any. */
    mentions: z.string().optional(),
    /** When it stops working, ISO 8601. */
    at: z.string(),
    /** From when a deployment ends it, if that is before `at`, ISO 8601. Until then, this is the date to show. */
    earliestEnd: z.string().optional(),
    /** The step that renews it: a sentence that begins with a verb. */
    renewal: z.string(),
    /** The step that works once it has expired. Default: `renewal`. */
    afterExpiry: z.string().optional(),
    /**
     * Marks a credential that has a successor, so that `renewal` is another step. "handover": its holder may still depend
     * on it, and the step delivers and confirms the successor. "replaced": nobody should depend on it, but it still gets
     * in, and the step ends that. Default: it is the current credential.
     */
    kind: z.enum(["handover", "replaced"]).optional(),
    /** The SHA-256 fingerprint of a certificate that other components may have too. It is then listed once. */
    fingerprint: z.string().optional(),
    /** Which certificate of an offline-signed chain it is. */
    tier: z.string().optional(),
    /** The conditions of the entries that end with it, if they were described before the date was known. */
    ends: z.record(z.string(), z.string()).optional(),
    /** Whether `renewal` is still necessary after another component has renewed the same certificate. */
    hasOwnStep: z.boolean().optional(),
});
export type Expiry = z.output<typeof expirySchema>;

/** A component's gates, and the credentials that expire at them. */
export interface Access {
    readonly gates: Gate[];
    readonly expiries: Expiry[];
}

export function listWords({ who, how }: Pick<Entry, "who" | "how">): readonly string[] {
    return how.map(([text]) => text).filter((text) => text !== who);
}

export function formatHow(entry: Pick<Entry, "who" | "how">): string {
    return listWords(entry).join(", ");
}

/** Lists the entries of the gate with this id. */
export function listEntries(gates: readonly Gate[], id: string): readonly Entry[] {
    return gates.find((gate) => gate.id === id)?.entries ?? [];
}

/** Lists each of the entries' roles once. */
export function listEntryRoles(entries: readonly Entry[]): Role[] {
    return [...new Set(entries.flatMap(({ role }) => role ?? []))];
}

/** Returns the entries whose credentials are valid at the given time. */
export function listValidEntries(gate: Gate | undefined, now: Date): readonly Entry[] {
    const time = now.getTime();
    return (gate?.entries ?? []).filter(
        ({ notBefore, notAfter }) =>
            (notBefore === undefined || Date.parse(notBefore) <= time) &&
            (notAfter === undefined || time < Date.parse(notAfter)),
    );
}

export function isFullyKnown(gate: Gate | undefined): boolean {
    return (gate?.unknown ?? []).length === 0;
}

/** Lists the arguments that decide who gets in or what they get, and whose values are not known. */
export function listUnknown({ entries, unknown = [] }: Gate): readonly string[] {
    const rights = listEntryRoles(entries).flatMap(({ rights = [], limits = [] }) => [...rights, ...limits]);
    const ofRights = rights.flatMap((right) => ("name" in right ? (right.unknown ?? []) : []));
    return [...new Set([...unknown, ...ofRights])];
}

/** Returns the gates with each entry replaced. */
export function mapEntries(gates: readonly Gate[], replace: (entry: Entry, gate: Gate) => Entry): Gate[] {
    return gates.map((gate) => ({ ...gate, entries: gate.entries.map((entry) => replace(entry, gate)) }));
}

export function listAlternatives(condition: Condition | undefined): readonly Alternative[] {
    if (condition === undefined) return [];
    return "anyOf" in condition ? condition.anyOf : [condition];
}

/** Lists the values, patterns or ranges of a condition. */
export function listValues(condition: Condition | undefined): string[] {
    return listAlternatives(condition).flatMap((each) => ("like" in each ? each.like : Object.values(each)));
}

/** Returns the value, pattern or range of a condition. Several are joined for print. */
export function readCondition(condition: Condition | undefined): string | undefined {
    return condition && listValues(condition).join(" or ");
}

/** Returns the one value that a condition demands, unless it is a pattern, a range or a list. */
export function readExactValue(condition: Condition | undefined): string | undefined {
    return condition && "equals" in condition ? condition.equals : undefined;
}

/** Lists the patterns that a value must not match. */
export function listExceptions(condition: Condition | undefined): readonly string[] {
    return listAlternatives(condition).flatMap((each) => ("like" in each ? (each.except ?? []) : []));
}

/** Returns whether the caller is secret, and not only some of the rights. */
export function isHidden({ isSecret, role }: Entry): boolean {
    return isSecret === true && role?.nonSecret === undefined;
}

export function markSecretEntries(gates: readonly Gate[], isSecret: (entry: Entry) => boolean): Gate[] {
    return mapEntries(gates, (entry) => (isSecret(entry) ? { ...entry, isSecret: true } : entry));
}
