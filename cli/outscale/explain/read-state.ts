/** Extracts an OUTSCALE account's rules, CAs, keys and protected identities from an exported Pulumi state. */
import { z } from "zod";
import { filterByToken } from "../../../provider/engine/state/stored-resources";
import { canonicalJson } from "../../../provider/shared/canonical-json";
import { toEngineTypes } from "../../../provider/engine/engine-names";
import { PortcullisError } from "../../../provider/shared/errors";
import {
    EncryptedOutput,
    hasEncrypted,
    ENCRYPTED_VALUE,
    type ExportedResource,
    type ExportedState,
} from "../../../provider/engine/state/exported-state";
import type { ApiRule } from "../../../provider/outscale/lockout/account-access";
import { apiAccessRule } from "../../../provider/outscale/rule/api-access-rule";
import { apiAccessRuleRecord } from "../../../provider/outscale/rule/api-access-rule-record";
import { toApiRule, recordedRuleSchema } from "../../../provider/outscale/rule/recorded-rule";
import { ca } from "../../../provider/outscale/ca/ca";
import type { ProtectedIdentity } from "../../../provider/outscale/lockout/protection";
import { retiredApiAccessRule } from "../../../provider/outscale/rule/retired-api-access-rule";
import { identitySchema } from "../../../provider/outscale/schemas";
import { storedCertificates } from "../../../provider/outscale/stored-certificates";
import { listStoredKeys } from "../../../provider/outscale/stored-access/key-gate";
import { addPlaceholderCas, type AccessQuery, type AccountSnapshot } from "./explain";
import { extractPolicy } from "./state-policy";

/** The account as the state describes it, with the identities and CA certificates that the state contains. */
export interface StateAccess extends AccessQuery {
    readonly snapshot: AccountSnapshot;
    /** One warning for each identity or CA certificate that was skipped as encrypted or malformed. */
    readonly unread: readonly string[];
}

const SHOW_SECRETS_REMEDY = "Export the state with `pulumi stack export --show-secrets`.";

/** Throws if the state has no OUTSCALE resource, or an unreadable rule. `file` names the state in messages. */
export function readState(state: ExportedState, file: string): StateAccess {
    const resources = state.resources.filter(isOutscaleResource);
    if (resources.length === 0)
        throw new PortcullisError({
            code: "InvalidInput",
            property: file,
            problem: `${file} contains no resource of an OUTSCALE account.`,
            remedy: "Export the stack that declares the account's access rules.",
        });
    const authorities = filterByToken(resources, ca.token).map((resource) => ({
        name: resource.name,
        ...parseOutputs(authoritySchema, resource),
    }));
    const cas = authorities.map(({ caId, fingerprint, description }) => ({
        CaId: caId,
        CaFingerprint: fingerprint,
        Description: description,
    }));
    const rules = extractRules(resources);
    const { identities, unread } = extractIdentities(resources);
    const encrypted = authorities
        .filter(({ caPem }) => caPem === undefined)
        .map(({ name }) => describeEncrypted(`The certificate of the CA ${name}`));
    return {
        identities,
        authorityPems: authorities.flatMap(({ caPem }) => caPem ?? []),
        unread: [...encrypted, ...unread],
        snapshot: {
            source: { kind: "state", file, stack: state.stack ?? null },
            rules,
            cas: addPlaceholderCas(cas, rules),
            // A key that cannot be read is skipped: keys do not affect whom a rule admits.
            keys: listStoredKeys(resources)?.keys.map(({ key }) => key),
            policy: extractPolicy(resources),
            notes: [
                "A stack's state only contains what its program created, recorded and audited. It does not show other rules " +
                    "and access keys of the account, or later changes made elsewhere.",
                ...resources.filter(({ isPendingDelete }) => isPendingDelete).map(describePendingDeletion),
                ...state.interrupted.map(
                    (operation) =>
                        `A run was interrupted while ${operation}: the account may contain more than this state.`,
                ),
            ],
        },
    };
}

export function isOutscaleResource({ type }: ExportedResource): boolean {
    // `toEngineTypes` returns both spellings of a type in a state: the dynamic provider's and the plugin's.
    return toEngineTypes("outscale:").some((prefix) => type.startsWith(prefix));
}

function describeEncrypted(subject: string): string {
    return `${subject} is encrypted in this state and was not read. ${SHOW_SECRETS_REMEDY}`;
}

function describePendingDeletion({ name, type }: ExportedResource): string {
    return `${name} (${type.slice(type.lastIndexOf(":") + 1)}) was replaced, and the next deployment will delete it. Until then it is included.`;
}

const authoritySchema = z.object({
    caId: z.string(),
    fingerprint: z.string(),
    description: z.string().catch(""),
    /** Absent if the certificate is encrypted in the state. */
    caPem: z.string().optional().catch(undefined),
});

const ruleSchema = z.object({ ...recordedRuleSchema.shape, description: z.string().default("") });
// An ApiAccessRuleRecord resource looks up a rule that the account already had, and stores the rule in `found`.
const lookupSchema = z.object({ found: recordedRuleSchema.optional() });
// A RetiredApiAccessRule resource deletes such rules. `record` is the rule that the resource was told to delete.
// `restores` lists the deleted rules that a destroy re-creates, and may include other rules that matched.
const retiredSchema = z.object({
    restores: z.array(recordedRuleSchema),
    record: recordedRuleSchema.optional(),
});

/** Returns the rules that the program manages, and the preexisting rules that it found and did not delete. */
function extractRules(resources: readonly ExportedResource[]): readonly ApiRule[] {
    const parseAll = <T extends z.ZodType>(token: string, schema: T): z.output<T>[] =>
        filterByToken(resources, token).map((resource) => parseOutputs(schema, resource));
    const managedRules = parseAll(apiAccessRule.token, ruleSchema);
    const retiredRules = parseAll(retiredApiAccessRule.token, retiredSchema).flatMap(
        ({ restores: deletedRules, record: targetRule }) =>
            targetRule === undefined ? deletedRules : [...deletedRules, targetRule],
    );
    const preexistingRules = parseAll(apiAccessRuleRecord.token, lookupSchema)
        .flatMap(({ found }) => found ?? [])
        .filter(({ ruleId }) => !retiredRules.some((retired) => retired.ruleId === ruleId));
    // A rule may be found twice, or be both found and managed. The managed rule comes last, so it wins.
    const rulesById = new Map([...preexistingRules, ...managedRules].map((rule) => [rule.ruleId, rule]));
    return [...rulesById.values()].map((rule) => toApiRule(rule));
}

function parseOutputs<T extends z.ZodType>(schema: T, { name, outputs }: ExportedResource): z.output<T> {
    const result = schema.safeParse(outputs);
    if (result.success) return result.data;
    const paths = new Set(result.error.issues.map((issue) => String(issue.path[0] ?? "outputs")));
    const isEncrypted = [...paths].some((path) => hasEncrypted(outputs[path]));
    throw new (isEncrypted ? EncryptedOutput : PortcullisError)({
        code: "InvalidInput",
        property: name,
        problem: `The resource ${name} cannot be read: ${[...paths].join(", ")} ${isEncrypted ? "is encrypted in this state" : "is missing or malformed"}.`,
        remedy: isEncrypted ? SHOW_SECRETS_REMEDY : "Use the output of `pulumi stack export`, unchanged.",
    });
}

/** Returns the identities that resources must not lock out (their `protect` input), without duplicates. */
function extractIdentities(
    resources: readonly ExportedResource[],
): Pick<StateAccess, "identities" | "unread"> {
    const skipWarnings = new Set<string>();
    const identitiesByKey = new Map<string, ProtectedIdentity>();
    for (const { name, outputs } of resources) {
        // The state stores each certificate in `protect` as a fingerprint. `unpack` puts the PEMs back.
        const { protect = [] } = storedCertificates.unpack(outputs);
        if (protect === ENCRYPTED_VALUE) skipWarnings.add(describeEncrypted(`\`protect\` of ${name}`));
        for (const entry of Array.isArray(protect) ? (protect as readonly unknown[]) : []) {
            const identity = identitySchema.safeParse(entry);
            if (identity.success) {
                const { authorityPems, ...rest } = identity.data;
                const key = canonicalJson(rest);
                const earlierPems = identitiesByKey.get(key)?.authorityPems ?? [];
                const mergedPems = [...new Set([...earlierPems, ...authorityPems])];
                identitiesByKey.set(key, { ...rest, authorityPems: mergedPems });
            } else {
                const subject = `The identity ${formatEntryName(entry)}, protected by ${name},`;
                if (hasEncrypted(entry)) skipWarnings.add(describeEncrypted(subject));
                else skipWarnings.add(`${subject} is malformed and was not read.`);
            }
        }
    }
    return { identities: withUniqueNames([...identitiesByKey.values()]), unread: [...skipWarnings] };
}

/** Makes names unique (`operator`, `operator (2)`). Identities share a name while a certificate is rotated. */
function withUniqueNames(identities: readonly ProtectedIdentity[]): readonly ProtectedIdentity[] {
    const originalNames = new Set(identities.map(({ name }) => name));
    const assignedNames = new Set<string>();
    return identities.map((identity) => {
        let name = identity.name;
        const isTaken = () => assignedNames.has(name) || (name !== identity.name && originalNames.has(name));
        for (let count = 2; isTaken(); count += 1) name = `${identity.name} (${count})`;
        assignedNames.add(name);
        return { ...identity, name };
    });
}

function formatEntryName(entry: unknown): string {
    const isNamed = typeof entry === "object" && entry !== null && "name" in entry;
    return isNamed && typeof entry.name === "string" ? JSON.stringify(entry.name) : "without a readable name";
}
